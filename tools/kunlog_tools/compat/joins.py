"""Generated joins over tables that are large enough for the compute node to choose what it fetches first.

Each query runs twice: with all rules of the planner, and with one switched off. Statistics come after half of the queries.
"""

import random
import time
from collections.abc import Iterator

from .comparison import compare
from .sessions import Outcome, Sessions

# Names and numbers of rows.
TABLES = {"small": 40, "middle": 900, "large": 2600, "other": 1500}
# Columns that can be compared with each other. Equal numbers are written in several ways; `id` is the only one without NULL.
FAMILIES = [["id", "near", "far", "wide"], ["word", "code"], ["price"], ["token"]]
COLUMNS = "id int PRIMARY KEY, near int, far int, wide bigint, word text, code varchar(20), price numeric, token uuid"
JOINS = ["join", "join", "join", "left join", "left join", "right join", "full join"]


def fill(name: str, count: int, salt: int) -> str:
    def spread(factor: int, modulus: int) -> str:
        return f"nullif((g * {factor + salt}) % {modulus}, 7)"

    return (
        f"INSERT INTO {name} SELECT g, {spread(7, 60)}, {spread(31, 3001)}, {spread(17, 1201)} - 5,"
        f" E'w\"\\\\\\n\u00e9' || {spread(13, 701)}, E'w\"\\\\\\n\u00e9' || {spread(3, 1103)},"
        f" round({spread(11, 809)} / 2.0, 1 + g % 3), md5({spread(5, 997)}::text)::uuid FROM generate_series(1, {count}) g"
    )


class Joins:
    """One seed gives one sequence of queries."""

    def __init__(self, sessions: Sessions, seed: int) -> None:
        self.sessions, self.chance = sessions, random.Random(seed)
        self.aliases = self.ran = 0

    def run(self, count: int, deadline: float) -> Iterator[Outcome]:
        """What differs. Ends at the count, or at the deadline of the monotonic clock."""
        self.sessions.clear()
        self.sessions.compares_modifiers = False
        setup = []
        for name, rows in TABLES.items():
            setup += [f"CREATE TABLE {name} ({COLUMNS})", fill(name, rows, self.chance.randrange(5) * 2)]
            indexes = self.chance.sample(["near", "far", "wide", "word", "price", "token", "near, far"], 3)
            setup += [f"CREATE INDEX ON {name} ({columns})" for columns in indexes]
        yield from (outcome for sql in setup if (outcome := self.sessions.run(sql)).difference)
        self.sessions.layout.arrange(list(TABLES))
        (names,) = self.sessions.kunlog.run("SELECT name FROM pg_settings WHERE name LIKE 'kunlog.enable%' ORDER BY 1")
        rules = [str(name) for (name,) in names.rows or []]
        halfway = (time.monotonic() + deadline) / 2
        is_analyzed = False
        while self.ran < count and time.monotonic() < deadline:
            if not is_analyzed and (self.ran >= count / 2 or time.monotonic() > halfway):
                is_analyzed = not self.sessions.run("ANALYZE").difference
            self.ran += 1
            self.aliases = 0
            outcome = self.sessions.run(self.query())
            if outcome.difference or (outcome := self.without(rules[self.ran % len(rules)], outcome)).difference:
                yield outcome

    def without(self, rule: str, outcome: Outcome) -> Outcome:
        self.sessions.kunlog.run(f"SET {rule} = off")
        found = self.sessions.kunlog.run(outcome.sql)
        self.sessions.kunlog.run(f"RESET {rule}")
        difference = compare(outcome.expected, found, outcome.sql, False)
        return Outcome(f"SET {rule} = off; {outcome.sql}", outcome.expected, found, difference)

    def query(self) -> str:
        source, aliases = self.source(self.chance.choice([1, 2, 2, 3]), depth=0)
        where = self.where(aliases, depth=0)
        keys = [f"{alias}.id" for alias in aliases]
        shown = keys + [self.value(aliases) for _ in range(self.chance.randint(0, 1))]
        choice = self.chance.random()
        if choice < 0.25:
            return self.groups(source, aliases, where)
        if choice < 0.5:
            sums = ", ".join(f"sum({value})" for value in shown)
            return f"select count(*), {sums} from {source}{where}"
        limit = f"limit {self.chance.choice([0, 1, 5, 40, 300])}{self.chance.choice(['', '', ' offset 30'])}"
        first = self.chance.choice(aliases)
        leading = [f"{first}.{self.chance.choice(['near', 'word', 'price', 'token'])}"] * self.chance.randint(0, 1)
        order = ", ".join(f"{key}{self.direction()}" for key in leading + [f"{first}.id"])
        if choice < 0.65:
            groups = ", ".join(leading + [f"{first}.id"])
            return f"select {first}.id, count(*), sum({keys[-1]}) from {source}{where} group by {groups} order by {order} {limit}"
        return f"select {', '.join(shown)} from {source}{where} order by {order}, {', '.join(shown)} {limit}"

    def groups(self, source: str, aliases: list[str], where: str) -> str:
        forms = [
            "count(*)", "count(#.far)", "sum(#.wide)", "sum(coalesce(#.near, 1))", "round(avg(#.price), 4)", "min(#.word)",
            "round(max(#.price), 1)", "count(distinct #.near)", "count(distinct #.price::text)", "bool_and(#.far > 9)",
            "count(*) filter (where #.far is null)", "sum(#.price * (1 - #.near) + #.wide * 1e17)",
            "round(avg(#.price * #.price - #.far), 4)"]
        summed = self.chance.choice([aliases, [self.chance.choice(aliases)], [self.chance.choice(aliases)]])
        values = [form.replace("#", self.chance.choice(summed)) for form in self.chance.sample(forms, self.chance.randint(1, 3))]
        columns = ["#.near", "#.id", "#.far % 5", "scale(#.price)", "coalesce(#.near, 0)"]
        keys = [self.chance.choice(columns).replace("#", self.chance.choice(aliases)) for _ in range(self.chance.randint(0, 2))]
        listed = ", ".join(keys)
        grouping = self.chance.choice([listed] * 4 + [f"rollup({listed})"])
        having = self.chance.choice(["", "", " having count(*) > 1"])
        return f"select {', '.join(keys + values)} from {source}{where}{f' group by {grouping}' if keys else ''}{having}"

    def direction(self) -> str:
        return self.chance.choice(["", "", " desc", " nulls first", " desc nulls last"])

    def source(self, count: int, depth: int) -> tuple[str, list[str]]:
        text, alias = self.relation(depth)
        aliases = [alias]
        for _ in range(count - 1):
            relation, alias = self.relation(depth)
            kind = self.chance.choice(JOINS)
            conditions = [self.equality(alias, self.chance.choice(aliases))]
            aliases.append(alias)
            if kind != "full join" and self.chance.random() < 0.3:
                conditions.append(self.condition(aliases, depth + 1))
            text += f" {kind} {relation} on {' and '.join(conditions)}"
        return text, aliases

    def relation(self, depth: int) -> tuple[str, str]:
        """A table, or a subquery with the same columns."""
        self.aliases += 1
        alias, table = f"t{self.aliases}", self.chance.choice(list(TABLES))
        if depth > 1 or self.chance.random() < 0.7:
            return f"{table} {alias}", alias
        rows = f"select * from {table} x where {self.filter('x')}"
        more = f"select * from {self.chance.choice(list(TABLES))} x where {self.filter('x')}"
        join = self.chance.choice(["join", "left join"])
        texts = "min(word) word, min(code) code, round(min(price), 1) price, min(token::text)::uuid token"
        query = self.chance.choice(
            [
                rows,
                f"select id, 7 near, coalesce(far, 3) far, wide + 1 wide, word, code, price, token from {table}",
                f"select x.id, y.near, x.far, y.wide, x.word, y.code, y.price, x.token from {table} x {join} middle y using (id)",
                f"{rows} order by id desc limit 100",
                f"{rows} union all {more}",
                f"{rows} except {more}",
                f"with c as ({rows}) select * from c",
                f"with c as ({rows}) select c.* from c join c d on d.id = c.near",
                f"select far, min(id) id, count(*)::int near, max(wide) wide, {texts} from {table} group by far",
                f"select id, max(near) near, sum(far)::int far, min(wide) wide, {texts} from {table} group by id having id > 9",
                f"select far, min(id) id, near, max(wide) wide, {texts} from {table} where id < 300 group by rollup(far, near)",
                f"select distinct * from {table}",
                f"select distinct on (near) * from {table} order by near, id",
                f"select id, near, rank() over (order by far)::int far, wide, word, code, price, token from {table}",
            ]
        )
        return f"({query}) {alias}", alias

    def pair(self, left: str, right: str) -> tuple[str, str]:
        family = self.chance.choices(FAMILIES, [8, 1, 1, 1])[0]
        columns = [self.chance.choice(family), self.chance.choice(family)]
        if self.chance.random() < 0.25:
            columns = ["id", "id"]
        # That would join each row to dozens.
        if columns == ["near", "near"]:
            columns[0] = "id"
        return f"{left}.{columns[0]}", f"{right}.{columns[1]}"

    def equality(self, left: str, right: str) -> str:
        return " = ".join(self.pair(left, right))

    def filter(self, alias: str) -> str:
        number = self.chance.randint(1, 60)
        forms = ["id = #", "id < #", "id > #", "near = #", "near in (#, 3)", "far % 9 < # % 9", "wide is null", "price > # * 5"]
        forms += ["price::text like '%.50'", "far is not null", "id + (random() / 4)::int < #"]
        return f"{alias}.{self.chance.choice(forms).replace('#', str(number))}"

    def where(self, aliases: list[str], depth: int) -> str:
        conditions = [self.condition(aliases, depth) for _ in range(self.chance.choice([0, 1, 1, 2]))]
        return f" where {self.chance.choice([' and '] * 5 + [' or ']).join(conditions)}" if conditions else ""

    def condition(self, aliases: list[str], depth: int) -> str:
        outer = self.chance.choice(aliases)
        if self.chance.random() < 0.1:
            common = self.chance.choice(["true", self.filter(outer)])
            pairs = [f"{common} and {self.filter(outer)} and {self.filter(self.chance.choice(aliases))}" for _ in range(3)]
            return f"({' or '.join(pairs)})"
        if depth > 0 or self.chance.random() < 0.55:
            return self.filter(outer)
        source, inner = self.source(self.chance.choice([1, 1, 2]), depth + 2)
        own, other = self.pair(outer, self.chance.choice(inner))
        where = self.filter(self.chance.choice(inner))
        return self.chance.choice(
            [
                f"{own} in (select {other} from {source} where {where})",
                f"{own} in (select {other} from {source} where {where} order by 1 limit 20)",
                f"{own} in (select {other} from {source} group by 1 having count(*) > 1)",
                f"{own} not in (select {other} from {source} where {where})",
                f"({own} in (select {other} from {source} where {where})) is null",
                f"{own} = (select {other} from {source} where {where} order by 1 limit 1)",
                f"exists (select 1 from {source} where {own} = {other} and {where})",
                f"exists (select count(*) from {source} where {own} = {other})",
                f"not exists (select 1 from {source} where {own} = {other} and {where})",
            ]
        )

    def value(self, aliases: list[str]) -> str:
        """A number that a correlated subquery computes."""
        source, (inner,) = self.source(1, depth=2)
        outer = self.chance.choice(aliases)
        if self.chance.random() < 0.15:
            order = f"abs({inner}.far - {outer}.far), {inner}.id"
            return f"(select {inner}.id from small {inner} order by {order} limit 1)"
        result = self.chance.choice(["count(*)", f"max({inner}.id)", f"count({inner}.far) + coalesce(sum({inner}.id), {outer}.id)"])
        column, other = self.chance.choice([("id", "far"), ("far", "far"), ("near", "near"), ("near", "far")])
        return f"(select {result} from {source} where {inner}.{column} = {outer}.{other})"
