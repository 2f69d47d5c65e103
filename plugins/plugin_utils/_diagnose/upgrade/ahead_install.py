"""Write the command that installs and holds the version of a package that fits. The operator runs it. Pure."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from datetime import datetime, timezone

from ..._inspect.upgrade.ahead_programs import InstalledPackage, Program
from ...model import Node
from ..common.advice import Advice
from .ahead_misfits import Misfit, Wanted, dotted, program_of, release_of

__all__ = ["installation", "origins"]

# --no-remove: -y must not agree to the removal of a package that needs the newer version.
_APT = (
    "apt-get install -y --allow-downgrades --allow-change-held-packages --no-remove -o Dpkg::Options::=--force-confold"
)
_REFRESH = {"apt": "apt-get update", "zypper": "zypper -n refresh"}
_HOLD = {"apt": "apt-mark hold", "zypper": "zypper -n addlock"}
_LOCK_PLUGIN = {"dnf": "dnf install -y 'dnf-command(versionlock)'", "yum": "yum install -y yum-plugin-versionlock"}
_LIST = {"apt": "apt-cache madison", "zypper": "zypper search -s --match-exact", "rpm": "rpm -qi"}
_CONFIG_OF_CONTAINERD_2 = re.compile(r"^\s*version\s*=\s*[3-9]", re.MULTILINE)


def origins(node: Node, misfit: Misfit) -> Iterator[str]:
    """Yield where each program of the misfit has come from: its package, and when and by whom that was changed."""
    for cure in misfit.cures:
        if program := program_of(node, cure.program):
            yield _origin(program)
    if node.programs is not None and node.programs.why:
        yield f"its packages could not be read: {node.programs.why}"


def _origin(program: Program) -> str:
    package = program.package
    if package is None:
        return f"no package is known to own {program.path}, which was written {_on(program.changed)}"
    text = f"{program.path} belongs to the package {package.name} {package.version}"
    if package.change is None:
        return f"{text}, and was written {_on(program.changed)}"
    text += f", which replaced {package.change.old}" if package.change.old else ", which was installed"
    text += f" {_on(package.change.at)}"
    if package.changed_with:
        text += f", by {package.changed_with}"
    if package.changed_for:
        text += f" for the user {package.changed_for}"
    return text


def _on(moment: int) -> str:
    return (
        f"on {datetime.fromtimestamp(moment, timezone.utc):%Y-%m-%d at %H:%M} UTC" if moment else "at an unknown time"
    )


def installation(node: Node, misfit: Misfit) -> Advice | None:
    """Return what ends the misfit, preferably with a version that the node can get. None if the node was not read."""
    cures = [(cure, program) for cure in misfit.cures if (program := program_of(node, cure.program))]
    if not cures:
        return None
    within_reach = [(cure, program) for cure, program in cures if program.package and _choice(program.package, cure)]
    cure, program = (within_reach or cures)[0]
    if cure.has(program.version):
        text = f"drain the node, and restart {cure.program}, because {program.path} is already {program.version}"
        return Advice(text, f"systemctl restart {cure.program}", is_exact=True)
    if config := _unreadable_by(node, cure):
        text = (
            f"put back the configuration that {_title(cure)} had: {config} has a version that only containerd 2 reads"
        )
        return Advice(text, f"ls -l {shlex.quote(config)}*", is_exact=True)
    if program.package is None:
        text = f"replace {program.path} with {_title(cure)}, in the way in which it was installed"
        return Advice(text, f"ls -l {shlex.quote(program.path)}*", is_exact=True)
    text, command = _with_package(node, cure, program, program.package)
    if node.kubelet is not None and node.kubelet.healthy and _runs_misfit(cure, program):
        text = f"drain the node, and {text}"
    return Advice(text, command, is_exact=True)


def _title(cure: Wanted) -> str:
    if cure.best:
        return f"{cure.program} {dotted(cure.best)}"
    if cure.below == (cure.lowest[0], cure.lowest[1] + 1):
        return f"{cure.program} {dotted(cure.lowest)}"
    return f"a {cure.program} from {dotted(cure.lowest)} to below {dotted(cure.below)}"


def _unreadable_by(node: Node, cure: Wanted) -> str:
    """Return the path of the configuration if the wanted containerd would not start with it, else ""."""
    config = node.runtime.config if node.runtime is not None else None
    if cure.program != "containerd" or cure.lowest >= (2,) or config is None:
        return ""
    return config.path if _CONFIG_OF_CONTAINERD_2.search(config.content) else ""


def _runs_misfit(cure: Wanted, program: Program) -> bool:
    """Tell whether the unit needs a restart after the installation. A process that fits is left running."""
    return not cure.has(program.running)


def _before(package: InstalledPackage, cure: Wanted) -> str:
    """Return the version that the node had before, if that fits."""
    return package.change.old if package.change is not None and cure.has(package.change.old) else ""


def _choice(package: InstalledPackage, cure: Wanted) -> str:
    """Return the best fitting version in the cache or a repository: that from before, the preferred, or the newest."""
    before = _before(package, cure)

    def merit(version: str) -> tuple[bool, bool, tuple[int, ...]]:
        numbers = tuple(map(int, re.findall(r"\d+", version)))
        return version == before, release_of(version) == cure.best, (*release_of(version), *numbers)

    return max(filter(cure.has, (*package.cached, *(package.offered or ()))), key=merit, default="")


def _with_package(node: Node, cure: Wanted, program: Program, package: InstalledPackage) -> tuple[str, str]:
    """Return the instruction and the command for a program that a package owns."""
    manager, version = package.manager, _choice(package, cure)
    if version in package.cached:
        text = f"install {package.name} {version} from the package cache, and hold it"
        return text, _command(cure, program, package, package.cached[version])
    if version:
        text = f"install {package.name} {version}, and hold it"
        return text, _command(cure, program, package, _named(package, version))
    lack = "was not looked up in" if package.offered is None else "is in none of"
    lack = f"which {lack} the repositories of this node"
    version = _before(package, cure)
    if manager == "rpm" or not (version or cure.best):
        listing = _LIST.get(manager, f"{manager} list --showduplicates")
        return f"get the package of {_title(cure)}, {lack}; install it, and hold it", f"{listing} {package.name}"
    target = _named(package, version) if version else _any_build(package, dotted(cure.best))
    steps = [_REFRESH.get(manager, f"{manager} clean expire-cache"), _command(cure, program, package, target)]
    text = f"install {package.name} {version or dotted(cure.best)}, {lack}, and hold it."
    files = node.programs.minor_repositories if node.programs is not None and cure.program == "kubelet" else ()
    if not files:
        return f"{text} Add a repository that has this version first", " && ".join(steps)
    minor = f"v{dotted(cure.lowest)}"
    switch = shlex.join(("sed", "-i", rf"s|core:/stable:/v1\.[0-9]*|core:/stable:/{minor}|", *files))
    text += f" Kubernetes has one repository for each minor version, so the command sets {', '.join(files)} to {minor}"
    return text, " && ".join((switch, *steps))


def _named(package: InstalledPackage, version: str) -> str:
    return f"{package.name}{'=' if package.manager in ('apt', 'zypper') else '-'}{version}"


def _any_build(package: InstalledPackage, release: str) -> str:
    """Return the name of any package of this release. Only apt needs a pattern for that."""
    return _named(package, f"{release}-*" if package.manager == "apt" else release)


def _command(cure: Wanted, program: Program, package: InstalledPackage, target: str) -> str:
    """Return the command that installs the target, which is a file or a name with a version, and holds the package."""
    manager = package.manager
    verb = "downgrade" if release_of(program.version) >= cure.below else "install"
    installers = {
        "apt": _APT,
        "zypper": "zypper -n install --oldpackage",
        "rpm": "rpm -U --oldpackage",
        "dnf5": f"dnf5 {verb} -y '--setopt=disable_excludes=*'",
    }
    steps = [f"{installers.get(manager, f'{manager} {verb} -y --disableexcludes=all')} {shlex.quote(target)}"]
    if _runs_misfit(cure, program):
        # try-restart leaves a stopped unit to the guards of the next run.
        steps += ["systemctl daemon-reload", f"systemctl try-restart {cure.program}"]
    if manager in _LOCK_PLUGIN and not package.can_hold:
        steps.append(_LOCK_PLUGIN[manager])
    if manager != "rpm":
        steps.append(f"{_HOLD.get(manager, f'{manager} versionlock add')} {package.name}")
    return " && ".join(steps)
