"""What can be consented to by name in kuberevive_allow, and what saying yes means."""

from __future__ import annotations

import re
from collections.abc import Collection

__all__ = [
    "APPLY",
    "CONSENTS",
    "OF_THE_HOST",
    "ONLY_BOUND",
    "RUN_ID",
    "is_of_the_cluster",
    "meaning",
    "names_in",
    "removal_consent",
    "removals",
    "to_apply",
]

RUN_ID = r"\d{8}T\d{6}Z-[0-9a-f]{8}"
APPLY = "repair.apply=KIND"
_REMOVAL = "backup.remove=RUN"

CONSENTS: dict[str, str] = {
    "addon.missing": (
        "create CoreDNS or kube-proxy again with kubeadm, although somebody may have replaced it on purpose"
    ),
    "addon.proxy_server_unreachable": (
        "set the API server of the kubelets in the ConfigMap of kube-proxy, and replace its pods one by one"
    ),
    "addon.repair_unfinished": (
        "give CoreDNS or kube-proxy the settings that it had before an interrupted repair, even if somebody has edited "
        "them since, or replace their pods that still have an earlier CA or address of the API server"
    ),
    "addon.replace_pods": (
        "replace the listed pods, which started before the control plane got its CA or address, one by one and within "
        "their disruption budgets. A workload with one replica is down meanwhile. Storage drivers and pods with local "
        "data are only named"
    ),
    "apiserver.encryption_config_not_loaded": (
        "restart an API server although its encryption configuration, which was modified after it started, is proven "
        "to be right and may be the same as before"
    ),
    "apiserver.encryption_flag": (
        "restart an API server with the encryption configuration that decrypts the records in etcd. It then encrypts "
        "new records again, although somebody may have begun to turn that off"
    ),
    "apiserver.encryption_keys_lost": (
        "restart an API server whose encryption configuration was replaced under it, although its process may have the "
        "only copy of a key: what that key decrypts is lost"
    ),
    "apiserver.encryption_mixed_keys": (
        "rewrite all records in etcd that use another key; two rolling restarts of the API servers"
    ),
    "apiserver.webhook_ignore": ("accept objects that an admission webhook would check, as long as it does not answer"),
    _REMOVAL: (
        "delete that run's saved files if the cluster is healthy at the end, also those that cannot be recreated: "
        "etcd data and logs that were moved away, mails, earlier encryption keys. The run can no longer be undone"
    ),
    "backup.restore=TIME": (
        "return to the backup of that time, and to no other: blank machines of the control plane get their files, and "
        "etcd its data unless a node has newer data. All later changes are lost, and pods that were created since are "
        "stopped"
    ),
    "boot.edit": (
        "make the shown changes to what the next boot reads. What an edit was meant to do may be lost; each file is "
        "saved on the node, and nothing is restarted"
    ),
    "config.connection": (
        "change the shown lines, at which a connection fails, and restart the program that reads them. The file is "
        "saved on the node, and restored if the connection still fails"
    ),
    "config.revert": (
        "change or replace a manifest, a unit or a configuration file that was edited by hand, and restart its "
        "component. What the edit was meant to do may be lost; the file is saved on the node"
    ),
    "etcd.claims_emptied": (
        "restore etcd although the listed claims then get a new, empty volume or an earlier one, and their pods start "
        "with that. The present volumes keep their data, but no object names them: note their names first"
    ),
    "etcd.pods_unseen": (
        "restore etcd although the listed pods may have moved to a node that cannot be inspected. If they still run "
        "there, two pods write to one volume: make sure that this node is off"
    ),
    "etcd.data_corrupt": (
        "replace an etcd member whose data differs from that of a majority of the members, which all have the same data"
    ),
    "etcd.data_dir_empty": (
        "replace the etcd member of a first control plane node that runs as a new, empty cluster next to the real one"
    ),
    "etcd.data_inconsistent=HOST": (
        "treat the data of an etcd member as unusable that exits because it differs from that of a peer, although the "
        "peer's may be the wrong one. Its data is kept"
    ),
    "etcd.key_delete": (
        "delete the named keys from etcd, after a snapshot. Their objects are gone, and the garbage collector deletes "
        "what these have owned. Each record is saved on the node"
    ),
    "etcd.member_data_lost": (
        "replace an etcd member whose unusable data may have changes that the other members lack, or whose data may be "
        "on a disk that is not mounted"
    ),
    "etcd.quota_raise": (
        "raise the quota of etcd, up to 8 GiB, if its current data fills it: the disk and the memory of all members "
        "must have room for that"
    ),
    "etcd.quorum_restore=HOST": (
        "continue with the etcd data of that host alone, or with what can be salvaged of it; changes that only other "
        "members had stored, or that are destroyed, are lost. If any are destroyed, all volumes get the reclaim policy "
        "Retain"
    ),
    "etcd.objects_unprotected": (
        "restore damaged or unchecked etcd data although Kubernetes may then delete workloads, and volumes with their "
        "data, whose owner, claim or node is lost. If a key or the KMS plugin is missing, bring that back instead"
    ),
    "etcd.snapshot_restore=HOST:PATH": (
        "restore etcd from this snapshot on that host, and from no other, because no member has its data or the "
        "playbook `restore-etcd.yml` asks for it; all later changes are lost"
    ),
    "etcd.snapshot_damaged": (
        "restore what can be salvaged of a snapshot that is cut off or damaged, although objects are lost with the "
        "rest of it. If its transfer was interrupted, copy it again instead"
    ),
    "etcd.snapshot_foreign": (
        "restore a snapshot although it has another CA or other etcd members than this cluster, for example because "
        "the cluster was installed again. Its service account tokens and encrypted Secrets only work with the keys of "
        "that cluster"
    ),
    "etcd.start_empty": (
        "give up all objects of the cluster, because no data of etcd is left, and make the empty cluster usable, with "
        "kubeadm's default CoreDNS and kube-proxy. The kubelets stop all pods. What is on the volumes stays, but "
        "nothing names it any more"
    ),
    "etcd.data_not_kept": (
        "stop an etcd that has its data only inside its container, or below the mount of its disk, and start it with "
        "the data in its volume. What it has now is saved as a snapshot, or stays below the mount"
    ),
    "etcd.member_stale_entry": "remove an etcd member that belongs to no host of the inventory",
    "host.gone=HOST": (
        "continue without an unreachable node whose machine or data is lost for ever. A control plane node must never "
        "be started with its old disks again: two like it would be a second, older cluster"
    ),
    "host.address_changed": (
        "add the old IP address of a node to its interface until the next boot, if no other machine answers there. "
        "Make sure that a DHCP server gives it to no other machine meanwhile"
    ),
    "host.address_move=HOST:ADDRESS": (
        "move a node to its new IPv4 address: its etcd member, certificates and manifests, and the kubeconfigs of all "
        "nodes and the ConfigMaps of kubeadm that have the old one. The pods of kube-proxy are replaced. Other objects "
        "with the old address, as of Cilium or Calico, are only named. Make sure that the node keeps this address"
    ),
    "host.addresses_move": (
        "the same as `host.address_move` for all nodes that have lost their address, each to the one that its finding "
        "names"
    ),
    "host.trial_take_back": (
        "take back the unproven change of an interrupted run, although the node has rebooted or an hour has passed, "
        "so that what fails now may have another cause"
    ),
    "host.clock_set": (
        "set the clock of the node, and its hardware clock, to the controller's time. Its programs see the time jump"
    ),
    "host.delete_files": (
        "empty or delete the listed files to free a disk: logs, also of applications and security logs, package "
        "caches, crash dumps, or the oldest part of the journal. Only the end of an emptied log is saved"
    ),
    "host.kernel_setting": (
        "give the kernel the shown values, also after a reboot and against the site's own files. A raised limit lets "
        "the node use more memory, and does not stop a program that leaks"
    ),
    "host.module_load": "load a kernel module that pods need, although somebody has put it on a blacklist",
    "host.run_enlarge": "give /run more of the node's memory until the next boot; what has filled it stays",
    "host.unit_limit": "raise the shown limit of a component's unit, which may then use more of its node",
    "network.pod_resolver_outdated": (
        "replace the listed pods, which cannot resolve names, one by one and within their disruption budgets. A "
        "workload with one replica is down meanwhile"
    ),
    "network.replace_pods": (
        "replace the listed pods, which got their network from a wrong CNI file, one by one and within their "
        "disruption budgets. A workload with one replica is down meanwhile"
    ),
    "node.gone=HOST": (
        "delete the Node object of a node that `host.gone=HOST` names, so that its pods are started elsewhere and its "
        "volumes are detached. If it holds such a volume or a pod of a StatefulSet, that also needs a proof that the "
        "machine is off"
    ),
    "node.free_pods=HOST": (
        "remove the pods of a silent node and detach their volumes, so that they start elsewhere, if SSH or the fence "
        "command proves that the node writes no more. Pods without a controller, and the data in emptyDir, do not come "
        "back"
    ),
    "node.is_off=HOST": (
        "you have seen that this machine is off, and it stays off until its listed pods run elsewhere. If it is only "
        "cut off, two pods write to one volume and destroy its data. This only counts in its bound form, never by name"
    ),
    "node.rebuild=HOST": (
        "make a machine that was reset or installed again a part of the cluster, although somebody may have taken it "
        "out on purpose. A control plane node gets the keys of the cluster, and its etcd member is replaced"
    ),
    "node.end_pods": (
        "restart a kubelet that has a stale view, although that ends the listed pods, which the API does not have. "
        "Their emptyDirs are deleted; their other volumes are unmounted and kept"
    ),
    "network.delete_pod": (
        "evict the listed pod of the network plugin on a node where no pod gets a network. Running pods of that node "
        "may lose their connections until the new one is ready, which may have to pull its image"
    ),
    "network.open_firewall": (
        "run the listed commands, with which firewalld, ufw or nftables.service allows what the cluster needs, also "
        "after a reboot: ports for the nodes, the network of the pods, and with IPVS all Services and NodePorts"
    ),
    "network.open_path": (
        "make the listed changes to interfaces, routes, sysctls and firewall rules, although somebody may have blocked "
        "the cluster's packets on purpose, or replace the listed pod of kube-proxy or the network plugin"
    ),
    "network.open_ports": (
        "open the ports of etcd, kube-apiserver, the kubelet and the pods' tunnel for the nodes of the cluster, if "
        "the firewall of a node blocks them"
    ),
    "kubelet.manifest_missing": (
        "recreate missing static pod manifests, and so start components that somebody may have stopped on purpose"
    ),
    "kubelet.copy_secret_file": (
        "copy a lost file that may contain a password or a token, such as the kubeconfig of an audit webhook or a "
        "drop-in in /etc, from other nodes of the same role"
    ),
    "kubelet.manifest_generated": (
        "restore a lost manifest from a backup, a saved copy or its mirror pod, or let kubeadm generate it. What was "
        "changed since the backup or the copy, or by hand, may not be in it"
    ),
    "kubelet.manifest_shadowed": (
        "restart a component that runs from a backup of its manifest with the manifest itself, whose changes take "
        "effect for the first time"
    ),
    "kubelet.upgrade_undo": "restore the manifests from before a `kubeadm upgrade` if only its new images are missing",
    "kubelet.cgroup_outdated": (
        "let a kubelet of version 1.35 or newer run on a machine with cgroup v1, which a future version will not "
        "support"
    ),
    "kubelet.checkpoint_broken": (
        "move a damaged state file away in which the kubelet may have stored the devices, CPUs or memory of running "
        "pods"
    ),
    "node.volume_stuck": (
        "unmount the listed dead mounts, move damaged records of volumes aside and restart the kubelet, restart the "
        "sidecar that registers a storage driver, or detach a volume from a node that does not use it. Pods that "
        "still have a dead mount are replaced"
    ),
    "object.change=OBJECT": (
        "change, create or delete that object of the API as the diff shows, and replace the pods that read it. What "
        "somebody meant the present value to do is lost. The change is taken back unless it helps"
    ),
    "pki.admin_conf_missing": (
        "create admin.conf again on a control plane node, although somebody may have removed it on purpose"
    ),
    "pki.ca_renew_same_key": (
        "renew a CA with the same key, give its certificate to all nodes, and restart etcd, the control plane and the "
        "kubelets one after the other. With fewer than three etcd members, the API is down meanwhile. Kubeconfigs "
        "elsewhere and running pods need the certificate, too; if the old one has expired, the pods of kube-proxy and "
        "CoreDNS are replaced, and a second question lists the others"
    ),
    "pki.keys_from=HOST": (
        "replace the CAs and service account keys that differ on other control plane nodes with those of this host, "
        "unless others are proven to be right. What the replaced keys have signed is rejected afterwards"
    ),
    "pki.loaded_before_renewal": (
        "restart the named static pods, which mount a renewed file, one node at a time. What they provide, such as a "
        "virtual IP, is down meanwhile, and stays down if they have to pull their image and cannot"
    ),
    "pki.new_keys": (
        "move all nodes of the inventory to the CAs and service account keys that the control plane has now, and make "
        "new ones for those that are lost. All components restart, and the pods of kube-proxy and CoreDNS are "
        "replaced; a second question lists the others. Kubeconfigs and tokens outside the nodes stop working"
    ),
    "pki.old_keys": (
        "put back the CA and the service account key from before they were replaced, restart the control plane, and "
        "replace the pods of kube-proxy and CoreDNS; a second question lists the others. What the newer keys have "
        "signed is rejected afterwards; they are saved on the node"
    ),
    "pki.stored_token_rejected": (
        "give the listed Secrets new tokens, and replace the pods that fail with them. Copies of the old tokens stay "
        "invalid, even if their key is found again"
    ),
    "pki.user_kubeconfig": (
        "write the new administrator credentials to old copies of admin.conf that belong to users other than root: "
        "check first whether these users should still have them"
    ),
    APPLY: (
        "let the repair of that name make the shown change, although the site may want its own files, services, kernel "
        "settings or access rules as they are"
    ),
    "runtime.cgroup_driver": (
        "give containerd and the kubelet the same cgroup driver, and start all pods of the node again, one node at a "
        "time and without regard to disruption budgets. With one or two members of etcd, the API is down meanwhile"
    ),
    "runtime.database_corrupted": (
        "start containerd or Docker without a corrupted database, although its images must then come from a registry, "
        "because no other node of the same role has them, or although it has containers that are not those of "
        "Kubernetes"
    ),
    "rbac.autoupdate_off": (
        'remove the annotation `autoupdate: "false"` from incomplete roles, so that kube-apiserver repairs them'
    ),
    "rbac.join_access": (
        "recreate the objects that kubeadm created for joining nodes, although they let anonymous requests read "
        "`cluster-info`, or approve the certificates of new nodes automatically"
    ),
    "runtime.layer_damaged": (
        "write the damaged files of the listed images again, or replace an image that has lost a layer, and restart "
        "the kubelet. A change that somebody has made inside a layer is lost"
    ),
    "volume.wrong_disk=HOST:VOLUME": (
        "let the pods of that volume start although its disk is not mounted there. A database then makes a new, empty "
        "one on the wrong disk, and serves it: mount the disk instead if it still exists"
    ),
    "workload.pod_failed": (
        "save the listed pods, which have no controller, delete them, and make them again. Their logs are lost. Make "
        "sure that nobody has started another pod in their place"
    ),
}

# Each of these is one decision, which several kinds of repair carry out, or all nodes follow. Its name and its value
# say all that it covers, so binding.py leaves it as it is: half of such a repair would be worse than none.
_OF_THE_CLUSTER = frozenset(
    (
        *("apiserver.encryption_mixed_keys", "backup.remove", "backup.restore", "rbac.join_access"),
        *("etcd.data_corrupt", "etcd.data_inconsistent", "etcd.objects_unprotected", "etcd.quorum_restore"),
        *("etcd.quota_raise", "etcd.snapshot_damaged", "etcd.snapshot_foreign", "etcd.snapshot_restore"),
        *("etcd.start_empty", "host.address_move", "host.addresses_move", "host.gone", "node.gone", "node.rebuild"),
        *("pki.ca_renew_same_key", "pki.keys_from", "pki.new_keys", "pki.old_keys", "volume.wrong_disk"),
    )
)
# A host has only one thing that each of these is about, and the wording of the question changes as the repair goes on.
OF_THE_HOST = frozenset(
    (
        *("apiserver.encryption_config_not_loaded", "apiserver.encryption_keys_lost", "etcd.data_dir_empty"),
        *("etcd.data_not_kept", "etcd.member_data_lost", "kubelet.cgroup_outdated", "pki.admin_conf_missing"),
        *("host.clock_set", "runtime.cgroup_driver", "runtime.database_corrupted"),
    )
)
# Each of these is a statement about the present, which nobody can make in advance.
ONLY_BOUND = frozenset(("node.is_off",))
_KNOWN = "|".join(re.escape(name.partition("=")[0]) for name in CONSENTS)


def is_of_the_cluster(name: str) -> bool:
    """Tell whether the consent is one decision about the whole cluster."""
    return re.split("[=@]", name)[0] in _OF_THE_CLUSTER


def meaning(name: str) -> str:
    """Return what a consent allows, ignoring any "=VALUE", or "" for an unknown name."""
    return next((text for known, text in CONSENTS.items() if known.partition("=")[0] == name.partition("=")[0]), "")


def names_in(consent: str) -> list[str]:
    """Split space-separated consents into names, keeping a path that contains spaces whole."""
    return re.split(rf" +(?=(?:{_KNOWN})(?:[=@ ]|$))", consent) if consent else []


def to_apply(kind: str) -> str:
    """Return the consent for a kind of repair that has no more specific one."""
    return APPLY.replace("KIND", kind)


def removal_consent(run: str) -> str:
    """Return the consent that allows deleting this run's saved files."""
    return _REMOVAL.replace("RUN", run)


def removals(allow: Collection[str]) -> list[str]:
    """Return the ids of the runs whose saved files the operator allows to be deleted."""
    return [run for name in allow for run in re.findall(RUN_ID, str(name)) if name == removal_consent(run)]
