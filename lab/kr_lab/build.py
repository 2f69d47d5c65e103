"""Binaries and images of a profile, built once from Go modules and packages of Debian and conda-forge into a cache."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from kr_lab.conda import unpack
from kr_lab.host import LabError, each, remove_tree, say
from kr_lab.images import write_image
from kr_lab.recipes import RECIPES, Plan, Recipe, load_plan, load_recipe, profile_names

__all__ = ["CACHE", "CONTROL_PLANE", "Profile", "ensure_image", "ensure_profile", "ensure_program", "ensure_tree"]


def _cache() -> Path:
    own = os.environ.get("KUBEREVIVE_CACHE")
    if own:
        return Path(own)
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kuberevive"


CACHE = _cache()
CONTROL_PLANE = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")


@dataclass(frozen=True)
class Profile:
    """A profile, built: what goes on the nodes and what is loaded into their runtime."""

    name: str
    kubernetes: str
    runtime: str
    bins: dict[str, Path]
    images: tuple[Path, ...]
    key: str
    release: str
    apt: tuple[str, ...]
    layers: tuple[str, ...]
    control_plane: dict[str, Path]  # the components' own programs, which are in the images too


@dataclass(frozen=True)
class _Built:
    """A component in the cache."""

    recipe: Recipe
    place: Path

    @property
    def tree(self) -> Path:
        return self.place / "tree"

    def binary(self, name: str) -> Path | None:
        path = self.tree / self.recipe.binaries[name] if name in self.recipe.binaries else self.place / "bin" / name
        return path if path.is_file() else None


@contextmanager
def _locked(name: str) -> Iterator[None]:
    """Hold a build lock, so that a second process waits and then finds the work done."""
    folder = CACHE / "locks"
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / name).open("w") as handle:
        fcntl.flock(handle, fcntl.LOCK_EX)
        yield


def _run(recipe: Recipe, argv: Sequence[str], cwd: Path, env: Mapping[str, str] | None = None) -> str:
    try:
        done = subprocess.run(
            argv,
            cwd=cwd,
            env={**os.environ, "LC_ALL": "C", **(env or {})},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
    except FileNotFoundError as error:
        raise LabError(f"{recipe.title}: {argv[0]} is not installed here: run lab/setup-host.sh") from error
    if done.returncode != 0:
        last = "\n".join((done.stdout + done.stderr).strip().splitlines()[-20:])
        raise LabError(f"{recipe.title}: failed (rc {done.returncode}): {' '.join(argv)}\n{last}")
    return done.stdout


_GO = "go-1.26.3"  # the recipe of the compiler
_COMPILER = threading.Lock()
# The user's own Go settings must not change what is built.
_GO_ENV = {"CGO_ENABLED": "0", "GOFLAGS": "", "GOWORK": "off", "GOOS": "linux", "GOARCH": "amd64"}
_GO_ENV |= {"GOROOT": "", "GOTOOLCHAIN": "auto"}  # containerd needs a newer Go than conda-forge has: Go fetches it
_GO_ENV |= {"GOGC": "400", "GOMEMLIMIT": "3GiB"}  # by default, the compiler collects garbage for a quarter of its time


def _kubernetes_stamp(version: str) -> list[str]:
    """Return linker flags for the version symbols, without which kubeadm refuses to work."""
    major, minor = version.split(".")[:2]
    values = {
        "gitVersion": f"v{version}",
        "gitMajor": major,
        "gitMinor": minor,
        "gitTreeState": "clean",
        "gitCommit": "0" * 40,
        "buildDate": "1970-01-01T00:00:00Z",
    }
    packages = ("k8s.io/component-base/version", "k8s.io/client-go/pkg/version")
    return [f"-X {package}.{name}={value}" for package in packages for name, value in values.items()]


def _containerd_stamp(version: str) -> list[str]:
    return [f"-X github.com/containerd/containerd/v2/version.Version=v{version}"]


_STAMPS: dict[str, Callable[[str], list[str]]] = {"kubernetes": _kubernetes_stamp, "containerd": _containerd_stamp}


def _build_go(recipe: Recipe, place: Path) -> None:
    go = str(_binary([_ensure_component(load_recipe(RECIPES / _GO))], "go"))
    stamp = _STAMPS[recipe.stamp](recipe.version) if recipe.stamp else []
    static = ["-linkmode=external", "-extldflags=-static"] if recipe.cgo else []  # an image has no C library
    flags = ["-trimpath", "-buildvcs=false", "-mod=readonly", "-ldflags", " ".join(["-s", "-w", *static, *stamp])]
    if recipe.tags:
        flags += ["-tags", ",".join(recipe.tags)]
    env = {**_GO_ENV, "CGO_ENABLED": str(int(recipe.cgo)), "CC": "gcc"}
    # One build takes all cores and much memory, and the next one reuses its packages.
    with _COMPILER:
        for number, (binary, package) in enumerate(recipe.packages.items(), 1):
            say(f"building {recipe.title} {binary} ({number}/{len(recipe.packages)}) …")
            _run(recipe, [go, "build", *flags, "-o", str(place / "bin" / binary), package], recipe.folder, env)
    for target, source in recipe.sources.items():
        module = _module_of(recipe, source)
        home = _run(recipe, [go, "list", "-m", "-f", "{{.Dir}}", module], recipe.folder, env).strip()
        origin, copy = Path(home, source.removeprefix(f"{module}/")), place / "tree" / target
        copy.parent.mkdir(parents=True, exist_ok=True)
        if origin.is_dir():
            shutil.copytree(origin, copy)
        else:
            shutil.copyfile(origin, copy)


def _module_of(recipe: Recipe, source: str) -> str:
    """Return the module of the recipe's go.mod in which this file or folder lies."""
    modules = re.findall(r"(\S+) v\d", (recipe.folder / "go.mod").read_text(encoding="utf-8"))
    containing = [str(module) for module in modules if source.startswith(f"{module}/")]
    if not containing:
        raise LabError(f"{recipe.title}: {source} lies in no module that its go.mod requires")
    return max(containing, key=len)


def _build_debian(recipe: Recipe, place: Path) -> None:
    say(f"building {recipe.title} from {len(recipe.debian)} Debian packages …")
    packages = place / "packages"
    packages.mkdir()
    # Root's apt would give the download to a user who may not write into the cache.
    _run(recipe, ["apt-get", "-o", "APT::Sandbox::User=root", "download", "-q", *recipe.debian], packages)
    tree = place / "tree"
    for package in sorted(packages.glob("*.deb")):
        _run(recipe, ["dpkg-deb", "-x", str(package), str(tree)], place)
    for unused in ("doc", "man", "locale", "lintian", "bug"):
        remove_tree(tree / "usr/share" / unused)
    shutil.rmtree(packages)


def _build_c(recipe: Recipe, place: Path) -> None:
    for source in sorted(recipe.folder.glob("*.c")):
        say(f"building {recipe.title} …")
        argv = ["gcc", "-static", "-Os", "-Wall", "-Werror", "-s", "-o", str(place / "bin" / source.stem), str(source)]
        _run(recipe, argv, place)


def _build_conda(recipe: Recipe, place: Path) -> None:
    say(f"fetching {recipe.title} from conda-forge …")
    for name, sha256 in recipe.conda.items():
        package = place / "package"
        unpack(name, sha256, package)
        remove_tree(package / "info")
        shutil.copytree(package, place, symlinks=True, copy_function=os.rename, dirs_exist_ok=True)
        remove_tree(package)


_BUILDERS: dict[str, Callable[[Recipe, Path], None]] = {
    "go": _build_go,
    "debian": _build_debian,
    "c": _build_c,
    "conda": _build_conda,
}


def _complete_tree(recipe: Recipe, tree: Path) -> None:
    for name in (*recipe.links, *recipe.files):
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
    for name, link in recipe.links.items():
        (tree / name).symlink_to(link)
    for name, text in recipe.files.items():
        (tree / name).write_text(text, encoding="utf-8")


def _ensure_component(recipe: Recipe) -> _Built:
    """Return the cached component, and build it if missing."""
    place = CACHE / "components" / f"{recipe.name}-{recipe.version}-{recipe.key}"
    if not place.exists():
        with _locked(place.name):
            if not place.exists():
                fresh = place.with_name(f".{place.name}")
                # Remove the remains of a killed build.
                remove_tree(fresh)
                (fresh / "bin").mkdir(parents=True)
                _BUILDERS[recipe.kind](recipe, fresh)
                _complete_tree(recipe, fresh / "tree")
                fresh.rename(place)
    return _Built(recipe, place)


def _binary(components: Sequence[_Built], name: str) -> Path:
    for built in components:
        path = built.binary(name)
        if path is not None:
            return path
    raise LabError(f"no component of the profile makes {name}")


def _image_tags(plan: Plan, components: Sequence[_Built]) -> dict[str, str]:
    """Map short names to full references, for the images that kubeadm asks for and the profile's extra ones."""
    recipe = next(built.recipe for built in components if built.recipe.name == "kubernetes")
    kubeadm = str(_binary(components, "kubeadm"))
    argv = [kubeadm, "config", "images", "list", "--kubernetes-version", f"v{plan.kubernetes}"]
    references = _run(recipe, argv, CACHE).split()
    tags = {reference.rpartition("/")[2].partition(":")[0]: reference for reference in references}
    return {**tags, **plan.extra_images}


def _ensure_image(name: str, tag: str, components: Sequence[_Built]) -> Path:
    """Return the image's cached archive, and write it if missing."""
    binaries: dict[str, Path] = {}
    trees: list[Path] = []
    digest = hashlib.sha256(tag.encode())
    for built in components:
        recipe = built.recipe
        if name in recipe.tree_in:
            trees.append(built.tree)
        for binary in recipe.images.get(name, ()):
            binaries[binary] = _binary([built], binary)
        if name in recipe.tree_in or name in recipe.images:
            digest.update(f"|{built.place.name}".encode())
    if not binaries and not trees:
        raise LabError(f"no component of the profile makes the image {tag}")
    target = CACHE / "images" / f"{name}-{tag.rpartition(':')[2]}-{digest.hexdigest()[:12]}.tar"
    if not target.exists():
        with _locked(target.name):
            if not target.exists():
                say(f"building image {tag} …")
                write_image(target, tag, binaries, trees, name if name in binaries else None)
    return target


def ensure_profile(profile: str) -> Profile:
    """Build the profile's missing components and images, and return the profile."""
    plan = load_plan(profile)
    components = each(_ensure_component, plan.components)
    tags = _image_tags(plan, components)
    images = tuple(_ensure_image(name, tag, components) for name, tag in sorted(tags.items()))
    parts = [plan.runtime, *plan.node, *plan.apt, *(built.place.name for built in components)]
    parts += [image.name for image in images]
    return Profile(
        name=plan.name,
        kubernetes=plan.kubernetes,
        runtime=plan.runtime,
        bins={name: _binary(components, name) for name in plan.node},
        images=images,
        key=hashlib.sha256("|".join(parts).encode()).hexdigest()[:12],
        release=plan.release,
        apt=plan.apt,
        layers=plan.layers,
        control_plane={name: _binary(components, name) for name in CONTROL_PLANE},
    )


def ensure_program(recipe: str, program: str) -> Path:
    """Return the path of a recipe's program, and build it if missing."""
    return _binary([_ensure_component(load_recipe(RECIPES / recipe))], program)


def ensure_tree(recipe: str) -> Path:
    """Return the directory with a recipe's files, and build it if missing."""
    return _ensure_component(load_recipe(RECIPES / recipe)).tree


def ensure_image(image: str, tag: str, recipes: Sequence[str]) -> Path:
    """Build an image outside any profile from these recipes, and return its archive.

    The image runs the program of the same name, and contains the file trees of all the recipes.
    """
    components = each(_ensure_component, [load_recipe(RECIPES / name) for name in recipes])
    own = [
        _Built(replace(built.recipe, tree_in=(image,) * bool(built.recipe.tree_in)), built.place)
        for built in components
    ]
    return _ensure_image(image, tag, own)


def _main(argv: Sequence[str]) -> int:
    if not argv:
        print(f"usage: python3 -m kr_lab.build PROFILE…   (profiles: {', '.join(profile_names())})", file=sys.stderr)
        return 2
    try:
        for name in argv:
            profile = ensure_profile(name)
            print(f"{profile.name}: Kubernetes {profile.kubernetes}, {profile.runtime}, key {profile.key}")
            for path in (*profile.bins.values(), *profile.images):
                print(f"  {path}")
    except LabError as error:
        print(f"kr_lab.build: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(_main(sys.argv[1:]))
