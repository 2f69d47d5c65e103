---
# make docs: the documentation as a website, in build/site.
site_name: Kuberevive
site_description: Diagnoses and repairs broken self-managed Kubernetes clusters over SSH
repo_url: https://github.com/kuberevive/kuberevive
docs_dir: ../../docs
site_dir: ../../build/site
use_directory_urls: false # so that the pages also work as files
hooks: [pages.py]
theme:
  name: material
  font: false # nothing is loaded from other servers
  features: [navigation.sections, navigation.top, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
plugins: [search]
markdown_extensions: [admonition, tables, toc, pymdownx.superfences]
validation:
  links: {not_found: warn, anchors: warn, unrecognized_links: warn}
nav:
  - Home: index.md
  - Start:
      - install.md
      - first-recovery.md
      - settings.md
      - command.md
      - playbooks.md
      - own-playbook.md
      - scripts.md
      - clusters.md
      - glossary.md
  - Understand a failure:
      - report.md
      - applications.md
      - causes.md
      - catalogue.md
  - Runbooks: runbooks/
  - Know the risks:
      - safety.md
      - consents.md
      - undo.md
      - leftovers.md
      - secrets.md
  - Be prepared:
      - backup.md
      - reboot.md
      - shutdown.md
      - certificate-report.md
      - scheduled.md
      - site-checks.md
      - compatibility.md
  - Plays of each playbook: playbooks/
  - Roles: roles/
  - Development:
      - development/architecture.md
      - development/adding-a-fault.md
      - development/lab.md
      - development/testing.md
      - development/benchmarks.md
