"""Unusual and healthy: kubelets and container runtimes."""

from __future__ import annotations

from builders.authority import Signer
from builders.breaks import kubelet_dead, silent_kubelet
from builders.kinds import Case, kind
from builders.records import Answer, Answers, cluster_of, each

__all__: list[str] = []

_DROP_INS = "/etc/kubernetes/kubelet.conf.d"
_SWAP_WORD = (
    'E1121 14:05:00.000000     99 run.go:72] "command failed" err="failed to run Kubelet: running with swap on is not '
    'supported, please disable swap or set --fail-swap-on flag to false"\n'
)
_SWAP_FOUND = ("host.swap_on@w1", "kubelet.down@w1", "node.not_ready@w1")
_SHIM = """Id=cri-docker.service
LoadState=loaded
ActiveState={active}
UnitFileState=enabled
Result={result}
NRestarts=0
Restart=always
"""


def _swapped(answer: Answer) -> Answer:
    host = answer.with_values("host", fail_swap_on="false").also(
        "host", "val\tswap\t/swapfile file 4194300 1024", "val\tfstab_swap\t/swapfile"
    )
    return host.with_values("kubelet", setting="failSwapOn=false")


def _intolerant(answer: Answer) -> Answer:
    """What allowed swap is gone."""
    return (
        answer.with_values("host", fail_swap_on="")
        .without("kubelet", r"val\tsetting\tfailSwapOn")
        .with_values("kubelet", config_dir="")
    )


@kind("NodeSwap by a drop-in of --config-dir", "current")
def node_swap(plain: Answers) -> Case:
    """The file of --config-dir says failSwapOn: false; the main configuration does not."""
    everybody = tuple(a.name for a in plain)
    healthy = each(plain, lambda a: _swapped(a).with_values("kubelet", config_dir=_DROP_INS), *everybody)
    broken = kubelet_dead(each(healthy, _intolerant, "w1"), "w1", _SWAP_WORD)
    return Case(cluster_of(healthy), cluster_of(broken), _SWAP_FOUND, ("swap_off@w1", "kubelet_start@w1"))


@kind("swap that a flag allows")
def swap_by_flag(plain: Answers) -> Case:
    """--fail-swap-on=false, as before there was NodeSwap."""
    everybody = tuple(a.name for a in plain)
    healthy = each(plain, _swapped, *everybody)
    broken = kubelet_dead(each(healthy, _intolerant, "w1"), "w1", _SWAP_WORD)
    return Case(cluster_of(healthy), cluster_of(broken), _SWAP_FOUND, ("swap_off@w1", "kubelet_start@w1"))


@kind("a configuration that drop-ins complete", "current")
def config_dir(plain: Answers) -> Case:
    """The main file leaves out what a drop-in says: rotation of certificates."""

    def changed(answer: Answer) -> Answer:
        main = answer.content("/var/lib/kubelet/config.yaml", lambda t: t.replace("rotateCertificates: true\n", ""))
        return main.with_values("kubelet", config_dir=_DROP_INS, setting="rotateCertificates=true")

    everybody = tuple(a.name for a in plain)
    healthy = each(plain, changed, *everybody)
    broken = each(
        healthy,
        lambda a: a.file("kubelet", "/var/lib/kubelet/config.yaml", "", "empty"),
        "w1",
    )
    found = ("kubelet.config_missing@w1",)
    return Case(cluster_of(healthy), cluster_of(broken), found, ("kubelet_config@w1", "kubelet_start@w1"))


def _shimmed(answer: Answer, active: str, result: str) -> Answer:
    reported = answer.with_values("runtime", socket="/run/cri-dockerd.sock", shim="cri-docker", shim_runs="yes")
    return reported.with_output("runtime", "shim_unit", _SHIM.format(active=active, result=result))


@kind("cri-dockerd between kubelet and Docker", "legacy")
def cri_dockerd(plain: Answers) -> Case:
    """No dockershim any more."""
    everybody = tuple(a.name for a in plain)
    healthy = each(plain, lambda a: _shimmed(a, "active", "success"), *everybody)

    def dead(answer: Answer) -> Answer:
        reported = _shimmed(answer, "failed", "exit-code").without("runtime", r"val\t(shim_runs|socket_there)\t")
        return reported.with_output("runtime", "shim_log", "cri-dockerd: fatal: cannot read its configuration\n")

    word = (
        'E1121 14:05:00.000000     99 run.go:72] "command failed" err="failed to run Kubelet: connect: no such file"\n'
    )
    broken = kubelet_dead(each(healthy, dead, "w1"), "w1", word)
    found = ("runtime.down@w1", "kubelet.down@w1", "node.not_ready@w1")
    return Case(cluster_of(healthy), cluster_of(broken), found, ("runtime_start@w1", "kubelet_start@w1"))


@kind("a worker off duty on purpose")
def off_duty(plain: Answers) -> Case:
    """Cordoned and drained, with its kubelet well."""

    def changed(answer: Answer) -> Answer:
        return answer.with_changed_output(
            "controllers", "nodes", lambda t: t.replace("w1 Ready", "w1 Ready,SchedulingDisabled")
        )

    healthy = each(plain, changed)
    broken = silent_kubelet(healthy, "w1")
    return Case(cluster_of(healthy), cluster_of(broken), ("node.not_ready@w1",))


@kind("--cert-dir=/etc/kubernetes/pki for kubelet")
def cert_dir(plain: Answers) -> Case:
    """The kubelet's own certificates lie among those of the control plane."""
    everybody = tuple(a.name for a in plain)
    healthy = each(plain, _in_pki, *everybody)
    broken = each(Signer(over=lambda *whose: whose == ("m2", "system:node:m2")).signed(plain), _in_pki, *everybody)
    found = ("kubelet.client_cert_expired@m2",)
    return Case(cluster_of(healthy), cluster_of(broken), found, ("kubelet_credential@m2", "kubelet_start@m2"))


def _in_pki(answer: Answer) -> Answer:
    """The probe tells of every *.crt and *.pem there."""
    moved = answer.everywhere(lambda text: text.replace("/var/lib/kubelet/pki", "/etc/kubernetes/pki"))
    pems: dict[str, str] = {}
    for line in answer.text.splitlines():
        if line.startswith("pki|val\tpem\t/etc/kubernetes/pki/"):
            path, _, word = line.removeprefix("pki|val\tpem\t").partition("|")
            if path.count("/") == 4 and not path.endswith("/ca.crt"):
                pems[path] = pems.get(path, "") + f"-----BEGIN CERTIFICATE-----\n{word}\n-----END CERTIFICATE-----\n"
    for path, text in pems.items():
        moved = moved.file("kubelet", path, text).also("kubelet", f"key\t{path}\tunparsable\t")
    return moved
