---
bugfixes:
  - network - the way from the control plane to the kubelets is also tested with Kubespray's order of address types.
  - >-
    kubelet - Kubespray's ``kubelet-config.yaml`` is not compared with the ConfigMap ``kubelet-config``, which lacks
    Kubespray's settings.
