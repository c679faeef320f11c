"""tools/bench replay: the statements of real applications on large, skewed tables, beside PostgreSQL."""

import argparse
import re
import statistics
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass, field, replace
from pathlib import Path

from kunlog_tools.applications.large_sites import APPLICATIONS
from kunlog_tools.applications.recording import LOGGING, SEQUENCE_WARM_UP, STRING, Recorder, Recording, Statement, Step
from kunlog_tools.applications.site import Site
from kunlog_tools.cluster import quick_start

from .common import Failure, progress, run
from .libpq import Connection
from .postgresql import Database, newest_postgresql, scratch_postgresql

# A statement may take FACTOR times PostgreSQL's time, plus the allowance.
FACTOR, ALLOWANCE_MILLISECONDS = 10, 2
# A step with a slow statement is repeated for this long, because a busy machine can delay a short statement in every round.
RETRY_SECONDS = 3
# On a busy machine, parallel workers and the compiler would only slow PostgreSQL down, and so lower the bar.
POSTGRESQL_SETTINGS = (*LOGGING, "max_parallel_workers_per_gather=0", "jit=off")
# The replay has its own transactions, and its own names for prepared statements.
NOT_REPLAYED = re.compile(r"(BEGIN|START TRANSACTION|COMMIT|ROLLBACK|DEALLOCATE \w+);?", re.IGNORECASE)
# Stands in for COMMIT, which checks Django's foreign keys.
DEFERRED_CHECKS = Statement("SET CONSTRAINTS ALL IMMEDIATE")


@dataclass
class Answer:
    milliseconds: float
    tag: str = ""
    rows: list[list[str | None]] = field(default_factory=list)
    error: str = ""


@dataclass
class Result:
    """The least times of one statement of a step, and how Kunlog's answer differs."""

    step: Step
    position: int
    kunlog_milliseconds: float
    postgresql_milliseconds: float
    problem: str

    @property
    def statement(self) -> Statement:
        return self.step.statements[self.position]

    @property
    def share_of_bar(self) -> float:
        return self.kunlog_milliseconds / bar(self.postgresql_milliseconds)


def add_arguments(commands: argparse._SubParsersAction) -> None:
    parser = commands.add_parser("replay", help="the statements of real applications on large, skewed tables")
    parser.add_argument("names", nargs="*", metavar="APPLICATION", help=f"only these of: {', '.join(APPLICATIONS)}")
    parser.add_argument("--rows", type=int, default=200_000, help="in each main table of a new recording (%(default)s)")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep dumps and statements here, and use those that exist")
    parser.add_argument("--ports", type=int, nargs=2, metavar=("KUNLOG", "POSTGRESQL"), help="running servers, for abc/abc")
    parser.add_argument("--loaded", action="store_true", help="with --ports and --keep: use the databases of the last run")
    parser.add_argument("--steps", nargs="+", default=[""], metavar="TEXT", help="only the steps whose names contain one of these")
    parser.add_argument("--rounds", type=int, default=5, help="of each step; a statement's least time counts (%(default)s)")
    parser.add_argument("--timeout", type=int, default=60, help="seconds for one statement (%(default)s)")
    parser.add_argument("--explain", action="store_true", help="print both plans of each statement that fails")
    parser.add_argument("--scratch", default="/var/tmp", help="where the servers live (/var/tmp)")
    parser.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if unknown := set(arguments.names) - set(APPLICATIONS):
        parser.error(f"unknown applications: {', '.join(sorted(unknown))}")
    if arguments.loaded and not (arguments.ports and arguments.keep):
        parser.error("--loaded needs --ports and --keep")
    if arguments.rows < 10_000 or min(arguments.rounds, arguments.timeout) < 1:
        parser.error("--rows must be at least 10000, and the other numbers at least 1")


def benchmark(arguments: argparse.Namespace) -> None:
    with ExitStack() as stack:
        scratch = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch)))
        ports = arguments.ports
        if not ports:
            options = [word for setting in POSTGRESQL_SETTINGS for word in ("-c", setting)]
            peer = stack.enter_context(scratch_postgresql(newest_postgresql(None), arguments.scratch, options))
            ports = [stack.enter_context(quick_start(arguments.kunlog, str(scratch), tolerates_stalls=True)).port, peer.port]
        failed = 0
        for name in arguments.names or APPLICATIONS:
            recording = Recording(arguments.keep or scratch, name)
            if not arguments.loaded:
                if not recording.script.exists():
                    record(recording, Site(name, scratch / name, ports[1]), arguments.rows)
                for port in ports:
                    load(recording, port)
            elif not recording.script.exists():
                raise Failure(f"{recording.script} is missing: run without --loaded first")
            failed += check(recording, ports, arguments)
    if failed:
        raise Failure(f"{failed} statements are too slow, or do not give PostgreSQL's answer")


def record(recording: Recording, site: Site, rows: int) -> None:
    progress(f"filling {site.name} …")
    recording.folder.mkdir(parents=True, exist_ok=True)
    recorder = Recorder(site, recording)
    APPLICATIONS[site.name](site, recorder, rows)
    recorder.finish()


def load(recording: Recording, port: int) -> None:
    progress(f"loading {recording.name} at port {port} …")
    database = Database(recording.name, "127.0.0.1", port, "abc", "abc", "postgres")
    database.psql(f"DROP DATABASE IF EXISTS {recording.name}")
    database.psql(f"CREATE DATABASE {recording.name}")
    database.database = recording.name
    run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-f", str(recording.dump)], env=database.environment())
    database.psql("VACUUM ANALYZE")


def check(recording: Recording, ports: list[int], arguments: argparse.Namespace) -> int:
    """Replays an application, and prints its failures. Statements that differ only in their values count as one, by the worst."""
    steps = list(replayed([step for step in recording.steps() if any(text in step.name for text in arguments.steps)]))
    with ExitStack() as stack:
        kunlog, peer = (stack.enter_context(closing(Connection(port, database=recording.name))) for port in ports)
        for connection in kunlog, peer:
            connection.execute(f"SET TimeZone = 'UTC'; SET statement_timeout = '{arguments.timeout}s'")
        results: list[Result] = []
        for step in steps:
            progress(f"replaying {recording.name}: {step.name}")
            results += measure(step, kunlog, peer, arguments.rounds)
        if not results:
            raise Failure(f"no step of {recording.name} has such a name")
        results.sort(key=lambda result: (bool(result.problem), result.share_of_bar))
        worst = {shape(result.statement.sql): result for result in results}
        failures = [result for result in worst.values() if result.problem or result.share_of_bar > 1]
        for result in sorted(failures, key=lambda result: -result.share_of_bar):
            print(
                f"{recording.name}, {result.step.name}: {result.kunlog_milliseconds:,.2f} ms,",
                f"PostgreSQL {result.postgresql_milliseconds:,.2f} ms: {result.problem or 'too slow'}")
            print(f"    {' '.join(result.statement.sql.split())}")
            if result.statement.parameters:
                print(f"    parameters: {result.statement.parameters}")
            if arguments.explain:
                print(f"  Kunlog:\n{plan(result, kunlog)}\n  PostgreSQL:\n{plan(result, peer)}\n")
    mean = statistics.geometric_mean(result.kunlog_milliseconds / result.postgresql_milliseconds for result in worst.values())
    print(
        f"{recording.name}: {len(failures)} of {len(worst)} distinct statements fail ({len(results)} in all).",
        f"Kunlog takes {mean:.1f} times PostgreSQL's time, as a geometric mean.", flush=True)
    return len(failures)


def replayed(steps: list[Step]) -> Iterator[Step]:
    """The steps without BEGIN and COMMIT, and without the reads that an earlier step has sent with the same values."""
    seen: set[str] = set()
    for step in steps:
        statements = []
        for statement in step.statements:
            if not step.writes and statement.sql.startswith("SELECT"):
                if repr(statement) in seen:
                    continue
                seen.add(repr(statement))
            if not NOT_REPLAYED.fullmatch(statement.sql):
                statements.append(statement)
        yield replace(step, statements=statements + [DEFERRED_CHECKS] * step.writes)


def shape(sql: str) -> str:
    """The statement without its values."""
    return re.sub(r"\?(, ?\?)+", "?", re.sub(rf"{STRING}|\d+", "?", sql))


def play(step: Step, statements: list[Statement], connection: Connection) -> list[Answer]:
    """Runs the statements, in a transaction that is rolled back if the step writes. An error ends that transaction early."""
    for sequence, value in step.sequences.items():
        # After setval, Kunlog reserves 1, 2, 4, … values at a time. The step must not pay for these first reservations.
        calls = min(int(value), SEQUENCE_WARM_UP)
        connection.execute(f"SELECT setval('{sequence}', {int(value) - calls + 1}, false)")
        for _ in range(calls):
            connection.execute(f"SELECT nextval('{sequence}')")
    if step.writes:
        connection.execute("BEGIN")
    answers = []
    for statement in statements:
        began = time.perf_counter()
        try:
            answers.append(Answer(*connection.timed(statement.sql, statement.parameters, statement.is_prepared)))
        except Failure:
            answers.append(Answer((time.perf_counter() - began) * 1000, error=connection.message().splitlines()[0]))
            if step.writes:
                break
    if step.writes:
        connection.execute("ROLLBACK")
    for sequence, value in step.sequences.items():
        # Other steps may read last_value, which includes what Kunlog has reserved.
        connection.execute(f"SELECT setval('{sequence}', {value})")
    return answers


def bar(postgresql_milliseconds: float) -> float:
    return FACTOR * postgresql_milliseconds + ALLOWANCE_MILLISECONDS


def least(runs: list[list[Answer]]) -> list[float]:
    """Each statement's least time."""
    return [min(answer.milliseconds for answer in answers) for answers in zip(*runs)]


def measure(step: Step, kunlog: Connection, peer: Connection, rounds: int) -> Iterator[Result]:
    """PostgreSQL runs first and last, so that its answers show which values depend on the clock."""
    deadline = time.monotonic() + RETRY_SECONDS
    theirs = [play(step, step.statements, peer)]
    ours: list[list[Answer]] = []
    while True:
        ours.append(play(step, step.statements, kunlog))
        theirs.append(play(step, step.statements, peer))
        is_slow = any(our_time > bar(their_time) for our_time, their_time in zip(least(ours), least(theirs)))
        if any(answer.error for answer in ours[-1]) or (len(ours) >= rounds and not (is_slow and time.monotonic() < deadline)):
            break
    if errors := [answer.error for answers in theirs for answer in answers if answer.error]:
        raise Failure(f"PostgreSQL cannot replay the step '{step.name}': {errors[0]}")
    for position, (found, expected, our_time, their_time) in enumerate(zip(zip(*ours), zip(*theirs), least(ours), least(theirs))):
        problems = (difference(answer, expected, step.statements[position].sql) for answer in found)
        yield Result(step, position, our_time, their_time, next(filter(None, problems), ""))


def difference(found: Answer, expected: tuple[Answer, ...], sql: str) -> str:
    """Empty if Kunlog's answer is PostgreSQL's, in the columns that are the same in all of PostgreSQL's runs.

    The order of rows does not count, because applications sort by keys that tie. Nor does that of a list of numbers,
    if the statement has ARRAY(SELECT …), which they write without ORDER BY."""
    if found.error:
        return found.error
    tags = {answer.tag for answer in expected}
    if len(tags) > 1:
        return ""
    if found.tag not in tags:
        return f"{found.tag} instead of {expected[0].tag}"

    collects = re.search(r"ARRAY\(\s*SELECT", sql, re.IGNORECASE)

    def values(answer: Answer, columns: list[int]) -> list[str]:
        rows = ([row[column] for column in columns] for row in answer.rows)
        return sorted(repr([unordered(value) for value in row] if collects else row) for row in rows)

    width = len(expected[0].rows[0]) if expected[0].rows else 0
    stable = [column for column in range(width) if all(values(run, [column]) == values(expected[0], [column]) for run in expected)]
    pairs = zip(values(found, stable), values(expected[0], stable))
    return next((f"the row {ours[:300]} instead of {theirs[:300]}" for ours, theirs in pairs if ours != theirs), "")


def unordered(value: str | None) -> str | list[str] | None:
    return sorted(value[1:-1].split(",")) if value and re.fullmatch(r"\{[\d,]+\}", value) else value


def plan(result: Result, connection: Connection) -> str:
    """EXPLAIN ANALYZE of the statement, after the writes that precede it."""
    before = result.step.statements[:result.position] if result.step.writes else []
    explained = Statement(f"EXPLAIN ANALYZE {result.statement.sql}", result.statement.parameters)
    answer = play(result.step, [*before, explained], connection)[-1]
    return "\n".join(f"    {line}" for line, in answer.rows or [[answer.error]])
