---
DOCUMENTATION:
  name: certificates
  author: The Kuberevive engineers (@kuberevive)
  short_description: List the certificates in a PEM text or a kubeconfig
  version_added: 1.0.0
  description:
    - Returns the subject, the issuer and the validity of each certificate.
    - From a kubeconfig, it returns the embedded certificates of the cluster CAs and the users.
      If the certificate of the current user is in a separate file, as for a kubelet, the filter fails and names the file.
    - Private keys next to the certificates are neither read nor returned.
  positional: within
  options:
    _input:
      description: The text. Decode the result of M(ansible.builtin.slurp) with P(ansible.builtin.b64decode#filter) first.
      type: str
      required: true
    within:
      description: Return only certificates that have expired or expire within this time, in days or hours, such as V(60d) or V(12h).
      type: str
      default: ''

EXAMPLES: |
  - name: Show what expires within 60 days in a kubeconfig on this machine
    ansible.builtin.debug:
      msg: "{{ lookup('ansible.builtin.file', '~/.kube/config') | kuberevive.cluster.certificates(within='60d') }}"

  - name: Read a certificate on each node
    ansible.builtin.slurp:
      src: /var/lib/kubelet/pki/kubelet-client-current.pem
    register: pem

  - name: Show when it expires
    ansible.builtin.debug:
      msg: "{{ (pem.content | b64decode | kuberevive.cluster.certificates | first).not_after }}"

RETURN:
  _value:
    description: The certificates, in the order of the text.
    type: list
    elements: dict
    contains:
      subject:
        description: Subject, in the format of RFC 4514.
        type: str
      issuer:
        description: Issuer, in the format of RFC 4514.
        type: str
      not_before:
        description: Start of the validity, ISO 8601 in UTC.
        type: str
      not_after:
        description: Expiry date, ISO 8601 in UTC.
        type: str
      days_left:
        description: Whole days until it expires, rounded down; -1 means that it expired less than a day ago.
        type: int
      sans:
        description: Names and addresses that it is valid for, each prefixed with its type.
        type: list
        elements: str
      usages:
        description: V(serverAuth), V(clientAuth), or the OID of another usage.
        type: list
        elements: str
      is_ca:
        description: Whether it is a CA.
        type: bool
      sha256:
        description: Hash of the DER certificate, as in C(certificates.json).
        type: str
    sample:
      - subject: CN=kube-apiserver
        issuer: CN=kubernetes
        not_before: '2026-11-21T00:13:10+00:00'
        not_after: '2027-11-21T00:18:10+00:00'
        days_left: 337
        sans: ['DNS:kubernetes', 'IP:10.96.0.1']
        usages: [serverAuth]
        is_ca: false
        sha256: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
