---
DOCUMENTATION:
  name: typed
  short_description: Read a value as people type it
  version_added: 1.1.0
  author: The Kuberevive engineers (@kuberevive)
  description:
    - C(-e NAME=VALUE) gives text. This reads it in the same way as the plugins of this collection read their variables.
  positional: kind
  options:
    _input:
      description: The value, such as V(a,b), V(yes), V(60d) or V(5m).
      type: raw
      required: true
    kind:
      description: What the value is.
      type: str
      choices: [list, bool, days, seconds, count, factor, text]
      default: list

EXAMPLES: |
  - name: Show the consents of -e kuberevive_allow=a,b
    ansible.builtin.debug:
      msg: "{{ kuberevive_allow | kuberevive.cluster.typed('list') }}"
    vars:
      kuberevive_allow: a,b

RETURN:
  _value:
    description: A list, a boolean, or the amount without its unit.
    type: raw
