"""Strip noise from the log lines quoted in a message: times, process numbers, source locations, IDs. Pure.

report.json keeps the lines as the node wrote them.
"""

from __future__ import annotations

import re

__all__ = ["innermost", "tidy"]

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
            rf' (?!(?:PART)?UUID=)\w*(?:ID|Id)=\\*"?(?:\w+://)?{_ID}\\*"?',  # but fstab names a disk so
            rf'\({_ID}\)(?=\\*")',  # after the name of a pod
            rf' \\*"{_ID}\\*"',
        )
    )
)
# The layers between the kubelet and a container's process. Each puts its words before the error that it passes on.
_PASSED_ON = re.compile(
    r"""(?x)^(?:(?:
        (?:Error\ syncing\ pod\ .*?,\ skipping:\ )?failed\ to\ "\w+"\ for\ "[^"]*"\ with\ \w+Error:\ "?  # the kubelet
      | (?:Failed\ to\ create\ (?:pod\ )?sandbox|CreatePodSandbox\ for\ pod)[^:]*:
      | rpc\ error:\ code\ =\ \w+\ desc\ =  # gRPC
      | failed\ to\ (?:create|start)\ (?:containerd\ task|shim|sandbox)[^:]*:  # containerd
      | Error\ response\ from\ daemon:  # Docker
      | (?:OCI\ runtime|runc)\ \w+\ failed:
      | unable\ to\ retrieve\ OCI\ runtime\ error\ \([^)]*\):  # names a log that was never written
      | unable\ to\ start\ container\ process:
    )\ ?)+"""
)
# Any other clause that only says what was attempted. "|" ends a line, and no line is dropped.
_ATTEMPT = re.compile(r"(?i)(?:failed|unable|error|could not|couldn't|cannot|can't) [^|]*?: (?=[^\s|])")
_LONG = 400  # characters


def innermost(error: str) -> str:
    """Reduce a wrapped error ("failed to A: failed to B: cause") to its cause.

    Outer clauses often name the file or the plugin, so unknown ones are dropped only while the error is too long.
    """
    text = re.sub(r'(?<!\\)\\+"', '"', error).strip()
    if wrappers := _PASSED_ON.match(text):
        is_quoted = wrappers[0].count('"') % 2 == 1
        text = text[wrappers.end() :].removesuffix('"' if is_quoted else "").removesuffix(": unknown") or text
    while len(text) > _LONG and (outer := _ATTEMPT.match(text) or _PASSED_ON.match(text)):
        text = text[outer.end() :]
    return text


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
