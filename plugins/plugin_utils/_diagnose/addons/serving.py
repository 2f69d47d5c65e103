"""Find why an add-on whose pods run does not serve: its Service, or its Corefile. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ..._inspect.addons.addon_facts import AddonFacts, ApiObject, dig
from ..._inspect.packets.ip_text import is_within
from ...model import Cluster
from ..common.object_edits import Field, ObjectEdit
from ..common.recent import DAY
from ..workloads.answers import failed_requests
from ..workloads.roles import DNS
from ..workloads.workloads import KUBEADM, Addon, Cause, applied, changed_at, edited, listing
from . import corefile
from .elsewhere import has_proven_map
from .node_cache import NodeCache, node_cache

__all__ = ["domain_of", "in_corefile", "in_service"]


def domain_of(facts: AddonFacts) -> str:
    """Return the cluster's domain. kubeadm's counts first, because the setting of a kubelet may be the mistake."""
    stored = "".join(dig(each, "data", "ClusterConfiguration") or "" for each in facts.objects.get(KUBEADM, ()))
    found = re.search(r'dnsDomain: "?([\w.-]+)', stored)
    return (found[1] if found else facts.domain or "cluster.local").strip(".")


def _ports(addon: Addon, protocol: str) -> list[ApiObject]:
    ports = (port for container in addon.pod["containers"] for port in container.get("ports", ()))
    return [each for each in ports if each.get("protocol", "TCP") == protocol]


def in_corefile(addon: Addon, cluster: Cluster) -> Iterator[Cause]:
    """Yield the lines of the Corefile because of which names or probes get no answer."""
    domain, ports = domain_of(addon.facts), [each["containerPort"] for each in _ports(addon, "UDP")] or [53]
    outcomes = {each.outcome for each in failed_requests(cluster) if each.function == "dns"}
    container = addon.pod["containers"][0]
    numbers = {each.get("name"): each["containerPort"] for each in _ports(addon, "TCP")}
    probes = filter(None, (dig(container, name, "httpGet") for name in ("readinessProbe", "livenessProbe")))
    for file in (each for each in addon.files if each.key == "Corefile"):
        flaws = [corefile.unserved(file.text, domain, ports)] if outcomes else []
        if addon.counts[0] < addon.counts[1] and not has_proven_map(addon, file.path, cluster):
            flaws += [corefile.probe_flaw(file.text, p.get("path"), numbers.get(p["port"], p["port"])) for p in probes]
        changed = changed_at(file.whole)
        # A question that got no answer at all was lost on its way.
        if addon.counts[0] and outcomes & {"error", "refused"} and changed:
            is_recent = (cluster.now - changed).total_seconds() < DAY
            flaws += [corefile.interceptor(file.text, domain, ports)] if is_recent else []
        yield from (file.cause(addon, *flaw) for flaw in flaws if flaw)


def in_service(addon: Addon, cluster: Cluster) -> Iterator[Cause]:
    """Yield the causes in the add-on's Service: it is missing, or its selector or ports match no pod."""
    path = listing(addon.space, "services")
    if path not in addon.facts.objects:
        return
    cache = _asked_cache(addon.facts, cluster) if addon.role is DNS else None
    services, asked = addon.facts.objects[path], _name_servers(cluster, cache) if addon.role is DNS else set()
    names = {addon.whole["metadata"]["name"], *(("kube-dns",) if addon.role is DNS else ())}
    own = [each for each in services if each["metadata"]["name"] in names]
    if not own and len(asked) == 1 and not any(each["spec"].get("clusterIP") in asked for each in services):
        edit = ObjectEdit(f"{path}/kube-dns", creates=_dns_service(addon, min(asked)))
        who = f"{cache.addon.title} asks" if cache else "pods ask"
        evidence = f"{who} {min(asked)}, and no Service in {addon.space} has that address"
        yield Cause(f"Service {addon.space}/kube-dns does not exist", edit, (evidence,))
    if cache and cache.service and all(each["metadata"]["name"] != cache.service for each in services):
        text = f"Service {addon.space}/{cache.service}, which {cache.addon.title} asks, does not exist"
        yield Cause(text, ObjectEdit(f"{path}/{cache.service}"), ("the cache's argument -upstreamsvc names it",))
    if cache and own:
        yield from _misdirected(cache, own[0], services, cluster)
    for service in own:
        name = service["metadata"]["name"]
        if flaws := dict(_flaws(addon, service, cache.forward.protocol if cache else "udp")):
            text = f"Service {addon.space}/{name} {' and '.join(flaws)}"
            yield edited(text, f"{path}/{name}", service, *flaws.values())


def _asked_in_vain(cluster: Cluster) -> set[str]:
    return {each.destination for each in failed_requests(cluster) if each.function == "dns"}


def _asked_cache(facts: AddonFacts, cluster: Cluster) -> NodeCache | None:
    """Return the cache on the nodes, if pods have asked that cache in vain."""
    cache = node_cache(facts, domain_of(facts))
    return cache if cache and _asked_in_vain(cluster) & set(cache.forward.binds) else None


def _name_servers(cluster: Cluster, cache: NodeCache | None) -> set[str]:
    """Return the addresses at which pods, or the cache on their node, have asked the cluster's DNS in vain."""
    asked = {each for each in _asked_in_vain(cluster) if not each.startswith("169.254.")}
    return asked - set(cache.forward.binds) | set(cache.upstreams) if cache else asked


def _misdirected(cache: NodeCache, own: ApiObject, services: Iterable[ApiObject], cluster: Cluster) -> Iterator[Cause]:
    """Yield the line of the cache's Corefile that has the address of no Service, as after that of DNS was made anew."""
    networks = [str(net) for node in cluster.masters if node.apiserver for net in node.apiserver.service_networks]
    taken = {
        address for each in services for address in each["spec"].get("clusterIPs") or [each["spec"].get("clusterIP")]
    }
    right = own["spec"].get("clusterIP", "")
    if (
        cache.upstreams
        and taken.isdisjoint(cache.upstreams)
        and all(is_within(it, *networks) for it in (*cache.upstreams, right))
    ):
        wrong = cache.upstreams[0]
        what = f"sends the cluster's names to {wrong}, but the Service {own['metadata']['name']} has {right}"
        new = re.sub(rf"(?m)^(\s*forward\s.*\s){re.escape(wrong)}(?![\w.])", rf"\g<1>{right}", cache.file.text)
        yield cache.file.cause(cache.addon, cache.forward.number, what, new)


def _dns_service(addon: Addon, address: str) -> ApiObject:
    ports = [
        {"name": name, "port": 53, "protocol": protocol, "targetPort": _dns_port(addon)}
        for name, protocol in (("dns", "UDP"), ("dns-tcp", "TCP"))
    ]
    spec = {"clusterIP": address, "selector": addon.selector, "ports": ports}
    about = {"name": "kube-dns", "labels": addon.selector}
    return {"apiVersion": "v1", "kind": "Service", "metadata": about, "spec": spec}


def _dns_port(addon: Addon) -> int:
    return int(next((each["containerPort"] for each in _ports(addon, "UDP")), 53))


def _flaws(addon: Addon, service: ApiObject, protocol: str) -> Iterator[tuple[str, Field]]:
    """Yield what is wrong with the Service, each with the correction. DNS is asked over that protocol."""
    spec, selector = service["spec"], service["spec"].get("selector") or {}
    others = addon.facts.objects.get(listing(addon.space, "deployments"), ())
    labels = [dig(each, "spec", "template", "metadata", "labels") or {} for each in others]
    if not selector or not any(selector.items() <= each.items() for each in labels):
        wanted = ",".join(f"{key}={value}" for key, value in selector.items()) or "none"
        text = f"has a selector ({wanted}) that matches no pod of {addon.title}"
        yield text, Field("/spec/selector", spec.get("selector"), addon.selector)
    ports = spec.get("ports") or []
    right = _dns_ports(addon, ports, protocol) if addon.role is DNS else _other_ports(addon, service)
    if right != ports:
        shown = ", ".join(f"{each['port']}/{each['protocol']} to {each['targetPort']}" for each in ports)
        yield f"has ports ({shown}) that do not lead to its pods", Field("/spec/ports", spec.get("ports"), right)
    if spec.get("internalTrafficPolicy") == "Local" and addon.role is DNS:
        text = "has internalTrafficPolicy Local, so it only answers on nodes with one of its pods"
        yield text, Field("/spec/internalTrafficPolicy", "Local", "Cluster")


def _leads_to_pod(addon: Addon, port: ApiObject) -> bool:
    """Tell whether the pods declare the target of a Service's port, or declare no ports at all."""
    declared = _ports(addon, port["protocol"])
    return not declared or any(port["targetPort"] in (each["containerPort"], each.get("name")) for each in declared)


def _dns_ports(addon: Addon, ports: list[ApiObject], protocol: str) -> list[ApiObject]:
    """Return the ports with port 53 leading to the pods."""
    right = list(ports)
    for usual in _dns_service(addon, "")["spec"]["ports"]:
        same = [each for each in right if (each["port"], each["protocol"]) == (53, usual["protocol"])]
        port = next(iter(same), None) or next((each for each in right if each.get("name") == usual["name"]), None)
        if port is None:
            right += [usual] if usual["protocol"] in ("UDP", protocol.upper()) else []
        elif not same or not _leads_to_pod(addon, port):
            right[right.index(port)] = {**port, **{key: value for key, value in usual.items() if key != "name"}}
    return right


def _other_ports(addon: Addon, service: ApiObject) -> list[ApiObject]:
    """Return the ports with each undeclared target as `kubectl apply` set it. A pod need not declare its ports."""
    earlier = {each["port"]: each.get("targetPort", each["port"]) for each in applied(service, "spec", "ports") or ()}
    return [
        each if _leads_to_pod(addon, each) else {**each, "targetPort": earlier.get(each["port"], each["targetPort"])}
        for each in service["spec"].get("ports") or ()
    ]
