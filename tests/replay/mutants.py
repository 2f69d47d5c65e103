"""Measures the replay: how many one-line faults in checks and plans it catches (docs/development/testing.md).

python tests/replay/mutants.py SEED
"""

from __future__ import annotations

import ast
import random
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
_FILES = ("plugins/plugin_utils/_diagnose/**/*_checks.py", "plugins/plugin_utils/_repair/**/*_plan.py")
_OF_EACH = 10
_OPPOSITES = {
    **{ast.And: ast.Or, ast.Or: ast.And, ast.Eq: ast.NotEq, ast.NotEq: ast.Eq, ast.In: ast.NotIn, ast.NotIn: ast.In},
    **{ast.Lt: ast.GtE, ast.GtE: ast.Lt, ast.Gt: ast.LtE, ast.LtE: ast.Gt},
}


@dataclass(frozen=True)
class Mutant:
    """A file in which one expression is replaced by a wrong one."""

    path: Path
    right: ast.expr
    wrong: ast.expr

    def __str__(self) -> str:
        return f"{self.path.name}:{self.right.lineno}: {ast.unparse(self.right)}  ->  {ast.unparse(self.wrong)}"

    def text(self, mark: Path) -> bytes:
        """Return the file with the fault. The wrong expression creates the mark when it is evaluated."""
        lines = (ROOT / self.path).read_bytes().splitlines(keepends=True)
        line = lines[self.right.lineno - 1]
        before, after = line[: self.right.col_offset], line[self.right.end_col_offset :]
        marking = f"__import__('pathlib').Path({str(mark)!r}).touch()"
        lines[self.right.lineno - 1] = before + f"({marking} or ({ast.unparse(self.wrong)}))".encode() + after
        return b"".join(lines)


def _faults(node: ast.AST) -> Iterator[tuple[ast.expr, ast.expr]]:
    """Yield the node with its fault: a branch that is never taken, `and` for `or`, or the opposite comparison."""
    if isinstance(node, ast.If) and not any(isinstance(each, ast.NamedExpr) for each in ast.walk(node.test)):
        yield node.test, ast.Constant(False)
    elif isinstance(node, ast.BoolOp):
        yield node, ast.BoolOp(_OPPOSITES[type(node.op)](), node.values)
    elif isinstance(node, ast.Compare) and len(node.ops) == 1 and type(node.ops[0]) in _OPPOSITES:
        yield node, ast.Compare(node.left, [_OPPOSITES[type(node.ops[0])]()], node.comparators)


def _mutants(pattern: str) -> Iterator[Mutant]:
    for path in sorted(ROOT.glob(pattern)):
        nodes = list(ast.walk(ast.parse(path.read_bytes())))
        in_texts = {inner for node in nodes if isinstance(node, ast.JoinedStr) for inner in ast.walk(node)}
        for node in (each for each in nodes if each not in in_texts):
            for right, wrong in _faults(node):
                if right.lineno == right.end_lineno:
                    yield Mutant(path.relative_to(ROOT), right, wrong)


def _replay(collections: Path) -> int:
    argv = [sys.executable, "-m", "pytest", "-x", "-o", f"pythonpath={collections} src lab tests", "tests/replay"]
    return subprocess.run(argv, cwd=ROOT, capture_output=True, check=False).returncode


def main(seed: int) -> None:
    """Print for each drawn fault whether the replay fails with it."""
    chance = random.Random(seed)
    drawn = [mutant for pattern in _FILES for mutant in chance.sample(list(_mutants(pattern)), _OF_EACH)]
    results: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        collections = Path(shutil.copytree(ROOT / "collections", Path(folder, "collections")))
        if _replay(collections):
            raise SystemExit("the replay fails without any fault")
        for number, mutant in enumerate(drawn):
            mark = Path(folder, f"reached-{number}")
            copy = collections / "ansible_collections/kuberevive/cluster" / mutant.path
            copy.write_bytes(mutant.text(mark))
            is_caught = _replay(collections) == 1  # any other code would mean that the tests could not run
            shutil.copy2(ROOT / mutant.path, copy)
            if is_caught:
                result = "caught"
            elif mark.exists():
                result = "missed"
            else:
                result = "not reached by any recording"
            print(f"{result}: {mutant}", flush=True)
            results[result] += 1
    print(f"Of {len(drawn)}:", ", ".join(f"{count} {result}" for result, count in sorted(results.items())))


if __name__ == "__main__":
    main(int(sys.argv[1]))
