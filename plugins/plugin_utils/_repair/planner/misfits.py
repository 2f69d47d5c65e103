"""Hold back the repairs that would adapt a node to a version of a program that must not stay. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ..._diagnose.accepted import ACCEPT
from ..._diagnose.causes import causes_of
from ..._diagnose.upgrade.ahead_misfits import KUBELET_AHEAD, RUNTIME_UNFIT
from ...model import Finding

__all__ = ["why_held_back"]

# The repairs of these change the settings of the program, or start it in vain.
_OF_THE_PROGRAM = (
    *("kubelet.flag_rejected", "kubelet.cgroup_outdated", "kubelet.down"),
    *("runtime.config_empty", "runtime.cri_not_loaded", "runtime.down"),
)


def why_held_back(findings: Collection[Finding], known: Mapping[str, Finding]) -> str:
    """Return why the step for these findings is not planned, or "". `known` has all findings, by key."""
    misfits = [misfit for finding in findings if (misfit := _misfit_behind(finding, known))]
    if not misfits or len(misfits) < len(findings):
        return ""
    code = misfits[0].code
    return (
        f"the settings stay as they are, because the version that fits may need them: solve {code} first."
        f" To keep the installed version instead, add {code} to {ACCEPT}"
    )


def _misfit_behind(finding: Finding, known: Mapping[str, Finding]) -> Finding | None:
    if finding.code not in _OF_THE_PROGRAM:
        return None
    misfits = (cause for cause in causes_of(finding, known) if cause.code in (KUBELET_AHEAD, RUNTIME_UNFIT))
    return next((misfit for misfit in misfits if not misfit.accepted), None)
