"""Numbers the shares. A share chooses among the usual tests' cases, and has one long check and a few mutants for those who ask."""

import json
import re
import subprocess
import sys
from dataclasses import dataclass

from kunlog_tools import ROOT
from kunlog_tools.streams.checks import CHECKS

# Every run has one group of the checks of subscribers, and one of these imports. The other checks of streams are long.
SUBSCRIBERS = [["subscription"], ["messages", "slots", "moved-rows"]]
IMPORTS = ["postgresql", "mariadb", "postgresql-values", "mariadb-values", "mariadb-proof"]
USUAL_STREAMS = [*(name for group in SUBSCRIBERS for name in group), *IMPORTS]
LONG_STREAMS = [name for name in CHECKS if name not in USUAL_STREAMS]
# Every run has one of these groups.
MYSQL_SHARD_PARTS = [["quickstart"], ["alterations", "moves"], ["queues"], ["twins"]]


@dataclass(frozen=True)
class Share:
    tests: list[str]
    streams: list[str]
    mutants: list[str]


def long_tests() -> list[str]:
    """The cluster tests with the trait `.long`, as `Suite/function`, or `function` outside a suite."""
    names = []
    for path in sorted((ROOT / "Tests/Cluster/ClusterTests").glob("*.swift")):
        text = path.read_text()
        for found in re.finditer(r"[\s(]\.long\b.*?(^)?\bfunc (\w+|`[^`]+`)", text, re.DOTALL | re.MULTILINE):
            is_in_suite = found[1] is None
            suite = re.findall(r"struct (\w+Tests)\b", text[:found.start()])[-1:] if is_in_suite else []
            names.append("/".join([*suite, found[2]]))
    return names


def pattern(tests: list[str]) -> str:
    """The filter for these long tests."""
    return rf"^ClusterTests\.(\w+/)?({'|'.join(map(re.escape, tests))})\("


def mutants(program: str) -> list[str]:
    """The bugs that the program's simulator can put in."""
    dump = json.loads(subprocess.check_output([program, "simulate", "--experimental-dump-help"]))
    names: list[str] = next(option["allValues"] for option in dump["command"]["arguments"] if option["valueName"] == "mutant")
    return names


def count() -> int:
    """A share has one long test or one long check of streams."""
    return len(long_tests()) + len(LONG_STREAMS)


def number_of_commit() -> int:
    """From 1. It follows from the commit's files, so a copy of the commit with another hash runs the same share."""
    tree = subprocess.run(["git", "rev-parse", "HEAD^{tree}"], cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False)
    if tree.returncode:
        sys.exit("tools/test: there is no commit that could choose a share; use --share")
    return int(tree.stdout, 16) % count() + 1


def everything(program: str) -> Share:
    return Share(long_tests(), LONG_STREAMS, mutants(program))


def share(number: int, program: str) -> Share:
    whole = everything(program)
    name = [*whole.tests, *whole.streams][number - 1]
    is_test = number <= len(whole.tests)
    return Share([name] if is_test else [], [] if is_test else [name], whole.mutants[number - 1::count()])
