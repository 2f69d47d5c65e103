"""In each script that is joined for a node, no name has two meanings, and no program lacks a time limit.

The scripts are derived from the code (every kind of step, every call of pipe or ask_script), so new ones are included.
"""

from __future__ import annotations

import ast
import re
import subprocess
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest
from builders.rules import for_each
from builders.sh_files import OF_RUNTIMES, OF_STEPS, sh_file

from ansible_collections.kuberevive.cluster.plugins.plugin_utils import _sh
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtimes import RUNTIMES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import (
    declared,
    lacking,
    needs,
    with_needs,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import SHARED, joined

PLUGINS = Path(_sh.__file__).parents[2]
HEAD = ["KR_RUN=run1", "KR_STEP=try@here", "KR_LIMIT=9", "KR_GRACE=9"]
# Who may send a text to a node at all.
SENDERS = {
    "plugin_utils/_transport/channel.py",
    "plugin_utils/_actions/step_base.py",
    "plugin_utils/_actions/inspection.py",
}
# These send what the entry of a kind of step names.
OF_THE_KINDS = {"plugin_utils/_actions/step_base.py", "plugin_utils/_actions/precheck.py"}
# Its ask_script sends what the caller names.
OF_THE_READS = "plugin_utils/_actions/reads/sections.py"


def sources() -> Iterator[tuple[str, ast.Module]]:
    for folder in ("action", "plugin_utils"):
        for path in sorted((PLUGINS / folder).glob("**/*.py")):
            yield str(path.relative_to(PLUGINS)), ast.parse(path.read_text(encoding="utf-8"))


def constants(path: str, tree: ast.Module) -> dict[str, list[str]]:
    """Of a module and its classes: the strings that a name stands for (of a dict its values), also an imported one."""
    found: dict[str, list[str]] = {}
    for node in ast.walk(tree):
        if isinstance(node, ast.ImportFrom) and node.level:
            package = ".".join(("ansible_collections.kuberevive.cluster.plugins", *Path(path).parent.parts))
            there = vars(import_module("." * node.level + (node.module or ""), package))
            found |= {n.asname or n.name: [there[n.name]] for n in node.names if isinstance(there.get(n.name), str)}
        if not isinstance(node, ast.Assign | ast.AnnAssign):
            continue
        targets = node.targets if isinstance(node, ast.Assign) else [node.target]
        values = node.value.values if isinstance(node.value, ast.Dict) else [node.value]
        texts = [v.value for v in values if isinstance(v, ast.Constant) and isinstance(v.value, str)]
        for target in targets:
            if isinstance(target, ast.Name):
                found[target.id] = texts if len(texts) == len(values) else []
    return found


def script_of(call: ast.Call) -> ast.expr | None:
    """The argument that names the scripts, if the call sends any."""
    if isinstance(call.func, ast.Name) and call.func.id == "ask_script":
        return call.args[2]
    if isinstance(call.func, ast.Attribute) and call.func.attr in ("pipe", "pull") and call.args:  # not os.pipe
        return call.args[0]
    return None


def sent(path: str, tree: ast.Module) -> Iterator[str]:
    """The script lists that this file sends. What cannot be read off is an error: it would escape these tests."""
    known = constants(path, tree)
    for call in ast.walk(tree):
        script = script_of(call) if isinstance(call, ast.Call) else None
        if script is None:
            continue
        if isinstance(script, ast.Constant):
            yield str(script.value)
        elif isinstance(script, ast.Subscript) and isinstance(script.value, ast.Name) and known.get(script.value.id):
            yield from known[script.value.id]
        elif isinstance(script, ast.Name) and known.get(script.id):
            yield from known[script.id]
        else:
            assert path in (*OF_THE_KINDS, OF_THE_READS), f"{path}:{call.lineno}: what is sent must be plain to read"


@cache
def combinations() -> list[str]:
    registry.load()
    named = {scripts for kind in registry.KINDS.values() for scripts in (kind.scripts, kind.precheck) if scripts}
    return sorted(named | {scripts for path, tree in sources() for scripts in sent(path, tree)})


PROBE = "the probe"
TEXTS = [PROBE, *combinations(), *(f"{path.stem}: image.sh" for path in OF_RUNTIMES)]


@cache
def text_of(name: str) -> str:
    runtime, _, scripts = name.rpartition(": ")
    return (
        probe_script.assemble(probe_script.LIMITS) if name == PROBE else joined(f"as_seen.sh {scripts}", HEAD, runtime)
    )


def test_every_script_is_sent_by_someone() -> None:
    named = {script for scripts in combinations() for script in with_needs(scripts)} | {
        "lib.sh",
        "room.sh",
        "waiting.sh",
        "process.sh",
        "kubeconfig.sh",
        "watchdog.sh",
        "crictl.sh",
        "as_seen.sh",  # before the scripts of a step, see text_of
    }
    repairs = {name for name in named if sh_file(name) in OF_STEPS}  # the others are the probe's
    assert {path.name for path in OF_STEPS} == repairs


def test_nobody_else_sends_anything() -> None:
    ways = ("_low_level_execute_command", "alias(name='ask')")
    found = {path for path, tree in sources() if any(way in ast.dump(tree) for way in ways)}
    assert found == SENDERS


def test_each_shell_can_read_the_whole(shell: list[str]) -> None:
    for name in TEXTS:
        done = subprocess.run([*shell, "-n"], input=text_of(name), capture_output=True, text=True, check=False)
        assert (done.returncode, done.stderr) == (0, ""), name


_FUNCTION = re.compile(r"\b([A-Za-z_]\w*)[ \t]*\(\)[ \t]*[{(]")


_ORDINARY = re.compile(r"[^\\'#\"()]+")  # characters that change nothing in plain()


@cache
def plain(text: str, parts: bool = True) -> str:
    """Strip comments and single-quoted text (awk has its own variables). With parts, keep double-quoted text."""
    kept, at, inside = "", 0, [""]  # where we are: in double quotes, in a bracket, or in neither
    while at < len(text):
        if run := _ORDINARY.match(text, at):
            kept, at = kept + (run[0] if parts or inside[-1] != '"' else ""), run.end()
            continue
        char, before = text[at], text[at - 1 : at]
        if char == "\\":
            kept, at = kept + text[at : at + 2], at + 2
            continue
        if char == "'" and inside[-1] != '"':
            kept, at = kept + "''", text.index("'", at + 1) + 1
            continue
        if char == "#" and inside[-1] != '"' and before in ("", " ", "\n", "\t"):
            at = text.index("\n", at)
            continue
        if char == '"':
            inside = inside[:-1] if inside[-1] == char else [*inside, char]
        elif char == "(" and (inside[-1] != '"' or before == "$"):
            inside = [*inside, char]
        elif char == ")" and inside[-1] == "(":
            inside = inside[:-1]
        kept, at = kept + (char if parts or inside[-1] != '"' else ""), at + 1
    return kept


@cache
def defined(text: str) -> list[str]:
    names = _FUNCTION.findall(plain(text))
    assert set(re.findall(r"(?m)^(kr_\w+)\(\) [{(]", text)) <= set(names)  # quotes were read rightly
    return names


def duplicates(text: str) -> list[str]:
    names = defined(text)
    return sorted({name for name in names if names.count(name) > 1})


@for_each(TEXTS)
def test_no_function_is_defined_twice(name: str) -> None:
    assert duplicates(text_of(name)) == []


@for_each(TEXTS)
def test_a_function_takes_no_programs_name(name: str) -> None:
    assert [f for f in defined(text_of(name)) if not f.startswith("kr_")] == []


def test_a_name_means_the_same_in_all_repairs() -> None:
    """So any of their scripts can be sent together."""
    assert duplicates("\n".join(path.read_text(encoding="utf-8") for path in OF_STEPS)) == []


def test_what_would_be_found() -> None:
    assert duplicates("kr_a() { :; }\nif x; then kr_a() { :; }; fi\n# kr_b() {\nkr_b() (\n:\n)") == ["kr_a"]


# --- variables ---

_BODY = re.compile(r"^(kr_\w+)\(\) ([{(])( .*[})] *$|.*\n(?s:.*?)^[})])", re.MULTILINE)


def not_local(text: str) -> list[str]:
    """Return "function: variable" for each variable in small letters that a function reads and does not declare."""
    found = []
    for name, bracket, body in _BODY.findall(plain(text)):
        declared_here = " ".join(re.findall(r"^ +local (.*)", body, re.MULTILINE)).split()
        sums = " ".join(re.findall(r"\$\(\(([^$\n]*?)\)\)", body))
        used = {*re.findall(r"(?<!\\)\$\{?#?([a-z]\w*)", body), *re.findall(r"\b[a-z]\w*", sums)}
        if bracket == "(":  # a subshell keeps what it assigns to itself
            used = {variable for variable in used if variable.startswith("kr_")}
        used |= set(re.findall(r"\b(kr_\w+)=", body))
        found += [f"{name}: {variable}" for variable in sorted(used - set(declared_here))]
    return found


def test_a_function_keeps_its_variables_local() -> None:
    """Pass an argument, or write the name in capitals if the variable is to be shared."""
    assert [found for path in script_paths().values() for found in not_local(read_script(path))] == []


def test_which_variables_would_be_found() -> None:
    text = (
        "kr_a() {\n  local own\n  own=$KR_X kr_top=1\n  echo $own ${other} $((count + 1)) '$awk'\n}\n"
        "kr_b() { echo $own; }\nkr_c() (\n  own=$kr_top\n  echo $own\n)"
    )
    assert not_local(text) == ["kr_a: count", "kr_a: kr_top", "kr_a: other", "kr_b: own", "kr_c: kr_top"]


def test_what_lib_keeps_for_itself_nobody_else_sets() -> None:
    answers = {"KR_MOVED_TO", "KR_STAGED", "KR_STAGED_FOR"}  # of the call just made
    own = set(re.findall(r"\b(KR_\w+)=", plain(sh_file("lib.sh").read_text(encoding="utf-8")))) - answers
    for path in OF_STEPS:
        if path.name != "lib.sh":
            text = plain(path.read_text(encoding="utf-8")).replace(
                "KR_BACKUP=$(kr_backup_dir)", ""
            )  # what lib.sh itself does
            named = set(re.findall(r"\b(KR_\w+)=", text))
            assert not named & own, path.name


# --- limits: what can hang has one of its own, beside the step's or the section's as a whole ---

_HANGS = re.compile(
    r"(?<![\w./$*=-])(journalctl|systemctl|curl|wget|docker|podman|ctr|crictl|openssl "
    r"s_client|kubeadm|swapoff|mount)(?= )"
)
_COMMAND = re.compile(r"[;&|(){!]|\b(?:then|do|else|if|elif|while|until|in)\b")


def without_a_limit(text: str) -> list[str]:
    """Lines in which such a program is called without kr_limit and without a limit of its own (curl, wget)."""
    found = []
    for line in plain(text.replace("\\\n", " "), parts=False).splitlines():
        for match in _HANGS.finditer(line):
            before, rest = line[: match.start()], line[match.end() :]
            own = re.search({"curl": r" -m |--max-time", "wget": r" -T "}.get(match[1], r"^\b$"), rest)
            called = re.sub(r"^(?:\w+=\S* +)+", "", _COMMAND.split(before)[-1].lstrip(" \t$"))
            if not own and (not called or re.match(r"kr_(out|wait) ", called)) and "kr_limit " not in called:
                found.append(line.strip())
    return found


@for_each(TEXTS)
def test_what_can_hang_has_a_limit(name: str) -> None:
    assert without_a_limit(text_of(name)) == []


@pytest.mark.parametrize(
    ("line", "limited"),
    [
        ("kr_limit 5 systemctl stop x", True),
        ('x=$(kr_limit "$2" journalctl -u x)', True),
        ("systemctl stop x", False),
        ('kr_fail "no: $(journalctl -u x)"', False),
        ('kr_fail "no systemctl here, and curl is not"', True),
        ("curl -sS -m 3 \\\n  x", True),
        ("curl -sS x", False),
        ("kr_out name systemctl show", False),
        ("kr_out name kr_limit 3 systemctl show", True),
        ("if A=b docker ps; then x; fi", False),
        ("kr_have curl || x", True),
    ],
)
def test_which_calls_would_be_found(line: str, limited: bool) -> None:
    assert (without_a_limit(line) == []) is limited


@for_each(TEXTS)
def test_the_factor_scales_the_limits_of_programs(name: str) -> None:
    calls = [
        line for line in text_of(name).replace("\\\n", " ").splitlines() if re.search(r"curl|wget|--noproxy", line)
    ]
    limits = re.findall(r" (?:-m|-T|--max-time|--connect-timeout) +(\$\(\(.*?\)\)|\S+)", "\n".join(calls))
    assert [limit for limit in limits if "KR_FACTOR" not in limit] == []


def test_a_ca_is_believed_also_where_it_is_an_intermediate_one() -> None:
    """Go, and with it kubeadm and every component, needs no root in ca.crt."""
    checks = [line for path in OF_STEPS for line in re.findall(r"openssl verify.*", path.read_text())]
    assert checks
    assert [line for line in checks if "-partial_chain" not in line] == []


def test_no_variable_is_set_for_a_function_alone() -> None:
    """dash before 0.5.11 (Debian 10, Ubuntu 20.04) does not export it to what the function starts."""
    alone = re.compile(
        r"(?:^|[;&|({]|\b(?:then|do|else))[ \t]*[A-Za-z_]\w*=(?:\$?\w+|\"[^\"\n]*\") +kr_\w+\b(?!=)", re.M
    )
    assert alone.search("x\n  KR_DB=$1 kr_limit 3 awk")
    assert {name: found[0] for name in TEXTS if (found := alone.search(plain(text_of(name))))} == {}


@pytest.mark.parametrize("path", [*OF_STEPS, *OF_RUNTIMES], ids=lambda path: path.stem)
def test_a_script_declares_exactly_the_arguments_that_it_uses(path: Path) -> None:
    text = read_script(path)
    used = {name.lower() for name in re.findall(r"KR_ARG_(\w+)", text)}
    used |= {"runtime"} if "kr_rt_" in text and path not in OF_RUNTIMES else set()
    required, optional = declared(f"runtime/{path.name}" if path in OF_RUNTIMES else path.name)
    assert (required | optional, required & optional) == (used, set())


@cache
def called_by(script: str) -> set[str]:
    """The names that it uses as functions, and does not define."""
    text = re.sub(r"\b(for|read -r) (kr_\w+ ?)+|\$\(\(.*?\)\)", "", read_script(sh_file(script)))
    return set(re.findall(r"(?<![$\w{#])(kr_\w+)\b(?!=)", text)) - offered_by(script)


@cache
def offered_by(*scripts: str) -> set[str]:
    return {name for script in scripts for name in _FUNCTION.findall(read_script(sh_file(script)))}


@for_each([path.name for path in OF_STEPS if path.name not in SHARED])
def test_a_script_declares_the_scripts_whose_functions_it_calls_and_no_other(script: str) -> None:
    libraries = {name for path in OF_STEPS for name in with_needs(path.name)[:-1]} - {"runtime.sh"}
    foreign = called_by(script) & offered_by(*libraries) - offered_by(*SHARED)
    assert foreign <= offered_by(*with_needs(script))
    unused = [name for name in needs(script) if not called_by(script) & offered_by(*with_needs(name))]
    # change_lines.sh runs the function of new_text.sh that an argument names.
    assert unused == (["new_text.sh"] if script == "change_lines.sh" else [])


def test_a_script_comes_once_and_after_what_it_needs() -> None:
    assert with_needs("rbac_absent.sh component_restart.sh") == (
        *("api.sh", "x509.sh", "admin.sh"),
        *("rbac_absent.sh", "backoff.sh", "restart.sh", "component_restart.sh"),
    )


def test_no_repair_needs_kubectl() -> None:
    assert [path.name for path in OF_STEPS if re.search(r"\bkubectl\b", plain(read_script(path), parts=False))] == []


def test_a_misspelt_argument_is_noticed() -> None:
    assert lacking("lib.sh key_mode.sh", ["rows"]) == ""
    assert lacking("lib.sh key_mode.sh", ["row"]) == "key_mode.sh lacks rows"


@for_each(OF_RUNTIMES)
def test_each_runtime_has_exactly_the_functions_that_scripts_call(path: Path) -> None:
    called = {name for each in OF_STEPS for name in re.findall(r"kr_rt_\w+", read_script(each))}
    assert {name for name in defined(read_script(path)) if name.startswith("kr_rt_")} == called
    assert {each.stem for each in OF_RUNTIMES} == {*RUNTIMES, "other"}


def test_only_repairs_of_the_faults_of_one_runtime_call_its_client() -> None:
    calling = {p.stem for p in OF_STEPS if re.search(r"kr_limit \S+ (docker|ctr|crictl|podman) ", read_script(p))}
    # holder_remove frees the name of a Docker container. sandboxes_end needs crictl for CRI-O, which runs no pause.
    of_one_runtime = {"container_remove", "kubelet_driver", "runtime_records"}
    assert calling == {"crictl", "holder_remove", "sandboxes_end", *of_one_runtime}
