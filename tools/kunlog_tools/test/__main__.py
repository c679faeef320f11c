"""Runs every check that main must pass: the lint, then all tests on the release build. Nothing gets a second try.

  tools/test RaftTests check-sessions    only these, without the lint

The whole output of each is in .build/test-output afterwards.
"""

import argparse
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .builds import ROOT, Outcome, build_tests, run, swift_tests

LOGS = ROOT / ".build/test-output"
# These measure no time, so they run beside the others, with the processor time that those leave: a lane for each set.
BACKGROUND = [
    {"SQLTests"},
    {"CoordinationTests", "MetadataAuditTests", "MetadataLogTests", "MetadataTests", "MySQLTests", "PostgresWireTests",
     "RaftTests", "ReplicaCoreTests", "SQLParserTests", "SQLPlanTests", "SQLTypesTests", "SegmentedLogTests", "SimulatorTests",
     "StreamFormatsTests", "TableLockingTests", "sessions-checker", "joins"}]
# The usual run has no time for the other checks of streams.
USUAL_STREAMS = [
    "subscription", "messages", "slots", "moved-rows", "postgresql", "postgresql-values", "mariadb", "mariadb-values"]


def scripts(program: str) -> dict[str, list[str]]:
    """The checks that are no test target."""
    lives = ["tools/check-lives", "--kunlog", program, "--lives", "3", "--stages", "checksums,dump"]
    return {
        "sessions-checker": [sys.executable, "-B", "-m", "unittest", "-q", "kunlog_tools.sessions.test_check"],
        "check-sessions": [
            "tools/check-sessions", "--kunlog", program, "--seconds", "20", "--sessions", "6", "--kill-every", "6",
            "--move-every", "4", "--pause-every", "9", "--clock-skew", "500", "--without", "counters"],
        "check-lives": lives,
        "check-lives-mysql": [*lives, "--mysql"],
        "check-streams": ["tools/check-streams", "--kunlog", program, *([] if os.getenv("KUNLOG_LONG_TESTS") else USUAL_STREAMS)],
        "joins": ["tools/compat", "--kunlog", program, "--joins", "60"],
        "reference": ["tools/reference", program, "--check"],
    }


def test_targets() -> list[str]:
    folders = [*(ROOT / "Tests").glob("*Tests"), *(ROOT / "Tests").glob("*/*Tests")]
    return sorted(folder.name for folder in folders if folder.is_dir())


def commands(tests: Path, program: str) -> dict[str, list[str]]:
    """A process for each target: each has one event loop, which tests of another target must not keep waiting."""
    targets = {name: [*swift_tests(tests, rf"^{name}\."), "--skip", r"^SQLTests\.Recording"] for name in test_targets()}
    # ClusterTests needs both cores, so it comes when the background has ended.
    return dict(sorted((targets | scripts(program)).items(), key=lambda check: check[0] == "ClusterTests"))


class Run:
    """Reports each check as it ends. After a failure none is started."""

    def __init__(self, count: int) -> None:
        self.count = count
        self.outcomes: dict[str, Outcome] = {}
        self.lock = threading.Lock()

    def lane(self, checks: dict[str, list[str]], goes_on: bool) -> None:
        for name, command in checks.items():
            if not goes_on and any(outcome.failed for outcome in list(self.outcomes.values())):
                return
            began = time.monotonic()
            outcome = run(command)
            (LOGS / f"{name}.txt").write_text(outcome.output)
            with self.lock:
                self.outcomes[name] = outcome
                print(f"{len(self.outcomes):2} of {self.count}  {name:22} {time.monotonic() - began:4.0f} s  {summary([outcome])}")


def summary(outcomes: list[Outcome]) -> str:
    passed, failed = sum(outcome.passed for outcome in outcomes), sum(outcome.failed for outcome in outcomes)
    return f"{passed} passed, {failed} failed, {sum(len(outcome.skipped) for outcome in outcomes)} skipped"


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/test", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="test targets, or " + ", ".join(scripts("")))
    parser.add_argument("--long", action="store_true", help="also the long tests: moves, installation, console, imports")
    parser.add_argument("--debug", action="store_true", help="on a debug build, which also checks assertions and exclusive access")
    parser.add_argument("--keep-going", action="store_true", help="starts the other checks also after one has failed")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - {*test_targets(), *scripts("")}:
        parser.error(f"there is no {', '.join(sorted(unknown))}; the targets are {', '.join(test_targets())}")
    return arguments


def main() -> int:
    arguments = parse()
    began = time.monotonic()
    for lint in [] if arguments.names else (["tools/lint"], ["tools/lint", "--prove"]):
        if (outcome := run(lint)).failed:
            sys.exit(f"{outcome.output}\n{' '.join(lint)} has failed\n{summary([outcome])}")
    linted = time.monotonic()
    tests = build_tests("--tests", *(["--debug"] if arguments.debug else []))
    built = time.monotonic()
    program = os.environ.setdefault("KUNLOG_PROGRAM", str(tests.with_name("kunlog")))
    if arguments.long:
        os.environ["KUNLOG_LONG_TESTS"] = "1"
    checks = {name: command for name, command in commands(tests, program).items() if name in (arguments.names or [name])}
    lanes = [{name: command for name, command in checks.items() if not any(name in lane for lane in BACKGROUND)}]
    lanes += [{name: ["nice", "-n", "10", *command] for name, command in checks.items() if name in lane} for lane in BACKGROUND]
    LOGS.mkdir(exist_ok=True)
    result = Run(len(checks))
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda lane: result.lane(lane, arguments.keep_going), lanes))
    outcomes = list(result.outcomes.values())
    print(*(f"skipped: {line[:160]}" for outcome in outcomes for line in outcome.skipped), sep="\n")
    for name, outcome in result.outcomes.items():
        if outcome.failed:
            print(f"== {name} has failed", outcome.problems, sep="\n")
    if left := [name for name in checks if name not in result.outcomes]:
        print(f"not started: {', '.join(left)}")
    ended = time.monotonic()
    print(f"{ended - began:.0f} s in all: lint {linted - began:.0f}, build {built - linted:.0f}, tests {ended - built:.0f}")
    print(summary(outcomes))
    return int(any(outcome.failed for outcome in outcomes))


if __name__ == "__main__":
    sys.exit(main())
