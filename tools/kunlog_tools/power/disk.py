"""A disk whose power can be cut."""

import ctypes
import fcntl
import os
import random
import struct
import subprocess
from contextlib import suppress
from pathlib import Path

from kunlog_tools.power.waiting import wait_until


class Disk:
    """A file system in an image file, whose power can be cut."""

    # The command that makes each kind, and its mount options.
    KINDS = {
        "ext4": (["mkfs.ext4", "-q"], "loop"),
        "ext4-writeback": (["mkfs.ext4", "-q"], "loop,data=writeback,noauto_da_alloc"),
        "xfs": (["mkfs.xfs", "-q"], "loop"),
    }
    SIZE = 8 << 30
    PAGE = 4096
    # From linux/fs.h.
    SHUTDOWN, FLUSH_JOURNAL, FLUSH_NOTHING = 0x8004587D, 1, 2
    WRITE_AND_WAIT = 7

    def __init__(self, folder: Path, kind: str) -> None:
        self.image, self.path = folder / "disk.img", folder / "disk"
        make, self.options = self.KINDS[kind]
        self.path.mkdir()
        with self.image.open("xb") as file:
            file.truncate(self.SIZE)
        subprocess.run([*make, self.image], check=True)
        self.mount()

    def mount(self) -> None:
        subprocess.run(["mount", "-o", self.options, self.image, self.path], check=True)
        self.is_mounted = True

    def unmount(self) -> None:
        if self.is_mounted:
            # Killed processes take a moment to close their files.
            wait_until(lambda: subprocess.run(["umount", self.path], capture_output=True).returncode == 0, "an idle disk")
            self.is_mounted = False

    def sync(self) -> None:
        subprocess.run(["sync", "--file-system", self.path], check=True)

    def write_back_parts(self, chance: random.Random) -> None:
        """Of each file, writes back nothing, everything, or some ranges."""
        sync_file_range = ctypes.CDLL(None).sync_file_range
        sync_file_range.argtypes = [ctypes.c_int, ctypes.c_int64, ctypes.c_int64, ctypes.c_uint]
        for path in sorted(Path(folder, name) for folder, _, names in os.walk(self.path) for name in names):
            with suppress(FileNotFoundError), path.open("rb") as file:
                pages = os.fstat(file.fileno()).st_size // self.PAGE + 1
                some = [(chance.randrange(pages), chance.randint(1, pages // 40 + 1)) for _ in range(min(pages // 2, 30))]
                for first, count in chance.choice([[], [(0, pages)], some, some]):
                    sync_file_range(file.fileno(), first * self.PAGE, count * self.PAGE, self.WRITE_AND_WAIT)

    def cut(self, flushes_journal: bool) -> None:
        """With the journal, names and sizes survive whose data does not."""
        descriptor = os.open(self.path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            # On any other file system, the call would take the machine down.
            device = os.fstat(descriptor).st_dev
            backing = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
            if not backing.exists() or Path(backing.read_text().strip()) != self.image:
                raise RuntimeError(f"{self.path} is not the file system of {self.image}")
            fcntl.ioctl(descriptor, self.SHUTDOWN, struct.pack("I", self.FLUSH_JOURNAL if flushes_journal else self.FLUSH_NOTHING))
        finally:
            os.close(descriptor)
