"""As much of libpq as a probe needs: a connection that stays open, statements and their rows as text."""

import ctypes
import ctypes.util
import time

from .common import Failure


def _load():
    library = ctypes.CDLL(ctypes.util.find_library("pq") or "libpq.so.5")
    for name, result, arguments in (
            ("PQconnectdb", ctypes.c_void_p, [ctypes.c_char_p]), ("PQstatus", ctypes.c_int, [ctypes.c_void_p]),
            ("PQerrorMessage", ctypes.c_char_p, [ctypes.c_void_p]), ("PQsocket", ctypes.c_int, [ctypes.c_void_p]),
            ("PQexec", ctypes.c_void_p, [ctypes.c_void_p, ctypes.c_char_p]),
            ("PQprepare", ctypes.c_void_p, [ctypes.c_void_p, ctypes.c_char_p, ctypes.c_char_p, ctypes.c_int, ctypes.c_void_p]),
            ("PQexecPrepared", ctypes.c_void_p,
             [ctypes.c_void_p, ctypes.c_char_p, ctypes.c_int, *[ctypes.c_void_p] * 3, ctypes.c_int]),
            ("PQexecParams", ctypes.c_void_p,
             [ctypes.c_void_p, ctypes.c_char_p, ctypes.c_int, *[ctypes.c_void_p] * 4, ctypes.c_int]),
            ("PQcmdStatus", ctypes.c_char_p, [ctypes.c_void_p]),
            ("PQgetisnull", ctypes.c_int, [ctypes.c_void_p, ctypes.c_int, ctypes.c_int]),
            ("PQresultStatus", ctypes.c_int, [ctypes.c_void_p]), ("PQntuples", ctypes.c_int, [ctypes.c_void_p]),
            ("PQnfields", ctypes.c_int, [ctypes.c_void_p]),
            ("PQgetvalue", ctypes.c_char_p, [ctypes.c_void_p, ctypes.c_int, ctypes.c_int]),
            ("PQclear", None, [ctypes.c_void_p]), ("PQfinish", None, [ctypes.c_void_p])):
        function = getattr(library, name)
        function.restype, function.argtypes = result, arguments
    return library


class Connection:
    library = None

    def __init__(self, port, user="abc", password="abc", database="postgres"):
        Connection.library = Connection.library or _load()
        text = f"host=127.0.0.1 port={port} user={user} password={password} dbname={database} sslmode=disable"
        self.handle = self.library.PQconnectdb(text.encode())
        self.prepared = {}
        if self.library.PQstatus(self.handle) != 0:
            raise Failure(f"no connection to port {port}: {self.message()}")

    def message(self):
        return self.library.PQerrorMessage(self.handle).decode().strip()

    def fileno(self):
        return self.library.PQsocket(self.handle)

    def execute(self, sql):
        """The rows of a statement."""
        return self.rows(sql, self.library.PQexec(self.handle, sql.encode()))

    def execute_prepared(self, sql, values):
        """The same with parameters as text. The first call prepares the statement."""
        return self.rows(sql, self.send(sql, values, is_prepared=True))

    def send(self, sql, values, is_prepared):
        """libpq's result. Without a list of values, the statement goes by the simple protocol."""
        if values is None:
            return self.library.PQexec(self.handle, sql.encode())
        texts = (ctypes.c_char_p * len(values))(*(None if value is None else value.encode() for value in values))
        if not is_prepared:
            return self.library.PQexecParams(self.handle, sql.encode(), len(values), None, texts, None, None, 0)
        if sql not in self.prepared:
            name = f"P_{len(self.prepared)}".encode()
            self.rows(sql, self.library.PQprepare(self.handle, name, sql.encode(), 0, None))
            self.prepared[sql] = name
        return self.library.PQexecPrepared(self.handle, self.prepared[sql], len(values), texts, None, None, 0)

    def timed(self, sql, values, is_prepared):
        """The milliseconds until the whole answer has arrived, its command tag, and its rows with None for NULL."""
        began = time.perf_counter()
        result = self.send(sql, values, is_prepared)
        milliseconds = (time.perf_counter() - began) * 1000
        return milliseconds, (self.library.PQcmdStatus(result) or b"").decode(), self.rows(sql, result, null=None)

    def rows(self, sql, result, null=""):
        try:
            # An empty query, a command and rows are what is expected; all else is an error.
            if self.library.PQresultStatus(result) not in (0, 1, 2):
                raise Failure(f"{sql}: {self.message()}")
            columns = range(self.library.PQnfields(result))
            return [
                [self.library.PQgetvalue(result, row, column).decode()
                 or (null if self.library.PQgetisnull(result, row, column) else "") for column in columns]
                for row in range(self.library.PQntuples(result))]
        finally:
            self.library.PQclear(result)

    def close(self):
        self.library.PQfinish(self.handle)
