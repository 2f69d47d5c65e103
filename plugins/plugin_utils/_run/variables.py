"""The operator's kuberevive_* variables: their names, and their values as people type them.

-e NAME=VALUE and INI inventories give text, whatever the variable is.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import suppress
from typing import Any

from .._inspect.site.definitions import is_checks_variable
from .._repair.consents import CONSENTS, names_in
from .._transport.time_factor import TIME_FACTOR, factor_of
from .._typed.values import DAYS, SECONDS, amount, listed, truth, whole
from .acceptances import read_acceptances
from .requirements import read_urls, read_workloads
from .settings.places import anchored

__all__ = ["READERS", "VARIABLES", "consents_in", "listed", "misspelt", "nearest", "setting", "typed", "wrong"]

_PREFIX = "kuberevive_"
# The name of each variable -> its type, a key of READERS.
VARIABLES = {
    _PREFIX + name: kind
    for kind, names in {
        "list": "allow backup_recipients control_plane_groups etcd_groups expected_down storage_namespaces undo "
        "worker_groups",
        "bool": "anonymous_auth backup_images backup_needed canary_pods etcd_compare etcd_restore evidence renew_all "
        "save_evidence shutdown_confirm shutdown_force",
        "days": "renew_within",
        "seconds": "boot_seconds max_clock_skew settle_seconds",
        "count": "backup_keep_days backup_keep_weeks keep_runs",
        "factor": "time_factor",
        "acceptances": "accept",
        "workloads": "required_workloads",
        "urls": "required_urls",
        # This kind has no reader: load_site_checks validates the definitions.
        "checks": "checks",
        "text": "backup backup_endpoint backup_key break_lock etcd_snapshot fence_command fresh_snapshot inventory "
        "known_hosts kubeconfig kubelet_config kubelet_kubeconfig manifests_dir pki_dir report_dir run runtime_socket "
        "shutdown_back_on shutdown_within",
    }.items()
    for name in names.split()
}
# The path of a snapshot, and each comma in it: one that the rest of a file's name follows, and no consent.
_AREAS = "|".join(sorted({name.partition(".")[0] for name in CONSENTS}))
_IN_PATH = re.compile(rf",(?!(?:{_AREAS})\.)(?=[^\s,=\"']*[./])")
_PATH = re.compile(rf":/(?:[^,]|{_IN_PATH.pattern})*")


def consents_in(value: object) -> list[str]:
    """Parse consents as `listed` does. An item may hold several, or none, as a `consent` of the report does."""
    if isinstance(value, str):
        value = _PATH.sub(lambda path: _IN_PATH.sub("\0", path[0]), value)
    return [name.replace("\0", ",") for each in listed(value) for name in names_in(each.strip())]


def _duration(value: object, units: Mapping[str, int], what: str) -> object:
    """Convert a number with an optional unit, such as "2 weeks", to the base unit, or raise ValueError(what)."""
    number = amount(value, units, what)
    # Text stays text: to the checks, the number 0 is "not set", and the text "0" is zero.
    return str(float(number)).removesuffix(".0") if isinstance(value, str) else value


def _text(value: object) -> object:
    """Return a single value unchanged. Raises ValueError for a list or mapping."""
    if isinstance(value, Mapping | list | tuple):
        raise ValueError("one name or path")
    return value


# Each raises ValueError with what the value must be.
READERS: dict[str, Callable[[object], Any]] = {
    "list": listed,
    "bool": truth,
    "days": lambda value: _duration(value, DAYS, "a number of days"),
    "seconds": lambda value: _duration(value, SECONDS, "a number of seconds"),
    "count": whole,
    "factor": factor_of,
    "acceptances": read_acceptances,
    "workloads": read_workloads,
    "urls": read_urls,
    "text": _text,
}


def typed(name: str, value: object) -> Any:
    """Convert a value to its variable's type. An invalid value is returned unchanged: the preflight reports it."""
    with suppress(ValueError):
        if VARIABLES.get(name) in READERS and value is not None:
            return consents_in(value) if name == "kuberevive_allow" else READERS[VARIABLES[name]](value)
    return value


def setting(templar: Any, variables: Mapping[str, Any], name: str) -> Any:
    """Return a task variable, templated and converted to its type, or None if it is not set."""
    if name not in variables:
        return None
    value = typed(name, templar.template(variables[name]))
    return anchored(name, value, variables) if VARIABLES.get(name) == "text" else value


def wrong(name: str, value: object) -> str:
    """Return why the value is invalid for this variable, or ""."""
    try:
        if VARIABLES.get(name) in READERS and (value is not None or name == TIME_FACTOR):
            READERS[VARIABLES[name]](value)
    except ValueError as error:
        if name == TIME_FACTOR:
            return str(error)
        names_entry = VARIABLES[name] in ("acceptances", "workloads", "urls")
        return f"{name} must be {error}" + ("" if names_entry else f", not {value!r}")
    return ""


def nearest(word: str, known: Collection[str], cutoff: float = 0.75) -> str:
    """Return the known word that was probably meant, or ""."""
    close = difflib.get_close_matches(word.lower(), known, 1, cutoff)
    return next(iter(close or [each for each in known if word.lower() in re.split("[._]", each)]), "")


def misspelt(names: Iterable[str]) -> list[str]:
    """Return a warning for each variable name that resembles one of ours. It may be the operator's own."""
    endings = [name.removeprefix(_PREFIX) for name in VARIABLES]
    found = []
    for name in sorted({name for name in names if not is_checks_variable(name)} - set(VARIABLES)):
        start, __, ending = name.replace("-", "_").removeprefix("kube_").partition("_")
        if nearest(start, [_PREFIX[:-1]], 0.72) and (meant := nearest(ending, endings)):
            found.append(f"{name} is not a variable of Kuberevive, and has no effect. Did you mean {_PREFIX}{meant}?")
    return found
