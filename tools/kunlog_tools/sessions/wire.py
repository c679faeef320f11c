"""A connection whose every call has an end: libpq without its blocking calls."""

from __future__ import annotations

import contextlib
import select
import time
from dataclasses import dataclass

from psycopg import OperationalError, pq

ERROR_STATES = (pq.ExecStatus.FATAL_ERROR, pq.ExecStatus.BAD_RESPONSE)


class Lost(Exception):
    """The connection has ended, or was never made."""


class Silent(Exception):
    """The server has not answered in time."""


@dataclass(frozen=True, slots=True)
class Result:
    """Of one statement. `error` is its SQLSTATE."""

    tag: str
    count: int
    rows: list[tuple[str | None, ...]]
    error: str | None
    message: str


class Connection:
    def __init__(self, address: str, seconds: float) -> None:
        end = time.monotonic() + seconds
        self.server = pq.PGconn.connect_start(address.encode())
        while (state := self.server.connect_poll()) != pq.PollingStatus.OK:
            if state == pq.PollingStatus.FAILED:
                raise Lost(self.server.error_message.decode(errors="replace").strip())
            self._wait(select.POLLIN if state == pq.PollingStatus.READING else select.POLLOUT, end)
        self.server.nonblocking = 1

    def _wait(self, events: int, end: float) -> None:
        poll = select.poll()
        poll.register(self.server.socket, events)
        if not poll.poll(max(0.0, end - time.monotonic()) * 1000):
            raise Silent

    def execute(self, sql: str, seconds: float, is_extended: bool = False) -> list[Result]:
        """The results of a query: one for each of its statements up to the first that fails."""
        end = time.monotonic() + seconds
        try:
            self._send(sql, end, is_extended)
            return self._results(end)
        except OperationalError as error:
            raise Lost(str(error).strip()) from None

    def leave(self, sql: str, seconds: float) -> None:
        """Sends a query and closes the connection without waiting for an answer."""
        with contextlib.suppress(OperationalError, Silent):
            self._send(sql, time.monotonic() + seconds, False)
        self.close()

    def _send(self, sql: str, end: float, is_extended: bool) -> None:
        if is_extended:
            self.server.send_query_params(sql.encode(), None)
        else:
            self.server.send_query(sql.encode())
        while self.server.flush():
            self._wait(select.POLLIN | select.POLLOUT, end)
            self.server.consume_input()

    def _results(self, end: float) -> list[Result]:
        results: list[Result] = []
        while True:
            while self.server.is_busy():
                self._wait(select.POLLIN, end)
                self.server.consume_input()
            result = self.server.get_result()
            if result is None:
                return results
            state = result.error_field(pq.DiagnosticField.SQLSTATE)
            is_fatal = result.error_field(pq.DiagnosticField.SEVERITY_NONLOCALIZED) == b"FATAL"
            if result.status in ERROR_STATES and (state is None or is_fatal):
                raise Lost(result.error_message.decode(errors="replace").strip())
            results.append(self._read(result, state.decode() if state else None))

    @staticmethod
    def _read(result: pq.abc.PGresult, error: str | None) -> Result:
        def text(row: int, column: int) -> str | None:
            value = result.get_value(row, column)
            return None if value is None else value.decode()

        rows = [tuple(text(row, column) for column in range(result.nfields)) for row in range(result.ntuples)]
        message = result.error_field(pq.DiagnosticField.MESSAGE_PRIMARY) or b""
        return Result(
            (result.command_status or b"").decode(), result.command_tuples or 0, rows, error,
            message.decode(errors="replace"))

    def close(self) -> None:
        self.server.finish()
