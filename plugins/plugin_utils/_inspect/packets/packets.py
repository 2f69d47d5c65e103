"""The dumps of a node's kernel. They are stored as text, and only parsed for a node that a packet visits."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from ..records import Section
from .ip_text import Space, network_of, read_space
from .iptables_text import read_iptables
from .ipvs_text import VirtualServers, read_ipvs
from .netfilter import Chain
from .nft_json import read_nftables
from .old_iptables import completed

__all__ = ["Dumps", "Kernel", "parse", "read_kernel"]

_WITHOUT_STATUS = ("sysctls", "cni", "pods", "boot", "agents")


@dataclass(frozen=True)
class Dumps:
    """The answer of packets.sh."""

    texts: dict[str, str] = field(default_factory=dict)
    # The names of the dumps that failed.
    failed: tuple[str, ...] = ()
    # SSH_CONNECTION of the inspection; empty if unknown.
    login: str = ""
    # The controller manager's --cluster-cidr.
    pod_networks: tuple[str, ...] = ()


@dataclass(frozen=True)
class Kernel:
    """The network of one node."""

    own: Space
    pods: tuple[Space, ...]
    chains: tuple[Chain, ...]
    # By the path below /proc/sys.
    sysctls: dict[str, str]
    # The lines of `tc qdisc`.
    qdiscs: tuple[str, ...]
    # (VXLAN interface, MAC address) -> the other end of the tunnel. None if unread.
    remotes: dict[tuple[str, str], str] | None
    # What the CNI configuration names.
    subnets: tuple[str, ...]
    bridge: str
    # FILE:LINE:TEXT of what may set rules, routes or sysctls at boot.
    boot: tuple[str, ...]
    # Clauses that say which rules are unknown.
    gaps: tuple[str, ...]
    login: str
    # Which of kube-proxy and calico-typha run.
    agents: frozenset[str] = frozenset()
    # None if the table of IPVS is unread.
    virtual_servers: VirtualServers | None = None


def parse(section: Section) -> Dumps:
    """Return the dumps that are complete. Raise ValueError if interfaces or routes are not among them."""
    texts, failed = {}, []
    for name, output in section.outputs.items():
        text, __, status = output.text.rpartition("\n")
        if name in _WITHOUT_STATUS:
            texts[name] = output.text
        elif status == "0":
            texts[name] = text
        else:
            failed.append(name)
    if lacking := [name for name in ("links", "addresses", "routes", "rules4") if name not in texts]:
        raise ValueError(f"the program ip did not list the node's {lacking[0].rstrip('4')}")
    failed += [f"legacy.{tool}" for tool in section.all("legacy") if f"legacy.{tool}" not in section.outputs]
    return Dumps(texts, tuple(failed), section.value("login"), _networks(section.value("pod_networks")))


def _networks(text: str) -> tuple[str, ...]:
    return tuple(str(net) for each in re.findall(r"[\da-f.:]+/\d+", text) if (net := network_of(each)))


def read_kernel(dumps: Dumps) -> Kernel:
    """Parse the dumps."""

    def text(name: str) -> str:
        return dumps.texts.get(name, "")

    chains, gaps = _read_rules(dumps)
    own = "\n".join(map(text, ("links", "addresses", "routes")))
    remotes = {(m[2], m[1]): m[3] for m in re.finditer(r"(?m)^(\S+) dev (\S+) dst (\S+)", text("fdb"))}
    return Kernel(
        own=read_space(own, {4: text("rules4"), 6: text("rules6")}, text("neighbours")),
        pods=tuple(read_space(each, {}, "") for each in text("pods").split("@\n")[1:]),
        chains=tuple(chains),
        sysctls=dict(re.findall(r"(?m)^/proc/sys/(\S+):(\d+)$", text("sysctls"))),
        qdiscs=tuple(text("qdiscs").splitlines()),
        remotes=remotes if "fdb" in dumps.texts else None,
        subnets=_networks(text("cni")),
        bridge=next(iter(re.findall(r'"bridge" *: *"(\w[\w.-]*)"', text("cni"))), "cni0" if text("cni") else ""),
        boot=tuple(text("boot").splitlines()),
        gaps=tuple(gaps),
        login=dumps.login,
        agents=frozenset(re.findall(r"/comm:(\S+)", text("agents"))),
        virtual_servers=read_ipvs(text("ipvs")) if "ipvs" in dumps.texts else None,
    )


def _read_rules(dumps: Dumps) -> tuple[list[Chain], list[str]]:
    """Return the chains of all tools, and clauses that say which rules are unknown."""
    texts = dumps.texts
    listed, gaps = read_nftables(texts.get("nft_json", ""), texts.get("nft_text", ""))
    twins = {each.key[1:]: each for each in listed}
    saved: dict[str, list[Chain]] = {"nft": [], "legacy": []}
    for back_end, tool in (name.split(".", 1) for name in texts if "." in name):
        text = texts[f"{back_end}.{tool}"]
        chains = list(read_iptables(tool, text, texts.get("ipsets")))
        if back_end == "nft":
            chains, unknown = completed(tool, text, chains, twins)
            gaps += unknown
        saved[back_end] += chains
    translated = {each.key[1:] for each in saved["nft"]}
    chains = [*saved["nft"], *saved["legacy"], *(each for key, each in twins.items() if key not in translated)]
    tools = [name.rpartition(".")[2].removesuffix("_json") for name in dumps.failed if re.search(r"\.|json", name)]
    gaps += [f"the rules of {tool} could not be listed" for tool in tools]
    if not any(name.startswith(("nft", "legacy")) for name in texts):
        gaps.append("neither iptables nor nft has listed any rules")
    elif "kube-proxy" in texts.get("agents", "") and "nft_json" not in (*texts, *dumps.failed):
        is_seen = any(each.name in ("KUBE-SERVICES", "KUBE-FORWARD", "KUBE-PROXY-CANARY") for each in chains)
        if not is_seen:
            gaps.append("kube-proxy may use nftables, and the program nft is missing")
    return chains, gaps
