"""Logs are read from their end, also with a journalctl that counts -n from --since (systemd 219 to 253)."""

import re
import time

import pytest
from builders.probe_functions import probe_output, tool
from builders.sh_files import OF_PROBE, OF_STEPS

OLD_JOURNALCTL = """
since='' lines=1000000
while [ $# -gt 0 ]; do
  case $1 in --since*) since=yes ;; -n) lines=$2 ;; esac
  shift
done
echo '-- Logs begin at Thu 2026-01-01 00:00:00 UTC. --'
if [ -n "$since" ]; then head -n "$lines" "$0.log"; else tail -n "$lines" "$0.log"; fi
"""

# Selects entries as journalctl does. Each line of its file has the fields of an entry, a tab, and the text.
MATCHING_JOURNALCTL = """
terms=''
while [ $# -gt 0 ]; do
  case $1 in
    -u) terms="_SYSTEMD_UNIT=${2%.service}.service + _PID=1 UNIT=${2%.service}.service" ;;
    + | *=*) terms="$terms $1" ;;
  esac
  shift
done
awk -F '\\t' -v terms="$terms" '{
  for (i = split(terms, any, "[+]"); i; i--) {
    fits = 1
    for (j = split(any[i], all, " "); j; j--) if (!index(" " $1 " ", " " all[j] " ")) fits = 0
    if (fits) { print $2; next }
  }
}' "$0.log"
"""


def journal(place, *entries, zone="+0000"):
    tools = tool(place / "bin", "journalctl", OLD_JOURNALCTL)
    stamp = "%Y-%m-%dT%H:%M:%S"
    lines = [f"{time.strftime(stamp, time.gmtime(at))}{zone} m1 etcd[7]: {text}\n" for at, text in entries]
    (tools / "journalctl.log").write_text("".join(lines))
    return tools


def test_the_last_lines_since_the_boot_are_read(shell, tmp_path):
    tools = journal(tmp_path, *((time.time(), f"line {number}") for number in range(500)))
    said = probe_output(shell, "kr_unit_log etcd 3", tools)
    assert re.findall(r"line \d+", said) == ["line 497", "line 498", "line 499"]


@pytest.mark.parametrize("zone", ["+0000", "+00:00"])
def test_older_lines_are_dropped_with_their_further_lines(shell, tmp_path, zone):
    indent = " " * len(f"1970-01-01T00:00:00{zone} m1 etcd[7]: ")
    entries = (999, f"old\n{indent}of the old"), (1000, f"panic: new\n{indent}  of the new")
    tools = journal(tmp_path, *entries, zone=zone)
    said = probe_output(shell, "kr_log_end 3 etcd 10 1000 bare", tools, TZ="XXX-8")
    assert said == "panic: new\n  of the new\n"


@pytest.mark.parametrize(
    ("asked", "unit"),
    [
        ("kubelet", "kubelet.service"),
        ("kubelet.service", "kubelet.service"),
        ("snap.etcd.daemon", "snap.etcd.daemon.service"),
    ],
)
def test_the_reason_of_a_failed_start_is_read_although_its_process_was_gone(shell, tmp_path, asked, unit):
    entries = {
        f"_UID=998 _PID=7 _SYSTEMD_UNIT={unit}": "own line",
        f"_UID=0 _PID=8 UNIT={unit}": "Failed at step EXEC",
        f"_UID=0 _PID=1 UNIT={unit}": "Main process exited",
        f"_UID=1000 _PID=9 UNIT={unit}": "written by any user",
        "_UID=0 _PID=1 UNIT=other.service": "about another unit",
    }
    tools = tool(tmp_path / "bin", "journalctl", MATCHING_JOURNALCTL)
    (tools / "journalctl.log").write_text("".join(f"{fields}\t{text}\n" for fields, text in entries.items()))
    said = probe_output(shell, f"kr_log_end 3 {asked} 10 0", tools)
    assert said.splitlines() == ["own line", "Failed at step EXEC", "Main process exited"]


def test_no_script_counts_lines_from_a_time():
    """--since is for the one reader that wants the first lines of a process."""
    paths = [*OF_PROBE, *OF_STEPS]
    lines = [line for path in paths for line in path.read_text().splitlines() if not line.startswith("#")]
    (only,) = [line for line in lines if "--since" in line]
    assert "kr_log_of" in only
    assert " -n " not in only


SPAWN = "etcd.service: Failed at step EXEC spawning /usr/bin/etcd: No such file or directory"
ROUTINE = (
    "etcd.service: Main process exited, code=exited, status=203/EXEC",
    "etcd.service: Failed with result 'exit-code'.",
    "Failed to start etcd.service - etcd.",
)


@pytest.mark.parametrize(
    ("own", "of_a_gone_process", "pattern", "reason"),
    [
        ((), (SPAWN,), "", SPAWN),
        (("I1 hello",), (SPAWN,), "^E1", SPAWN),
        (("one", "two", "three"), (), "", "two three"),
        (("E1 bad flag", "I1 bye"), (), "^E1", "E1 bad flag"),
        ((), (), "", ROUTINE[0]),
    ],
)
def test_a_step_quotes_the_reason_of_a_failed_start(shell, tmp_path, own, of_a_gone_process, pattern, reason):
    fields = {"_SYSTEMD_UNIT=etcd.service": own, "_UID=0 _PID=8 UNIT=etcd.service": of_a_gone_process}
    fields["_UID=0 _PID=1 UNIT=etcd.service"] = ROUTINE
    tools = tool(tmp_path / "bin", "journalctl", MATCHING_JOURNALCTL)
    (tools / "journalctl.log").write_text("".join(f"{key}\t{text}\n" for key in fields for text in fields[key]))
    assert probe_output(shell, f"kr_log_reason etcd '{pattern}'", tools).strip() == reason
