"""What the files of systemd-networkd, NetworkManager, ifcfg and ifupdown give an interface. Pure.

Netplan's files are not read: the node sends what netplan's generator makes of them, for one of the first two.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from posixpath import basename
from typing import NamedTuple

from ..._inspect.boot.boot import BootFacts, Row
from ..._inspect.packets.ip_text import Link, network_of, word_after

__all__ = ["NETWORKD", "READERS", "SavedRoute", "Setup", "new_names", "route_of", "rows_of"]

NETWORKD, _NM = "systemd-networkd.service", "NetworkManager.service"
_YES, _NO, _MAIN = ("yes", "true", "1", "on"), ("no", "false", "0", "off", "n"), ("", "main", "254")
# The title of each section, and its keys with their values and lines.
_Sections = list[tuple[str, list[tuple[str, str, Row]]]]


class SavedRoute(NamedTuple):
    """A route of the main table in a file."""

    # NETWORK/PREFIX
    to: str
    via: str
    # empty for the manager's default
    metric: str
    row: Row


@dataclass
class Setup:
    """What one file or profile, with its drop-ins, gives an interface."""

    unit: str
    path: str
    # All that the node has sent of it.
    rows: list[Row]
    # ADDRESS or ADDRESS/PREFIX -> its line.
    addresses: dict[str, Row] = field(default_factory=dict)
    routes: list[SavedRoute] = field(default_factory=list)
    has_dhcp: bool = False
    # The place and the cause, if it leaves the interface down.
    obstacle: Row | None = None
    # The manager passes over it because of the obstacle, and takes the next one.
    is_skipped: bool = False
    # NetworkManager's autoconnect-priority.
    priority: int = 0

    def skip(self, row: Row, cause: str = "") -> None:
        """Note why the manager does not use it."""
        self.obstacle, self.is_skipped = row._replace(text=cause or f"it has {row.text}"), True

    def add_address(self, address: str, mask: str, row: Row) -> None:
        """Add an address. The mask is a prefix length or a netmask, or empty."""
        network = network_of(f"{address}/{mask}")
        self.addresses[f"{address}/{network.prefixlen}" if network else address] = row

    def add_route(self, to: str, via: str, metric: str, row: Row) -> None:
        """Add a route through a gateway."""
        self.routes += route_of(["ip", "route", "add", to or "default", "via", via, "metric", metric], row)[: bool(via)]


def route_of(words: list[str], row: Row) -> list[SavedRoute]:
    """Return the route that a command of ip or route adds to the main table, if it does."""
    text = " ".join(words)
    start = r"(?:ip(?: -\S+)* r\w*|route(?: -\S+| inet6?)*) (?:add|replace)"
    found = re.match(rf"{start} (?:(?:-net|-host|to|blackhole|unreachable|prohibit) )?(\S+)", text)
    if not found or word_after(text, "table") not in _MAIN:
        return []
    via, mask = word_after(text, "via") or word_after(text, "gw"), word_after(text, "netmask")
    to = ("::/0" if ":" in via else "0.0.0.0/0") if found[1] == "default" else found[1]
    return [SavedRoute(str(network_of(f"{to}/{mask}" if mask else to) or to), via, word_after(text, "metric"), row)]


def rows_of(boot: BootFacts, topic: str) -> dict[str, list[Row]]:
    """Return the rows of each file of a manager. What netplan has written at the last boot, it writes anew."""
    home = {"networkd": "run/systemd/", "keyfiles": "run/NetworkManager/"}.get(topic, "none")
    files: dict[str, list[Row]] = {
        path: [] for path in boot.all(f"files.{topic}") if not re.match(r"/run/.*-netplan-", path)
    }
    for row in (*boot.rows(topic), *boot.rows("netplan")):
        if row.path in files or row.path.startswith(home):
            files.setdefault(row.path, []).append(row)
    return files


def _settings(rows: Iterable[Row]) -> list[tuple[str, str, Row]]:
    return [(row.text.partition("=")[0], row.text.partition("=")[2], row) for row in rows]


def _sections(rows: Iterable[Row]) -> _Sections:
    found: _Sections = [("", [])]
    for key, value, row in _settings(rows):
        if key.startswith("["):
            found.append((key.strip("[]"), []))
        else:
            found[-1][1].append((key, value, row))
    return found


def _macs(link: Link) -> tuple[str, str]:
    return link.mac, word_after(link.text, "permaddr") or link.mac


def _mode(boot: BootFacts, path: str) -> tuple[int, list[str]]:
    """Return the permissions of a file, and its owner and group. What netplan writes has the right ones."""
    mode, *owners = next((row.text.split() for row in boot.rows("modes") if row.path == path), ["0"])
    return int(mode, 8), owners


def new_names(boot: BootFacts, link: Link) -> Iterator[tuple[str, Row]]:
    """Yield the names that rules of udev and .link files give the interface, the deciding one first."""
    for row in (row for row in boot.rows("udev") if not link.kind):
        tests = dict(re.findall(r'(?<![\w{}])([\w{}]+)=="([^"]*)"', row.text))
        own = {"ATTR{address}": link.mac, "ATTRS{address}": link.mac, "KERNEL": link.name}
        fits = [fnmatchcase(own[key], value.lower()) for key, value in tests.items() if key in own]
        if fits and all(fits) and (name := re.search(r'NAME:?="([^"]*)"', row.text)):
            yield name[1], row
    for __, rows in _fitting(boot, link, ".link"):
        settings = (setting for title, section in _sections(rows) if title == "Link" for setting in section)
        yield from ((value, row) for key, value, row in settings if key == "Name")


def _fitting(boot: BootFacts, link: Link, suffix: str) -> Iterator[tuple[str, list[Row]]]:
    """Yield the files of systemd with this suffix that match the interface, in the order in which they count."""
    files = rows_of(boot, "networkd")
    paths = {basename(path): path for path in reversed(files) if path.endswith(suffix)}
    known = {"Name": link.name, "OriginalName": link.name, "Kind": link.kind, "Type": link.kind or "ether"}
    known |= {"MACAddress": link.mac, "PermanentMACAddress": _macs(link)[1], "Virtualization": "unknown"}

    def holds(key: str, value: str) -> bool:
        """Test a condition. One that is not about the name or the address only fits hardware."""
        is_listed = any(fnmatchcase(known.get(key, "").lower(), word) for word in value.lstrip("!").lower().split())
        return is_listed != value.startswith("!") if key in known else not link.kind

    for name in sorted(paths):
        rows = [row for path, own in files.items() if path == paths[name] or f"/{name}.d/" in path for row in own]
        tests = [holds(key, value) for title, own in _sections(rows) if title == "Match" for key, value, __ in own]
        if tests and all(tests):
            yield paths[name], rows


def _networkd(boot: BootFacts, link: Link) -> Iterator[Setup]:
    for path, rows in _fitting(boot, link, ".network"):
        setup = Setup(NETWORKD, path, rows)
        for title, own in _sections(rows):
            values = {key: value for key, value, __ in own}
            for key, value, row in own:
                if key == "Address":
                    setup.addresses = {**setup.addresses, value: row} if value else {}
                elif key == "Gateway" and values.get("Table", "") in _MAIN and not value.startswith("_"):
                    setup.add_route(values.get("Destination", ""), value, values.get("Metric", ""), row)
                elif key == "DHCP":
                    setup.has_dhcp = value in (*_YES, "ipv4", "both")
                elif (key == "Unmanaged" and value in _YES) or re.match("ActivationPolicy=.*(down|manual)", row.text):
                    setup.obstacle = row._replace(text=f"it has {row.text}")
                is_unsure = (title, key) == ("Link", "MACAddress") or key in ("Driver", "Path", "Host")
                if is_unsure or (key == "Address" and "/" not in value):  # its prefix depends on the version
                    setup.rows = [*setup.rows, row._replace(text="?")]
        mode, owners = _mode(boot, path)
        if owners and not mode & 0o4 and "systemd-network" not in owners:
            setup.skip(Row(path, 0, ""), f"systemd-networkd cannot read a file with the mode {mode:o}")
        yield setup


def _priority(text: str) -> int:
    return int(text) if re.fullmatch(r"-?\d+", text) else 0


def _keyfiles(boot: BootFacts, link: Link) -> Iterator[Setup]:
    for path, rows in rows_of(boot, "keyfiles").items():
        values = {key: value for key, value, __ in _settings(rows)}
        is_wired = values.get("type") in ("ethernet", "802-3-ethernet") and not link.kind
        mac = values.get("mac-address", "").lower()
        is_own = mac in _macs(link) if mac else is_wired
        if not (values["interface-name"] == link.name if values.get("interface-name") else is_own) or path[-1] == "~":
            continue
        setup = Setup(_NM, path, rows, has_dhcp=True, priority=_priority(values.get("autoconnect-priority", "")))
        for title, own in _sections(rows):
            for key, value, row in own:
                first, second, third = (*re.split("[,;]", value), "", "")[:3]
                if key.startswith("address"):
                    setup.addresses[first] = row
                if key == "gateway" or key.startswith("address"):
                    setup.add_route("", first if key == "gateway" else second, "", row)
                elif re.fullmatch(r"routes?\d+", key) and values.get(f"{key}_options", "")[6:] in _MAIN:
                    setup.add_route(first, second, third, row)
                elif (title, key) == ("ipv4", "method"):
                    setup.has_dhcp = value == "auto"
                is_off = row.text == "method=disabled" and any(setting[0] == "address1" for setting in own)
                if is_off or (key == "autoconnect" and value in _NO) or (key == "mac-address" and mac and not is_own):
                    setup.skip(row)
        mode, owners = _mode(boot, path)
        if mode & 0o77 or owners[:1] not in ([], ["root"]):
            setup.skip(Row(path, 0, ""), f"NetworkManager ignores a file of {owners[0]} with the mode {mode:o}")
        yield setup


def _ifcfg(boot: BootFacts, link: Link) -> Iterator[Setup]:
    files = rows_of(boot, "ifcfg")
    for path in files:
        home, __, name = path.rpartition("/ifcfg-")
        values = {key: value for key, value, __ in _settings(files[path]) if value}
        is_own = values.get("HWADDR", "").lower() in _macs(link)
        is_wired = values.get("TYPE", "").lower() == "ethernet" and not link.kind and "HWADDR" not in values
        fits = values["DEVICE"] == link.name if "DEVICE" in values else is_own or is_wired or name == link.name
        if not home or not fits or re.search(r"(~|\.(bak|orig|rej|rpmnew|rpmsave))$", name):
            continue
        aliases = (row for other in files if other.startswith(f"{path}:") for row in files[other])
        shared = [*files.get("/etc/sysconfig/network", ()), *(row for row in aliases if row.text.startswith("IPADDR"))]
        routes = [row for kind in ("route", "route6") for row in files.get(f"{home}/{kind}-{name}", ())]
        for unit in (_NM, "network.service")[values.get("NM_CONTROLLED", "").lower() in _NO :]:
            setup = Setup(unit, path, [*files[path], *shared, *routes])
            setup.has_dhcp = values.get("BOOTPROTO", "").lower() == "dhcp"
            setup.priority = _priority(values.get("AUTOCONNECT_PRIORITY", ""))
            for key, value, row in _settings((*files[path], *shared)):
                if key.startswith(("IPADDR", "IPV6ADDR")):
                    for address in value.split():
                        setup.add_address(
                            address, values.get(f"PREFIX{key[6:]}") or values.get(f"NETMASK{key[6:]}", ""), row
                        )
                elif key.startswith(("GATEWAY", "IPV6_DEFAULTGW")):
                    setup.add_route("", value, "", row)
                elif (key == "ONBOOT" and value.lower() in _NO) or (key == "HWADDR" and value and not is_own):
                    setup.skip(row)
            numbered = {key: value for key, value, __ in _settings(routes)}
            for key, value, row in _settings(routes):
                setup.routes += route_of(value.split(), row)
                if key.startswith("GATEWAY"):
                    to, mask, metric = (numbered.get(word + key[7:], "") for word in ("ADDRESS", "NETMASK", "METRIC"))
                    setup.add_route(f"{to}/{mask or 32}", value, metric, row)
            yield setup


def _ifupdown(boot: BootFacts, link: Link) -> Iterator[Setup]:
    main, files = "/etc/network/interfaces", rows_of(boot, "ifupdown")
    rows, stanzas = list(files.get(main, ())), list[list[tuple[str, str, Row]]]()
    for key, value, row in (setting for setting in _settings(rows) if setting[0].startswith("source")):
        pattern = (value if value.startswith("/") else f"/etc/network/{value}").rstrip("/")
        pattern += "/*" if key == "source-directory" else ""
        rows += [line for path, own in files.items() if fnmatchcase(path, pattern) for line in own]
        if not pattern.startswith(f"{main}.d/"):
            rows.append(row._replace(text="source=?"))
    for setting in _settings(rows):
        if setting[0] == "iface" or not stanzas:
            stanzas.append([])
        stanzas[-1].append(setting)
    stanzas = [own for own in stanzas if own[0][0] == "iface" and re.split("[: ]", own[0][1])[0] == link.name]
    if not stanzas:
        return
    # The stanza of another interface may take this one into a bond or a bridge, so all rows count.
    setup = Setup("networking.service", stanzas[0][0][2].path, rows)
    for own in stanzas:
        values = {key: value for key, value, __ in own}
        setup.has_dhcp |= values["iface"].endswith(" inet dhcp")
        for key, value, row in own:
            setup.routes += route_of(value.split(), row)
            if key in ("address", "gateway") and "static" not in values["iface"].split():
                continue
            if key == "address":
                setup.add_address(value, values.get("netmask", ""), row)
            elif key == "gateway":
                setup.add_route("", value, values.get("metric", ""), row)
            elif added := re.match(r"ip (?:-[46] )?a\w* \w+ (\S+)", value):
                setup.addresses[added[1]] = row
    starts = (value.split() for key, value, __ in _settings(rows) if key.startswith(("auto", "allow-")))
    if not any(link.name in names for names in starts):
        setup.skip(stanzas[0][0][2], f"no line auto or allow-hotplug names {link.name}")
    yield setup


# NetworkManager leaves an interface to ifupdown. It ranks its two kinds of files together.
READERS = (_networkd, _ifupdown, _keyfiles, _ifcfg)
