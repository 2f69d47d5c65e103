"""Readers for what people type. kuberevive-run links to these files, so none of them may import another of ours."""
