"""Checks change streams and imports with real servers, under load and while processes are killed."""

import argparse
import signal
import sys
import time

from kunlog_tools.bench.common import Failure
from kunlog_tools.program import add_kunlog_option, find_kunlog

from .checks import CHECKS, NAMED_ONLY
from .site import Site


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/check-streams", description=__doc__)
    parser.add_argument(
        "names", nargs="*", metavar="NAME", help=f"only these of: {', '.join(CHECKS)}; or debezium, which needs Java 17")
    add_kunlog_option(parser)
    parser.add_argument("--seconds", type=float, default=2, help="how long each load runs between two disturbances (2)")
    parser.add_argument("--mysqld", help="this MySQL server instead of MariaDB, for mariadb and its -values, -odd-rows, -failover")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - set(CHECKS | NAMED_ONLY):
        parser.error(f"unknown checks: {', '.join(sorted(unknown))}")
    # Ended from outside, it must still end its servers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    failed = 0
    with Site(find_kunlog(arguments.kunlog), arguments.seconds, arguments.mysqld, tolerates_stalls=True) as site:
        for name in arguments.names or CHECKS:
            began = time.monotonic()
            try:
                (CHECKS | NAMED_ONLY)[name](site)
                print(f"ok      {name} ({time.monotonic() - began:.0f} s)", flush=True)
            except Failure as failure:
                failed += 1
                print(f"FAILED  {name}: {str(failure)[-3000:]}", flush=True)
    return 1 if failed else 0


sys.exit(main())
