---
bugfixes:
  - network - on an overloaded node, a question of a pod is no longer reported as unanswered because the programs that ask it started slowly.
