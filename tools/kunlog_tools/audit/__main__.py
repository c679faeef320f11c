"""Runs the SQL files and generated lives, and compares the audit commands and restores with pg_dumpall and mysqldump.

  changes   `log diff` names each object whose dump has changed, and `log blame` names the login
  schemas   `log schema --at` loads into an empty cluster and gives the dump of that moment
  tables    a table that is restored by itself has the same definition and rows

It starts its own clusters. The exit status is 0 without a finding, 1 with one, and 2 if the check could not run.
docs/testing/checks.md says more.
"""

import argparse
import os
import random
import re
import shutil
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from kunlog_tools.bench.common import Failure, progress
from kunlog_tools.compat.connection import Lost
from kunlog_tools.program import add_kunlog_option, find_kunlog
from kunlog_tools.test.sql import files_named, label

from . import changes, dumps, schemas, tables
from .clusters import Site
from .findings import Finding, Report, failure_finding
from .moments import Moment, Recorder, last_chances
from .sources import GeneratedLife, Source, SQLFile

PROPERTIES = ["changes", "schemas", "tables"]
SHARE_SECONDS = 12
MEMORY = Path("/dev/shm")
SCRATCH_BYTES = 2 << 30


def named(name: str) -> list[Source]:
    if found := re.fullmatch(r"(postgresql|mysql)/(\d+)(?:-(\d+))?", name):
        return [GeneratedLife(seed, found[1] == "mysql") for seed in range(int(found[2]), int(found[3] or found[2]) + 1)]
    if Path(name).is_file():
        return [SQLFile(Path(name), name)]
    return [SQLFile(path, label(path)) for path in files_named(name)]


def share(sources: list[Source], seed: int) -> list[Source]:
    """Each dialect gets half of the time. Estimates decide, not the clock, so a seed always gives the same share."""
    chosen, seconds_left = [], dict.fromkeys((False, True), SHARE_SECONDS / 2)
    for source in random.Random(seed).sample(sources, len(sources)):
        if (seconds := source.estimated_seconds()) <= seconds_left[source.is_mysql]:
            seconds_left[source.is_mysql] -= seconds
            chosen.append(source)
    return chosen or sources[:1]


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/check-audit", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "names", nargs="*", metavar="NAME", default=["postgresql", "mysql", "kunlog", "postgresql/1-6", "mysql/1-6"],
        help="SQL files as for tools/test-sql, a file's path, or seeds of lives such as mysql/7 (all files, and the seeds 1-6)")
    parser.add_argument("--properties", default=",".join(PROPERTIES), metavar="NAME,…", help="only these (%(default)s)")
    parser.add_argument("--share", type=int, metavar="SEED", help="only a few files and lives, which the seed chooses")
    parser.add_argument("--one-by-one", action="store_true", help="restores each table with a command of its own (slow)")
    parser.add_argument("--verbose", action="store_true", help="prints every finding in full, not only the first of each kind")
    add_kunlog_option(parser)
    has_memory = MEMORY.is_dir() and shutil.disk_usage(MEMORY).free > SCRATCH_BYTES
    parser.add_argument("--scratch", default=MEMORY if has_memory else "/var/tmp", help="for the clusters' data (%(default)s)")
    given = parser.parse_args()
    if unknown := set(given.properties.split(",")) - set(PROPERTIES):
        parser.error(f"there is no property {min(unknown)}; choose from {', '.join(PROPERTIES)}")
    if unknown := {name for name in given.names if not named(name)}:
        parser.error(f"{min(unknown)} names no SQL file, folder or life")
    return given


class Check:
    def __init__(self, site: Site, given: argparse.Namespace, report: Report) -> None:
        self.site, self.given, self.report = site, given, report
        self.properties = [name for name in PROPERTIES if name in given.properties.split(",")]
        self.counts: Counter[str] = Counter()
        with site.source.restored(site.empty_backup) as cluster:
            self.empty = {is_mysql: dumps.take(cluster, is_mysql) for is_mysql in (False, True)}

    def run(self, source: Source) -> None:
        site, has_tables = self.site, "tables" in self.properties
        with site.source.restored(site.empty_backup) as cluster:
            if has_tables:
                shutil.rmtree(site.backup, ignore_errors=True)
                cluster.run("backup", "create", "--folder", site.backup)
            recorder = Recorder(cluster, source, self.empty[source.is_mysql], has_tables)
            moments = recorder.moments
            try:
                recorder.run()
            except (Failure, Lost) as failure:
                self.report.add(source.name, ",".join(self.properties), failure_finding("stopped early", moments[-1].line, failure))
            try:
                for name, findings in self.compare(moments, source.is_mysql):
                    self.counts[name] += 1
                    for finding in findings:
                        self.report.add(source.name, name, finding)
            except (Failure, Lost) as failure:
                self.report.add(source.name, ",".join(self.properties), failure_finding("cannot be checked", 0, failure))

    def compare(self, moments: list[Moment], is_mysql: bool) -> Iterator[tuple[str, list[Finding]]]:
        """Starting clusters takes most of the time, so a restore goes into a running cluster where it can."""
        site, restores = self.site, {}
        if "changes" in self.properties:
            yield from (("changes", findings) for findings in changes.check(site.source, moments))
        chosen = [moment for moment, _ in last_chances(moments, lambda *_: True)]
        if "tables" in self.properties:
            site.source.run("backup", "archive", "--folder", site.backup)
            restores = tables.due([moments[0], *chosen], self.given.one_by_one)
        for moment in chosen:
            batches = restores.get(moment.index, [])
            last = batches.pop() if batches and moment is moments[-1] else None
            if "schemas" in self.properties:
                with site.copy.restored(site.empty_backup) as copy:
                    yield "schemas", (findings := schemas.check(site.source, copy, moment, is_mysql))
                    # The copy lacks the rows that a foreign key may need, so a restore with a finding is repeated below.
                    if batches and not findings and not tables.check(site, copy, moment, batches[-1], is_mysql):
                        batches.pop()
                        yield "tables", []
            for batch in batches:
                with site.copy.restored(site.backup, "--time", moment.time) as copy:
                    yield "tables", tables.check(site, copy, moment, batch, is_mysql)
            if last:
                yield "tables", tables.check(site, site.source, moment, last, is_mysql)

    def summary(self) -> str:
        counts = ", ".join(f"{self.counts[name]} {name}" for name in self.properties)
        return f"{counts}; {len(self.report.places)} kinds of findings"


def main() -> int:
    given, began = parse(), time.monotonic()
    sources = [source for name in given.names for source in named(name)]
    if given.share is not None:
        sources = share(sources, given.share)
    # A run that is stopped early has then seen the inputs with the most definitions.
    sources.sort(key=lambda source: -source.estimated_seconds())
    report = Report(f"tools/check-audit --kunlog {given.kunlog}{' --one-by-one' * given.one_by_one}", given.verbose)
    # pg_dumpall does not pass the password of an address on to pg_dump.
    os.environ["PGPASSWORD"] = "abc"
    # So that `kill` and `timeout` also stop the clusters.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    try:
        with tempfile.TemporaryDirectory(prefix="kunlog-audit-", dir=given.scratch) as directory:
            check = Check(Site(find_kunlog(given.kunlog), directory), given, report)
            for number, source in enumerate(sources, 1):
                progress(f"{time.monotonic() - began:.0f} s: {check.summary()}; {source.name} ({number} of {len(sources)}) …")
                check.run(source)
    except (Failure, Lost, OSError) as failure:
        print(f"tools/check-audit: {failure}", file=sys.stderr)
        return 1 if report.places else 2
    finally:
        report.print_places()
    print(f"check-audit: {time.monotonic() - began:.0f} s: {check.summary()}")
    return 1 if report.places else 0


if __name__ == "__main__":
    sys.exit(main())
