#!/usr/bin/env bash
# Builds into build/dist: the collection for ansible-galaxy, the wheel, and a bundle with the wheel
# for a site without a network.
# SITE_PYTHON (3.11) and SITE_MACHINE (x86_64): what the machine has on which the bundle will be installed.
set -euo pipefail
cd "$(dirname "$0")/../.."
python=${SITE_PYTHON:-3.11} machine=${SITE_MACHINE:-$(uname -m)}
version=$(sed -n 's/^version: //p' galaxy.yml)
name=kuberevive-$version-py$python-$machine
pinned=roles/scheduled_renewal/files/requirements.txt
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
bundle=$work/$name
mkdir -p "$bundle/wheels" "$work/dist"
pip() { .venv/bin/pip --disable-pip-version-check -q "$@"; }

.venv/bin/ansible-galaxy collection build --output-path "$work/dist" </dev/null >/dev/null
pip wheel --no-deps --wheel-dir "$work/dist" .

# pip is among them, because the Python of a node often has none.
pip download --dest "$bundle/wheels" --only-binary :all: --python-version "$python" \
  --platform "manylinux2014_$machine" --platform "manylinux_2_28_$machine" -r "$pinned" pip
cp "$work"/dist/*.whl "$bundle/wheels"
cp ansible.cfg extras/dist/install.sh extras/dist/README.md "$bundle"
cp inventory/hosts.yml "$bundle/hosts.example.yml"
echo "$python" >"$bundle/python-version"
(cd "$bundle" && find . -type f -print0 | sort -z | xargs -0 sha256sum) >"$work/sums"
mv "$work/sums" "$bundle/SHA256SUMS"
tar -C "$work" --owner=0 --group=0 -czf "$work/dist/$name.tar.gz" "$name"

(cd "$work/dist" && sha256sum -- *) >"$work/sums"
mv "$work/sums" "$work/dist/SHA256SUMS"
rm -rf build/dist
mkdir -p build
mv "$work/dist" build/dist
ls -1 build/dist/*
