says: A healthy cluster that is unlike the lab's in a dozen ways gives no finding, and a repair leaves it as it is.
profile: current
breaks:
  - {fault: incident.unusual_and_healthy}
unknown:
  apiserver.canary_failed: [m1] # the policy rejects the test Deployment, and the report must say so
