"""The life of a graph of foreign keys, with some of: writes in WITH, functions that read their target, policies, a publication."""

import random
from collections.abc import Callable, Iterator

from .graph import Graph
from .policies import Policies
from .publications import Publication
from .readers import Readers
from .servers import Server
from .steps import Sending, Step
from .with_queries import with_query

ACTIONS = 22
Actions = dict[Callable[[], Iterator[str]], float]


class GraphLife:
    def __init__(self, seed: str, reference: Server) -> None:
        self.chance = random.Random(seed)
        self.graph = graph = Graph(self.chance, reference)
        self.readers = Readers(graph) if graph.happens(0.4) else None
        self.policies = Policies(graph) if not graph.is_mysql and graph.happens(0.35) else None
        self.publication = Publication(graph) if not graph.is_mysql and graph.happens(0.35) else None
        self.writes: Actions = {self.write: 10, lambda: with_query(graph): 0 if graph.is_mysql else 4}
        if self.readers:
            self.writes |= {self.readers.write_bag: 5, self.readers.write_table: 3}

    def steps(self) -> Iterator[Step]:
        """The caller runs each step before it asks for the next."""
        for sql in self.statements():
            step = Step(sql, self.graph.session)
            yield Step(sql, step.session, Sending.PARAMETERS) if step.is_write and self.graph.happens(0.3) else step

    def statements(self) -> Iterator[str]:
        yield from self.graph.create()
        for feature in (self.readers, self.policies, self.publication):
            yield from feature.create() if feature else ()
        yield from self.graph.fill()
        actions: Actions = {self.write_and_read: 10, self.block: 1}
        if policies := self.policies:
            actions |= {lambda: policies.as_role(self.write_and_read()): 12, policies.change: 1}
        if self.publication:
            actions[self.publication.change] = 0.3
        for _ in range(ACTIONS):
            self.graph.session = self.chance.choice([1, 1, 2])
            yield from self.any_of(actions)
        yield from self.publication.end() if self.publication else ()

    def any_of(self, actions: Actions) -> Iterator[str]:
        return self.chance.choices(list(actions), list(actions.values()))[0]()

    def write(self) -> Iterator[str]:
        table = self.graph.any_table()
        # Cascades empty the tables quickly.
        sql = self.graph.insert(table, 5) if len(self.graph.stored(table, "id")) < 2 else self.graph.write(table)
        has_returning = not self.graph.is_mysql and not sql.startswith("MERGE") and self.graph.happens(0.3)
        yield sql + " RETURNING *" * has_returning

    def write_and_read(self) -> Iterator[str]:
        yield from self.any_of(self.writes)
        if not self.graph.has_failed_block():
            yield self.graph.read()

    def block(self) -> Iterator[str]:
        yield "BEGIN"
        for _ in range(self.chance.randint(2, 3)):
            if not self.graph.has_failed_block():
                yield from self.write_and_read()
        yield "COMMIT" if self.graph.happens(0.7) else "ROLLBACK"
