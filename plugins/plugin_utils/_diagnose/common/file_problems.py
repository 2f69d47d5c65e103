"""How findings say what is wrong with a file."""

from __future__ import annotations

__all__ = ["FILE_PROBLEMS"]

# State of a file, a certificate or a key -> the rest of a sentence that begins with its path.
FILE_PROBLEMS = {
    "missing": "is missing",
    "dangling": "is a link to a file that does not exist",
    "empty": "is empty (0 bytes)",
    "nul": "contains only NUL bytes",
    "unreadable": "cannot be read",
    "not_a_file": "is not a file",
    "unparsable": "contains no readable certificate",
    "mismatch": "does not match the certificate",
    "torn": "is cut off in the middle of a line",
}
