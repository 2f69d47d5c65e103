"""The layout "site": its images, and the judge of its orders. Nothing is compiled, and only loopback is asked."""

import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from types import SimpleNamespace

import pytest
import yaml

from kr_lab import build, cli, orders, registry
from kr_lab.host import LabError
from kr_lab.layouts import site
from kr_lab.orders import Server, verdict_of
from kr_lab.recipes import RECIPES, load_recipe
from kr_lab.state import Lab

LAB = Lab("test-of-site", "v1.31", "1.31.4", "containerd", "kubectl", 7, 1, 2, layout="site")
M1, W1, W2 = LAB.nodes
FIRST, SECOND = Server(W1, "10"), Server(W2, "20")


@pytest.mark.parametrize(
    ("line", "pulled"),
    [
        ("  image: example.io/maker/speaker:v1.2", "maker/speaker:v1.2"),
        ("  - image: hub.example.io/library/busybox", "library/busybox:latest"),
        ("    value: example.io/maker/cloudnative-pg:1.0", "maker/cloudnative-pg:1.0"),
    ],
)
def test_a_makers_image_comes_from_the_labs_registry(line, pulled):
    manifest = site.with_own_registry(f"kind: Pod\n{line}\n")
    assert "example.io" not in manifest
    assert list(site.images_in(manifest)) == [f"{registry.ADDRESS}/{pulled}"]


def test_other_names_stay_as_they_are():
    manifest = "provisioner: example.io/local-path\napiVersion: example.io/v1\n  value: controller\n"
    assert site.with_own_registry(manifest) == manifest


def test_an_image_without_a_recipe_is_an_error():
    with pytest.raises(LabError, match="no recipe makes the image maker/new"):
        site.images_in(site.with_own_registry("image: example.io/maker/new:1"))


def test_the_recipes_make_each_image():
    for program, names in site._IMAGES.values():
        recipes = [load_recipe(RECIPES / name) for name in names]
        assert any(program in recipe.images or (recipe.kind == "debian" and recipe.tree_in) for recipe in recipes)


def test_the_sites_own_objects_use_only_the_labs_network():
    text = f"{site._own(LAB, 'database')}---\n{site._own(LAB, 'shop')}"
    objects = {item["kind"]: item for item in yaml.safe_load_all(text)}
    assert objects["IPAddressPool"]["spec"]["addresses"] == ["10.77.7.50/32"]
    assert text.count("image: ") + text.count("imageName: ") == text.count(registry.ADDRESS) > 0
    assert len({LAB.shop_ip, LAB.registry.ip, LAB.balancer_ip, LAB.control.ip, *(n.ip for n in LAB.nodes)}) == 7


def test_the_module_of_a_source_is_found_in_go_mod():
    operators, cilium = (load_recipe(RECIPES / name) for name in ("operators-1", "cilium-1.19.12"))
    assert [build._module_of(recipe, s) for recipe in (operators, cilium) for s in recipe.sources.values()] == [
        "github.com/cloudnative-pg/cloudnative-pg",
        "github.com/rancher/local-path-provisioner",
        "go.universe.tf/metallb",
        "github.com/cilium/cilium",
    ]
    with pytest.raises(LabError, match="lies in no module"):
        build._module_of(operators, "go.universe.tf/metallb-other/file.yaml")


def test_the_manifest_of_cloudnative_pg_has_the_version_of_its_module():
    recipe = load_recipe(RECIPES / "operators-1")
    version = recipe.sources["manifests/cloudnative-pg.yaml"].rpartition("cnpg-")[2].removesuffix(".yaml")
    assert f"cloudnative-pg/cloudnative-pg v{version} " in (recipe.folder / "go.mod").read_text()


def test_a_tree_gets_the_links_and_files_of_its_recipe(tmp_path):
    build._complete_tree(load_recipe(RECIPES / "postgresql-15"), tmp_path)
    assert "postgres:x:26:26:" in (tmp_path / "etc/passwd").read_text()
    assert str((tmp_path / "usr/bin/initdb").readlink()) == "../lib/postgresql/15/bin/initdb"


@pytest.mark.parametrize(
    ("options", "topology"),
    [("", (3, 1)), ("--workers 0", (3, 0)), ("--layout site", (1, 2)), ("--layout site --masters 3", (3, 2))],
)
def test_the_layout_chooses_the_topology_unless_an_option_does(monkeypatch, options, topology):
    made = []
    monkeypatch.setattr(cli, "up", lambda *arguments: made.append(arguments[2:4]) or LAB)
    assert cli.main(["up", *options.split()]) == 0
    assert made == [topology]


@pytest.mark.parametrize(
    ("words", "error"),
    [
        ("up --layout site --workers 1", "needs 2 workers or more"),
        ("shop --load 1", "has the layout shop"),
        ("registry off", "has no registry"),
    ],
)
def test_what_needs_the_site_says_so(monkeypatch, capsys, words, error):
    monkeypatch.setattr(cli, "load", lambda name: Lab("test-of-site", "", "", "", "", 7, 1, 2, layout="shop"))
    assert cli.main(words.split()) == 1
    assert error in capsys.readouterr().err


@pytest.mark.parametrize(
    ("failure", "primaries", "lost", "is_down"),
    [
        pytest.param("", {FIRST: ["a", "b"]}, 0, False, id="all kept"),
        pytest.param("", {FIRST: ["a", "b", "c"]}, 0, False, id="an order whose answer did not arrive"),
        pytest.param("", {FIRST: ["b"]}, 1, False, id="an older state"),
        pytest.param("refused", {FIRST: []}, 2, True, id="an empty database"),
        pytest.param("refused", {FIRST: ["a", "b"]}, 0, True, id="only the web tier is down"),
        pytest.param("refused", {}, None, True, id="no primary"),
        pytest.param("", {FIRST: None}, None, True, id="an unread primary is not called healthy"),
        pytest.param("", {FIRST: ["a"], SECOND: ["b"]}, 0, False, id="each primary has a part"),
    ],
)
def test_an_acknowledged_order_is_lost_if_no_primary_has_it(failure, primaries, lost, is_down):
    verdict = verdict_of(failure, {"a", "b"}, primaries)
    assert (verdict.lost, bool(verdict.down), verdict.is_harmed) == (lost, is_down, bool(lost))
    assert ("lost orders: unknown" in verdict.text()) == (lost is None)


@pytest.fixture
def shop(tmp_path, monkeypatch):
    """A lab whose web tier is a server on loopback. Each round of questions to its nodes takes the next of `roles`."""
    state = SimpleNamespace(stored=[], status=200, answer=None, roles=[{W1: "10=f", W2: "20=t"}], asked=0)

    class Web(BaseHTTPRequestHandler):
        def do_PUT(self):
            order = self.path.removeprefix("/orders/")
            state.stored.append(order)
            self.send_response(state.status)
            self.end_headers()
            self.wfile.write(f"{state.answer or order}\n".encode())

    def sh(lab, node, script, *arguments):
        if arguments:
            return SimpleNamespace(returncode=0, stdout="\n".join(state.stored), stderr="")
        roles = state.roles[min(state.asked // len(LAB.nodes), len(state.roles) - 1)]
        state.asked += 1
        return SimpleNamespace(stdout=roles.get(node, ""))

    with HTTPServer(("127.0.0.1", 0), Web) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        monkeypatch.setattr(orders, "_PORT", server.server_port)
        monkeypatch.setattr(orders, "_sh", sh)
        monkeypatch.setattr(orders, "each", lambda action, items: [action(item) for item in items])
        for name, value in {"shop_ip": "127.0.0.1", "gateway": "127.0.0.1", "home": tmp_path}.items():
            monkeypatch.setattr(Lab, name, value)
        monkeypatch.setattr(cli, "load", lambda name: LAB)
        yield state
        server.shutdown()


def test_the_exit_code_tells_orders_from_an_outage_from_a_loss(shop, capsys):
    assert cli.main(["shop"]) == 0
    assert "the site takes orders\nacknowledged orders: 1\nlost orders: 0\nprimary: w1\n" in capsys.readouterr().out
    shop.status = 503
    assert cli.main(["shop"]) == 2
    shop.stored.clear()
    assert cli.main(["shop"]) == 3
    assert "acknowledged orders: 1\nlost orders: 1\n" in capsys.readouterr().out


def test_another_servers_answer_is_no_receipt(shop):
    shop.answer = "It works!"
    verdict = orders.judge(LAB)
    assert (verdict.down, verdict.acknowledged) == (("127.0.0.1 answers 200: It works!",), 0)


@pytest.mark.parametrize(
    ("rounds", "seen"),
    [
        pytest.param([{W1: "10=f", W2: "20=f"}] * 2, ("w1", "w2"), id="on two nodes"),
        pytest.param([{W1: "10=f\n11=f"}] * 2, ("w1",), id="on one node"),
        pytest.param([{W1: "10=f", W2: "20=f"}, {W2: "20=f"}], (), id="a switchover between two answers"),
        pytest.param([{W1: "10=", W2: "20=f"}] * 2, (), id="one that starts"),
    ],
)
def test_two_primaries_are_remembered(shop, rounds, seen):
    shop.roles = [*rounds, {W1: "12=t", W2: "20=f"}]
    assert orders.judge(LAB).two_primaries == seen
    later = orders.judge(LAB)
    assert (later.primaries, later.two_primaries, later.is_harmed) == (("w2",), seen, bool(seen))


def test_a_load_keeps_its_receipts_and_watches_the_primaries(shop, monkeypatch):
    monkeypatch.setattr(orders, "_ORDER_PAUSE", 0.001)
    monkeypatch.setattr(orders, "_WATCH_PAUSE", 0.001)
    shop.roles = [{W1: "10=f", W2: "20=f"}]
    with orders.steady_load(LAB, 20) as load:
        wait_until(lambda: load.acknowledged >= 3 and (LAB.home / "two-primaries").exists())
        shop.status = 503
        wait_until(lambda: load.failed >= 2)
    shop.roles = [{W1: "10=f"}]
    verdict = orders.judge(LAB)
    assert (verdict.acknowledged, verdict.lost, verdict.two_primaries) == (load.acknowledged, 0, ("w1", "w2"))
    assert load.longest_gap > 0


def wait_until(is_true):
    for _ in range(2000):
        if is_true():
            return
        threading.Event().wait(0.01)
    pytest.fail("the load does not get there")
