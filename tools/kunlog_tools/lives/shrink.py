"""Makes the script of a finding as small as the finding allows. It works on text, so new statements need nothing here."""

import re
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from kunlog_tools.compat.connection import Answer

from .pair import Finding
from .steps import PLACEMENT, Sending, Step, tokens

# Words that begin or end a list outside of parentheses.
LIST_BORDERS = {"SET", "VALUES", "SELECT", "UPDATE", "WHERE", "RETURNING", "ON", "FROM", "WHEN"}
# The rest of a list's element can be left out from these words on.
CLAUSES = {"DEFAULT", "NOT", "CONSTRAINT", "CHECK", "GENERATED", "USING", "FIRST", "AFTER", "AND", "OR"}
Span = tuple[int, int]


def lists(parts: list[str]) -> list[list[Span]]:
    """The elements of each list with commas, as ranges of tokens. Lists of one element count too."""
    found: list[list[Span]] = []
    # The changes of ALTER TABLE begin behind the table's name.
    first = 5 if parts[0] == "ALTER" else 0
    open_lists: list[tuple[list[Span], int]] = [([], first)]
    for place, token in enumerate([*parts, ")"]):
        is_border = token in LIST_BORDERS and len(open_lists) == 1 and not first
        if token == "(":
            open_lists.append(([], place + 1))
        elif token in (",", ")") or is_border:
            elements, begin = open_lists.pop()
            elements.append((begin, place))
            if token != ",":
                found.append(elements)
            if token != ")":
                open_lists.append((elements if token == "," else [], place + 1))
    return found


def without(parts: list[str], removed: list[tuple[list[Span], int]]) -> str:
    """The text without some elements of lists, and without their commas."""
    gone: set[int] = set()
    for elements, _ in removed:
        kept = [number for number in range(len(elements)) if (elements, number) not in removed]
        for number, (begin, end) in enumerate(elements):
            if number not in kept:
                gone.update(range(begin, end))
            if number and (number not in kept or number == kept[0]):
                gone.add(begin - 1)
    text = ""
    for token in (" " if place in gone else token for place, token in enumerate(parts)):
        if token in (",", ")"):
            text = text.rstrip(" ")
        text += "" if token == " " and text.endswith((" ", "(")) else token
    return text.strip()


def without_column(step: Step, name: str) -> Step:
    """Removes the elements that name the column, and the values that an INSERT has for it."""
    parts = tokens(step.sql)
    all_lists, removed = lists(parts), []
    for elements in all_lists:
        for number, (begin, end) in enumerate(elements):
            if name in parts[begin:end] and len(elements) > 1:
                removed.append((elements, number))
                if parts[elements[-1][1]:][:3] == [")", " ", "VALUES"]:
                    rows = [other for other in all_lists if other[0][0] > end and parts[other[0][0] - 2:other[0][0]] == [" ", "("]]
                    removed += [(row, number) for row in rows if len(row) == len(elements)]
    return replace(step, sql=without(parts, removed)) if removed else step


def simpler_steps(step: Step) -> Iterator[Step]:
    yield replace(step, sending=Sending.LITERALS)
    parts = tokens(step.sql)
    for place, token in enumerate(parts):
        if token in ("WHERE", "RETURNING", "ON", "PARTITION"):
            yield replace(step, sql="".join(parts[:place]).strip())
    for elements in reversed(lists(parts)):
        for number, (begin, end) in enumerate(elements):
            if len(elements) > 1:
                yield replace(step, sql=without(parts, [(elements, number)]))
            for place in range(begin + 2, end):
                if parts[place] in CLAUSES:
                    yield replace(step, sql="".join(parts[:place - 1] + ([" "] if parts[end - 1] == " " else []) + parts[end:]))


def is_playable(steps: list[Step]) -> bool:
    """Whether no session works while the other has a block open, in which case it could wait for ever."""
    owner = None
    for step in steps:
        if owner not in (None, step.session):
            return False
        owner = step.session if step.sql == "BEGIN" else None if step.sql in ("COMMIT", "ROLLBACK") else owner
    return True


class Shrinker:
    """`attempt` runs a script on both servers; `rehearse` runs it on the reference server, to sort out senseless ones."""

    def __init__(
        self, finding: Finding, attempt: Callable[[list[Step]], Finding | None], rehearse: Callable[[list[Step]], list[Answer]],
        seconds: float,
    ) -> None:
        self.finding, self.attempt, self.rehearse = finding, attempt, rehearse
        self.deadline = time.monotonic() + seconds
        self.tried: set[tuple[Step, ...]] = set()
        self.errors = {answer.sqlstate for answer in rehearse(finding.steps)}

    @property
    def steps(self) -> list[Step]:
        return self.finding.steps

    def shrink(self) -> Finding:
        answers = self.rehearse(self.steps)
        *earlier, last = self.steps
        self.take([step for step, answer in zip(earlier, answers) if step.verb != "SELECT" and not answer.sqlstate] + [last])
        self.take([replace(step, sending=Sending.LITERALS) for step in self.steps])
        before = None
        while before != self.steps:
            before = self.steps
            self.remove_steps()
            self.take([replace(step, session=1) for step in self.steps])
            self.take([replace(step, sql=PLACEMENT.sub("", step.sql).strip()) for step in self.steps])
            self.remove_columns()
            self.simplify_steps()
        return self.finding

    def take(self, steps: list[Step]) -> bool:
        """Keeps a script if it has the same finding."""
        if steps == self.steps or time.monotonic() > self.deadline or tuple(steps) in self.tried or not is_playable(steps):
            return False
        self.tried.add(tuple(steps))
        answers, expected = self.rehearse(steps), self.finding.expected
        if not self.finding.stage and (
                answers[-1].sqlstate != expected.sqlstate or expected.rows and self.finding.found.rows and not answers[-1].rows):
            return False
        # A step with a new kind of error has lost its table or column.
        sensible = [step for step, answer in zip(steps, answers) if answer.sqlstate in self.errors or not answer.sqlstate]
        if not sensible or sensible != steps and tuple(sensible) in self.tried:
            return False
        self.tried.add(tuple(sensible))
        finding = self.attempt(sensible)
        if finding is None or finding.signature != self.finding.signature or size(finding.steps) >= size(self.steps):
            return False
        self.finding = finding
        return True

    def remove_steps(self) -> None:
        count = len(self.steps) // 2
        while count:
            end = len(self.steps) - 1
            while end > 0:
                self.take(self.steps[:max(0, end - count)] + self.steps[end:])
                end = min(end - count, len(self.steps) - 1)
            count //= 2

    def remove_columns(self) -> None:
        names = {token for step in self.steps for token in tokens(step.sql) if re.fullmatch(r'c\d+|["`].+', token, re.DOTALL)}
        for name in sorted(names):
            self.take([without_column(step, name) for step in self.steps])

    def simplify_steps(self) -> None:
        place = 0
        while place < len(self.steps):
            steps = self.steps
            if not any(self.take([*steps[:place], step, *steps[place + 1:]]) for step in simpler_steps(steps[place])):
                place += 1


def size(steps: list[Step]) -> int:
    return sum(len(step.line()) for step in steps)
