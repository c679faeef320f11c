"""Changes of a table on a MySQL shard that must look at its rows. Those that fail leave the table as it was."""

from kunlog_tools.streams.site import expect

from .sessions import Rows, SQLFailure
from .site import MYSQL_SHARDS, Site

ROWS: Rows = [(1, "a"), (2, None)]
# Statements, and the rows after them or the SQLSTATE of the last one.
CASES: list[tuple[list[str], Rows | str]] = [
    (["ADD n serial"], [(1, "a", 1), (2, None, 2)]),
    (["ADD n int GENERATED ALWAYS AS (id * 2) STORED NOT NULL"], [(1, "a", 2), (2, None, 4)]),
    (["ALTER id TYPE int USING id + 10", "ADD UNIQUE (note)", "ADD n int"], [(11, "a", None), (12, None, None)]),
    (["ALTER note SET NOT NULL"], "23502"),
    (["ADD n int DEFAULT 1 UNIQUE"], "23505"),
    (["ADD n float8 DEFAULT 'NaN'"], "0A000"),
    (["ALTER note TYPE date USING 'infinity'"], "0A000"),
]


def check(site: Site) -> None:
    for actions, wanted in CASES:
        site.sql(
            f"CREATE TABLE altered (id int PRIMARY KEY, note text) WITH (shard = {MYSQL_SHARDS[0]})",
            "INSERT INTO altered VALUES (1, 'a'), (2, NULL)")
        state = None
        try:
            site.sql(*(f"ALTER TABLE altered {action}" for action in actions))
        except SQLFailure as failure:
            state = failure.state
        found = (state, site.sql("SELECT * FROM altered ORDER BY id"))
        expect(", ".join(actions), found, (wanted, ROWS) if isinstance(wanted, str) else (None, wanted))
        site.sql("DROP TABLE altered")
    check_long_row(site)


def check_long_row(site: Site) -> None:
    """With all these indexes, InnoDB could not change the row any more. The shard refuses them, and keeps the row."""
    names = [f"c{number}" for number in range(8)]
    site.sql(
        f"CREATE TABLE altered ({', '.join(f'{name} varchar(760)' for name in names)}) WITH (shard = {MYSQL_SHARDS[0]})",
        f"INSERT INTO altered SELECT {', '.join(['text'] * len(names))} FROM repeat('😀', 760) text")
    site.sql(*(f"CREATE INDEX by_{name} ON altered ({name})" for name in names))
    is_refused = False
    try:
        site.sql("ALTER TABLE altered ADD n int")
    except SQLFailure as failure:
        is_refused = "a MySQL shard cannot store this row" in str(failure) and "Drop the index" in str(failure)
    site.sql(*(f"DROP INDEX by_{name}" for name in names))
    deleted = site.sql("ALTER TABLE altered ADD n int", "DELETE FROM altered RETURNING length(c0)")
    expect("indexes for a long row", (is_refused, deleted), (True, [(760,)]))
    site.sql("DROP TABLE altered")
