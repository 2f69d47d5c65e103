"""Check what a job needs to start: clusters, playbook, SSH key, disk space. Only the state directory is created."""

from __future__ import annotations

import os
import pwd
import shutil
import stat
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from datetime import datetime, timezone
from pathlib import Path

from ansible.config.manager import ConfigManager
from cryptography.hazmat.primitives.serialization import SSHCertificate, load_ssh_public_identity

from kuberevive_run.directory import inventory_of
from kuberevive_run.jobs import NAME, Job, Settings
from kuberevive_run.outcome import BadInput, WrongUser

__all__ = ["Cluster", "check", "clusters", "has_collection"]

# Generic inventory names; such a cluster is named after the parent directory.
_PLAIN = ("hosts", "inventory")


@dataclass(frozen=True)
class Cluster:
    """One cluster of a job."""

    # names the cluster's lock, artifacts and metrics
    name: str
    inventory: Path
    # why the job cannot run on this cluster, or empty; the other clusters still run
    wrong: str = ""


def clusters(job: Job) -> tuple[Cluster, ...]:
    """Return the job's clusters, each named after its inventory's directory or file."""
    found = [_cluster(path) for path in (_directories(job.clusters_dir) if job.clusters_dir else job.inventories)]
    twice = [name for name, count in Counter(cluster.name for cluster in found).items() if count > 1]
    if twice:
        raise BadInput(
            f"job {job.name} has two inventories called {twice[0]}: rename one, because the name is that of the lock"
        )
    return tuple(found)


def check(settings: Settings, job: Job, now: float) -> None:
    """Check the inputs that all clusters of the job share; raise BadInput on the first problem."""
    _state_dir(settings)
    _playbook(settings, job)
    if settings.ansible_config and not os.access(settings.ansible_config, os.R_OK):
        raise BadInput(f"ansible_config {settings.ansible_config} cannot be read: correct the path or its mode")
    if job.ssh_key:
        _ssh_key(job.ssh_key, now)
    if job.known_hosts and not os.access(job.known_hosts, os.R_OK):
        raise BadInput(f"known_hosts {job.known_hosts} cannot be read: make it by ssh-keyscan, or correct the path")


def _directories(directory: Path) -> list[Path]:
    """List the inventory directories in clusters_dir; raise BadInput if there are none."""
    try:
        found = sorted(path for path in directory.iterdir() if os.path.isdir(path) and not path.name.startswith("."))
    except OSError as error:
        raise BadInput(
            f"clusters_dir {directory} cannot be read: {error.strerror}; correct the path or its mode"
        ) from None
    if not found:
        raise BadInput(f"clusters_dir {directory} holds no inventory directory: make one for each cluster")
    return found


def _cluster(path: Path) -> Cluster:
    """Build the Cluster for an inventory path; raise BadInput if the path gives no valid name."""
    name = path.name if os.path.isdir(path) else path.stem
    if name in _PLAIN:
        name = path.absolute().parent.name
    if not NAME.fullmatch(name):
        raise BadInput(
            f"inventory {path} would name a cluster {name!r}: use letters, digits, dots, hyphens, underscores"
        )
    inventory = Path(inventory_of(str(path)))
    return Cluster(name, inventory.absolute(), _unreadable(inventory))


def _unreadable(path: Path) -> str:
    """Return why Ansible could not read the inventory, or an empty string."""
    try:
        files = [entry for entry in path.iterdir() if not entry.name.startswith(".")] if os.path.isdir(path) else [path]
    except OSError as error:
        return f"inventory {path} cannot be read: {error.strerror}; correct its mode"
    if not files:
        return f"inventory {path} is an empty directory: put hosts.yml into it"
    for file in files:
        if not os.path.exists(file):  # Path.exists raises an error below a directory that nobody else may read
            return (
                f"inventory {file} does not exist, or is a link to what {_user(os.geteuid())} cannot read: "
                "correct the path"
            )
        if not os.access(file, os.R_OK | (os.X_OK if os.path.isdir(file) else 0)):
            return f"inventory {file} cannot be read by user {_user(os.geteuid())}: correct its owner or mode"
    return ""


def _state_dir(settings: Settings) -> None:
    """Create the state directory, and check its owner, permissions and free space."""
    directory = settings.state_dir
    try:
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as error:
        raise BadInput(f"state_dir {directory} cannot be made: {error.strerror}; make it, or name another") from None
    owner = directory.stat().st_uid
    if owner != os.geteuid():  # root could run the job, but would leave files that the owner cannot write
        raise WrongUser(f"state_dir {directory} belongs to user {_user(owner)}: run this as that user (runuser -u)")
    if not os.access(directory, os.W_OK | os.X_OK):
        raise BadInput(f"state_dir {directory} cannot be written: correct its mode (0700)")
    free = shutil.disk_usage(directory).free // 2**20
    if free < settings.min_free_mb:
        raise BadInput(
            f"state_dir {directory} has {free} MiB free, and artifacts want {settings.min_free_mb}: "
            "free some space, or set min_free_mb lower"
        )


def _user(number: int) -> str:
    """Return the user name for a UID, or the UID as text if it has no name."""
    try:
        return pwd.getpwuid(number).pw_name
    except KeyError:
        return str(number)


def _playbook(settings: Settings, job: Job) -> None:
    """Raise BadInput unless the job's playbook is a readable file or is in an installed collection."""
    if job.playbook.endswith((".yml", ".yaml")):
        if not os.access(job.playbook, os.R_OK):
            raise BadInput(f"job {job.name}: the playbook {job.playbook} cannot be read: correct the path or its mode")
        return
    namespace, __, rest = job.playbook.partition(".")
    collection, __, name = rest.partition(".")
    if not (namespace and collection and name):
        raise BadInput(
            f"job {job.name}: the playbook {job.playbook} is neither a path to a .yml file "
            "nor NAMESPACE.COLLECTION.NAME"
        )
    places = _collection_paths(settings)
    for place in places:
        folder = Path(place).expanduser() / "ansible_collections" / namespace / collection / "playbooks"
        if any((folder / f"{name}{suffix}").is_file() for suffix in (".yml", ".yaml")):
            return
    raise BadInput(
        f"job {job.name}: there is no playbook {job.playbook} below {':'.join(places)}: install the collection, "
        "or set collections_path in ansible.cfg"
    )


def has_collection(settings: Settings) -> bool:
    """Tell whether Ansible finds our collection. A job with the site's own playbook may do without."""
    places = _collection_paths(settings)
    return any(os.path.isdir(Path(place, "ansible_collections/kuberevive/cluster").expanduser()) for place in places)


def _collection_paths(settings: Settings) -> list[str]:
    """Return the directories in which Ansible searches for collections."""
    config = ConfigManager(conf_file=str(settings.ansible_config) if settings.ansible_config else None)
    paths: list[str] = config.get_config_value("COLLECTIONS_PATHS")
    scanned = sys.path if config.get_config_value("COLLECTIONS_SCAN_SYS_PATH") else []  # for pip installations
    return [*paths, *(each for each in scanned if os.path.isdir(os.path.join(each, "ansible_collections")))]


def _ssh_key(path: Path, now: float) -> None:
    """Raise BadInput unless ssh can use the private key unattended."""
    try:
        seen = path.stat()
    except OSError as error:
        raise BadInput(f"ssh_key {path} cannot be read: {error.strerror}; put the job's private key there") from None
    if not os.access(path, os.R_OK):
        raise BadInput(f"ssh_key {path} cannot be read by user {_user(os.geteuid())}: correct its owner or mode")
    others = 0o077 if seen.st_uid == os.geteuid() else 0o007
    if seen.st_mode & others:
        mode = stat.S_IMODE(seen.st_mode)
        raise BadInput(
            f"ssh_key {path} has mode {mode:04o}, so others can read it and ssh refuses it: chmod 0600 {path}"
        )
    if not _usable(path):
        raise BadInput(
            f"ssh_key {path} is no private key that works without a passphrase: nobody is there to type one, "
            "so make one for this job by ssh-keygen -N ''"
        )
    _certificate(path.with_name(path.name + "-cert.pub"), now)


def _usable(path: Path) -> bool:
    """Return whether the file is a private key that needs no passphrase."""
    argv = ["ssh-keygen", "-y", "-P", "", "-f", str(path)]
    try:
        return (
            subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, timeout=30, check=False).returncode == 0
        )
    except FileNotFoundError:
        raise BadInput("there is no ssh-keygen on this machine: install the OpenSSH client") from None


def _certificate(path: Path, now: float) -> None:
    """Raise BadInput if the key's SSH certificate has expired: ssh would offer it, and no node would accept it."""
    try:
        identity = load_ssh_public_identity(path.read_bytes())
    except (OSError, ValueError):
        return
    if isinstance(identity, SSHCertificate) and identity.valid_before < now:
        end = datetime.fromtimestamp(identity.valid_before, timezone.utc).isoformat(timespec="seconds")
        raise BadInput(f"the SSH certificate {path} ended {end}: have the key signed again")
