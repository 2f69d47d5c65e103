says: A healthy cluster that is unlike the lab's in a dozen ways gives no finding, and a repair leaves it as it is.
profile: current
breaks:
  - {fault: incident.unusual_and_healthy}
everyday: false # healthy-1-31 plays each day; each way is also a unit test with a captured or built node
