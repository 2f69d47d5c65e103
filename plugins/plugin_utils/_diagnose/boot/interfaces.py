"""Which file configures an interface at the next boot, and what is in doubt about that. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from posixpath import dirname

from ..._inspect.boot.boot import Row
from ..._inspect.packets.ip_text import Address, Link, Space
from .interface_files import READERS, Setup, new_names, rows_of
from .machine import Machine

__all__ = ["Interfaces"]

_TOPICS = ("networkd", "keyfiles", "ifcfg", "ifupdown")


class Interfaces:
    """The interfaces of a node with their files. A file that the last boot has used has proved itself."""

    def __init__(self, machine: Machine, own: Space) -> None:
        """Take the node, and its network of today."""
        self.machine, self.boot, self.own = machine, machine.boot, own
        # cloud-init and generators write files during the boot, before the network is up.
        times = [int(time) for time in re.findall(r"=(\d+)", self.boot.texts.get("network_up", ""))]
        waited = (times[1] - times[0]) // 10**6 + 2 if len(times) == 2 and 0 < times[0] < times[1] else 0
        self._since = self.boot.booted + waited
        self._netplan = self.boot.all("files.netplan")
        self._verdicts = [row for row in self.boot.rows("netplan") if row.path == "-" or " rejects " in row.text]

    def is_changed(self, path: str) -> bool:
        """Tell whether the site has changed the file since the boot set up the network.

        A relative path is one that netplan writes, which changes with any of netplan's own files.
        """
        paths = (path,) if path.startswith("/") else (*self._netplan, "/etc/netplan")
        return any(self.boot.stamps.get(own, (0, 0))[0] >= self._since for own in paths if "/lib/" not in own)

    def is_tried(self, setup: Setup) -> bool:
        """Tell whether the last boot has seen the files of the setup as they are now."""
        return not any(map(self.is_changed, {setup.path, *(row.path for row in setup.rows)}))

    def has_lost_files(self, setup: Setup) -> bool:
        """Tell whether the directory of the setup has changed, as it does when a file is removed."""
        return self.is_changed(dirname(setup.path))

    def place(self, row: Row) -> str:
        """Return FILE:LINE, or the file. For what netplan writes, return the place in netplan's own files."""
        if row.path.startswith("/"):
            return row.place if row.number else row.path
        words = re.split("[=,/ ]", row.text)
        origins = [line for line in self.boot.rows("netplan") if line.path in self._netplan and line.text in words]
        return (
            origins[-1].place if origins else ", ".join(list(filter(self.is_changed, self._netplan)) or self._netplan)
        )

    def is_leased(self, address: Address) -> bool:
        """Tell whether the address has a lifetime, as one from DHCP or from a router has."""
        dumped = self.boot.dumps.texts["addresses"] if self.boot.dumps else ""
        return bool(re.search(rf" {re.escape(address.text)} .* dynamic ", dumped))

    def gives(self, setup: Setup, address: Address) -> bool:
        """Tell whether the setup has the address, or asks for the lease that brings it."""
        is_asked = self.is_leased(address) and (setup.has_dhcp or ":" in address.text)
        return is_asked or any(text.partition("/")[0] == address.address for text in setup.addresses)

    def setup_of(self, device: str, counts: Callable[[str], bool] | None = None) -> Setup | None:
        """Return the setup of the interface, from the managers that count: by default, those that the boot starts."""
        link, counts = self.own.link(device), counts or self.machine.runs
        name, row = next(new_names(self.boot, link), (device, None))
        setup = self._chosen(link, counts)
        if row is None or name == device or not self.is_changed(row.path):
            return setup
        renamed = setup and replace(setup, obstacle=row._replace(text=f"it gives it the name {name}"))
        return self._chosen(replace(link, name=name), counts) or renamed

    def _chosen(self, link: Link, counts: Callable[[str], bool]) -> Setup | None:
        held = [address for address in self.own.addresses if self.own.link(address.device).index == link.index]
        found = [setup for read in READERS for setup in read(self.boot, link) if counts(setup.unit)]
        for setup in found:
            for row in self.boot.rows("rejected"):
                if self.is_changed(row.path) and row.path in (setup.path, *(line.path for line in setup.rows)):
                    setup.skip(row, row.text)

        def is_today(setup: Setup) -> bool:
            return any(
                self.gives(setup, address) for address in held if "." in address.text or not self.is_leased(address)
            )

        for setup in found:
            # An interface may have got another MAC address since it was matched.
            if setup.obstacle and re.search("HWADDR|mac-address", setup.obstacle.text) and self.is_tried(setup):
                setup.obstacle = None if is_today(setup) else setup.obstacle
                setup.is_skipped = setup.obstacle is not None

        # Among profiles of the same priority, NetworkManager takes the one that it has used last.
        units = [setup.unit for setup in found]
        found.sort(
            key=lambda setup: (
                *(setup.is_skipped, units.index(setup.unit), -setup.priority),
                (setup.is_skipped or setup.unit.startswith("NetworkManager")) and not is_today(setup),
            )
        )
        # An unchanged file that has lost at the last boot, or was skipped, says nothing about the next one.
        has_winner = any(is_today(setup) and self.is_tried(setup) and not setup.obstacle for setup in found)
        rivals = (own for own in found if is_today(own) or not (self.is_tried(own) and (has_winner or own.is_skipped)))
        return next(rivals, None)

    def netplan_error(self) -> str:
        """Return the error that netplan's generator has found, with its place."""
        errors = (f"{self.place(row)}: {row.text}" for row in self._verdicts if row.text != "done")
        return next(errors, "")

    def is_netplan_unread(self) -> bool:
        """Tell whether the node has netplan, and its generator could not be run."""
        return bool(self._netplan) and not any(row.text == "done" for row in self._verdicts)

    def unread(self, setup: Setup) -> str:
        """Return the place of a command or value that was not read, and that may give an address or a route."""
        return next((self.place(row) for row in setup.rows if row.text.endswith("=?")), "")

    def doubt(self, setup: Setup, device: str) -> str:
        """Say which change since the boot may cut the interface off, in a way that is not evaluated."""
        for row in setup.rows:
            if row.text.rpartition("=")[2] == "?" and self.is_changed(row.path):
                return f"{self.place(row)} has a setting that is not evaluated, and the file has changed since the boot"
        for path in (setup.path,) if setup.path.startswith("/") else self._netplan:
            if path.startswith("/run/") and self.is_changed(path):
                return f"{path} was written after the boot, and /run is empty at the next one"
        if self.own.link(device).kind not in ("", "veth"):
            topics = (rows_of(self.boot, topic) for topic in _TOPICS)
            paths = (path for files in topics if setup.path in files for path in (*files, dirname(setup.path)))
            if path := next(filter(self.is_changed, paths), ""):
                return (
                    f"{self.place(Row(path, 0, ''))} has changed since the boot, and the ports of {device} are not read"
                )
        return ""

    def elsewhere(self, setup: Setup, address: Address) -> bool:
        """Tell whether a changed file has the address for another interface, such as a new bond."""
        rows = (row for topic in _TOPICS for own in rows_of(self.boot, topic).values() for row in own)
        others = (row for row in rows if row not in setup.addresses.values() and self.is_changed(row.path))
        return any(address.address in re.split("[=,/ ]", row.text) for row in others)
