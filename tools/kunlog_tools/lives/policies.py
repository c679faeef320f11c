"""Row-level security: policies on the tables of a graph, and statements of a role to which they apply."""

from collections.abc import Iterator

from .graph import Graph
from .servers import ROLE
from .steps import SCHEMA


class Policies:
    def __init__(self, graph: Graph) -> None:
        self.graph, self.chance = graph, graph.chance
        # The table of each policy that has been created. Policy N has the name pN.
        self.tables: list[str] = []

    def create(self) -> Iterator[str]:
        yield f"GRANT USAGE ON SCHEMA {SCHEMA} TO {ROLE}"
        yield f"GRANT ALL ON ALL TABLES IN SCHEMA {SCHEMA} TO {ROLE}"
        for table in self.graph.tables:
            if self.graph.happens(0.7):
                yield f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY"
                yield self.policy(table, "PERMISSIVE", "ALL")
                if self.graph.happens(0.5):
                    yield self.any_policy(table)

    def condition(self, table: str) -> str:
        """Most rows meet it. A subquery reads only an earlier table, so that policies do not recurse."""
        number = self.chance.randint(1, 6)
        conditions = [f"v % 4 <> {number % 4}", f"id <> {number}", f"v < {number + 7}", f"a IS DISTINCT FROM {number}", "true"]
        for other in self.graph.tables[:self.graph.tables.index(table)]:
            conditions += [f"a IN (SELECT id FROM {other})", f"NOT EXISTS (SELECT FROM {other} o WHERE o.v = {table}.id)"]
        return self.chance.choice(conditions)

    def policy(self, table: str, kind: str, command: str) -> str:
        self.tables.append(table)
        using = f" USING ({self.condition(table)})" if command != "INSERT" else ""
        has_check = command == "INSERT" or command in ("ALL", "UPDATE") and self.graph.happens(0.5)
        check = f" WITH CHECK ({self.condition(table)})" if has_check else ""
        return f"CREATE POLICY p{len(self.tables)} ON {table} AS {kind} FOR {command}{using}{check}"

    def any_policy(self, table: str) -> str:
        command = self.chance.choice(["ALL", "SELECT", "INSERT", "UPDATE", "DELETE"])
        return self.policy(table, self.chance.choice(["PERMISSIVE", "RESTRICTIVE"]), command)

    def change(self) -> Iterator[str]:
        if not self.tables or self.graph.happens(0.5):
            yield self.any_policy(self.graph.any_table())
            return
        number, table = self.chance.choice(list(enumerate(self.tables, 1)))
        yield self.chance.choice([
            f"ALTER POLICY p{number} ON {table} USING ({self.condition(table)})", f"DROP POLICY p{number} ON {table}",
            f"ALTER TABLE {table} {self.chance.choice(['ENABLE', 'DISABLE'])} ROW LEVEL SECURITY"])

    def as_role(self, statements: Iterator[str]) -> Iterator[str]:
        yield f"SET ROLE {ROLE}"
        yield from statements
        yield "RESET ROLE"
