"""What lives under an import and under a subscriber share: their course, the comparison of both sides, and the report."""

import random
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Protocol

from kunlog_tools.bench.common import Failure, progress
from kunlog_tools.compat.comparison import compare
from kunlog_tools.compat.connection import TIMEOUT, Answer

from .pair import Finding
from .seeds import life_of
from .servers import LOST, Server
from .steps import RECEIVE, SUBSCRIBE, Step, script_text, visible

# real and double precision.
FLOAT_TYPES = (700, 701)
PROGRESS_SECONDS = 30


class End(StrEnum):
    EQUAL = "equal"
    PAUSED = "paused"
    REFUSED = "refused"
    WRONG = "wrong"


@dataclass
class Stopped(Exception):
    """Ends a life before its rows are compared."""

    end: End
    cause: str


class Course:
    """A life on the server that takes its writes. Replication starts after a seeded number of them."""

    def __init__(self, seed: int) -> None:
        self.seed, self.chance = seed, random.Random(f"replication {seed}")
        self.name = f"life_{seed}"
        self.has_started = False
        # Whether a definition has changed in a way that replication need not follow.
        self.may_pause = False
        self.steps: list[Step] = []
        self.counts: Counter[str] = Counter()

    def parts(self, server: Server) -> list[Iterator[Step]]:
        """The steps before the start, beside the initial copy, and after it. No block or role spans two parts."""
        life = life_of(self.seed, server)

        def part(writes: float) -> Iterator[Step]:
            has_role = False
            for step in life:
                if step.verb in ("SELECT", SUBSCRIBE, RECEIVE) or step.is_definition and self.has_started and self.seed % 2 == 0:
                    continue
                yield step
                writes -= step.is_write
                has_role = step.sql.startswith("SET ROLE") or has_role and step.sql != "RESET ROLE"
                if writes <= 0 and not has_role and not server.has_open_block():
                    return
        return [part(self.chance.randint(2, 14)), part(self.chance.randint(1, 6)), part(float("inf"))]

    def start(self) -> None:
        self.has_started = True
        self.steps.append(Step("/* Replication starts. */"))

    def run(self, server: Server, step: Step) -> Answer:
        is_in_block = server.has_open_block()
        answer = server.run(step)
        if is_in_block or not answer.sqlstate:
            self.steps.append(step)
        if answer.sqlstate in (LOST, TIMEOUT):
            raise Failure(f"{server.name} does not answer ({answer.message}): {step.line()}")
        self.counts["replicated writes"] += self.has_started and step.is_write and not answer.sqlstate
        return answer

    def pause(self, cause: str) -> Stopped:
        if not cause:
            return Stopped(End.WRONG, "a pause names no cause")
        return Stopped(End.PAUSED, cause) if self.may_pause else Stopped(End.WRONG, f"no DDL explains this pause: {cause}")


def unsigned_zeros(answer: Answer) -> Answer:
    """import.md: -0 counts as 0. Answers in MySQL's protocol have no types."""
    def plain(place: int, value: str | None) -> str | None:
        return "0" if value == "-0" and (not answer.types or answer.types[place] in FLOAT_TYPES) else value
    return replace(answer, types=[], rows=answer.rows and [tuple(map(plain, range(len(row)), row)) for row in answer.rows])


class Contents:
    """The tables and rows of a life on a server other than Kunlog."""

    def __init__(self, server: Server, schema: str) -> None:
        server.enter(schema)
        self.server, self.schema, self.tables = server.name, schema, server.tables()
        self.answers = {sql: unsigned_zeros(server.run(Step(sql))) for sql in server.reads()}

    def expect_in(self, kunlog: Server) -> None:
        kunlog.enter(self.schema)
        if (tables := kunlog.tables()) != self.tables:
            raise Failure(f"Kunlog has the tables {tables}, and {self.server} has {self.tables}")
        for sql, expected in self.answers.items():
            if expected.sqlstate:
                raise Failure(f"{self.server} answers {expected.text()} to: {sql}")
            found = unsigned_zeros(kunlog.run(Step(sql)))
            if difference := compare([expected], [found], sql, modifiers=False):
                raise Failure("\n".join([f"{sql} differs", *Finding([], difference, expected, found).answer_lines(self.server)]))


class ReplicatedLife(Protocol):
    def live(self) -> None:
        """Raises Stopped or Failure unless both sides end equal."""

    def remove(self) -> None:
        """Its failure ends the run, because the servers may be gone."""


def check(new_life: Callable[[Course], ReplicatedLife], seeds: Iterable[int], seconds: float, findings: int, command: str) -> int:
    """Runs lives, and returns how many were wrong."""
    ends: Counter[End] = Counter()
    counts: Counter[str] = Counter()
    began = shown = time.monotonic()

    def summary() -> str:
        return (
            f"{time.monotonic() - began:.0f} s: {ends.total()} lives: {', '.join(f'{ends[end]} {end}' for end in End)}"
            f" ({', '.join(f'{count} {what}' for what, count in counts.items())})")

    for seed in seeds:
        if ends[End.WRONG] >= findings or time.monotonic() - began > seconds:
            break
        course, end, cause = Course(seed), End.EQUAL, ""
        life = new_life(course)
        try:
            life.live()
        except Stopped as stopped:
            end, cause = stopped.end, stopped.cause
        except Failure as failure:
            end, cause = End.WRONG, str(failure)
        ends[end] += 1
        counts.update(course.counts)
        if end is not End.EQUAL:
            print(f"{end.upper()}: seed {seed}: " + "\n-- ".join(map(visible, cause.split("\n"))), flush=True)
        if end is End.WRONG:
            print(f"{script_text(course.steps)}-- Repeat it: {command} --seed {seed} --lives 1\n", flush=True)
        life.remove()
        if time.monotonic() - shown > PROGRESS_SECONDS:
            shown = time.monotonic()
            progress(summary())
    print(f"check-lives: {summary()}", flush=True)
    return ends[End.WRONG]
