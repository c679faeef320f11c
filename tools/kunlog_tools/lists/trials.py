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
Value = TypeVar("Value")


class Verdict(IntEnum):
    WORKS = 0
    # A setting that keeps its value, or a view of something that Kunlog does not have.
    LIMITED = 1
    MISSING = 2
    # Another value, or a value where the reference fails.
    DIFFERS = 3
    # An internal error, a crash, a hang, or a view that is wrongly empty.
    FAULT = 4
    # The reference accepts none of the samples.
    UNTRIED = 5


@dataclass(frozen=True)
class Entry:
    name: str
    verdict: Verdict
    detail: str = ""
    # Tells the entries of one name apart: the types of the arguments.
    form: str = ""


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

    def setting(self, show: str, changes: Iterable[str], reset: str) -> tuple[Verdict, str]:
        if (found := self.kunlog.run(Step(show))).sqlstate:
            return failed(show, found)
        for sql in changes:
            if self.accepts(sql):
                found = self.kunlog.run(Step(sql))
                self.reference.run(Step(reset))
                self.kunlog.run(Step(reset))
                if found.sqlstate:
                    return failed(sql, found) if found.sqlstate in FAULTS else (Verdict.LIMITED, "refuse some or all changes")
        return Verdict.WORKS, ""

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
