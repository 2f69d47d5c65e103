"""A disk that was unmounted can be copied, or given to a virtual machine."""

from __future__ import annotations

import subprocess

import pytest

from kr_lab import store


@pytest.mark.needs("root", "mkfs.ext4")
def test_no_other_mount_namespace_keeps_an_unmounted_disk(tmp_path):
    image, place = tmp_path / "disk", tmp_path / "place"
    subprocess.run(["mkfs.ext4", "-q", image, "8M"], check=True, capture_output=True)
    store.attach(image, place)
    (place / "file").write_text("written last")
    other = ["unshare", "--mount", "sh", "-c", "echo; read end"]
    with subprocess.Popen(other, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        store.detach(place)
        assert b"written last" in image.read_bytes()
        assert subprocess.check_output(["losetup", "-j", image]) == b""
    assert place.is_dir()
