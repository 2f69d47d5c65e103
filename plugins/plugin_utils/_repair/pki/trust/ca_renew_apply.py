"""Makes a new certificate for the key of a CA."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime

from ...._inspect.etcd.etcd_gateway import coded
from ...._inspect.pki.certificates import load_pems
from ....model import Step
from ...step_report import StepResult
from ...work import StepRefused, Work
from .ca_renew_plan import CaRenewArgs
from .shared_keys import NewFile, fetched, put

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import ec, rsa
    from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

__all__ = ["apply", "renewed"]


def apply(work: Work, step: Step[CaRenewArgs]) -> Iterator[StepResult]:
    """Renew the CA certificates on the controller, and write them to the node.

    Before 3.4, openssl on a node cannot keep the start of validity, which nodes with a slow clock need.
    """
    args = step.args
    cas, ends = step.args["cas"], datetime.fromisoformat(args["not_after"])
    keys = fetched(work, step.host, (ca["key"] for ca in cas))
    try:
        new = {ca["name"]: renewed(ca["pem"], keys[ca["key"]], ends) for ca in cas}
    except (ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm):
        raise StepRefused(
            "changed", "the key of a CA is not an RSA or ECDSA key that matches its certificate"
        ) from None
    # The CA file is written last: a later run that finds it renewed does not repeat this step.
    if args.get("mark"):
        yield work.outcome(work.pipe("mark.sh", args), step.title)
    for ca in (ca for ca in cas if ca["name"] == "ca" and not args.get("mark")):
        words = {"old": coded(ca["pem"]), "new": coded(new["ca"])}
        yield work.outcome(work.pipe("cluster_info_ca.sh", {**args, **words}), step.title)
    yield put(
        work, [NewFile(ca["path"], new[ca["name"]], ca["readers"]) for ca in cas], "renewed", step.title, always=True
    )


def renewed(pem: str, key: bytes, not_after: datetime) -> bytes:
    """Return the CA certificate in PEM with a new serial number and expiry date.

    Raises ValueError or InvalidSignature if the key does not match.
    """
    (old,), private = load_pems(pem), load_pem_private_key(key, None)
    if not isinstance(private, rsa.RSAPrivateKey | ec.EllipticCurvePrivateKey):
        raise ValueError("Kubernetes does not sign with such a key")
    builder = x509.CertificateBuilder(
        old.issuer, old.subject, private.public_key(), x509.random_serial_number(), old.not_valid_before_utc, not_after
    )
    for extension in old.extensions:
        # The authority key identifier may contain the serial number of the old certificate.
        if not isinstance(extension.value, x509.AuthorityKeyIdentifier):
            builder = builder.add_extension(extension.value, extension.critical)
    new = builder.sign(private, hashes.SHA256())
    old.verify_directly_issued_by(new)  # proves that everything the old CA signed stays valid
    return new.public_bytes(Encoding.PEM)
