"""Writes in WITH. The main query reads the writes in the order in which they are written, so PostgreSQL runs them in that order."""

from collections.abc import Iterator

from .graph import Graph


def with_query(graph: Graph) -> Iterator[str]:
    chance = graph.chance
    first = graph.any_table()
    writes = [chance.choice([graph.insert, graph.update, graph.delete, graph.upsert])(first)]
    for number in range(1, chance.randint(1, 3)):
        table = graph.any_table()
        independent = chance.choice([graph.insert, graph.update, graph.delete])(table)
        writes.append(dependent_write(graph, table, f"w{number}") if graph.happens(0.6) else independent)
    parts = ", ".join(f"w{number} AS ({write} RETURNING *)" for number, write in enumerate(writes, 1))
    if len(writes) == 1 and graph.happens(0.7):
        yield f"WITH {parts} {dependent_write(graph, graph.any_table(), 'w1', reads_all=True)}"
    else:
        # The table still has the rows from before the statement.
        sources = [*(f"w{number}" for number in range(1, len(writes) + 1)), graph.any_table()]
        yield f"WITH {parts} " + " UNION ALL ".join(f"SELECT {number} AS part, * FROM {one}" for number, one in enumerate(sources))


def dependent_write(graph: Graph, table: str, source: str, reads_all: bool = False) -> str:
    """A write that uses the rows of an earlier one. With `reads_all`, the earlier one ends before this one writes a row."""
    column, other = graph.chance.choice(["id", "a"]), graph.any_table()
    keys = f"= ANY (ARRAY(SELECT id FROM {source}))" if reads_all else f"IN (SELECT id FROM {source})"
    return graph.chance.choice([
        f"INSERT INTO {table} SELECT id + {graph.chance.choice([0, 20])}, NULL, a, b, v FROM {source} ORDER BY id",
        f"UPDATE {table} SET v = (SELECT count(*) FROM {source}) + (SELECT sum(v) % 10 FROM {other}) WHERE {column} {keys}",
        f"UPDATE {table} SET a = {graph.value(table, 'a')} WHERE {column} {keys}",
        f"DELETE FROM {table} WHERE {column} {keys}"])
