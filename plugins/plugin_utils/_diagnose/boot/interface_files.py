"""The files of the network managers: which have changed since the boot, and which addresses they name. Pure.

Only a manager knows what it makes of its files, so no file is evaluated here.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass
from fnmatch import fnmatchcase
from posixpath import dirname

from ..._inspect.boot.boot import BootFacts, Row
from ..common.grouping import grouped

__all__ = ["DHCLIENT_MANAGERS", "MANAGERS", "NETWORKD", "InterfaceFile", "InterfaceFiles"]

NETWORKD, _NM = "systemd-networkd.service", "NetworkManager.service"
DHCLIENT_MANAGERS = ("networking.service", "network.service")
# The files of the last three are not read.
MANAGERS = (NETWORKD, _NM, *DHCLIENT_MANAGERS, "wicked.service", "dhcpcd.service", "connman.service")
# The topic of the probe's rows -> the managers that can read these files.
_READERS = {
    "networkd": (NETWORKD,),
    "netplan": (NETWORKD, _NM),
    "keyfiles": (_NM,),
    "ifcfg": (_NM, "network.service"),
    "ifupdown": ("networking.service",),
}
# A directory changes when it loses a file.
_DIRECTORIES = (
    "/etc/netplan",
    "/etc/systemd/network",
    "/etc/NetworkManager/system-connections",
    "/etc/sysconfig/network-scripts",
    "/etc/network/interfaces.d",
)
_OFF = re.compile(r"(ONBOOT|autoconnect)=(no|false)", re.IGNORECASE)


@dataclass(frozen=True)
class InterfaceFile:
    """A file that a manager may use at the next boot."""

    path: str
    topic: str
    # The lines that the node has let out: the addresses of interfaces, other=ADDRESS, and a few settings.
    lines: tuple[str, ...]

    @property
    def managers(self) -> tuple[str, ...]:
        """Return the units that can read the file."""
        return _READERS[self.topic]

    @property
    def is_off(self) -> bool:
        """Tell whether the file says that it is not meant for the boot."""
        return any(_OFF.fullmatch(line) for line in self.lines)

    def gives(self, address: str, names: Collection[str]) -> bool:
        """Tell whether the file gives this address to the interface with these names, or to an unknown one.

        Earlier archives have whole lines.
        """
        for part in self._parts():
            is_given = any(address in re.split("[=,;/ ]", line) for line in part if not line.startswith("other="))
            if is_given and _may_be_for(part, names):
                return True
        return False

    def _parts(self) -> list[list[str]]:
        """Split the lines by interface. The other managers have a file for each interface."""
        parts: list[list[str]] = [[]]
        for line in self.lines:
            if line.startswith("for=") and self.topic in ("netplan", "ifupdown"):
                parts.append([])
            parts[-1].append(line)
        return parts

    def names(self, *addresses: str) -> bool:
        """Tell whether the file has all these addresses."""
        return set(addresses) <= {word for line in self.lines for word in re.split("[=,;/ ]", line)}


def _may_be_for(lines: Collection[str], names: Collection[str]) -> bool:
    """Tell whether these lines may be about the interface with these names. eth0:1 is a label of eth0."""
    settings = (line.partition("=") for line in lines)
    patterns = [value.partition(":")[0] for key, __, value in settings if key in ("for", "DEVICE", "interface-name")]
    if not patterns or "matched=yes" in lines or any(pattern.startswith("!") for pattern in patterns):
        return True
    return any(fnmatchcase(name, pattern) for name in names for pattern in patterns)


class InterfaceFiles:
    """The network files of a node. A file that the last boot has used has proved itself."""

    def __init__(self, boot: BootFacts) -> None:
        """Take the facts of the node."""
        self._boot = boot
        # cloud-init and generators write files during the boot, before the network is up.
        times = [int(time) for time in re.findall(r"=(\d+)", boot.texts.get("network_up", ""))]
        waited = (times[1] - times[0]) // 10**6 + 2 if len(times) == 2 and 0 < times[0] < times[1] else 0
        self._since = boot.booted + waited
        self.files: list[InterfaceFile] = []
        for topic in _READERS:
            lines = grouped((row.path, row.text) for row in boot.rows(topic))
            for path in boot.all(f"files.{topic}"):
                # What was written to /run after the boot is gone at the next one.
                if not (path.startswith("/run/") and self.is_changed(path)):
                    self.files.append(InterfaceFile(path, topic, tuple(lines.get(path, ()))))

    def is_changed(self, path: str) -> bool:
        """Tell whether the site has changed the file since the boot set up the network."""
        return "/lib/" not in path and self._boot.stamps.get(path, (0, 0))[0] >= self._since

    def changed(self) -> list[str]:
        """Return the changed files, udev's rules for names among them, and the directories that may have lost one."""
        paths = [*(file.path for file in self.files), *(row.path for row in self._boot.rows("udev"))]
        changed = [path for path in dict.fromkeys(paths) if self.is_changed(path)]
        explained = set(map(dirname, changed))
        return [*changed, *(path for path in _DIRECTORIES if self.is_changed(path) and path not in explained)]

    def naming(self, *addresses: str) -> list[InterfaceFile]:
        """Return the files for the boot that have all these addresses."""
        return [file for file in self.files if file.names(*addresses) and not file.is_off]

    def giving(self, address: str, device: str) -> list[InterfaceFile]:
        """Return the files for the boot that give this interface the address, by its name or an alternative one."""
        links = self._boot.dumps.texts.get("links", "") if self._boot.dumps else ""
        own = "".join(re.findall(rf"(?m)^\d+: {re.escape(device)}[:@].*", links))
        names = [device, *re.findall(r"altname ([\w.-]+)", own)]
        return [file for file in self.files if file.gives(address, names) and not file.is_off]

    def rejections(self, paths: Collection[str]) -> list[Row]:
        """Return the errors that the managers' own programs have found in these files."""
        rows = (*self._boot.rows("rejected"), *self._boot.rows("netplan"))
        return [row for row in rows if row.path in paths and " rejects it" in row.text]
