---
kind: debian
# Without LLVM, which only the JIT compiler needs.
debian: [postgresql-15, postgresql-client-15, libpq5, tzdata, libc6, libc-bin, libgcc-s1, libstdc++6, libicu72, libssl3,
         libgssapi-krb5-2, libkrb5-3, libk5crypto3, libkrb5support0, libcom-err2, libkeyutils1, libldap-2.5-0, libsasl2-2,
         libgnutls30, libp11-kit0, libidn2-0, libunistring2, libtasn1-6, libnettle8, libhogweed6, libgmp10, libffi8,
         libpam0g, libaudit1, libcap-ng0, libselinux1, libpcre2-8-0, libsystemd0, libcap2, libgcrypt20, libgpg-error0,
         liblz4-1, liblzma5, libzstd1, zlib1g, libxml2, libreadline8, libtinfo6]
links:
  usr/bin/initdb: ../lib/postgresql/15/bin/initdb
  usr/bin/pg_basebackup: ../lib/postgresql/15/bin/pg_basebackup
  usr/bin/pg_controldata: ../lib/postgresql/15/bin/pg_controldata
  usr/bin/pg_ctl: ../lib/postgresql/15/bin/pg_ctl
  usr/bin/pg_dump: ../lib/postgresql/15/bin/pg_dump
  usr/bin/pg_isready: ../lib/postgresql/15/bin/pg_isready
  usr/bin/pg_restore: ../lib/postgresql/15/bin/pg_restore
  usr/bin/pg_rewind: ../lib/postgresql/15/bin/pg_rewind
  usr/bin/postgres: ../lib/postgresql/15/bin/postgres
  usr/bin/psql: ../lib/postgresql/15/bin/psql
files: # CloudNativePG runs PostgreSQL as user 26
  etc/passwd: |
    root:x:0:0::/:/bin/sh
    postgres:x:26:26::/var/lib/postgresql:/bin/sh
  etc/group: |
    root:x:0:
    postgres:x:26:
tree_in: [postgresql]
