---
minor_changes:
  - >-
    Images - the image of any pod that fails is compared with its blobs or with other nodes. With the consent ``runtime.layer_damaged``, its
    damaged files are written again.
  - >-
    Images - a damaged image of the control plane is repaired from the node's own blobs, also in a cluster of one node, and also if other images
    share its layer.
  - >-
    Pods - a pod without a controller that its node has turned away, shut down or evicted is a critical finding. With the consent
    ``workload.pod_failed``, it is saved and made again.
  - >-
    Volumes - a damaged ``vol_data.json``, a dead mount, a stale VolumeAttachment and a lost registration of a CSI driver are repaired with the
    consent ``node.volume_stuck``. A file system that needs fsck, and a device that multipathd holds, are named.
  - >-
    Tokens - a Secret with the token of a lost service account key gets a new token with the consent ``pki.stored_token_rejected``, and the pods
    that fail with it are replaced.
