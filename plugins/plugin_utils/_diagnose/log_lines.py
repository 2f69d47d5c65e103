"""Strip noise from the log lines quoted in a message: times, process numbers, source locations, IDs. Pure.

report.json keeps the lines as the node wrote them.
"""

from __future__ import annotations

import re

__all__ = ["tidy"]

_TIME = r"\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)?"
_ID = r"(?:[0-9a-f]{64}|[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})"
_STRING = r'(?:[^"\\]|\\.)*'
_DOCKER = re.compile(rf'\{{"log":"({_STRING})(?:","stream":"\w+","time":"[^"]*"\}})?')
_VALUE = rf'"{_STRING}"|\{{[^{{}}]*\}}|\[[^\[\]]*\]|[\w.+-]+'
_FIELD = re.compile(rf',"([\w.-]+)":({_VALUE})')
_ZAP = re.compile(rf'\{{"level":"\w+"((?:{_FIELD.pattern})+)\}}?')
_OF_THE_LOGGER = ("ts", "logger", "caller", "stacktrace")
_NOISE = re.compile(
    "|".join(
        (
            rf"{_TIME} std(?:out|err) [FP] ",  # a container's log file
            rf"(?:{_TIME}|[A-Z][a-z]{{2}} [ \d]\d \d\d:\d\d:\d\d) \S+ [\w.@-]+(?:\[\d+\])?: (?<!UTC: )",  # the journal
            r"\b[IWEF]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ [\w.-]+:\d+\] ",  # Kubernetes
            rf"{_TIME} [CEWNID] \| ",  # etcd up to 3.4
            rf'\btime="{_TIME}" level=\w+ (?:msg=)?',  # containerd and Docker
            r"\[ *\d+\.\d{6}\] ",  # the kernel
            r' (?:logger|reflector)="[^"]*"',
            rf"_{_ID}(?=, renewTime)",  # after the name of the holder of a lease
            rf' \w*(?:ID|Id)=\\*"?(?:\w+://)?{_ID}\\*"?',
            rf'\({_ID}\)(?=\\*")',  # after the name of a pod
            rf' \\*"{_ID}\\*"',
        )
    )
)


def tidy(text: str) -> str:
    """Reduce each log line in the text to its message."""
    text = _DOCKER.sub(lambda found: _unquoted(found[1]), text)
    return _ZAP.sub(_message, _NOISE.sub("", text))


def _unquoted(text: str) -> str:
    return re.sub(r'\\(["\\])', r"\1", text.removesuffix("\\n"))


def _message(entry: re.Match[str]) -> str:
    """Format one of etcd's JSON log lines as its message, followed by name=value fields."""
    fields = {name: value for name, value in _FIELD.findall(entry[1]) if name not in _OF_THE_LOGGER}
    message = _unquoted(fields.pop("msg", '""')[1:-1])
    return " ".join([message, *(f"{name}={value}" for name, value in fields.items())]).lstrip()
