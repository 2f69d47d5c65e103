"""Backups in storage with the API of S3. Credentials and region come from where boto3 always looks for them."""

from __future__ import annotations

import base64
import hashlib
import importlib
import io
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from datetime import datetime, timedelta, timezone
from typing import Any

from .errors import BackupError, NameTaken
from .streams import CHUNK, Reader, Writer

__all__ = ["Bucket"]

_PART = 16 * CHUNK  # S3 allows at most 10000 parts
_ABANDONED = timedelta(days=1)  # an upload this old was left by a killed run


class Bucket:
    """A Store in an S3 bucket."""

    def __init__(self, location: str, endpoint: str) -> None:
        self.location = location.rstrip("/")
        self._bucket, __, prefix = self.location.removeprefix("s3://").partition("/")
        self._prefix = f"{prefix}/" if prefix else ""
        try:
            boto3, config = (importlib.import_module(name) for name in ("boto3", "botocore.config"))
            errors = importlib.import_module("botocore.exceptions")
        except ImportError:
            raise BackupError(
                f"{location} needs the Python package boto3 on the control machine: pip install boto3"
            ) from None
        self._expected = (errors.BotoCoreError, errors.ClientError)
        # Many other servers than Amazon's reject its newer checksums. The archive has its own.
        plain = {"request_checksum_calculation": "when_required", "response_checksum_validation": "when_required"}
        settings = config.Config(connect_timeout=10, retries={"mode": "standard"}, **plain)
        try:
            with self._errors("reached"):
                self._client = boto3.Session().client("s3", endpoint_url=endpoint or None, config=settings)
        except ValueError:
            raise BackupError("kuberevive_backup_endpoint must be a URL, such as https://s3.example.com") from None

    def sizes(self) -> dict[str, int]:
        """Map the name of each object directly below the prefix to its size."""
        with self._errors("read"):
            paginator = self._client.get_paginator("list_objects_v2")
            pages = paginator.paginate(Bucket=self._bucket, Prefix=self._prefix, Delimiter="/")
            return {o["Key"].removeprefix(self._prefix): o["Size"] for page in pages for o in page.get("Contents", ())}

    def prepare(self) -> None:
        """Abort the uploads of killed runs, if permitted: they take space, and no object listing shows them."""
        with suppress(*self._expected):
            found = self._client.list_multipart_uploads(Bucket=self._bucket, Prefix=f"{self._prefix}kuberevive-")
            now = datetime.now(timezone.utc)
            for each in (each for each in found.get("Uploads", ()) if now - each.get("Initiated", now) > _ABANDONED):
                self._client.abort_multipart_upload(Bucket=self._bucket, Key=each["Key"], UploadId=each["UploadId"])

    @contextmanager
    def reading(self, name: str) -> Iterator[Reader]:
        """Open an object for reading."""
        with self._errors("read"), closing(self._client.get_object(**self._of(name))["Body"]) as body:
            yield io.BufferedReader(body, CHUNK)

    @contextmanager
    def writing(self, name: str, *, keep: bool = True) -> Iterator[Writer]:
        """Yield a writer for a multipart upload. The object appears only after the last part, and only with keep."""
        with self._errors("written to"):
            of = self._of(name)
            of["UploadId"] = self._client.create_multipart_upload(**of)["UploadId"]
            upload, is_complete = _Upload(self._client, of), False
            try:
                yield upload
                parts = upload.finish()
                if keep:
                    self._publish(name, {**of, "MultipartUpload": {"Parts": parts}})
                    is_complete = True
            finally:
                if not is_complete:
                    with suppress(*self._expected):
                        self._client.abort_multipart_upload(**of)

    def remove(self, name: str) -> bool:
        """Delete an object, and return False if the bucket keeps its data as an old version.

        No version is named, so Object Lock allows the request.
        """
        with self._errors("written to"):
            return not self._client.delete_object(**self._of(name)).get("DeleteMarker")

    def _publish(self, name: str, upload: dict[str, Any]) -> None:
        """Complete the upload unless the name is taken. Some servers ignore the condition, and some reject it."""
        if name in self.sizes():
            raise NameTaken(self.location, name)
        try:
            self._client.complete_multipart_upload(**upload, IfNoneMatch="*")
        except self._client.exceptions.ClientError as error:
            status = error.response["ResponseMetadata"]["HTTPStatusCode"]
            if status in (409, 412):
                raise NameTaken(self.location, name) from None
            if status not in (400, 501):
                raise
            self._client.complete_multipart_upload(**upload)

    def _of(self, name: str) -> dict[str, str]:
        """Return the arguments with which boto3 addresses the object `name`."""
        return {"Bucket": self._bucket, "Key": self._prefix + name}

    @contextmanager
    def _errors(self, how: str) -> Iterator[None]:
        """Turn a storage error in the block into a BackupError that says "could not be `how`"."""
        try:
            yield
        except self._expected as error:
            why = " ".join(str(error).split())[:300]
            raise BackupError(
                f"{self.location} could not be {how} ({why}): check the bucket, "
                "the credentials and kuberevive_backup_endpoint"
            ) from None


class _Upload:
    """Sends parts of equal size, as Cloudflare R2 demands, each with the checksum that Object Lock demands."""

    def __init__(self, client: Any, of: dict[str, str]) -> None:
        self._client, self._of = client, of
        self._waiting = bytearray()
        self._parts: list[dict[str, Any]] = []

    def write(self, data: bytes, /) -> int:
        self._waiting += data
        while len(self._waiting) >= _PART:
            self._send()
        return len(data)

    def finish(self) -> list[dict[str, Any]]:
        """Send the last part, and return the list of all parts."""
        if self._waiting or not self._parts:
            self._send()
        return self._parts

    def _send(self) -> None:
        """Upload the next part from the buffer."""
        part, self._waiting = self._waiting, self._waiting[_PART:]
        del part[_PART:]
        number = len(self._parts) + 1
        checksum = base64.b64encode(hashlib.md5(part, usedforsecurity=False).digest()).decode()
        sent = self._client.upload_part(**self._of, PartNumber=number, Body=part, ContentMD5=checksum)
        self._parts.append({"PartNumber": number, "ETag": sent["ETag"]})
