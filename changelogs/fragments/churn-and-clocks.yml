---
bugfixes:
  - edits - an edit with which a component has since started a pod is no longer shown as a suspect, or offered for a revert.
