"""What another component names is nobody's to move: over all repairs that move, empty or write over files of a node."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver, parsed_controllers, parsed_etcd, parsed_kubelet, parsed_pki
from builders.plans import tried
from builders.sh_files import OF_STEPS

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.file_owners import leaked, named_by
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Controller
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import (
    AdminCredential,
    StaticPod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.mounts import mounts_of, paths_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Planned, Refuse, guarded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import from_plain, to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

registry.load()
X = "/etc/kubernetes/pki/x.pem"
NOW = datetime(2026, 11, 20, 22, 0, tzinfo=timezone.utc)
POD = StaticPod("/m/vip.yaml", "", "kube-system/kube-vip")


def node(**layers: Any) -> Node:
    return replace(Node("m1", ("masters",), kubelet=parsed_kubelet()), **layers)


def pki(*certs: Cert, **changes: Any) -> PkiFacts:
    return parsed_pki(certs=certs, **changes)


NAMING: dict[str, Node] = {
    "a flag of kube-apiserver": node(apiserver=parsed_apiserver(flags=(f"--kubelet-client-certificate={X}",))),
    "one of several in a flag": node(apiserver=parsed_apiserver(flags=(f"--tls-sni-cert-key=/a.crt,{X}",))),
    "etcd": node(etcd=parsed_etcd(key_file=X)),
    "a controller's kubeconfig": node(
        controllers=parsed_controllers(controllers=(Controller("kube-scheduler", kubeconfig=X),))
    ),
    "a pair of the control plane": node(pki=pki(Cert("apiserver", X, "pair", "ok"))),
    "its key": node(pki=pki(Cert("apiserver", "/a.crt", "pair", "ok", key_path=X))),
    "admin.conf": node(pki=pki(Cert("admin.conf", X, "kubeconfig", "ok"))),
    "the certificate of a kubeconfig": node(pki=pki(Cert("admin.conf", "/a", "kubeconfig", "ok", cert_path=X))),
    "the key of a user's": node(pki=pki(Cert("/r", "/r", "user_kubeconfig", "ok", key_path=X))),
    "another flag": node(pki=pki(others=(Cert("etcd --x-file", X, "ca", "ok"),))),
    "a mounted file": node(kubelet=parsed_kubelet(pods=(replace(POD, mounts=(X,)),))),
    "a mounted directory": node(kubelet=parsed_kubelet(pods=(replace(POD, mounts=("/etc/kubernetes/pki/",)),))),
    "a path in a pod": node(kubelet=parsed_kubelet(pods=(replace(POD, paths=(X,)),))),
}
# Of each kind what its plan would say of that file.
ARGS: dict[str, dict[str, Any]] = {
    "kubelet_config": {"path": X},
    "kubelet_flags_file": {"path": X},
    "kubelet_kubeconfig": {"path": X},
    "kubelet_credential": {"admin_paths": [X], "kubeconfig": "/k"},
    "kubelet_admin_credential": {"paths": [X]},
    "kubelet_checkpoint": {"paths": [X]},
    "kubelet_serving": {"cert_dir": "/etc/kubernetes/pki"},
    "kubeconfig_refresh": {"paths": [X]},
    "network_revert": {"path": X},
}
# Scripts that say in their header that they only write files of the component that they repair.
THEIR_OWN = {path.stem for path in OF_STEPS if "\n# Writes only: " in path.read_text()}


@pytest.mark.parametrize("kind", sorted(ARGS))
@pytest.mark.parametrize("how", NAMING)
def test_no_repair_moves_what_someone_else_names(kind: str, how: str) -> None:
    moves = registry.KINDS[kind].moves
    assert moves
    args = ARGS[kind]
    seen = NAMING[how]
    path = X
    if kind == "kubelet_serving":  # it moves a pair of fixed name
        path = f"{args['cert_dir']}/kubelet.key"
        seen = _renamed(seen, path)
    plan = guarded(lambda *_: Planned("x", args), moves)
    decided = tried(plan, seen, Cluster((seen,), NOW))
    assert isinstance(decided, Refuse), f"{kind}: {how}"
    assert "is also used by" in decided.reason
    free = node()
    assert isinstance(tried(plan, free, Cluster((free,), NOW)), Planned)


def _renamed(seen: Node, path: str) -> Node:
    def swap(value: Any) -> Any:
        if isinstance(value, dict):
            return {k: swap(v) for k, v in value.items()}
        if isinstance(value, list):
            return [swap(v) for v in value]
        return value.replace(X, path) if isinstance(value, str) else value

    return from_plain(Node, swap(to_plain(seen)))


def test_every_repair_that_moves_files_says_which() -> None:
    moving = {p.stem for p in OF_STEPS if re.search(r"kr_(move_away|put|unstage|backup) ", p.read_text())}
    moving = {re.sub(r"_install$", "", name) for name in moving - {"lib", "kubelet_lib"}} - THEIR_OWN
    rows_of_put_file = {"kubelet_config", "kubelet_flags_file", "kubelet_kubeconfig"}  # these have no script
    assert moving | rows_of_put_file == set(ARGS) == {name for name, kind in registry.KINDS.items() if kind.moves}


def test_the_credentials_of_a_control_plane_are_no_leaked_ones() -> None:
    """kubelet --cert-dir=/etc/kubernetes/pki, and kubeadm up to 1.28 makes clients of system:masters there."""
    for profile in ("current", "legacy"):
        m1 = captured(profile, "healthy").node("m1")
        assert m1.kubelet
        names = (
            "apiserver-kubelet-client.crt",
            "apiserver-etcd-client.crt",
            "etcd/healthcheck-client.crt",
            "admin.pem",
        )
        unexpected = tuple(AdminCredential(f"/etc/kubernetes/pki/{n}", "O=system:masters") for n in names)
        shared = replace(m1.kubelet, cert_dir="/etc/kubernetes/pki", admin_credentials=unexpected)
        given = replace(m1, kubelet=shared)
        findings, _ = diagnose(Cluster((given,), NOW), ("kubelet",))
        assert "kubelet.embedded_admin_credential" not in {f.code for f in findings}
        # What bears the name of kubelet's own files is a leak there as well.
        dated = AdminCredential("/etc/kubernetes/pki/kubelet-client-2026-01-01-00-00-00.pem", "O=system:masters")
        assert leaked(replace(given, kubelet=replace(shared, admin_credentials=(*unexpected, dated)))) == (dated,)
        planned = tried(registry.KINDS["kubelet_admin_credential"].plan, given, Cluster((given,), NOW))
        assert isinstance(planned, Planned)
        assert planned.args["paths"] == []


def test_what_a_masters_flags_would_name_is_not_leaked_while_nobody_could_read_them() -> None:
    """On a busy master with units, sections ended without an answer. The API server's certificate must stay."""
    own = AdminCredential(X, "O=system:masters,CN=kube-apiserver-kubelet-client")
    kubelet = parsed_kubelet(cert_dir="/etc/kubernetes/pki", admin_credentials=(own,))
    read = {"pki": "ok", "apiserver": "ok"}
    for sections, unexpected in (
        (read, (own,)),
        ({**read, "pki": "timeout"}, ()),
        ({**read, "apiserver": "timeout"}, ()),
    ):
        layers = {"pki": replace(pki(), directory="/elsewhere"), "apiserver": parsed_apiserver()}
        seen = {layer: facts for layer, facts in layers.items() if sections[layer] == "ok"}
        assert leaked(node(kubelet=kubelet, sections=sections, **seen)) == unexpected


def test_a_pod_that_mounts_a_whole_tree_names_no_single_file() -> None:
    for mount in ("/", "/etc", "/var/lib", "/var/lib/kubelet"):
        agent = node(kubelet=parsed_kubelet(pods=(replace(POD, mounts=(mount,)),)))
        assert named_by(agent, "/var/lib/kubelet/pki/kubelet-client-x.pem") == ""


def test_kubelets_own_files_are_its_own_in_a_directory_that_pods_mount() -> None:
    own = "/etc/kubernetes/pki/kubelet-client-current.pem"
    assert named_by(NAMING["a mounted directory"], own) == ""
    assert named_by(node(kubelet=parsed_kubelet(pods=(replace(POD, mounts=(own,)),))), own) != ""


def test_a_pods_paths_are_those_of_the_node() -> None:
    pod = {
        "spec": {
            "volumes": [
                {"name": "k", "hostPath": {"path": "/srv/kubernetes/", "type": "Directory"}},
                {"name": "c", "hostPath": {"path": "/etc/kubernetes/admin.conf"}},
                {"name": "e", "emptyDir": {}},
            ],
            "containers": [
                {
                    "command": ["x", "--cert=/etc/kubernetes/pki/a.crt", "--kubeconfig", "/k.conf", "--dir=/tmp/x"],
                    "env": [{"name": "A", "value": "/etc/kubernetes/b"}],
                    "volumeMounts": [
                        {"name": "k", "mountPath": "/etc/kubernetes"},
                        {"name": "c", "mountPath": "/k.conf"},
                        {"name": "e", "mountPath": "/tmp"},
                    ],
                }
            ],
        }
    }
    assert mounts_of(pod) == ("/srv/kubernetes", "/etc/kubernetes/admin.conf")
    assert set(paths_of(pod)) == {"/srv/kubernetes/pki/a.crt", "/srv/kubernetes/b", "/etc/kubernetes/admin.conf"}
    assert mounts_of({"spec": {"volumes": "x", "containers": [{"volumeMounts": None}]}}) == ()


def test_a_kubeconfig_of_the_control_plane_does_not_become_a_nodes() -> None:
    """With --kubeconfig=/etc/kubernetes/admin.conf, the kubelet shares the administrator's file and credential."""
    given = captured("current", "healthy")
    m1 = given.node("m1")
    assert m1.kubelet
    assert m1.kubelet.kubeconfig
    path = "/etc/kubernetes/admin.conf"
    kubelet = replace(m1.kubelet, kubeconfig=replace(m1.kubelet.kubeconfig, path=path), kubeconfig_cert="embedded")
    decided = tried(registry.KINDS["kubelet_credential"].plan, replace(m1, kubelet=kubelet), given)
    assert isinstance(decided, Refuse)
    assert path in decided.reason
