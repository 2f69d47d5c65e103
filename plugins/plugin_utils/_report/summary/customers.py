"""Whether customers are affected, also without an API server: the required URLs, and the nodes' containers. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..._diagnose.applications.containers import ContainerCensus, PodsOfWorkload, container_census
from ..._diagnose.common.enumerations import briefly
from ..._diagnose.common.grouping import grouped
from ...model import Cluster
from ..entries import Entry, Section
from ..node_ranges import NodeNames

__all__ = ["container_sentences", "customer_sections", "url_sentence"]

_NO_PROOF = "which does not prove that they serve"


def url_sentence(cluster: Cluster) -> str:
    """Say in a sentence how many required URLs answer, or return "" if none was asked."""
    total, failing = len(cluster.urls), sum(bool(error) for error in cluster.urls.values())
    if total <= 1:
        return f"The required URL {'fails' if failing else 'answers'}." if total else ""
    if not failing:
        return "Every required URL answers."
    if failing == total:
        return "Every required URL fails."
    return f"{failing} of {total} required URLs {'fails' if failing == 1 else 'fail'}."


def container_sentences(census: ContainerCensus, names: NodeNames) -> Iterator[str]:
    """Yield the sentences for the first lines of a report."""
    failing = [workload for workload in census.workloads if workload.down]
    where = " on the nodes that were read" if census.unread else ""
    if down := [workload.name for workload in failing if _is_down(workload)]:
        yield f"No pod runs for {briefly(down)}{where}."
    if partly := [workload.name for workload in failing if not _is_down(workload)]:
        yield f"Not every pod runs for {briefly(partly)}."
    if census.not_found:
        yield f"No pod was found for the required {briefly(census.not_found)}{where}."
    if running := _running(census):
        yield f"The containers of {briefly(running)} run, {_NO_PROOF}."
    if unknown := [workload.name for workload in census.workloads if workload.unknown and not workload.down]:
        yield f"It is unknown whether the containers of {briefly(unknown)} run."
    if not census.workloads:
        yield f"No container of an application was found{where}."
    if census.unread:
        yield f"It is unknown what runs on {names.short(census.unread)}."


def customer_sections(cluster: Cluster, names: NodeNames, most: int) -> list[Section]:
    """Return the required URLs and the containers, each with up to `most` items of a kind."""
    sections = []
    if cluster.urls:
        urls = sorted(cluster.urls.items(), key=lambda item: not item[1])
        lines = [f"{url} fails: {error}" if error else f"{url} answers" for url, error in urls]
        sections.append(Section("Required URLs:", _entries(lines, most)))
    if census := container_census(cluster):
        title = f"Containers on the nodes, because the API cannot tell ({census.why.rstrip('.')}):"
        sections.append(Section(title, list(_of_containers(census, names, most))))
    return sections


def _of_containers(census: ContainerCensus, names: NodeNames, most: int) -> Iterator[Entry]:
    troubled = [workload for workload in census.workloads if workload.down or workload.unknown]
    troubled.sort(key=lambda workload: (not _is_down(workload), not workload.down))
    yield from _entries([_line(workload, names) for workload in troubled], most)
    if census.not_found:
        yield Entry(f"required, but no pod has such a name: {_first(census.not_found, most)}")
    if running := _running(census):
        yield Entry(f"all containers run, {_NO_PROOF}: {_first(running, most)}")
    if census.ended:
        yield Entry(f"ended, and taken for tasks: {_first(census.ended, most)}")
    if not census.workloads:
        yield Entry("no container of an application was found")
    by_reason = grouped((why, host) for host, why in census.unread.items())
    yield from _entries([f"unknown on {names.short(hosts)}: {why}" for why, hosts in by_reason.items()], most)


def _is_down(workload: PodsOfWorkload) -> bool:
    return not workload.running and not workload.unknown


def _running(census: ContainerCensus) -> list[str]:
    return [workload.name for workload in census.workloads if not workload.down and not workload.unknown]


def _line(workload: PodsOfWorkload, names: NodeNames) -> str:
    """Count the workload's pods, and give the reason of those that do not run. The most frequent one stands for all."""
    total = workload.running + len(workload.down) + len(workload.unknown)
    unknown = f", {len(workload.unknown)} unknown" if workload.unknown else ""
    pods = workload.down or workload.unknown
    reason, hosts = max(grouped((pod.reason, pod.host) for pod in pods).items(), key=lambda item: len(item[1]))
    return f"{workload.name}: {workload.running} of {total} pods run{unknown}; on {names.short(hosts)}, {reason}"


def _entries(lines: Sequence[str], most: int) -> list[Entry]:
    rest = [f"and {len(lines) - most:,} more in report.json"] if len(lines) > most else []
    return [Entry(line) for line in (*lines[:most], *rest)]


def _first(names: Sequence[str], most: int) -> str:
    rest = f" and {len(names) - most:,} more" if len(names) > most else ""
    return ", ".join(names[:most]) + rest
