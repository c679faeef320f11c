"""Templates of expressions by type, and a generator that fills them.

`<integer>` stands for an expression of that type, `<T>` for one of a type that is the same in the whole template, and
`<text 1>` for one that is repeated. Templates neither fail for some rows only (divisors are never zero) nor depend on the
order of rows: whether a system meets such an error first is nobody's fault.
"""

import random
import re

from .pieces import Piece

PLACE = re.compile(r"<([a-z]+(?:\[\])?|T)( \d)?>")

# Types whose equal values have equal text, so that ORDER BY makes a total order of them.
SORTABLE = ["integer", "bigint", "smallint", "text", "boolean", "date", "time", "timestamp", "timestamptz", "uuid"]
TYPES = SORTABLE + ["numeric", "double", "varchar", "char", "interval", "jsonb", "integer[]", "text[]", "bytea"]

LITERALS = {
    "integer": ["0", "1", "(-1)", "2", "7", "10", "42", "100"],
    "bigint": ["0::bigint", "5000000000", "(-7)::bigint"],
    "smallint": ["1::smallint", "smallint '-3'"],
    "numeric": ["0.0", "1.5", "(-2.25)", "10.00", "numeric '1e3'", "0.001"],
    "double": ["0.5::float8", "float8 '-2'", "1e10::float8", "float8 '0.1'"],
    "text": ["''::text", "text 'a'", "text 'Anna'", "text 'o''clock'", "text 'é ß'", "text ' x '"],
    "varchar": ["'Rome'::varchar", "varchar(3) 'Paris'"],
    "char": ["'ab'::char(3)", "char(3) 'x'"],
    "boolean": ["true", "false", "null::boolean"],
    "date": ["date '2024-02-29'", "date '1999-12-31'", "date '2000-01-01'"],
    "time": ["time '00:00'", "time '23:59:59.5'"],
    "timestamp": ["timestamp '2024-02-29 12:30'", "timestamp '1999-12-31 23:59:59.999999'"],
    "timestamptz": ["timestamptz '2024-03-31 01:30+00'", "timestamptz '2000-01-01 00:00-08'"],
    "interval": ["interval '1 day'", "interval '1 month -2 days 03:04:05.6'", "interval '-90 minutes'"],
    "uuid": ["uuid 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"],
    "jsonb": ["jsonb '{\"a\": 1, \"b\": [true, null]}'", "jsonb '[1, 2.50, \"x\"]'", "jsonb 'null'"],
    "integer[]": ["array[1, 2, 3]", "'{}'::integer[]", "array[7, null]"],
    "text[]": ["array['a', 'b c']", "'{x,NULL,\"y,z\"}'::text[]"],
    "bytea": ["'\\x00ff'::bytea", "bytea 'abc'"],
}

# For any type.
GENERIC = [
    "coalesce(<T>, <T>)", "nullif(<T>, <T>)", "(case when <boolean> then <T> else <T> end)",
    "(case when <boolean> then <T> end)",
]
SORTABLE_GENERIC = ["greatest(<T>, <T>)", "least(<T>, <T>)", "(case <T> when <T> then <T> end)"]

TEMPLATES = {
    "integer": [
        "(<integer> + <integer>)", "(<integer> - <integer>)", "(<integer> * 3)", "(- <integer>)", "(<integer> % 7)",
        "(<integer> / 3)", "(100 / nullif(<integer>, 0))", "abs(<integer>)", "length(<text>)", "char_length(<char>)",
        "sign(<integer>)::integer", "extract(year from <date>)::integer", "(<date> - <date>)",
        "position('a' in <text>)", "strpos(<text>, <text>)", "ascii(<text>)", "cardinality(<integer[]>)",
        "array_length(<text[]>, 1)", "(<integer[]>)[2]", "<boolean>::integer", "<smallint>::integer",
        "octet_length(<text>)", "jsonb_array_length(jsonb '[1, 2]')", "(<integer> & 6)", "(<integer> | 1)",
        "(<integer> # 5)", "(<integer> >> 1)", "width_bucket(<numeric>, 0, 10, 5)", "trunc(<numeric> % 1000)::integer",
        "octet_length(<bytea>)",
    ],
    "bigint": ["(<bigint> + <integer>)", "<integer>::bigint", "(<bigint> - <smallint>)", "(<bigint> % 1000)", "abs(<bigint>)"],
    "smallint": ["(<integer> % 100)::smallint", "(<smallint> / 2::smallint)"],
    "numeric": [
        "(<numeric> + <numeric>)", "(<numeric> - <integer>)", "(<numeric> * 1.10)", "(<numeric> / 3)",
        "round(<numeric>, 1)", "trunc(<numeric>)", "ceil(<numeric>)", "floor(<numeric>)", "abs(<numeric>)",
        "<integer>::numeric", "<numeric>::numeric(20,3)", "(<numeric> % 7)", "round(<numeric>)",
        "(<numeric> / nullif(<numeric>, 0))", "extract(epoch from <timestamp>)", "extract(hour from <interval>)",
        "(<integer> * 0.5)", "sqrt(abs(<numeric>))", "extract(dow from <date>)",
    ],
    "double": [
        "(<double> + <integer>)", "(<double> * 0.5::float8)", "<integer>::float8", "floor(<double>)", "round(<double>)",
        "abs(<double>)", "(<double> / 4)", "sqrt(abs(<double>))", "date_part('month', <date>)",
    ],
    "text": [
        "(<text> || <text>)", "upper(<text>)", "lower(<text>)", "initcap(<text>)", "substring(<text> from 2 for 3)",
        "substr(<text>, 2)", "left(<text>, 2)", "right(<text>, -1)", "trim(<text>)", "ltrim(<text>, 'A')",
        "replace(<text>, 'a', 'é')", "lpad(<text>, 6, '*')", "rpad(<text>, 3)", "reverse(<text>)", "repeat(<text>, 2)",
        "split_part(<text>, 'n', 1)", "md5(<text>)", "<integer>::text", "<numeric>::text", "<boolean>::text",
        "<date>::text", "<timestamp>::text", "<interval>::text", "<double>::text", "<varchar>::text", "<char>::text",
        "<uuid>::text", "<jsonb>::text", "<bytea>::text", "<time>::text", "concat(<text>, <integer>, <boolean>)",
        "concat_ws('-', <text>, <date>)", "translate(<text>, 'aeo', '430')",
        "to_char(<timestamp>, 'YYYY-MM-DD HH24:MI:SS')", "to_char(<numeric>, 'FM999990.00')",
        "to_char(<date>, 'Dy, DD Mon')", "array_to_string(<text[]>, ',', '?')", "(<jsonb> ->> 'a')", "(<text[]>)[1]",
        "regexp_replace(<text>, '[aeiou]+', '_', 'g')", "quote_literal(<text>)", "format('%s/%s', <integer>, <text>)",
        "jsonb_typeof(<jsonb>)", "overlay(<text> placing 'XX' from 2)", "encode(<bytea>, 'hex')",
        "chr(65 + abs(<integer> % 26))", "<integer[]>::text", "<timestamptz>::text",
    ],
    "varchar": ["<text>::varchar", "<varchar>::varchar(3)"],
    "char": ["<text>::char(3)", "<varchar>::char(3)"],
    "boolean": [
        "(<T> = <T>)", "(<T> <> <T>)", "(<T> < <T>)", "(<T> >= <T>)", "(<T> is null)", "(<T> is not null)",
        "(<T> is distinct from <T>)", "(<T> between <T> and <T>)", "(<T> in (<T>, <T>))", "(<T> not in (<T>, <T>))",
        "(<T> = any (array[<T>, <T>]))", "(<boolean> and <boolean>)", "(<boolean> or <boolean>)", "(not <boolean>)",
        "(<boolean> is true)", "(<boolean> is not false)", "(<text> like '%a%')", "(<text> ilike 'A%')",
        "(<text> not like '_n%')", "(<text> ~ '^[A-M]')", "(<text> ~* 'N')", "(<text> similar to '(A|B)%')",
        "(<integer> = <numeric>)", "(<integer> < <double>)", "(<date> < <timestamp>)", "(<char> = <text>)",
        "(<integer> <> all (<integer[]>))", "(<integer[]> @> array[1])", "(<text[]> && array['a', 'x'])",
        "(<jsonb> ? 'a')", "(<jsonb> @> '{\"a\": 1}')", "((<integer>, <text>) = (<integer>, <text>))",
        "((<integer>, <date>) < (<integer>, <date>))", "starts_with(<text>, 'A')", "(<interval> > <interval>)",
        "(<numeric> <= <numeric>)", "(<jsonb> = <jsonb>)", "((<date>, <date>) overlaps (<date>, <date>))",
    ],
    "date": [
        "(<date> + <integer>)", "(<date> - 30)", "<timestamp>::date", "make_date(2000 + abs(<integer> % 20), 2, 28)",
        "to_date('2021-03-04', 'YYYY-MM-DD')",
    ],
    "time": ["<timestamp>::time", "(<time> + <interval>)"],
    "timestamp": [
        "(<timestamp> + <interval>)", "(<date> + <interval>)", "<date>::timestamp", "date_trunc('month', <timestamp>)",
        "date_trunc('week', <timestamp>)", "(<date> + <time>)", "(<timestamptz> at time zone 'Europe/Berlin')",
    ],
    "timestamptz": ["(<timestamptz> + <interval>)", "(<timestamp> at time zone 'UTC')", "date_trunc('day', <timestamptz>)"],
    "interval": [
        "(<interval> + <interval>)", "(<interval> * 2)", "(<timestamp> - <timestamp>)", "(- <interval>)",
        "age(<timestamp>, <timestamp>)", "justify_days(<interval>)", "make_interval(days => <integer>)",
    ],
    "uuid": ["md5(<text>)::uuid"],
    "jsonb": [
        "to_jsonb(<integer>)", "to_jsonb(<text>)", "jsonb_build_object('k', <integer>, 'v', <text>)",
        "jsonb_build_array(<text>, <boolean>)", "(<jsonb> -> 'b')",
        "(jsonb '{\"z\": 1}' || jsonb_build_object('a', <numeric>))", "to_jsonb(<text[]>)", "(<jsonb> -> 0)",
    ],
    "integer[]": ["array[<integer>, <integer>]", "(<integer[]> || <integer>)", "array_append(<integer[]>, <integer>)",
                  "array_remove(<integer[]>, 1)"],
    "text[]": ["array[<text>, <text>]", "string_to_array(<text>, 'n')", "(<text[]> || <text[]>)"],
    "bytea": ["convert_to(<text>, 'UTF8')", "(<bytea> || <bytea>)", "decode(md5(<text>), 'hex')"],
}

AGGREGATES = {
    "bigint": ["count(*)", "count(<T>)", "count(distinct <T>)", "sum(<integer>)", "count(*) filter (where <boolean>)"],
    "numeric": [
        "sum(<numeric>)", "sum(<bigint>)", "avg(<integer>)", "avg(<numeric>)", "sum(distinct <numeric>)",
        "var_samp(<integer>)", "stddev_pop(<integer>)", "max(<numeric>)", "sum(<numeric>) filter (where <boolean>)",
    ],
    "double": ["max(<double>)", "min(<double>)"],
    "text": [
        "string_agg(<text 1>, '|' order by <text 1>)", "string_agg(distinct <text 1>, ',' order by <text 1> desc)",
    ],
    "boolean": ["bool_and(<boolean>)", "bool_or(<boolean>)", "every(<boolean>)"],
    "integer": ["bit_and(<integer>)", "bit_or(<integer>)", "count(*)::integer"],
    "integer[]": ["array_agg(<integer 1> order by <integer 1> nulls first)",
                  "array_agg(distinct <integer 1> order by <integer 1>)"],
    "interval": ["sum(<interval>)"],
    "jsonb": ["jsonb_agg(<text 1> order by <text 1>)"],
}
EXTREMES = ["max(<T>)", "min(<T>)"]
WITH_EXTREMES = ["integer", "bigint", "smallint", "text", "date", "time", "timestamp", "timestamptz"]


class Expressions:
    """Makes expressions over the columns that are in scope."""

    def __init__(self, chance: random.Random) -> None:
        self.chance = chance
        # Names of columns by type.
        self.columns: dict[str, list[str]] = {}

    def leaf(self, type_: str) -> Piece:
        """A column, or a literal where there is none (and sometimes anyway)."""
        columns = self.columns.get(type_, [])
        literals = LITERALS[type_]
        if columns and self.chance.random() < 0.8:
            return Piece([self.chance.choice(columns)], type_, [literals[0]])
        return Piece([self.chance.choice(literals + [f"null::{sql_name(type_)}"])], type_)

    def expression(self, type_: str, depth: int) -> Piece:
        if depth <= 0 or self.columns.get(type_) and self.chance.random() < 0.25:
            return self.leaf(type_)
        generic = GENERIC + (SORTABLE_GENERIC if type_ in SORTABLE else [])
        if self.chance.random() < 0.2:
            return self.fill(self.chance.choice(generic), type_, type_, depth - 1)
        return self.fill(self.chance.choice(TEMPLATES[type_]), type_, self.chance.choice(SORTABLE), depth - 1)

    def aggregate(self, type_: str, depth: int) -> Piece:
        """An aggregate over the columns in scope; `type_` must have one (`AGGREGATES`, `WITH_EXTREMES`)."""
        template = self.chance.choice(AGGREGATES.get(type_, []) + (EXTREMES if type_ in WITH_EXTREMES else []))
        piece = self.fill(template, type_, type_ if template in EXTREMES else self.chance.choice(SORTABLE), depth)
        # Nothing within can stand in its place.
        piece.type = ""
        return piece

    def fill(self, template: str, type_: str, generic: str, depth: int) -> Piece:
        """A template with expressions in its places; T stands for the type `generic`."""
        parts: list[Piece | str] = []
        repeated: dict[str, Piece] = {}
        end = 0
        for place in PLACE.finditer(template):
            wanted = generic if place.group(1) == "T" else place.group(1)
            piece = repeated.get(place.group()) or self.expression(wanted, depth)
            if place.group(2):
                repeated[place.group()] = piece
            parts += [template[end:place.start()], piece]
            end = place.end()
        return Piece(parts + [template[end:]], type_, [LITERALS[type_][0]] if type_ else [])


def sql_name(type_: str) -> str:
    """A type as a cast names it. All char(n) have one length: a value of several has none that is known."""
    return {"double": "float8", "char": "char(3)"}.get(type_, type_)
