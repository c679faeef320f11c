"""Runs SQL on the files of a tablet whose replicas are stopped, and gives the pages their checksums again.

Usage: edit_tablet.py PATTERN SQL
"""

import glob
import sqlite3
import sys
from contextlib import closing
from pathlib import Path

PAGE = 4096
RESERVED_BYTES_OFFSET = 20


def remainder(byte):
    for _ in range(8):
        byte = byte >> 1 ^ (0x82F63B78 if byte & 1 else 0)
    return byte


TABLE = [remainder(byte) for byte in range(256)]


def crc32c(data, start):
    state = start ^ 0xFFFFFFFF
    for byte in data:
        state = TABLE[(state ^ byte) & 0xFF] ^ state >> 8
    return state ^ 0xFFFFFFFF


def main():
    files = glob.glob(sys.argv[1])
    assert files, "no such file"
    for file in files:
        with closing(sqlite3.connect(file)) as database:
            database.create_function("pg_lower", 1, str.lower, deterministic=True)
            database.executescript(sys.argv[2])
        content = bytearray(Path(file).read_bytes())
        if content[RESERVED_BYTES_OFFSET]:
            for end in range(PAGE, len(content) + 1, PAGE):
                content[end - 4 : end] = crc32c(content[end - PAGE : end - 4], end // PAGE).to_bytes(4, "little")
            Path(file).write_bytes(content)


if __name__ == "__main__":
    main()
