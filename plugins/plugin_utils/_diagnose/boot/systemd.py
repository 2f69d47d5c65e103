"""The units of a node as systemd will load them at the next boot, and which of them it will start. Pure."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator
from functools import cached_property
from posixpath import basename, dirname
from typing import NamedTuple

from ..._inspect.boot.boot import BootFacts, Row

__all__ = ["Command", "Setting", "Systemd"]

# In the order of their precedence.
_DIRECTORIES = (
    *("/run/systemd/generator.early", "/etc/systemd/system", "/run/systemd/generator"),
    *("/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system", "/run/systemd/generator.late"),
)
_PULLS = ("Wants", "Requires", "BindsTo", "Upholds")
# The units that run the scripts below these paths.
_RUNNERS = {
    "/etc/rc.": ("rc-local.service",),
    "/etc/cron": ("cron.service", "crond.service"),
    "/var/spool/cron": ("cron.service", "crond.service"),
    "/etc/network/": ("networking.service",),
    "/etc/NetworkManager/": ("NetworkManager.service",),
    "/etc/networkd-dispatcher/": ("networkd-dispatcher.service",),
}


class Setting(NamedTuple):
    """A line KEY=VALUE of a unit. The value of a command is its program, after prefixes such as a dash."""

    key: str
    value: str
    row: Row


class Command(NamedTuple):
    """A simple command of a unit, or of a script that a unit runs."""

    words: tuple[str, ...]
    row: Row
    unit: str


class Systemd:
    """All units of one node. Methods take any name of a unit, with its suffix."""

    def __init__(self, boot: BootFacts) -> None:
        """Index the files and links."""
        self.boot = boot
        self._rows: dict[str, list[Row]] = defaultdict(list)
        for row in boot.rows("units"):
            self._rows[row.path].append(row)
        self._files: dict[str, str] = {}
        self._aliases: dict[str, str] = {}
        self._parsed: dict[str, list[Setting]] = {}
        # Unit -> name of the drop-in -> its path.
        self._drop_ins: dict[str, dict[str, str]] = defaultdict(dict)
        self._linked: dict[str, list[Setting]] = defaultdict(list)
        paths = sorted({*boot.unit_files, *boot.unit_links})
        below = [(home, path) for home in _DIRECTORIES for path in paths if path.startswith(f"{home}/")]
        for path in (path for home, path in below if dirname(path) == home):
            self._add_unit(path)
        for path in (path for home, path in below if dirname(path) != home):
            self._add_part(path)

    def _add_unit(self, path: str) -> None:
        name, target = basename(path), basename(self.boot.unit_links.get(path, path))
        is_of_fstab = any(row.text == "SourcePath=/etc/fstab" for row in self._rows.get(path, ()))
        if name in self._files or name in self._aliases or is_of_fstab:
            return
        if target not in (name, "null") and "@" not in name and path in self.boot.unit_files:
            self._aliases[name] = target
        elif target == "null" or path in self.boot.stamps:
            self._files[name] = path

    def _add_part(self, path: str) -> None:
        owner, __, kind = basename(dirname(path)).rpartition(".")
        if kind == "d":
            self._drop_ins[self.name(owner)].setdefault(basename(path), path)
        elif self.boot.unit_links.get(path) != "/dev/null":
            self._linked[self.name(owner)].append(Setting(kind.title(), basename(path), Row(path, 0, "")))

    def name(self, unit: str) -> str:
        """Return the unit's own name, if `unit` is an alias."""
        return self._aliases.get(unit, unit)

    def file(self, unit: str) -> str:
        """Return the path of the unit's file or of its mask; "" if the unit does not exist."""
        return self._files.get(self.name(unit)) or self._files.get(re.sub(r"@.*\.", "@.", unit), "")

    def is_masked(self, unit: str) -> bool:
        """Tell whether the unit's file is empty, or a link to /dev/null."""
        return bool(self.file(unit)) and not self.boot.stamps.get(self.file(unit), (0, 0))[1]

    def is_active(self, unit: str) -> bool:
        """Tell whether the service or socket is active now."""
        return self.boot.unit_states.get(self.name(unit)) == "active"

    def files(self, unit: str) -> list[str]:
        """Return the paths of the unit's file and drop-ins, in the order in which systemd reads them."""
        parts = {**self._drop_ins.get(unit.rpartition(".")[2], {}), **self._drop_ins.get(self.name(unit), {})}
        return [path for path in (self.file(unit), *(parts[name] for name in sorted(parts))) if path]

    def settings(self, unit: str, pattern: str) -> list[Setting]:
        """Return the settings in force whose key matches. An empty value clears the earlier ones, but no dependency."""
        found: list[Setting] = []
        matches = re.compile(pattern).fullmatch
        for line in (line for line in self._lines(unit) if matches(line.key)):
            found = [*found, line] if line.value else [earlier for earlier in found if earlier.key != line.key]
        return found

    def value(self, unit: str, key: str) -> str:
        """Return the last value of a setting, or ""."""
        return "".join(setting.value for setting in self.settings(unit, key)[-1:])

    def dependencies(self, unit: str, *keys: str) -> list[Setting]:
        """Return a setting for each other unit that these keys, or links in folders such as .wants, name."""
        found = (line for line in (*self._lines(unit), *self._linked.get(self.name(unit), ())) if line.key in keys)
        return [Setting(key, self.name(name), row) for key, names, row in found for name in names.split()]

    def _lines(self, unit: str) -> list[Setting]:
        """Return all lines KEY=VALUE of the unit's files."""
        if unit not in self._parsed:
            split = ((row.text.partition("="), row) for path in self.files(unit) for row in self._rows.get(path, ()))
            self._parsed[unit] = [Setting(key, value, row) for (key, sign, value), row in split if sign]
        return self._parsed[unit]

    def does(self, row: Row) -> list[tuple[str, ...]]:
        """Return the simple commands of a line such as ExecStartPre."""
        own = (other.text.split() for other in self._rows[row.path] if other.number == row.number)
        return [tuple(words[1:]) for words in own if words[0] == "does"]

    @cached_property
    def wanted(self) -> frozenset[str]:
        """Return the units that the boot tries to start."""
        found = [self.name("default.target")]
        for unit in found:  # the list grows
            if self.file(unit) and not self.is_masked(unit):
                found += {
                    pulled.value: None for pulled in self.dependencies(unit, *_PULLS) if pulled.value not in found
                }
        return frozenset(found)

    def is_started(self, unit: str) -> bool:
        """Tell whether the boot, or a socket that it opens, tries to start the unit."""
        names = (self.name(unit), *(alias for alias, own in self._aliases.items() if own == self.name(unit)))
        is_wanted = {*names, *(name.replace(".service", ".socket") for name in names)} & self.wanted
        return bool(is_wanted and self.file(unit)) and not self.is_masked(unit)

    @cached_property
    def earlier(self) -> dict[str, dict[str, Row]]:
        """Map each started unit to the started units that it waits for, each with the line that says so."""
        found: dict[str, dict[str, Row]] = {unit: {} for unit in sorted(self.wanted) if self.is_started(unit)}
        for unit in found:
            for order in (order for order in self.dependencies(unit, "After", "Before") if order.value in found):
                late, early = (unit, order.value) if order.key == "After" else (order.value, unit)
                found[late][early] = order.row
        return found

    @cached_property
    def commands(self) -> list[Command]:
        """Return what units and their scripts do, whether or not the boot starts them.

        "reads" names a file, and "needs" the interpreter of a script.
        """
        scripts: dict[str, list[Row]] = defaultdict(list)
        for row in self.boot.rows("scripts"):
            scripts[row.path].append(row)
        found: list[Command] = []
        for unit in (name for name in self._files if name.endswith(".service")):
            for setting in self.settings(unit, "Exec.*"):
                for words in self.does(setting.row):
                    found += [Command(words, setting.row, unit), *_of_script(scripts.get(words[0], ()), unit)]
        for path, rows in scripts.items():
            runners = next((units for top, units in _RUNNERS.items() if path.startswith(top)), ())
            if "/rc." in path and self.boot.paths.get(path) == "program":
                runners = ("multi-user.target",)  # a generator starts it whenever it is executable
            found += (command for unit in runners if self.file(unit) for command in _of_script(rows, unit))
        return found

    def run_at_boot(self, program: str) -> Iterator[Command]:
        """Yield the commands of this program that the boot runs."""
        return (command for command in self.commands if command.words[0] == program and self.is_started(command.unit))


def _of_script(rows: list[Row] | tuple[()], unit: str) -> Iterator[Command]:
    for row in rows:
        text = row.text.removeprefix("does ")
        yield Command(tuple(text.split()), row._replace(text=text), unit)
