"""Captured nodes as they would have answered had a tool been missing there.

tests/unit/plugins/inspection/test_probe_without.py holds it against what the probe's own sh says with and without each.
"""

from __future__ import annotations

import base64
import gzip
import re
from collections.abc import Callable
from dataclasses import dataclass

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster
from builders.captured import answers
from builders.wire import observe

__all__ = ["TOOLS", "altered", "without"]

_TOOLS = re.compile(r"^host\|val\ttools\t.*$", re.MULTILINE)
# Nobody has asked etcd, so its log is sent; what it says there while it is well.
_ETCD_LOG = """\
{"level":"info","ts":"2026-11-21T14:06:26.000Z","msg":"ready to serve client requests"}
{"level":"info","ts":"2026-11-21T14:06:27.000Z","msg":"serving client traffic securely"}
"""


@dataclass(frozen=True)
class Missing:
    """What an answer lacks without the tool, and what it says instead."""

    gone: tuple[str, ...] = ()  # patterns of whole lines
    instead: Callable[[str], str] = lambda text: text


def without(tool: str, profile: str, situation: str, *hosts: str) -> Cluster:
    """That situation with the tool missing on these hosts; none named: on every node."""
    nodes = []
    for name, groups, moment, text in answers(profile, situation):
        output = altered(tool, text) if not hosts or name in hosts else text
        nodes.append(observe(name, groups, output, LAYERS, moment, moment))
    return Cluster(tuple(nodes), moment)


def altered(tool: str, text: str) -> str:
    """One node's answer without the tool."""
    missing = TOOLS[tool]
    lines = [line for line in text.split("\n") if not any(re.match(gone, line) for gone in missing.gone)]
    kept = _TOOLS.sub(lambda m: m[0].replace(f" {tool} ", " ").replace(f"\t{tool} ", "\t"), "\n".join(lines))
    return missing.instead(kept)


def _out(name: str, text: str, rc: int = 0) -> str:
    output = base64.b64encode(f"{text}@rc={rc}".encode()).decode()
    return f"out\t{name}\t{output}"


def _uncurled(text: str) -> str:
    text = text.replace("apiserver|val\ttool\tcurl", "apiserver|val\ttool\tnone")
    text = text.replace("controllers|end=", "controllers|val\tapi\tno_tool\ncontrollers|end=")
    if "rbac|val\tmodes" not in text:  # no master
        return text
    logs = ["val\tlog_file_0\t/var/log/pods/kube-system_etcd/etcd/0.log", "val\tlog_mtime_0\t1795269987"]
    if "etcd|val\tunit" in text:
        logs = []
        tail = _out("etcd.tail", _ETCD_LOG)
    else:
        tail = _out("log_0", _ETCD_LOG)
    if "etcd|val\tendpoint" in text:
        listens = "val\tlistening\tyes"
        logs += ["val\tending_at\t1795269990", _out("paths", "1795269987 drwxr-xr-x /\n")]
        text = text.replace("etcd|end=", "".join(f"etcd|{line}\n" for line in (listens, *logs, tail)) + "etcd|end=")
    return text.replace("rbac|end=", "rbac|val\tapi\tno_tool\nrbac|end=")


def _unopened(text: str) -> str:
    """Of a key only whether it lies there in the moment of its certificate."""
    text = re.sub(r"^pki\|val\tpub\t([^|]*)\|.*$", "pki|key\t\\1\tno_openssl\t", text, flags=re.MULTILINE)
    text = re.sub(
        r"^(kubelet|pki)\|key\t(\S+)\t(ok|unparsable)\t.*$", "\\1|key\t\\2\tno_openssl\t", text, flags=re.MULTILINE
    )
    return text.replace("pki|val\tconf_dir", "pki|val\topenssl\tno\npki|val\tconf_dir", 1)


def _unmanaged(text: str) -> str:
    output = "timeout: failed to run command 'systemctl': No such file or directory\n"
    text = re.sub(
        r"^(\w+)\|out\t(\S+\.unit_state)\t.*$",
        lambda m: f"{m[1]}|{_out(m[2], output, 127)}",
        text,
        flags=re.MULTILINE,
    )
    return text


def _unlogged(text: str) -> str:
    """journalctl is asked for units only; where it is missing nothing is said."""
    units = re.findall(r"^(\w+)\|val\t(\S+)\.log\tjournalctl ", text, flags=re.MULTILINE)
    for section, name in units:
        text = re.sub(
            rf"^{section}\|out\t{re.escape(name)}\.tail\t.*$",
            f"{section}|{_out(f'{name}.tail', '')}",
            text,
            flags=re.MULTILINE,
        )
    return text


def _unpacked(text: str) -> str:
    def plain(found: re.Match[str]) -> str:
        body = base64.b64encode(gzip.decompress(base64.b64decode(found[2]))).decode()
        return f"{found[1]}\tplain\t{body}"

    return re.sub(r"^(\w+\|blob\t\S+)\tgzip\t(.*)$", plain, text, flags=re.MULTILINE)


def _nothing(tool: str) -> Callable[[str], str]:
    return lambda text: f"@kuberevive 1\n@uid 0\n@lacks {tool}\n@end\n"


TOOLS: dict[str, Missing] = {
    "curl": Missing(
        (
            r"etcd\|val\tasked_with\t",
            r"etcd\|out\t(status|members|linearizable|objects)\t",
            r"etcd\|(val\tlog_|out\tlog_|out\tetcd\.tail)",
            r"apiserver\|(out\t(health|probe_events)|val\tanonymous)\t",
            r"rbac\|(val\t(api\t(?!none)|credential|refused)|blob\t|out\t)",
            r"controllers\|(val\t(api|credential|pods_of|leases_ago)|(out|blob)\t(leases|nodes|requests|"
            r"workloads|pods|proxy))\t",
        ),
        _uncurled,
    ),
    "openssl": Missing(
        (r"pki\|out\tserved\|", r"pki\|val\t(apiserver|account)\t", r"pki\|(file|meta)\t\S*/sa\.(key|pub)\t"), _unopened
    ),
    "systemctl": Missing(
        (
            r"host\|(val\tplane_units|out\t(units|swap_units))\t",
            r"kubelet\|out\tunit\t",
            r"runtime\|(val\tactive|out\tlog)\t",
        ),
        _unmanaged,
    ),
    "ip": Missing((r"kubelet\|val\taddress\t",)),
    "timeout": Missing(),
    "journalctl": Missing((r"kubelet\|(out\t(journal|paths)|val\tending_at)\t",), _unlogged),
    "gzip": Missing((), _unpacked),
    "base64": Missing((), _nothing("base64")),
    "awk": Missing((), _nothing("awk")),
}
