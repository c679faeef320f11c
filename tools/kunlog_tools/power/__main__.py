"""Cuts the power of a Kunlog cluster under load, and checks that it comes back by itself with every acknowledged commit.

    tools/check-power [SCENARIO ...] [--file-system ext4] [--cuts 2] [--seed 1] [--folder DIR]

Without names, all scenarios run; --list describes them. The last line is "N passed, M failed", and the exit status is 1
after a failure. The seed fixes the choices, but not the timing of the processes.

It needs Linux, root (for a loop mount), mkfs.ext4 or mkfs.xfs, psycopg, and 4 GB in the folder.

A quick start runs on a file system in an image file. A cut is that file system's shutdown call, which drops whatever was not
written back. Before a torn cut, the processes are frozen and random parts of all files are written back, as the kernel might have
done. The processes are then killed, and the image is mounted again.

Not modelled: a disk that lies about flushes or tears a sector, and file systems that lose a new directory whose files were synced.
"""

import argparse
import random
import shutil
import signal
import sys
import tempfile
from pathlib import Path

import psycopg

from kunlog_tools.power.disk import Disk
from kunlog_tools.power.scenarios import SCENARIOS
from kunlog_tools.power.trial import Trial
from kunlog_tools.power.waiting import Failure
from kunlog_tools.program import ROOT


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO")
    parser.add_argument("--kunlog", default=str(ROOT / ".build/release/kunlog"), help="the program")
    parser.add_argument("--list", action="store_true", help="describe the scenarios")
    parser.add_argument("--file-system", choices=Disk.KINDS, default="ext4")
    parser.add_argument("--cuts", type=int, default=2, help="how often each scenario runs")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--port", type=int, default=23410, help="the first of the 210 ports that the cluster may use")
    parser.add_argument("--folder", default="/var/tmp", help="where the image goes; the logs of a failure stay there")
    parser.add_argument("--keep", action="store_true", help="keep the image of a failure too")
    options = parser.parse_args()
    if unknown := set(options.scenarios) - set(SCENARIOS):
        parser.error(f"no such scenario: {', '.join(sorted(unknown))}")
    if options.list:
        for name, function in SCENARIOS.items():
            print(f"{name:13} {function.__doc__}")
        return 0

    signal.signal(signal.SIGTERM, signal.default_int_handler)
    chance, passed, failed = random.Random(options.seed), 0, 0
    runs = [name for name in options.scenarios or SCENARIOS for _ in range(options.cuts)]
    # A cluster lives through as many cuts as it can. After a failure, a new one takes over.
    while runs:
        folder = Path(tempfile.mkdtemp(prefix="power-", dir=options.folder)).resolve()
        trial, has_failed = Trial(options.kunlog, folder, options.file_system, options.port, chance), False
        try:
            while runs and not has_failed:
                name, trial.remarks = runs.pop(0), []
                try:
                    SCENARIOS[name](trial)
                    passed += 1
                except (Failure, psycopg.Error) as error:
                    failed, has_failed = failed + 1, True
                    trial.remarks.append(f"{error} (logs: {folder})")
                print(f"{'FAILED' if has_failed else 'ok':6} {name}: {', '.join(trial.remarks)}", flush=True)
        finally:
            trial.close()
            if not has_failed:
                shutil.rmtree(folder)
            elif not options.keep:
                trial.disk.image.unlink()
    print(f"{passed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
