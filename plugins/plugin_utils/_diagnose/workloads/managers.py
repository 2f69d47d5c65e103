"""Tell who manages an object of the API, and will undo an edit: Helm, Flux, Argo CD, an operator. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.addons.addon_facts import ApiObject, dig

__all__ = ["undoers"]

_FLUX = {"kustomize": "Kustomization", "helm": "HelmRelease"}


def undoers(whole: ApiObject, name: str) -> list[str]:
    """Return a sentence for each manager of the object, which is called `name` in them."""
    found = _managers(whole["metadata"])
    return [f"{who} {name}, and will undo an edit {when}: correct it there, too" for who, when in found]


def _managers(about: ApiObject) -> list[tuple[str, str]]:
    """Return who manages the object, with the verb, and when that manager writes it again."""
    marks = {**(about.get("annotations") or {}), **(about.get("labels") or {})}
    writers = {each.get("manager", "") for each in about.get("managedFields") or ()}
    owners = about.get("ownerReferences") or ()
    found = [(f"the operator of {each['kind']} {each['name']} owns", "at once") for each in owners]
    found += [*_flux(marks, writers), *_argo(marks, writers)]
    if marks.get("addonmanager.kubernetes.io/mode") == "Reconcile":
        found.append(("the addon manager owns", "within minutes"))
    if release := marks.get("meta.helm.sh/release-name"):
        found.append((f"the Helm release {release} owns", "at its next upgrade"))
    # Charts set these labels, whoever applies them.
    tool = dig(about, "labels", "app.kubernetes.io/managed-by") or dig(about, "labels", "heritage")
    if not found and (tool or "helm" in writers):
        found.append((f"{tool or 'Helm'} manages", "when it applies the object again"))
    return found


def _flux(marks: dict[str, str], writers: set[str]) -> Iterator[tuple[str, str]]:
    for part, kind in _FLUX.items():
        name, space, mode = (marks.get(f"{part}.toolkit.fluxcd.io/{key}") for key in ("name", "namespace", "reconcile"))
        if (name or f"{part}-controller" in writers) and mode != "disabled":
            own = f" ({kind} {'/'.join(filter(None, (space, name)))})" if name else ""
            when = "at its next sync" if part == "kustomize" else "at its next upgrade or drift correction"
            yield f"Flux{own} manages", when
    if "fluxcd.io/sync-checksum" in marks:
        yield "Flux manages", "at its next sync"


def _argo(marks: dict[str, str], writers: set[str]) -> Iterator[tuple[str, str]]:
    tracked, instance = (marks.get(f"argocd.argoproj.io/{key}") for key in ("tracking-id", "instance"))
    # Argo CD 2 tracks by app.kubernetes.io/instance, which proves nothing alone: most charts set that label.
    if tracked is not None or instance or any(each.startswith("argocd") for each in writers):
        name = (tracked or "").partition(":")[0] or instance or marks.get("app.kubernetes.io/instance")
        yield f"Argo CD{f' (application {name})' if name else ''} manages", "at its next sync"
