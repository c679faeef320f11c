"""The check of a history: faults in, in the order of their times; none where every answer can be right."""

from __future__ import annotations

from bisect import bisect_left

from .history import LOST, Fault, Faults, History, Level, Look, Row
from .lists import Lists, Moment, check_lists, final_values, moments, versions
from .order import check_serial_order, check_snapshot_order
from .registers import UNIQUE_VIOLATION, Doubt, Timeline, check_own_rows, own_rows, shown

# SQLSTATEs, or their beginnings: not supported, connection, duplicate key, rolled back, resources, lock timeout, cancelled or
# shut down.
EXPECTED_ERRORS = ("0A", "08", UNIQUE_VIOLATION, "40", "53", "55P03", "57", LOST)


def check(history: History, expects_serializable: bool = False) -> list[Fault]:
    """`expects_serializable`: REPEATABLE READ is judged as SERIALIZABLE, to show that the check can fail."""
    faults = Faults()
    _check_errors(history, faults)
    _check_scans(history, faults)
    owners = own_rows(history)
    timelines, doubts = check_own_rows(history, owners, faults)
    lists = check_lists(history, faults)
    read = list(moments(history, lists, faults))
    _check_others_rows(read, lists, owners, timelines, faults)
    _check_shared_registers(history, lists, read, faults)
    _check_doubts(history, lists, doubts, faults)
    check_snapshot_order(lists, read, faults)
    serial = {Level.SERIALIZABLE, Level.REPEATABLE_READ} if expects_serializable else {Level.SERIALIZABLE}
    check_serial_order(lists, read, serial, faults)
    return sorted(faults.found, key=lambda fault: fault.at)


def _check_errors(history: History, faults: Faults) -> None:
    """An error says that the client lost a race, a node or its time, or asks for what is not supported; all else is a fault."""
    for transaction in history.transactions:
        for step in transaction.steps:
            if step.error is not None and not step.error.startswith(EXPECTED_ERRORS):
                faults.add(
                    f"{transaction} is told of an error that no client can expect: {step.error} {step.message}",
                    (transaction,), (), step.ended)


def _check_scans(history: History, faults: Faults) -> None:
    """A report finds each row once, and the same rows each time that it reads a table."""
    for transaction in history.transactions:
        first: dict[str, dict[Row, str]] = {}
        for step in transaction.steps:
            if not isinstance(step.action, Look) or step.action.keys is None or step.answer is None:
                continue
            table = step.action.rows[0].table
            found = {row: value for row, value in (step.answer.values or {}).items() if value is not None}
            if step.answer.count != len(found):
                text = f"{transaction} reads {step.answer.count} rows with {len(found)} keys in {table}"
                faults.add(text, (transaction,), step.action.rows[:1], step.ended)
            before = first.setdefault(table, found)
            for row in sorted(before.keys() ^ found.keys()):
                text = f"{transaction} reads {shown(before.get(row))} in {row}, then {shown(found.get(row))}"
                faults.add(text, (transaction,), (row,), step.ended)


def _window(moment: Moment, lists: Lists, session: int, timeline: Timeline) -> range:
    """How many of a session's transactions a snapshot may contain, by the time and by what it shows of the lists."""
    window = timeline.window(moment.began, moment.ended)
    start, stop = window.start, window.stop
    for row, count in moment.lists.items():
        positions = lists.positions.get((row, session), [])
        seen = bisect_left(positions, count)
        if seen > 0:
            start = max(start, timeline.count_with(lists.owner_at(row, positions[seen - 1])))
        if seen < len(positions):
            stop = min(stop, timeline.count_with(lists.owner_at(row, positions[seen])))
    # If the lists contradict each other or the time, the check of the order says how.
    return range(start, stop) or window


def _check_others_rows(
    read: list[Moment], lists: Lists, owners: dict[Row, int], timelines: dict[int, Timeline], faults: Faults
) -> None:
    """What is read of another session's registers is how they were together after one of its transactions."""
    for moment in read:
        by_session: dict[int, list[Row]] = {}
        for row in moment.registers:
            if owners.get(row, moment.reader.session) != moment.reader.session:
                by_session.setdefault(owners[row], []).append(row)
        for session, rows in by_session.items():
            timeline = timelines[session]
            window = _window(moment, lists, session, timeline)
            if any(all(moment.registers[row] in timeline.possible(row, count) for row in rows) for count in window):
                continue
            last = tuple(timeline.transactions[max(0, window.start - 1):window.stop - 1])
            seen = ", ".join(f"{shown(moment.registers[row])} in {row}" for row in rows)
            right = " or ".join(dict.fromkeys(
                ", ".join("/".join(shown(value) for value in timeline.possible(row, count)) for row in rows)
                for count in window))
            faults.add(
                f"{moment.reader} reads {seen}, where it must find {right}", (moment.reader, *last), tuple(rows), moment.ended)


def _check_shared_registers(history: History, lists: Lists, read: list[Moment], faults: Faults) -> None:
    """A register that several sessions change holds what the order of its list says."""
    all_versions = {register: versions(history, lists, register, faults) for register in history.pairs}
    for moment in read:
        for register, value in moment.registers.items():
            if register not in all_versions:
                continue
            row = history.pairs[register]
            window = all_versions[register].window(moment.began, moment.ended)
            if row in moment.lists:
                window = range(moment.lists[row], moment.lists[row] + 1)
            possible = dict.fromkeys(all_versions[register].values[count] for count in window)
            if value in possible:
                continue
            writers = dict.fromkeys(lists.final[row][max(0, window.start - 1):window.stop - 1])
            right = " or ".join(shown(one) for one in possible)
            faults.add(
                f"{moment.reader} reads {shown(value)} in {register}; by the order of {row} it holds {right}",
                (moment.reader, *{lists.owners[element].name: lists.owners[element] for element in writers}.values()),
                (register, row), moment.ended)


def _check_doubts(history: History, lists: Lists, doubts: list[Doubt], faults: Faults) -> None:
    """A commit that nobody was told of has happened as a whole, or not at all."""
    final = final_values(history)
    there = {element for elements in lists.final.values() for element in elements}
    signs: dict[str, tuple[Doubt, dict[str, bool]]] = {
        doubt.transaction.name: (doubt, {
            f"{row} holds {shown(final.get(row))}": final.get(row) == after
            for row, (_, after) in doubt.registers.items()}) for doubt in doubts}
    for element, owner in lists.owners.items():
        if owner.name in signs:
            signs[owner.name][1][f"{element} is {'there' if element in there else 'missing'}"] = element in there
    for doubt, found in signs.values():
        if len(set(found.values())) > 1:
            faults.add(
                f"half of {doubt.transaction}, whose commit was in doubt, is there: {', '.join(found)}",
                (doubt.transaction,), tuple(doubt.registers), history.final.asked)
