#!/usr/bin/env python3
"""Prints where tablets are, and each change of that, one line each: index, what happened, tablet, table, shard, epoch.

With --position it resumes after a restart: the file holds the index of the last record that was printed, and is written
after the lines. So every change is printed at least once.
"""

import argparse
import os
import signal
import sys

import metadata_log
from router import Router


class Position:
    """How far the consumer is, in a file that is whole at any time."""

    def __init__(self, path):
        self.path = path
        self.cluster_id = b""
        self.index = None
        if path and os.path.exists(path):
            with open(path, encoding="ascii") as file:
                cluster_id, index = file.read().split()
            self.cluster_id, self.index = bytes.fromhex(cluster_id), int(index)

    def reach(self, index):
        self.index = index
        if not self.path:
            return
        with open(self.path + ".new", "w", encoding="ascii") as file:
            file.write(f"{self.cluster_id.hex()} {index}\n")
            file.flush()
            os.fsync(file.fileno())
        os.replace(self.path + ".new", self.path)


def changes(before, after):
    """What has happened to the pieces of a table, as (verb, piece). Either may be None."""
    old = {piece.tablet_id: piece for piece in before.pieces} if before else {}
    for piece in after.pieces if after else []:
        known = old.pop(piece.tablet_id, None)
        if known is None:
            yield "created", piece
        elif known.shard_id != piece.shard_id:
            yield "moved", piece
        elif known.generation != piece.generation:
            yield "cleared", piece
        elif known.mirror_shard_ids != piece.mirror_shard_ids:
            yield "mirrors", piece
    for piece in old.values():
        yield "dropped", piece


def is_below(table, wanted, tables):
    while table is not None and table.id not in wanted:
        table = tables.get(table.partition.parent_id)
    return table is not None


def watch(arguments):
    ended = []
    for number in signal.SIGTERM, signal.SIGINT:
        # The first signal ends the program after the next update, and the second one at once.
        signal.signal(number, lambda *_: sys.exit(0) if ended else ended.append(True))
    position = Position(arguments.position)
    router = Router(metadata_log.Replicas(arguments), position.cluster_id, position.index or 0)
    for update, former in router.updates():
        # A snapshot at the position shows nothing new. A later one stands for records that are pruned.
        numbers = [] if update.index == position.index else sorted({*former, *(table.id for table in update.tables)})
        for number in numbers:
            before, after = former.get(number), router.tables.get(number)
            if arguments.table and not is_below(after or before, arguments.table, {**former, **router.tables}):
                continue
            for verb, piece in changes(before, after):
                verb = "is" if update.begins_snapshot and verb == "created" else verb
                print(f"{update.index}\t{verb}\ttablet {piece.tablet_id}\ttable {number}\tshard {piece.shard_id}"
                      f"\tepoch {piece.epoch}", flush=True)
        if update.index != position.index:
            position.cluster_id = update.cluster_id
            position.reach(update.index)
        if ended or arguments.until and update.index >= arguments.until:
            return


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    metadata_log.add_connection_arguments(parser)
    parser.add_argument("--table", type=int, action="append", default=[], help="only this table and its partitions (repeat)")
    parser.add_argument("--position", help="a file that keeps how far this consumer is")
    parser.add_argument("--until", type=int, help="end when this index is reached")
    watch(parser.parse_args())


main()
