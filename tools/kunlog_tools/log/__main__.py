"""Uses the metadata log as an auditor and as a router would.

auditor: buries definitions under routine records at a meta node with a short retention. Every definition must then be shown and
proved offline, also after a restore, and no changed byte of an export or a head may pass.

router: the example router must name the piece that holds each key, for every type of key, after splits, moves and a failover.
"""

import argparse
import signal
import sys
import tempfile
from pathlib import Path

from kunlog_tools.bench.common import Failure
from kunlog_tools.log.auditor import check_auditor
from kunlog_tools.log.router import check_router
from kunlog_tools.program import add_kunlog_option, find_kunlog


def main() -> int:
    parser = argparse.ArgumentParser("tools/check-log", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_kunlog_option(parser)
    parser.add_argument("--only", choices=["auditor", "router"])
    parser.add_argument("--routine", type=int, default=250_000, help="routine records")
    parser.add_argument("--definitions", type=int, default=40)
    parser.add_argument("--changes", type=int, default=60, help="changed bytes for each kind of file")
    parser.add_argument("--keys", type=int, default=200, help="keys of each type")
    parser.add_argument("--seed", type=int, default=1)
    given = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    try:
        program = str(Path(find_kunlog(given.kunlog)).absolute()) if "/" in given.kunlog else find_kunlog(given.kunlog)
        with tempfile.TemporaryDirectory(prefix="kunlog-log-") as folder:
            if given.only != "router":
                check_auditor(program, Path(folder), given)
            if given.only != "auditor":
                check_router(program, folder, given)
    except Failure as failure:
        print(f"tools/check-log: {failure}", file=sys.stderr)
        return 1
    print("check-log: passed")
    return 0


if __name__ == "__main__":
    sys.exit(main())
