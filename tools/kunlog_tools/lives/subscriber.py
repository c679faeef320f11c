"""Applies a stream of `pgoutput` to rows in memory (PostgreSQL's manual, "Logical Replication Message Formats")."""

import io
import select
import struct
import time
from dataclasses import dataclass

from psycopg import OperationalError, pq

from kunlog_tools.compat.connection import TIMEOUT, Answer, Connection

Row = dict[str, str | None]
POLL_SECONDS = 0.05
# A status update that confirms nothing and asks for a keepalive.
KEEPALIVE_REQUEST = b"r" + bytes(32) + b"\1"


@dataclass
class Relation:
    name: str
    columns: list[str]
    # The columns of the replica identity.
    identity: list[str]


class Message(io.BytesIO):
    def number(self, length_bytes: int) -> int:
        return int.from_bytes(self.read(length_bytes))

    def name(self) -> str:
        return b"".join(iter(lambda: self.read(1), b"\0")).decode()

    def row(self, relation: Relation) -> Row:
        values = [self.read(self.number(4)).decode() if self.read(1) == b"t" else None for _ in range(self.number(2))]
        return dict(zip(relation.columns, values))


class Subscriber:
    """Like PostgreSQL's, it skips a change of a row that it does not have. It notes a duplicate `id` where that one would stop."""

    def __init__(self) -> None:
        self.relations: dict[int, Relation] = {}
        self.tables: dict[str, list[Row]] = {}
        self.duplicates: set[str] = set()

    def receive(self, connection: Connection, name: str) -> Answer:
        """Reads the slot and publication of that name up to the current position. The connection is a replication connection."""
        high, low = str((connection.run("SELECT pg_current_wal_lsn()")[-1].rows or [])[0][0]).split("/")
        end, handle = int(high, 16) << 32 | int(low, 16), connection.handle
        handle.send_query(f"START_REPLICATION SLOT {name} LOGICAL 0/0 (proto_version '1', publication_names '{name}')".encode())
        result = handle.get_result()
        deadline = time.monotonic() + connection.timeout
        while result and result.status == pq.ExecStatus.COPY_BOTH:
            if time.monotonic() > deadline:
                return Answer(sqlstate=TIMEOUT, message="the stream does not reach the current position")
            try:
                length, data = handle.get_copy_data(1)
            except OperationalError:
                length = -1
            if length < 0:
                result = handle.get_result()
            elif length == 0:
                if not select.select([handle.socket], [], [], POLL_SECONDS)[0]:
                    handle.put_copy_data(KEEPALIVE_REQUEST)
                    handle.flush()
                handle.consume_input()
            elif bytes(data[:1]) == b"w":
                self.apply(Message(data[25:]))
            elif struct.unpack_from("!Q", data, 1)[0] >= end:
                return self.answer()
        return Answer(sqlstate="stream", message=result.error_message.decode().strip() if result else "ended")

    def answer(self) -> Answer:
        rows = [(table, str(row)) for table, stored in self.tables.items() for row in stored]
        return Answer(names=["table", "row"], rows=[*rows, *((table, "duplicate key") for table in sorted(self.duplicates))])

    def apply(self, message: Message) -> None:
        match message.read(1):
            case b"R":
                number, _, name, _ = message.number(4), message.name(), message.name(), message.read(1)
                columns = [(message.number(1), message.name(), message.read(8)) for _ in range(message.number(2))]
                self.relations[number] = Relation(name, [one[1] for one in columns], [one[1] for one in columns if one[0]])
            case b"I" | b"U" | b"D" as kind:
                relation = self.relations[message.number(4)]
                rows = {tag: message.row(relation) for tag in iter(lambda: message.read(1), b"")}
                self.change(relation, None if kind == b"I" else next(iter(rows.values())), rows.get(b"N"))
            case b"T":
                count, _ = message.number(4), message.read(1)
                for _number in range(count):
                    self.tables[self.relations[message.number(4)].name] = []

    def change(self, relation: Relation, old: Row | None, new: Row | None) -> None:
        rows = self.tables.setdefault(relation.name, [])
        if old:
            matches = [row for row in rows if all(row.get(name) == old[name] for name in relation.identity)]
            if not matches:
                return
            rows.remove(matches[0])
        if new:
            if "id" in new and any(row["id"] == new["id"] for row in rows):
                self.duplicates.add(relation.name)
            rows.append(new)
