"""pg_dump of the sessions' tables, in the snapshot of a report."""

from __future__ import annotations

import os
import re
import select
import signal
import subprocess
import time

from .statements import ResultRows
from .workload import DOMAINS

# What pg_dump --verbose says when it has locked the tables.
AFTER_LOCKS = b"reading user-defined functions"
COPY = re.compile(r"^COPY \w+\.(\w+) \(.*?\) FROM stdin;\n(.*?)^\\\.$", re.MULTILINE | re.DOTALL)


class DumpFailed(Exception):
    """With pg_dump's error."""


class Dump:
    """A pg_dump that stands still between taking its table locks and reading the rows, as if the tables were large."""

    def __init__(self, address: str, snapshot: str, seconds: float) -> None:
        """Returns when it stands still. Here and in `finish` it has `seconds`; then subprocess.TimeoutExpired is thrown."""
        self.seconds = seconds
        self.messages = b""
        tables = [f"--table={table}*" for table in DOMAINS]
        self.process = subprocess.Popen(
            ["pg_dump", "--verbose", "--data-only", "--load-via-partition-root", f"--snapshot={snapshot}", *tables, address],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=os.environ | {"LC_ALL": "C"})
        try:
            self._wait_for_locks()
        except BaseException:
            self.close()
            raise
        self.process.send_signal(signal.SIGSTOP)

    def _wait_for_locks(self) -> None:
        """Or for the end of a pg_dump that fails."""
        assert self.process.stderr is not None
        end = time.monotonic() + self.seconds
        while AFTER_LOCKS not in self.messages:
            if not select.select([self.process.stderr], [], [], max(0.0, end - time.monotonic()))[0]:
                raise subprocess.TimeoutExpired("pg_dump", self.seconds)
            if not (more := os.read(self.process.stderr.fileno(), 4096)):
                return
            self.messages += more

    def finish(self) -> str:
        """The text of the dump. Throws DumpFailed."""
        self.process.send_signal(signal.SIGCONT)
        text, more = self.process.communicate(timeout=self.seconds)
        if self.process.returncode != 0:
            # The server's message, or else pg_dump's own.
            messages = (self.messages + more).decode(errors="replace")
            found = re.search(r"ERROR: +(.*)", messages) or re.search(r"error: (.*)", messages)
            raise DumpFailed(found[1] if found else f"exit status {self.process.returncode}")
        return text.decode()

    def close(self) -> None:
        with self.process:
            self.process.kill()


def rows(text: str, table: str, keys: range) -> ResultRows:
    """Key and value of the table's rows in a dump. No value has a character that COPY escapes."""
    lines = [line.split("\t") for name, data in COPY.findall(text) if name == table for line in data.splitlines()]
    return [columns[:2] for columns in lines if int(columns[0]) in keys]
