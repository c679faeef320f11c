"""Generates lives of tables, and compares Kunlog's answers and rows with those of PostgreSQL 15 or MariaDB 10.11.

It starts a quick start and a scratch reference server, unless --port and --reference-port name running ones. The exit status
is 0 without a finding, 1 with one, and 2 if the check could not run. docs/testing/checks.md says more.
"""

import argparse
import contextlib
import itertools
import signal
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from kunlog_tools.bench.common import Failure, progress
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql
from kunlog_tools.cluster import Cluster, quick_start
from kunlog_tools.compat.connection import Lost
from kunlog_tools.compat.mysql import scratch_mariadb
from kunlog_tools.program import add_kunlog_option, find_kunlog
from kunlog_tools.streams.site import Site

from . import replication
from .network import Network
from .pair import Finding, Pair, Run
from .seeds import GRAPH_EVERY, life_of
from .servers import MySQLServer, PostgreSQLServer, Server
from .shrink import Shrinker
from .splits import Splitter
from .stages import STAGES, Stages
from .steps import Step, parse_script, script_text
from .under_import import ImportedLife
from .under_subscriber import SubscribedLife

PROGRESS_SECONDS = 10


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="tools/check-lives", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--mysql", action="store_true", help="MySQL's dialect, beside MariaDB")
    parser.add_argument("--seed", type=int, default=1, help="of the first life; each further one has the next (%(default)s)")
    parser.add_argument("--seconds", type=float, help="no new life after so long (60, unless --lives is given)")
    parser.add_argument("--lives", type=int, metavar="N", help="so many lives")
    parser.add_argument("--graphs", action="store_true", help="only the seeds that give graphs of foreign keys")
    parser.add_argument("--split", action="store_true", help="splits the tables, with families and global indexes")
    parser.add_argument("--cut-leaders", action="store_true", help="with --split: a network partition in each life; needs root")
    parser.add_argument("--import", action="store_true", dest="imports", help="runs the lives at a source that Kunlog imports")
    parser.add_argument("--mysqld", metavar="FILE", help="with --import --mysql: this MySQL 8.4 server instead of MariaDB")
    parser.add_argument("--subscriber", action="store_true", help="runs the lives on split tables to which PostgreSQL subscribes")
    parser.add_argument("--script", type=Path, metavar="FILE", help="runs a script that was printed, instead of new lives")
    parser.add_argument("--batch", type=int, default=20, metavar="N", help="lives that share the stages (%(default)s)")
    parser.add_argument("--stages", metavar="NAME,…", help=f"after each batch: {', '.join(STAGES)} (all); or none")
    parser.add_argument("--findings", type=int, default=1, metavar="N", help="stops after so many (%(default)s)")
    parser.add_argument("--shrink-seconds", type=float, default=120, help="for each finding (%(default)s)")
    add_kunlog_option(parser)
    parser.add_argument("--port", type=int, help="of a running compute node, for the dialect's protocol")
    parser.add_argument("--data", help="with --port: the quick start's directory; without it, the only stage is the dump")
    parser.add_argument("--reference-port", type=int, help="of a running PostgreSQL or MariaDB with the user and password abc")
    parser.add_argument("--scratch", default="/var/tmp", help="where the servers that it starts keep their data (%(default)s)")
    given = parser.parse_args()
    if given.mysqld and not (given.imports and given.mysql):
        parser.error("--mysqld needs --import and --mysql")
    if given.subscriber and (given.imports or given.mysql):
        parser.error("--subscriber works with neither --import nor --mysql")
    for option in ("split", "script", "batch", "stages", "shrink_seconds", "port", "reference_port", "scratch"):
        if (given.imports or given.subscriber) and getattr(given, option) != parser.get_default(option):
            parser.error(f"--{option.replace('_', '-')} works with neither --import nor --subscriber")
    possible = list(STAGES) if given.data or not given.port else ["dump"]
    given.stages = possible if given.stages is None else [] if given.stages == "none" else given.stages.split(",")
    if unknown := [stage for stage in given.stages if stage not in possible]:
        parser.error(f"the stage {unknown[0]} needs --data" if unknown[0] in STAGES else f"there is no stage {unknown[0]}")
    if given.data and not given.port:
        parser.error("--data needs --port")
    if given.split and given.port and not given.data:
        parser.error("--split needs --data")
    if given.cut_leaders and (not given.split or given.port or given.reference_port):
        parser.error("--cut-leaders needs --split, and works with neither --port nor --reference-port")
    if given.seconds is None:
        given.seconds = float("inf") if given.lives else 60
    return given


@contextlib.contextmanager
def servers(given: argparse.Namespace) -> Iterator[tuple[Pair, Cluster | None]]:
    with contextlib.ExitStack() as stack:
        port, reference_port = given.port, given.reference_port
        if not reference_port and given.mysql:
            reference_port = stack.enter_context(scratch_mariadb(given.scratch))
        elif not reference_port:
            scratch = scratch_postgresql(newest_postgresql(None), given.scratch, ["-c", "fsync=off", "-c", "wal_level=logical"])
            reference_port = stack.enter_context(scratch).port
        loops = 1 if given.mysql else 2
        cluster = Cluster(find_kunlog(given.kunlog), given.data, loops) if given.data else None
        if not port:
            directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-lives-", dir=given.scratch))
            program, fails_over = find_kunlog(given.kunlog), given.cut_leaders or "failovers" in given.stages
            cluster = stack.enter_context(quick_start(program, directory, loops, tolerates_stalls=not fails_over))
            port = cluster.port + (3 if given.mysql else 0)
        pair: tuple[Server, Server]
        if given.mysql:
            # One loop of one compute node: each has its own range of AUTO_INCREMENT values.
            pair = MySQLServer("MariaDB", [reference_port]), MySQLServer("Kunlog", [port])
        else:
            ports = [port, port + 1] if cluster else [port]
            pair = PostgreSQLServer("PostgreSQL", [reference_port]), PostgreSQLServer("Kunlog", ports)
        for server in pair:
            stack.callback(server.close)
        yield Pair(*pair), cluster


def chosen_seeds(given: argparse.Namespace) -> Iterator[int]:
    seeds = (seed for seed in itertools.count(given.seed) if not given.graphs or seed % GRAPH_EVERY == 0)
    return itertools.islice(seeds, 1 if given.script else given.lives)


def check_replication(given: argparse.Namespace) -> int:
    """Returns the number of findings."""
    flags = "--import" + " --mysql" * given.mysql + f" --mysqld {given.mysqld}" * bool(given.mysqld)
    with Site(find_kunlog(given.kunlog), 0, given.mysqld, loops=1) as site:
        # Started here, so that a failure to start is no finding.
        _ = site.mariadb if given.mysql else site.postgresql
        return replication.check(
            lambda course: ImportedLife(site, course, given.mysql) if given.imports else SubscribedLife(site, course),
            chosen_seeds(given), given.seconds, given.findings, f"tools/check-lives {flags if given.imports else '--subscriber'}")


class Check:
    def __init__(self, given: argparse.Namespace, pair: Pair, cluster: Cluster | None, network: Network | None) -> None:
        self.given, self.pair, self.cluster = given, pair, cluster
        self.stages = Stages(pair, cluster, given.scratch)
        self.splitter = pair.splitter = Splitter(pair, cluster, network) if given.split and cluster else None
        self.began = self.last_progress = time.monotonic()
        self.lives = self.findings = 0
        # The seed with which each error was first reported.
        self.summaries: dict[str, int] = {}
        # The lives that wait for the stages, by their seeds.
        self.batch: dict[int, Run] = {}

    def run(self) -> None:
        given = self.given
        for seed in chosen_seeds(given):
            if self.findings >= given.findings or time.monotonic() - self.began > given.seconds:
                break
            life = life_of(seed, self.pair.reference)
            run = self.live(parse_script(given.script.read_text(encoding="utf-8")) if given.script else life)
            self.lives += 1
            if run.finding:
                self.report(run.finding, [seed], [run])
            else:
                self.batch[seed] = run
            if len(self.batch) >= given.batch:
                self.end_batch()
            if time.monotonic() - self.last_progress > PROGRESS_SECONDS:
                self.last_progress = time.monotonic()
                progress(self.summary())
        self.end_batch()

    def live(self, steps: Iterable[Step]) -> Run:
        try:
            return self.pair.live(steps)
        finally:
            if self.splitter:
                self.splitter.heal()

    def end_batch(self) -> None:
        batch, self.batch = self.batch, {}
        for stage in self.given.stages if batch and self.findings < self.given.findings else []:
            progress(f"{self.summary()}; {stage} of {len(batch)} lives …")
            if outcome := self.stages.check(stage, list(batch.values())):
                seeds = [seed for seed, run in batch.items() if outcome[0] is None or outcome[0] is run]
                self.report(outcome[1], seeds, list(batch.values()))
                return
        for run in batch.values():
            self.pair.drop(run.schema)

    def clean_up(self, runs: list[Run]) -> None:
        """Drops the lives. A finding may have stopped a shard: then a cluster that the check has started is replaced."""
        for run in runs:
            self.pair.reference.drop(run.schema)
        try:
            for run in runs:
                self.pair.kunlog.drop(run.schema)
            if any(run.finding and run.finding.is_fatal for run in runs) and self.cluster:
                self.cluster.run("cluster", "status")
        except (Failure, Lost):
            if self.given.port or not self.cluster:
                raise
            progress("the cluster has stopped serving; starting a new one …")
            self.pair.kunlog.close()
            self.cluster.stop()
            self.cluster.start(*self.cluster.fresh_options())
            port = self.cluster.port
            self.pair.kunlog.ports = [port + 3] if self.given.mysql else [port, port + 1]
            while self.batch:
                self.pair.reference.drop(self.batch.popitem()[1].schema)

    def attempt(self, steps: list[Step], stage: str) -> Finding | None:
        run = self.live(steps)
        if stage and not run.finding and (outcome := self.stages.check(stage, [run])):
            run.finding = outcome[1]
        self.clean_up([run])
        return run.finding

    def report(self, finding: Finding, seeds: list[int], runs: list[Run]) -> None:
        self.findings += 1
        stage, counts = finding.stage, self.pair.counts.copy()
        seconds = time.monotonic() - self.began
        print(f"WRONG: seed {', '.join(map(str, seeds))}, after {seconds:.0f} s: {stage + ': ' if stage else ''}"
              f"{finding.difference.kind} {finding.difference.detail}".strip(), flush=True)
        if finding.summary in self.summaries:
            print(f"-- The same errors as with seed {self.summaries[finding.summary]}\n")
            self.clean_up(runs)
            return
        if finding.summary:
            self.summaries[finding.summary] = seeds[0]
        try:
            self.clean_up(runs)
            if finding.steps and self.given.shrink_seconds:
                progress(f"shrinking {len(finding.steps)} steps …")
                finding = Shrinker(
                    finding, lambda steps: self.attempt(steps, stage), self.pair.rehearse, self.given.shrink_seconds).shrink()
        finally:
            self.pair.counts = counts
            lines = [*filter(None, [finding.probe]), *finding.answer_lines(self.pair.reference.name)]
            print(script_text(finding.steps) + "".join(f"-- {line}\n" for line in lines), end="")
            lives = f"--seed {seeds[0]} --lives {seeds[-1] - seeds[0] + 1}"
            source = f"--script {self.given.script}" if self.given.script else lives
            stages = ",".join(self.given.stages[:self.given.stages.index(stage) + 1]) if stage else "none"
            flags = " --mysql" * self.given.mysql + " --split" * self.given.split + " --cut-leaders" * self.given.cut_leaders
            print(f"-- Repeat it: tools/check-lives{flags} {source} --stages {stages}\n", flush=True)

    def summary(self) -> str:
        counts = self.pair.counts
        splits = f"{counts['split tables']} split tables, {counts['global indexes']} global indexes, " * self.given.split
        cuts = f"{counts['network partitions']} network partitions, " * self.given.cut_leaders
        return (
            f"{time.monotonic() - self.began:.0f} s: {self.lives} lives, {counts['steps']} steps ({counts['errors']} errors,"
            f" {counts['listed']} listed differences), {splits}{cuts}{self.findings} findings")


def main() -> int:
    given = parse()
    check = None
    # So that `kill` and `timeout` also stop the servers.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    try:
        if given.imports or given.subscriber:
            return 1 if check_replication(given) else 0
        network = Network() if given.cut_leaders else None
        with servers(given) as (pair, cluster):
            check = Check(given, pair, cluster, network)
            check.run()
            print(f"check-lives: {check.summary()}")
    except (Failure, Lost, OSError) as failure:
        print(f"tools/check-lives: {failure}", file=sys.stderr)
        return 1 if check and check.findings else 2
    return 1 if check.findings else 0


if __name__ == "__main__":
    sys.exit(main())
