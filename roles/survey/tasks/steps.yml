---
- name: Repair the node
  when: survey_judgement.steps[inventory_hostname] | default([]) | length > 0
  vars:
    survey_step: "{{ survey_judgement.steps[inventory_hostname] | selectattr('kind', 'in', survey_round) | first | default({}) }}"
  block:
    - name: Run the planned steps
      ansible.builtin.include_tasks: step.yml
      loop: "{{ survey_judgement.rounds }}" # the same for every node, so that they work in parallel
      loop_control:
        loop_var: survey_round
  rescue:
    - name: Record the failed step
      kuberevive.cluster.step_failed:
      register: survey_failed

    # A disk that stays short of space may still have room for the other repairs, and each of them checks that.
    - name: Go on if only the disk could not be freed
      when: survey_failed.kind == 'disk_space'
      block:
        - name: Run the other planned steps
          ansible.builtin.include_tasks: step.yml
          loop: "{{ survey_judgement.rounds | map('difference', ['disk_space']) | select | list }}"
          loop_control:
            loop_var: survey_round
      rescue:
        - name: Record the other failed step
          kuberevive.cluster.step_failed:

    # Steps that change the files of a kubelet stop it. The last step starts it again, after checking whether it may.
    - name: Start the kubelet if the failed step stopped it
      when: survey_failed.kind != 'kubelet_start'
      vars:
        survey_round: [kubelet_start]
      block:
        - name: Start the kubelet if the plan includes it
          ansible.builtin.include_tasks: step.yml
      rescue:
        - name: Record that the kubelet does not start
          kuberevive.cluster.step_failed:
