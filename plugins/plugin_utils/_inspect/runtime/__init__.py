"""Read the container runtime: its unit, socket, configuration, last crash, images and control plane containers."""
