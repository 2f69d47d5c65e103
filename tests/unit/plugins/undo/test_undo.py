"""Which repairs of a run can be undone: whole ones only, and none that somebody or something has built on since."""

from __future__ import annotations

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import (
    FileChange,
    Undo,
    changes_of,
    undo_of,
)

AS_WRITTEN = FileChange("b", "a", "b")


def journal(*lines: str) -> tuple[undo.Change, ...]:
    """kind: text"""
    return changes_of("".join(f"2026-12-20T03:15:00Z\t{line.replace(': ', '@m1' + chr(9), 1)}\n" for line in lines))


def test_files_units_and_settings_become_as_they_were() -> None:
    changes = journal(
        "service_start: enable kubelet",
        "swap_off: swapoff /swapfile",
        "swap_off: backup /etc/fstab",
        "swap_off: put /etc/fstab",
        "swap_off: mask dev-sdb.swap",
        "ip_forward: net.ipv4.ip_forward 1",
        "ip_forward: put /etc/sysctl.d/zz-kuberevive.conf",
        "host_name: backup /etc/hostname",
        "host_name: put /etc/hostname",
        "host_name: host name w1, was localhost",
        "host_address: address 10.0.0.3/24 dev eth0",
        "kubelet_start: started kubelet.service",
        "component_restart: end kube-apiserver 123",
    )
    files = {
        "/etc/fstab": AS_WRITTEN,
        "/etc/sysctl.d/zz-kuberevive.conf": FileChange("b", "missing", "b"),
        "/etc/hostname": AS_WRITTEN,
    }
    assert undo_of(changes, files).kinds == ()
    found = undo_of(changes, files, ["all"])
    assert found == Undo(
        back=("/etc/hostname", "/etc/fstab"),
        away=("/etc/sysctl.d/zz-kuberevive.conf",),
        switches=("unmask dev-sdb.swap", "swapon /swapfile", "disable kubelet"),
        settings=("net.ipv4.ip_forward 0",),
        running=("kubelet",),
        host_name="localhost",
        addresses=("10.0.0.3/24 eth0",),
        kinds=("service_start", "swap_off", "ip_forward", "host_name", "host_address", "kubelet_start"),
    )
    assert found.kubelet == "restart"


@pytest.mark.parametrize(
    ("file", "why"),
    [
        (FileChange("c", "a", "b"), "/a was changed after this run"),
        (FileChange("missing", "a", "b"), "/a was changed after this run"),
        (
            FileChange("b", "a", "b", has_expired=True),
            "the earlier certificate in /a has expired, or expires within a day",
        ),
        (FileChange("c", "a"), "/a was changed after this run"),  # the run took it away, and something made a new one
        (None, "it is unknown what /a is now"),
        (FileChange("b", "missing", "b"), "the saved copy of /a is gone"),
    ],
)
def test_a_repair_is_undone_whole_or_not_at_all(file: FileChange | None, why: str) -> None:
    changes = journal("certs_renew: backup /a", "certs_renew: put /a", "certs_renew: put /b")
    files = {"/b": AS_WRITTEN, **({"/a": file} if file else {})}
    assert undo_of(changes, files) == Undo(kept=(("certs_renew", why),))


def test_what_is_as_before_already_is_left() -> None:
    changes = journal("hosts_entry: put /a")
    assert undo_of(changes, {"/a": FileChange("a", "a", "b")}, ["all"]) == Undo(kinds=("hosts_entry",))


def test_certificates_are_left_to_those_who_prove_them() -> None:
    changes = journal("certs_renew: put /a", "kubelet_resolver: put /b")
    found = undo_of(changes, {"/a": AS_WRITTEN, "/b": AS_WRITTEN}, ["kubelet_resolver"])
    assert (found.certificates, found.back) == (True, ("/b",))


def test_an_undo_can_be_undone() -> None:
    changes = journal("run_undo: disable kubelet", "run_undo: net.ipv4.ip_forward 0", "run_undo: host name a, was b")
    found = undo_of(changes, {})
    assert (found.switches, found.settings, found.host_name) == (("enable kubelet",), ("net.ipv4.ip_forward 1",), "b")
    assert found.kubelet == "prove"


def test_a_kernel_module_is_unloaded_and_loaded_again_but_swap_is_not_disabled_without_its_check() -> None:
    assert undo_of(journal("bridge_netfilter: modprobe br_netfilter"), {}, ["all"]).switches == ("rmmod br_netfilter",)
    assert undo_of(journal("run_undo: rmmod br_netfilter"), {}).switches == ("modprobe br_netfilter",)
    found = undo_of(journal("run_undo: rmmod br_netfilter", "run_undo: swapon /swapfile"), {})
    assert (found.switches, found.kubelet, [kind for kind, __ in found.kept]) == ((), "", ["run_undo"])


def test_a_kubelet_is_not_restarted_to_be_disabled() -> None:
    found = undo_of(journal("kubelet_start: enable kubelet.service"), {}, ["all"])
    assert (found.switches, found.kubelet) == (("disable kubelet.service",), "")


def test_what_the_node_would_lack_is_undone_by_name_alone() -> None:
    changes = journal("hosts_entry: put /etc/hosts")
    why = "the kubelet would not find the API server; to undo it anyway, name hosts_entry in kuberevive_undo"
    assert undo_of(changes, {"/etc/hosts": AS_WRITTEN}) == Undo(kept=(("hosts_entry", why),))
    assert undo_of(changes, {"/etc/hosts": AS_WRITTEN}, ["hosts_entry"]).back == ("/etc/hosts",)


def test_a_file_that_a_lasting_repair_changed_too_keeps_the_other_repair() -> None:
    changes = journal("kubelet_credential: put /k", "kubelet_kubeconfig: put /k", "kubelet_kubeconfig: put /b")
    kept = dict(undo_of(changes, {"/k": AS_WRITTEN, "/b": AS_WRITTEN}, ["kubelet_kubeconfig"]).kept)
    assert kept["kubelet_kubeconfig"] == "/k was also changed by a repair that is not undone"


def test_a_step_that_was_refused_changed_nothing() -> None:
    changes = journal(
        "certs_renew: snapshot /var/lib/kuberevive/x", "certs_renew: refused: busy", "disk_space: failed: x"
    )
    assert undo_of(changes, {}) == Undo()
    assert undo.repairs_of(changes) == ()


def test_what_is_not_undone_says_why() -> None:
    registry.load()
    kinds = registry.KINDS.values()
    assert [k.kind for k in kinds if bool(k.undo.why) != (k.undo.when in ("if_named", "never"))] == []


def test_everything_else_changes_what_a_journal_names() -> None:
    """Otherwise it would be called undone although nothing was."""
    registry.load()
    assert {k.kind for k in registry.KINDS.values() if k.undo.when == "always"} == {"certs_renew"}


def test_the_mode_of_a_key_comes_back_where_it_is_named() -> None:
    """Somebody may have needed it whom no look finds."""
    changes = journal("key_mode: mode /etc/a key 600, was 644")
    assert undo_of(changes, {}).modes == ()
    assert undo_of(changes, {}, ["key_mode"]) == Undo(modes=("600|644|/etc/a key",), kinds=("key_mode",))


def test_certificates_stay_if_an_earlier_one_was_unusable() -> None:
    """An empty kubeconfig has not expired, and was written to a working node."""
    changes = journal("certs_renew: backup /a", "certs_renew: unusable scheduler.conf", "certs_renew: put /a")
    why = "the earlier certificate scheduler.conf was missing, damaged or not accepted"
    assert undo_of(changes, {"/a": AS_WRITTEN}) == Undo(kept=(("certs_renew", why),))


def test_a_member_that_an_undo_has_held_is_not_released_by_undoing_that() -> None:
    changes = journal("run_undo: backup /m/etcd.yaml", "run_undo: held /m/etcd.yaml /held/etcd.yaml")
    found = undo_of(changes, {"/m/etcd.yaml": FileChange("missing", "a")}, ["all"])
    assert (found.back, [kind for kind, __ in found.kept]) == ((), ["run_undo"])


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("certs_renew: put /a", "can be undone"),
        ("certs_renew: unusable admin.conf", "cannot be undone"),
        ("object_change: unrecorded namespaces/kube-system/daemonsets/cilium", "cannot be undone"),
        ("swap_off: swapoff /a", "can be undone on request"),
        ("etcd_quorum_restore: restored etcd at revision 7", "can be undone on request"),
        ("disk_space: removed /a", "cannot be undone"),
        ("component_restart: end etcd 7", "nothing to undo"),
    ],
)
def test_each_repair_of_a_run_is_listed_with_whether_it_can_be_undone(line: str, words: str) -> None:
    assert undo.outlook(line.partition(":")[0], journal(line)) == words
