# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copies admin.conf from a control plane node to the controller, with a server URL that the controller can reach."""

from __future__ import annotations

import socket
import ssl
from datetime import datetime, timezone
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import yaml
from ansible import context
from ansible.errors import AnsibleError

from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._inspect.pki.certificates import load_pems
from ..plugin_utils._inspect.text.kubeconfig import decoded
from ..plugin_utils._repair.clients.api_access import own_url
from ..plugin_utils._repair.transfer.keyring import Keyring, KeyringError
from ..plugin_utils._report.private_file import private_file
from ..plugin_utils._run.groups import groups_of
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.rerun import another, mention, repair_command
from ..plugin_utils._run.task_results import rejection
from ..plugin_utils.codec import for_yaml
from ..plugin_utils.model import Node

_PATIENCE = 5  # seconds for one server
_TRANSFER = 60  # seconds
_CA = "certificate-authority-data"


class ActionModule(StepBase):
    """See plugins/modules/kubeconfig_fetch.py."""

    KIND = "kubeconfig_fetch"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Write the first usable admin.conf to the given path, and keep any earlier file."""
        check_options("kubeconfig_fetch", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        if not self._task.args["path"]:
            way = another(
                repair_command(context.CLIARGS), "fetch-kubeconfig", kuberevive_kubeconfig="~/.kube/production"
            )
            return rejection(f"Specify where to write the kubeconfig: {' '.join(way)}")
        path = Path(str(self._task.args["path"])).expanduser()
        names = groups_of(variables).get("masters", ())
        masters = [node for name in names if (node := self.store.node(name)) is not None and node.reachable]
        config, origin = self._read(masters)
        server, tried = _server(config, masters)
        if not server:
            raise AnsibleError(
                "No kubeconfig was written, because no API server of this cluster responds to this"
                f" machine: {'; '.join(tried)}"
            )
        for entry in config["clusters"]:
            entry["cluster"]["server"] = server
        text = yaml.safe_dump(for_yaml(config), sort_keys=False)
        if path.exists() and path.read_text(encoding="utf-8", errors="replace") == text:
            if not self._task.check_mode:
                path.chmod(0o600)
            return {"changed": False, "path": str(path), "server": server, "msg": f"{path} is up to date"}
        before = path.with_name(f"{path.name}.{self.store.run_id}") if path.exists() else None
        if not self._task.check_mode:
            _write(path, text, before)
        kept = f"; the file that was there is now {before}" if before else ""
        msg = f"{'would write' if self._task.check_mode else 'wrote'} {path} from {origin} for {server}{kept}"
        return {"changed": True, "path": str(path), "server": server, "msg": msg}

    def _read(self, masters: list[Node]) -> tuple[dict[str, Any], str]:
        """Return the first usable admin.conf and the name of its node."""
        reasons = []
        for node in masters:
            try:
                return self._fetch(node), node.name
            except (AnsibleError, KeyringError) as error:
                reasons.append(f"{node.name}: {error}")
        reason = "; ".join(reasons) or "no control plane node responds"
        raise AnsibleError(f"No kubeconfig was written, because none could be read: {reason}")

    def _fetch(self, node: Node) -> dict[str, Any]:
        """Return the node's parsed admin.conf. Raise KeyringError or AnsibleError if the file is unusable."""
        path = node.layout.admin_conf
        keyring = Keyring()
        keyring.fetch(
            node.name,
            lambda cert: self.pipe("admin_conf.sh", {"file": path, "cert": cert}, _TRANSFER, at=node.name),
            path,
        )
        try:
            config = yaml.safe_load(keyring.content(node.name, path))
        except yaml.YAMLError:  # its message would quote the file
            config = None
        clusters = config.get("clusters") if isinstance(config, dict) else None
        if not clusters or not all((each.get("cluster") or {}).get(_CA) for each in clusters):
            raise KeyringError(f"{path} has no cluster with a CA in it")
        for user in config.get("users") or ():
            for client in load_pems(decoded(str((user.get("user") or {}).get("client-certificate-data", "")))):
                if client.not_valid_after_utc <= datetime.now(timezone.utc):
                    ended = f"{client.not_valid_after_utc:%Y-%m-%d %H:%M} UTC"
                    raise KeyringError(f"its certificate expired at {ended}: run {mention('renew-certificates')} first")
        found: dict[str, Any] = config
        return found


def _server(config: dict[str, Any], masters: list[Node]) -> tuple[str, list[str]]:
    """Return the first API server URL with a valid certificate (or ""), and the errors of the URLs tried before."""
    cluster = config["clusters"][0]["cluster"]
    urls = [str(cluster.get("server", "")), *(own_url(node.apiserver) for node in masters if node.apiserver)]
    tried: list[str] = []
    for url in dict.fromkeys(url for url in urls if url.startswith("https://")):
        problem = _problem(url, decoded(cluster[_CA]))
        if not problem:
            return url, tried
        tried.append(f"{url}: {problem}")
    return "", tried


def _problem(url: str, authority: str) -> str:
    """Return the error of a verified TLS handshake with the URL, or ""."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    try:
        context = ssl.create_default_context(cadata=authority)
        # Python 3.13 requires key identifiers, which kubeadm's old CAs lack. The chain and the name are still verified.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        with socket.create_connection((host, parts.port or 443), _PATIENCE) as plain:
            context.wrap_socket(plain, server_hostname=host).close()
    except (OSError, ValueError) as error:
        return str(error)
    return ""


def _write(path: Path, text: str, before: Path | None) -> None:
    """Write the file with mode 0600, and move the old file to `before`."""
    with private_file(path) as file:
        file.write(text.encode())
        file.flush()
        if before is not None:
            path.rename(before)
