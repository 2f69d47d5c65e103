#!/bin/sh
# Installs Kuberevive and Ansible into this directory, from its own files. Changes nothing outside of it.
set -eu
cd "$(dirname "$0")"
stop() { echo "Nothing was installed: $1" >&2; exit 1; }

sha256sum -c --quiet SHA256SUMS >&2 || stop "files of the bundle are damaged; copy it again"
wanted=$(cat python-version)
python=$(command -v "${PYTHON:-python$wanted}") ||
  stop "${PYTHON:-python$wanted} was not found; set PYTHON to its path, or build the bundle with another SITE_PYTHON"
found=$("$python" -c 'import sys; print("%d.%d" % sys.version_info[:2])')
[ "$found" = "$wanted" ] || stop "$python is Python $found, and the bundle was built for $wanted"

"$python" -m venv --clear --without-pip venv
set -- wheels/pip-*.whl
venv/bin/python "$1/pip" --isolated install -q --no-index --no-cache-dir --disable-pip-version-check wheels/*.whl
echo "Installed. In $PWD, write my.yml like hosts.example.yml, and run:"
echo "  venv/bin/kuberevive diagnose -i my.yml"
