"""What sessions did and what they were told, as values. Nothing here has a clock or a connection."""

from __future__ import annotations

import enum
import math
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple, TypeVar


class Row(NamedTuple):
    table: str
    key: int

    def __str__(self) -> str:
        return f"{self.table}[{self.key}]"


# The statement was committed, but its answer was lost.
RESULT_LOST = "40003"
# The error of a statement whose connection ended without one.
LOST = "lost"

# None: there is no such row.
Value = str | None


class Form(enum.Enum):
    """How a statement changes a register, a row that holds one of few values."""

    SET = "update to a value"
    SAME = "update to the value that is there"
    FLIP = "update to the other value"
    PUT = "insert, or update what is there"
    ADD = "insert, or leave what is there"
    INSERT = "insert, or fail"
    REMOVE = "delete"


@dataclass(frozen=True, slots=True)
class Change:
    """One statement that changes registers of one table."""

    rows: tuple[Row, ...]
    form: Form
    value: str = "a"
    returning: bool = False


@dataclass(frozen=True, slots=True)
class Append:
    """One statement that adds an element, which no other statement ever adds, to the end of a list."""

    row: Row
    element: str
    upserts: bool = False


@dataclass(frozen=True, slots=True)
class Look:
    """One statement that reads rows."""

    rows: tuple[Row, ...]
    # FOR UPDATE; of one table only.
    locks: bool = False
    # Reads all rows of one table with keys in this range, also those that `rows` does not name.
    keys: range | None = None


@dataclass(frozen=True, slots=True)
class Savepoint:
    name: str


@dataclass(frozen=True, slots=True)
class RollBackTo:
    name: str


Action = Change | Append | Look | Savepoint | RollBackTo


@dataclass(frozen=True, slots=True)
class Answer:
    """How many rows a statement says that it met, and those that it returned."""

    count: int = 0
    values: dict[Row, Value] | None = None


@dataclass(slots=True)
class Step:
    """A statement and its answer. Times are seconds of one clock for all sessions."""

    action: Action
    began: float
    ended: float
    answer: Answer | None = None
    # SQLSTATE, or LOST.
    error: str | None = None
    # Of the error; for an answer, who got it if it was not the session.
    message: str = ""


class Outcome(enum.Enum):
    COMMITTED = "committed"
    REFUSED = "rolled back"
    UNKNOWN = "in doubt"


class Style(enum.Enum):
    AUTOCOMMIT = "autocommit"
    BLOCK = "begin … commit"
    # Several statements in one simple query, which are one transaction.
    QUERY = "one query"


class Level(enum.Enum):
    """An isolation level, as SQL names it."""

    READ_COMMITTED = "read committed"
    REPEATABLE_READ = "repeatable read"
    SERIALIZABLE = "serializable"

    @property
    def option(self) -> str:
        """Its name on the command line."""
        return self.value.replace(" ", "-")


@dataclass(slots=True)
class Transaction:
    name: str
    session: int
    node: str = ""
    style: Style = Style.AUTOCOMMIT
    level: Level = Level.READ_COMMITTED
    steps: list[Step] = field(default_factory=list)
    outcome: Outcome = Outcome.COMMITTED
    # When the client asked for the commit, and when it was answered or gave up.
    asked: float = 0.0
    told: float = 0.0
    # Of COMMIT; SQLSTATE, or LOST.
    error: str | None = None

    def __str__(self) -> str:
        return self.name

    @property
    def is_repeatable(self) -> bool:
        """Whether all its statements use one snapshot."""
        return self.level is not Level.READ_COMMITTED

    @property
    def committed_by(self) -> float:
        return self.told if self.outcome is Outcome.COMMITTED else math.inf

    def may_have_run(self, step: Step) -> bool:
        """A statement without an answer may have been carried out where it is itself what is in doubt, or committed."""
        return step.answer is not None or (self.outcome is not Outcome.REFUSED and self.style is not Style.BLOCK)


@dataclass(slots=True)
class History:
    transactions: list[Transaction]
    # Reads all rows in one moment, after all sessions have ended.
    final: Transaction
    # Rows that were there at first.
    initial: dict[Row, Value]
    # A register that several sessions change, and the list that each of them appends to in the same transaction.
    pairs: dict[Row, Row]


State = TypeVar("State")


def walk(transaction: Transaction, state: dict[Row, State]) -> Iterator[tuple[int, Step]]:
    """The statements on rows, for a caller that brings `state` up to date; ROLLBACK TO gives it back what it was."""
    saved: list[tuple[str, dict[Row, State]]] = []
    for index, step in enumerate(transaction.steps):
        match step.action:
            case Savepoint(name) if step.error is None:
                saved.append((name, dict(state)))
            case RollBackTo(name) if step.error is None:
                while saved[-1][0] != name:
                    saved.pop()
                state.clear()
                state.update(saved[-1][1])
            case Change() | Append() | Look():
                yield index, step


def standing(transaction: Transaction) -> list[Step]:
    """The statements on rows that were carried out, as far as is known, and that no ROLLBACK TO has undone."""
    kept: list[Step] = []
    marks: list[tuple[str, int]] = []
    for step in transaction.steps:
        match step.action:
            case Savepoint(name) if step.error is None:
                marks.append((name, len(kept)))
            case RollBackTo(name) if step.error is None:
                while marks[-1][0] != name:
                    marks.pop()
                del kept[marks[-1][1]:]
            case Change() | Append() | Look() if transaction.may_have_run(step):
                kept.append(step)
    return kept


def changed(form: Form, value: str, old: Value) -> tuple[Value, Value]:
    """What a register holds after a change, and what the statement returns of it; None: it returns no row."""
    match form:
        case Form.SET:
            return (None, None) if old is None else (value, value)
        case Form.SAME:
            return old, old
        case Form.FLIP:
            new = None if old is None else "b" if old == "a" else "a"
            return new, new
        case Form.PUT:
            return value, value
        case Form.ADD | Form.INSERT:
            return (value, value) if old is None else (old, None)
        case Form.REMOVE:
            return None, old


@dataclass(frozen=True, slots=True)
class Fault:
    """Something that no right database answers, with what a person needs to look at."""

    text: str
    transactions: tuple[Transaction, ...]
    rows: tuple[Row, ...]
    at: float


class Faults:
    """Of each row the first fault: the others mostly follow from it."""

    def __init__(self) -> None:
        self.found: list[Fault] = []
        self._rows: set[Row] = set()

    def add(self, text: str, transactions: tuple[Transaction, ...], rows: tuple[Row, ...], at: float) -> None:
        if not self._rows.isdisjoint(rows):
            return
        self._rows.update(rows)
        self.found.append(Fault(text, transactions, rows, at))
