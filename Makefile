# make demo: the product, shown on the lab. make unit: the quick loop. make test: the whole proof.
PROFILE ?= v1.31
PYTHON ?= python3
VENV := .venv/bin
unexport PYTHONDONTWRITEBYTECODE # or each of hundreds of Python processes compiles the tests and the lab again

.PHONY: venv setup lint unit replay expected record sanity generated docs dist test test-release test-all demo bench lab-down clean

# Needs only Python.
venv: .venv/.ready

.venv/.ready: requirements.txt roles/scheduled_renewal/files/requirements.txt
	$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 11) and "Python 3.11 or newer is needed here: ansible-core 2.19 asks for it")'
	$(PYTHON) -m venv .venv
	$(VENV)/pip install -q --disable-pip-version-check -r requirements.txt
	touch $@

# Also Debian's packages for the lab and the tests, as root.
setup:
	lab/setup-host.sh --tests
	$(MAKE) --no-print-directory venv

# The linters, and the rules about the tree: its layout, its generated files and the manual.
lint: venv
	tests/lint.sh
	KUBEREVIVE_SHELLS=one $(VENV)/pytest -n 2 --dist worksteal tests/unit/tree

# The quick loop. Of the cases that run sh, it has those of the scripts with uncommitted changes.
unit: venv
	KUBEREVIVE_SHELLS=changed $(VENV)/pytest -n 2 --dist worksteal -m 'not (needs or slow or release)' \
		--ignore tests/unit/tree tests/unit

# Diagnoses the recorded facts of the scenarios, and shows each change of a finding, a plan or a screen as a diff.
replay: venv
	$(VENV)/pytest -n 2 --dist worksteal tests/replay

# Keeps what the replay gives today. Read git diff before you commit that.
expected: venv
	PYTHONPATH=collections:lab:tests $(VENV)/python -m scenarios.recording

# Breaks and diagnoses the recorded scenarios on the lab, and saves their facts again. ONLY=disk: those with this word.
record: setup
	KUBEREVIVE_SCENARIOS=record $(VENV)/pytest --capture=sys tests/scenarios/test_scenarios.py -k '$(ONLY)'

# ansible-test sanity, which is part of make test-all.
sanity: venv
	tests/sanity.sh

# Documentation and tables that follow from the code.
generated: venv
	PYTHONPATH=collections:tests $(VENV)/python tests/generated.py

# The documentation as a website, in build/site.
docs: venv
	NO_MKDOCS_2_WARNING=1 $(VENV)/mkdocs build --strict -q -f extras/site/mkdocs.yml

# The collection, the wheel, and a bundle for a site without a network, in build/dist.
dist: venv
	extras/dist/make.sh

test: setup
	tests/run.sh

# SHARD=2/4: the second quarter of the scenarios; other values: see docs/development/testing.md. What passed on the same tree is not played again.
# test-release plays each finding, repair, consent, profile, layout and kind of machine once.
test-release test-all: setup
	tests/setup-uutils.sh
	tests/setup-firewalls.sh
	lab/setup-host.sh --vm
	KUBEREVIVE_SHARD=$(SHARD) tests/run.sh --$(@:test-%=%)

demo:
	lab/setup-host.sh
	$(MAKE) --no-print-directory venv
	tests/demo.sh $(PROFILE)

bench: setup
	$(VENV)/python tests/bench/run.py

lab-down:
	lab/lab down --all

clean: lab-down
	rm -rf .venv .ansible .cache .mypy_cache .ruff_cache .pytest_cache tests/output
