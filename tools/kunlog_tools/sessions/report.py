"""A fault with the history around it, for people."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from .history import Append, Change, Fault, History, Look, Row, Step, Style, Transaction
from .registers import shown
from .statements import sql

# How many transactions of others are shown before those of the fault.
OTHERS = 5


@dataclass(frozen=True, slots=True)
class Event:
    """Something else that happened: a process was killed, a table was altered."""

    at: float
    text: str
    is_kill: bool = False


@dataclass(frozen=True, slots=True)
class Line:
    began: float
    ended: float
    who: str
    text: str
    told: str = ""

    def __str__(self) -> str:
        return f"  {self.began:9.3f} {self.ended:9.3f}  {self.who:<20}  {self.text}" + (f"  → {self.told}" if self.told else "")


def told(step: Step) -> str:
    if step.answer is None:
        return f"error {step.error} {step.message}".rstrip() if step.error else "nothing"
    rows = "1 row" if step.answer.count == 1 else f"{step.answer.count} rows"
    if step.answer.values is None:
        return rows if isinstance(step.action, (Change, Append)) else "done"
    values = ", ".join(f"{row}: {_short(shown(value))}" for row, value in step.answer.values.items())
    if not isinstance(step.action, Look):
        return f"{rows}; {values}"
    return f"({step.message}) {values}" if step.message else values


def _short(text: str) -> str:
    """The end of a long list is what matters."""
    return text if len(text) < 60 else "'… " + text[-50:]


def lines(transaction: Transaction, rows: set[Row] | None = None) -> list[Line]:
    """Its statements; of another one only those that change the rows."""
    who = f"{transaction.name} {transaction.node}"
    result = [
        Line(step.began, step.ended, who, sql(step.action), told(step)) for step in transaction.steps
        if rows is None or _touches(step, rows)]
    notes = ["one query"] if transaction.style is Style.QUERY else []
    notes += [transaction.level.value] if transaction.is_repeatable else []
    if notes and transaction.style is not Style.BLOCK:
        result = [Line(line.began, line.ended, who, f"({', '.join(notes)}) {line.text}", line.told) for line in result]
    if transaction.style is Style.BLOCK:
        began = transaction.steps[0].began if transaction.steps else transaction.asked
        isolation = f" isolation level {transaction.level.value}" if transaction.is_repeatable else ""
        result.insert(0, Line(began, began, who, f"begin{isolation}"))
        end = f"{transaction.outcome.value} {transaction.error or ''}".rstrip()
        result.append(Line(transaction.asked, transaction.told, who, "end of the transaction", end))
    return result


def _touches(step: Step, rows: set[Row]) -> bool:
    match step.action:
        case Change(changed):
            return not rows.isdisjoint(changed)
        case Append(row):
            return row in rows
    return False


def _orders(fault: Fault, history: History) -> dict[Row, list[Transaction]]:
    """By list: the fault's transactions in the order that it tells, and those before them."""
    owners = {
        step.action.element: transaction for transaction in history.transactions for step in transaction.steps
        if isinstance(step.action, Append)}
    answer = history.final.steps[0].answer
    result: dict[Row, list[Transaction]] = {}
    for row in sorted({history.pairs.get(row, row) for row in fault.rows}):
        elements = ((answer.values or {}).get(row) or "").split() if answer else []
        order = list({owners[one].name: owners[one] for one in elements if one in owners}.values())
        places = [place for place, transaction in enumerate(order) if transaction in fault.transactions]
        if places:
            result[row] = order[max(0, places[0] - OTHERS):places[-1] + 2]
    return result


def _others(fault: Fault, history: History, rows: set[Row]) -> list[Transaction]:
    """The last that changed the rows before the fault."""
    found = [
        transaction for transaction in history.transactions
        if transaction.told <= fault.at and any(_touches(step, rows) for step in transaction.steps)]
    return sorted(found, key=lambda transaction: transaction.told)[-OTHERS:]


def describe(fault: Fault, history: History, events: Iterable[Event]) -> str:
    """The fault, all that its transactions did, what others did to its rows before, and what happened meanwhile."""
    orders = _orders(fault, history)
    rows = set(fault.rows) | orders.keys()
    others = [transaction for order in orders.values() for transaction in order] or _others(fault, history, rows)
    found = [line for transaction in fault.transactions for line in lines(transaction)]
    for transaction in {one.name: one for one in others if one not in fault.transactions}.values():
        found += lines(transaction, rows)
    first = min((line.began for line in found), default=fault.at)
    found += [Line(event.at, event.at, "", f"*** {event.text}") for event in events if first <= event.at <= fault.at]
    found.sort(key=lambda line: (line.began, line.ended))
    head = f"  {'began':>9} {'ended':>9}  {'transaction, node':<20}  statement  → what the client was told"
    order_lines = [
        f"  The order of {row}: … {', '.join(transaction.name for transaction in order)}" for row, order in orders.items()]
    return "\n".join([f"WRONG: {fault.text}", *order_lines, head, *(str(line) for line in found)])


def whole(history: History, events: Iterable[Event]) -> str:
    """Every statement of a round, by time."""
    every = [line for transaction in (*history.transactions, history.final) for line in lines(transaction)]
    every += [Line(event.at, event.at, "", f"*** {event.text}") for event in events]
    return "\n".join(str(line) for line in sorted(every, key=lambda line: (line.began, line.ended))) + "\n"
