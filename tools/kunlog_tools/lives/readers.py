"""Functions and triggers that read the table which their statement writes.

Their results depend on the order of rows. So a statement gives that order (VALUES, ORDER BY), changes one row, or changes equal
rows of `bag`, a table of one column without a key.
"""

from collections.abc import Iterator

from .graph import Graph, rows_text

QUERIES = ["count(*)", "coalesce(max(v), 0) % 50 + 1", "coalesce(sum(v), 0) % 7", "count(DISTINCT v)"]


class Readers:
    def __init__(self, graph: Graph) -> None:
        self.graph, self.chance = graph, graph.chance
        self.table = graph.any_table()

    def query(self, table: str) -> str:
        return f"(SELECT {self.chance.choice(QUERIES)} FROM {table})"

    def create(self) -> Iterator[str]:
        yield f"CREATE TABLE bag (v int){self.graph.placement()}"
        yield "INSERT INTO bag VALUES (1), (1), (1), (2), (2), (3)"
        for table in ("bag", self.table):
            yield self.function(f"read_{table}", self.query(table))
        if self.graph.happens(0.6):
            yield f"CREATE TABLE journal (seen int){self.graph.placement()}"
            for number in range(self.chance.randint(1, 2)):
                yield from self.trigger(f"f{number}")

    def function(self, name: str, query: str) -> str:
        head = f"CREATE FUNCTION {name}() RETURNS int"
        if self.graph.is_mysql:
            return f"{head} READS SQL DATA RETURN {query}"
        body = self.chance.choice([f"sql AS $$ SELECT {query}::int $$", f"plpgsql AS $$ BEGIN RETURN {query}; END $$"])
        return f"{head} {self.chance.choice(['VOLATILE', 'VOLATILE', 'STABLE'])} LANGUAGE {body}"

    def trigger(self, name: str) -> Iterator[str]:
        moment, event = self.chance.choice(["BEFORE", "AFTER"]), self.chance.choice(["INSERT", "UPDATE", "DELETE"])
        value = self.chance.choice([self.query("bag"), "read_bag()"])
        body = f"INSERT INTO journal VALUES ({value})"
        if moment == "BEFORE" and event != "DELETE":
            body = f"{'SET ' * self.graph.is_mysql}new.v = new.v + {value}"
        head = f"CREATE TRIGGER {name} {moment} {event} ON bag FOR EACH ROW"
        if self.graph.is_mysql:
            yield f"{head} {body}"
        else:
            yield f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {body}; RETURN coalesce(new, old); END $$"
            yield f"{head} EXECUTE FUNCTION {name}()"

    def write_bag(self) -> Iterator[str]:
        equal, limit = f"v = {self.graph.stored_value('bag', 'v')}", self.chance.randint(2, 9)
        source = self.chance.choice(self.graph.tables)
        yield self.chance.choice([
            "INSERT INTO bag VALUES (read_bag()), (read_bag()), (2)",
            f"INSERT INTO bag VALUES ({limit}), ({limit}), ({limit})",
            f"INSERT INTO bag SELECT read_bag() + id FROM {source} ORDER BY id{self.chance.choice(['', ' DESC'])}",
            f"INSERT INTO bag SELECT read_bag() FROM bag WHERE {equal}",
            f"UPDATE bag SET v = read_bag() WHERE {equal}",
            f"UPDATE bag SET v = v + 1 WHERE {equal} AND read_bag() % 3 <> {limit % 3}",
            f"DELETE FROM bag WHERE {equal} AND read_bag() > {limit}"])
        if not self.graph.has_failed_block():
            yield "SELECT * FROM bag"

    def write_table(self) -> Iterator[str]:
        table, call = self.table, f"read_{self.table}()"
        rows = rows_text([[*row[:-1], call] for row in self.graph.rows(table, 3)])
        one = f"id = {self.graph.stored_value(table, 'id')}"
        yield self.chance.choice([
            f"INSERT INTO {table} VALUES {rows}",
            f"INSERT INTO {table} SELECT id + 20, NULL, a, b, {call} FROM {table}{self.graph.where(table)} ORDER BY id",
            f"UPDATE {table} SET v = {call} WHERE {one}",
            f"DELETE FROM {table} WHERE {one} AND {call} > 2"])
