"""What is known of a running lab: a small JSON file beside its mounts."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass
from pathlib import Path

from kr_lab.host import RUN, LabError
from kr_lab.store import STORE

__all__ = ["Lab", "Node", "all_labs", "check_name", "load", "node_names"]

_DOMAIN = "lab.internal"
# Fields with files of their own.
_OWN = {"control_plane": "control-plane", "layout": "layout", "virtual": "virtual"}
_NAME = re.compile(r"[a-z][a-z0-9-]{0,19}")


@dataclass(frozen=True)
class Node:
    """One machine of a lab."""

    name: str
    ip: str
    role: str


def node_names(masters: int, workers: int) -> list[tuple[str, str]]:
    """Return the name and role of each node, masters first."""
    return [(f"m{n + 1}", "master") for n in range(masters)] + [(f"w{n + 1}", "worker") for n in range(workers)]


@dataclass(frozen=True)
class Lab:
    """A lab: which profile and topology it has, and where its things are."""

    name: str
    profile: str
    kubernetes: str
    runtime: str
    kubectl: str
    index: int
    masters: int
    workers: int
    # The provider that encrypts secrets at rest, or empty.
    encryption: str = ""
    # How the control plane runs: "pods" or "units".
    control_plane: str = "pods"
    # The installer that the lab imitates: see layouts/.
    layout: str = "kubeadm"
    # The names of the nodes that are virtual machines, separated by spaces.
    virtual: str = ""

    @property
    def nodes(self) -> tuple[Node, ...]:
        """Return the machines that run Kubernetes, masters first."""
        made = []
        for name, role in node_names(self.masters, self.workers):
            last = (10 if role == "master" else 20) + int(name[1:])
            made.append(Node(name, f"10.77.{self.index}.{last}", role))
        return tuple(made)

    @property
    def control_plane_nodes(self) -> tuple[Node, ...]:
        return self.nodes[: self.masters]

    @property
    def etcd_machines(self) -> tuple[Node, ...]:
        """Return the dedicated etcd machines, which are not Kubernetes nodes."""
        numbers = (1, 2, 3) if self.layout.startswith("etcd-") else ()
        return tuple(Node(f"e{n}", f"10.77.{self.index}.{40 + n}", "etcd") for n in numbers)

    @property
    def cluster(self) -> tuple[Node, ...]:
        """Return the nodes and the dedicated etcd machines."""
        return (*self.nodes, *self.etcd_machines)

    @property
    def control(self) -> Node:
        """Return the control machine, on which jobs run. It exists only if its disk does."""
        return Node("c1", f"10.77.{self.index}.30", "control")

    @property
    def machines(self) -> tuple[Node, ...]:
        """Return the cluster's machines, and the control machine if it exists."""
        return (*self.cluster, *((self.control,) if self.disk(self.control).exists() else ()))

    @property
    def virtual_nodes(self) -> tuple[Node, ...]:
        """Return the nodes that are virtual machines. The others are containers."""
        return tuple(node for node in self.nodes if node.name in self.virtual.split())

    @property
    def gateway(self) -> str:
        """Return the host's address on the lab's bridge."""
        return f"10.77.{self.index}.1"

    @property
    def balancer_ip(self) -> str:
        """Return the address behind the control plane endpoint."""
        return f"10.77.{self.index}.10"

    @property
    def registry(self) -> Node:
        """Return the machine of the image registry. Only the layout "site" has it."""
        return Node("registry", f"10.77.{self.index}.9", "registry")

    @property
    def shop_ip(self) -> str:
        """Return the address that MetalLB announces in the layout "site"."""
        return f"10.77.{self.index}.50"

    @property
    def endpoint(self) -> str:
        """Return the host name in kubeadm's controlPlaneEndpoint."""
        return f"api.{_DOMAIN}"

    @property
    def home(self) -> Path:
        """Return the directory with the running lab's mounts, keys and state."""
        return RUN / "labs" / self.name

    @property
    def client(self) -> list[str]:
        """Return the administrator's kubectl command. Its cache is per lab, because the next lab reuses the address."""
        return [self.kubectl, "--kubeconfig", str(self.home / "kubeconfig"), "--cache-dir", str(self.home / "kubectl")]

    @property
    def disks(self) -> Path:
        """Return the folder of the nodes' disks in the store."""
        return STORE / "labs" / self.name

    @property
    def san(self) -> Path:
        """Return the mount point of the storage that all nodes share. Only layouts with the CSI driver have it."""
        return self.home / "san"

    @property
    def network(self) -> str:
        """Return the name of the podman network."""
        return f"kr-net{self.index}"

    def disk(self, node: Node) -> Path:
        """Return the path of the node's disk image."""
        return self.disks / f"{node.name}.ext4"

    def root(self, node: Node) -> Path:
        """Return the mount point of the node's disk on the host."""
        return self.home / "mnt" / node.name

    def mac(self, node: Node) -> str:
        """Return the hardware address of the node's link."""
        return f"02:77:00:00:{self.index:02x}:{int(node.ip.rpartition('.')[2]):02x}"

    def agent(self, node: Node) -> Path:
        """Return the socket of a virtual machine's guest agent."""
        return self.home / f"{node.name}.agent"

    def container(self, node: Node) -> str:
        """Return the name of the node's container."""
        return f"kr-{self.name}-{node.name}"

    @property
    def balancer(self) -> str:
        """Return the name of the load balancer's container."""
        return f"kr-{self.name}-lb"

    def pick(self, names: list[str] | tuple[str, ...] | None) -> tuple[Node, ...]:
        """Return the machines with these names, or the whole cluster if none is named."""
        if not names:
            return self.cluster
        known = {node.name: node for node in self.machines}
        for name in names:
            if name not in known:
                raise LabError(f"lab '{self.name}' has no node '{name}': it has {', '.join(known)}")
        return tuple(known[name] for name in dict.fromkeys(names))

    def save(self) -> None:
        """Write the state file."""
        self.home.mkdir(parents=True, exist_ok=True)
        reported = asdict(self)
        # These fields get their own files: older checkouts read every lab.json, too, and reject unknown keys.
        for field, file in _OWN.items():
            (self.home / file).write_text(reported.pop(field) + "\n", encoding="utf-8")
        (self.home / "lab.json").write_text(json.dumps(reported, indent=1) + "\n", encoding="utf-8")


def check_name(name: str) -> str:
    """Return the lab name if it can be part of container names and paths; else raise LabError."""
    if not _NAME.fullmatch(name):
        raise LabError(f"'{name}' is no lab name: small letters, digits and '-', a letter first, at most 20")
    return name


def all_labs() -> list[Lab]:
    """Load the state of every lab on this machine."""
    return [_read(path) for path in sorted((RUN / "labs").glob("*/lab.json"))]


def _read(path: Path) -> Lab:
    reported = json.loads(path.read_text(encoding="utf-8"))
    for field, file in _OWN.items():
        if path.with_name(file).exists():
            reported[field] = path.with_name(file).read_text(encoding="utf-8").strip()
    return Lab(**reported)


def load(name: str) -> Lab:
    """Return the lab of that name, or raise LabError."""
    for lab in all_labs():
        if lab.name == check_name(name):
            return lab
    names = [lab.name for lab in all_labs()]
    hint = f"there is {', '.join(names)}" if names else "none is up"
    raise LabError(f"no lab '{name}' here ({hint}): 'lab up --name {name}' makes it")
