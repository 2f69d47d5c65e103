"""Parses the output of a repair script."""

from __future__ import annotations

__all__ = ["Answer"]


class Answer:
    """The output of a repair script."""

    def __init__(self, rc: int, stdout: str, stderr: str) -> None:
        self.rc = rc
        self.lines: list[str] = []
        # Those of the lines that tell of a change which the next boot may take back.
        self.passing: list[str] = []
        # Those that tell of work which is left for the operator.
        self.to_do: list[str] = []
        self.values: dict[str, str] = {}
        self.changed = False
        self.done = False
        self.backup = ""
        self.diff: list[str] = []
        self.failure = ""
        self.late = ""
        self.refused: tuple[str, str] | None = None
        self._errors = [line for line in stderr.splitlines() if line.strip() and line.rstrip() != "@end"]
        self.rest: list[str] = list(self._errors)
        for line in stdout.splitlines():
            self._take(line.rstrip("\r"))

    @property
    def why(self) -> str:
        """Return why the script failed, leaving out the etcd records that encryption_scan.sh prints."""
        if self.refused:
            return self.refused[1]
        output = [line for line in self.rest if not line.startswith("r ")]
        return self.failure or " / ".join(output[-3:]) or f"the answer was incomplete (rc {self.rc})"

    @property
    def unfinished(self) -> str:
        """Return why the script has not run to its end, without quoting its data, or "" if it has.

        What an unfinished answer lacks proves nothing.
        """
        if self.late:
            return self.late
        if self.done:
            return ""
        reason = self.refused[1] if self.refused else self.failure
        return reason or " / ".join(self._errors[-3:]) or f"the answer was incomplete (rc {self.rc})"

    def _take(self, line: str) -> None:
        """Parse one line of the script's output into this answer."""
        word, __, text = line.partition(" ")
        if word == "@changed":
            self.changed = True
        elif word == "@did":
            self.lines.append(text)
        elif word in ("@passing", "@to_do"):
            self.lines.append(text)
            (self.passing if word == "@passing" else self.to_do).append(text)
        elif word == "@backup":
            self.backup = text
        elif word == "@diff":
            self.diff.append(text)
        elif word == "@failed":
            self.failure = text
        elif word == "@late":
            self.late = text
        elif word == "@rc":
            self.rc = int(text)
        elif word == "@refused":
            code, __, reason = text.partition(" ")
            self.refused = (code, reason)
        elif word == "@value":
            key, __, value = text.partition(" ")
            self.values[key] = value
        elif word == "@done":
            self.done = True
        elif line.strip() and word != "@end":
            self.rest.append(line)
