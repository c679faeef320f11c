"""What the checks need of a container engine: an unpacked image, hosts on a private network, and processes in both."""

import argparse
import contextlib
import itertools
import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, progress, run
from kunlog_tools.sessions.machines import OUTER_NETWORK, isolate

from .image import CACHE

# The check's own address on the private network.
GATEWAY = "10.0.0.1"


def run_check(name: str, description: str, prepare: Callable[[Path], None], check: Callable[[Path], None], *flags: str) -> None:
    """Runs `tools/package --image` with the flags, then `prepare`, then `check` in namespaces that reach no other machine."""
    parser = argparse.ArgumentParser(f"tools/{name}", None, description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kunlog", metavar="PROGRAM", help="an optimized build that is there already")
    arguments, folder = parser.parse_args(), CACHE / name
    try:
        if os.getuid():
            raise Failure("it must run as root, to mount file systems and to change users")
        if OUTER_NETWORK not in os.environ:
            shutil.rmtree(folder, ignore_errors=True)
            run([str(ROOT / "tools/dependencies"), "containers"])
            progress("Packaging …")
            binary = ["--binary", arguments.kunlog] if arguments.kunlog else []
            run([str(ROOT / "tools/package"), "--image", "--output", str(folder), *flags, *binary])
            (folder / "layout").mkdir()
            run(["tar", "-xf", "kunlog.oci.tar", "-C", "layout"], cwd=folder)
            run(["umoci", "unpack", "--image", "layout:kunlog:latest", "bundle"], cwd=folder)
            prepare(folder)
        if reason := isolate():
            raise Failure(f"cannot make a network namespace: {reason}")
        # Without an address of its own, the bridge would take that of a host, and change it when the host goes.
        run(["ip", "link", "add", "bridge0", "up", "address", "02:00:00:00:00:01", "type", "bridge"])
        run(["sh", "-ec", f"ip link set lo up; ip address add {GATEWAY}/16 dev bridge0"])
        check(folder)
    except Failure as failure:
        sys.exit(f"{name} FAILED: {failure}\nIts files and logs are in {folder}.")
    print(f"{name}: passed")


def expect(what: str, found: object, wanted: object = True) -> None:
    if found != wanted:
        raise Failure(f"{what}: expected {wanted!r}, found {found!r}")
    progress(f"ok: {what}")


@dataclass(frozen=True)
class Image:
    root: Path
    user: str
    environment: Mapping[str, str]
    directory: str = "/"
    entry_point: Sequence[str] = ()
    command: Sequence[str] = ()
    volumes: Sequence[str] = ()

    @staticmethod
    def unpacked(folder: Path) -> "Image":
        def blob(descriptor: dict[str, str]) -> str:
            return (folder / "layout/blobs" / descriptor["digest"].replace(":", "/")).read_text()

        manifest = json.loads(blob(json.loads((folder / "layout/index.json").read_text())["manifests"][0]))
        settings = json.loads(blob(manifest["config"]))["config"]
        return Image(
            folder / "bundle/rootfs", settings["User"], dict(entry.split("=", 1) for entry in settings["Env"]),
            settings["WorkingDir"], settings["Entrypoint"], settings["Cmd"], list(settings["Volumes"]))


class Host:
    """A network namespace with a name, and with an address that no host has had before."""

    _numbers = itertools.count()

    def __init__(self, name: str) -> None:
        number = next(self._numbers)
        self.address = f"10.0.{1 + number // 250}.{1 + number % 250}"
        self._keeper = subprocess.Popen(
            ["unshare", "--net", "--uts", "sh", "-c", "echo; read _"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not self._keeper.stdout or not self._keeper.stdout.readline():
            raise Failure(f"cannot make a network namespace for {name}")
        self.enter = ["nsenter", "--net", "--uts", "--target", str(self._keeper.pid)]
        run(f"ip link add name host{number} master bridge0 up type veth peer name eth0 netns {self._keeper.pid}".split())
        script = f"hostname {name}; ip link set lo up; ip address add {self.address}/16 dev eth0; ip link set eth0 up"
        run([*self.enter, "sh", "-ec", script])

    def close(self) -> None:
        run([*self.enter, "ip", "link", "delete", "eth0"])
        self._keeper.communicate()


@dataclass(frozen=True)
class Mount:
    source: Path
    target: str
    is_read_only: bool = False


class Container:
    """Runs a command as process 1, as the image's user, in the image's file system, which is read-only."""

    def __init__(
        self, image: Image, host: Host, command: Sequence[str], mounts: Sequence[Mount], environment: Mapping[str, str], log: Path
    ) -> None:
        self.host, self.log, root = host, log, str(image.root)
        variables = [f"{name}={value}" for name, value in {**image.environment, **environment}.items()]
        self._chroot = ["chroot", f"--userspec={image.user}", root, "/usr/bin/env", "-i", f"--chdir={image.directory}", *variables]
        steps = [["mount", "--bind", "-o", "ro", root, root], ["mount", "-t", "proc", "proc", f"{root}/proc"]]
        for mount in [*(Mount(Path("/dev", name), f"/dev/{name}") for name in ("null", "urandom")), *mounts]:
            target = Path(root + mount.target)
            if mount.source.is_dir():
                target.mkdir(parents=True, exist_ok=True)
            else:
                target.touch()
            steps.append(["mount", "--bind", "-o", "ro" if mount.is_read_only else "rw", str(mount.source), str(target)])
        script = "\n".join(map(shlex.join, [*steps, ["exec", *self._chroot, *command]]))
        with log.open("a") as output:
            self.process = subprocess.Popen(
                [*host.enter, "unshare", "--mount", "--pid", "--fork", "sh", "-ec", script],
                stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def _first_process(self) -> str:
        while self.process.poll() is None:
            with contextlib.suppress(Failure):
                return run(["pgrep", "--parent", str(self.process.pid)]).strip()
        raise Failure(f"the container has ended with {self.process.returncode}: {self.log.read_text()[-1000:]}")

    def execute(self, *command: str) -> str:
        enter = ["nsenter", "--mount", "--pid", "--net", "--uts", "--target", self._first_process()]
        return run([*enter, *self._chroot, *command], stdin=subprocess.DEVNULL, timeout=600).strip()

    def stop(self, first: signal.Signals = signal.SIGTERM, grace_seconds: float = 60) -> int:
        """Returns the exit code, or the negative number of the signal that has ended the container."""
        for number in (first, signal.SIGKILL):
            with contextlib.suppress(Failure, ProcessLookupError, subprocess.TimeoutExpired):
                os.kill(int(self._first_process()), number)
                code = self.process.wait(grace_seconds)
                # unshare passes on every signal of its child but this one.
                return -number if number == signal.SIGKILL else code
        return self.process.wait()
