"""make unit runs the shell cases of a changed script, and no others."""

from pathlib import Path

import pytest
from builders.changed_sh import may_run_changed_sh
from builders.sh_files import sh_file


@pytest.mark.parametrize(
    ("changed", "is_run"),
    [
        (sh_file("rbac_absent.sh"), True),
        (sh_file("x509.sh"), True),  # rbac_absent.sh needs it
        (sh_file("lib.sh"), True),
        (sh_file("discover.sh"), True),
        (sh_file("swap_off.sh"), False),
        (Path("tests/lint.sh"), False),
        (Path("README.md"), False),
    ],
)
def test_a_test_of_one_repair(tmp_path, changed, is_run):
    test_file = tmp_path / "test_rbac_sh.py"
    test_file.write_text('host.run("rbac_absent")')
    assert may_run_changed_sh(test_file, [changed]) is is_run
    assert may_run_changed_sh(test_file, [changed, test_file])
