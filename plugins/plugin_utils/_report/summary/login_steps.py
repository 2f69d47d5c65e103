"""What the operator does about a node that answers over SSH, but does not let the run log in. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection

from ..._run import rerun

__all__ = ["has_unknown_key", "way_to_log_in"]

_KEY_CHANGED = re.compile(r"HOST IDENTIFICATION HAS CHANGED|DNS SPOOFING|Host key for \S+ has changed|REVOKED HOST KEY")
_LOGIN_DENIED = re.compile(r"Permission denied \(|Too many authentication failures|Invalid/incorrect password")
_NO_ROOT = re.compile(r"sudo password|privilege escalation|not in the sudoers|ansible_become")


def has_unknown_key(why: str) -> bool:
    """Tell whether SSH gave up because it knows no host key of the node. why: the error of SSH."""
    return "Host key verification failed" in why and not _KEY_CHANGED.search(why)


def way_to_log_in(host: str, why: str, again: Collection[str]) -> tuple[str, tuple[str, ...]] | None:
    """Return a sentence and a command for a failed login, or None if `why` names another reason."""
    diagnose = rerun.another(again, "diagnose")
    if has_unknown_key(why):
        text = f"The SSH host key of {host} is not known on this machine."
        if rerun.is_of_playbook(again):
            return f"{text} Compare its fingerprint, and add the key to known_hosts. Then run:", diagnose
        text += " Log in once with ssh and compare the fingerprint. Or, to trust unknown keys as they are now, run:"
        return text, (*diagnose, "--accept-host-keys")
    if _KEY_CHANGED.search(why):
        text = (
            f"The SSH host key of {host} has changed, so another machine may have its address."
            " If you know why the key is new, replace the old one in known_hosts."
        )
    elif _LOGIN_DENIED.search(why):
        text = f"{host} refuses the login. Correct the user (-u), the key (--private-key) or the password (-k)."
    elif _NO_ROOT.search(why):
        text = f"The login to {host} has no root rights. Log in as root, or use sudo (-b, and -K for its password)."
    else:
        return None
    return f"{text} Then run:", diagnose
