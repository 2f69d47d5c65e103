"""Keeps a manifest from before an upgrade from starting an older etcd or API server on newer data."""

from __future__ import annotations

from collections.abc import Mapping

from ..._diagnose.upgrade.fitting import image_in, why_image_too_old
from ..._inspect.etcd.etcd import data_dir_of
from ..._inspect.upgrade.upgrade import parse_data_version
from ..work import StepRefused, Work

__all__ = ["need_fitting_version"]


def need_fitting_version(work: Work, path: str, text: str, origin: str, oldest: Mapping[str, str]) -> None:
    """Refuse a manifest that is older than the plan's oldest_versions, or than the database that it gives to etcd.

    Only the manifest tells where that database is, so no inspection has read it.
    """
    component, image = image_in(path, text)
    why = why_image_too_old(component, image, oldest)
    if component == "etcd" and not why:
        answer = work.pipe("data_version.sh", {"data_dir": data_dir_of(text)}, 60)
        if not answer.done:
            raise StepRefused("unknown", f"the version of the data of etcd could not be read: {answer.why}")
        why = why_image_too_old(component, image, {"etcd": parse_data_version(answer.values)})
    if why:
        advice = "use a backup from after the upgrade, or put the manifest back yourself, with the newer image"
        raise StepRefused("too_old", f"{path} cannot come from {origin}, because {why}: {advice}")
