"""Generated queries and writes over skewed tables with many indexes, in either dialect. Each runs with the access path that Kunlog
chooses, and then with each other one (`kunlog.access_path`), and must always give PostgreSQL's or MariaDB's answer.

Half of the statements have parameters. Statistics come after a third of them, and the last third sees uncommitted writes.
In MySQL's dialect, a split table has a twin that is not split, and an unsorted scan must give the same order on both.
"""

import random
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from decimal import Decimal
from typing import TypeVar

from kunlog_tools.bench.common import Failure

from .comparison import Difference, compare, failure
from .connection import Answer, Connection
from .layouts import Split
from .mysql import DATABASE, MySQLConnection
from .sessions import Outcome, Sessions

# Each with its number of rows and its primary key.
TABLES = {"ticket": (1200, "id"), "note": (700, "part, id")}
TABLE = re.compile(rf"\b({'|'.join(TABLES)})\b")
TWIN = r"whole_\1"
# The only form of an unsorted scan, as `statement` writes it.
SCAN = "SELECT t.id AS scanned"
HINT = re.compile(r" \w+ INDEX[ A-Z]*\(.*?\)")
# With more plans than this, the generator misses the last ones.
MOST_PLANS = 6
# A value that may become a parameter, and its type.
VALUE = re.compile(r"«(.*?)»::(\w+(?:\[\])?)")
MYSQL_NUMBERS: dict[str, Callable[[str], object]] = {"int": int, "numeric": Decimal, "float": float}
Item = TypeVar("Item")


def cycle(*texts: str) -> str:
    """One text after the other, and then NULL."""
    return f"CASE g % {len(texts) + 1} " + " ".join(f"WHEN {n} THEN '{text}'" for n, text in enumerate(texts)) + " END"


class Paths:
    """One seed gives one sequence of statements."""

    def __init__(self, sessions: Sessions, seed: int) -> None:
        self.sessions, self.chance = sessions, random.Random(seed)
        self.is_mysql = isinstance(sessions.kunlog, MySQLConnection)
        self.has_twins = self.is_mysql and isinstance(sessions.layout, Split)
        self.indexes = {name: ["(owner)", *self.chance.sample(self.possible_indexes(), self.either(12, 8))] for name in TABLES}
        self.ran = 0

    def either(self, postgresql: Item, mysql: Item) -> Item:
        return mysql if self.is_mysql else postgresql

    def columns(self) -> dict[str, str]:
        """Each definition, with its value in row g."""
        either, blank = self.either, "CASE WHEN g % 5 = 0 THEN ' ' ELSE '' END"
        name = cycle("ab", "Ab", "a%", "b*/", "é''", "")
        return {
            "id int NOT NULL": "g", "part int NOT NULL": "g % 3",
            "owner int": "CASE g % 2 WHEN 0 THEN 1 ELSE nullif(g % 47, 5) END",
            f"state {either('text', 'varchar(9)')} NOT NULL":
                "CASE WHEN g % 97 = 0 THEN 'new' WHEN g % 31 = 0 THEN 'open' ELSE 'done' END",
            "flag boolean": "CASE WHEN g % 11 > 0 THEN g % 53 > 0 END",
            f"name {either('text', 'varchar(9) COLLATE utf8mb4_bin')}": f"{name} || (g % 89) || {blank}",
            f"nick {either('citext', 'varchar(9) COLLATE utf8mb4_general_ci')}":
                f"{cycle('ann', 'ANN', 'änn', 'Bob', 'bob')} || (g % 19) || {blank}",
            f"code {either('char(4)', 'varchar(4) COLLATE utf8mb4_nopad_bin')}":
                f"{cycle('', '0', '+')} || (g % 9) || {blank}",
            f"price {either('numeric', 'decimal(6, 2)')}": "round(nullif(g % 101, 3) / 2.0, 1 + g % 2)",
            "day date": "date '2024-03-20' + " + either("nullif(g % 23, 4)", "INTERVAL nullif(g % 23, 4) DAY"),
            f"at {either('timestamp', 'datetime')}": "timestamp '2024-03-30 00:00:00' + " + either(
                "nullif(g % 200, 7) * interval '20 minutes'", "INTERVAL nullif(g % 200, 7) * 20 MINUTE"),
        } | either({
            "ip inet": "set_masklen(inet '10.0.0.0' + nullif(g % 600, 9), 24 + g % 9)", "tags int[]": "ARRAY[g % 3, 10 + g % 40]",
            "span interval": "g % 50 * interval '12 hours' + g % 2 * interval '1 day'",
            "data jsonb": "jsonb_build_object('k', 'v' || g % 60, 'n', g % 4,"
            " 'l', jsonb_build_array(jsonb_build_object('x', g % 70 * 1.0)))"}, {})

    def possible_indexes(self) -> list[str]:
        return [
            "(state)", "(flag)", "(name)", "(nick)", "(code)", "(price DESC, id)", "(day)", "(at)", "(state, owner)",
            "(owner, price)", "(flag, day DESC)", "(day, owner)", "(nick, name)", *self.either([
                "(ip)", "(span)", "(lower(name))", "((data ->> 'k'))", "USING gin (tags)", "USING gin (data)",
                "USING gin (name gin_trgm_ops)", "(id) WHERE NOT flag", "(owner) WHERE state IN ('new', 'open')",
                "(day) WHERE owner > 30", "(name) WHERE day IS NULL", "(state) WHERE price IS NOT NULL AND price < 9",
                "(owner) WHERE state = 'new' OR flag"], ["(name(2))"])]

    def insert(self, table: str, first: int, last: int) -> str:
        return (
            f"INSERT INTO {table} WITH RECURSIVE r (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM r WHERE n < 49)"
            f" SELECT {', '.join(self.columns().values())} FROM (SELECT 50 * a.n + b.n AS g FROM r a, r b) s"
            f" WHERE g BETWEEN {first} AND {last}")

    def run(self, count: int, deadline: float) -> Iterator[Outcome]:
        """What differs. Ends at the count, or at the deadline of the monotonic clock."""
        self.sessions.clear()
        self.sessions.compares_modifiers = False
        self.prepare(*self.either(["CREATE EXTENSION IF NOT EXISTS citext", "CREATE EXTENSION IF NOT EXISTS pg_trgm"], []))
        for name, (size, key) in TABLES.items():
            self.prepare(f"CREATE TABLE {name} ({', '.join(self.columns())}, PRIMARY KEY ({key}))")
            # Some joins compare all pairs of rows, above all in MySQL's dialect. A short run has no time for many.
            self.prepare(self.insert(name, 1, size // 3 if self.is_mysql or count < 100 else size))
            for number, index in enumerate(self.indexes[name]):
                self.prepare(f"CREATE INDEX {self.either('', f'i{number}')} ON {name} {index}")
        self.sessions.layout.arrange([f"{self.either('public', DATABASE)}.{name}" for name in TABLES])
        while self.ran < count and time.monotonic() < deadline:
            if self.ran == count // 3:
                self.prepare(self.either("ANALYZE", f"ANALYZE TABLE {', '.join(TABLES)}"))
            if self.ran == 2 * count // 3:
                self.prepare(
                    "BEGIN", self.insert("ticket", 2000, 2100), "DELETE FROM note WHERE id % 7 = 0",
                    "UPDATE ticket SET state = 'new', owner = owner + 1 WHERE id % 9 = 0", "SAVEPOINT s")
            self.ran += 1
            if wrong := self.first_difference(*self.with_values(self.statement())):
                yield wrong
        self.sessions.run("ROLLBACK")

    def prepare(self, *statements: str) -> None:
        for sql in statements:
            answers = self.sessions.layout.create(sql, self.sessions.kunlog.run)
            if self.has_twins and TABLE.search(sql):
                answers += self.sessions.kunlog.run(TABLE.sub(TWIN, sql))
            # MariaDB gets no indexes and no hints: in an index, it finds 8 for `owner = 7.5`.
            if not (self.is_mysql and sql.startswith("CREATE INDEX")):
                answers += self.sessions.reference.run(sql)
            if failed := failure(answers):
                raise Failure(f"{sql}: {failed.text()}")

    def with_values(self, template: str) -> tuple[str, list[object]]:
        """The statement and its parameters."""
        values: list[object] = []
        has_parameters = self.chance.random() < 0.5

        def written(found: re.Match[str]) -> str:
            text, number = found[1], self.either(None, MYSQL_NUMBERS.get(found[2]))
            if text != "NULL" and has_parameters:
                values.append(number(text) if number else text)
                text = self.either(f"${len(values)}", "?")
            elif text != "NULL" and not number:
                text = "'" + self.either(text, text.replace("\\", "\\\\")).replace("'", "''") + "'"
            return self.either(f"{text}::{found[2]}", text)

        return VALUE.sub(written, template), values

    def first_difference(self, sql: str, values: list[object]) -> Outcome | None:
        kunlog, expected = self.sessions.kunlog, self.answers(self.sessions.reference, HINT.sub("", sql), values)
        for number in range(MOST_PLANS + 1):
            if failed := failure(kunlog.run(setting := f"SET kunlog.access_path = {number}")):
                raise Failure(f"{setting}: {failed.text()}")
            found = self.answers(kunlog, sql, values)
            outcome = Outcome(f"{setting}; {sql} -- {values}", expected, found, compare(expected, found, sql, False))
            if outcome.difference:
                return outcome
            if number == 0 and self.has_twins and sql.startswith(SCAN):
                if (whole := self.answers(kunlog, TABLE.sub(TWIN, sql), values)) != found:
                    return replace(outcome, expected=whole, difference=Difference("order", "the reference is the unsplit twin"))
        return None

    @staticmethod
    def answers(connection: Connection, sql: str, values: list[object]) -> list[Answer]:
        """A write is followed by a checksum of its table, and undone."""
        is_open, is_write = connection.in_transaction, not sql.startswith("SELECT")
        if is_write and not is_open:
            connection.run("BEGIN")
        answers = connection.run(sql, None, values or None)
        if is_write:
            answers += connection.run(f"SELECT sum(id), sum(id * owner) FROM {TABLE.findall(sql)[0]}")
        if is_write or failure(answers):
            connection.run("ROLLBACK TO s" if is_open else "ROLLBACK")
        return answers

    def statement(self) -> str:
        pick = self.chance.choice
        table, other = self.chance.sample(list(TABLES), 2)
        source, where = self.source(table, "t"), self.conditions("t", other)
        key = pick(["id", "owner", "name", "nick", "code", "price", "day", "at", "state", *self.either(["ip", "span"], [])])
        pair = pick([["owner", "price"], ["day", "owner"], ["nick", "name"], ["flag", "day"]])
        order, page = self.order([key]), f"LIMIT {pick([1, 5, 40])}{pick(['', '', ' OFFSET 20'])}"
        join = f"{source} {self.join(other, 'u', 't', 'u.owner = t.id')}"
        third = self.join(pick(list(TABLES)), "v", pick("tu"), "v.id = t.owner AND v.part = u.part")
        extreme, returning = pick(["t.id", "t.owner", "t.name", "t.day", "t.at"]), self.either(" RETURNING id", "")
        # MariaDB shows any one of the texts that differ only in trailing blanks.
        trim = self.either("", "rtrim") if extreme == "t.name" else ""
        return pick([
            *[f"{SCAN}{pick(['', ', t.at, t.name'])} FROM {source} WHERE {self.conditions('t')}"] * (4 if self.has_twins else 1),
            f"SELECT t.id FROM {source} WHERE {where}",
            *[f"SELECT t.id FROM {source} WHERE {where} {order} {page}"] * 2,
            *[f"SELECT t.id FROM {source}{pick(['', f' WHERE {where}'])} {self.order(pair)} {page}"] * 2,
            *[f"SELECT t.id FROM {source} WHERE {pick(['', f'{where} AND '])}{self.keyset()} {page}"] * 2,
            f"SELECT {trim}(min({extreme})) a, {trim}(max({extreme})) b, round(max(t.price), 1) FROM {source} WHERE {where}",
            self.either(
                f"SELECT DISTINCT ON (t.state) t.id FROM {source} WHERE {where} ORDER BY t.state, t.id DESC LIMIT 2",
                f"SELECT DISTINCT t.owner FROM {source} WHERE {where} ORDER BY t.owner DESC {page}"),
            f"SELECT t.owner, count(*) FROM {source} WHERE {where} GROUP BY t.owner ORDER BY t.owner {page}",
            f"SELECT t.id, u.id FROM {join} AND {self.condition('u')} WHERE {where} {order}, u.id {page}",
            f"SELECT t.id, u.id, (SELECT count(*) FROM {pick(list(TABLES))} c WHERE c.owner = u.id) FROM {join} WHERE {where}"
            f" {order}, u.id {page}",
            f"SELECT count(*), sum(t.id), sum(u.id) FROM {join} WHERE {where} AND {self.condition('u')}",
            f"SELECT t.id, u.id, v.id FROM {join} {third} AND {self.condition('v')} WHERE {where} {order}, u.id, v.id {page}",
            f"SELECT count(*), sum(t.id), sum(u.id), sum(v.id) FROM {join} {third} WHERE {where} AND {self.condition('v')}",
            f"SELECT * FROM (SELECT t.owner, max(t.id) FROM {source} WHERE {where} GROUP BY 1) g WHERE owner = {self.number(47)}",
            f"UPDATE {source} SET owner = owner + 1, state = 'open' WHERE {where}{returning}",
            f"DELETE FROM {table} WHERE {self.conditions(table, other)}{returning}"])

    def source(self, table: str, alias: str) -> str:
        """In MySQL's dialect, every third has an index hint."""
        if not self.is_mysql or self.chance.random() > 1 / 3:
            return f"{table} {alias}"
        pick, names = self.chance.choice, ["PRIMARY", *(f"i{n}" for n in range(len(self.indexes[table])))]
        verb, scope = pick(["USE", "FORCE", "IGNORE"]), pick(["", "", " FOR JOIN", " FOR ORDER BY", " FOR GROUP BY"])
        return f"{table} {alias} {verb} INDEX{scope} ({', '.join(self.chance.sample(names, pick([int(verb != 'USE'), 1, 1, 4])))})"

    def join(self, table: str, alias: str, to: str, link: str) -> str:
        """By the given link or another one. None multiplies the rows by much."""
        links = [link, link, f"{alias}.id = {to}.owner", f"{alias}.id = {to}.price", *self.either([], [f"{alias}.id = {to}.code"])]
        links += [f"{alias}.{text} = {to}.{self.chance.choice(['name', text])} AND {alias}.id < 60" for text in ("name", "nick")]
        kind = self.chance.choice(["JOIN", "JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", self.either("JOIN", "STRAIGHT_JOIN")])
        return f"{kind} {self.source(table, alias)} ON {self.chance.choice(links)}"

    def order(self, keys: list[str]) -> str:
        """Most keys have the same direction, as an index does."""
        directions = ["", " DESC", *self.either([" NULLS FIRST", " DESC NULLS LAST"], [])]
        directions += [self.chance.choice(directions)] * len(directions)
        return "ORDER BY " + ", ".join(f"t.{key}{self.chance.choice(directions)}" for key in [*keys, "id"])

    def keyset(self) -> str:
        """The condition and the order of a page that follows a row, in one of three spellings."""
        pick, value = self.chance.choice, self.value
        last = {
            "owner": self.number(47), "price": value("numeric", "8.5", "20"), "day": value("date", "2024-03-21", "2024-04-09"),
            "nick": value("citext", "ANN4", "bob2 "), "name": value("text", "ab1", "Ab7 "), "id": self.number(600)}
        keys = [*pick([["owner"], ["price"], ["day"], ["nick"], ["owner", "price"], ["day", "owner"], ["nick", "name"]]), "id"]
        sign, direction = pick([(">", ""), ("<", " DESC")])
        either = bounded = f"t.id {sign} {last['id']}"
        for key in reversed(keys[:-1]):
            either = f"(t.{key} {sign} {last[key]} OR t.{key} = {last[key]} AND {either})"
            bounded = f"t.{key} {sign}= {last[key]} AND (t.{key} {sign} {last[key]} OR {bounded})"
        row = f"({', '.join(f't.{key}' for key in keys)}) {sign} ({', '.join(last[key] for key in keys)})"
        return f"{pick([either, bounded, row])} ORDER BY {', '.join(f't.{key}{direction}' for key in keys)}"

    def conditions(self, alias: str, other: str = "") -> str:
        """Up to three, of which one may be a subquery, mostly of the other table."""
        parts = [self.condition(alias) for _ in range(self.chance.choice([1, 1, 2, 2, 3]))]
        if other and self.chance.random() < 0.3:
            own, theirs = self.chance.choice([("id", "owner"), ("owner", "id"), ("owner", "owner"), ("id", "id")])
            source = self.source(self.chance.choice(list(TABLES)) if own == theirs else other, "s")
            parts[0] = self.chance.choice([
                f"{alias}.{own} IN (SELECT s.{theirs} FROM {source} WHERE {self.condition('s')})",
                f"({alias}.state, {alias}.{own}) IN (SELECT s.state, s.{theirs} FROM {source})",
                f"EXISTS (SELECT 1 FROM {source} WHERE s.{theirs} = {alias}.{own} AND s.id <> {alias}.id"
                f" AND {self.condition('s')})"])
        return " AND ".join(parts)

    def value(self, type_name: str, *choices: object) -> str:
        return f"«{'NULL' if self.chance.random() < 0.06 else self.chance.choice(choices)}»::{type_name}"

    def number(self, bound: int) -> str:
        return self.value("int", 1, 30, 31, self.chance.randrange(bound))

    def condition(self, alias: str) -> str:
        pick, value = self.chance.choice, self.value
        sign, bound = pick(["=", "=", "<", "<=", ">", ">=", *self.either([], ["<=>"])]), pick(["<", ">"])
        owner, price = self.number(47), value("numeric", "8.5", "9.00", "20", "49.5")
        state, nick = value("text", "new", "open", "done", "none", "NEW "), value("citext", "ANN4", "bob2 ", "b")
        name, flag = value("text", "ab1", "ab1 ", "Ab7", ""), value(self.either("boolean", "int"), 0, 1)
        pattern = value("text", "ab1%", "a\\%%", "%b1%", "b*/_", "é'%", "", "Ab7", "ANN1%", "ann1_")
        moment = value("timestamptz", *self.either(
            ["2024-03-31 01:30+00", "2024-03-30 23:00+00", "2024-04-01 12:00+09", "infinity"], ["2024-03-31 1:20", "2024-03-31"]))
        converted = pick([
            value("numeric", "7.0", "7.5", "1.0"), value("float", "7e0", "7.5e0", "1e30"), value("text", "7", "07", "7.0", "7.5")])
        forms = [
            f"#.owner {sign} {owner}", f"{owner} {sign} #.owner", f"#.id {sign} {self.number(600)}", f"#.price {sign} {price}",
            f"#.state = {state}", f"#.state IN ({state}, {value('text', 'new', 'open')})",
            pick(["#.flag", "(NOT #.flag)", "#.flag IS TRUE", "#.flag IS FALSE", f"#.flag = {flag}"]),
            f"({pick(['', 'NOT '])}(#.{pick(['owner', 'day', 'price', 'name', 'flag'])} IS {pick(['', 'NOT '])}NULL))",
            f"#.owner {self.either('IS NOT DISTINCT FROM', '<=>')} {owner}",
            f"{pick(['#.name', '#.nick', 'lower(#.name)'])} LIKE {pattern}",
            f"#.name {sign} {name}", f"#.nick {sign} {nick}", f"#.code {sign} {value('bpchar', '7', '7 ', '07')}",
            f"#.{pick(['day', 'at'])} {sign} {moment}", f"({state} IS NULL OR #.state = {state})",
            f"({owner} = 1 OR #.owner {sign} {self.number(47)})", f"#.owner = coalesce({owner}, #.owner)",
            f"(#.owner = {owner} OR #.owner = {self.number(47)})",
            f"(#.owner, #.price) {bound}{pick(['', '='])} ({owner}, {price})",
            f"(#.price {bound} {price} OR #.price = {pick([price, value('numeric', 20)])} AND #.id {sign} {self.number(600)})",
            "(… OR …)", f"(… OR {state} IS NULL)", "CASE WHEN … THEN #.id % 2 = 0 END"]
        postgresql = [
            f"#.owner = ANY ({value('int[]', '{1,2}', '{7,NULL,40}', '{}')})",
            "#.name ~ " + value("text", "^ab1", "^ab1?2", "^a%", "^ab|^Ab", "b12", "^b\\*/", "^.b1+", "^ab[1-3]", "ab1*2"),
            f"starts_with(#.name, {value('text', 'ab', 'a%', '')})", f"#.nick::text = {value('text', 'ANN5', 'ann4')}",
            f"#.span {sign} {value('interval', '2 days', '36 hours')}",
            f"#.ip {pick(['<<', '<<='])} {value('inet', '10.0.1.0/24', '10.0.0.77/28', '::/0', '0.0.0.0/0')}",
            f"#.tags {pick(['@>', '&&'])} {value('int[]', '{0}', '{12}', '{1,13}', '{}')}",
            f"#.name LIKE ANY (ARRAY[{pattern}, {name}])", f"#.data ? ANY ({value('text[]', '{k}', '{x,NULL}', '{}')})",
            "#.data @> " + value("jsonb", '{"k": "v7"}', '{"n": 1}', "{}"),
            f"#.data {pick(['@?', '@@'])} " + value(
                "jsonpath", '$.k ? (@ == "v7")', "$.l.x == 7", "$ ? (@.n == 1 && @.l[*].x == 5)", "$.* == 1", "!($.n == 1)",
                "exists($.l ? (@.x == 3.00))", '$.n == 1 || $.k == "v2"', "$.n + 1 == 2", "$.l.size() == 1"),
            f"#.data ->> {value('text', 'k', 'n')} = {value('text', 'v7', '1')}"]
        mysql = [
            *[f"#.{pick(['owner', 'owner', 'id', 'price'])} {sign} {converted}"] * 4, f"{converted} {sign} #.owner",
            f"#.{pick(['owner', 'id'])} IN ({converted}, {owner})", f"#.owner BETWEEN {converted} AND {self.number(47)}",
            f"#.code {sign} {pick([converted, value('int', 7)])}", f"#.name {sign} BINARY {name}", f"#.nick {sign} BINARY {nick}",
            f"#.nick COLLATE utf8mb4_bin {sign} {nick}", f"#.name {sign} CONVERT({name} USING utf8mb4) COLLATE utf8mb4_general_ci"]
        return re.sub("…", lambda _: self.condition(alias), pick(forms + self.either(postgresql, mysql))).replace("#", alias)
