"""kuberevive-run runs one job of the jobs file, unattended, on every cluster that the job names."""
