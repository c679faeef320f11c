"""Random statements on two equal tables, one on an SQLite shard and one on a MySQL shard. Both must give the same answers."""

import random
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack

from kunlog_tools.bench.common import Failure

from .sessions import Session, SQLFailure
from .site import MYSQL_SHARDS, Site, report

TWINS = {"twin_sqlite": 1, "twin_mysql": MYSQL_SHARDS[0]}
# Few values, so that rows collide. Some are equal without having the same text.
VALUES = {
    "int": [*map(str, range(-3, 25)), "2147483647", "-2147483648"],
    "bigint": [*map(str, range(12)), "9007199254740993", "9007199254740992", "-9223372036854775807"],
    "text": ["''", "' '", "'a'", "'a '", "'A'", "'ab'", "'b'", "'é'", "'e'", "'😀'", "'it''s'", "'\\'", "'%'", "E'\\t'", "'9'"],
    "varchar(8)": ["''", "'a'", "'a '", "'A'", "'ß'", "'ss'", "'z'", "'1'", "'01'"],
    "char(3)": ["''", "'a'", "'a '", "'b'", "'B'", "'abc'"],
    "numeric(8, 2)": ["0", "1", "1.0", "1.5", "-1.5", "2.25", "10", "9.99", "999999.99"],
    "float8": ["0", "0.1", "1", "-1", "1e300", "5e-324", "2.5", "0.30000000000000004"],
    "date": ["'2024-02-29'", "'1970-01-01'", "'1969-12-31'", "'2000-01-01'", "'9999-12-31'"],
    "timestamptz": ["'2024-02-29 12:00:00.000001+00'", "'2024-02-29 13:00:00.000001+01'", "'1969-12-31 23:59:59+00'"],
    "bool": ["true", "false"],
    "bytea": ["'\\x'", "'\\x00'", "'\\x0000'", "'\\x20'", "'\\xff'", "'\\x27'"],
    "uuid": [f"'{digit}0000000-0000-0000-0000-00000000000{digit}'" for digit in "09af"],
}
NUMBERS = ("int", "bigint", "numeric(8, 2)", "float8")
# What a number column is also compared with.
OTHER_NUMBERS = ["1.5", "2.0", "1.499", "-0.5", "3000000000", "1e20"]
KEY_TYPES = ["int", "bigint", "varchar(8)", "numeric(8, 2)", "date", "uuid"]


class Statements:
    """Makes statements for one random table, whose name is `@`."""

    def __init__(self, chance: random.Random) -> None:
        self.chance = chance
        self.types = {f"k{place}": chance.choice(KEY_TYPES) for place in range(chance.choice([0, 0, 1, 2]))}
        self.types["n"] = "int"
        self.key = chance.sample(list(self.types), len(self.types)) if chance.random() < 0.8 else []
        self.types |= {f"c{place}": chance.choice(list(VALUES)) for place in range(4)}
        self.indexes: list[str] = []
        self.made = 0

    def creation(self) -> str:
        columns = [f"{name} {kind}" for name, kind in self.types.items()]
        return f"CREATE TABLE @ ({', '.join(columns + ([f'PRIMARY KEY ({listed(self.key)})'] if self.key else []))})"

    def column(self) -> str:
        return self.chance.choice(list(self.types))

    def value(self, column: str) -> str:
        if column == "n":
            return str(self.chance.randrange(400))
        is_null = column not in self.key and self.chance.random() < 0.15
        return f"{'NULL' if is_null else self.chance.choice(VALUES[self.types[column]])}::{self.types[column]}"

    def compared(self, column: str) -> str:
        is_other = self.types[column] in NUMBERS and self.chance.random() < 0.15
        return self.chance.choice(OTHER_NUMBERS) if is_other else self.value(column)

    def condition(self, depth: int = 0) -> str:
        chance, column, other = self.chance, self.column(), self.column()
        value = self.compared(column)
        forms: list[Callable[[], str]] = [
            lambda: f"{column} = {value}",
            lambda: " AND ".join(f"{name} = {self.value(name)}" for name in self.key or ["n"]),
            lambda: f"{column} {chance.choice(['<', '<=', '>', '>=', '<>'])} {value}",
            lambda: f"{column} BETWEEN {value} AND {self.compared(column)}",
            lambda: f"{column} IS {chance.choice(['NULL', 'NOT NULL', f'NOT DISTINCT FROM {value}'])}",
            lambda: f"{column} IN ({listed([self.compared(column) for _ in range(chance.choice([2, 5, 30]))])})",
            lambda: f"({column}, {other}) IN ({listed([f'({self.value(column)}, {self.value(other)})' for _ in range(3)])})",
            lambda: f"({column}, {other}) {chance.choice('<>')} ({value}, {self.value(other)})",
            lambda: f"n % 7 = {chance.randrange(7)}"]
        if depth < 2:
            forms += [
                lambda: f"{self.condition(depth + 1)} AND {self.condition(depth + 1)}",
                lambda: f"({self.condition(depth + 1)} OR {self.condition(depth + 1)})",
                lambda: f"{column} {chance.choice(['', 'NOT '])}IN (SELECT {column} FROM @ WHERE {self.condition(2)})"]
        return chance.choice(forms)()

    def query(self) -> str:
        chance, column, where = self.chance, self.column(), self.condition()
        direction = chance.choice(["", " DESC", " NULLS FIRST", " DESC NULLS LAST"])
        # All columns of a key, or all columns, make the order unique.
        keys = [column][:chance.randrange(2)] + (self.key or list(self.types))
        order = listed([name + direction for name in dict.fromkeys(keys)])
        return chance.choice([
            f"SELECT * FROM @ WHERE {where}",
            f"SELECT * FROM @ WHERE {where} ORDER BY {order} LIMIT {chance.choice([1, 70, 1000])}",
            f"SELECT * FROM @ ORDER BY {order} LIMIT {chance.choice([3, 100, 1000])} OFFSET {chance.randrange(3)}",
            f"SELECT count(*), min(n), max(n), count(DISTINCT {column}) FROM @ WHERE {where}",
            f"SELECT {column}, count(*) FROM @ GROUP BY 1",
            f"SELECT count(*), sum(b.n) FROM (SELECT * FROM @ WHERE {where}) a LEFT JOIN @ b ON a.{column} = b.{column}"])

    def large_join(self) -> str:
        """It looks up so many rows that the wrapper turns to a hash table."""
        columns = [name for name in self.key or [self.column()] if name != "n"]
        equal = " AND ".join(["c.n = (a.n + b.n) % 400", *(f"c.{name} = b.{name}" for name in columns)])
        return f"SELECT count(*), count(c.n), sum(c.n) FROM @ a CROSS JOIN @ b LEFT JOIN @ c ON {equal} WHERE a.n % 3 = 0"

    def insert(self, rows: int, conflict: str = "") -> str:
        values = [f"({listed([self.value(name) for name in self.types])})" for _ in range(rows)]
        return f"INSERT INTO @ ({listed(list(self.types))}) VALUES {listed(values)} {conflict}"

    def write(self) -> str:
        chance, column = self.chance, self.column()
        narrow = f"{self.condition()} AND n % 5 = {chance.randrange(5)}"
        forms = [
            self.insert(1), self.insert(3), self.insert(12, "ON CONFLICT DO NOTHING"),
            f"UPDATE @ SET {column} = {self.value(column)} WHERE {chance.choice([narrow, self.condition()])}",
            f"UPDATE @ AS t SET n = t.n + 400 WHERE n < 400 AND {narrow}",
            f"DELETE FROM @ WHERE {narrow}"]
        if self.key:
            forms.append(self.insert(2, f"ON CONFLICT ({listed(self.key)}) DO UPDATE SET {column} = excluded.{column}"))
        if chance.random() < 0.1:
            return f"SELECT * FROM @ WHERE {narrow} FOR UPDATE"
        return chance.choice(forms) + chance.choice(["", " RETURNING *"])

    def index(self) -> str:
        chance = self.chance
        self.made += 1
        self.indexes.append(f"@_{self.made}")
        parts = [name + chance.choice(["", "", " DESC"]) for name in chance.sample(list(self.types), chance.randint(1, 2))]
        unique = chance.choice(["", "", "UNIQUE "])
        parts += ["n"] if unique else []
        return f"CREATE {unique}INDEX {self.indexes[-1]} ON @ ({listed(parts)}){chance.choice(['', '', ' WHERE n > 100'])}"

    def definition(self) -> str:
        self.made += 1
        name, spare = f"c{self.made + 10}", [name for name in self.types if name.startswith("c")]
        match self.chance.randrange(6):
            case 0:
                self.types[name] = self.chance.choice(list(VALUES))
                return f"ALTER TABLE @ ADD {name} {self.types[name]} DEFAULT {self.value(name)}"
            case 1 if len(spare) > 2:
                del self.types[spare[0]]
                return f"ALTER TABLE @ DROP {spare[0]}"
            case 2:
                self.types[name] = self.types.pop(spare[-1])
                return f"ALTER TABLE @ RENAME {spare[-1]} TO {name}"
            case 3 if self.indexes:
                return f"DROP INDEX IF EXISTS {self.indexes.pop()}"
            case 4:
                return f"ALTER TABLE @ ALTER n TYPE {self.chance.choice(['int', 'bigint'])} USING n + 1000 * (n % 2)"
        return self.index()


def listed(items: list[str]) -> str:
    return ", ".join(items)


class Round:
    """One table. A writer's transactions run while two readers keep older snapshots."""

    def __init__(self, sessions: list[Session], seed: int, counts: Counter[str]) -> None:
        self.writer, *self.readers = sessions
        self.seed, self.counts = seed, counts
        self.chance = random.Random(seed)
        self.statements = Statements(self.chance)
        self.history: list[str] = []

    def both(self, session: Session, sql: str, in_transaction: bool = False) -> None:
        self.history.append(sql)
        answers = [self.answer(session, sql.replace("@", name), in_transaction) for name in TWINS]
        self.counts["failed" if isinstance(answers[0], str) else "statements"] += 1
        if answers[0] != answers[1]:
            only = [a if isinstance(a, str) else [row for row in a if row not in b][:3] for a, b in (answers, answers[::-1])]
            definitions = [line for line in self.history if line.startswith(("CREATE", "ALTER", "DROP"))]
            raise Failure(f"seed {self.seed}: the answers differ: {str(only)[:600]}\n{sql[:1000]}\nafter: {'; '.join(definitions)}")

    @staticmethod
    def answer(session: Session, sql: str, in_transaction: bool) -> list[str] | str:
        """The rows, or the SQLSTATE."""
        if in_transaction:
            session.run("SAVEPOINT statement")
        try:
            rows = [repr(row) for row in session.run(sql)]
        except SQLFailure as failure:
            if in_transaction:
                session.run("ROLLBACK TO statement")
            return failure.state if failure.state[:2] in ("21", "22", "23") else str(failure)
        return rows if "ORDER BY" in sql else sorted(rows)

    def transaction(self, alters: bool) -> None:
        chance, statements = self.chance, self.statements
        level = chance.choice(["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"])
        self.writer.run(f"BEGIN ISOLATION LEVEL {level}; SAVEPOINT part")
        for step in range(6):
            self.both(self.writer, statements.definition() if alters and step == 2 else statements.write(), True)
            self.both(self.writer, statements.query(), True)
            if not alters and chance.random() < 0.2:
                self.writer.run(chance.choice(["SAVEPOINT part", "ROLLBACK TO part"]))
        self.writer.run("COMMIT" if alters or chance.random() < 0.8 else "ROLLBACK")

    def phase(self) -> None:
        for step in range(6):
            if step < len(self.readers):
                self.readers[step].run("BEGIN ISOLATION LEVEL REPEATABLE READ")
            self.transaction(alters=False)
            self.both(self.writer, self.statements.write())
            for reader in self.readers[:step + 1] * 2:
                self.both(reader, self.statements.query(), True)
        for reader in self.readers:
            reader.run("COMMIT")
        if self.chance.random() < 0.5:
            self.transaction(alters=True)
        else:
            self.both(self.writer, self.statements.definition())
        self.both(self.writer, "SELECT * FROM @")
        self.both(self.writer, self.statements.large_join())

    def run(self) -> None:
        for name, shard in TWINS.items():
            self.writer.run(f"{self.statements.creation().replace('@', name)} WITH (shard = {shard})")
        self.history.append(self.statements.creation())
        for _ in range(self.chance.randrange(4)):
            self.both(self.writer, self.statements.index())
        for _ in range(3):
            self.both(self.writer, self.statements.insert(150, "ON CONFLICT DO NOTHING"))
            self.phase()
        self.writer.run(f"DROP TABLE {listed(list(TWINS))}")


def check(site: Site, seed: int, tables: int) -> None:
    counts: Counter[str] = Counter()
    with ExitStack() as stack:
        sessions: list[Session] = [stack.enter_context(site.postgres(node)) for node in range(3)]
        for number in range(tables):
            Round(sessions, seed + number, counts).run()
    report(f"{counts['statements']} statements gave the same rows and {counts['failed']} the same error, on {tables} tables")
