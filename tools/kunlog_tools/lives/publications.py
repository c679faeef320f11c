"""A publication of the tables of a graph. At the end of the life, the rows that each server's subscriber has are compared."""

from collections.abc import Iterator

from .graph import Graph
from .steps import RECEIVE, SCHEMA, SUBSCRIBE


class Publication:
    """It has the name of the life's schema, because all lives share one database."""

    def __init__(self, graph: Graph) -> None:
        self.graph, self.chance = graph, graph.chance

    def member(self, table: str) -> str:
        """PostgreSQL allows only the columns of the replica identity in a row filter."""
        columns = self.chance.choice(["", "", "", "", " (id, v)", " (id, u, a)"])
        return table + columns + self.chance.choice(["", "", " WHERE (id > 3)", " WHERE (id % 2 = 0)"])

    def members(self) -> str:
        if self.graph.happens(0.2):
            return f"TABLES IN SCHEMA {SCHEMA}"
        tables = [table for table in self.graph.tables if self.graph.happens(0.8)] or self.graph.tables
        return "TABLE " + ", ".join(self.member(table) for table in tables)

    def create(self) -> Iterator[str]:
        """Before the first row, so that the subscriber needs no initial copy."""
        for table in self.graph.tables:
            if self.graph.happens(0.15):
                identity = self.chance.choice(["FULL", "FULL", "FULL", "NOTHING"])
                # PostgreSQL announces the parent's identity, but sends the old row by the partition's. So they must agree.
                for suffix in ("", "_1", "_2") if table in self.graph.partitioned else ("",):
                    yield f"ALTER TABLE {table}{suffix} REPLICA IDENTITY {identity}"
        options = f"publish_via_partition_root = {self.graph.happens(0.8)}" + ", publish = 'insert'" * self.graph.happens(0.1)
        yield f"CREATE PUBLICATION {SCHEMA} FOR {self.members()} WITH ({options})"
        if self.graph.reference.rows(f"SELECT 1 FROM pg_publication WHERE pubname = '{SCHEMA}'"):
            yield SUBSCRIBE

    def change(self) -> Iterator[str]:
        table = self.graph.any_table()
        change = self.chance.choice([f"SET {self.members()}", f"ADD TABLE {self.member(table)}", f"DROP TABLE {table}"])
        yield f"ALTER PUBLICATION {SCHEMA} {change}"

    def end(self) -> Iterator[str]:
        """A dump of the schema would not restore the publication, so it ends before the stages."""
        if self.graph.reference.rows(f"SELECT 1 FROM pg_replication_slots WHERE slot_name = '{SCHEMA}'"):
            yield RECEIVE
        yield f"SELECT tablename, attnames, rowfilter FROM pg_publication_tables WHERE pubname = '{SCHEMA}'"
        yield f"DROP PUBLICATION IF EXISTS {SCHEMA}"
