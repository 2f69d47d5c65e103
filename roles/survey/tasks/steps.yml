---
- name: Repair the node
  when: survey_diagnosis.steps[inventory_hostname] | default([]) | length > 0
  vars:
    survey_step: "{{ survey_diagnosis.steps[inventory_hostname] | selectattr('kind', 'in', survey_round) | first | default({}) }}"
  block:
    - name: Run the planned steps
      ansible.builtin.include_tasks: step.yml
      loop: "{{ survey_diagnosis.rounds }}" # the same for every node, so that they work in parallel
      loop_control:
        loop_var: survey_round
  rescue:
    - name: Record the failed step
      kuberevive.cluster.step_failed:
        rounds: "{{ survey_diagnosis.rounds }}"
      register: survey_failed

    - name: Go on as far as that failure allows
      block:
        - name: Run the steps that remain
          ansible.builtin.include_tasks: step.yml
          loop: "{{ survey_failed.rounds }}"
          loop_control:
            loop_var: survey_round
      rescue:
        - name: Record the second failed step
          kuberevive.cluster.step_failed:
            rounds: "{{ survey_failed.rounds }}"
          register: survey_failed_again

        - name: Go on as far as the second failure allows
          block:
            - name: Run the last steps
              ansible.builtin.include_tasks: step.yml
              loop: "{{ survey_failed_again.rounds }}"
              loop_control:
                loop_var: survey_round
          rescue:
            - name: Record the last failed step
              kuberevive.cluster.step_failed:
