"""Find the words of the command line that Ansible drops without a message."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from ansible.parsing.splitter import parse_kv

from .._typed.values import nearest
from .variables import VARIABLES

__all__ = ["dropped_values", "unknown_tags"]

_OF_ANSIBLE = ("all", "always", "never", "tagged", "untagged")


def dropped_values(extra_vars: Iterable[str]) -> Iterator[str]:
    """Yield an error for each -e NAME=VALUE of ours that loses a part. No error quotes a value."""
    earlier: dict[str, str] = {}
    for text in (text for text in extra_vars if not text.startswith(("@", "{", "["))):
        given = parse_kv(text)
        rest, ours = given.get("_raw_params", ""), [name for name in given if name in VARIABLES]
        is_comment = rest.startswith("#") and "," not in rest
        if (ours and rest and not is_comment) or (rest and rest.split()[0] in VARIABLES):
            name = ours[-1] if ours else rest.split()[0]
            yield f"""-e {name}: Ansible drops what follows a blank: write -e {name}=a,b or -e '{name}="a b"'"""
        # A later kuberevive_allow may replace an earlier one: a run names each consent that it lacks.
        for name in (name for name in ours if VARIABLES[name] == "list" and name != "kuberevive_allow" and given[name]):
            if earlier.setdefault(name, given[name]) != given[name]:
                yield f"-e {name} is given twice, and Ansible drops the first: write -e {name}=a,b"


def unknown_tags(given: Iterable[str], known: Collection[str]) -> Iterator[str]:
    """Yield a warning for each tag that no loaded playbook has. A site's playbook may include more tasks later."""
    own = sorted(set(known) - set(_OF_ANSIBLE))
    for tag in sorted(set(given) - {*known, *_OF_ANSIBLE}):
        meant = nearest(tag, own)
        yield f"the playbook has no tag {tag!r}. " + (
            f"Did you mean {meant}?" if meant else f"Its tags are: {', '.join(own) or 'none'}"
        )
