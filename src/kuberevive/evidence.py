"""diagnose --evidence and --example: judge a saved archive in this process, without a playbook or a connection."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report, painted
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report as files
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.calendar import calendar_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.calendar.calendar import calendar
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.own_files import report_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.terminal import filled, plain, width
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import call, rerun
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import ArchiveError
from kuberevive import process
from kuberevive.arguments import Request
from kuberevive.commands import UsageError
from kuberevive.configured import report_directory

__all__ = ["diagnose_archive"]

_DIRECTORY = "kuberevive_report_dir"
_USED = ("verbosity", "extra_vars", "inventory", "vault_ids", "vault_password_files")
_NOT_HEALTHY = 2
_EXAMPLE = Path(__file__).with_name("power-loss.tar.gz")  # the recording of the scenario compound-1-31
_OF_EXAMPLE = "kuberevive-example"  # a directory of its own, so that no report of a real cluster is replaced


def diagnose_archive(request: Request) -> dict[str, Any]:
    """Print and save the report of the archive, and return the outcome that --json prints."""
    path = _EXAMPLE if request.own.example else Path(request.own.evidence).expanduser()
    directory = _report_directory(request)
    # The inventory is not in the archive, so the suggested commands leave its place open.
    typed = {"args": ["diagnose"], "inventory": ["INVENTORY"]}
    os.environ[call.VARIABLE] = call.Call("kuberevive", [], typed, "", launcher=process.launcher()).encoded()
    try:
        report = report_of_archive(path, rerun.repair_command({}))
        saved, errors = _save(report, Path(directory).expanduser()) if directory else ({}, [])
        where = ""
        if saved and not errors:
            where = f"Report: {Path(directory) / report_path(Path(directory).expanduser(), 'report.html').name}"
        text = report.text(painted, full=bool(request.options.get("verbosity")), files=where)
    except ArchiveError as error:
        raise UsageError(plain(f"{path}: {error}")) from None
    except Exception as error:  # values of the right types can still contradict each other
        why = f"{type(error).__name__}: {str(error)[:200]}"
        raise UsageError(
            plain(f"{path}: its facts cannot be diagnosed ({why}). If nobody edited it, report this bug")
        ) from None
    note = (
        f"This is the cluster as it was at {report.cluster.now:%Y-%m-%d %H:%M:%S %Z}, from the archive {path}. "
        "No node was contacted: diagnose the cluster again before you repair it."
    )
    if request.own.example:
        note = "This is an example: the recording of a test cluster after a power cut. No node was contacted."
    lines = [*filled(note, width(), rest=""), text.rstrip("\n"), ""]
    process.write(2 if request.own.json else 1, "\n".join(lines).encode(errors="replace"))
    state, ending = report.end
    outcome = files.outcome(state, report.diagnosis)
    return {**saved, "exit_code": _NOT_HEALTHY if ending else 0, "errors": errors, "outcome": outcome}


def _report_directory(request: Request) -> str:
    """Return where the reports go. Refuse every other option, because none could have its effect."""
    given = request.options.get("extra_vars", [])
    variables: Mapping[str, Any] = {name: value for each in given for name, value in rerun.own_variables(each).items()}
    used = [name for name in _USED if name != "inventory"] if request.own.example else _USED
    unused = [
        *request.addresses,
        *(request.flags[name] for name in request.options if name not in used),
        *(f"--{name}".replace("_", "-") for name in ("allow", "save_evidence") if getattr(request.own, name)),
        *(f"-e {name}" for name in variables if name != _DIRECTORY),
        *("-e" for each in given if not rerun.own_variables(each)),
    ]
    if unused and request.own.example:
        raise UsageError(f"--example diagnoses a recording: leave out {unused[0]}, or --example for your own cluster")
    if unused:
        raise UsageError(
            f"--evidence diagnoses the archive with the nodes and the settings that it has: leave out {unused[0]}. "
            f"Only -v and --json go with it, and -i or -e {_DIRECTORY}=DIR for the place of the reports"
        )
    if _DIRECTORY in variables:
        return str(variables[_DIRECTORY] or "")
    return _OF_EXAMPLE if request.own.example else report_directory(request)


def _save(report: Report, directory: Path) -> tuple[dict[str, Any], list[str]]:
    """Write the files of a diagnosis. Return the content of report.json, and why files could not be written."""
    with tempfile.TemporaryDirectory(prefix="kuberevive-") as spare:
        published = report.publish(directory, Path(spare))
        content = json.loads(Path(published.path).read_text(encoding="utf-8")) if published.path else {}
    if published.error:
        return content, [published.error]
    cluster = report.cluster
    certificates = calendar(cluster, [node.name for node in (*cluster.hosts, *cluster.unseen)])
    try:
        files.put(directory, "certificates.json", calendar_text.as_json(certificates, report.run_id))
    except OSError as error:
        why = f"certificates.json could not be written into {directory}: {error}"
        process.write(2, f"kuberevive: {why}\n".encode(errors="replace"))
        return content, [why]
    return content, []
