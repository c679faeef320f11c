"""What sessions do, from a seed: random transactions over few rows with few values, so that one often sets what is there."""

from __future__ import annotations

import enum
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from random import Random

from .history import Action, Append, Change, Form, Level, Look, RollBackTo, Row, Savepoint, Style, Value

# By table: where it is created. The rows of `register_split` lie on both shards.
DOMAINS: dict[str, str | None] = {
    "register_1": "shard 1", "list_1": "shard 1", "register_2": "shard 2", "list_2": "shard 2", "register_split": None}
REGISTERS = ("register_1", "register_2", "register_split")
LISTS = ("list_1", "list_2")

# What can be left out of the transactions, to find the cause of a fault.
KINDS = (
    "repeatable-read", "serializable", "savepoints", "timeouts", "leaving", "queries", "same-values", "locking-reads", "guards",
    "definitions", "reports", "dumps", "counters", "families")

# Rows of each register table that one session has for itself.
OWN_ROWS = 2
# Keys of a round: shared ones first, then a range for each session.
ROUND_KEYS = 1_000_000
SESSION_KEYS = 10_000


@dataclass(frozen=True, slots=True)
class Layout:
    """The rows of a round. No row is used in two rounds, so that a statement that comes late harms nobody."""

    number: int
    sessions: int

    @property
    def first_key(self) -> int:
        return self.number * ROUND_KEYS

    @property
    def keys(self) -> range:
        return range(self.first_key, self.first_key + ROUND_KEYS)

    @property
    def pairs(self) -> dict[Row, Row]:
        """Registers that all sessions change, each with the list that tells the order."""
        count = max(6, self.sessions // 2)
        return {
            Row(REGISTERS[number % 3], self.first_key + number): Row(LISTS[number // 3 % 2], self.first_key + number)
            for number in range(count)}

    def is_lasting(self, register: Row) -> bool:
        """Whether the shared register is always there: then a transaction may change it before it appends to the list."""
        return register.key % 2 == 0

    @property
    def initial(self) -> dict[Row, Value]:
        lists: dict[Row, Value] = dict.fromkeys(self.pairs.values(), "")
        return lists | {row: "a" for row in self.pairs if self.is_lasting(row)}

    def own_row(self, session: int, table: str, number: int) -> Row:
        return Row(table, self.first_key + session * SESSION_KEYS + number)

    def first_own_rows(self, session: int, table: str) -> tuple[Row, ...]:
        """A session's registers at the start of the round; it may have given some up since."""
        first = REGISTERS.index(table) * OWN_ROWS + 1
        return tuple(self.own_row(session, table, first + number) for number in range(OWN_ROWS))

    def scan(self, table: str) -> Look:
        """Reads all rows that the round has in a table."""
        rows = [row for pair in self.pairs.items() for row in pair if row.table == table]
        if table in REGISTERS:
            rows += [row for session in range(1, self.sessions + 1) for row in self.first_own_rows(session, table)]
        return Look(tuple(rows), keys=self.keys)


class End(enum.Enum):
    COMMIT = "commit"
    ROLL_BACK = "rollback"
    # The client goes: a block is not committed, any other statement is not waited for.
    LEAVE = "leave"


@dataclass(frozen=True, slots=True)
class Program:
    """A transaction as it is meant to be."""

    style: Style
    actions: tuple[Action, ...]
    # Of a block. Other transactions have the session's default.
    level: Level = Level.READ_COMMITTED
    end: End = End.COMMIT
    # 0: none.
    timeout_milliseconds: int = 0


@dataclass(slots=True)
class Workload:
    layout: Layout
    session: int
    random: Random
    without: frozenset[str] = frozenset()
    levels: tuple[Level, ...] = tuple(Level)
    default_level: Level = field(init=False)
    own: dict[str, list[Row]] = field(default_factory=dict)
    _rows: int = 0
    _elements: int = 0

    def __post_init__(self) -> None:
        self.own = {table: [self._new_row(table) for _ in range(OWN_ROWS)] for table in REGISTERS}
        self.default_level = self.random.choice(self.levels)

    def _new_row(self, table: str) -> Row:
        self._rows += 1
        return self.layout.own_row(self.session, table, self._rows)

    def give_up(self, program: Program) -> None:
        """The commit is in doubt, and may come late: its rows are left as they are, and others taken instead."""
        for action in program.actions:
            if isinstance(action, Change):
                for row in action.rows:
                    if row in self.own[row.table]:
                        self.own[row.table][self.own[row.table].index(row)] = self._new_row(row.table)

    # Programs

    def next(self) -> Program:
        # Seldom, because a change costs a statement.
        if self.random.random() < 0.05:
            self.default_level = self.random.choice(self.levels)
        program = self._program()
        if self._wants("timeouts", 0.03):
            program = replace(program, timeout_milliseconds=self.random.choice((1, 5, 20, 100)))
        if self._wants("leaving", 0.01):
            program = replace(program, end=End.LEAVE)
        return program

    def _wants(self, kind: str, probability: float) -> bool:
        return self.random.random() < probability and kind not in self.without

    def _program(self) -> Program:
        kind = self.random.random()
        if kind < 0.25:
            return Program(Style.AUTOCOMMIT, (self._change_own(),))
        if kind < 0.33:
            return Program(Style.AUTOCOMMIT, (self._append(self.random.choice(list(self.layout.pairs.values()))),))
        if kind < 0.45:
            return Program(Style.AUTOCOMMIT, (self._look(),))
        if kind < 0.55 and "queries" not in self.without:
            return Program(Style.QUERY, self._flat(self._units(self.random.randint(2, 3))))
        if kind > 0.8:
            return self._skew()
        return self._block()

    def _skew(self) -> Program:
        """Reads lists on both shards and appends to others: two such transactions at a time can make a write skew."""
        lists = list(self.layout.pairs.values())
        read = [self.random.choice([row for row in lists if row.table == table]) for table in LISTS]
        others = self.random.sample([row for row in lists if row not in read], 3)
        count = self.random.choice((1, 1, 2))
        read += others[count:count + self.random.randint(0, 1)]
        self.random.shuffle(read)
        looks = [Look(tuple(read))] if self.random.random() < 0.5 else [Look((row,)) for row in read]
        actions: list[Action] = [self._append(row) for row in sorted(others[:count], key=lambda row: row.key)]
        for look in looks:
            actions.insert(0 if self.random.random() < 0.8 else len(actions), look)
        is_query = self._wants("queries", 0.15)
        return Program(Style.QUERY if is_query else Style.BLOCK, tuple(actions), self.random.choice(self.levels))

    def _block(self) -> Program:
        units = self._units(self.random.randint(1, 5))
        level = self.random.choice(self.levels)
        if self._wants("savepoints", 0.3):
            self._add_savepoints(units)
        return Program(
            Style.BLOCK, self._flat(units), level, end=End.COMMIT if self.random.random() < 0.92 else End.ROLL_BACK)

    def _add_savepoints(self, units: list[tuple[Action, ...]]) -> None:
        """Between whole units only: what belongs together is undone together."""
        start = self.random.randint(0, len(units) - 1)
        end = self.random.randint(start + 1, len(units))
        if self.random.random() < 0.6:
            units.insert(end, (RollBackTo("s1"),))
        if end - start > 1 and self.random.random() < 0.3:
            units.insert(start + 1, (Savepoint("s2"),))
        units.insert(start, (Savepoint("s1"),))

    @staticmethod
    def _flat(units: list[tuple[Action, ...]]) -> tuple[Action, ...]:
        return tuple(action for unit in units for action in unit)

    def _units(self, count: int) -> list[tuple[Action, ...]]:
        shared = self.random.sample(list(self.layout.pairs), min(count, len(self.layout.pairs)))
        # Mostly in one order: a deadlock now and then is enough.
        if self.random.random() < 0.9:
            shared.sort(key=lambda row: row.key)
        units: list[tuple[Action, ...]] = []
        for _ in range(count):
            kind = self.random.random()
            if kind < 0.5:
                units.append((self._change_own(),))
            elif kind < 0.75:
                units.append(self._mark(shared.pop(0)))
            else:
                units.append((self._look(),))
        if self._wants("locking-reads", 0.1):
            rows = self.own[self.random.choice(REGISTERS)]
            units.insert(self.random.randint(0, len(units)), (Look((self.random.choice(rows),), locks=True),))
        return units

    # Statements

    def _value(self) -> str:
        if "same-values" in self.without:
            self._elements += 1
            return f"{self.session}:{self._elements}"
        return self.random.choice("ab")

    def _form(self, forms: Sequence[Form], weights: Sequence[int]) -> Form:
        form = self.random.choices(forms, weights)[0]
        return Form.SET if form is Form.SAME and "same-values" in self.without else form

    def _change_own(self) -> Change:
        form = self._form(list(Form), (8, 2, 2, 5, 1, 1, 2))
        rows = self.own[self.random.choice(REGISTERS)]
        chosen = tuple(rows) if self.random.random() < 0.2 else (self.random.choice(rows),)
        return Change(chosen, form, self._value(), returning=self.random.random() < 0.4)

    def _append(self, row: Row) -> Append:
        self._elements += 1
        return Append(row, f"{self.session}:{self._elements}", upserts=self.random.random() < 0.3)

    def _mark(self, register: Row) -> tuple[Action, ...]:
        """Changes a shared register and appends to its list: the order of the one is that of the other."""
        append = self._append(self.layout.pairs[register])
        is_lasting = self.layout.is_lasting(register)
        forms = (Form.SET, Form.SAME, Form.FLIP, Form.PUT) if is_lasting else (
            Form.SET, Form.FLIP, Form.PUT, Form.ADD, Form.REMOVE)
        change = Change((register,), self._form(forms, [1] * len(forms)), self._value(), returning=self.random.random() < 0.4)
        # Each pair has an order, so that few of the transactions that meet there wait for each other.
        is_change_first = (register.key % 4 == 0) != (self.random.random() < 0.05)
        return (change, append) if is_lasting and is_change_first else (append, change)

    def _look(self) -> Look:
        kind = self.random.random()
        pairs = list(self.layout.pairs.items())
        if kind < 0.3:
            rows = [row for table in REGISTERS for row in self.own[table]]
            return Look(tuple(self.random.sample(rows, self.random.choice((1, 1, 2, 4)))))
        if kind < 0.5:
            return Look(self.layout.first_own_rows(self.random.randint(1, self.layout.sessions), self.random.choice(REGISTERS)))
        if kind < 0.8:
            return Look(self.random.choice(pairs))
        return Look(tuple(row for _, row in self.random.sample(pairs, 3)))
