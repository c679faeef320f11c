"""Tries one entry of a list on the reference (PostgreSQL or MariaDB) and on Kunlog."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import IntEnum
from pathlib import Path
from typing import TypeVar

from kunlog_tools.compat.connection import TIMEOUT, Answer
from kunlog_tools.lives.servers import LOST, Server
from kunlog_tools.lives.steps import Step

# PostgreSQL's SQLSTATEs and MySQL's error numbers. Kunlog gives 1105 for XX000, and for any other error without a number.
FAULTS = {"XX000", "1105", "1815", LOST, TIMEOUT}
REFUSALS = {"0A000", "1235"}
Value = TypeVar("Value")


class Verdict(IntEnum):
    WORKS = 0
    # A setting that is accepted and ignored, for a stated reason why it cannot change results.
    HARMLESS = 1
    # A setting that refuses a value or a use, or a view of something that Kunlog does not have.
    LIMITED = 2
    MISSING = 3
    # Another value, or a value where the reference fails.
    DIFFERS = 4
    # An internal error, a crash, a hang, or a view that is wrongly empty.
    FAULT = 5
    # The reference accepts none of the samples, or no statement shows the effect of a setting.
    UNTRIED = 6


@dataclass(frozen=True)
class Entry:
    name: str
    verdict: Verdict
    detail: str = ""
    # Tells the entries of one name apart: the types of the arguments.
    form: str = ""


@dataclass(frozen=True)
class Effect:
    """Statements whose answers depend on a setting."""
    uses: Sequence[str | Step] = ()
    # Needed unless the reference lists the setting's values.
    values: Sequence[str] = ()


def matching(table: dict[str, Value], name: str) -> Value | None:
    """The keys are regular expressions."""
    return next((value for pattern, value in table.items() if re.fullmatch(pattern, name)), None)


def variations(samples: Sequence[Sequence[str]]) -> Iterator[list[str]]:
    """The first sample of each argument, and then each other sample of one argument at a time."""
    usual = [values[0] for values in samples]
    yield usual
    for place, values in enumerate(samples):
        for value in values[1:]:
            yield [*usual[:place], value, *usual[place + 1:]]


def on_shard(values: Iterable[str]) -> list[str]:
    """The values as expressions over the table `abc`, so that a shard computes the call."""
    return [f"(CASE WHEN id > 0 THEN {value} END)" for value in values]


def failed(sql: str, found: Answer) -> tuple[Verdict, str]:
    return Verdict.FAULT if found.sqlstate in FAULTS else Verdict.MISSING, f"{sql}: {found.text()}"


@dataclass
class Trials:
    reference: Server
    kunlog: Server
    # A regular expression for the entries to try.
    names: str

    def wants(self, name: str) -> bool:
        return bool(re.fullmatch(self.names, name, re.IGNORECASE))

    def listed(self, sql: str) -> list[list[str]]:
        """The wanted entries of a list whose first column is the name."""
        return [[value or "" for value in row] for row in self.reference.rows(sql) if self.wants(row[0] or "")]

    def accepts(self, sql: str) -> bool:
        return not self.reference.run(Step(sql)).sqlstate

    def load(self, name: str) -> None:
        """Runs a file of this folder, with one statement on each line, on both servers."""
        for line in Path(__file__).with_name(name).read_text(encoding="utf-8").splitlines():
            if not line.startswith("--"):
                self.reference.rows(line)
                self.kunlog.rows(line)

    def expressions(self, expressions: Iterable[str], compares: bool = True, probes: Iterable[str] = ()) -> tuple[Verdict, str]:
        """An entry is missing if Kunlog refuses all of its expressions. `probes` are tried only for faults."""
        for probe in probes:
            if (found := self.kunlog.run(Step(f"SELECT {probe}"))).sqlstate in FAULTS:
                return failed(f"SELECT {probe}", found)
        refusals, differences, answered = [], [], False
        for expression in expressions:
            step = Step(f"SELECT {expression}")
            expected, found = self.reference.run(step), self.kunlog.run(step)
            if found.sqlstate in FAULTS and found.sqlstate != expected.sqlstate:
                return failed(step.sql, found)
            if found.sqlstate:
                refusals += [] if expected.sqlstate else [failed(step.sql, found)]
                continue
            answered = True
            if compares and expected.rows != found.rows:
                differences.append(f"{expression}: {str(found.rows)[:80]}, not {str(expected.rows or expected.text())[:80]}")
        if differences:
            return Verdict.DIFFERS, "; ".join(differences)
        return (Verdict.WORKS, "") if answered else refusals[0] if refusals else (Verdict.UNTRIED, "")

    def setting(
            self, show: str, changes: Iterable[str], reset: str, uses: Sequence[str | Step] = (), why_harmless: str | None = None
    ) -> tuple[Verdict, str]:
        """A setting that can be changed works only if `uses` have the reference's answers after each change."""
        if (found := self.kunlog.run(Step(show))).sqlstate:
            return failed(show, found)
        verdicts = [(Verdict.WORKS, "")]
        is_changeable = False
        for sql in changes:
            expected = self.reference.run(Step(sql))
            if expected.sqlstate and not uses:
                continue
            is_changeable = True
            if not (found := self.kunlog.run(Step(sql))).sqlstate:
                verdicts += [self.use(sql, Step(use) if isinstance(use, str) else use, expected) for use in uses]
            elif found.sqlstate in FAULTS:
                verdicts.append(failed(sql, found))
            elif not expected.sqlstate:
                verdicts.append((Verdict.LIMITED, "refuse some or all changes"))
            self.reference.run(Step(reset))
            self.kunlog.run(Step(reset))
        if max(verdicts)[0] is not Verdict.WORKS or uses or not is_changeable:
            return max(verdicts)
        return (Verdict.HARMLESS, f"have no effect, because {why_harmless}") if why_harmless else (Verdict.UNTRIED, "")

    def use(self, change: str, step: Step, changed: Answer) -> tuple[Verdict, str]:
        """`changed` is the reference's answer to the change."""
        expected, found = changed if changed.sqlstate else self.reference.run(step), self.kunlog.run(step)
        if (expected.sqlstate, expected.rows) == (found.sqlstate, found.rows):
            return Verdict.WORKS, ""
        if found.sqlstate in FAULTS:
            return failed(step.sql, found)
        if found.sqlstate in REFUSALS:
            return Verdict.LIMITED, "refuse the statements that some values would change"
        return Verdict.DIFFERS, f"{change}; {step.sql}: {found.rows or found.text()}, not {expected.rows or expected.text()}"

    def view(self, name: str, why_empty: str | None) -> Entry:
        step = Step(f"SELECT * FROM {name}")
        if (found := self.kunlog.run(step)).sqlstate:
            return Entry(name, *failed(step.sql, found))
        expected = self.reference.run(Step(f"{step.sql} LIMIT 1"))
        if expected.rows and not found.rows:
            return Entry(name, Verdict.LIMITED, f"are empty, because {why_empty}") if why_empty else Entry(
                name, Verdict.FAULT, "wrongly empty")
        if lacking := [column for column in expected.names if column.lower() not in map(str.lower, found.names)]:
            return Entry(name, Verdict.LIMITED, "lack columns", ", ".join(lacking))
        return Entry(name, Verdict.WORKS)
