"""Each torn cut is recorded, so that a replay cannot hide its first try."""

import csv
import shutil
from pathlib import Path

from scenarios import torn_cuts
from scenarios.results import append_row


def test_each_try_of_a_cut_is_added_below_the_columns_of_the_table(tmp_path):
    table = Path(shutil.copy(torn_cuts._TABLE, tmp_path))
    tries = [
        torn_cuts.Cut("legacy", 3, 1, ("m1", "w1"), ("a.b@m1", "c.d@w1"), 2, ("fsck on m1",), result, kept, "ab")
        for result, kept in (("unexplained", None), ("healthy", True))
    ]
    for cut in tries:
        append_row(table, cut.row())
    with table.open(encoding="utf-8", newline="") as text:
        assert list(csv.DictReader(text))[-2:] == [cut.row() for cut in tries]
