---
argument_specs:
  main:
    short_description: Free disk space, disable swap, enable services
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer host.
    options: {}
  rebuild:
    short_description: Give a node that was reset or installed again its files
    author: The Kuberevive engineers
    options: {}
  shutdown:
    short_description: End the steps of a shutdown that has lost its controller
    author: The Kuberevive engineers
    options: {}
