"""Whether there is an order in which all commits and all readings can have happened.

The lists give the dependencies between transactions (Adya, "Weak Consistency", 1999; Kingsbury and Alvaro, "Elle", 2020):

- ww: one appended to a list before the other;
- wr: the second saw what the first appended;
- rw: the first did not see what the second appended.

In the snapshot order each commit is a point, and each snapshot is a point before its transaction's commit. wr leads from a commit
to a snapshot, rw from a snapshot to a commit, and ww from a commit to the next writer's commit, and to its snapshot if it has only
one. No edge leads from a commit back to its snapshot, so a circle never has two rw edges in a row: these are the circles that
snapshot isolation forbids (Cerone and Gotsman, "Analysing Snapshot Isolation", 2016). Further edges lead from what had ended to
what began later. A circle is half a transaction, a stale reading, a lost update or a fork.

In the serial order each committed SERIALIZABLE transaction is one point, so every circle of dependencies counts: write skew too.
"""

from __future__ import annotations

import itertools
import math
from bisect import bisect_left

from .graph import Graph, explain, involved, shortest_circle
from .history import Faults, Level, Outcome, Row, Transaction
from .lists import Lists, Moment


def check_snapshot_order(lists: Lists, moments: list[Moment], faults: Faults) -> None:
    _check(_snapshot_graph(lists, moments), "no order of transactions", faults)


def check_serial_order(lists: Lists, moments: list[Moment], levels: set[Level], faults: Faults) -> None:
    """Among the committed transactions of these levels."""
    _check(_serial_graph(lists, moments, levels), "no serial order", faults)


def _check(graph: Graph, subject: str, faults: Faults) -> None:
    circle = shortest_circle(graph)
    if not circle:
        return
    transactions = involved(graph, circle)
    rows = tuple(dict.fromkeys(edge.row for edge in circle if edge.row))
    faults.add(
        f"{subject} explains that {explain(graph, circle)}", tuple(transactions), rows,
        max(transaction.told for transaction in transactions))


def _writers(lists: Lists) -> dict[Row, list[Transaction]]:
    """By list: who appended each element."""
    return {row: [lists.owners[element] for element in final] for row, final in lists.final.items()}


def _connect_writers(graph: Graph, commits: dict[str, int], writers: list[Transaction], row: Row) -> None:
    """ww, between those that have a point."""
    for one, other in itertools.pairwise(writer for writer in writers if writer.name in commits):
        graph.connect(commits[one.name], commits[other.name], f"{one} appended to {row} before {other}", row)


def _connect_reading(
    graph: Graph, commits: dict[str, int], writers: list[Transaction], reader: Transaction, point: int, row: Row, count: int
) -> None:
    """wr from the last writer with a point among the first `count`, and rw to the very next writer.

    PostgreSQL notices no conflict with a later writer if one of another level came in between.
    """
    seen = next((writers[place] for place in reversed(range(count)) if writers[place].name in commits), None)
    if seen is not None:
        graph.connect(commits[seen.name], point, f"{reader} saw what {seen} appended to {row}", row)
    later = next((writers[place] for place in range(count, len(writers)) if writers[place] is not reader), None)
    if later is not None and later.name in commits:
        graph.connect(point, commits[later.name], f"{reader} did not see what {later} appended to {row}", row)


def _serial_graph(lists: Lists, moments: list[Moment], levels: set[Level]) -> Graph:
    graph = Graph()
    writers = _writers(lists)
    # A commit in doubt has happened if its elements are there.
    committed = [writer for order in writers.values() for writer in order]
    committed += [moment.reader for moment in moments if moment.reader.outcome is Outcome.COMMITTED]
    members = {transaction.name: transaction for transaction in committed if transaction.level in levels}
    points = {name: graph.point(transaction) for name, transaction in members.items()}
    for row, order in writers.items():
        _connect_writers(graph, points, order, row)
    for moment in moments:
        if moment.reader.name in points:
            for row, count in moment.lists.items():
                _connect_reading(graph, points, writers[row], moment.reader, points[moment.reader.name], row, count)
    return graph


def _snapshot_graph(lists: Lists, moments: list[Moment]) -> Graph:
    graph = Graph()
    writers = _writers(lists)
    members = {writer.name: writer for order in writers.values() for writer in order}
    commits = {name: graph.point(writer) for name, writer in members.items()}
    spans = [(writer.asked, writer.committed_by, commits[name]) for name, writer in members.items()]
    # By list and writer: who appended just before its first element.
    previous: dict[tuple[Row, str], Transaction | None] = {}
    for row, order in writers.items():
        _connect_writers(graph, commits, order, row)
        for one, other in zip([None, *order], order):
            previous.setdefault((row, other.name), one)
    for moment in moments:
        reader = moment.reader
        point = graph.point(reader)
        spans.append((moment.began, moment.ended, point))
        if reader.name in commits:
            graph.connect(point, commits[reader.name])
        for row, count in moment.lists.items():
            _connect_reading(graph, commits, writers[row], reader, point, row, count)
        for row in sorted(moment.appended):
            if before := previous.get((row, reader.name)):
                reason = f"{before} appended to {row} before {reader}, which is {reader.level.value.upper()}"
                graph.connect(commits[before.name], point, f"{reason} and so must have seen it", row)
    _connect_times(graph, spans)
    return graph


def _connect_times(graph: Graph, spans: list[tuple[float, float, int]]) -> None:
    """What had ended before something began comes before it: through a chain of points, one for each end."""
    ends = sorted((ended, point) for _, ended, point in spans if ended < math.inf)
    chain = [graph.point(None) for _ in ends]
    for link, next_link in itertools.pairwise(chain):
        graph.connect(link, next_link)
    for link, (_, point) in zip(chain, ends):
        graph.connect(point, link)
    times = [ended for ended, _ in ends]
    for began, _, point in spans:
        place = bisect_left(times, began) - 1
        if place >= 0:
            graph.connect(chain[place], point)
