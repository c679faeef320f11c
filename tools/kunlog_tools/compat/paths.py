"""Generated queries and writes over skewed tables with many indexes. Each runs with the access path that Kunlog chooses, and then
with each other one (`kunlog.access_path`), and must always give PostgreSQL's answer.

Half of the statements have parameters. Statistics come after a third of them, and the last third sees uncommitted writes.
"""

import random
import re
import time
from collections.abc import Callable, Iterator

from .comparison import compare
from .sessions import Outcome, Sessions

# Each with its number of rows and its primary key.
TABLES = {"ticket": (1200, "id"), "note": (700, "part, id")}
COLUMNS = (
    "id int NOT NULL, owner int, state text NOT NULL, flag boolean, name text, nick citext, price numeric, day date,"
    " at timestamp, ip inet, tags int[], data jsonb, span interval, part int NOT NULL")
INDEXES = [
    "(owner)", "(state)", "(flag)", "(name)", "(nick)", "(price DESC, id)", "(day)", "(at)", "(ip)", "(span)", "(lower(name))",
    "(state, owner)", "(owner, price)", "(flag, day DESC)", "((data ->> 'k'))", "USING gin (tags)", "USING gin (data)",
    "USING gin (name gin_trgm_ops)", "(id) WHERE NOT flag", "(owner) WHERE state IN ('new', 'open')", "(day) WHERE owner > 30",
    "(name) WHERE day IS NULL", "(state) WHERE price IS NOT NULL AND price < 9", "(owner) WHERE state = 'new' OR flag"]
# With more plans than this, the generator misses the last ones.
MOST_PLANS = 6
# A value that may become a parameter.
VALUE = re.compile(r"«(.*?)»(::\w+(?:\[\])?)")


def rows(first: int, last: int) -> str:
    return f"""SELECT g, CASE WHEN g % 2 = 0 THEN 1 ELSE nullif(g % 47, 5) END,
        CASE WHEN g % 97 = 0 THEN 'new' WHEN g % 31 = 0 THEN 'open' ELSE 'done' END, CASE WHEN g % 11 > 0 THEN g % 53 > 0 END,
        CASE WHEN g % 13 > 0 THEN (ARRAY['ab', 'Ab', 'a%', 'b*/', 'é''', ''])[1 + g % 6] || g % 90 END,
        (ARRAY['ann', 'ANN', 'Bob', NULL])[1 + g % 4] || g % 20, round(nullif(g % 101, 3) / 2.0, 1 + g % 2),
        date '2024-03-20' + nullif(g % 23, 4), timestamp '2024-03-30' + nullif(g % 200, 7) * interval '20 minutes',
        set_masklen(inet '10.0.0.0' + nullif(g % 600, 9), 24 + g % 9), ARRAY[g % 3, 10 + g % 40],
        jsonb_build_object('k', 'v' || g % 60, 'n', g % 4, 'l', jsonb_build_array(jsonb_build_object('x', g % 70 * 1.0))),
        g % 50 * interval '12 hours' + g % 2 * interval '1 day', g % 3
        FROM generate_series({first}, {last}) g"""


class Paths:
    """One seed gives one sequence of statements."""

    def __init__(self, sessions: Sessions, seed: int) -> None:
        self.sessions, self.chance = sessions, random.Random(seed)
        self.ran = 0

    def run(self, count: int, deadline: float) -> Iterator[Outcome]:
        """What differs. Ends at the count, or at the deadline of the monotonic clock."""
        self.sessions.clear()
        self.sessions.compares_modifiers = False
        setup = ["CREATE EXTENSION IF NOT EXISTS citext", "CREATE EXTENSION IF NOT EXISTS pg_trgm"]
        for name, (size, key) in TABLES.items():
            indexes = ["(owner)", *self.chance.sample(INDEXES[1:], 11)]
            setup += [f"CREATE TABLE {name} ({COLUMNS}, PRIMARY KEY ({key}))", f"INSERT INTO {name} {rows(1, size)}"]
            setup += [f"CREATE INDEX ON {name} {index}" for index in indexes]
        stages = {0: setup, count // 3: ["ANALYZE"]}
        stages[2 * count // 3] = [
            *stages.get(2 * count // 3, []), "BEGIN", f"INSERT INTO ticket {rows(2000, 2100)}",
            "UPDATE ticket SET state = 'new', owner = owner + 1 WHERE id % 9 = 0", "DELETE FROM note WHERE id % 7 = 0"]
        while self.ran < count and time.monotonic() < deadline:
            yield from (outcome for sql in stages.get(self.ran, []) if (outcome := self.sessions.run(sql)).difference)
            self.ran += 1
            if wrong := self.first_difference(self.statement()):
                yield wrong
        self.sessions.run("ROLLBACK")

    def first_difference(self, text: str) -> Outcome | None:
        values: list[str] = []

        def parameter(found: re.Match[str]) -> str:
            if found[1] == "NULL" or not has_parameters:
                return found[1] + found[2]
            values.append(found[1].removeprefix("'").removesuffix("'").replace("''", "'"))
            return f"${len(values)}{found[2]}"

        has_parameters = self.chance.random() < 0.5
        sql = VALUE.sub(parameter, text)
        is_open = self.sessions.postgresql.in_transaction
        answers = []
        for connection, number in [(self.sessions.postgresql, 0), *((self.sessions.kunlog, n) for n in range(MOST_PLANS + 1))]:
            connection.run(("SAVEPOINT s" if is_open else "BEGIN") + f"; SET LOCAL kunlog.access_path = {number}")
            answers.append(connection.run(sql, None, values or None))
            connection.run("ROLLBACK TO s; RELEASE s" if is_open else "ROLLBACK")
            if len(answers) > 1 and (difference := compare(answers[0], answers[-1], sql, False)):
                return Outcome(f"SET kunlog.access_path = {number}; {sql} -- {values}", answers[0], answers[-1], difference)
        return None

    def statement(self) -> str:
        pick = self.chance.choice
        table, other = self.chance.sample(list(TABLES), 2)
        where, key = self.conditions("t", other), pick(["id", "owner", "name", "nick", "price", "day", "at", "state", "ip", "span"])
        order = f"ORDER BY t.{key}{pick(['', ' DESC', ' NULLS FIRST', ' DESC NULLS LAST'])}, t.id{pick(['', ' DESC'])}"
        page = f"LIMIT {pick([1, 5, 40])}{pick(['', '', ' OFFSET 20'])}"
        join = f"{table} t {pick(['JOIN', 'JOIN', 'LEFT JOIN'])} {other} u ON u.{pick(['id = t.owner', 'owner = t.id'])}"
        extreme = pick(["id", "owner", "name", "day", "at"])
        return pick([
            f"SELECT t.id FROM {table} t WHERE {where}",
            f"SELECT t.id FROM {table} t WHERE {where} {order} {page}",
            f"SELECT t.id FROM {table} t WHERE {where} {order} {page}",
            f"SELECT min(t.{extreme}), max(t.{extreme}), round(max(t.price), 1) FROM {table} t WHERE {where}",
            f"SELECT DISTINCT ON (t.state) t.id FROM {table} t WHERE {where} ORDER BY t.state, t.id DESC LIMIT 2",
            f"SELECT t.owner, count(*) FROM {table} t WHERE {where} GROUP BY t.owner ORDER BY t.owner {page}",
            f"SELECT t.id, u.id FROM {join} AND {self.condition('u')} WHERE {where} {order}, u.id {page}",
            f"SELECT count(*), sum(t.id), sum(u.id) FROM {join} WHERE {where} AND {self.condition('u')}",
            f"SELECT * FROM (SELECT t.owner, max(t.id) FROM {table} t WHERE {where} GROUP BY 1) g WHERE owner = {self.number(47)}",
            f"UPDATE {table} t SET owner = owner + 1, state = 'open' WHERE {where} RETURNING id",
            f"DELETE FROM {table} t WHERE {where} RETURNING id"])

    def conditions(self, alias: str, other: str) -> str:
        """Up to three, of which one may be a subquery."""
        parts = [self.condition(alias) for _ in range(self.chance.randint(1, 3))]
        if self.chance.random() < 0.3:
            own, theirs = self.chance.choice([("id", "owner"), ("owner", "id"), ("owner", "owner")])
            parts[0] = self.chance.choice([
                f"{alias}.{own} IN (SELECT s.{theirs} FROM {other} s WHERE {self.condition('s')})",
                f"({alias}.state, {alias}.{own}) IN (SELECT s.state, s.{theirs} FROM {other} s)",
                f"EXISTS (SELECT FROM {other} s WHERE s.{theirs} = {alias}.{own} AND s.id <> {alias}.id"
                f" AND {self.condition('s')})"])
        return " AND ".join(parts)

    def value(self, type_name: str, *choices: object) -> str:
        chosen = str(self.chance.choice(choices)).replace("'", "''")
        return f"«NULL»::{type_name}" if self.chance.random() < 0.06 else f"«'{chosen}'»::{type_name}"

    def number(self, bound: int) -> str:
        return self.value("int", 1, 30, 31, self.chance.randrange(bound))

    def condition(self, alias: str) -> str:
        pick, value = self.chance.choice, self.value
        sign, owner, price = pick(["=", "<", "<=", ">", ">="]), self.number(47), value("numeric", "8.5", "9.00", "20", "49.5")
        state, bound = value("text", "new", "open", "done", "none"), pick(["<", ">"])
        moment = value("timestamptz", "2024-03-31 01:30+00", "2024-03-30 23:00+00", "2024-04-01 12:00+09", "infinity")
        forms: list[Callable[[], str]] = [
            lambda: f"#.owner {sign} {owner}", lambda: f"{owner} {sign} #.owner", lambda: f"#.id {sign} {self.number(900)}",
            lambda: f"#.state = {state}", lambda: f"#.state IN ({state}, {value('text', 'new', 'open')})",
            lambda: f"#.price {sign} {price}", lambda: f"#.owner = ANY ({value('int[]', '{1,2}', '{7,NULL,40}', '{}')})",
            lambda: pick(["#.flag", "NOT #.flag", "#.flag IS TRUE", "#.flag IS FALSE", f"#.flag = {value('boolean', 't', 'f')}"]),
            lambda: f"#.{pick(['owner', 'day', 'price', 'name', 'flag'])} IS {pick(['', 'NOT '])}NULL",
            lambda: f"#.owner IS NOT DISTINCT FROM {owner}",
            lambda: f"{pick(['#.name', 'lower(#.name)'])} LIKE " + value("text", "ab1%", "a\\%%", "%b1%", "b*/_", "é'%", "", "Ab7"),
            lambda: "#.name ~ " + value("text", "^ab1", "^ab1?2", "^a%", "^ab|^Ab", "b12", "^b\\*/", "^.b1+", "^ab[1-3]", "ab1*2"),
            lambda: f"starts_with(#.name, {value('text', 'ab', 'a%', '')})",
            lambda: f"#.nick {sign} {value('citext', 'ANN4', 'bob2', 'b')}",
            lambda: f"#.nick::text = {value('text', 'ANN5', 'ann4')}", lambda: f"#.{pick(['day', 'at'])} {sign} {moment}",
            lambda: f"#.span {sign} {value('interval', '2 days', '36 hours')}",
            lambda: f"#.ip {pick(['<<', '<<='])} {value('inet', '10.0.1.0/24', '10.0.0.77/28', '::/0', '0.0.0.0/0')}",
            lambda: f"#.tags {pick(['@>', '&&'])} {value('int[]', '{0}', '{12}', '{1,13}', '{}')}",
            lambda: "#.data @> " + value("jsonb", '{"k": "v7"}', '{"n": 1}', "{}"),
            lambda: f"#.data {pick(['@?', '@@'])} " + value(
                "jsonpath", '$.k ? (@ == "v7")', "$.l.x == 7", "$ ? (@.n == 1 && @.l[*].x == 5)", "$.* == 1", "!($.n == 1)",
                "exists($.l ? (@.x == 3.00))", '$.n == 1 || $.k == "v2"', "$.n + 1 == 2", "$.l.size() == 1"),
            lambda: f"#.data ->> {value('text', 'k', 'n')} = {value('text', 'v7', '1')}",
            lambda: f"({state} IS NULL OR #.state = {state})", lambda: f"({owner} = 1 OR #.owner {sign} {self.number(47)})",
            lambda: f"#.owner = coalesce({owner}, #.owner)", lambda: f"(#.owner = {owner} OR #.owner = {self.number(47)})",
            lambda: f"(#.owner, #.price) {bound}{pick(['', '='])} ({owner}, {price})",
            lambda: f"(#.price {bound} {price} OR #.price = {pick([price, value('numeric', 20)])}"
            f" AND #.id {sign} {self.number(900)})",
            lambda: f"({self.condition(alias)} OR {self.condition(alias)})",
            lambda: f"CASE WHEN {self.condition(alias)} THEN #.id % 2 = 0 END"]
        return pick(forms)().replace("#", alias)
