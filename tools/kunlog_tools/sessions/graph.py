"""A graph of what comes before what, and the search for a short circle in it."""

from __future__ import annotations

import itertools
from collections import deque
from dataclasses import dataclass, field

from .history import Row, Transaction

# How many edges a shortest circle is looked for from: any circle is a fault, a short one is easier to read.
SEARCHES = 300


@dataclass(frozen=True, slots=True)
class Edge:
    source: int
    target: int
    reason: str = ""
    row: Row | None = None


@dataclass(slots=True)
class Graph:
    transactions: list[Transaction | None] = field(default_factory=list)
    edges: list[list[Edge]] = field(default_factory=list)

    def point(self, transaction: Transaction | None) -> int:
        self.transactions.append(transaction)
        self.edges.append([])
        return len(self.edges) - 1

    def connect(self, source: int, target: int, reason: str = "", row: Row | None = None) -> None:
        if source != target:
            self.edges[source].append(Edge(source, target, reason, row))


def core(graph: Graph) -> set[int]:
    """The points that are left when those are taken away, again and again, that have nothing before or nothing after them."""
    left = set(range(len(graph.edges)))
    forward = [[edge.target for edge in edges] for edges in graph.edges]
    backward: list[list[int]] = [[] for _ in forward]
    for source, targets in enumerate(forward):
        for target in targets:
            backward[target].append(source)
    for outgoing, incoming in ((forward, backward), (backward, forward)):
        degrees = {point: sum(other in left for other in incoming[point]) for point in left}
        free = [point for point, degree in degrees.items() if degree == 0]
        while free:
            point = free.pop()
            left.discard(point)
            for other in outgoing[point]:
                if other in left:
                    degrees[other] -= 1
                    if degrees[other] == 0:
                        free.append(other)
    return left


def shortest_circle(graph: Graph) -> list[Edge]:
    """The edges of a circle with few reasons, which begins with one; empty only if there is no circle."""
    left = core(graph)
    best = _any_circle(graph, left)
    candidates = [edge for edge in best if edge.reason]
    candidates += (edge for point in sorted(left) for edge in graph.edges[point] if edge.reason and edge.target in left)
    for edge in candidates[:SEARCHES]:
        path = _path(graph, left, edge.target, edge.source, _weight(best) - 2)
        if path is not None:
            best = [edge, *path]
    first = next((place for place, edge in enumerate(best) if edge.reason), 0)
    return best[first:] + best[:first]


def _any_circle(graph: Graph, left: set[int]) -> list[Edge]:
    """Each point of the core leads to another, so a walk comes back to a point that it has passed."""
    walk: list[Edge] = []
    passed: dict[int, int] = {}
    if not left:
        return walk
    point = min(left)
    while point not in passed:
        passed[point] = len(walk)
        walk.append(next(edge for edge in graph.edges[point] if edge.target in left))
        point = walk[-1].target
    return walk[passed[point]:]


def _weight(edges: list[Edge]) -> int:
    return sum(1 for edge in edges if edge.reason)


def _path(graph: Graph, left: set[int], start: int, end: int, limit: int) -> list[Edge] | None:
    """A path with few reasons, at most `limit`: steps in time cost nothing."""
    came: dict[int, Edge | None] = {start: None}
    done: set[int] = set()
    waiting = deque([start])
    distance = {start: 0}
    while waiting:
        point = waiting.popleft()
        if point == end:
            break
        if point in done:
            continue
        done.add(point)
        for edge in graph.edges[point]:
            cost = distance[point] + (1 if edge.reason else 0)
            if edge.target in left and cost < distance.get(edge.target, limit + 1):
                distance[edge.target], came[edge.target] = cost, edge
                (waiting.append if edge.reason else waiting.appendleft)(edge.target)
    if end not in came:
        return None
    path: list[Edge] = []
    while (step := came[end]) is not None:
        path.append(step)
        end = step.source
    return path[::-1]


def explain(graph: Graph, circle: list[Edge]) -> str:
    """The circle, which begins with a reason, as a sentence; all steps in time between two reasons are one."""
    reasons: list[str] = []
    for has_reason, group in itertools.groupby(circle, key=lambda edge: bool(edge.reason)):
        edges = list(group)
        first, last = graph.transactions[edges[0].source], graph.transactions[edges[-1].target]
        if has_reason:
            reasons += [edge.reason for edge in edges]
        elif first is not last:
            reasons.append(f"{first} had ended before {last} began")
    return "; ".join(reasons)


def involved(graph: Graph, circle: list[Edge]) -> list[Transaction]:
    """The transactions that the sentence names."""
    points = [point for edge in circle if edge.reason for point in (edge.source, edge.target)]
    found = [transaction for point in points if (transaction := graph.transactions[point])]
    return list({transaction.name: transaction for transaction in found}.values())
