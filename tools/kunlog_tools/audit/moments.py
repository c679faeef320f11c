"""Runs statements, and records the dump and the rows at the moments between them."""

import contextlib
import datetime
import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from . import dumps
from .clusters import SmallCluster
from .dumps import Dump, Subject, quoted
from .sources import Source, Statement

# Events that change no definition.
BOOKKEEPING_EVENT = re.compile(r"Transaction|Epoch|Statistics|SequenceReserved|DefinitionsAdded|SchemaChangeStated")
DEFINITION = re.compile(r"(CREATE|ALTER|DROP|GRANT|REVOKE|COMMENT|RENAME|REASSIGN)\b", re.IGNORECASE)
# Definitions can hide in these, or no dump is possible after them.
OPAQUE = re.compile(r"(BEGIN|START|DO|CALL|EXECUTE|LOCK|XA)\b|SET .*(autocommit|password)|.*;", re.IGNORECASE | re.DOTALL)
# Each of these adds or removes whole objects, so one of a series cannot hide another.
SERIES = re.compile(r"CREATE(?! OR REPLACE)|DROP(?! OWNED)", re.IGNORECASE)
TABLES = """
  SELECT c.oid, n.nspname, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p') AND n.nspname NOT IN ('pg_catalog', 'information_schema')"""

Rows = Counter[tuple[str | None, ...]]


@dataclass
class Moment:
    # The metadata log's last record.
    index: int
    dump: Dump
    # Those since the moment before that may have changed a definition.
    statements: list[Statement] = field(default_factory=list)
    # The parents of each table, by partitioning or inheritance.
    parents: dict[Subject, list[Subject]] = field(default_factory=dict)
    rows: dict[Subject, Rows] = field(default_factory=dict)
    # When the rows were read.
    time: str = ""

    @property
    def line(self) -> int:
        return self.statements[-1].line if self.statements else 0

    def lineage(self, subject: Subject) -> list[Subject]:
        """The table that the object is or belongs to, then that table's ancestors. Empty for other objects."""
        table = Subject(subject.database, "table", subject.schema, subject.table) if subject.table else subject
        if table not in self.parents:
            return []
        return [table, *(ancestor for parent in self.parents[table] for ancestor in self.lineage(parent))]


def read_rows(cluster: SmallCluster, table: Subject) -> Rows:
    """With the rows of its descendants."""
    return Counter(cluster.rows(f"SELECT * FROM {quoted(table.schema, table.name)}", table.database))


class Recorder:
    def __init__(self, cluster: SmallCluster, source: Source, empty: Dump, reads_rows: bool) -> None:
        self.cluster, self.source, self.reads_rows = cluster, source, reads_rows
        self.index = 0
        self.has_new_events()
        self.moments = [Moment(self.index, empty)]
        # The statements since the last call of `record`.
        self.pending: list[Statement] = []

    def run(self) -> None:
        series = None
        with contextlib.closing(self.source.run(self.cluster)) as statements:
            for statement in statements:
                if DEFINITION.match(statement.sql) or OPAQUE.match(statement.sql):
                    verb = SERIES.match(statement.sql)
                    previous, series = series, (verb[0].upper(), statement.login) if verb and not statement.is_in_block else None
                    if not statement.is_in_block and (series is None or series != previous):
                        self.record()
                self.pending.append(statement)
        self.record()

    def has_new_events(self) -> bool:
        events = self.cluster.rows(f"SELECT record, kind FROM kunlog.history WHERE record > {self.index}")
        self.index = max([self.index, *(int(str(record)) for record, _ in events)])
        return any(not BOOKKEEPING_EVENT.match(str(kind)) for _, kind in events)

    def record(self) -> None:
        pending, self.pending = self.pending, []
        done = [statement for statement in pending if not statement.has_failed]
        definitions = [statement for statement in done if DEFINITION.match(statement.sql)]
        # The log alone must not decide whether a dump is taken: the log is what is checked.
        if self.has_new_events() or definitions:
            dump = dumps.take(self.cluster, self.source.is_mysql)
            if dump != self.moments[-1].dump:
                self.moments.append(Moment(self.index, dump, definitions or pending, self.read_parents(dump)))
        last = self.moments[-1]
        if self.reads_rows and (done or not last.time):
            last.rows = {table: read_rows(self.cluster, table) for table in last.parents}
            last.time = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        # A session would block DROP DATABASE.
        self.cluster.disconnect(kept="postgres")

    def read_parents(self, dump: Dump) -> dict[Subject, list[Subject]]:
        parents: dict[Subject, list[Subject]] = {}
        for database in sorted({subject.database for subject in dump if subject.kind == "table"}):
            rows = self.cluster.rows(TABLES, database)
            tables = {oid: Subject(database, "table", str(schema), str(name)) for oid, schema, name in rows}
            links = self.cluster.rows("SELECT inhrelid, inhparent FROM pg_inherits ORDER BY inhseqno", database)
            for oid, table in tables.items():
                # A dump has no temporary tables.
                if table in dump:
                    parents[table] = [tables[parent] for child, parent in links if child == oid]
        return parents


def last_chances(moments: list[Moment], counts: Callable[[Moment, Subject], bool]) -> Iterator[tuple[Moment, set[Subject]]]:
    """The fewest moments that show every line of every object that counts, each with the objects that have new lines.

    A moment is chosen if the next statement removes a line that no chosen moment has shown."""

    def lines(moment: Moment) -> set[tuple[Subject, str]]:
        return {(subject, line.rstrip(",")) for subject, text in moment.dump.items() if counts(moment, subject) for line in text}

    shown = lines(moments[0])
    for moment, following in zip(moments, [*moments[1:], Moment(0, {})]):
        new = lines(moment) - shown
        if new - lines(following):
            shown |= new
            yield moment, {subject for subject, _ in new}
