"""Translate the saved configuration of firewalld into chains, as far as a cluster's packets meet them. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from posixpath import basename
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

from ..._inspect.boot.boot import BootFacts
from ..._inspect.packets.ip_text import network_of
from ..._inspect.packets.netfilter import Act, Chain, Match, Rule, match

__all__ = ["UNREAD_SET", "Firewalld"]

UNREAD_SET = "an unread set"  # a field that no packet has, so that its condition cannot be decided

_NUMBERS = {"vrrp": "112", "ipencap": "4", "ipip": "4"}
_VERDICTS = {"ACCEPT": "accept", "DROP": "drop", "REJECT": "reject", "%%REJECT%%": "reject"}


def _rule(text: str, *steps: Match | Act) -> Rule:
    return Rule(text, lambda: steps)


class Firewalld:
    """The zones, policies and services in the files. Those in /etc hide those of the package."""

    def __init__(self, boot: BootFacts) -> None:
        """Parse the files. `broken` has the paths of those that are no XML, and `paths` those of the zones."""
        self._found: dict[str, dict[str, Element]] = {
            kind: {} for kind in ("zone", "policy", "service", "direct", "ipset")
        }
        self.broken: list[str] = []
        self.paths: dict[str, str] = {}
        for path in boot.all("saved.firewalld"):
            try:
                top = ElementTree.fromstring(boot.text(path))  # expat resolves no external entity
            except ElementTree.ParseError:
                self.broken.append(path)
                continue
            name = basename(path).removesuffix(".xml")
            self._found.get(top.tag, {}).setdefault(name, top)
            if top.tag == "zone":
                self.paths.setdefault(name, path)
        settings = dict(row.text.replace(" ", "").split("=", 1) for row in boot.rows("firewalld"))
        self._add_connections(boot)
        self.default = settings.get("DefaultZone", "public")
        self.uses_iptables = settings.get("FirewallBackend", "iptables") == "iptables"
        # Before 1.0, the zone into which a packet is forwarded may accept it, too.
        self._asks_egress = settings.get("VERSION", "").strip("\"'").startswith("0.")
        self.has_policies = bool(self._found["policy"])
        self.has_direct_rules = any(len(top) for top in self._found["direct"].values())

    def _add_connections(self, boot: BootFacts) -> None:
        """Add each interface to the zone that its connection in NetworkManager names."""
        files: dict[str, dict[str, str]] = {}
        for row in (*boot.rows("keyfiles"), *boot.rows("ifcfg")):
            key, __, value = row.text.partition("=")
            files.setdefault(row.path, {})[key.lower()] = value.strip("\"'")
        for settings in files.values():
            name = settings.get("interface-name") or settings.get("device")
            if name and (zone := self._found["zone"].get(settings.get("zone", ""))) is not None:
                zone.append(Element("interface", name=name))

    def chains(self) -> list[Chain]:
        """Return a base chain for the input and one for forwarding, and those that they call."""
        found = []
        for hook in ("input", "forward"):
            rules = [_rule("ct state established accept", match("state", "established"), Act("accept"))]
            rules.append(_rule("iifname lo accept", match("iif", "lo"), Act("accept")))
            for zone, bound in self._bindings(("saddr", "iif")):
                name = f"{hook}_{zone}"
                rules.append(_rule(f"goto zone {zone}", *bound, Act("goto", name)))
                found.append(Chain("nft", "inet", "firewalld", name, tuple(self._of_zone(zone, hook))))
            found.append(Chain("nft", "inet", "firewalld", hook, tuple(rules), hook))
        egress = (
            _rule(f"forwarding into zone {zone}", *bound, *way, Act(verdict))
            for zone, bound in self._bindings(("daddr", "oif"))
            for way, verdict in self._into(zone)
        )
        return [*found, Chain("nft", "inet", "firewalld", "egress", tuple(egress))]

    def _into(self, zone: str) -> Iterator[tuple[tuple[Match, ...], str]]:
        """Yield the verdicts of firewalld before 1.0 for packets into the zone. Masquerading accepts them."""
        top = self._found["zone"].get(zone, Element("zone"))
        for rich in top.findall("rule[masquerade]"):
            yield tuple(self._address(end, "daddr") for end in rich.findall("source")), "accept"
        yield (), "accept" if top.find("masquerade") is not None or top.get("target") == "ACCEPT" else "reject"

    def _address(self, end: Element, field: str) -> Match:
        """Return the condition of a source or destination: an address, or the entries of an ipset."""
        entries = [end.get("address", "")]
        if (ipset := self._found["ipset"].get(end.get("ipset", ""))) is not None:
            entries = [(entry.text or "").strip() for entry in ipset.findall("entry")]
        # A set without entries in its file gets them from a program.
        is_read = bool(entries) and all(map(network_of, entries))
        is_negated = end.get("invert", "").lower() in ("true", "yes")
        return match(field if is_read else UNREAD_SET, *entries or [""], is_negated=is_negated)

    def _members(self, zone: str, ends: tuple[str, str]) -> Iterator[Match]:
        """Yield a condition for each source and interface of the zone."""
        top = self._found["zone"].get(zone, Element("zone"))
        yield from (self._address(member, ends[0]) for member in top.findall("source"))
        yield from (match(ends[1], member.get("name", "").replace("+", "*")) for member in top.findall("interface"))

    def _bindings(self, ends: tuple[str, str]) -> Iterator[tuple[str, tuple[Match, ...]]]:
        """Yield the zones in the order in which a packet is tried: by source, by interface, then the default."""
        members = [(zone, test) for zone in sorted(self._found["zone"]) for test in self._members(zone, ends)]
        yield from ((zone, (test,)) for zone, test in sorted(members, key=lambda pair: pair[1].fields == ends[1:]))
        yield self.default, ()

    def _of_zone(self, zone: str, hook: str) -> Iterator[Rule]:
        top = self._found["zone"].get(zone, Element("zone"))
        policies = sorted(self._found["policy"].items(), key=lambda pair: (int(pair[1].get("priority", "-1")), pair[0]))
        for is_early in (True, False):
            for name, policy in policies:
                if (int(policy.get("priority", "-1")) < 0) == is_early:
                    yield from self._of_policy(name, policy, zone, hook)
            if is_early and hook == "input":
                yield from self._allowed(top, f"zone {zone}", ())
            elif is_early and top.find("forward") is not None:
                yield from (_rule("forward", test, Act("accept")) for test in self._members(zone, ("daddr", "oif")))
        target = top.get("target", "default")
        if target == "default" and hook == "forward" and self._asks_egress:
            yield _rule(f"zone {zone} leaves it to the next zone", Act("goto", "egress"))
        yield _rule(f"the target of zone {zone} is {target}", Act(_VERDICTS.get(target, "reject")))

    def _of_policy(self, name: str, policy: Element, zone: str, hook: str) -> Iterator[Rule]:
        ingress, egress = (
            {child.get("name", "") for child in policy.findall(f"{end}-zone")} for end in ("ingress", "egress")
        )
        if not ingress & {"ANY", zone} or ("HOST" in egress) != (hook == "input"):
            return
        ways: list[tuple[Match, ...]] = [()]
        if not egress & {"ANY", "HOST"}:
            ways = [(test,) for other in egress for test in self._members(other, ("daddr", "oif"))]
        for way in ways:
            yield from self._allowed(policy, f"policy {name}", way)
            if verdict := _VERDICTS.get(policy.get("target", "")):
                yield _rule(f"the target of policy {name}", *way, Act(verdict))

    def _allowed(self, top: Element, owner: str, way: tuple[Match, ...]) -> Iterator[Rule]:
        """Yield the rich rules by their priority, refusals first, with the ports and services at priority 0."""
        rules = [(0, True, _rule(owner, *way, *ports, Act("accept"))) for ports in self._ports(top)]
        for rich in top.findall("rule"):
            verdict = next((child.tag for child in rich if child.tag in ("accept", "drop", "reject")), "")
            tests = [match("family", "ip6" if rich.get("family") == "ipv6" else "ip")] if rich.get("family") else []
            tests += (self._address(end, f"{end.tag[0]}addr") for end in rich if end.tag in ("source", "destination"))
            is_narrow = any(child.tag not in ("source", "destination", "log", "audit", verdict) for child in rich)
            for ports in self._ports(rich) if is_narrow else [()]:
                rule = _rule(f"a rich rule of {owner}", *way, *tests, *ports, Act(verdict))
                if verdict:
                    rules.append((int(rich.get("priority", "0")), verdict == "accept", rule))
        return (rule for __, __, rule in sorted(rules, key=lambda ranked: ranked[:2]))

    def _ports(self, top: Element, depth: int = 0) -> Iterator[tuple[Match, ...]]:
        """Yield the conditions of each port, protocol and service in the element."""
        for child in top:
            if child.tag == "port":
                yield match("protocol", child.get("protocol", "")), match("dport", child.get("port") or "0-65535")
            elif child.tag == "protocol":
                name = child.get("value", "")
                yield (match("protocol", _NUMBERS.get(name, name)),)
            elif child.tag in ("service", "include") and depth < 5:
                service = self._found["service"].get(child.get("name", "") or child.get("service", ""))
                yield from self._ports(service, depth + 1) if service is not None else ()
