---
security_fixes:
  - >-
    config_revert - a guess only changes settings that are known to be harmless, so it cannot weaken authentication, authorization, admission,
    audit or TLS. An older backup or another node no longer takes back a hardening that the component does not complain about.
bugfixes:
  - keys - nodes encrypt keys for the transfer with RSA-OAEP, which OpenSSL also allows in FIPS mode.
  - certificate report - a host of an external etcd that has no kubelet is no longer reported as unknown.
