"""Unusual and healthy: how static pods are written down, and what else runs beside them."""

from __future__ import annotations

import re
from collections.abc import Callable

import yaml

from builders.breaks import etcd_emptied, manifest_gone
from builders.kinds import Case, kind
from builders.records import Answer, Answers, Change, cluster_of, each
from builders.rewritten import FORMS
from builders.unusual_etcd import HELD, lost

__all__ = ["with_separate_values", "written"]

_DIRECTORY = "/etc/kubernetes/manifests"
_COMPONENTS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
_HEALTHCHECK = {
    "name": "healthcheck",
    "image": "registry.k8s.io/kops/kube-apiserver-healthcheck:1.28.0",
    "command": ["/kube-apiserver-healthcheck"],
    "args": ["--ca-cert=/secrets/ca.crt", "--client-key=/secrets/client.key"],
    "ports": [{"containerPort": 3990}],
}


def written(answer: Answer, change: Change, *names: str) -> Answer:
    """Every manifest, or those of these components, as change makes it."""
    for name in names or _COMPONENTS:
        answer = answer.content(f"{_DIRECTORY}/{name}.yaml", change)
    return answer


def with_separate_values(manifest: str) -> str:
    """- --etcd-servers, and in the next line - https://…; what is on or off must stay one word."""
    return re.sub(r"^( *- )(--[\w-]+)=(?!true$|false$)(.*)$", r"\1\2\n\1'\3'", manifest, flags=re.MULTILINE)


@kind("flags whose value is a word of its own")
def separate_values(plain: Answers) -> Case:
    """As a person may write them; only how a member joins cannot be changed in such a manifest."""
    healthy = each(plain, lambda a: written(a, with_separate_values))
    broken = etcd_emptied(healthy, "m2")
    return Case(cluster_of(healthy), cluster_of(broken), lost("m2", "etcd.member_data_lost"), HELD)


def _form(name: str) -> Callable[[Answers], Case]:
    def build(plain: Answers) -> Case:
        healthy = each(plain, lambda a: written(a, FORMS[name]))
        torn = each(
            healthy, lambda a: a.content(f"{_DIRECTORY}/etcd.yaml", lambda _: "apiVersion: v1\nkind: [Po"), "m2"
        )
        return Case(cluster_of(healthy), cluster_of(torn), ("etcd.manifest_broken@m2",))

    return build


for _name in FORMS:
    kind(f"manifests in another form: {_name}")(_form(_name))


@kind("staticPodPath elsewhere, with a slash at its end")
def static_pod_path(plain: Answers) -> Case:
    """/opt/static-pods/, which the probe tells without the slash."""

    def moved(text: str) -> str:
        reported = text.replace("staticPodPath: /etc/kubernetes/manifests", "staticPodPath: /opt/static-pods/")
        reported = reported.replace("/etc/kubernetes/manifests", "/opt/static-pods")
        return reported.replace("/etc/kubernetes/kuberevive-held", "/opt/kuberevive-held")

    healthy = each(plain, lambda a: a.everywhere(moved), *(a.name for a in plain))
    broken = manifest_gone(healthy, "m2", "kube-scheduler")
    return Case(cluster_of(healthy), cluster_of(broken), ("controllers.manifest_broken@m2",))


@kind("a container beside kube-apiserver answers its probe")
def sidecar(plain: Answers) -> Case:
    """kops: it asks kube-apiserver with a credential of its own."""

    def beside(manifest: str, there: bool = True) -> str:
        pod = yaml.safe_load(manifest)
        own = pod["spec"]["containers"][0]
        own.pop("startupProbe", None)
        own.pop("readinessProbe", None)
        own["livenessProbe"] = {
            "httpGet": {"host": "127.0.0.1", "path": "/.kube-apiserver-healthcheck/healthz", "port": 3990}
        }
        pod["spec"]["containers"] = [_HEALTHCHECK, own] if there else [own]
        return yaml.safe_dump(pod)

    api = f"{_DIRECTORY}/kube-apiserver.yaml"
    healthy = each(plain, lambda a: a.content(api, beside))
    broken = each(healthy, lambda a: a.content(api, lambda _: beside(_plain(plain, "m2"), False)), "m2")
    return Case(cluster_of(healthy), cluster_of(broken), ("apiserver.probe_misdirected@m2",), ("apiserver_probes@m2",))


def _plain(given: Answers, host: str) -> str:
    node = next(a for a in given if a.name == host).node()
    assert node.apiserver is not None
    assert node.apiserver.manifest is not None
    return node.apiserver.manifest.content


def _controllers_dead(answer: Answer) -> Answer:
    name = "kube-controller-manager"
    reported = answer.with_values("controllers", **{f"{name}.started": ""})
    return reported.without("runtime", rf"val\tprocess\t{name} ")


def _leaderless(given: Answers) -> str:
    """A master where no controller manager leads."""
    reported = given[0].output_of("controllers", "leases")
    leads = re.findall(r"kube-system kube-\S+ (m\d)_", reported)
    return next(a.name for a in given if a.name not in leads)


@kind("Calico's kube-controllers on a master")
def calico(plain: Answers) -> Case:
    """The kernel keeps 15 letters of a process' name: those of kube-controller-manager as well."""
    uid, host = "5e663061-8280-4cc1-89c9-c9c7c1d2e3f4", _leaderless(plain)
    name = "calico-kube-controllers-7c5f4b9d6-x2x2x"
    log = (
        f"{name}_kube-system_calico-kube-controllers-{1:064x} "
        f"/var/log/pods/kube-system_{name}_{uid}/calico-kube-controllers/0.log"
    )
    healthy = each(plain, lambda a: a.also("runtime", f"val\tlog\t{log}"), host)
    broken = each(healthy, _controllers_dead, host)
    return Case(cluster_of(healthy), cluster_of(broken), (f"controllers.down@{host}",))


@kind("a virtual cluster's own control plane on a master")
def vcluster(plain: Answers) -> Case:
    """Pods of the API, named and built as the components of the node are."""
    uid, host = "5e663061-8280-4cc1-89c9-c9c7c1d2e3f4", _leaderless(plain)

    def tenants(answer: Answer) -> Answer:
        lines = [
            f"val\tlog\ttenant-{name}-0_kube-system_{name}-{number:064x} "
            f"/var/log/pods/kube-system_tenant-{name}-0_{uid}/{name}/7.log"
            for number, name in enumerate(_COMPONENTS, 1)
        ]
        return answer.also("runtime", *lines)

    healthy = each(plain, tenants)
    broken = each(healthy, _controllers_dead, host)
    return Case(cluster_of(healthy), cluster_of(broken), (f"controllers.down@{host}",))
