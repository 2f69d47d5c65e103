"""Complete a diagnosis for the operator, print it, and save its files. A run and a saved archive share this."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from ansible import constants as C
from ansible.utils.color import stringc
from ansible.utils.display import Display

from .._diagnose.inquiry import Inquiry, inquiry
from .._diagnose.outlook import with_outlook
from .._diagnose.site_findings import with_site_results
from .._repair.step_report import StepReport, Wait
from .._report import no_cause, report
from .._report.colours import colour_of
from .._report.data.repairs import Repairs
from .._report.data.shapes import RunState
from .._report.node_ranges import NodeNames
from .._report.own_files import report_path
from .._report.page.page import Page, as_html, as_markdown, page_of, summary_of
from .._report.report_text import as_text, items_of
from .._report.terminal import Paint, Tone, plain, width
from .._report.told import Told
from .._run.forecast import after_check, before_run
from .._run.rerun import DEFAULT
from ..model import Cluster, Diagnosis
from .precheck import with_obstacles

__all__ = ["Published", "Report", "completed", "painted"]


def completed(
    diagnosis: Diagnosis, cluster: Cluster, show: str, inside: Collection[str] = (), observed: Diagnosis | None = None
) -> Diagnosis:
    """Add what no step may depend on: the forecast, the prechecks, and the site's checks or the answers for a reboot.

    At the end of --check, `observed` judges the same facts without the predicted steps.
    """
    if show == "nothing":
        return diagnosis
    if observed is not None:
        diagnosis = after_check(diagnosis, observed)
    elif show != "end":
        diagnosis = _foretold(diagnosis, cluster, inside)
    diagnosis = with_obstacles(diagnosis, cluster.prechecks)
    if cluster.asks_next_boot and show != "plan" and not cluster.predicted:
        return with_outlook(diagnosis, cluster)
    return with_site_results(diagnosis, cluster.site_results, cluster) if cluster.site_results else diagnosis


def _foretold(diagnosis: Diagnosis, cluster: Cluster, inside: Collection[str]) -> Diagnosis:
    """Add the forecast to the diagnosis. A bug in the forecast is only a warning: it must not stop a repair."""
    try:
        return before_run(diagnosis, cluster, inside)
    except Exception as error:
        why = plain(f"{type(error).__name__}: {error}")
        Display().warning(
            f"the plan may list repairs as refused that earlier steps make possible; report this bug: {why}"
        )
        return diagnosis


@dataclass(frozen=True)
class Published:
    """Where report.json can be read, and why it is not in the report directory, if it is not."""

    path: str = ""
    error: str = ""


@dataclass(frozen=True)
class Report:
    """A completed diagnosis, with what the run has done."""

    diagnosis: Diagnosis
    cluster: Cluster
    # See the option of judge.
    show: str
    run_id: str = ""
    # The command that repairs the cluster.
    again: Sequence[str] = DEFAULT
    inside: Collection[str] = ()
    done: Sequence[StepReport] = ()
    # The number of steps that --check has predicted.
    would: int = 0
    waits: Sequence[Wait] = ()
    # What the command has printed before; None if no run has begun.
    told: Told | None = None
    # At the end of --check: the diagnosis and the cluster without the predicted steps.
    observed: tuple[Diagnosis, Cluster] | None = None
    # The archive that the run saves if it finds no cause.
    evidence: str = ""
    is_check: bool = False
    # The kinds of repair about which a prompt follows this report; None unless it is the command's preview.
    prompted: Collection[str] | None = None

    @cached_property
    def inquiry(self) -> Inquiry | None:
        """Return what the verdict knows about symptoms without a cause, or None if there is none."""
        return inquiry(self.diagnosis, self.cluster) if self.show in ("diagnosis", "end") else None

    @property
    def _no_cause(self) -> no_cause.NoCause | None:
        names = NodeNames(node.name for node in (*self.cluster.hosts, *self.cluster.unseen))
        return no_cause.described(self.inquiry, names, self.evidence) if self.inquiry else None

    @property
    def end(self) -> tuple[RunState, str]:
        """Return the cluster's state, and why the exit code is 2, or "" if it is 0."""
        return report.end(self.diagnosis, self.would, self.done, repairs=self.show == "end")

    @property
    def is_needless(self) -> bool:
        """Tell whether this is a plan that no change follows. The report at the end of the run then says it all."""
        has_steps = any(not self.inside or step.host in self.inside for step in self.diagnosis.steps)
        return self.show == "plan" and (self.is_check or not has_steps)

    @property
    def told_afterwards(self) -> Told:
        """Return what the command will have printed after this report."""
        told = self.told or Told()
        if self.is_needless:
            return told
        present = observed[0].findings if (observed := self._observed()) else ()
        return told.with_items((*items_of(self.diagnosis, self.show, self.done), *present))

    def text(self, paint: Paint | None, *, full: bool, files: str = "") -> str:
        """Return the report for a terminal. `files` says where it is saved."""
        return as_text(
            self.diagnosis,
            self.cluster,
            show=self.show,
            full=full,
            paint=paint,
            columns=width(),
            observed=self._observed(),
            is_check=self.is_check,
            prompted=self.prompted,
            inside=self.inside,
            done=self.done,
            again=self.again,
            told=self.told,
            no_cause=self._no_cause,
            files=files,
        )

    def display(self, files: str = "") -> None:
        """Print the report, in full with -v. Ansible's log file gets a copy without colours."""
        display = Display()
        display.display(self.text(painted, full=display.verbosity > 0, files=files), screen_only=True)
        if C.DEFAULT_LOG_PATH:
            display.display(self.text(None, full=display.verbosity > 0, files=files), log_only=True)

    def save(self, directory: Path) -> str:
        """Write report.json and, if the report is shown, its pages. Return the path of the first. Raises OSError."""
        page = None if self.show == "nothing" else self._page(directory)
        saved = report.save(
            directory,
            self.diagnosis,
            self.cluster,
            would=self.would,
            done=self.done,
            run_id=self.run_id,
            repairs=self.show == "end",
            no_cause=no_cause.as_data(self.inquiry, self.evidence),
            again=self.again,
            summary=summary_of(page, Repairs(self.diagnosis, self.cluster, self.done, self.again)) if page else None,
        )
        if page:
            report.put(directory, "report.html", as_html(page))
            report.put(directory, "report.md", as_markdown(page))
        return saved

    def publish(self, directory: Path, spare: Path) -> Published:
        """Save the report for the operator. If that fails, warn and save it in `spare`, for the command's own use."""
        try:
            saved = self.save(directory)
        except OSError as error:  # no reason not to repair the cluster
            why = f"no report could be written into {directory}: {error}. Any report there is of an earlier run"
            Display().warning(why)
            try:
                return Published(self.save(spare), why)
            except OSError:
                return Published("", why)
        for name in ("report.json", "report.html", "report.md"):
            if (path := report_path(directory, name)).name != name and self.show in ("diagnosis", "end"):
                Display().warning(f"{directory / name} is kept, because it is not ours or was edited: see {path.name}")
        return Published(saved)

    def _page(self, directory: Path) -> Page:
        logs = f"evidence-{self.run_id}.tar.gz"
        return page_of(
            self.diagnosis,
            self.cluster,
            run_id=self.run_id,
            is_check=self.is_check,
            done=self.done if self.show == "end" else None,
            waits=self.waits,
            inside=self.inside,
            again=self.again,
            observed=self._observed(),
            no_cause=self._no_cause,
            logs=logs if (directory / logs).exists() else "",
        )

    def _observed(self) -> tuple[Diagnosis, Cluster] | None:
        if self.observed is None or not self.cluster.site_results:
            return self.observed
        return with_site_results(self.observed[0], self.cluster.site_results, self.cluster), self.observed[1]


def painted(text: str, tone: Tone) -> str:
    """Return the text in the colour that Ansible gives to this tone."""
    colour = colour_of(tone)
    coloured: str = stringc(text, colour) if colour else text
    return coloured
