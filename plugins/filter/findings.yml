---
DOCUMENTATION:
  name: findings
  author: The Kuberevive engineers (@kuberevive)
  short_description: Select findings from a report
  version_added: 1.0.0
  description:
    - Returns the findings of C(diagnose.yml) or of any other playbook of this collection that match all options.
    - Keeps the order of the report, root causes first.
  positional: code
  options:
    _input:
      description:
        - The content of C(report.json), or the list C(findings) in it.
        - The result of M(kuberevive.cluster.judge) also works; its findings only have C(code), C(host) and C(severity).
      type: raw
      required: true
    code:
      description:
        - One or more finding codes. The wildcards C(*), C(?) and C([…]) work as in file names.
      type: list
      elements: str
      default: '*'
    host:
      description: One or more inventory hosts; all by default.
      type: list
      elements: str
    severity:
      description: One or more severities; all by default.
      type: list
      elements: str
      choices: [critical, warning, info]

EXAMPLES: |
  - name: Show what is critical about etcd and the API servers
    ansible.builtin.debug:
      msg: "{{ report | kuberevive.cluster.findings(['etcd.*', 'apiserver.*'], severity='critical') | map(attribute='summary') }}"
    vars:
      report: "{{ lookup('ansible.builtin.file', 'report.json') | from_json }}"

  - name: Show the findings about certificates and kubeconfigs of this host
    ansible.builtin.debug:
      msg: "{{ report.findings | kuberevive.cluster.findings('pki.*', host=inventory_hostname) | map(attribute='code') | unique }}"
    vars:
      report: "{{ lookup('ansible.builtin.file', 'report.json') | from_json }}"

RETURN:
  _value:
    description: The findings, with the fields described in docs/report.schema.json.
    type: list
    elements: dict
    sample:
      - code: pki.cert_expired
        host: m1
        severity: critical
        summary: 9 certificates have expired
