"""Whether sshd starts after the next boot, and accepts the login of this inspection. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from fnmatch import fnmatchcase

from ..._inspect.boot.boot import BootFacts, Row
from .differences import UNTESTED, Difference, Effect
from .machine import Machine
from .programs import REJECTED
from .services import first_line

__all__ = ["login"]

# The settings that may be to blame, and how certain the refusal is.
_Refusal = tuple[tuple[str, ...], Effect]
_OF_PORTS = ("listenaddress", "port")
_OF_KEYS = ("pubkeyauthentication", "authorizedkeysfile")
_OF_PASSWORDS = ("passwordauthentication", "kbdinteractiveauthentication", "challengeresponseauthentication")


def login(machine: Machine) -> Iterator[Difference]:
    """Yield the new settings with which sshd would not start, or would refuse this login.

    None has a repair. Without its line, a block of Match applies to everybody, and a restriction to nobody.
    """
    boot = machine.boot
    test, rows = boot.tests.get("sshd"), boot.rows("sshd")
    if test and test.rc == 255 and "privilege separation" not in test.text:
        line = f"; correct {rows[0].text} in {rows[0].place}" if rows else ""
        yield Difference(REJECTED, f"sshd does not start: {first_line(test.text)}{line}")
    elif test and test.rc in UNTESTED:
        yield Difference(REJECTED, f"sshd could not test its configuration: {first_line(test.text)}", "unknown")
    session = (boot.dumps.login if boot.dumps else "").split()
    changed = [path for path in boot.all("files.sshd") if boot.is_newer(path)]
    if len(session) != 4 or not changed or not any(map(machine.systemd.is_active, ("ssh.service", "sshd.service"))):
        return
    has_socket = any(map(machine.systemd.is_active, ("ssh.socket", "sshd.socket")))
    for keys, effect in (*_refusing(boot, session), *_methods(boot), *_confining(boot)):
        # Of several lines, those count whose value is in force.
        new = [row for row in rows if row.path in changed and _words(row)[0] in keys and _is_in_force(boot, row)]
        if new:
            verb = "does not accept" if effect == "fails" else "may not accept"
            yield Difference(REJECTED, f"sshd {verb} this login any more: {new[0].text} in {new[0].place}", effect)
        elif effect == "fails" and not (has_socket and keys == _OF_PORTS):  # a line is gone, or the unit has an option
            value = " ".join((keys[0], *boot.login.get(keys[0], ())))
            summary = f"sshd may not accept this login any more: {changed[0]} has changed, and sshd -T says {value}"
            yield Difference(REJECTED, summary, "unknown")


def _words(row: Row) -> list[str]:
    key, *values = row.text.replace("=", " ", 1).replace('"', "").split()
    return [key.lower(), *values]


def _is_in_force(boot: BootFacts, row: Row) -> bool:
    key, *values = _words(row)
    said = " ".join(boot.login.get(key, ())).replace("without-password", "prohibit-password")
    return bool(values) and values[0].replace("without-password", "prohibit-password") in said


def _refusing(boot: BootFacts, session: list[str]) -> Iterator[_Refusal]:
    """Yield the settings that refuse the user or the session, whose ends are as in SSH_CONNECTION."""
    user, groups = "".join(boot.all("user")), " ".join(boot.all("groups")).split()

    def names(key: str, own: list[str]) -> bool:
        patterns = (value.partition("@")[0] for value in boot.login.get(key, ()))
        return any(fnmatchcase(name, pattern) for pattern in patterns for name in own)

    own = (f"[{session[2]}]", "[::]") if ":" in session[2] else (session[2], "0.0.0.0")
    if not {f"{address}:{session[3]}" for address in own} & set(boot.login.get("listenaddress", ())):
        yield _OF_PORTS, "fails"
    refuses = {
        "permitrootlogin": user == "root" and boot.login.get("permitrootlogin") in (("no",), ("forced-commands-only",)),
        "allowusers": "allowusers" in boot.login and not names("allowusers", [user]),
        "denyusers": names("denyusers", [user]),
        "allowgroups": "allowgroups" in boot.login and not names("allowgroups", groups),
        "denygroups": names("denygroups", groups),
    }
    yield from (((key,), "fails") for key, does in refuses.items() if does)


def _confining(boot: BootFacts) -> Iterator[_Refusal]:
    """Yield the settings that let the user in, but may give no shell on the machine."""
    for key in ("forcecommand", "chrootdirectory"):
        value = "".join(boot.login.get(key, ("none",)))
        if value not in ("none", "/"):
            yield (key,), "fails" if value.endswith(("internal-sftp", "sftp-server", "nologin", "false")) else "unknown"


def _methods(boot: BootFacts) -> Iterator[_Refusal]:
    """Yield the settings that take a way to log in away. Which way this login has taken is unknown."""
    settings = boot.login
    has_file = any(boot.paths.get(need.path) not in ("missing", "empty") for need in boot.needs if need.what == "keys")
    has_source = any(
        settings.get(key, ("none",)) != ("none",) for key in ("authorizedkeyscommand", "trustedusercakeys")
    )
    takes_keys = settings.get("pubkeyauthentication") != ("no",) and (has_file or has_source)
    is_barred = boot.all("user") == ("root",) and settings.get("permitrootlogin") != ("yes",)
    takes_passwords = not is_barred and any(settings.get(key) == ("yes",) for key in _OF_PASSWORDS)
    if not takes_keys:
        keys = _OF_KEYS[:1] if settings.get("pubkeyauthentication") == ("no",) else _OF_KEYS[1:]
        yield (keys, "unknown") if takes_passwords else ((*keys, *_OF_PASSWORDS, "permitrootlogin"), "fails")
    if not {"any", "publickey"} & set(settings.get("authenticationmethods", ("any",))):
        yield ("authenticationmethods",), "unknown"
