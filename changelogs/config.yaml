---
title: Kuberevive
changes_file: changelog.yaml
changes_format: combined
changelog_nice_yaml: true
keep_fragments: false
notesdir: fragments
output:
  - {file: CHANGELOG.md, format: md}
# A removal is an upgrade step, too. The tool sorts the entries of a section by their text.
sections:
  - [breaking_changes, Upgrade Steps]
  - [security_fixes, Security Fixes]
  - [major_changes, Major Changes]
  - [minor_changes, Minor Changes]
  - [bugfixes, Bugfixes]
  - [known_issues, Known Issues]
