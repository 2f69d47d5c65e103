"""A real kube-apiserver on the loopback address."""

from __future__ import annotations

import json
import secrets
import ssl
import subprocess
import time
from contextlib import closing, contextmanager, suppress
from http.client import HTTPSConnection

from kr_lab.build import ensure_program

__all__ = ["HERE", "api_server"]

HERE = "/api/v1/namespaces/default"


@contextmanager
def api_server(root, etcd, port, *more):
    """Yield a function that asks it. root has its files sa.key and conf, the encryption configuration."""
    token = secrets.token_hex()
    (root / "tokens").write_text(f"{token},admin,1,system:masters\n")
    flags = (
        f"--etcd-servers=http://127.0.0.1:{etcd._connection.port} --bind-address=127.0.0.1 --secure-port={port}"
        " --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=. --token-auth-file=tokens"
        " --service-account-issuer=test --service-account-key-file=sa.key --service-account-signing-key-file=sa.key"
        " --encryption-provider-config=conf --feature-gates=KMSv1=true --disable-admission-plugins=ServiceAccount"
        " --authorization-mode=RBAC"
    )

    def ask(path, body=None, method="POST"):
        trust = ssl.create_default_context(cafile=root / "apiserver.crt")
        with closing(HTTPSConnection("127.0.0.1", port, context=trust, timeout=60)) as connection:
            headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
            connection.request(method if body else "GET", path, body and json.dumps(body), headers)
            answer = connection.getresponse()
            text = answer.read()
        assert answer.status < 300, text
        return text if path == "/readyz" else json.loads(text)

    argv = [ensure_program("kubernetes-1.31.4", "kube-apiserver"), *flags.split(), *more]
    with (root / "log").open("w") as log, subprocess.Popen(argv, cwd=root, stderr=log, env={}) as process:
        try:
            for _ in range(600):
                assert process.poll() is None, (root / "log").read_text()[-2000:]
                with suppress(OSError, AssertionError):
                    if ask("/readyz") and ask(HERE):
                        break
                time.sleep(0.3)
            yield ask
        finally:
            process.kill()
