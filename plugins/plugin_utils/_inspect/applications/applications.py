"""The value of Cluster.applications. Times are epoch seconds, and 0 means that a time is not known."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...codec import OPTIONAL
from ..text.logs import Line

__all__ = [
    "NAMED_SERVICES",
    "STARTING",
    "Applications",
    "Attachment",
    "Boot",
    "Claim",
    "Container",
    "Ending",
    "Event",
    "Job",
    "LoadBalancer",
    "Mount",
    "NodeRuns",
    "Pod",
    "Service",
    "Volume",
    "Workload",
]

NAMED_SERVICES = "@services"  # in NodeRuns.words, in place of the name of a container
STARTING = 300  # seconds in which a CronJob creates a run, and its pod starts
_A_WHILE = 60  # seconds


@dataclass(frozen=True)
class Event:
    """A warning that Kubernetes has recorded about an object."""

    reason: str
    message: str
    last: int = 0


@dataclass(frozen=True)
class Ending:
    """How a run of a container has ended."""

    # Error, OOMKilled, Completed, Unknown, StartError
    reason: str = ""
    exit_code: int = 0
    message: str = ""
    began: int = 0
    ended: int = 0

    @property
    def has_lasted(self) -> bool:
        """Tell whether the program has run for a while."""
        return self.ended - self.began >= _A_WHILE

    @property
    def is_orderly(self) -> bool:
        """Tell whether the program has run for a while, and has then ended without an error."""
        return self.exit_code == 0 and self.has_lasted


@dataclass(frozen=True)
class Container:
    """A container of a pod, as the API has its status."""

    name: str
    # As the pod's specification names it.
    image: str
    image_id: str = ""
    is_init: bool = False
    # Also true for an init container that has completed.
    is_ready: bool = False
    restarts: int = 0
    # Since when it runs; 0 if it does not.
    running_since: int = 0
    # Why it waits, such as CrashLoopBackOff or ImagePullBackOff, and the kubelet's message.
    waits: str = ""
    message: str = ""
    # Its last run that has ended.
    ending: Ending | None = None
    # It runs after repeated crashes, but not yet for as long as its last run took. It does not count as ready then.
    is_on_probation: bool = False


@dataclass(frozen=True)
class Mount:
    """A claim or a directory of the node that a container can write to."""

    # In the container.
    path: str
    # NAMESPACE/NAME of the PersistentVolumeClaim, or else the hostPath.
    claim: str = ""
    host_path: str = ""
    sub_path: str = ""


@dataclass(frozen=True)
class Pod:
    """A pod that is not ready, or whose node does not report."""

    # NAMESPACE/NAME
    name: str
    uid: str
    # The name of the Node object; empty if the pod is not scheduled.
    node: str = ""
    # As kubectl shows it.
    status: str = ""
    phase: str = ""
    restart_policy: str = "Always"
    # Why the kubelet has rejected or evicted the pod (NodeAffinity, Evicted), or why it is not scheduled.
    reason: str = ""
    message: str = ""
    created: int = 0
    # When its kubelet has accepted it.
    accepted: int = 0
    # When its grace period ends, if it is being deleted.
    deleted: int = 0
    has_finalizers: bool = False
    # When its condition Ready last became false. A container that crashes renews this time with each start.
    unready_since: int = 0
    # The same for ContainersReady, which only the kubelet sets. It is later if the kubelet was away.
    noticed: int = 0
    # KIND/NAME of its controller; empty for a bare pod.
    owner: str = ""
    # The hash of its template.
    revision: str = ""
    # When that template was written; 0 if it may only be a restart of an older one.
    changed: int = 0
    containers: tuple[Container, ...] = ()
    # NAMESPACE/NAME of its PersistentVolumeClaims, and of the Secrets in its volumes and variables.
    claims: tuple[str, ...] = ()
    secrets: tuple[str, ...] = ()
    # The newest first. Only read if no container has an error to show.
    events: tuple[Event, ...] = ()
    mounts: tuple[Mount, ...] = field(default=(), metadata=OPTIONAL)
    # Empty for a pod in the network of its node.
    address: str = field(default="", metadata=OPTIONAL)
    # The names of its finalizers, if it is being deleted.
    finalizers: tuple[str, ...] = field(default=(), metadata=OPTIONAL)
    # It is being deleted, and its kubelet has not confirmed its end, which sets the grace period to 0.
    awaits_kubelet: bool = field(default=False, metadata=OPTIONAL)


@dataclass(frozen=True)
class Workload:
    """A Deployment, StatefulSet or DaemonSet, or any other controller but a Job, or a bare pod."""

    # Deployment | StatefulSet | DaemonSet | Pod, or the kind of another controller
    kind: str
    # NAMESPACE/NAME
    name: str
    # Pods. One on a node that does not report is not ready, whatever its status says.
    ready: int
    wanted: int
    # Whether the fields below were read. They are not if the workload runs, or if there are too many that do not.
    is_examined: bool = False
    # When somebody created it. A controller that has made it again does not count.
    created: int = 0
    # When its newest template was written; 0 if that may only be a restart.
    changed: int = 0
    # Since when a Deployment has had too few available pods, or a controller that lacks pods has not been ready.
    unavailable_since: int = 0
    # A few of its pods that are not ready.
    pods: tuple[Pod, ...] = ()
    # The nodes of all its pods that are not ready, once for each pod; "" stands for no node.
    unready_on: tuple[str, ...] = ()
    # The hash of a template -> the nodes on which a pod of that template is ready.
    ready_on: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # Why its controller creates no pod.
    events: tuple[Event, ...] = ()
    # The names of the pods that a StatefulSet with OrderedReady has not created, and the claims for the first of them.
    held_back: tuple[str, ...] = ()
    held_back_claims: tuple[str, ...] = ()
    # The controller has no pod and says that it is stopped, but nothing in its specification asks for that.
    has_stopped: bool = field(default=False, metadata=OPTIONAL)
    # The objects of the required controllers above it.
    controllers: tuple[str, ...] = field(default=(), metadata=OPTIONAL)

    @property
    def object(self) -> str:
        """Return kind/NAMESPACE/NAME, by which findings and the operator name the workload."""
        return f"{self.kind.lower()}/{self.name}"

    @property
    def runs(self) -> bool:
        """Tell whether the workload has all the ready pods that it wants."""
        return self.ready >= self.wanted


@dataclass(frozen=True)
class Job:
    """A Job that belongs to no CronJob, or a CronJob."""

    # Job | CronJob
    kind: str
    # NAMESPACE/NAME
    name: str
    created: int = 0
    # The name of the Job that has not succeeded: the Job itself, or a run of the CronJob since its last success.
    # Empty if there is none, or if that run is not kept.
    run: str = ""
    # When that run began, and when and why it has failed for good, such as BackoffLimitExceeded.
    started: int = 0
    failed: int = 0
    reason: str = ""
    # The first and the last of its pods that have not succeeded.
    pods: tuple[Pod, ...] = ()
    # Of a CronJob: the most seconds between two runs, and its last run and success. One that runs is scheduled now.
    pause: int = 0
    scheduled: int = 0
    succeeded: int = 0
    is_suspended: bool = False

    @property
    def object(self) -> str:
        """Return kind/NAMESPACE/NAME, by which findings and the operator name it."""
        return f"{self.kind.lower()}/{self.name}"

    def is_overdue(self, now: int, since: int = 0) -> bool:
        """Tell whether a CronJob should have had a run by now. The time before `since` does not count."""
        last = max(self.scheduled, self.succeeded, self.created, since)
        return bool(self.pause) and last + self.pause + STARTING < now


@dataclass(frozen=True)
class Claim:
    """A PersistentVolumeClaim."""

    phase: str
    # The name of its PersistentVolume.
    volume: str = ""
    created: int = 0
    uid: str = field(default="", metadata=OPTIONAL)


@dataclass(frozen=True)
class Volume:
    """A PersistentVolume."""

    # The name of the CSI driver, or else the kind of source, such as local or nfs.
    driver: str
    handle: str = ""
    access_modes: tuple[str, ...] = ()
    # Of a local or hostPath volume: its path, and the values of its node affinity.
    path: str = ""
    nodes: tuple[str, ...] = ()


@dataclass(frozen=True)
class Service:
    """A Service in the namespace of a workload that does not run."""

    # NAMESPACE/NAME
    name: str
    # Its cluster IP, and those of its load balancer.
    addresses: tuple[str, ...] = ()
    node_ports: tuple[int, ...] = ()
    is_headless: bool = False
    # None if it has no selector.
    has_ready_pod: bool | None = None
    # Workload.object of those that do not run and are meant to serve it.
    workloads: tuple[str, ...] = ()


@dataclass(frozen=True)
class LoadBalancer:
    """A Service of the type LoadBalancer."""

    # NAMESPACE/NAME
    name: str
    uid: str = ""
    created: int = 0
    # Its external addresses or host names; none while it is pending.
    addresses: tuple[str, ...] = ()
    # Its externalTrafficPolicy.
    policy: str = ""
    # The nodes of its ready pods. None if it has no selector, or if its pods are unread.
    ready_on: tuple[str, ...] | None = None
    # Address -> host -> what service_addresses.sh says of it there.
    answers: dict[str, dict[str, str]] = field(default_factory=dict)
    # Its warnings, the newest first. Only read if it has no address, or if one is silent.
    events: tuple[Event, ...] = ()

    @property
    def object(self) -> str:
        """Return service/NAMESPACE/NAME, by which findings name it."""
        return f"service/{self.name}"


@dataclass(frozen=True)
class Attachment:
    """A VolumeAttachment."""

    name: str
    volume: str
    node: str
    is_attached: bool
    attach_error: str = ""
    detach_error: str = ""
    created: int = 0
    deleted: int = 0


@dataclass(frozen=True)
class Boot:
    """One boot of a node."""

    began: int
    # The last sign of life that the boot before has left.
    after: int = 0


@dataclass(frozen=True)
class NodeRuns:
    """What a node knows about the past of some of its pods."""

    unread: str = ""
    # The oldest first. Without a journal on disk, only the last one is known.
    boots: tuple[Boot, ...] = ()
    # UID/CONTAINER -> the times of its last starts, the oldest first.
    starts: dict[str, tuple[int, ...]] = field(default_factory=dict)
    # UID/CONTAINER -> the end of its newest log that has a line; UID/CONTAINER/termination -> its termination message.
    # UID/@services -> the Services without a ready pod that the pod's settings name, each as NAMESPACE/NAME.
    # Only of the pods that a finding is about, and filtered by plain_text.sh.
    words: dict[str, tuple[Line, ...]] = field(default_factory=dict)
    # What the node's clock showed at the last boot. Until it was corrected, all times of the node were off as much.
    clock_at_boot: int = 0


@dataclass(frozen=True)
class Applications:
    """All workloads of the cluster: a count of those that run, and the facts of the others."""

    # Why nothing is known.
    unread: str = ""
    # The workloads that want a pod.
    total: int = 0
    # Those that do not run, and those that were asked for by name.
    workloads: tuple[Workload, ...] = ()
    # Of the pods in `workloads`, by NAMESPACE/NAME. None: the claim does not exist. A claim that is left out is unread.
    claims: dict[str, Claim | None] = field(default_factory=dict)
    # The volumes of those claims, by name, and their attachments.
    volumes: dict[str, Volume] = field(default_factory=dict)
    attachments: tuple[Attachment, ...] = ()
    # The images of those pods that a workload which runs has, too.
    images_that_run: tuple[str, ...] = ()
    # By the name of the Node object.
    nodes: dict[str, NodeRuns] = field(default_factory=dict)
    # Workload.object -> since when it has been down, if an earlier read of this run has put that down to an outage.
    down_before: dict[str, int] = field(default_factory=dict)
    # When the API servers failed, if this run has seen that and could date it, and since when it has seen one work.
    api_away: tuple[int, int] = (0, 0)
    services: tuple[Service, ...] = field(default=(), metadata=OPTIONAL)
    # The CronJobs that fail, the Jobs that an outage may have hit, and the required ones. Or why they are unknown.
    jobs: tuple[Job, ...] = field(default=(), metadata=OPTIONAL)
    jobs_unread: str = field(default="", metadata=OPTIONAL)
    # The object of a controller without a pod -> why it is unknown whether that controller works.
    unknown: dict[str, str] = field(default_factory=dict, metadata=OPTIONAL)
    # The Services of the type LoadBalancer, or why they are unknown.
    load_balancers: tuple[LoadBalancer, ...] = field(default=(), metadata=OPTIONAL)
    load_balancers_unread: str = field(default="", metadata=OPTIONAL)
    # The nodes whose label excludes them from load balancers. Only read if there is such a Service.
    excluded_nodes: tuple[str, ...] = field(default=(), metadata=OPTIONAL)
    # The addresses with which the nodes that were asked have a session of BGP; "unknown" if one could not tell.
    bgp_peers: tuple[str, ...] = field(default=(), metadata=OPTIONAL)

    @property
    def pods(self) -> list[Pod]:
        """Return all pods that were read, also those of Jobs."""
        of_workloads = [pod for workload in self.workloads for pod in workload.pods]
        return [*of_workloads, *(pod for job in self.jobs for pod in job.pods)]
