"""The facts of applications: workloads that lack a ready pod, with their pods, claims and volumes."""
