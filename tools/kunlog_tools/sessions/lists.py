"""Lists that many sessions append to: each tells the order of the transactions that have appended to it."""

from __future__ import annotations

import itertools
import math
from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from dataclasses import dataclass, field

from .history import Append, Change, Faults, History, Look, Outcome, Row, Step, Transaction, Value, standing, walk
from .registers import replay, shown


def elements(value: Value) -> list[str]:
    return (value or "").split()


@dataclass(slots=True)
class Lists:
    """The lists as they are at the end, and who appended what."""

    final: dict[Row, list[str]]
    owners: dict[str, Transaction] = field(default_factory=dict)
    # What no other transaction may ever see: it was rolled back.
    withdrawn: dict[str, Transaction] = field(default_factory=dict)
    # By list and session: the positions of the elements that the session was told to be committed, ascending.
    positions: dict[tuple[Row, int], list[int]] = field(default_factory=dict)

    def owner_at(self, row: Row, position: int) -> Transaction:
        return self.owners[self.final[row][position]]


def check_lists(history: History, faults: Faults) -> Lists:
    """What was told to be committed is there once, nothing that was rolled back is, and no transaction in half."""
    values = final_values(history)
    lists = Lists({row: elements(values.get(row)) for row in sorted(list_rows(history))})
    there = {element for final in lists.final.values() for element in final}
    for transaction in history.transactions:
        _check_transaction(transaction, lists, there, faults)
    for row, final in lists.final.items():
        seen: set[str] = set()
        for element in final:
            owner = lists.owners.get(element)
            if element in seen:
                faults.add(f"{row} holds {element} twice", (owner,) if owner else (), (row,), history.final.asked)
            elif owner is None and element not in lists.withdrawn:
                faults.add(f"{row} holds {element}, which nobody has appended", (), (row,), history.final.asked)
            seen.add(element)
        lists.final[row] = [element for element in dict.fromkeys(final) if element in lists.owners]
        for position, element in enumerate(lists.final[row]):
            if lists.owners[element].outcome is Outcome.COMMITTED:
                lists.positions.setdefault((row, lists.owners[element].session), []).append(position)
    return lists


def final_values(history: History) -> dict[Row, Value]:
    answer = history.final.steps[0].answer
    return (answer.values if answer else None) or {}


def list_rows(history: History) -> set[Row]:
    appended = {
        step.action.row for transaction in history.transactions for step in transaction.steps
        if isinstance(step.action, Append)}
    return appended | set(history.pairs.values())


def _check_transaction(transaction: Transaction, lists: Lists, there: set[str], faults: Faults) -> None:
    kept = [step.action for step in standing(transaction) if isinstance(step.action, Append)]
    if transaction.outcome is Outcome.REFUSED:
        kept = []
    valid = {append.element for append in kept}
    for step in transaction.steps:
        if not isinstance(step.action, Append):
            continue
        append = step.action
        if append.element in valid:
            lists.owners[append.element] = transaction
            continue
        lists.withdrawn[append.element] = transaction
        if append.element in there:
            faults.add(
                f"{append.row} holds {append.element}, which {transaction} was told to be rolled back",
                (transaction,), (append.row,), transaction.told)
    missing = [append for append in kept if append.element not in there]
    if transaction.outcome is Outcome.COMMITTED and missing:
        faults.add(
            f"{transaction} was told to be committed, and {missing[0].row} does not hold its {missing[0].element}",
            (transaction,), (missing[0].row,), transaction.told)


@dataclass(slots=True)
class Moment:
    """What was read in one snapshot: by a statement under READ COMMITTED, otherwise by a transaction."""

    reader: Transaction
    began: float
    ended: float
    registers: dict[Row, Value] = field(default_factory=dict)
    # How many elements of others were there.
    lists: dict[Row, int] = field(default_factory=dict)
    # Lists that the reader appends to under REPEATABLE READ or SERIALIZABLE: it must have seen all that came before.
    appended: set[Row] = field(default_factory=set)


class _Reader:
    """Sorts what one transaction reads into moments."""

    def __init__(self, history: History, transaction: Transaction, lists: Lists, faults: Faults) -> None:
        self.history, self.transaction, self.lists, self.faults = history, transaction, lists, faults
        self.moments: dict[int, Moment] = {}

    def moment(self, index: int, step: Step) -> Moment:
        key = 0 if self.transaction.is_repeatable else index
        if key not in self.moments:
            first = self.transaction.steps[0] if self.transaction.is_repeatable else step
            self.moments[key] = Moment(self.transaction, first.began, step.ended)
        return self.moments[key]

    def read(self) -> list[Moment]:
        # What the transaction has appended itself, by list; a register that it has changed is there with nothing.
        own: dict[Row, tuple[str, ...]] = {}
        for index, step in walk(self.transaction, own):
            if step.answer is None:
                continue
            match step.action:
                case Append(row, element):
                    moment = self.moment(index, step)
                    if self.transaction.is_repeatable:
                        moment.appended.add(row)
                    own[row] = (*own.get(row, ()), element)
                    if step.answer.count != 1:
                        self.fault(f"appends to {row}, and is told of {step.answer.count} rows", row, step)
                case Look():
                    for row, value in (step.answer.values or {}).items():
                        self.see(row, value, own.get(row), self.moment(index, step), step)
                case Change(rows):
                    for row in rows:
                        self.moment(index, step)
                        own[row] = ()
        return list(self.moments.values())

    def see(self, row: Row, value: Value, own: tuple[str, ...] | None, moment: Moment, step: Step) -> None:
        if row in self.lists.final:
            self.see_list(row, elements(value), own or (), moment, step)
        elif own is None:
            if moment.registers.setdefault(row, value) != value:
                self.fault(f"reads {shown(moment.registers[row])} in {row}, then {shown(value)}", row, step)

    def see_list(self, row: Row, seen: list[str], own: tuple[str, ...], moment: Moment, step: Step) -> None:
        count = len(seen) - len(own)
        if count < 0 or tuple(seen[count:]) != own:
            self.fault(f"reads [{' '.join(seen[-5:])}] at the end of {row}, where it appended {' '.join(own)}", row, step)
            return
        final = self.lists.final[row]
        if seen[:count] != final[:count]:
            place = next((at for at in range(count) if at >= len(final) or seen[at] != final[at]), 0)
            element = seen[place]
            owner = self.lists.withdrawn.get(element)
            why = f", which {owner} was told to be rolled back" if owner else (
                f"; at the end {final[place] if place < len(final) else 'nothing'} is in its place")
            self.fault(f"reads {element} in {row}{why}", row, step, owner)
            return
        if moment.lists.setdefault(row, count) != count:
            self.fault(f"reads {moment.lists[row]} elements of others in {row}, then {count}", row, step)

    def fault(self, text: str, row: Row, step: Step, other: Transaction | None = None) -> None:
        involved = (self.transaction, other) if other else (self.transaction,)
        self.faults.add(f"{self.transaction} {text}", involved, (row,), step.ended)


def moments(history: History, lists: Lists, faults: Faults) -> Iterator[Moment]:
    """All that was read, by moments; what a transaction reads of its own changes is compared at once."""
    for transaction in (*history.transactions, history.final):
        yield from _Reader(history, transaction, lists, faults).read()


@dataclass(slots=True)
class Versions:
    """A register that several sessions change: what it holds after each element of its list."""

    values: list[Value]
    # The earliest times at which an element after so many others was told, and was asked for: ascending.
    told: list[float]
    asked: list[float]

    def window(self, began: float, ended: float) -> range:
        """How many elements somebody may see who reads at one moment between the two."""
        return range(bisect_left(self.told, began), bisect_right(self.asked, ended) + 1)


def versions(history: History, lists: Lists, register: Row, faults: Faults) -> Versions:
    """Runs the transactions that appended to the register's list again, in the list's order."""
    row = history.pairs[register]
    owners = [lists.owners[element] for element in lists.final[row]]
    state: dict[Row, Value] = {register: history.initial.get(register)}
    values = [state[register]]
    for _, group in itertools.groupby(owners, key=lambda transaction: transaction.name):
        members = list(group)
        steps = standing(members[0])
        # A REPEATABLE READ transaction that changes the register has seen the last version from the beginning.
        is_certain = members[0].is_repeatable and any(
            isinstance(step.action, Change) and register in step.action.rows for step in steps)
        exact = None if is_certain else set[Row]()
        for step in steps:
            replay(members[0], step, state, exact, faults)
        values += [state[register]] * len(members)
    return Versions(values, _earliest([o.committed_by for o in owners]), _earliest([o.asked for o in owners]))


def _earliest(times: list[float]) -> list[float]:
    """For each place the earliest time there or later."""
    result, earliest = [], math.inf
    for time in reversed(times):
        earliest = min(earliest, time)
        result.append(earliest)
    return result[::-1]
