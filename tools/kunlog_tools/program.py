"""Which kunlog program a tool runs."""

import argparse
import os
import shutil

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, run

DEFAULT_PROGRAM = ".build/release/kunlog"


def add_kunlog_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--kunlog", default=str(ROOT / DEFAULT_PROGRAM), help=f"the program ({DEFAULT_PROGRAM})")


def find_kunlog(given: str) -> str:
    if not shutil.which(given):
        raise Failure(f"{given} is missing: run tools/build, or name another program")
    return given


def find_optimized_kunlog(given: str) -> str:
    """For benchmarks and packages. Follows symbolic links now, because another build may redirect them during the run."""
    program = os.path.realpath(shutil.which(given) or find_kunlog(given))
    if "quick build" in run([program, "--version"], timeout=60):
        raise Failure(f"{given} is a quick build, but this needs the optimized one: run tools/build, or name another program")
    return program
