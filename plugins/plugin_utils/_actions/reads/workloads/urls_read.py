"""Request the URLs that must work, from the machine that runs the playbooks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException
from urllib.error import HTTPError, URLError
from urllib.parse import urlsplit
from urllib.request import urlopen

from ...._diagnose.applications.required import required_urls
from ...._inspect.excerpt import excerpt
from ...._run.proving import LAST_PHASE
from ...._transport.waiting import scaled
from ..read import ClusterRead, Known, Reader

__all__ = ["request_all"]

_LIMIT = 10  # seconds
_AT_ONCE = 20


def request_all(urls: Sequence[str]) -> dict[str, str]:
    """Map each URL, without its query, to why it does not work, or to ""."""
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        errors = list(pool.map(_why_not, urls))
    answers: dict[str, str] = {}
    for url, error in zip(urls, errors, strict=True):
        shown = urlsplit(url)._replace(query="", fragment="").geturl()  # the query may have a token
        answers[shown] = answers.get(shown) or error
    return answers


def _why_not(url: str) -> str:
    """Return why the URL does not answer with success after its redirects, or "". The body is not read."""
    try:
        with urlopen(url, timeout=scaled(_LIMIT)):
            return ""
    except HTTPError as error:
        error.close()
        return f"it answers with HTTP {error.code}"
    except (OSError, HTTPException, ValueError) as error:
        reason = error.reason if isinstance(error, URLError) else error
        return excerpt(str(reason).partition("?")[0] or type(reason).__name__, 200)


def _due(known: Known) -> Iterator[str]:
    scope = known.scope
    is_wanted = scope.is_shown or (scope.purpose == "nothing" and list(scope.phases) == [LAST_PHASE])
    if is_wanted and not known.observed.asks_next_boot:
        yield from required_urls(scope.settings)


def _read(__: Reader, known: Known, urls: Sequence[str]) -> dict[str, str]:
    return request_all(urls)


ClusterRead("urls", 34, "the required URLs", _due, _read, is_kept=False).register()
