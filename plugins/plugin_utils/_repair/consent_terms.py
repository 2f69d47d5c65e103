"""The terms of each consent: what a yes does, loses, risks and needs, and what the operator can do instead."""

from __future__ import annotations

from dataclasses import dataclass

from ..model import Effects

__all__ = ["TERMS", "Terms"]


@dataclass(frozen=True, kw_only=True)
class Terms(Effects):
    """What holds wherever a consent is asked for. "{}" in a text stands for the consent's value."""

    # Imperative, as in model.Choice.
    does: str
    # Work by hand that is better than a yes, if it is possible.
    first: str = ""
    # Work by hand that is as good as a yes.
    instead: str = ""
    # What stays broken if the operator does nothing. If empty, the problem is only named.
    stays: str


TERMS = {
    "addon.missing": Terms(
        does="create CoreDNS or kube-proxy again with kubeadm",
        risks=("if you have replaced the add-on on purpose, both then run",),
        stays="pods lack what that add-on provides: DNS, or the addresses of Services",
    ),
    "addon.proxy_server_unreachable": Terms(
        does=("point kube-proxy's ConfigMap to the API server that the kubelets use, and replace its pods one by one"),
        stays="kube-proxy does not learn of new Services or pods",
    ),
    "addon.repair_unfinished": Terms(
        does=(
            "finish an interrupted repair of CoreDNS or kube-proxy: put back the settings from before it, or replace "
            "the pods that still have an earlier CA or address of the API server"
        ),
        loses=("edits of those settings since the interruption",),
        stays="the add-on stays as the interrupted repair has left it",
    ),
    "addon.replace_pods": Terms(
        does="replace the listed pods one by one, within their disruption budgets",
        keeps=("storage drivers and pods with local data, which are only named",),
        risks=("a workload with one replica is down while its pod is replaced",),
        stays="these pods keep the earlier CA or address of the API server",
    ),
    "apiserver.encryption_config_not_loaded": Terms(
        does=("restart the API server, so that it loads its encryption configuration, which is proven to be right"),
        risks=("the restart may be needless: the file was modified, but may have the same content",),
        stays="the API server keeps the configuration that it started with",
    ),
    "apiserver.encryption_flag": Terms(
        does="restart the API server with the encryption configuration that decrypts the records in etcd",
        risks=("new records are encrypted again, although somebody may have begun to turn that off",),
        stays="this API server cannot read the encrypted records, such as Secrets",
    ),
    "apiserver.encryption_keys_lost": Terms(
        does="restart the API server, although its process may have the only copy of an encryption key",
        loses=("all records that only this key decrypts, such as Secrets, for ever",),
        first="put the earlier encryption configuration back, then run again",
        stays="this repair is not made, and the next restart of that API server may lose the key anyway",
    ),
    "apiserver.encryption_mixed_keys": Terms(
        does="rewrite all records in etcd that are encrypted with another key",
        risks=("the API servers restart twice, one at a time",),
        stays="the records stay encrypted with different keys",
    ),
    "apiserver.webhook_ignore": Terms(
        does=("let the API accept objects without the admission webhook, as long as the webhook does not answer"),
        risks=("objects are admitted that the webhook would have rejected or changed",),
        instead="bring the webhook's pods back yourself, then run again",
        stays="the API rejects every request that this webhook must check",
    ),
    "backup.remove=RUN": Terms(
        does="delete the files that the run {} has saved, if the cluster is healthy at the end",
        loses=(
            ("etcd data and logs that were moved away, mails, and earlier encryption keys: none can be made again"),
            "the possibility to undo that run",
        ),
        stays="the saved files keep their disk space",
    ),
    "backup.restore=TIME": Terms(
        does=(
            "return to the backup of {}, and to no other: blank machines of the control plane get their files, and "
            "etcd gets its data. If a node has newer data that is whole, only `restore-etcd` replaces that"
        ),
        loses=(
            ("all changes to Kubernetes objects since then, such as new or edited workloads, Secrets and claims"),
            "pods that were created since then: they are stopped",
        ),
        stays="what the backup would restore stays as it is now",
    ),
    "boot.edit": Terms(
        does="make the shown changes to what the next boot reads, without restarting anything",
        loses=("what the changed lines were meant to do",),
        keeps=("a copy of each file, on the node",),
        instead="correct the file yourself, then run again",
        stays="the problem appears at the next boot",
    ),
    "config.connection": Terms(
        does="change the shown lines, and restart the program that reads them",
        keeps=("a copy of the file, which is put back if the connection still fails",),
        instead="correct the file yourself, then run again",
        stays="the connection keeps failing",
    ),
    "config.correct": Terms(
        does="change the shown lines, and restart the kubelet or the container runtime",
        keeps=("a copy of the file, which is put back unless the failure ends",),
        instead="correct the file yourself, then run again",
        stays="the failure goes on",
    ),
    "config.recreate": Terms(
        does="write the lost file again from the named source, and start its component with it",
        loses=("settings that only this node had, or that are newer than the source",),
        keeps=("the earlier state, which comes back if the component rejects the new file",),
        risks=("with lower limits than before, a kubelet may reject or evict pods",),
        instead="put your own copy of the file back, then run again",
        stays="the component lacks its file",
    ),
    "config.revert": Terms(
        does="change or replace the edited file as shown, and restart its component",
        loses=("what the edit was meant to do",),
        keeps=("a copy of the file, on the node",),
        instead="correct the file yourself, then run again",
        stays="the component keeps the file as it is",
    ),
    "etcd.claims_emptied": Terms(
        does="let the listed claims get a new, empty volume or an earlier one",
        loses=(
            ("the link from these claims to their present volumes: their pods start with no data, or with old data"),
        ),
        needs=(("a note of the present volumes' names: these keep their data, but no object names them any more"),),
        stays="etcd is not restored",
    ),
    "etcd.data_corrupt": Terms(
        does="replace the etcd member whose data differs from that of the majority",
        loses=("what only that member has stored",),
        stays="the members disagree, and etcd rejects writes while it has the alarm CORRUPT",
    ),
    "etcd.data_dir_empty": Terms(
        does="replace the etcd member that runs as a new, empty cluster next to the real one",
        loses=("objects that were created in the empty cluster",),
        stays="the API server of that node answers from the empty cluster",
    ),
    "etcd.data_inconsistent=HOST": Terms(
        does="give up the etcd data of {}, which differs from that of a peer",
        keeps=("a copy of the data that is given up",),
        risks=("the peer's data may be the wrong one",),
        stays="that member keeps exiting, and etcd lacks its vote",
    ),
    "etcd.data_not_kept": Terms(
        does="stop this etcd, and start it with the data in its volume",
        loses=("what etcd has written to the wrong place: the cluster continues without it",),
        keeps=("a copy of that data, as a snapshot or below the mount",),
        stays="etcd keeps writing to a place that it may lose at its next restart",
    ),
    "etcd.key_delete": Terms(
        does="delete the named keys from etcd",
        loses=("these objects, and all objects that they own: the garbage collector deletes those",),
        keeps=("a snapshot of etcd, and a copy of each record on the node",),
        stays="requests that read these records keep failing",
    ),
    "etcd.member_data_lost": Terms(
        does="replace the etcd member: it joins again, and copies the data of the others",
        loses=("changes that only this member has stored, if there are any",),
        needs=("certainty that its data is really lost. If its disk is only not mounted, mount that instead",),
        stays="etcd lacks this member's vote, and so survives one failure less",
    ),
    "etcd.member_stale_entry": Terms(
        does="remove the etcd member that belongs to no host of the inventory",
        instead="if its machine still exists, add it to the inventory, then run again",
        stays="that member still counts for the quorum",
    ),
    "etcd.objects_unprotected": Terms(
        does="restore etcd data that is damaged or could not be checked",
        risks=(("Kubernetes may delete workloads, and volumes with their data, whose owner, claim or node is lost"),),
        needs=("for safety, snapshots of your volumes: take them in your storage system first",),
        stays="etcd is not restored",
    ),
    "etcd.pods_unseen": Terms(
        does="restore etcd although the listed pods may run on a node that cannot be inspected",
        risks=(
            "if the pods still run there, two pods write to one volume and destroy its data, or are both primaries",
        ),
        needs=("certainty that this node is off",),
        stays="etcd is not restored",
    ),
    "etcd.primary_outdated": Terms(
        does="restore etcd although it makes the listed pods the primaries of their databases, and these do not run",
        risks=("if another server has taken that role since, the database may discard all that only it has stored",),
        needs=("a dump of the database, from the server that runs now",),
        stays="etcd is not restored",
    ),
    "etcd.quorum_restore=HOST": Terms(
        does="continue with the etcd data of {} alone, or with what can be salvaged of it",
        loses=("changes that only other members had stored, or that are destroyed",),
        risks=("if any change is destroyed, all volumes get the reclaim policy Retain",),
        stays="etcd and the Kubernetes API stay down, so no pod is scheduled or moved",
    ),
    "etcd.quota_raise": Terms(
        does="raise the quota of etcd, up to 8 GiB, if its current data fills it",
        needs=("room for the larger database on the disk and in the memory of every member",),
        instead="delete objects that you no longer need, then run again",
        stays="etcd rejects all writes whenever its quota is full",
    ),
    "etcd.snapshot_damaged": Terms(
        does="restore what can be salvaged of a snapshot that is cut off or damaged",
        loses=("the objects in the destroyed part of the snapshot",),
        first="if the snapshot's transfer was interrupted, copy it again, then run again",
        stays="etcd is not restored",
    ),
    "etcd.snapshot_foreign": Terms(
        does="restore a snapshot that has another CA or other etcd members than this cluster",
        loses=("all objects that this cluster has now",),
        risks=(
            ("the snapshot's service account tokens and encrypted Secrets only work with the keys of its own cluster"),
        ),
        first="name a snapshot of this cluster in `kuberevive_etcd_snapshot`, then run again",
        stays="etcd is not restored",
    ),
    "etcd.snapshot_restore=HOST:PATH": Terms(
        does="restore etcd from the snapshot {}, and from no other",
        loses=(
            (
                "all changes to Kubernetes objects since the snapshot, such as new or edited workloads, Secrets and "
                "claims"
            ),
        ),
        stays="etcd is not restored",
    ),
    "etcd.start_empty": Terms(
        does="begin again with an empty cluster, with kubeadm's default CoreDNS and kube-proxy",
        loses=("ALL objects: every workload, Secret, ConfigMap and claim. The kubelets stop all pods",),
        keeps=("the files on your volumes, but no object names them any more",),
        first=(
            "copy a snapshot of etcd to a control plane node, then run again with its path in "
            "`kuberevive_etcd_snapshot`"
        ),
        stays="the cluster stays without its objects",
    ),
    "host.address_changed": Terms(
        does=("add the node's old IP address to its interface until the next boot, if no other machine answers there"),
        needs=("certainty that no DHCP server gives the old address to another machine meanwhile",),
        instead="give the node its old address back for good, then run again",
        stays="what uses the old address does not reach the node",
    ),
    "host.address_move=HOST:ADDRESS": Terms(
        does=(
            "move the node to its new IPv4 address ({}): change its etcd member, certificates and manifests, the "
            "kubeconfigs of all nodes and kubeadm's ConfigMaps, and replace the pods of kube-proxy"
        ),
        leaves=(("other objects, such as those of Cilium or Calico, keep the old address: the report names them"),),
        needs=("certainty that the node keeps the new address",),
        stays="what uses the old address does not reach the node",
    ),
    "host.addresses_move": Terms(
        does=(
            "move all nodes that have lost their address, each to the one that its finding names: change their etcd "
            "members, certificates and manifests, all kubeconfigs and kubeadm's ConfigMaps, and replace the pods of "
            "kube-proxy"
        ),
        leaves=(("other objects, such as those of Cilium or Calico, keep the old addresses: the report names them"),),
        needs=("certainty that the nodes keep the new addresses",),
        stays="what uses the old addresses does not reach the nodes",
    ),
    "host.clock_set": Terms(
        does="set the node's clock, and its hardware clock, to the time of the control machine",
        risks=("the node's programs see the time jump",),
        instead="correct the clock with the node's own time service, then run again",
        stays="the clock stays wrong, so no certificate is signed on this node",
    ),
    "host.remove_leftover": Terms(
        does="end the named leftover process, or move the named leftover aside, so that the component can start",
        keeps=(
            "a path, an address or a container, which is put back if the component still fails with the same error",
        ),
        risks=("an ended process cannot be brought back, and somebody may have started it by hand",),
        stays="the component cannot start",
    ),
    "host.stop_unit=UNIT": Terms(
        does="stop and disable {}, which listens on a port of Kubernetes",
        keeps=("its files; it is started again if the component still fails with the same error",),
        risks=("what that unit serves is down until you give it another port",),
        instead="give that unit another port, then run again",
        stays="the component cannot start",
    ),
    "host.delete_files": Terms(
        does="empty or delete the listed files",
        loses=(
            (
                "what these files contain: they may be logs of your applications, security logs, crash dumps, package "
                "caches or the oldest part of the journal"
            ),
        ),
        keeps=("the end of each emptied log",),
        instead="free space or enlarge the disk yourself, then run again",
        stays="the disk stays as full as it is",
    ),
    "host.gone=HOST": Terms(
        does="continue without {}, as lost for ever",
        loses=("what only that machine has stored, such as the last changes in its etcd member",),
        needs=(
            (
                "certainty that a control plane node is never started with its old disks again: two such nodes would "
                "form a second, older cluster"
            ),
        ),
        first="make {} reachable, then run again",
        stays="the repairs that wait for that machine are not made",
    ),
    "host.kernel_setting": Terms(
        does="give the kernel the shown values, also after a reboot and against your own sysctl files",
        risks=("a raised limit lets the node use more memory, and does not stop a program that leaks",),
        stays="programs keep failing at the present values",
    ),
    "host.module_load": Terms(
        does="load the kernel module that pods need",
        risks=("somebody has put the module on a blacklist, perhaps for security",),
        stays="what needs the module keeps failing",
    ),
    "host.run_enlarge": Terms(
        does="give /run more of the node's memory until the next boot",
        leaves=("the files that have filled /run are still there",),
        instead="delete what fills /run, then run again",
        stays="programs cannot create files in /run",
    ),
    "host.trial_take_back": Terms(
        does="take back the trial change of an interrupted run",
        risks=("the node has rebooted or an hour has passed, so what fails now may have another cause",),
        stays="that change stays, although it was never proven to help",
    ),
    "host.unit_limit": Terms(
        does="raise the shown limit of the component's unit",
        risks=("the component may then use more of its node",),
        stays="the component keeps running into that limit",
    ),
    "kubelet.cgroup_outdated": Terms(
        does="let this kubelet (1.35 or newer) run with cgroup v1",
        risks=("a future version of Kubernetes will not support cgroup v1",),
        instead="boot the machine with cgroup v2, then run again",
        stays="the kubelet does not start",
    ),
    "kubelet.checkpoint_broken": Terms(
        does="move the kubelet's damaged state file away",
        loses=("the kubelet's record of which devices, CPUs or memory its running pods have",),
        instead="drain the node and move the file away yourself, then run again",
        stays="the kubelet keeps failing on that file",
    ),
    "kubelet.copy_secret_file": Terms(
        does="copy the lost file from other nodes of the same role",
        risks=("the file may contain a password or a token that is meant for the other node only",),
        instead="put the file back yourself, then run again",
        stays="the file stays missing",
    ),
    "kubelet.manifest_generated": Terms(
        does=("restore the lost manifest from a backup, a saved copy or its mirror pod, or let kubeadm generate it"),
        loses=("changes to the manifest that this source does not have",),
        instead="put your own copy of the manifest back, then run again",
        stays="the component has no manifest to start from",
    ),
    "kubelet.manifest_missing": Terms(
        does="create the missing static pod manifests again, which starts their components",
        risks=("somebody may have stopped these components on purpose",),
        instead="put the manifests back yourself, then run again",
        stays="these components do not run",
    ),
    "kubelet.manifest_shadowed": Terms(
        does="restart the component with its real manifest, instead of the copy that it runs from",
        risks=("the changes in the real manifest take effect for the first time",),
        stays="the component keeps running from the copy, and ignores its manifest",
    ),
    "kubelet.upgrade_undo": Terms(
        does="restore the manifests from before `kubeadm upgrade`",
        leaves=("the upgrade is still to do",),
        first="get the new images with `kubeadm config images pull`, then run again to finish the upgrade",
        stays="the upgraded components do not start without their images",
    ),
    "network.delete_pod": Terms(
        does="evict the listed pod of the network plugin, so that a new one starts",
        risks=(
            (
                "running pods of this node may lose their connections until the new pod is ready, which may have to "
                "pull its image"
            ),
        ),
        stays="no new pod on this node gets a network",
    ),
    "network.open_firewall": Terms(
        does=(
            "run the listed commands, so that firewalld, ufw or nftables.service allows what the cluster needs, also "
            "after a reboot"
        ),
        risks=(
            (
                "the firewall then allows ports for the nodes, the network of the pods and, with IPVS, all Services "
                "and NodePorts"
            ),
        ),
        instead="change the firewall yourself, then run again",
        stays="the firewall keeps blocking the cluster's packets",
    ),
    "network.open_path": Terms(
        does=(
            "make the listed changes to interfaces, routes, sysctls and firewall rules, or replace the listed pod of "
            "kube-proxy or the network plugin"
        ),
        risks=("somebody may have blocked these packets on purpose",),
        stays="the packets keep getting lost",
    ),
    "network.open_ports": Terms(
        does=("open the ports of etcd, kube-apiserver, the kubelet and the pods' tunnel for the nodes of the cluster"),
        instead="change the firewall yourself, then run again",
        stays="the firewall keeps blocking the other nodes",
    ),
    "network.pod_resolver_outdated": Terms(
        does="replace the listed pods one by one, within their disruption budgets",
        risks=("a workload with one replica is down while its pod is replaced",),
        stays="these pods cannot resolve names",
    ),
    "network.replace_pods": Terms(
        does="replace the listed pods one by one, within their disruption budgets",
        risks=("a workload with one replica is down while its pod is replaced",),
        stays="these pods keep the network that they got from a wrong CNI file",
    ),
    "node.end_maintenance": Terms(
        does="enable and start the stopped kubelet or container runtime of a node that may be in maintenance",
        keeps=("the cordon",),
        risks=("the node's pods start while somebody works on it",),
        needs=("certainty that this work is finished",),
        stays="the node stays out of service",
    ),
    "node.end_pods": Terms(
        does="restart the kubelet, which ends the listed pods because the API does not have them",
        loses=("these pods, and the data in their emptyDirs",),
        keeps=("their other volumes, which are only unmounted",),
        stays="the kubelet keeps its outdated view of its pods",
    ),
    "node.free_pods=HOST": Terms(
        does=(
            "remove the pods of {} and detach their volumes, so that they start elsewhere, if SSH or the fence command "
            "proves that the node writes no more"
        ),
        loses=("the pods that have no controller, and the data in emptyDirs",),
        instead="bring {} back, then run again",
        stays="these pods run nowhere until the node is back",
    ),
    "node.gone=HOST": Terms(
        does="delete the Node object of {}, so that its pods start elsewhere and its volumes are detached",
        loses=("its pods that have no controller, and the data in their emptyDirs",),
        needs=("a proof that the machine is off, if it holds a volume or a pod of a StatefulSet",),
        stays="the Node object stays, and so do the pods that wait for it",
    ),
    "node.is_off=HOST": Terms(
        does="confirm that {} is switched off, so that its listed pods start elsewhere",
        loses=("the pods that have no controller, and the data in emptyDirs",),
        risks=(
            (
                "if the machine is only cut off from the network, or is a saved or hibernated guest that resumes, two "
                "pods write to one volume and destroy its data"
            ),
        ),
        needs=(
            (
                "that you have seen that the machine is off, and keep it off until the pods run elsewhere. The name of "
                "this consent is not enough: answer the prompt, or copy the report's command"
            ),
        ),
        first="make {} reachable, then run again",
        stays="these pods are not started elsewhere",
    ),
    "node.rebuild=HOST": Terms(
        does="make {}, which was reset or installed again, a part of the cluster",
        risks=("a control plane node gets the keys of the cluster, and its etcd member is replaced",),
        instead="if you have taken {} out on purpose, remove it from the inventory",
        stays="the machine stays outside the cluster",
    ),
    "node.register": Terms(
        does="start or restart a kubelet whose Node object was deleted, so that it registers the node again",
        risks=("new pods start on a machine that somebody may have retired",),
        leaves=("the node lacks the cordon, taints and labels that it was given by hand",),
        instead="if the machine is retired, remove it from the inventory",
        stays="the machine is not a node of the cluster",
    ),
    "node.restart_kubelet": Terms(
        does="start or restart the kubelet, which ends each of the listed pods that does not fit its node any more",
        loses=("those pods, and the data in their emptyDirs",),
        keeps=("their other volumes",),
        risks=(
            "a pod without a controller stays Failed, and one with a local volume stays Pending",
            "a kubelet whose changed settings are listed may not start again",
        ),
        first="remove the listed reasons, for example by giving the node its label back, and run again",
        stays="",
    ),
    "node.volume_stuck": Terms(
        does=(
            "free the listed volumes: unmount dead mounts, move damaged records aside and restart the kubelet, restart "
            "the sidecar that registers a storage driver, or detach a volume from a node that does not use it"
        ),
        risks=("pods that still have a dead mount are replaced",),
        stays="the pods keep waiting for these volumes",
    ),
    "object.change=OBJECT": Terms(
        does="change, create or delete {} as shown, and replace the pods that read it",
        loses=("what the present value was meant to do",),
        keeps=("the present value, which is put back unless the change helps",),
        instead="correct the object yourself, then run again",
        stays="the object stays as it is",
    ),
    "pki.admin_conf_missing": Terms(
        does="create admin.conf again on this control plane node",
        risks=("somebody may have removed admin.conf on purpose",),
        stays="the node has no kubeconfig for an administrator",
    ),
    "pki.ca_renew_same_key": Terms(
        does=(
            "renew the CA with the same key, give its certificate to all nodes, and restart etcd, the control plane "
            "and the kubelets one after the other"
        ),
        risks=(
            "with fewer than three etcd members, the API is down meanwhile",
            (
                "if the CA has expired, the pods of kube-proxy and CoreDNS are replaced; a second prompt lists other "
                "pods"
            ),
        ),
        leaves=("kubeconfigs outside the nodes, and running pods, still need the new certificate",),
        stays="once the CA has expired, no component trusts another",
    ),
    "pki.keys_from=HOST": Terms(
        does=(
            "replace the CAs and service account keys that differ on other control plane nodes with those of {}, "
            "unless other keys are proven to be right"
        ),
        loses=(("all certificates and tokens that the replaced keys have signed: they are rejected afterwards"),),
        stays="the control plane nodes keep rejecting what the others have signed",
    ),
    "pki.loaded_before_renewal": Terms(
        does="restart the named static pods one node at a time, so that they load the renewed file",
        risks=(
            (
                "what they provide, such as a virtual IP, is down meanwhile, and stays down if they have to pull their "
                "image and cannot"
            ),
        ),
        stays="these pods keep using the old file",
    ),
    "pki.new_keys": Terms(
        does=(
            "move all nodes of the inventory to the CAs and service account keys that the control plane has now, and "
            "make new ones for those that are lost"
        ),
        loses=(
            (
                "all kubeconfigs and tokens outside the nodes, such as those of your users and pipelines: they stop "
                "working"
            ),
        ),
        risks=(
            (
                "all components restart, and the pods of kube-proxy and CoreDNS are replaced; a second prompt lists "
                "other pods"
            ),
        ),
        stays="what needs the lost or replaced keys keeps failing",
    ),
    "pki.old_keys": Terms(
        does="put back the CA and the service account key from before they were replaced",
        loses=("all certificates and tokens that the newer keys have signed: they are rejected afterwards",),
        keeps=("a copy of the newer keys, on the node",),
        risks=(
            (
                "the control plane restarts, and the pods of kube-proxy and CoreDNS are replaced; a second prompt "
                "lists other pods"
            ),
        ),
        stays="what relies on the earlier keys is rejected",
    ),
    "pki.stored_token_rejected": Terms(
        does="give the listed Secrets new tokens, and replace the pods that fail with them",
        loses=("copies of the old tokens: they stay invalid, even if their key is found again",),
        stays="the API server keeps rejecting these pods",
    ),
    "pki.user_kubeconfig": Terms(
        does="write the new administrator credentials to these users' old copies of admin.conf",
        needs=("certainty that these users should still be administrators",),
        stays="these copies keep their old credentials",
    ),
    "rbac.autoupdate_off": Terms(
        does=(
            'remove the annotation `autoupdate: "false"` from the incomplete roles, so that kube-apiserver repairs them'
        ),
        risks=("the roles get back permissions that somebody may have removed on purpose",),
        stays="the roles stay incomplete",
    ),
    "rbac.join_access": Terms(
        does="create kubeadm's objects for joining nodes again",
        risks=(
            (
                "these objects let anonymous requests read `cluster-info`, or approve the certificates of new nodes "
                "automatically"
            ),
        ),
        stays="kubeadm join may fail for new nodes",
    ),
    "repair.apply=KIND": Terms(
        does="make the change that the repair {} shows for each node",
        risks=(
            (
                "this changes a file, service, kernel setting or access rule of your own, which may be as it is on "
                "purpose"
            ),
        ),
        stays="",
    ),
    "runtime.cgroup_driver": Terms(
        does="give containerd and the kubelet the same cgroup driver, one node at a time",
        risks=(
            "all pods of the node restart, without regard to disruption budgets",
            "with one or two etcd members, the API is down meanwhile",
        ),
        stays="containerd and the kubelet keep disagreeing about the cgroups of pods",
    ),
    "runtime.database_corrupted": Terms(
        does="start containerd or Docker without its corrupted database",
        loses=(
            ("the runtime's record of its images and containers, also of containers that are not those of Kubernetes"),
        ),
        needs=("a registry for the images that no other node of the same role has",),
        stays="the container runtime does not start, so no pod starts on this node",
    ),
    "runtime.layer_damaged": Terms(
        does=(
            "write the damaged files of the listed images again, or replace an image that has lost a layer, and "
            "restart the kubelet"
        ),
        loses=("changes that somebody has made inside a layer",),
        stays="pods keep failing with these images",
    ),
    "upgrade.finish": Terms(
        does="let kubeadm finish the upgrade on each control plane node, after a snapshot of etcd",
        loses=(
            "the way back, except with a snapshot from before the upgrade",
            "the options of the earlier call, such as `--config`, `--skip-phases`, `--etcd-upgrade=false` and "
            "`--certificate-renewal=false`, and `--patches` that no manifest has yet",
            "edits by hand of the kubelet's `config.yaml`, and of the workloads of CoreDNS and kube-proxy",
        ),
        keeps=("what the manifests have now, such as the flags for encryption",),
        risks=("each component restarts; with one control plane node, the API is down for some minutes",),
        leaves=("the kubelets are still to be upgraded",),
        instead="run `kubeadm upgrade` again yourself, with the options of the earlier call",
        stays="the control plane keeps different versions",
    ),
    "upgrade.go_back": Terms(
        does="restore the manifests from before `kubeadm upgrade`",
        loses=("edits of these manifests since the upgrade began",),
        keeps=("the renewed certificates, and a newer etcd that works",),
        risks=("each component that goes back restarts",),
        leaves=("the upgrade is still to do",),
        stays="the control plane keeps different versions",
    ),
    "upgrade.put_back": Terms(
        does="put back the edits that kubeadm's upgrade has dropped, as shown, and restart each component",
        keeps=("all that the upgrade has added to the file, and a copy of the file",),
        risks=(
            "an edit comes back that you meant to give up",
            "on a single control plane node, the API is down while etcd or the API server restarts",
        ),
        instead="put back what you need yourself; if you need nothing, touch the file",
        stays="the component runs without these edits",
    ),
    "volume.wrong_disk=HOST:VOLUME": Terms(
        does="let pods start although the disk of their volume ({}) is not mounted",
        loses=(
            (
                "for these pods, all data on that disk: a database makes a new, empty one on the wrong disk, and "
                "serves it"
            ),
        ),
        first="mount the disk, then run again",
        stays="no repair is made that could start these pods",
    ),
    "workload.pod_failed": Terms(
        does="save the listed pods, which have no controller, delete them, and create them again",
        loses=("their logs",),
        needs=("certainty that nobody has started another pod in their place",),
        stays="these pods stay failed",
    ),
}
