"""Unusual and healthy: where etcd runs, and where its data lies."""

from __future__ import annotations

import re
from dataclasses import replace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node
from builders.authority import Signer
from builders.breaks import etcd_emptied
from builders.kinds import Case, kind
from builders.records import Answer, Answers, Change, cluster_of, each

__all__ = ["HELD", "REPLACED", "external_etcd", "lost", "without_etcd"]

_MANIFEST = "/etc/kubernetes/manifests/etcd.yaml"
_DISK = "/dev/vdb1          20511356 1048576  18395536       6% "
_INODES = "/dev/vdb1         1310720     120  1310600      1% "
HELD = ("etcd_hold@m2",)  # where its place must come back, or a person must make it anew
REPLACED = (*HELD, "etcd_member_replace@m2")
_LOST = ("etcd.start_unsafe", "apiserver.down")


def lost(host: str, *codes: str) -> tuple[str, ...]:
    """What is found where a member has lost its data."""
    return tuple(f"{code}@{host}" for code in (*codes, *_LOST))


def replaced(old: str, new: str) -> Change:
    """That text in the place of the other."""
    return lambda text: text.replace(old, new)


def without_etcd(answer: Answer, servers: str) -> Answer:
    """No member here: its API server asks others, with the files that its flags name."""
    reported = (
        answer.without("etcd", r"(file|out)\t", r"val\t(data|wal|member|endpoint|asked|db)")
        .with_values("etcd", manifest="")
        .without("kubelet", rf"(val\tstatic_pod|file)\t{_MANIFEST}")
        .without(
            "pki",
            r"val\tcert\tetcd-(server|peer|healthcheck-client)\|",
            r"(file|key|val\tpem)\t\S*/etcd/(server|peer|h)",
        )
        .without("pki", r"out\tserved\|etcd", r"val\tpub\t\S*/etcd/ca.key")
        .without("runtime", r"val\tprocess\tetcd ")
        .with_values("apiserver", etcd_servers=servers)
    )
    manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
    return reported.content(manifest, replaced("--etcd-servers=https://127.0.0.1:2379", f"--etcd-servers={servers}"))


def external_etcd(plain: Answers) -> Answers:
    """Etcd on machines of its own."""
    servers = ",".join(f"https://etcd{i}.example.internal:2379" for i in (1, 2, 3))
    return each(
        plain, lambda a: without_etcd(a, servers).also("pki", "key\t/etc/kubernetes/pki/etcd/ca.key\tmissing\t")
    )


@kind("external etcd")
def external(plain: Answers) -> Case:
    """On machines of its own, whose CA's key is nowhere here."""
    broken = Signer(over=lambda *whose: whose == ("m2", "kube-apiserver-etcd-client")).signed(plain)
    found = ("pki.cert_expired@m2", "pki.ca_missing@m2")
    outside = (Node("e1", ("etcd",)),)  # in the inventory, and outside --limit
    healthy, sick = (replace(cluster_of(external_etcd(answers)), unseen=outside) for answers in (plain, broken))
    return Case(healthy, sick, found)


@kind("a symlink in the place of etcd's data directory")
def symlink(plain: Answers) -> Case:
    """/var/lib/etcd -> /mnt/fast/etcd."""
    healthy = each(plain, lambda a: a.with_values("etcd", data_real="/mnt/fast/etcd/member"))

    def dangling(answer: Answer) -> Answer:
        reported = answer.with_values("etcd", data_state="missing", dangling="/var/lib/etcd -> /mnt/fast/etcd")
        return reported.without("etcd", r"val\tdata_real\t")

    broken = each(etcd_emptied(healthy, "m2"), dangling, "m2")
    return Case(cluster_of(healthy), cluster_of(broken), lost("m2", "etcd.member_data_lost"), HELD)


@kind("etcd's data directory as a mount of its own")
def own_mount(plain: Answers) -> Case:
    """A disk of its own, by /etc/fstab."""

    def mounted(answer: Answer) -> Answer:
        place = answer.value("host", "disk_paths").split().index("/var/lib/etcd") + 1
        reported = answer.also("host", "val\tmount\t/var/lib/etcd /dev/vdb1 ext4 rw")
        reported = reported.with_changed_output("host", "df", lambda t: _line(t, place, _DISK + "/var/lib/etcd"))
        return reported.with_changed_output("host", "df_inodes", lambda t: _line(t, place, _INODES + "/var/lib/etcd"))

    healthy = each(plain, mounted)
    unmounted = each(etcd_emptied(plain, "m2"), _forgotten, "m2")
    broken = tuple(b if a.name == "m2" else a for a, b in zip(etcd_emptied(healthy, "m2"), unmounted, strict=True))
    return Case(
        cluster_of(healthy), cluster_of(broken), lost("m2", "host.mount_missing", "etcd.member_data_lost"), HELD
    )


def _line(text: str, number: int, line: str) -> str:
    lines = text.splitlines()
    lines[number] = line
    return "\n".join(lines) + "\n"


def _forgotten(answer: Answer) -> Answer:
    return answer.also("host", "val\tfstab_missing\t/var/lib/etcd /dev/vdb1 ext4 needed")


@kind("--wal-dir elsewhere")
def own_wal(plain: Answers) -> Case:
    """The WAL on a faster disk, which the pod mounts as well."""

    def apart(answer: Answer) -> Answer:
        wal = "/var/lib/etcd-wal"
        reported = answer.content(_MANIFEST, _with_wal).with_values("etcd", wal_dir=wal)
        return reported.everywhere(lambda text: re.sub(r"/var/lib/etcd/member/wal/(?=\S+\.wal)", f"{wal}/", text))

    healthy = each(plain, apart)

    def walless(answer: Answer) -> Answer:
        """The database is whole, the WAL is gone with its disk."""
        db = [
            line
            for line in plain_of(answer).text.splitlines()
            if re.match(r"etcd\|(file\t\S+/db|val\tdb_meta)\t", line)
        ]
        reported = answer.with_values("etcd", member_state="ok").also(
            "etcd", *(line.removeprefix("etcd|") for line in db)
        )
        return reported.with_output(
            "etcd", "log_0", '{"level":"fatal","msg":"discovery failed","error":"wal: file not found"}\n'
        )

    def plain_of(answer: Answer) -> Answer:
        return next(a for a in healthy if a.name == answer.name)

    broken = each(etcd_emptied(healthy, "m2"), walless, "m2")
    return Case(cluster_of(healthy), cluster_of(broken), lost("m2", "etcd.member_data_lost"), HELD)


def _with_wal(manifest: str) -> str:
    reported = manifest.replace("    - --trusted-ca-file", "    - --wal-dir=/wal\n    - --trusted-ca-file")
    reported = reported.replace("    volumeMounts:\n", "    volumeMounts:\n    - mountPath: /wal\n      name: wal\n")
    return reported.replace("  volumes:\n", "  volumes:\n  - hostPath:\n      path: /var/lib/etcd-wal\n    name: wal\n")


@kind("one master")
def one_master(plain: Answers) -> Case:
    """A master and a worker, and nobody to compare with."""
    alone = each(_only(plain, "m1", "w1"), _alone)
    broken = etcd_emptied(alone, "m1")
    found = lost("m1", "etcd.data_dir_empty", "etcd.quorum_lost")
    return Case(cluster_of(alone), cluster_of(broken), found, ("etcd_hold@m1",))


def _only(given: Answers, *hosts: str) -> Answers:
    return tuple(a for a in given if a.name in hosts)


def _alone(answer: Answer) -> Answer:
    """It leads, and nobody tells of the others."""

    def members(text: str) -> str:
        return re.sub(r",?\{\"ID\":\"\d+\",\"name\":\"m[23]\".*?\}", "", text).replace("[,", "[")

    def leases(text: str) -> str:
        kept = [line for line in text.splitlines() if not re.match(r"kube-node-lease m[23] ", line)]
        return re.sub(r"^(kube-system kube-\S+) m[23]_", r"\1 m1_", "\n".join(kept), flags=re.MULTILINE) + "\n"

    reported = answer.with_changed_output("etcd", "members", members).with_changed_output(
        "controllers", "leases", leases
    )
    return reported.with_changed_output(
        "controllers", "nodes", lambda t: re.sub(r"^m[23] .*\n", "", t, flags=re.MULTILINE)
    )


@kind("five masters with three members of etcd")
def five_masters(plain: Answers) -> Case:
    """Two more masters, whose API servers ask the three members."""
    more = tuple(_another(next(a for a in plain if a.name == "m2"), number) for number in (4, 5))
    names = {f"m{n}": {"m2": f"m{n}", "10.77.1.12": f"10.77.1.1{n}"} for n in (4, 5)}
    healthy = each(Signer(names=names).signed((*plain[:3], *more, *plain[3:])), _of_five)
    broken = etcd_emptied(healthy, "m2")
    return Case(cluster_of(healthy), cluster_of(broken), lost("m2", "etcd.member_data_lost"), REPLACED)


def _another(m2: Answer, number: int) -> Answer:
    """A master like m2, without a member."""
    name = f"m{number}"

    def renamed(text: str) -> str:
        return re.sub(r"\bm2\b", name, text.replace("10.77.1.12", f"10.77.1.1{number}"))

    other = Answer(name, m2.groups, m2.at, m2.everywhere(renamed).text)
    other = without_etcd(other, ",".join(f"https://10.77.1.1{i}:2379" for i in (1, 2, 3)))
    for table in ("leases", "nodes"):
        other = other.with_output("controllers", table, m2.output_of("controllers", table))
    return other


def _of_five(answer: Answer) -> Answer:
    """It tells of both new ones what it tells of m2."""
    reported = answer.with_changed_output(
        "controllers", "leases", lambda t: re.sub(r"^(kube-node-lease) m2 m2 (.*)$", _thrice, t, flags=re.M)
    )
    return reported.with_changed_output(
        "controllers", "nodes", lambda t: re.sub(r"^()m2( .*)$", _thrice, t, flags=re.M)
    )


def _thrice(line: re.Match[str]) -> str:
    return "\n".join(line[0].replace("m2", name) for name in ("m2", "m4", "m5"))
