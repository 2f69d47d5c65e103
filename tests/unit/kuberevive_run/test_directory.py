"""Which inventory the directory of a cluster stands for."""

from __future__ import annotations

import pytest

from kuberevive_run.directory import inventory_of


@pytest.mark.parametrize(
    ("line", "inventory"),
    [
        ("inventory = hosts.yml", "/hosts.yml"),
        ("inventory = ./hosts.yml ; ours", "/hosts.yml"),
        ("inventory = .", ""),
        ("inventory = ../hosts.yml", ""),
        ("inventory = missing.yml", ""),
        ("inventory = hosts.yml,more.yml", ""),
        ("forks = 5", ""),
        ("no option", ""),
    ],
)
def test_only_one_inventory_in_the_directory_replaces_it(tmp_path, line, inventory):
    (prod := tmp_path / "prod").mkdir()
    for folder in (tmp_path, prod):
        (folder / "hosts.yml").touch()
    (prod / "ansible.cfg").write_text(f"[defaults]\n{line}\n")
    assert inventory_of(str(prod)) == f"{prod}{inventory}"
    assert inventory_of(str(prod / "hosts.yml")) == str(prod / "hosts.yml")
