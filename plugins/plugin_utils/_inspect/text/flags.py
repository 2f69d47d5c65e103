"""Parse command line flags as the programs do: -name=value, --name=value, or the value as the next word."""

from __future__ import annotations

from collections.abc import Iterable

__all__ = ["flag_value", "flag_values", "flags_of", "initial_members"]

# The flags of Kubernetes' components, 1.18 to 1.36, whose values add up when they are given more than once.
_COLLECTED = frozenset(
    (
        *("admission-control", "allow-metric-labels", "api-audiences", "authorization-always-allow-paths"),
        *("authorization-mode", "controllers", "cors-allowed-origins", "disable-admission-plugins", "disabled-metrics"),
        *("emulated-version", "enable-admission-plugins", "etcd-servers", "etcd-servers-overrides", "feature-gates"),
        *("kubelet-preferred-address-types", "min-compatibility-version", "oidc-required-claim", "oidc-signing-algs"),
        *("requestheader-allowed-names", "requestheader-extra-headers-prefix", "requestheader-group-headers"),
        *("requestheader-uid-headers", "requestheader-username-headers", "runtime-config", "service-account-issuer"),
        *("service-account-api-audiences", "service-account-key-file", "strict-transport-security-directives"),
        *("tls-cipher-suites", "tls-sni-cert-key", "vmodule", "volume-host-cidr-denylist", "watch-cache-sizes"),
        *("webhooks", "webhook-tls-cipher-suites", "webhook-tls-sni-cert-key"),
    )
)


def flags_of(arguments: Iterable[str]) -> tuple[str, ...]:
    """Return the flags in order, each as --name=value, or as --name if the flag has no value."""
    found: list[str] = []
    open_flag = False  # whether the next word may be the last one's value
    for argument in arguments:
        if argument.startswith("-"):
            found.append(f"--{argument.lstrip('-')}")
            open_flag = "=" not in argument
        elif open_flag:
            found[-1] += f"={argument}"
            open_flag = False
    return tuple(found)


def flag_values(flags: Iterable[str]) -> dict[str, str]:
    """Map each flag's name to its effective value: the last one, or for a list flag all of them, joined by commas.

    `flags` is the result of flags_of.
    """
    found: dict[str, str] = {}
    for flag in flags:
        name, __, value = flag.removeprefix("--").partition("=")
        name = name.replace("_", "-")  # Kubernetes reads --a_b as --a-b
        before = found.get(name, "") if name in _COLLECTED else ""
        found[name] = ",".join(filter(None, (before, value)))
    return found


def flag_value(flags: Iterable[str], name: str) -> str:
    """Return the effective value of one flag, or "" if the flag is not given."""
    return flag_values(flags).get(name, "")


def initial_members(entries: Iterable[str]) -> list[tuple[str, str]]:
    """Return (name, peer URL) for each entry of etcd's --initial-cluster. A member has one entry for each URL."""
    return [(name, url.strip()) for name, __, url in (entry.partition("=") for entry in entries if entry)]
