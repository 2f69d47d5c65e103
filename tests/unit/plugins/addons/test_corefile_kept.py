"""A correction of the Corefile changes the bad word, and never drops a zone, a record or an acl."""

import random

import pytest
from test_faults import PARSING, USUAL, World

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons import corefile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.corefile_errors import corrected
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.faults import edits_for

HOSTS = "    hosts {\n       10.1.0.7 git git.corp.example\n       fallthrough\n    }\n"
ACL = "    acl {\n       allow net 10.0.0.0/8\n       block\n    }\n"
ZONE = "corp.example:53 {\n    forward . 10.1.0.53\n}\n"
SITE = (
    USUAL.replace("    errors\n", f"    errors\n{HOSTS}{ACL}").replace("/etc/resolv.conf", "10.0.0.2 10.0.0.3") + ZONE
)
NO_ADDRESS = 'plugin/forward: not an IP address or file: "{}"'.format


def line_of(text, word):
    return next(number for number, line in enumerate(text.split("\n"), 1) if word in line)


def unknown(word, what="Unknown directive", plugin=""):
    return lambda text: plugin + PARSING(line_of(text, word), f"{what} '{word}'")


def correction(text, said, applied=""):
    world = World(text).crashes(said(text) if callable(said) else said)
    world.map["metadata"]["annotations"] = {
        "kubectl.kubernetes.io/last-applied-configuration": {"data": {"Corefile": applied}}
    }
    edits = edits_for(found := world.diagnosed(), world.cluster)
    assert "of Corefile" in found.summary
    return edits[0].fields[0].new if edits else None


@pytest.mark.parametrize("applied", ["", USUAL], ids=["never applied", "applied before the site's edits"])
@pytest.mark.parametrize(
    ("old", "new", "said", "right"),
    [
        ("}\ncorp", "corp", unknown("corp.example:53"), None),
        ("53\n}\n", "53\n", PARSING(28, "Unexpected EOF"), None),
        ("}\ncorp", "}\n}\ncorp", PARSING(27, "Unexpected '}' because no matching opening brace"), None),
        ("example:53 {", "example:53", PARSING(29, "Unexpected '}' because no matching opening brace"), None),
        ("example:53 {", "example:53{", PARSING(29, "Unexpected '}' because no matching opening brace"), None),
        ("block\n    }\n", "block\n", PARSING(28, "Unexpected EOF"), None),
        ("10.0.0.3", "10.0.0.3x", NO_ADDRESS("10.0.0.3x"), SITE.replace(" 10.0.0.3", "")),
        ("10.0.0.2", "10.0.0.2,", NO_ADDRESS("10.0.0.2,"), None),
        ("10.0.0.2", "127.0.0.1", "plugin/loop: Loop (127.0.0.1:5 -> :53)", SITE.replace(" 10.0.0.2", "")),
        ("10.0.0.2 10.0.0.3", "10.0.0.3x", NO_ADDRESS("10.0.0.3x"), None),
        ("10.1.0.53", "10.1.0.533", NO_ADDRESS("10.1.0.533"), None),
        ("10.1.0.53", "/etc/corp.conf", NO_ADDRESS("/etc/corp.conf"), None),
        ("hosts", "hsots", unknown("hsots"), None),
        ("hosts", "records", unknown("records"), None),
        (
            "example\n       fallthrough",
            "example\n       falthrough",
            unknown("falthrough", "unknown property"),
            SITE.replace("example\n       fallthrough", "example"),
        ),
        ("acl", "acll", unknown("acll"), None),
        ("acl", "firewall query", unknown("firewall"), None),
        ("block", "refuse", unknown("refuse", "unexpected token"), None),
        ("0/8", "0/33", 'plugin/acl: illegal CIDR notation "10.0.0.0/33"', None),
        ("    loop\n", "    loop\n    alternate NXDOMAIN . 10.2.0.1\n", unknown("alternate"), None),
        ("    loop\n", "    loop\n    oops\n", unknown("oops"), SITE),
        ("insecure", "insecuer", "plugin/kubernetes: " + PARSING(16, "wrong value for pods: insecuer, must be"), None),
    ],
)
def test_only_the_bad_word_of_a_corefile_changes(old, new, said, right, applied):
    found = correction(SITE.replace(old, new), said, applied)
    if applied and new in ("10.0.0.3x", "10.0.0.2 10.0.0.3") and right is None:
        right = SITE.replace("10.0.0.2 10.0.0.3", "/etc/resolv.conf")  # that line has worked as it was applied
    if applied and new == "insecuer":
        right = SITE
    assert found == right


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("10.1.0.53", "10.1.0.533", NO_ADDRESS("10.1.0.533")),
        ("hosts", "hsots", unknown("hsots")),
        ("}\ncorp", "corp", unknown("corp.example:53")),
        ("53\n}\n", "53\n", PARSING(28, "Unexpected EOF")),
        ("example:53 {", "example:53{", PARSING(29, "Unexpected '}' because no matching opening brace")),
    ],
)
def test_the_line_that_was_applied_comes_back(old, new, said):
    assert correction(SITE.replace(old, new), said, SITE) == SITE


@pytest.mark.parametrize(
    ("old", "new", "right"),
    [
        ("       fallthrough\n    }\n    acl", "    }\n    acl", SITE),
        (HOSTS, "    hosts /etc/own\n", SITE.replace(HOSTS, "    hosts /etc/own {\n       fallthrough\n    }\n")),
        (HOSTS, "", None),
        (HOSTS, "    rewrite name regex .* git.corp.example\n", None),
        (HOSTS, '    template IN A {\n       answer "{{ .Name }} 60 IN A 10.1.0.7"\n    }\n', None),
    ],
)
def test_a_plugin_that_may_keep_names_from_being_answered_stays(old, new, right):
    world = World(SITE.replace(old, new))
    world.dns = "error"
    found = world.diagnosed()
    assert "can keep names of cluster.local from being answered" in found.summary
    assert next((each.fields[0].new for each in edits_for(found, world.cluster)), None) == right


@pytest.mark.parametrize(
    "text",
    [
        SITE.replace("corp.example:53", "local:53"),
        SITE.replace("corp.example:53", "corp.example cluster.local"),
        SITE.replace(".:53", "shop.example:53 bank.example:53"),
    ],
)
def test_a_zone_stays_when_the_cluster_gets_its_names_back(text):
    new = corefile.unserved(text, "cluster.local", [53]).corrected
    assert set(text.split()) <= set(new.split())
    assert corefile.unserved(new, "cluster.local", [53]) is None


def test_no_slip_in_any_line_loses_anything_else():
    chance, lines, repaired = random.Random(1), SITE.split("\n")[:-1], 0
    for __ in range(400):
        at = chance.randrange(len(lines))
        word = chance.choice(lines[at].split())
        cut = chance.randrange(len(word))
        wrong = chance.choice((word[:cut] + word[cut + 1 :], f"{word}x", f"{word},", ""))
        text = corefile.replaced(SITE, at, at + 1, lines[at].replace(word, wrong, 1))
        new = corrected(text, at, f"unknown '{wrong}'", chance.choice(("", USUAL, SITE)))
        repaired += new == SITE
        others = {each for each in f"{HOSTS} {ACL} {ZONE} 10.0.0.2 10.0.0.3".split() if each in text.split()}
        assert not new or others - {wrong} <= set(new.split()), (text, new)
    assert repaired > 80
