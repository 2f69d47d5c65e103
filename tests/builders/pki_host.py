"""A master's directory of real certificates, and the repairs of layer pki as sh on it."""

from __future__ import annotations

import base64
import os
import shlex
import shutil
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from builders.confined import confined
from builders.sh_files import sh_text

__all__ = ["SANS", "Host", "openssl"]

SANS = "DNS:m1,DNS:extra.example,IP:10.0.0.1"


def openssl(*arguments: str, text: str = "") -> str:
    return subprocess.run(["openssl", *arguments], input=text, check=True, capture_output=True, text=True).stdout


@dataclass
class Host:
    """A master's files below a directory of its own."""

    root: Path
    shell: list[str]

    def __post_init__(self) -> None:
        self.pki = self.root / "pki"
        self.pki.mkdir()
        (self.root / "bin").mkdir()
        self.ca = self.pki / "ca.crt"
        arguments = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=kubernetes"]
        openssl("req", "-x509", *arguments, "-keyout", str(self.pki / "ca.key"), "-out", str(self.ca), "-days", "3000")

    def sign(
        self, name: str, subject: str, days: str = "-1", sans: str = "", usage: str = "serverAuth"
    ) -> tuple[Path, Path]:
        crt, key, ext = (self.pki / f"{name}.{end}" for end in ("crt", "key", "ext"))
        key.write_text(openssl("ecparam", "-genkey", "-name", "prime256v1", "-noout"))
        told = {"extendedKeyUsage": usage, "subjectAltName": sans, "basicConstraints": "CA:FALSE"}
        ext.write_text("".join(f"{name}={value}\n" for name, value in told.items() if value))
        request = openssl("req", "-new", "-key", str(key), "-subj", subject)
        signing = ["-CA", str(self.ca), "-CAkey", str(self.pki / "ca.key"), "-set_serial", "7", "-extfile", str(ext)]
        crt.write_text(openssl("x509", "-req", *signing, "-days", days, text=request))
        ext.unlink()
        return crt, key

    def kubeconfig(self, path: Path, crt: Path, key: Path, extra: str = "") -> Path:
        data, secret = (base64.b64encode(p.read_bytes()).decode() for p in (crt, key))
        path.write_text(
            f"apiVersion: v1\nkind: Config\nusers:\n{extra}- name: u\n  user:\n"
            f"    client-certificate-data: {data}\n    client-key-data: {secret}\n"
        )
        return path

    def command(self, name: str, text: str) -> None:
        """A stand-in that comes first in PATH."""
        path = self.root / "bin" / name
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def no_room_for(self, name: str) -> None:
        """That command fails for the temporary files beside what is written."""
        self.command(name, f'case "$*" in */.kuberevive.*) exit 1 ;; esac\nexec {shutil.which(name)} "$@"')

    def run(self, kind: str, **args: Any) -> subprocess.CompletedProcess[str]:
        return self.run_text(sh_text(f"{kind}.sh"), kind, **args)

    def run_text(self, text: str, kind: str = "try", **args: Any) -> subprocess.CompletedProcess[str]:
        lines = ["KR_RUN=run", f"KR_STEP={kind}@m1"]
        for name, value in args.items():
            flat = "\n".join(value) if isinstance(value, list) else str(value)
            lines.append(f"KR_ARG_{name.upper()}={shlex.quote(flat)}")
        texts = [sh_text(name) for name in ("lib.sh", "kubeconfig.sh", "x509.sh")]
        script = confined("\n".join([*lines, *texts, text, "echo @done"]), self.root)
        command = [*self.shell, "-s"]
        env = {**os.environ, "PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        return subprocess.run(command, input=script, env=env, capture_output=True, text=True, check=False)

    def defaults(self, working: str = "") -> dict[str, Any]:
        now = int(time.time())
        return {"command": "", "names": [], "days": 365, "skew": 30, "now": now, "working": working}

    def renew(self, *rows: str, **args: Any) -> subprocess.CompletedProcess[str]:
        return self.run("certs_renew", rows=list(rows), **{**self.defaults(), **args})

    def renew_working(self, *rows: str, **args: Any) -> subprocess.CompletedProcess[str]:
        """The same where processes are asked before and after; what would be waited for is asked once."""
        at_once = 'kr_wait() { shift 2; "$@" >/dev/null 2>&1; }'
        names = ("process.sh", "api.sh", "certs_health.sh", "certs_renew.sh")
        asked = {"address": "10.0.0.1", "port": 6443, "ca": self.ca, "cert": "c", "key": "k", "shown": []}
        others = {"peers": ["https://10.0.0.2:6443"], "voters": ["https://10.0.0.1:2379", "https://10.0.0.2:2379"]}
        voter = {"voter_ca": self.ca, "voter_cert": "c", "voter_key": "k"}
        text = "\n".join([at_once, *(sh_text(name) for name in names)])
        return self.run_text(
            text, "certs_renew", rows=list(rows), **{**self.defaults("yes"), **asked, **others, **voter, **args}
        )

    def answers(self, *silent: str) -> None:
        """curl: every health and every read is well, but for URLs with one of these words."""
        quiet = "".join(f"*{word}*) echo; echo @code=000; exit ;; " for word in silent)
        self.command(
            "curl", f'case "$*" in {quiet}*/readyz* | */v3/kv/range*) echo; echo @code=200 ;; *) exit 64 ;; esac'
        )

    def row(self, name: str, crt: Path, key: Path, reported: str = "|||||", days: int = 30) -> str:
        kind = "kubeconfig" if crt == key else "pair"
        return f"{name}|{kind}|{crt}|{key}|{self.ca}|{self.pki / 'ca.key'}|{reported}|{days}"
