"""Changes of a table on a MySQL shard that must look at its rows. Those that fail leave the table as it was."""

import json
from contextlib import suppress

from kunlog_tools.bench.common import Failure
from kunlog_tools.streams.site import expect, wait_until

from .sessions import Rows, Session, SQLFailure
from .site import MYSQL_SHARDS, PATIENCE_SECONDS, Site

ROWS: Rows = [(1, "a"), (2, None)]
LONG_COLUMNS = [f"c{number}" for number in range(8)]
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
        with site.postgres() as session:
            state = state_of(session, *(f"ALTER TABLE altered {action}" for action in actions))
        found = (state, site.sql("SELECT * FROM altered ORDER BY id"))
        expect(", ".join(actions), found, (wanted, ROWS) if isinstance(wanted, str) else (None, wanted))
        site.sql("DROP TABLE altered")
    check_long_row(site)
    check_index_for_kept_copy(site)
    check_drop_beside_reader(site)


def check_long_row(site: Site) -> None:
    """With all these indexes, InnoDB could not change the row any more. The shard refuses the last ones, in either dialect."""
    names = LONG_COLUMNS
    for connect, refusal in ((site.postgres, "0A000"), (site.mysql, "1235")):
        site.sql(
            f"CREATE TABLE altered ({', '.join(f'{name} varchar(760)' for name in names)}) WITH (shard = {MYSQL_SHARDS[0]})",
            f"INSERT INTO altered SELECT {', '.join(['text'] * len(names))} FROM repeat('😀', 760) text")
        with connect() as session:
            states = [state_of(session, f"CREATE INDEX by_{name} ON altered ({name})") for name in names]
        built = states.count(None)
        expect("answers to indexes for a long row", (states[0], states[built:]), (None, [refusal] * max(1, len(names) - built)))
        expect("indexes that exist", site.sql("SELECT count(*) FROM pg_indexes WHERE tablename = 'altered'"), [(built,)])
        expect("the row can be changed", site.sql("DELETE FROM altered RETURNING length(c0)"), [(760,)])
        site.sql("DROP TABLE altered")


def check_index_for_kept_copy(site: Site) -> None:
    """A table on an SQLite shard gets an index that its kept copy in MySQL cannot have. It must then not go back."""
    site.sql(
        f"CREATE TABLE kept (id int PRIMARY KEY, {', '.join(f'{name} varchar(760)' for name in LONG_COLUMNS)})"
        f" WITH (shard = {MYSQL_SHARDS[0]})",
        f"INSERT INTO kept SELECT 1, {', '.join(['text'] * len(LONG_COLUMNS))} FROM repeat('😀', 760) text")
    site.kunlog("table", "move", "kept", "--to", "1", "--keep-source")
    site.sql(*(f"CREATE INDEX ON kept ({name})" for name in LONG_COLUMNS))
    migration = max(one["id"] for one in json.loads(site.kunlog("migration", "list", "--json"))["migrations"])
    with suppress(Failure):
        site.kunlog("migration", "reverse", str(migration))
    expect("the table's shard, and its row", (site.shard_of("kept"), site.sql("DELETE FROM kept RETURNING id")), (1, [(1,)]))
    site.sql("DROP TABLE kept")


def check_drop_beside_reader(site: Site) -> None:
    """MySQL cannot drop a table that an open transaction has read. The shard must go on meanwhile, even under the same name."""
    creation = f"CREATE TABLE watched (id int PRIMARY KEY) WITH (shard = {MYSQL_SHARDS[0]})"
    site.sql(creation, "INSERT INTO watched VALUES (1)")
    with site.direct(site.servers(MYSQL_SHARDS[0])[0]) as reader, site.postgres() as session:
        reader.run("BEGIN")
        expect("the reader's rows", reader.run("SELECT id FROM postgres.watched"), [(1,)])
        for sql in ("DROP TABLE watched", creation, "INSERT INTO watched VALUES (2)"):
            session.run(sql)
        expect("the new table's rows", session.run("SELECT id FROM watched"), [(2,)])
        reader.run("COMMIT")
        wait_until(
            "the new table gets the name.", lambda: reader.run("SELECT id FROM postgres.watched") == [(2,)], PATIENCE_SECONDS)
    site.sql("DROP TABLE watched")


def state_of(session: Session, *statements: str) -> str | None:
    """That of the first statement that fails."""
    try:
        for statement in statements:
            session.run(statement)
    except SQLFailure as failure:
        return failure.state
    return None
