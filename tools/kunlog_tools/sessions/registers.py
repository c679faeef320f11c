"""Registers that one session changes at a time: what they hold is known exactly, whatever others do."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from dataclasses import dataclass, field

from .history import Change, Faults, Form, History, Look, Outcome, Row, Step, Transaction, Value, changed, walk

UNIQUE_VIOLATION = "23505"


def shown(value: Value) -> str:
    return "no row" if value is None else f"'{value}'"


def replay(transaction: Transaction, step: Step, state: dict[Row, Value], exact: set[Row] | None, faults: Faults) -> None:
    """Compares a statement's answer with the registers in `state`, and brings them up to date.

    What it reads is compared for rows in `exact` only; None: for all. Changes are compared always: they hold the row.
    """
    match step.action:
        case Change() as change if state.keys() >= set(change.rows):
            _replay_change(transaction, step, change, state, faults)
            if exact is not None:
                exact.update(change.rows)
        case Look() if step.answer is not None:
            for row, value in (step.answer.values or {}).items():
                if row in state and (exact is None or row in exact) and state[row] != value:
                    faults.add(
                        f"{transaction} reads {shown(value)} in {row}, where it must find {shown(state[row])}",
                        (transaction,), (row,), step.ended)


def _replay_change(
    transaction: Transaction, step: Step, change: Change, state: dict[Row, Value], faults: Faults
) -> None:
    before = {row: state[row] for row in change.rows}
    held = ", ".join(f"{row} holds {shown(value)}" for row, value in before.items())
    if step.error == UNIQUE_VIOLATION and (change.form is not Form.INSERT or not any(before.values())):
        faults.add(f"{transaction} is told of a duplicate key, but {held}", (transaction,), change.rows, step.ended)
    if not transaction.may_have_run(step):
        return
    expected: dict[Row, Value] = {}
    for row in change.rows:
        state[row], returned = changed(change.form, change.value, before[row])
        if returned is not None:
            expected[row] = returned
    if step.answer is None:
        return
    if step.answer.count != len(expected):
        faults.add(
            f"{transaction}: '{change.form.value}' meets {step.answer.count} rows, not {len(expected)}: {held}",
            (transaction,), change.rows, step.ended)
    elif change.returning and step.answer.values != expected:
        told = ", ".join(f"{row}: {shown(value)}" for row, value in (step.answer.values or {}).items())
        faults.add(f"{transaction}: '{change.form.value}' returns {told}, but {held}", (transaction,), change.rows, step.ended)


@dataclass(slots=True)
class Timeline:
    """The registers of one session after each of its transactions."""

    transactions: list[Transaction] = field(default_factory=list)
    # By row: after how many transactions it began to hold one of the values. Two, where a commit is in doubt.
    values: dict[Row, list[tuple[int, frozenset[Value]]]] = field(default_factory=dict)

    def add(self, transaction: Transaction, before: dict[Row, Value], after: dict[Row, Value]) -> None:
        self.transactions.append(transaction)
        for row, value in after.items():
            if before[row] != value:
                possible = {value} if transaction.outcome is Outcome.COMMITTED else {value, before[row]}
                self.values[row].append((len(self.transactions), frozenset(possible)))

    def possible(self, row: Row, count: int) -> frozenset[Value]:
        """What the row may hold after so many transactions."""
        history = self.values[row]
        return history[bisect_right(history, count, key=lambda entry: entry[0]) - 1][1]

    def count_with(self, transaction: Transaction) -> int:
        """How many transactions there are up to and including this one."""
        return bisect_right(self.transactions, transaction.asked, key=lambda other: other.asked)

    def window(self, began: float, ended: float) -> range:
        """After how many transactions somebody may read who reads at one moment between the two."""
        first = bisect_left(self.transactions, began, key=lambda transaction: transaction.told)
        last = bisect_right(self.transactions, ended, key=lambda transaction: transaction.asked)
        return range(first, last + 1)


@dataclass(slots=True)
class Doubt:
    """A commit without an answer: each register with what it held before, and would hold afterwards."""

    transaction: Transaction
    registers: dict[Row, tuple[Value, Value]]


def own_rows(history: History) -> dict[Row, int]:
    """Which session changes a register that belongs to one."""
    return {
        row: transaction.session
        for transaction in history.transactions for step in transaction.steps if isinstance(step.action, Change)
        for row in step.action.rows if row not in history.pairs}


def check_own_rows(history: History, owners: dict[Row, int], faults: Faults) -> tuple[dict[int, Timeline], list[Doubt]]:
    """Every session finds what it wrote, and every statement meets the rows that are there."""
    states: defaultdict[int, dict[Row, Value]] = defaultdict(dict)
    timelines: defaultdict[int, Timeline] = defaultdict(Timeline)
    doubts: list[Doubt] = []
    for row, session in owners.items():
        states[session][row] = history.initial.get(row)
        timelines[session].values[row] = [(0, frozenset({states[session][row]}))]
    for transaction in history.transactions:
        before = states[transaction.session]
        after = dict(before)
        for _, step in walk(transaction, after):
            replay(transaction, step, after, None, faults)
        if transaction.outcome is not Outcome.REFUSED:
            timelines[transaction.session].add(transaction, before, after)
        if transaction.outcome is Outcome.COMMITTED:
            states[transaction.session] = after
        elif transaction.outcome is Outcome.UNKNOWN:
            doubt = Doubt(transaction, {row: (before[row], after[row]) for row in after if before[row] != after[row]})
            doubts.append(doubt)
            # The session leaves them alone from now on: the commit may still come.
            for row in doubt.registers:
                del before[row]
    return timelines, doubts
