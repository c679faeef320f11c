"""A connection that answers each statement with all that a client can see of it, and never waits for ever."""

import select
import time
from collections.abc import Sequence
from dataclasses import dataclass, field

from psycopg import pq
from psycopg.pq.abc import PGconn, PGresult

# How long a cancelled statement may take to end.
CANCEL_SECONDS = 5.0


class Lost(Exception):
    """The server ended the connection, or does not answer at all."""


@dataclass
class Answer:
    """What came back for one statement. Values are text, or bytes in hexadecimal where binary forms were asked for."""
    tag: str = ""
    names: list[str] = field(default_factory=list)
    types: list[int] = field(default_factory=list)
    modifiers: list[int] = field(default_factory=list)
    rows: list[tuple[str | None, ...]] | None = None
    copied: list[str] | None = None
    sqlstate: str = ""
    message: str = ""

    def text(self, limit: int = 8) -> str:
        """As a report shows it."""
        if self.sqlstate:
            return f"{self.sqlstate}: {self.message}"
        if self.copied is not None:
            return f"{self.tag} {self.copied[:limit]}"
        if self.rows is None:
            return self.tag
        more = f" … {len(self.rows)} rows" if len(self.rows) > limit else ""
        return f"{self.tag} {self.names} {self.rows[:limit]}{more}"


# The SQLSTATE of an answer that did not come in time.
TIMEOUT = "timeout"


class Connection:
    """One session of either system."""

    def __init__(self, name: str, information: str, settings: list[str], timeout: float = 15.0) -> None:
        self.name, self.information, self.settings, self.timeout = name, information, settings, timeout
        self.handle = self.open()
        self.prepare()

    def open(self) -> PGconn:
        """A new session; a server that has just died may need a moment."""
        end = time.monotonic() + 20
        while True:
            handle = pq.PGconn.connect(f"{self.information} connect_timeout=5".encode())
            if handle.status == pq.ConnStatus.OK:
                handle.notice_handler = lambda _: None
                return handle
            if time.monotonic() > end:
                raise Lost(f"{self.name}: {handle.error_message.decode(errors='replace').strip()}")
            time.sleep(0.2)

    def reconnect(self) -> None:
        """A session like that of a new file."""
        self.close()
        self.handle = self.open()
        self.prepare()

    def prepare(self) -> None:
        for setting in self.settings:
            self.run(setting)

    def close(self) -> None:
        self.handle.finish()

    @property
    def in_transaction(self) -> bool:
        """In a block, failed or not."""
        return self.handle.transaction_status != pq.TransactionStatus.IDLE

    @property
    def status(self) -> str:
        """IDLE, INTRANS or INERROR."""
        return pq.TransactionStatus(self.handle.transaction_status).name

    def run(
        self, sql: str, copy_data: str | None = None, parameters: Sequence[object] | None = None, is_binary: bool = True
    ) -> list[Answer]:
        """All answers to a message. With parameters, also with none, it goes by the extended protocol, and values come in
        their binary forms unless `is_binary` is false."""
        try:
            if parameters is not None:
                values = [str(value).encode() for value in parameters]
                self.handle.send_query_params(sql.encode(), values, result_format=int(is_binary))
            else:
                self.handle.send_query(sql.encode(errors="surrogateescape"))
            return self.answers(copy_data)
        except Lost:
            raise
        except Exception as error:  # libpq's own complaints; each means that the connection is not usable
            raise Lost(str(error)) from None

    def answers(self, copy_data: str | None) -> list[Answer]:
        answers: list[Answer] = []
        deadline, late = time.monotonic() + self.timeout, False
        while True:
            while self.handle.is_busy():
                left = deadline - time.monotonic()
                if left > 0:
                    if select.select([self.handle.socket], [], [], left)[0]:
                        self.handle.consume_input()
                elif late:
                    raise Lost("does not answer, nor does a cancel help")
                else:
                    deadline, late = time.monotonic() + CANCEL_SECONDS, True
                    self.handle.get_cancel().cancel()
            result = self.handle.get_result()
            if result is None:
                break
            self.take(result, answers, copy_data)
        if self.handle.status != pq.ConnStatus.OK:
            raise Lost(answers[-1].message if answers else "the connection ended")
        if late:
            return [Answer(sqlstate=TIMEOUT, message=f"no answer within {self.timeout:.0f} s")]
        return answers

    def take(self, result: PGresult, answers: list[Answer], copy_data: str | None) -> None:
        """Adds what a result says to the answers."""
        tag = (result.command_status or b"").decode()
        match result.status:
            case pq.ExecStatus.TUPLES_OK:
                columns = range(result.nfields)
                answers.append(Answer(
                    tag, [(result.fname(column) or b"").decode() for column in columns],
                    [result.ftype(column) for column in columns], [result.fmod(column) for column in columns],
                    [tuple(value(result, row, column) for column in columns) for row in range(result.ntuples)]))
            case pq.ExecStatus.COPY_IN:
                if copy_data:
                    self.handle.put_copy_data(copy_data.encode(errors="surrogateescape"))
                self.handle.put_copy_end()
            case pq.ExecStatus.COPY_OUT:
                lines: list[str] = []
                while (piece := self.handle.get_copy_data(0))[0] > 0:
                    lines.append(bytes(piece[1]).decode(errors="replace").rstrip("\n"))
                answers.append(Answer(copied=lines))
            case pq.ExecStatus.COMMAND_OK | pq.ExecStatus.EMPTY_QUERY:
                if answers and answers[-1].copied is not None and not answers[-1].tag:
                    answers[-1].tag = tag
                else:
                    answers.append(Answer(tag))
            case _:
                answers.append(Answer(
                    sqlstate=(result.error_field(pq.DiagnosticField.SQLSTATE) or b"connection").decode(),
                    message=(result.error_field(pq.DiagnosticField.MESSAGE_PRIMARY) or result.error_message or b"")
                    .decode(errors="replace").strip()))


def value(result: PGresult, row: int, column: int) -> str | None:
    """A value as text, or as the digits of its binary form."""
    data = result.get_value(row, column)
    if data is None:
        return None
    return data.hex() if result.fformat(column) else data.decode(errors="replace")
