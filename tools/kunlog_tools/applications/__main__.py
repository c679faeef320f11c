"""Runs real applications, as they come from PyPI and Debian, against a quick start. They are installed in .build/applications."""

import argparse
import signal
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from kunlog_tools.bench.common import Failure
from kunlog_tools.cluster import quick_start
from kunlog_tools.program import add_kunlog_option, find_kunlog

from . import clients, migrations, operations, servers
from .site import Site

APPLICATIONS: dict[str, Callable[[Site], None]] = {
    "synapse": servers.synapse, "wagtail": servers.wagtail, "prefect": servers.prefect, "mlflow": servers.mlflow,
    "zabbix": clients.zabbix, "pgloader": clients.pgloader, "pgcli": clients.pgcli, "mycli": clients.mycli,
    "postgres_fdw": clients.foreign_tables, "pt_online_schema_change": operations.online_schema_change,
    "mysqld_exporter": operations.mysqld_exporter, "postgres_exporter": operations.postgres_exporter,
    "powerdns": servers.powerdns, "minion": servers.minion}


def main() -> int:
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    parser = argparse.ArgumentParser(prog="tools/check-applications", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"only these of: {', '.join(APPLICATIONS)}")
    add_kunlog_option(parser)
    parser.add_argument("--port", type=int, help="use the running quick start with this port for PostgreSQL's protocol")
    parser.add_argument(
        "--migrations", type=int, metavar="PORT", help="only time three migrations, beside the PostgreSQL at this port")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - set(APPLICATIONS):
        parser.error(f"unknown applications: {', '.join(sorted(unknown))}")
    failed = 0
    with ExitStack() as stack:
        scratch = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-applications-", dir="/var/tmp"))
        port = arguments.port or stack.enter_context(quick_start(find_kunlog(arguments.kunlog), scratch, loops=2)).port
        if arguments.migrations:
            migrations.compare(Path(scratch), port, arguments.migrations)
            return 0
        for name in arguments.names or APPLICATIONS:
            began = time.monotonic()
            try:
                APPLICATIONS[name](Site(name, Path(scratch, name), port))
                print(f"ok      {name} ({time.monotonic() - began:.0f} s)", flush=True)
            except Failure as failure:
                failed += 1
                print(f"FAILED  {name}: {str(failure)[-3000:]}", flush=True)
    return 1 if failed else 0


sys.exit(main())
