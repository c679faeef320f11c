"""Changes of a table on a MySQL shard that must look at its rows. Those that fail leave the table as it was."""

from kunlog_tools.bench.common import Failure, wait_until
from kunlog_tools.streams.site import expect

from .sessions import Rows, Session, SQLFailure
from .site import MYSQL_SHARDS, PATIENCE_SECONDS, Site

ROWS: Rows = [(1, "a"), (2, None)]
ON_MYSQL = f"WITH (shard = {MYSQL_SHARDS[0]})"
LONG_ROW = "a MySQL shard cannot store this row"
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
            f"CREATE TABLE altered (id int PRIMARY KEY, note text) {ON_MYSQL}", "INSERT INTO altered VALUES (1, 'a'), (2, NULL)")
        with site.postgres() as session:
            failure = failure_of(session, *(f"ALTER TABLE altered {action}" for action in actions))
        found = (failure and failure.state, site.sql("SELECT * FROM altered ORDER BY id"))
        expect(", ".join(actions), found, (wanted, ROWS) if isinstance(wanted, str) else (None, wanted))
        site.sql("DROP TABLE altered")
    check_long_row(site)
    check_index_for_kept_copy(site)
    check_drop_beside_reader(site)


def create_long_row(site: Site, table: str, layout: str = ON_MYSQL) -> None:
    """With an index on each of its long columns, InnoDB could not change the table's row any more."""
    site.sql(
        f"CREATE TABLE {table} (id int, {', '.join(f'{name} varchar(760)' for name in LONG_COLUMNS)}) {layout}",
        *([f"CREATE TABLE {table}_rest PARTITION OF {table} DEFAULT {ON_MYSQL}"] if layout != ON_MYSQL else []),
        f"INSERT INTO {table} SELECT 1, {', '.join(['text'] * len(LONG_COLUMNS))} FROM repeat('😀', 760) text")


def check_long_row(site: Site) -> None:
    """The shard refuses the last indexes, in either dialect, and also for a partition."""
    for connect, state, layout in (
            (site.postgres, "0A000", ON_MYSQL), (site.mysql, "1235", ON_MYSQL), (site.postgres, "0A000", "PARTITION BY LIST (id)")):
        create_long_row(site, "altered", layout)
        with connect() as session:
            failures = [failure_of(session, f"CREATE INDEX by_{name} ON altered ({name})") for name in LONG_COLUMNS]
        answers = [failure and (failure.state, LONG_ROW in str(failure)) for failure in failures]
        built = answers.count(None)
        wanted = [None] * max(1, built) + [(state, True)] * max(1, len(LONG_COLUMNS) - built)
        expect(f"answers to indexes for a long row ({failures[-1]})", answers, wanted)
        expect("indexes that exist", site.sql("SELECT count(*) FROM pg_indexes WHERE tablename = 'altered'"), [(built,)])
        expect("the row can be changed", site.sql("DELETE FROM altered RETURNING length(c0)"), [(760,)])
        site.sql("DROP TABLE altered")


def check_index_for_kept_copy(site: Site) -> None:
    """A table on an SQLite shard gets an index that its kept copy in MySQL cannot have. It must then not go back."""
    create_long_row(site, "kept")
    site.run("table", "move", "kept", "--to", "1", "--keep-source")
    site.sql(*(f"CREATE INDEX ON kept ({name})" for name in LONG_COLUMNS))
    try:
        answer = site.run("migration", "reverse", str(site.last_migration()))
    except Failure as failure:
        answer = str(failure)
    expect(f"whether the way back names the reason ({answer})", LONG_ROW in answer, True)
    expect("the table's shard, and its row", (site.shard_of("kept"), site.sql("DELETE FROM kept RETURNING id")), (1, [(1,)]))
    site.sql("DROP TABLE kept")


def check_drop_beside_reader(site: Site) -> None:
    """MySQL cannot drop a table that an open transaction has read. The shard must go on meanwhile, even under the same name."""
    creation = f"CREATE TABLE watched (id int PRIMARY KEY) {ON_MYSQL}"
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


def failure_of(session: Session, *statements: str) -> SQLFailure | None:
    """That of the first statement that fails."""
    try:
        for statement in statements:
            session.run(statement)
    except SQLFailure as failure:
        return failure
    return None
