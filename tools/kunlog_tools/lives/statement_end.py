"""What the reference server answers if keys are checked at the end of the statement, as in standard SQL and in Kunlog.

The reference servers' own answers depend on the order of rows:

- They check a unique key row by row, so `SET id = id + 1` succeeds only if the row whose new key is free comes first. The check
  looks for such an order.
- PostgreSQL may check a foreign key before a later cascade has removed the row. So the foreign keys of a graph are deferred there.
"""

import itertools
import re
from collections.abc import Iterator
from dataclasses import replace

from kunlog_tools.compat.connection import Answer

from .servers import MySQLServer, PostgreSQLServer, Server
from .steps import Step, tokens

DUPLICATE_KEY = ("23505", "1062", "1761")
# A type such as json cannot be sorted, and so is in no key.
NO_ORDERING_OPERATOR = "42883"
# Leaves PostgreSQL one cheap plan: it reads the sorted rows, and finds each by its ctid.
PLAN = "SET LOCAL enable_seqscan = off; SET LOCAL jit = off; "
IMMEDIATE_LINK = re.compile(r"ALTER TABLE g\d ADD CONSTRAINT \w+_immediate FOREIGN KEY .*")
# Outside of a block, the commit makes these checks.
CHECK_LINKS = """
  DO $$ DECLARE names text := (
    SELECT string_agg(conname, ', ') FROM pg_constraint
    WHERE connamespace = current_schema()::regnamespace AND conname ~ '_immediate$');
  BEGIN
    IF names IS NOT NULL THEN EXECUTE format('SET CONSTRAINTS %s IMMEDIATE; SET CONSTRAINTS %1$s DEFERRED', names); END IF;
  END $$"""


def run_with_late_checks(reference: Server, step: Step) -> Answer:
    if not isinstance(reference, PostgreSQLServer):
        return run_in_any_order(reference, step)
    answer = run_in_any_order(reference, replace(step, sql=IMMEDIATE_LINK.sub(r"\g<0> INITIALLY DEFERRED", step.sql)))
    if step.is_write and reference.connection(step.session).status == "INTRANS":
        checked = reference.run(Step(CHECK_LINKS, step.session))
        return checked if checked.sqlstate else answer
    return answer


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
            attempt = reference.run(Step(sql, step.session))
            answer = answer if attempt.sqlstate == NO_ORDERING_OPERATOR else attempt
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
