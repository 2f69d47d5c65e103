"""Files of nodes as YAML: what a damaged or hostile one cannot do to the process that reads it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.yaml_text import first_yaml, load_yaml

DEEP = 100_000


@pytest.mark.parametrize("read", [load_yaml, first_yaml])
@pytest.mark.parametrize("text", ["{a: " * DEEP, "- " * DEEP + "x", "? " * DEEP + "x"], ids=lambda text: text[:2])
def test_a_file_that_is_nested_too_deeply_is_an_error_and_ends_no_process(
    read: Callable[[str], Any], text: str
) -> None:
    with pytest.raises((ValueError, yaml.YAMLError)):
        read(text)


def test_only_the_first_document_is_read() -> None:
    assert first_yaml("a: 1\n---\nb: [\n") == {"a": 1}
    assert first_yaml("") is None
    with pytest.raises(yaml.YAMLError):
        load_yaml("a: 1\n---\nb: 2\n")


def test_a_text_that_ansible_has_marked_as_unsafe_is_read() -> None:
    class Unsafe(str):
        """As lookups of ansible-core 2.16 return it."""

        def __str__(self) -> str:
            return self

    assert load_yaml(Unsafe("a: 1")) == first_yaml(Unsafe("a: 1")) == {"a": 1}
