"""pg_dump of the sessions' tables, in the snapshot of a report."""

from __future__ import annotations

import re
import subprocess

from .statements import ResultRows
from .workload import DOMAINS

COPY = re.compile(r"^COPY \w+\.(\w+) \(.*?\) FROM stdin;\n(.*?)^\\\.$", re.MULTILINE | re.DOTALL)


class DumpFailed(Exception):
    """With the first line of pg_dump's error."""


def dump(address: str, snapshot: str, seconds: float) -> str:
    """Throws subprocess.TimeoutExpired if it takes longer than `seconds`."""
    tables = [f"--table={table}*" for table in DOMAINS]
    command = ["pg_dump", "--data-only", "--load-via-partition-root", f"--snapshot={snapshot}", *tables, address]
    result = subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=False)
    if result.returncode != 0:
        raise DumpFailed(result.stderr.partition("\n")[0])
    return result.stdout


def rows(text: str, table: str, keys: range) -> ResultRows:
    """Key and value of the table's rows in a dump. No value has a character that COPY escapes."""
    lines = [line.split("\t") for name, data in COPY.findall(text) if name == table for line in data.splitlines()]
    return [columns[:2] for columns in lines if int(columns[0]) in keys]
