---
minor_changes:
  - A run no longer waits if nothing was repaired and nothing is starting, nor for a unit that exits at once. It skips steps whose
    prerequisite has failed or was refused, and says so.
  - A consent is only asked for if the repair could then run; otherwise the report names the obstacle.
  - Every report of a cluster that is not healthy ends with the next step and its command.
bugfixes:
  - firewall_open - also opens the ports if the rule that closes them is in a chain that the first one leads to.
