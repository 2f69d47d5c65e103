"""Run the site's own checks, once for each verdict."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..._inspect.site_checks.site import SiteResult
from ..site_inspection import has_site_checks, run_site_checks
from .read import ClusterRead, Known, Reader

__all__: list[str] = []


def _due(known: Known) -> Iterator[str]:
    if known.scope.is_verdict and not known.observed.asks_next_boot and has_site_checks(known.store):
        yield "all"


def _read(work: Reader, known: Known, due: Sequence[str]) -> dict[str, list[SiteResult]]:
    return run_site_checks(work, work.variables, known.observed)


ClusterRead("site_results", 130, "the results of the site's own checks", _due, _read, is_kept=False).register()
