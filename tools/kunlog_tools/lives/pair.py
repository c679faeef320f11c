"""Gives the same steps to the reference server and to Kunlog, and compares their answers."""

import os
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace

from kunlog_tools.bench.common import Failure
from kunlog_tools.compat.comparison import Difference, compare, compare_one
from kunlog_tools.compat.connection import TIMEOUT, Answer

from .exclusions import OTHER_ERRORS, REFERENCE_REFUSALS, REFUSALS, Exclusion, comparable, for_reference
from .servers import LOST, Server
from .statement_end import run_with_late_checks
from .steps import PLACEMENT, Step, visible

# Puts a transaction block into the failed state, as the other server's error has done.
FAILURE = "SELECT 1 / 0"


@dataclass
class Finding:
    """Answers that differ. Without a stage, they are those to the last step."""

    steps: list[Step]
    difference: Difference
    expected: Answer
    found: Answer
    # The stage after which the answers differ, and the statement that shows it.
    stage: str = ""
    probe: str = ""

    @property
    def signature(self) -> tuple[str, ...]:
        """Stays the same while a script is shrunk."""
        return self.stage, self.difference.kind, self.expected.sqlstate, self.found.sqlstate

    @property
    def summary(self) -> str:
        """Without names and values, so that findings with one cause often have the same."""
        errors = re.sub(r'".*"|type .*|\'.*\'|`.*`|\d+', "…", self.found.message or self.expected.message, flags=re.DOTALL)
        return " ".join([*self.signature, errors]) if self.expected.sqlstate or self.found.sqlstate else ""

    @property
    def is_fatal(self) -> bool:
        """Whether a process or a shard may have stopped."""
        return self.difference.kind in ("crash", "hang") or self.found.sqlstate.startswith(("08", "5", "XX", "1041", "1105"))

    def answer_lines(self, reference: str) -> Iterator[str]:
        for name, answer, other in ((reference, self.expected, self.found), ("Kunlog", self.found, self.expected)):
            if answer.rows is not None and other.rows is not None and self.difference.detail == "rows":
                only = list((Counter(answer.rows) - Counter(other.rows)).elements())
                yield visible(f"only {name}: {answer.names} {only[:4]}")
            else:
                yield visible(f"{name}: {answer.text()}")


@dataclass
class Run:
    """A life that has run in a schema of both servers."""

    schema: str
    steps: list[Step] = field(default_factory=list)
    finding: Finding | None = None
    # Whether it only repeats writes of a life, in blocks that are rolled back.
    is_probe: bool = False
    # For each step that was undone on Kunlog, by its place: what Kunlog gets instead.
    undone: dict[int, list[Step]] = field(default_factory=dict)


class Pair:
    def __init__(self, reference: Server, kunlog: Server) -> None:
        self.reference, self.kunlog = reference, kunlog
        self.counts: Counter[str] = Counter()
        self.schemas = 0
        # Runs after each step that both servers have answered alike.
        self.splitter: Callable[[Run], None] | None = None

    def new_schema(self) -> str:
        self.schemas += 1
        return f"life_{os.getpid()}_{self.schemas}"

    def live(self, steps: Iterable[Step]) -> Run:
        """Runs the steps in a new schema until answers differ, then compares all rows."""
        run = Run(self.new_schema())
        for server in (self.reference, self.kunlog):
            server.create(run.schema)
            server.enter(run.schema)
        self.follow(run, steps)
        if not run.finding:
            self.follow(run, self.reads(run.schema))
        return run

    def reads(self, schema: str) -> list[Step]:
        """Resets the sessions, and gives the steps that read all rows."""
        for server in (self.reference, self.kunlog):
            server.enter(schema)
        return [Step(sql) for sql in self.reference.reads()]

    def drop(self, schema: str) -> None:
        for server in (self.reference, self.kunlog):
            server.drop(schema)

    def ask_reference(self, step: Step) -> Answer:
        answer = run_with_late_checks(self.reference, replace(step, sql=for_reference(step.sql)))
        if answer.sqlstate in (LOST, TIMEOUT):
            raise Failure(f"{self.reference.name} does not answer ({answer.message}): {step.line()}")
        return comparable(step, answer)

    def ask_kunlog(self, step: Step) -> Answer:
        # A table on a fixed shard joins no family.
        return comparable(step, self.kunlog.run(replace(step, sql=PLACEMENT.sub("" if self.splitter else r"\1", step.sql))))

    def follow(self, run: Run, steps: Iterable[Step]) -> None:
        for step in steps:
            run.steps.append(step)
            self.counts["steps"] += 1
            found = self.ask_kunlog(step)
            if found.sqlstate and self.is_listed(REFUSALS, step, Answer(), found):
                if self.kunlog.has_failed_block(step.session):
                    self.reference.run(Step(FAILURE, step.session))
                continue
            expected = self.ask_reference(step)
            self.counts["errors"] += bool(expected.sqlstate)
            if not (difference := differ(step, expected, found)):
                if self.splitter:
                    self.splitter(run)
                continue
            is_refused = expected.sqlstate and difference.kind not in ("crash", "hang")
            if not is_refused or not self.is_listed(OTHER_ERRORS + REFERENCE_REFUSALS, step, expected, found):
                run.finding = Finding(run.steps, difference, expected, found)
                return
            if not found.sqlstate:
                self.undo(run)

    def is_listed(self, exclusions: list[Exclusion], step: Step, expected: Answer, found: Answer) -> bool:
        is_covered = any(exclusion.covers(step, expected, found) for exclusion in exclusions)
        self.counts["listed"] += is_covered
        return is_covered

    def undo(self, run: Run) -> None:
        """Undoes the last step on Kunlog, because the reference server has refused it."""
        last, place = run.steps[-1], len(run.steps) - 1
        if self.reference.has_failed_block(last.session):
            run.undone[place] = [Step(FAILURE, last.session)]
            self.kunlog.run(*run.undone[place])
        elif run.is_probe:
            for server in (self.reference, self.kunlog):
                server.run(Step("ROLLBACK", last.session))
        else:
            # The step may have committed, so the life starts again without it.
            run.undone[place] = [Step("ROLLBACK", last.session)] if last.sql == "COMMIT" else []
            self.kunlog.drop(run.schema)
            self.kunlog.create(run.schema)
            self.kunlog.enter(run.schema)
            for number, original in enumerate(run.steps):
                for step in run.undone.get(number, [original]):
                    self.ask_kunlog(step)

    def rehearse(self, steps: list[Step]) -> list[Answer]:
        """The reference server's answers alone, which cost little."""
        schema = self.new_schema()
        self.reference.create(schema)
        self.reference.enter(schema)
        answers = [self.ask_reference(step) for step in steps]
        self.reference.drop(schema)
        return answers


def differ(step: Step, expected: Answer, found: Answer) -> Difference | None:
    if found.sqlstate == LOST:
        return Difference("crash", found.message)
    if difference := compare([expected], [found], step.sql, modifiers=False):
        return difference
    # Clients pair the rows of RETURNING with those of VALUES by position.
    if not expected.sqlstate and re.match(r"INSERT .* VALUES ", step.sql, re.DOTALL):
        return compare_one(expected, found, ordered=True, modifiers=False)
    return None
