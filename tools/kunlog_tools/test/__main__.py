"""Runs every check that main must pass: the lint and the usual tests, on the quick build. Where these have more cases than
time, the commit chooses a share of them. Nothing gets a second try.

  tools/test RaftTests check-sessions    only these
  tools/test --share 7                   share 7 instead of the commit's
  tools/test --all                       everything, on the optimized build
  tools/test --all long                  one part of what --all adds: long, mutants, counts, check-power, auditor or assertions
  tools/test --share 7 long mutants      one long test and a few mutants

The whole output of each check is in .build/test-output afterwards.
"""

import argparse
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.compat.layouts import LAYOUTS, MYSQL_LAYOUTS

from . import shares
from .builds import TEST_PROGRAM, TIMEOUT_SECONDS, Outcome, build, run, swift_tests

# Commands by name. A name is what the user can ask for, followed by a dot and a detail where that has several commands.
Checks = dict[str, list[str]]

LOGS = ROOT / ".build/test-output"
LINT = {"lint": ["tools/lint"], "lint.prove": ["tools/lint", "--prove"]}
# These need only the program, so they run while the tests are compiled.
EARLY = {
    "check-audit", "check-lives", "check-lives-mysql", "check-log", "check-mysql-shards", "check-sessions", "check-streams",
    "joins", "partitions", "paths-mysql", "reference"}
# These are large by nature, so they need the optimized build. The usual run leaves them out.
LARGE = {"long", "mutants", "counts", "check-power", "auditor"}
# These wait for nothing that could time out, so they run beside the other test targets, with the processor time that those leave.
UNTIMED = {
    "CoordinationTests", "MetadataAuditTests", "MetadataLogTests", "MetadataTests", "MySQLTests", "PostgresWireTests", "RaftTests",
    "ReplicaCoreTests", "SQLParserTests", "SQLPlanTests", "SQLTypesTests", "SQLiteTests", "SegmentedLogTests",
    "SimulatorTests", "StreamFormatsTests", "TableLockingTests", "TransactionModelTests", "sessions-checker", "mutants"}
# These have generous timeouts, so they give way to the other targets.
PATIENT = {"MySQLTablesTests", "SQLTests", "SQLiteEngineTests"}
# Half of the SQL files run in a process of their own, when the untimed tests have ended.
PREPARED = r"^SQLTests\.FileTests/prepared"
# The usual run has time for one check of each group. The share chooses it.
ALTERNATING = [("check-lives", "check-lives-mysql", "check-audit", "check-log"), ("check-sessions", "partitions")]
# It also has time for only one of these, in one of its layouts. Splitting tables takes the time of the joins.
GENERATED = {"joins": list(LAYOUTS), "paths-mysql": list(MYSQL_LAYOUTS)}
# These need a quiet machine, so they run when all others have ended.
ALONE = {"long", "counts", "check-power"}


def mysql_shards(program: str, parts: list[str]) -> list[str]:
    sizes = ["--servers", "1", "--seed", "1", "--tables", "2", "--rows", "3000"]
    return ["tools/check-mysql-shards", "--kunlog", program, *parts, *sizes]


def scripts(program: str) -> Checks:
    """The checks that are no test target."""
    lives = ["tools/check-lives", "--kunlog", program, "--lives", "3", "--stages", "checksums,dump"]
    sessions = ["tools/check-sessions", "--kunlog", program, "--seconds", "20", "--sessions", "6", "--without", "counters"]
    return {
        "sessions-checker": [sys.executable, "-B", "-m", "unittest", "-q", "kunlog_tools.sessions.test_check"],
        "check-sessions": [*sessions, "--kill-every", "6", "--move-every", "4", "--pause-every", "9", "--clock-skew", "500"],
        "partitions": [*sessions, "--kill-every", "0", "--partition-every", "4", "--outage-seconds", "2-4"],
        "check-lives": lives,
        "check-lives-mysql": [*lives, "--mysql"],
        "check-audit": ["tools/check-audit", "--kunlog", program],
        "check-log": ["tools/check-log", "--kunlog", program, "--only", "router"],
        "check-streams": ["tools/check-streams", "--kunlog", program, *shares.USUAL_STREAMS],
        "check-mysql-shards": mysql_shards(program, [part for parts in shares.MYSQL_SHARD_PARTS for part in parts]),
        "joins": ["tools/compat", "--kunlog", program, "--joins", "32", "--paths", "18"],
        "paths-mysql": ["tools/compat", "--kunlog", program, "--mysql", "--paths", "18"],
        "reference": ["tools/reference", program, "--check"],
    }


def test_targets() -> list[str]:
    folders = [*(ROOT / "Tests").glob("*Tests"), *(ROOT / "Tests").glob("*/*Tests")]
    return sorted(folder.name for folder in folders if folder.is_dir())


def targets(tests: Path) -> Checks:
    """A process for each target: each has one event loop, which tests of another target must not keep waiting."""
    elsewhere = ["--skip", r"^SQLTests\.Recording", "--skip", shares.pattern(shares.long_tests())]
    checks = {name: [*swift_tests(tests, rf"^{name}\."), *elsewhere, "--skip", PREPARED] for name in test_targets()}
    return checks | {"SQLTests.prepared": swift_tests(tests, PREPARED)}


def long_checks(share: shares.Share, tests: Path, program: str) -> Checks:
    """A process for each test, so that --all runs a test just as its share does, and a name that matches no test fails."""
    checks = {
        f"long.{name.replace('/', '.')}": ["env", "KUNLOG_LONG_TESTS=1", *swift_tests(tests, shares.pattern([name]))]
        for name in share.tests}
    return checks | {f"long.streams.{name}": ["tools/check-streams", "--kunlog", program, name] for name in share.streams}


def commands(arguments: argparse.Namespace, tests: Path, program: str) -> Checks:
    """The checks that the arguments ask for, except the lint and the part `assertions`."""
    checks = targets(tests) | scripts(program)
    names = set(arguments.names or [*checks, *(LARGE if arguments.all else ["long", "mutants"] if arguments.long else [])])
    checks["counts"] = ["sh", "-c", 'tools/dependencies counts && exec tools/bench counts --check --kunlog "$0"', program]
    scenarios = ["load", "snapshot", "catch-up", "flipped-bits"]
    checks["check-power"] = ["tools/check-power", "--kunlog", program, "--cuts", "1", *scenarios]
    checks["auditor"] = ["tools/check-log", "--kunlog", program, "--only", "auditor"]
    whole = shares.everything(program)
    checks["mutants"] = [program, "simulate", "--mutants"]
    os.environ["KUNLOG_SQL_WRAPPERS"] = "all" if arguments.all else os.environ.get("KUNLOG_SQL_WRAPPERS", "")
    if arguments.all:
        for name in GENERATED:
            checks[name] += ["--paths", "200"]
    elif arguments.share or names & {"long", "mutants", "SQLTests", "check-audit"}:
        number = arguments.share or shares.number_of_commit()
        share = shares.share(number, program)
        os.environ["KUNLOG_TEST_SHARE"] = str(number)
        print(f"share {number} of {shares.count()}; to repeat a check: tools/test --share {number} NAME")
        checks["check-audit"] += ["--share", str(number)]
        if not arguments.names:
            streams = [*shares.SUBSCRIBERS[number % len(shares.SUBSCRIBERS)], shares.IMPORTS[number % len(shares.IMPORTS)]]
            checks["check-streams"] = ["tools/check-streams", "--kunlog", program, *streams]
            checks["check-mysql-shards"] = mysql_shards(program, shares.MYSQL_SHARD_PARTS[number % len(shares.MYSQL_SHARD_PARTS)])
            runs = [(name, layout) for name, layouts in GENERATED.items() for layout in layouts]
            chosen, layout = runs[number % len(runs)]
            checks[chosen] += ["--layouts", layout, *(["--joins", "0"] if layout == "pieces" else [])]
            names -= GENERATED.keys() - {chosen}
            for group in ALTERNATING:
                names -= set(group) - {group[number % len(group)]}
        search = checks.pop("mutants")
        checks |= {f"mutants.{name}": [*search, "--mutant", name] for name in share.mutants}
        checks |= long_checks(share, tests, program)
    checks = only(checks, names)
    if arguments.long:
        long_tests = whole.tests if names & {"long", "ClusterTests"} else []
        long_streams = whole.streams if names & {"long", "check-streams"} else []
        checks |= long_checks(shares.Share(long_tests, long_streams, []), tests, program)
        if names & {"long", "check-mysql-shards"}:
            checks["long.mysql-shards"] = ["tools/check-mysql-shards", "--kunlog", program]
    return checks


def only(checks: Checks, names: set[str]) -> Checks:
    return {name: command for name, command in checks.items() if name.partition(".")[0] in names}


def yielding(checks: Checks, niceness: int) -> Checks:
    return {name: ["nice", "-n", str(niceness), *command] for name, command in checks.items()}


class Run:
    """Reports each check as it ends. After a failure none is started, unless the run keeps going."""

    def __init__(self, keeps_going: bool, timeout_seconds: int) -> None:
        self.keeps_going = keeps_going
        self.timeout_seconds = timeout_seconds
        self.began = time.monotonic()
        self.outcomes: dict[str, Outcome] = {}
        self.not_started: list[str] = []
        self.lock = threading.Lock()

    @property
    def has_failed(self) -> bool:
        return any(outcome.failed for outcome in list(self.outcomes.values()))

    def lane(self, checks: Checks, suffix: str = "") -> None:
        for base, command in checks.items():
            name = base + suffix
            if self.has_failed and not self.keeps_going:
                self.not_started.append(name)
                continue
            began = time.monotonic()
            outcome = run(command, timeout_seconds=self.timeout_seconds)
            ended = time.monotonic()
            (LOGS / f"{name}.txt").write_text(outcome.output)
            with self.lock:
                self.outcomes[name] = outcome
                print(f"at {ended - self.began:4.0f} s  {name:38} {ended - began:4.0f} s  {summary([outcome])}")
                # The tests on disk are then those of an earlier build.
                if base == "build-tests" and outcome.failed:
                    self.keeps_going = False

    def lanes(self, lanes: list[Checks], suffix: str) -> None:
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda lane: self.lane(lane, suffix), lanes))

    def stages(self, arguments: argparse.Namespace, suffix: str = "") -> None:
        """Builds the program, and the tests if a check needs them, and runs the checks."""
        options = [] if arguments.optimized else ["--quick"]
        built = build(*options)
        checks = commands(arguments, built.with_name(TEST_PROGRAM), os.environ.setdefault("KUNLOG_PROGRAM", str(built)))
        compiler = {"build-tests": ["tools/build", "--only-tests", *options]}
        needs_tests = bool(only(checks, {*test_targets(), "long"}))
        self.lanes([only(checks, EARLY), yielding(compiler if needs_tests else {}, 15)], suffix)
        foreground = only(checks, set(checks).difference(EARLY, UNTIMED, PATIENT, ALONE, {"ClusterTests"}))
        patient, untimed = yielding(only(checks, PATIENT), 10), yielding(only(checks, UNTIMED), 19)
        untimed |= {name: patient.pop(name) for name in patient.keys() & {"SQLTests.prepared"}}
        self.lanes([foreground, patient, untimed], suffix)
        self.lane(only(checks, {"ClusterTests"}), suffix)
        self.lane(only(checks, ALONE), suffix)

    def report(self) -> None:
        for outcome in self.outcomes.values():
            for line in outcome.skipped:
                print(f"skipped: {line[:160]}")
        for name, outcome in self.outcomes.items():
            if outcome.failed:
                print(f"== {name} has failed", outcome.problems, sep="\n")
        if self.not_started:
            print(f"not started: {', '.join(self.not_started)}")
        print(f"{time.monotonic() - self.began:.0f} s in all")
        print(summary(list(self.outcomes.values())))


def summary(outcomes: list[Outcome]) -> str:
    passed, failed = sum(outcome.passed for outcome in outcomes), sum(outcome.failed for outcome in outcomes)
    return f"{passed} passed, {failed} failed, {sum(len(outcome.skipped) for outcome in outcomes)} skipped"


def parse(words: list[str]) -> argparse.Namespace:
    others = [*scripts(""), "lint", "long", "mutants", "counts", "check-power", "auditor", "assertions"]
    parser = argparse.ArgumentParser("tools/test", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="test targets, or " + ", ".join(others))
    amount = parser.add_mutually_exclusive_group()
    amount.add_argument("--all", action="store_true", help="long tests, mutants, counts, power cuts and assertions; keeps going")
    amount.add_argument("--share", type=int, metavar="NUMBER", help=f"this share (1 to {shares.count()}) instead of the commit's")
    parser.add_argument("--long", action="store_true", help="all long tests: moves, installation, console, imports")
    kind = parser.add_mutually_exclusive_group()
    kind.add_argument("--optimized", action="store_true", help="on the optimized build, as with --all and the large checks")
    kind.add_argument("--debug", action="store_true", help="on the quick build, even for long tests and mutants")
    parser.add_argument("--keep-going", action="store_true", help="starts the other checks also after one has failed")
    arguments = parser.parse_args(words)
    if unknown := set(arguments.names) - {*test_targets(), *others}:
        parser.error(f"there is no {', '.join(sorted(unknown))}; the targets are {', '.join(test_targets())}")
    if arguments.share is not None and not 1 <= arguments.share <= shares.count():
        parser.error(f"--share must be between 1 and {shares.count()}")
    if arguments.debug and (arguments.all or {"assertions", "counts"} & set(arguments.names)):
        parser.error("--all, counts and assertions choose their builds themselves: leave out --debug")
    arguments.long |= arguments.all
    arguments.optimized |= not arguments.debug and (arguments.long or bool(LARGE & set(arguments.names)))
    return arguments


def check_assertions(result: Run) -> None:
    """The usual tests on the quick build, because the optimized one checks no assertions."""
    for name in ("KUNLOG_LONG_TESTS", "KUNLOG_PROGRAM", "KUNLOG_SQL_WRAPPERS"):
        os.environ.pop(name, None)
    result.stages(parse([]), ".quick")


def main() -> int:
    arguments = parse(sys.argv[1:])
    names = set(arguments.names)
    has_assertions = "assertions" in names or (arguments.all and not names)
    result = Run(arguments.keep_going or arguments.all, TIMEOUT_SECONDS * (3 if arguments.long else 1))
    LOGS.mkdir(parents=True, exist_ok=True)
    if arguments.long:
        os.environ["KUNLOG_LONG_TESTS"] = "1"
    try:
        with ThreadPoolExecutor() as pool:
            lint = pool.submit(result.lane, yielding(only(LINT, names or {"lint"}), 15))
            if not names or names - {"lint", "assertions"}:
                result.stages(arguments)
            lint.result()
        if has_assertions:
            check_assertions(result)
            if arguments.all and not names:
                build()  # .build/release is the optimized program again, for the checks of a release that follow
    except SystemExit as stop:
        # A failed build must not hide the results so far.
        result.outcomes["build"] = Outcome(1, f"see the output above ({stop.code})")
    result.report()
    return int(result.has_failed)


if __name__ == "__main__":
    sys.exit(main())
