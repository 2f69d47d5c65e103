"""The subcommands: one for each playbook."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import call

__all__ = ["COLLECTION", "COMMANDS", "Command", "UsageError", "named", "overview"]

COLLECTION = Path(call.__file__).parents[3]  # the collection that this command was installed with


class UsageError(Exception):
    """The command cannot do what was asked. The message says what to do instead."""


class Command(NamedTuple):
    """A playbook, as the command offers it."""

    playbook: str
    summary: str
    # Whether the command shows its plan and asks first, on a terminal.
    repairs: bool = False
    # The variable that --output sets.
    output: str = ""

    @property
    def name(self) -> str:
        """Return the subcommand that the operator types."""
        return call.subcommand(self.playbook)


COMMANDS = {
    each.name: each
    for each in (
        Command("diagnose", "report what is wrong; changes nothing"),
        Command("recover-power-loss", "repair everything, then verify the result", True),
        Command("check-reboot", "say what would not come back after a reboot"),
        Command("repair-reboot", "the same as check-reboot --repair", True),
        Command("repair-host", "repair full disks, swap, services, IP forwarding", True),
        Command("free-disk-space", "the same as repair-host", True),
        Command("renew-certificates", "renew certificates that have expired or soon will", True),
        Command("repair-kubelet", "repair kubelets and static pod manifests", True),
        Command("repair-etcd-member", "repair lost, removed or stuck etcd members", True),
        Command("restore-etcd", "restore a snapshot of etcd", True),
        Command("backup", "make an encrypted backup, and prove it"),
        Command("list-backups", "list the backups"),
        Command("verify-backup", "read a backup, and repeat its test restore"),
        Command("restore-cluster", "restore a lost control plane from a backup", True),
        Command("shutdown", "stop the cluster in order, and switch it off"),
        Command("sync-encryption-config", "repair encryption at rest", True),
        Command("repair-access", "repair default roles and bindings, and webhooks", True),
        Command("recreate-rbac", "the same as repair-access", True),
        Command("fix-apiserver-probes", "repair failing probes of the API servers", True),
        Command("runs", "list the runs that changed the nodes"),
        Command("rollback", "undo what can be undone of a run", True),
        Command("certificate-report", "list every certificate by expiry date"),
        Command("schedule-renewal", "install a weekly renewal on a control machine"),
        Command("make-inventory", "write an inventory, and a place for the settings", output="kuberevive_inventory"),
        Command(
            "fetch-kubeconfig", "copy an administrator's kubeconfig to this machine", output="kuberevive_kubeconfig"
        ),
        Command("evidence", "collect logs and facts in one archive"),
        Command("plan", "only the first part of a repair: problems and plan"),
        Command("verify", "only the last part of a repair: wait and verify"),
    )
}


def named(word: str) -> Command:
    """Look up a command by its name or any name of its playbook, which reports and runbooks use."""
    name = word.removeprefix("kuberevive.cluster.").removeprefix("playbooks/").removesuffix(".yml")
    name = call.subcommand(name.replace("_", "-"))
    if name not in COMMANDS:
        # Not earlier, so that the help need not wait for its imports.
        from ansible_collections.kuberevive.cluster.plugins.plugin_utils._typed import values  # noqa: PLC0415

        meant = "" if name.startswith("-") else values.nearest(name, COMMANDS, 0.6)
        advice = f"did you mean {meant}?" if meant else "the command comes first; kuberevive --help lists them"
        raise UsageError(f"{word!r} is not a command: {advice}")
    return COMMANDS[name]


def overview() -> str:
    """Return the text of kuberevive --help."""
    listed = "\n".join(f"  {name:24}{each.summary}" for name, each in COMMANDS.items())
    return f"""usage: kuberevive COMMAND [USER@]ADDRESS[:PORT] [OPTION ...]
       kuberevive COMMAND -i INVENTORY [OPTION ...]

Diagnoses and repairs a self-managed Kubernetes cluster over SSH. The address of
one control plane node is enough: the other nodes are found from there.

  kuberevive diagnose root@192.0.2.11
  kuberevive recover -i hosts.ini --check
  kuberevive diagnose --example        (a recording; needs no cluster)

To write down a cluster's nodes and settings once:

  kuberevive make-inventory root@192.0.2.11 -o prod/
  cd prod && kuberevive diagnose

commands:
{listed}

kuberevive COMMAND --help lists the options, kuberevive --version the versions,
and kuberevive --schema prints the JSON Schema of report.json.
Exit code 0: healthy, or done. 2: not healthy, not known to be, or wrong input."""
