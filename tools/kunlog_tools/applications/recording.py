"""Records an application's statements from PostgreSQL's log, with a dump of the data that they began with."""

import json
import re
from contextlib import closing
from dataclasses import asdict, dataclass, field
from pathlib import Path

from kunlog_tools.bench.common import Failure, progress, run, wait_until
from kunlog_tools.bench.libpq import Connection
from kunlog_tools.bench.postgresql import Database

from .site import Site

# The settings that a PostgreSQL needs for recording.
LOGGING = ("logging_collector=on", "log_destination=jsonlog", "log_rotation_size=0", "log_rotation_age=0")
# A replay takes so many values from a sequence before a step uses it.
SEQUENCE_WARM_UP = 32
MARKER = "SELECT 'the next step'"
STRING = r"'(?:[^']|'')*'"
PARAMETER = re.compile(rf"\$\d+ = (NULL|{STRING})")


@dataclass
class Statement:
    sql: str
    # None if the driver used the simple protocol.
    parameters: list[str | None] | None = None
    is_prepared: bool = False


@dataclass
class Step:
    """One request or command. It must not depend on the writes of other steps, because a replay rolls them back."""

    name: str
    writes: bool
    # The sequences that the step has advanced, with their values before it. A rollback does not restore them.
    sequences: dict[str, str]
    statements: list[Statement] = field(default_factory=list)


@dataclass
class Recording:
    """The files of one application."""

    folder: Path
    name: str

    @property
    def dump(self) -> Path:
        return self.folder / f"{self.name}.sql"

    @property
    def script(self) -> Path:
        return self.folder / f"{self.name}.json"

    def steps(self) -> list[Step]:
        return [
            Step(**step | {"statements": [Statement(**statement) for statement in step["statements"]]})
            for step in json.loads(self.script.read_text())]


class Recorder:
    """The application fills its tables, calls `start`, and calls `step` before each piece of work."""

    def __init__(self, site: Site, recording: Recording) -> None:
        self.recording = recording
        self.database = Database("postgresql", "127.0.0.1", site.port, "abc", "abc", site.name)
        # Each step's name, with the next transaction ID and the sequences' values at its start.
        self.marks: list[tuple[str, str, dict[str, str]]] = []

    def start(self) -> None:
        """Dumps the data. Sessions that begin later are logged."""
        self.connection = Connection(self.database.port, database=self.database.database)
        ((self.log,),) = self.connection.execute("SELECT pg_current_logfile('jsonlog')")
        if not self.log:
            raise Failure(f"to record statements, PostgreSQL needs these settings: {', '.join(LOGGING)}")
        self.connection.execute("VACUUM ANALYZE")
        self.connection.execute(f"SELECT nextval(oid) FROM pg_class, generate_series(1, {SEQUENCE_WARM_UP}) WHERE relkind = 'S'")
        run(["pg_dump", "--no-owner", "--file", str(self.recording.dump)], env=self.database.environment())
        ((self.log_offset,),) = self.connection.execute(f"SELECT size FROM pg_stat_file('{self.log}')")
        self.connection.execute(f"ALTER DATABASE {self.database.database} SET log_statement = 'all'")

    def step(self, name: str) -> None:
        progress(f"recording {self.recording.name}: {name}")
        ((transaction,),) = self.connection.execute("SELECT pg_snapshot_xmax(pg_current_snapshot())")
        self.marks.append((name, transaction, dict(self.connection.execute("SELECT sequencename, last_value FROM pg_sequences"))))
        self.database.psql(MARKER)

    def finish(self) -> None:
        self.step("the end")
        steps = [
            Step(name, transaction != next_transaction, {key: value for key, value in before.items() if value != after[key]})
            for (name, transaction, before), (_, next_transaction, after) in zip(self.marks, self.marks[1:])]
        with closing(self.connection):
            logged = wait_until("PostgreSQL has written its log", self.logged_steps)
        for step, statements in zip(steps, logged):
            step.statements = statements
            # A write that found no rows took no transaction ID, but may find some later.
            step.writes |= any(re.match(r"\s*(INSERT|UPDATE|DELETE)", statement.sql, re.IGNORECASE) for statement in statements)
        self.recording.script.write_text(json.dumps([asdict(step) for step in steps], indent=1))

    def logged_steps(self) -> list[list[Statement]]:
        """The statements of each step, or nothing while the log lacks the last marker."""
        ((text,),) = self.connection.execute(f"SELECT pg_read_file('{self.log}', {self.log_offset}, 1000000000)")
        parts: list[list[Statement]] = [[]]
        for line in text.split("\n")[:-1]:
            entry = json.loads(line)
            logged = re.fullmatch(r"(?:statement|execute (\S+)): (.*)", entry.get("message", ""), re.DOTALL)
            if not logged or entry.get("dbname") != self.database.database:
                continue
            name, sql = logged.groups()
            if sql == MARKER:
                parts.append([])
            elif name:
                literals = PARAMETER.findall(entry.get("detail", ""))
                values = [None if literal == "NULL" else literal[1:-1].replace("''", "'") for literal in literals]
                parts[-1].append(Statement(sql, values, is_prepared=name != "<unnamed>"))
            else:
                parts[-1].append(Statement(sql))
        return parts[1:-1] if len(parts) > len(self.marks) else []
