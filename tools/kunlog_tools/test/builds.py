"""Builds the program that holds all tests, and runs some of its tests."""

import os
import re
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from kunlog_tools import ROOT

TEST_PROGRAM = "kunlogPackageTests.xctest"
# Only ends a run that hangs.
TIMEOUT_SECONDS = 1800
# The exit status of a script that cannot run on this machine. Its output says why.
SKIPPED = 77
# On few cores, more tests at once only make each other miss their times.
os.environ.setdefault("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "4")


def build(*options: str) -> Path:
    """The program. The options are those of tools/build."""
    built = subprocess.run([ROOT / "tools/build", *options], stdout=subprocess.PIPE, text=True, check=False)
    if built.returncode:
        sys.exit(built.returncode)
    return Path(built.stdout.strip())


def swift_tests(program: Path, pattern: str) -> list[str]:
    """The command that runs the tests whose names match."""
    return [str(program), "--testing-library", "swift-testing", "--filter", pattern]


@dataclass
class Outcome:
    status: int
    output: str

    @property
    def is_skipped_script(self) -> bool:
        return self.status == SKIPPED and "◇ Test run started" not in self.output

    @property
    def skipped(self) -> list[str]:
        if self.is_skipped_script:
            return [self.output.strip()]
        return re.findall(r"^➜ (Test .* skipped(?!: \"in another share).*)", self.output, re.MULTILINE)

    @property
    def passed(self) -> int:
        """Tests of Swift Testing; a script that succeeds is one test."""
        if "◇ Test run started" not in self.output:
            return int(self.status == 0)
        return len(re.findall(r"^✔ Test (?!run with|case passing)", self.output, re.MULTILINE))

    @property
    def failed(self) -> int:
        """A crash, a hang and a filter that matches no test count as one failure."""
        if self.is_skipped_script:
            return 0
        named = len(re.findall(r"^✘ Test (?!run with|case passing).* failed after", self.output, re.MULTILINE))
        return named or int(self.status != 0 or not (self.passed or self.skipped))

    @property
    def problems(self) -> str:
        """The output without what went well."""
        lines = self.output.splitlines()
        started = [line for line in lines if line.startswith("◇")][-4:] if self.status not in (0, 1) else []
        return "\n".join(line[:2000] for line in started + [line for line in lines if not line.startswith(("✔", "◇", "➜"))])


def run(command: list[str], environment: dict[str, str] | None = None, timeout_seconds: int = TIMEOUT_SECONDS) -> Outcome:
    # Into a file, not a pipe: a process that a test leaves behind would keep that open.
    with tempfile.TemporaryFile() as output, subprocess.Popen(
        command, stdout=output, stderr=subprocess.STDOUT, cwd=ROOT, env={**os.environ, **(environment or {})}
    ) as process:
        remark = ""
        try:
            process.wait(timeout_seconds)
        except subprocess.TimeoutExpired:
            process.send_signal(signal.SIGKILL)
            remark = f"\nno end within {timeout_seconds} s"
        status = process.wait()
        output.seek(0)
        return Outcome(status, output.read().decode(errors="replace") + (remark or f"\nsignal {-status}" * (status < 0)))
