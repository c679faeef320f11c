"""Wall clocks that differ from node to node, by libfaketime. The monotonic clock stays as it is.

The supervisor starts and restarts nodes from the path of its own program. So it runs from a copy of kunlog that is deleted, and a
shell script at that path sets each node's clock before it runs the real program.
"""

from __future__ import annotations

import glob
import os
import shlex
import shutil
import time
from pathlib import Path
from random import Random

from kunlog_tools.bench.common import Failure
from kunlog_tools.cluster import Cluster

from .wire import Connection, Lost, Silent

LIBRARY = "/usr/lib/*/faketime/libfaketimeMT.so.1"
# Each has three nodes.
GROUPS = ("meta", "storage-1", "storage-2", "compute")
# libfaketime makes these for each process, and refuses to start if a killed process with the same id has left them.
SHARED_MEMORY = ("/dev/shm/faketime_shm_", "/dev/shm/sem.faketime_sem_")
# Beyond the time that the query takes.
TOLERANCE_SECONDS = 0.002

LAUNCHER = """#!/bin/sh
[ "$1" = quickstart ] && exec {supervisor} "$@"
case "$2 $3" in
{cases}
  *) seconds={middle:.3f} ;;
esac
echo $$ >>{pids}
rm -f {shared_memory}
export LD_PRELOAD={library} FAKETIME=+$seconds FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
# Otherwise libfaketime adds this variable, which moves the environment, and Swift's runtime no longer finds the arguments.
export FAKETIME_SHARED="/faketime_sem_$$ /faketime_shm_$$"
exec {kunlog} "$@"
"""


def offsets(skew_milliseconds: int, chance: Random) -> dict[str, float]:
    """By node: how many seconds its clock is ahead. Each group covers the whole range."""
    return {
        f"{group}-{number}": round(part * skew_milliseconds) / 1000
        for group in GROUPS for number, part in enumerate(chance.sample((0, 0.5, 1), 3), 1)}


class Clocks:
    """Inside `with`, a quick start that is started by `launcher` has skewed clocks."""

    def __init__(self, kunlog: str, directory: str, skew_milliseconds: int, seed: int) -> None:
        self.kunlog = os.path.abspath(shutil.which(kunlog) or kunlog)
        self.launcher = os.path.join(os.path.realpath(directory), "kunlog")
        self.pids = Path(self.launcher + ".pids")
        self.offsets = offsets(skew_milliseconds, Random(f"{seed} clocks"))
        self.descriptor = -1

    def __enter__(self) -> Clocks:
        libraries = sorted(glob.glob(LIBRARY))
        if not libraries:
            raise Failure("--clock-skew needs libfaketime: apt-get install libfaketime")
        try:
            # Fails rather than overwrite a file of that name.
            with open(self.kunlog, "rb") as source, open(self.launcher, "xb") as copy:
                shutil.copyfileobj(source, copy)
        except OSError as error:
            raise Failure(f"--clock-skew cannot copy kunlog: {error}") from None
        os.chmod(self.launcher, 0o700)
        self.descriptor = os.open(self.launcher, os.O_RDONLY)
        os.unlink(self.launcher)
        Path(self.launcher).write_text(LAUNCHER.format(
            supervisor=f"/proc/{os.getpid()}/fd/{self.descriptor}",
            cases="\n".join(f'  "--name {name}") seconds={seconds:.3f} ;;' for name, seconds in self.offsets.items()),
            middle=max(self.offsets.values()) / 2, pids=shlex.quote(str(self.pids)),
            shared_memory=" ".join(f"{prefix}$$" for prefix in SHARED_MEMORY), library=shlex.quote(libraries[0]),
            kunlog=shlex.quote(self.kunlog)))
        os.chmod(self.launcher, 0o700)
        self.pids.write_text("")
        return self

    def __exit__(self, *_: object) -> None:
        os.close(self.descriptor)
        os.unlink(self.launcher)
        for pid in self.pids.read_text().split():
            for prefix in SHARED_MEMORY:
                Path(prefix + pid).unlink(missing_ok=True)
        self.pids.unlink()

    def verify(self, cluster: Cluster, addresses: dict[str, str]) -> str:
        """Says what the compute nodes' clocks show. Throws Failure if one does not have the clock that it should."""
        if missing := self.offsets.keys() - cluster.processes().keys():
            raise Failure(f"--clock-skew: the quick start has no {', '.join(sorted(missing))}")
        found = []
        for name, address in addresses.items():
            least, most = _measure(name, address)
            if not least - TOLERANCE_SECONDS <= self.offsets[name] <= most + TOLERANCE_SECONDS:
                raise Failure(f"--clock-skew: {name} is {least:.3f} to {most:.3f} s ahead, not {self.offsets[name]:.3f} s")
            found.append(f"{name} {round((least + most) * 500):+} ms")
        return f"Clocks: {', '.join(found)}"


def _measure(name: str, address: str) -> tuple[float, float]:
    """Between how many seconds a compute node's clock is ahead. Waits for a node that has just been killed."""
    end = time.monotonic() + 30
    while True:
        try:
            connection = Connection(address, 5)
            break
        except (Lost, Silent) as error:
            if time.monotonic() > end:
                raise Failure(f"--clock-skew: {name} takes no client: {error}") from None
            time.sleep(0.1)
    bounds = []
    try:
        # The quickest answer gives the narrowest bounds.
        for _ in range(5):
            before = time.time()
            result = connection.execute("select extract(epoch from clock_timestamp())", 5)[-1]
            if result.error:
                raise Failure(f"--clock-skew: {name} does not tell its time: {result.error} {result.message}")
            clock = float(result.rows[0][0] or 0)
            bounds.append((clock - time.time(), clock - before))
    except (Lost, Silent) as error:
        raise Failure(f"--clock-skew: {name} does not tell its time: {error!r}") from None
    finally:
        connection.close()
    return min(bounds, key=lambda pair: pair[1] - pair[0])
