"""A Work that runs the scripts of a backup on this machine, with their watchdog, below a directory of the test."""

from __future__ import annotations

import subprocess
from contextlib import suppress
from types import SimpleNamespace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments, joined
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from builders.confined import confined

__all__ = ["BackupNode"]

# The shell reads no further than the first line, as over SSH.
_READER = 'IFS= read -r text && eval "$(printf %b "$text")"'


class BackupNode:
    """before: sh that precedes each script. edits: texts to replace in them. The node's places lie below root/vault."""

    def __init__(self, root, before="", run="run1", shell=("sh",), edits=None):
        self.root, self.shell, self.store = root, shell, SimpleNamespace(run_id=run, node=lambda name: None)
        self.edits = {"kr_step() {": f"kr_step() {{\n{before}", **(edits or {})}

    def here(self, path):
        return self.root / confined(path, self.root)

    def pipe(self, script, args, limit=0, at="", feed=()):
        limits = f"KR_FACTOR=1 KR_LIMIT={limit or 600} KR_GRACE=10 KR_HUNG=180"
        text = joined(script, [f"KR_RUN={self.store.run_id} KR_STEP=backup@m1 {limits}", *assignments(args)])
        for old, new in self.edits.items():
            text = text.replace(old, new)
        text = confined(text, self.root)
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
        with subprocess.Popen([*self.shell, "-c", _READER], bufsize=0, **pipes) as node:
            with suppress(BrokenPipeError):
                node.stdin.write(text.replace("\\", "\\\\").replace("\n", "\\n").encode() + b"\n")
                for data in feed:
                    node.stdin.write(data)
            output = node.communicate()[0]
        return Answer(node.returncode, output.decode(), "")

    def streams(self, at):
        return True

    def say(self, layer, text):
        pass

    def after_fork(self):
        pass

    def leave(self):
        pass
