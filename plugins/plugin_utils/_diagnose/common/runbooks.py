"""The pages of the manual that explain a finding. One code can stand for several errors."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import NamedTuple

from .checklist import FindingType
from .failure_rules import search

__all__ = ["ERRORS", "refs_for", "section_of"]


class _Error(NamedTuple):
    """How to recognize the error that a runbook is named after."""

    # Rows of failure_rules.yml.
    rules: tuple[str, ...] = ()
    # A pattern, for an error that has no row of its own.
    pattern: str = ""
    # The start of the codes for which the page is meant. The container runtime has the same errors as etcd's database.
    codes: str | tuple[str, ...] = ""
    # The page would mislead without the error, so a finding does not name it just in case.
    needs_error: bool = False

    def is_in(self, line: str) -> bool:
        """Tell whether the line has the error."""
        return bool(search(line, *self.rules) or (self.pattern and re.search(self.pattern, line)))


# A page of docs/runbooks -> its error.
ERRORS = {
    "a-database-does-not-start": _Error(("data_damaged",), codes="workload.", needs_error=True),
    "cannot-assign-requested-address": _Error(("address_absent",)),
    "certificate-has-expired": _Error(pattern=r"x509: certificate has expired.*current time \S+ is after"),
    "certificate-is-not-yet-valid": _Error(pattern=r"is not yet valid: current time \S+ is before"),
    "certificate-signed-by-unknown-authority": _Error(pattern="certificate signed by unknown authority"),
    "coredns-crashloopbackoff": _Error(
        pattern=r"\bplugin/(?:loop|kubernetes|forward|errors): |Corefile", codes=("addon.", "host.setting_wrong")
    ),
    "etcd-database-is-damaged": _Error(("etcd_database_damaged",), codes="etcd."),
    "exec-format-error": _Error(("program_damaged",)),
    "kubectl-logs-fails": _Error(pattern="--node-ip", codes="host.setting_wrong", needs_error=True),
    "no-space-left-on-device": _Error(pattern=r"(?:write|open|mkdir) /\S*: no space left on device"),
    "read-only-file-system": _Error(pattern=r"(?i)(?:write|open|mkdir) /\S*: read-only file system", codes="etcd."),
    "running-with-swap-on-is-not-supported": _Error(("swap_on",)),
    "tocommit-is-out-of-range": _Error(("etcd_leader_ahead", "etcd_wal_behind", "etcd_conflict"), codes="etcd."),
    "unable-to-load-bootstrap-kubeconfig": _Error(("bootstrap_missing",)),
    "unable-to-transform-key": _Error(pattern="unable to transform key"),
}


def section_of(code: str) -> str:
    """Return the part of the catalogue that has the finding: the first word of its code, as a rule."""
    prefix = code.partition(".")[0]
    return "controllers" if prefix in ("addon", "node") else prefix


def refs_for(finding_type: FindingType, observed: Collection[str] = ()) -> tuple[str, ...]:
    """Return the runbooks of the errors in these lines, then the finding's own that are not about another error.

    A finding without a runbook of its own gets the page about its subject, or its section of the catalogue.
    """
    code = finding_type.code
    seen = [page for page, error in ERRORS.items() if code.startswith(error.codes) and any(map(error.is_in, observed))]
    own = [page for page in finding_type.runbooks if page not in ERRORS or not (seen or ERRORS[page].needs_error)]
    paths = [f"docs/runbooks/{page}.md" for page in (*seen, *own)]
    if not finding_type.runbooks and code.startswith(("boot.", "cold.")):
        paths.append("docs/reboot.md")
    elif not finding_type.runbooks:
        heading = section_of(code).replace("controllers", "controllers-and-nodes")
        paths.append(f"docs/catalogue.md#{heading}")
    return tuple(paths)
