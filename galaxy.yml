---
namespace: kuberevive
name: cluster
version: 2.0.0
readme: README.md
authors:
  - The Kuberevive engineers
description: Diagnoses and repairs broken self-managed Kubernetes clusters over SSH
license_file: LICENSE
tags:
  - kubernetes
  - etcd
  - recovery
  - infrastructure
repository: https://github.com/kuberevive/kuberevive
build_ignore:
  - collections
  - changelogs/.plugin-cache.yaml
  - molecule
  - inventory
  - lab
  - src/kuberevive # src/kuberevive_run stays: the role scheduled_renewal installs it
  - dist
  - tests
  - Makefile
  - pyproject.toml
  - requirements.txt
  - diagnose.yml
  - recover-power-loss.yml
  - kuberevive-runs
  - report.json
  - report.html
  - build
  - report.md
  - certificates.json
  - certificates.csv
  - ansible.cfg
  - .ansible-lint
  - .yamllint
  - .shellcheckrc
  - .gitignore
  - .ci
  - .config
  - .venv
  - .ansible
  - .cache
  - .mypy_cache
  - .ruff_cache
  - .pytest_cache
  - "*.tar.gz"
