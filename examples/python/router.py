#!/usr/bin/env python3
"""Names the shard for a key, through splits, moves and failovers.

Reads lines of a table's name (schema.table), a tab and a key; a line without a key means NULL. For each, it prints the
record at which the answer holds, the tablet, the shard, and the address of the shard's leader.
"""

import argparse
import sys
import threading
import time

import grpc

import metadata_log
import split_keys

messages, calls = metadata_log.modules("routes_pb2", "routes_pb2_grpc")

# Meta nodes speak at least once a second.
SILENCE_SECONDS = 3.0
# Another meta node would refuse the request too.
REFUSALS = (grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.FAILED_PRECONDITION,
            grpc.StatusCode.PERMISSION_DENIED, grpc.StatusCode.UNAUTHENTICATED)


class Router:
    """The tables and shards of a cluster. If a meta node ends or falls silent, it continues at the next one."""

    def __init__(self, replicas, cluster_id=b"", index=0):
        self.replicas, self.cluster_id, self.index = replicas, cluster_id, index
        self.tables, self.shards, self.names = {}, {}, {}
        self.has_snapshot = False
        self.lock = threading.Lock()

    def updates(self):
        """Applies each update, and yields it with the tables that it has replaced or dropped, by id."""
        while True:
            endpoint = self.replicas.current()
            print(f"following {endpoint} from {self.index}", file=sys.stderr, flush=True)
            try:
                for update in self.whole_updates():
                    yield update, self.apply(update)
            except grpc.RpcError as error:
                if error.code() in REFUSALS:
                    sys.exit(f"{endpoint}: {error.code().name}: {error.details()}")
                print(f"{endpoint}: {error.code().name}: {error.details()}", file=sys.stderr, flush=True)
            self.replicas.next()
            time.sleep(0.1)

    def whole_updates(self):
        call = calls.RoutesStub(self.replicas.channel()).Watch(messages.WatchRoutesRequest(
            cluster_id=self.cluster_id, after_index=self.index, want_snapshot=not self.has_snapshot))
        update = messages.RouteUpdate()
        while True:
            # A process that stands still keeps its connections.
            watchdog = threading.Timer(SILENCE_SECONDS, call.cancel)
            watchdog.daemon = True
            watchdog.start()
            try:
                part = next(call, None)
            finally:
                watchdog.cancel()
            if part is None:
                return
            update.MergeFrom(part)
            if not part.is_continued:
                yield update
                update = messages.RouteUpdate()

    def apply(self, update):
        with self.lock:
            gone = list(self.tables) if update.begins_snapshot else [*update.dropped_table_ids, *(t.id for t in update.tables)]
            former = {number: self.tables.pop(number) for number in gone if number in self.tables}
            for table in former.values():
                self.names.pop((table.database, f"{table.schema}.{table.name}"), None)
            for table in update.tables:
                self.tables[table.id] = self.names[table.database, f"{table.schema}.{table.name}"] = table
            for number in list(self.shards) if update.begins_snapshot else update.dropped_shard_ids:
                self.shards.pop(number, None)
            self.shards.update((shard.id, shard) for shard in update.shards)
            self.cluster_id, self.index, self.has_snapshot = update.cluster_id, update.index, True
            return former

    def route(self, database, name, key):
        """The record, the piece, and the leader's address or None."""
        with self.lock:
            index, table = self.index, self.names.get((database, name))
        if table is None:
            raise LookupError(f"there is no table {name} in database {database}")
        piece = split_keys.find(table, key)
        if piece is None:
            request = messages.FindPiecesRequest(table_id=table.id, keys=[{"text": key}])
            answer = calls.RoutesStub(self.replicas.channel()).Find(request, timeout=SILENCE_SECONDS)
            index, piece = answer.index, answer.pieces[0]
        shard = self.shards.get(piece.shard_id, messages.ShardRoute())
        return index, piece, next((f"{r.host}:{r.port}" for r in shard.replicas if r.node_id == shard.leader_node_id), None)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    metadata_log.add_connection_arguments(parser)
    parser.add_argument("--database", default="postgres")
    arguments = parser.parse_args()
    router = Router(metadata_log.Replicas(arguments))
    updates = router.updates()
    next(updates)
    follower = threading.Thread(target=lambda: all(updates), daemon=True)
    follower.start()
    for line in sys.stdin:
        if not follower.is_alive():
            sys.exit("the cluster has refused the routes")
        name, tab, key = line.rstrip("\r\n").partition("\t")
        try:
            index, piece, leader = router.route(arguments.database, name, key if tab else None)
            print(f"{index}\ttablet {piece.tablet_id}\tshard {piece.shard_id}\t{leader or 'no leader'}", flush=True)
        except (LookupError, grpc.RpcError) as error:
            print(f"error: {error.details() if isinstance(error, grpc.RpcError) else error}", flush=True)


if __name__ == "__main__":
    main()
