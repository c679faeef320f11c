"""Checks shards of real MySQL servers, in a quick start with two SQLite shards and two MySQL shards.

  quickstart   tables, joins, triggers and foreign keys over both kinds of shard; kunlog shard add; passwords
  commands     switchovers, missed elections, fullsync levels, a rolling restart, a stop and a start, a drain
  placement    which tables go to MySQL shards, and what is refused there
  backups      backups and restores that leave MySQL shards out
  twins        random statements give the same answers on both kinds of shard
  alterations  ALTER TABLE fills and converts rows, or fails and leaves them alone
  queues       sessions add and remove their own rows of a small table, and never wait for each other
  transfers    transfers between accounts while processes are killed and paused
  moves        a table moves in, between the MySQL shards and out, under writes and through failovers
  binlog       kept copies catch up from the binlog, also after a switchover, and give up if it is purged
  reads        reads by key beside MySQL's own rate; a wrapper's memory during a scan

Times and rates are reported, and never asserted.
"""

import argparse
import random
import signal
import sys
import time
from collections.abc import Callable

from kunlog_tools.bench.common import Failure
from kunlog_tools.program import add_kunlog_option, find_kunlog

from . import alterations, backups, binlog, commands, moves, placement, queues, quickstart, reads, transfers, twins
from .faults import FAULTS
from .site import Site


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="tools/check-mysql-shards", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="PART", help="only these parts")
    add_kunlog_option(parser)
    parser.add_argument("--seconds", type=float, default=600, help="how long the transfers run (600)")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the faults and the statements")
    parser.add_argument("--tables", type=int, default=20, help="how many pairs of twins (20)")
    parser.add_argument("--fault", action="append", choices=FAULTS, help="only this fault; may be repeated")
    parser.add_argument("--rows", type=int, default=1_000_000, help="of the table that moves (1000000)")
    parser.add_argument("--megabytes", type=int, default=2048, help="of the table that is scanned (2048)")
    parser.add_argument("--servers", type=int, default=3, choices=(1, 3, 5), help="of each MySQL shard (3)")
    parser.add_argument("--keep", action="store_true", help="keeps the cluster's directory, with its logs")
    arguments = parser.parse_args()
    parts: dict[str, Callable[[Site], None]] = {
        "quickstart": quickstart.check, "commands": commands.check, "placement": placement.check, "backups": backups.check,
        "twins": lambda site: twins.check(site, arguments.seed, arguments.tables),
        "alterations": alterations.check, "queues": queues.check,
        "transfers": lambda site: transfers.check(site, arguments.seconds, arguments.seed, arguments.fault),
        "moves": lambda site: moves.check(site, arguments.rows),
        "binlog": binlog.check,
        "reads": lambda site: reads.check(site, arguments.megabytes)}
    names = arguments.names or list(parts)
    if unknown := set(names) - set(parts):
        parser.error(f"unknown parts: {', '.join(sorted(unknown))}")
    if arguments.servers == 1 and {"commands", "transfers"} & set(names):
        parser.error("commands and transfers need replicas: omit --servers 1")
    # Ended from outside, it must still end its servers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with Site(find_kunlog(arguments.kunlog), arguments.keep) as site:
        for name, part in [("start", lambda site: site.create(arguments.servers)), *((name, parts[name]) for name in names)]:
            began = time.monotonic()
            try:
                part(site)
            except Failure as failure:
                # Later parts would only show what this one has left behind.
                print(f"FAILED  {name}: {str(failure)[-3000:]}\n{site.diagnosis()}", flush=True)
                return 1
            print(f"ok      {name} ({time.monotonic() - began:.0f} s)", flush=True)
    return 0


sys.exit(main())
