# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists the certificates in a text."""

from __future__ import annotations

import re
from base64 import b64decode
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta, timezone
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._inspect.pki.certificates import Cert, cert_of_kubeconfig, described, fingerprints, load_pems
from ..plugin_utils._inspect.records import FileFact
from ..plugin_utils._inspect.text.manifests import first_document
from ..plugin_utils._report.calendar.calendar import days_left
from ..plugin_utils.codec import to_plain

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509

_FIELDS = ("subject", "issuer", "not_before", "not_after", "sans", "usages", "sha256")
_EMBEDDED = (("clusters", "cluster", "certificate-authority-data"), ("users", "user", "client-certificate-data"))
_UNITS = {"d": "days", "h": "hours"}


def certificates(text: Any, within: str = "") -> list[dict[str, Any]]:
    """Describe each certificate of a PEM text or a kubeconfig; with `within`, only those that expire by then."""
    now = datetime.now(timezone.utc)
    latest = now + _duration(within) if within else None
    try:
        pems = _pems(str(text))
    except (AttributeError, TypeError, ValueError):
        pems = [""]
    if not all(fingerprints(pem) for pem in pems):
        raise AnsibleFilterError(
            "there is no certificate in the text, or one that cannot be read: give PEM or a kubeconfig"
            " (what slurp returns needs b64decode first)"
        )
    return [
        _described(certificate, now)
        for pem in pems
        for certificate in load_pems(pem)
        if latest is None or certificate.not_valid_after_utc <= latest
    ]


def _duration(text: str) -> timedelta:
    found = re.fullmatch(r"(\d{1,5})([dh])", str(text))
    if not found:
        raise AnsibleFilterError("within is not a number of days or hours: write it as in 60d or 12h")
    return timedelta(**{_UNITS[found[2]]: int(found[1])})


def _pems(text: str) -> list[str]:
    """Return the text if it is PEM, else the certificates embedded in the kubeconfig. Raise ValueError for neither."""
    if "-----BEGIN CERTIFICATE-----" in text:
        return [text]
    current = cert_of_kubeconfig("", "kubeconfig", FileFact("", "ok", content=text), {})
    if current.cert_path:
        raise AnsibleFilterError(
            f"the kubeconfig's certificate is in a file of its own: give the content of {current.cert_path} instead"
        )
    config = first_document(text)
    embedded = [(each.get(kind) or {}).get(key) for named, kind, key in _EMBEDDED for each in config.get(named) or []]
    if not any(embedded) and current.state != "ok":
        raise ValueError("no kubeconfig")
    return [b64decode(text).decode(errors="replace") for text in embedded if text]


def _described(certificate: x509.Certificate, now: datetime) -> dict[str, Any]:
    values = to_plain(described(Cert("", "", "pair", "ok"), certificate))
    return {
        **{field: values[field] for field in _FIELDS},
        "days_left": days_left(certificate.not_valid_after_utc, now),
        "is_ca": _is_ca(certificate),
    }


def _is_ca(certificate: x509.Certificate) -> bool:
    try:
        return certificate.extensions.get_extension_for_class(x509.BasicConstraints).value.ca
    except (x509.ExtensionNotFound, ValueError):
        return False


class FilterModule:
    """The entry point that Ansible loads."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Map the filter's name to its function."""
        return {"certificates": certificates}
