"""Runs the examples above each of the probe's secret filters (see _inspect/probe_lib.sh) in every shell."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from builders.probe_functions import everything, follow_up_script, probe_output
from builders.sh_files import OF_PROBE

SECRET = "hunter2"
_HEADER = re.compile(r"# (guard|leaves the node|stays): +(.+)")
# Two of them in one line: an expression that looks for secrets.
_SECRETS = re.compile(r"(?i)pass\w*|secret|token|credential|private key|client-key-data")
_ITEM = re.compile(r"kr_\w+\(\) |KR_\w+=")


@dataclass
class Guard:
    """A command that prints what may leave the node of a FILE, and what its examples say."""

    command: str
    leaves: list[str] = field(default_factory=list)
    stays: list[str] = field(default_factory=list)


def guards(text: str) -> list[Guard]:
    """Of one file of the probe."""
    found: list[Guard] = []
    for line in text.splitlines():
        if header := _HEADER.fullmatch(line):
            kind, rest = header[1], header[2].replace("\\n", "\n").replace("\\t", "\t")
            if kind == "guard":
                found.append(Guard(header[2]))
            else:
                (found[-1].leaves if kind == "leaves the node" else found[-1].stays).append(rest)
    return found


def unguarded(text: str) -> list[str]:
    """Functions and programs that look for secrets, without examples above them."""
    lines = text.splitlines()
    found = []
    for number, line in enumerate(lines):
        if line.lstrip().startswith("#") or len(_SECRETS.findall(line)) < 2:
            continue
        item = next(n for n in range(number, -1, -1) if _ITEM.match(lines[n]))
        above = "\n".join(reversed(list(_comment(lines, item))))
        if not guards(above) and lines[item] not in found:
            found.append(lines[item])
    return found


def _comment(lines: list[str], item: int) -> list[str]:
    begin = item
    while begin and lines[begin - 1].startswith("#"):
        begin -= 1
    return lines[begin:item][::-1]


FILES = {path.name: path.read_text(encoding="utf-8") for path in OF_PROBE}
GUARDS = [(name, guard) for name, text in FILES.items() for guard in guards(text)]


@pytest.mark.parametrize(("name", "guard"), GUARDS, ids=[f"{name}: {guard.command}" for name, guard in GUARDS])
def test_what_the_examples_say(shell: list[str], tmp_path: Path, name: str, guard: Guard) -> None:
    assert guard.leaves
    assert guard.stays
    assert [text for text in guard.stays if SECRET not in everything(text)] == []
    # With busybox also its own awk and grep: their expressions are not quite the others'.
    own = "".join(f'{tool}() {{ busybox {tool} "$@"; }}\n' for tool in ("awk", "grep", "sed") if shell[0] == "busybox")
    script = own + follow_up_script(tmp_path)
    for number, text in enumerate([*guard.leaves, *guard.stays]):
        file = tmp_path / str(number)
        file.write_text(f"{text}\n", encoding="utf-8")
        script += f"echo @example; ( {guard.command.replace('FILE', str(file))} )\n"
    _, *output = probe_output(shell, script).replace(str(tmp_path), "").split("@example\n")
    assert len(output) == len(guard.leaves) + len(guard.stays)
    for text, out in zip(guard.leaves, output, strict=False):
        last = re.findall(r"[^\s\"'{}\[\],=]+", text.removesuffix("\n-----END CERTIFICATE-----"))[-1]
        assert last in everything(out, 2), (text, everything(out, 2))
    for text, out in zip(guard.stays, output[len(guard.leaves) :], strict=True):
        assert SECRET not in everything(out, 3), (text, everything(out, 3))


@pytest.mark.parametrize("name", sorted(FILES.keys() - {"redact.sh", "secrets.sh"}))  # see test_redactor.py
def test_whatever_looks_for_secrets_has_examples(name: str) -> None:
    assert unguarded(FILES[name]) == []


def test_which_would_be_found() -> None:
    expression = "kr_x() {\n  grep -E 'secret|token'\n}\n"
    assert unguarded(expression) == ["kr_x() {"]
    assert unguarded(f"# guard: kr_x <FILE\n{expression}") == []
