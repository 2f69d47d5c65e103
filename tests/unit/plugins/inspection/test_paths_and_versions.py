"""The one comparison of paths, and the one reader of versions."""

from __future__ import annotations

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.paths import is_below, is_inside
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.versions import numbers_of


@pytest.mark.parametrize(
    ("path", "top", "below", "inside"),
    [
        ("/var/lib/etcd", "/var/lib", True, True),
        ("/var/lib/etcd", "/var/lib/", True, True),
        ("/var/lib/etcd", "/", True, True),
        ("/var/lib", "/var/lib", True, False),
        ("/var/library", "/var/lib", False, False),
        ("/var/lib", "", False, False),
        ("", "/", False, False),
    ],
)
def test_a_path_is_below_a_directory_by_whole_names(path, top, below, inside):
    assert (is_below(path, top), is_inside(path, top)) == (below, inside)


@pytest.mark.parametrize(
    ("text", "numbers"),
    [("3.4.23", (3, 4, 23)), ("v1.36", (1, 36)), ("v1.31.4+vendor.2", (1, 31, 4)), ("", ()), ("x.y", ()), ("7", ())],
)
def test_a_version_is_read_without_its_suffix(text, numbers):
    assert numbers_of(text) == numbers
