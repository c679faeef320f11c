"""Generated queries and writes over the tables of `tables.py`."""

import random
from collections.abc import Iterator

from .expressions import AGGREGATES, SORTABLE, TYPES, WITH_EXTREMES, Expressions
from .pieces import Piece, optional
from .tables import TABLES, Table, value

JOINS = ["join", "left join", "right join", "full join"]


class Statements:
    """One seed gives one sequence of statements."""

    def __init__(self, seed: int) -> None:
        self.chance = random.Random(seed)
        self.expressions = Expressions(self.chance)
        self.aliases = 0
        # How many queries stand around the one that is made. The inner one runs once for each row of the outer one.
        self.level = 0

    # Queries

    def query(self) -> Piece:
        """A SELECT, which changes nothing."""
        self.aliases = self.level = 0
        make = self.chance.choices(
            [self.plain, self.grouped, self.combined, self.windowed, self.derived], [6, 4, 2, 2, 2]
        )[0]
        return make({})

    def types(self, count: int | None = None) -> list[str]:
        """Types of output columns: half of the time only such as ORDER BY can make a total order of."""
        return self.chance.choices(self.chance.choice([SORTABLE, TYPES]), k=count or self.chance.randint(1, 4))

    def plain(self, outer: dict[str, list[str]], types: list[str] | None = None, ordered: bool = True) -> Piece:
        types = types or self.types()
        source = self.source(outer)
        items = self.listed([self.expressions.expression(type_, 2) for type_ in types])
        distinct = self.chance.random() < 0.15 and "interval" not in types
        return Piece(
            [
                "select ",
                optional("distinct ") if distinct else "",
                items,
                " from ",
                source,
                self.where(),
                self.order(types) if ordered else "",
            ]
        )

    def source(self, outer: dict[str, list[str]]) -> Piece:
        """One to three joined tables, whose columns are in scope from then on, beside those of the outer query."""
        self.expressions.columns = {type_: list(names) for type_, names in outer.items()}
        alias = self.table_in_scope(table := self.chance.choice(TABLES))
        parts: list[Piece | str] = [f"{table.name} {alias}"]
        for _ in range(self.chance.choices([0, 1, 2], [4, 4, 1] if self.level == 0 else [4, 1, 0])[0]):
            other = self.chance.choice(TABLES)
            before, alias = alias, self.table_in_scope(other)
            kind = self.chance.choice(JOINS)
            # A full join needs an equality; the others get a condition of any form as well.
            left = self.chance.choice(["id", "person" if "person" in table.columns else "chief"])
            right = self.chance.choice(["id", "person" if "person" in other.columns else "chief"])
            condition = [f" on {before}.{left} = {alias}.{right}"]
            extra = (
                [optional(" and ", self.expressions.expression("boolean", 1))]
                if kind != "full join" and self.chance.random() < 0.3
                else []
            )
            parts.append(optional(f" {kind} {other.name} {alias}", *condition, *extra))
            table = other
        return Piece(parts)

    def table_in_scope(self, table: Table) -> str:
        self.aliases += 1
        alias = f"t{self.aliases}"
        for name, type_ in table.columns.items():
            self.expressions.columns.setdefault(type_, []).append(f"{alias}.{name}")
        return alias

    def where(self) -> Piece | str:
        choice = self.chance.random()
        if choice < 0.35:
            return ""
        if choice < 0.75 or self.level > 0:
            return self.where_simple()
        self.level += 1
        condition = self.subquery_condition()
        self.level -= 1
        return optional(" where ", condition)

    def subquery_condition(self) -> Piece:
        """EXISTS, IN, ANY, ALL or a comparison with one value, over a query that may use the outer one's columns."""
        outer = self.expressions.columns
        type_ = self.chance.choice(["integer", "text", "date"])
        operand = self.expressions.expression(type_, 1)
        inner = self.plain(outer, [type_], ordered=False)
        if self.chance.random() < 0.3:
            # Only with a column of its own does the aggregate belong to the inner query.
            source = self.source({})
            highest = self.expressions.fill("max(<T>)", "", type_, 0)
            for other, names in outer.items():
                self.expressions.columns.setdefault(other, []).extend(names)
            inner = Piece(["select ", highest, " from ", source, self.where_simple()])
            condition = Piece(
                ["(", operand, self.chance.choice([" = ", " < ", " is distinct from "]), "(", inner, "))"]
            )
        else:
            form = self.chance.choice([" in (", " not in (", " = any (", " <> all (", " < any ("])
            condition = Piece(["(", operand, form, inner, "))"])
            if self.chance.random() < 0.4:
                condition = Piece([self.chance.choice(["exists (", "not exists ("]), inner, ")"])
        condition.type, condition.simpler = "boolean", ["true"]
        self.expressions.columns = outer
        return condition

    def where_simple(self) -> Piece:
        return optional(" where ", self.expressions.expression("boolean", 2))

    def order(self, types: list[str]) -> Piece | str:
        """ORDER BY all columns, where equal values look equal; only then may there be a LIMIT."""
        if not set(types) <= set(SORTABLE) or self.chance.random() < 0.3:
            return ""
        keys = [
            f"{number}{self.chance.choice(['', ' desc', ' nulls first', ' desc nulls last'])}"
            for number in range(1, len(types) + 1)
        ]
        limit = self.chance.choice(["", "", " limit 5", " limit 3 offset 2", " offset 4", " fetch first 2 rows only"])
        return optional(f" order by {', '.join(keys)}", optional(limit))

    def grouped(self, outer: dict[str, list[str]]) -> Piece:
        """Aggregates, over groups or over all."""
        source = self.source(outer)
        keys = self.chance.choices(SORTABLE, k=self.chance.randint(0, 2))
        results = self.chance.choices(list(AGGREGATES) + WITH_EXTREMES, k=self.chance.randint(1, 3))
        items = self.listed(
            [self.expressions.expression(type_, 1) for type_ in keys]
            + [self.expressions.aggregate(type_, 1) for type_ in results]
        )
        group = f" group by {', '.join(str(number) for number in range(1, len(keys) + 1))}" if keys else ""
        having = (
            optional(" having ", self.expressions.aggregate("bigint", 1), " > 1") if self.chance.random() < 0.25 else ""
        )
        return Piece(["select ", items, " from ", source, self.where(), group, having, self.order(keys + results)])

    def combined(self, outer: dict[str, list[str]]) -> Piece:
        """UNION, INTERSECT or EXCEPT of two or three queries."""
        types = self.chance.choices(SORTABLE, k=self.chance.randint(1, 3))
        parts: list[Piece | str] = [self.plain(outer, types, ordered=False)]
        for _ in range(self.chance.randint(1, 2)):
            operator = self.chance.choice(["union", "union all", "intersect", "except", "except all", "intersect all"])
            parts.append(optional(f" {operator} ", self.plain(outer, types, ordered=False)))
        return Piece([*parts, self.order(types)])

    def windowed(self, outer: dict[str, list[str]]) -> Piece:
        """Window functions over an order without ties."""
        source = self.source(outer)
        keys = ", ".join(f"t{number}.id" for number in range(1, self.aliases + 1))
        function = self.chance.choice(
            [
                "row_number()",
                "rank()",
                "dense_rank()",
                "sum(<integer>)",
                "count(<text>)",
                "lag(<integer>)",
                "lead(<text>, 2)",
                "first_value(<date>)",
                "last_value(<integer>)",
                "ntile(3)",
                "min(<numeric>)",
                "nth_value(<text>, 2)",
                "percent_rank()",
            ]
        )
        partition = optional("partition by ", self.expressions.expression(self.chance.choice(SORTABLE), 1), " ")
        frame = self.chance.choice(["", "", " rows between 1 preceding and 1 following", " rows unbounded preceding"])
        call = Piece(
            [
                self.expressions.fill(function, "", "integer", 1),
                " over (",
                partition,
                f"order by {keys}",
                optional(frame),
                ")",
            ]
        )
        return Piece(
            ["select ", optional(self.expressions.expression("text", 1), ", "), call, " from ", source, self.where()]
        )

    def derived(self, outer: dict[str, list[str]]) -> Piece:
        """A query over another one, in FROM or in WITH."""
        types = self.types(2) if self.chance.random() < 0.6 else [self.chance.choice(SORTABLE)] * 2
        inner = self.plain(outer, types, ordered=False)
        self.expressions.columns = {}
        for name, type_ in zip(("q.x", "q.y"), types):
            self.expressions.columns.setdefault(type_, []).append(name)
        wanted = self.types()
        items = self.listed([self.expressions.expression(type_, 2) for type_ in wanted])
        if self.chance.random() < 0.5:
            other = optional(f" {self.chance.choice(JOINS)} q r on q.x = r.y") if types[0] == types[1] else ""
            return Piece(
                [
                    "with q (x, y) as (",
                    inner,
                    ") select ",
                    items,
                    " from q",
                    other,
                    self.where_simple(),
                    self.order(wanted),
                ]
            )
        return Piece(["select ", items, " from (", inner, ") q (x, y)", self.where_simple(), self.order(wanted)])

    def listed(self, expressions: list[Piece]) -> Piece:
        return Piece([expressions[0], *(optional(", ", expression) for expression in expressions[1:])])

    # Writes

    def write(self) -> tuple[Table, Piece]:
        """A statement that changes a table; at most one row of another one meets each of its rows."""
        self.aliases = self.level = 0
        table = self.chance.choice(TABLES)
        make = self.chance.choices(
            [self.insert, self.insert_select, self.update, self.update_from, self.delete], [4, 2, 4, 2, 2]
        )[0]
        return table, Piece([make(table), self.returning(table)])

    def returning(self, table: Table) -> Piece | str:
        if self.chance.random() < 0.5:
            return ""
        self.of(table)
        return optional(" returning ", self.listed([self.expressions.expression(type_, 1) for type_ in self.types()]))

    def of(self, table: Table, qualified: bool = True) -> None:
        """Only this table's columns are in scope."""
        self.expressions.columns = {}
        for name, type_ in table.columns.items():
            self.expressions.columns.setdefault(type_, []).append(f"{table.name}.{name}" if qualified else name)

    def assignments(self, table: Table, depth: int) -> Piece:
        names = self.chance.sample(list(table.columns)[1:], self.chance.randint(1, 2))
        parts: list[Piece | str] = []
        for name in names:
            type_ = table.columns[name]
            value_ = (
                self.expressions.expression(type_, depth)
                if type_ not in ("smallint", "numeric")
                else Piece([value(self.chance, type_)])
            )
            parts += [", " if parts else "", f"{name} = ", value_]
        return Piece(parts)

    def insert(self, table: Table) -> Piece:
        """Some of the keys are there already."""
        keys = self.chance.sample(range(1, 80), self.chance.randint(1, 4))
        rows: Iterator[str] = (
            f"({key}, {', '.join(value(self.chance, type_, name) for name, type_ in list(table.columns.items())[1:])})"
            for key in keys
        )
        parts: list[Piece | str] = [f"insert into {table.name} values ", ", ".join(rows)]
        choice = self.chance.random()
        if choice < 0.3:
            parts.append(" on conflict do nothing")
        elif choice < 0.7:
            self.of(table)
            for name, type_ in table.columns.items():
                self.expressions.columns[type_].append(f"excluded.{name}")
            parts += [" on conflict (id) do update set ", self.assignments(table, 1)]
            if self.chance.random() < 0.3:
                parts.append(optional(" where ", self.expressions.expression("boolean", 1)))
        return Piece(parts)

    def insert_select(self, table: Table) -> Piece:
        step = self.chance.choice([100, 200, 300])
        self.of(table, qualified=False)
        columns = list(table.columns)[1:]
        return Piece(
            [
                f"insert into {table.name} (id, {', '.join(columns)}) "
                f"select id + {step}, {', '.join(columns)} from {table.name} where id < 60",
                optional(" and ", self.expressions.expression("boolean", 1)),
                optional(" on conflict (id) do nothing"),
            ]
        )

    def update(self, table: Table) -> Piece:
        self.of(table)
        return Piece([f"update {table.name} set ", self.assignments(table, 2), self.where()])

    def update_from(self, table: Table) -> Piece:
        """Joined by the other table's key, so that each row has one partner at most."""
        other = self.chance.choice([one for one in TABLES if one is not table])
        self.of(table)
        for name, type_ in other.columns.items():
            self.expressions.columns.setdefault(type_, []).append(f"o.{name}")
        return Piece(
            [
                f"update {table.name} set ",
                self.assignments(table, 1),
                f" from {other.name} o where o.id = {table.name}.id",
                optional(" and ", self.expressions.expression("boolean", 1)),
            ]
        )

    def delete(self, table: Table) -> Piece:
        few = f" and {table.name}.id % 5 = {self.chance.randint(0, 4)}"
        if self.chance.random() < 0.5:
            self.of(table)
            return Piece([f"delete from {table.name} where ", self.expressions.expression("boolean", 2), few])
        other = self.chance.choice([one for one in TABLES if one is not table])
        return Piece([f"delete from {table.name} using {other.name} o where o.id = {table.name}.id", few])
