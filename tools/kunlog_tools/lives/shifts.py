"""The reference server's answer to an UPDATE that shifts unique keys, such as `SET id = id + 1`.

Kunlog checks keys at the end of the statement. The reference servers check each row, so they succeed only if they first change
the row whose new key is free. With the rows in that order, their answer is the right one, including all foreign key actions.
"""

import itertools
from collections.abc import Iterator

from kunlog_tools.compat.connection import Answer

from .servers import MySQLServer, Server
from .steps import Step, tokens

DUPLICATE_KEY = ("23505", "1062")
# Leaves PostgreSQL one cheap plan: it reads the sorted rows, and finds each by its ctid.
PLAN = "SET LOCAL enable_seqscan = off; SET LOCAL jit = off; "


def run_in_any_order(reference: Server, step: Step) -> Answer:
    """After a duplicate key, tries the rows in descending and in ascending order of each shifted column."""
    is_mysql = isinstance(reference, MySQLServer)
    attempts = list(sorted_updates(step.sql, is_mysql)) if step.verb == "UPDATE" else []
    # Outside of a block, both statements about the savepoint fail and change nothing.
    if attempts and not is_mysql:
        reference.run(Step("SAVEPOINT shift", step.session))
    answer = reference.run(step)
    for sql in attempts:
        if answer.sqlstate in DUPLICATE_KEY:
            if not is_mysql:
                reference.run(Step("ROLLBACK TO shift", step.session))
            answer = reference.run(Step(sql, step.session))
    return answer


def sorted_updates(sql: str, is_mysql: bool) -> Iterator[str]:
    parts = [token for token in tokens(sql) if not token.startswith("/*")]
    end = parts.index("RETURNING") if "RETURNING" in parts else len(parts)
    middle = parts.index("WHERE") if "WHERE" in parts else end
    update, where, returning = "".join(parts[:middle]), "".join(parts[middle:end]), "".join(parts[end:])
    assigned = [parts[place - 2] for place in range(middle) if parts[place] == "="]
    shifted = [name for name in assigned if parts[:middle].count(name) > 1]
    for name, direction in itertools.product(shifted, ("DESC", "ASC")):
        table, order = parts[2], f"{where} ORDER BY {name} {direction}"
        yield f"{update} {order}" if is_mysql else (
            f"{PLAN}{update} FROM (SELECT tableoid AS part, ctid AS place FROM {table} {order}) s"
            f" WHERE tableoid = s.part AND ctid = s.place {returning.replace('*', table + '.*')}")
