"""The types that docs/reference/sql.md lists, with their values and expressions. Names are as format_type() gives them."""

import random
from dataclasses import replace

from .exclusions import FIELD_NUMBERS, RANGE_NUMBERS
from .values import DOCUMENTS, Type, Values, days, hexadecimal, integers, mixed, moments, one_of, texts, times, uuids

LABELS = ["low", "\u00e9", "e\u0301", "it's", "'\u0301", "High"]
# What a life creates before it first uses the type.
DEFINITIONS = {
    "mood": "CREATE TYPE mood AS ENUM (" + ", ".join("'" + label.replace("'", "''") + "'" for label in LABELS) + ")",
    "visit": "CREATE TYPE visit AS (at timestamptz, day date, note text, amount numeric)",
    "amount": "CREATE DOMAIN amount AS bigint CHECK (VALUE <> 13)",
    "word": "CREATE DOMAIN word AS text DEFAULT 'e\u0301' CHECK (VALUE <> '\u00e9')",
}


def quoted(text: str) -> str:
    """As an element of an array, a composite value or an hstore."""
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def ranges(*bounds: str) -> Values:
    """The bounds are in ascending order."""

    def value(chance: random.Random) -> str:
        low, high = sorted(chance.choices(range(len(bounds) + 2), k=2))
        texts = ["", *bounds, ""]
        return f"{chance.choice('[[(')}{texts[low]},{texts[high]}{chance.choice('))]')}"

    return mixed(value, value, value, value, one_of("empty", "(,)"))


def visits(chance: random.Random) -> str:
    fields = (ZONED, DATES, texts(), mixed(SMALL, one_of(*FIELD_NUMBERS)))
    return "(" + ",".join(quoted(field(chance)) if chance.random() < 0.8 else "" for field in fields) + ")"


def pairs(chance: random.Random) -> str:
    return ",".join(f"{quoted(texts()(chance))}=>{quoted(texts()(chance))}" for _ in range(chance.randrange(3)))


def array_of(element: Type) -> Type:
    def value(chance: random.Random) -> str:
        count = chance.randrange(4)
        items = ",".join(quoted(element.values(chance)) if chance.random() < 0.85 else "NULL" for _ in range(count))
        shapes = ["{%s}"] * 8 + (["{{%s}}", f"[0:{count - 1}]={{%s}}"] if count else [])
        return chance.choice(shapes) % items

    return replace(element, name=f"{element.name}[]", family="array", values=value, misfits=["{"], weight=element.weight / 8)


SMALL = integers(-9, 99)
NUMERICS = mixed(SMALL, one_of(
    "1.0", "1.00", "0.0", "-0.0", "0.5", "2.5", "-1.5", "0.1", "1e-20", "1e30", "9007199254740993", "NaN", "Infinity", "-Infinity",
    "123456789012345678901234567890.123456789"))
FLOATS = mixed(SMALL, one_of(
    "0.1", "1.5", "2.5", "-2.5", "1e-30", "1e30", "16777217", "9007199254740993", "NaN", "Infinity", "-Infinity", "-0e0"))
DATES = mixed(days, one_of("03/04/2020", "01/02/2025", "2024-02-29", "0001-01-01", "0044-03-15 BC", "infinity", "-infinity"))
# Around changes of daylight saving time too.
LOCAL = mixed(moments, one_of(
    "03/04/2020 22:00", "2024-03-31 02:30", "2024-10-27 02:30", "2024-11-03 01:30", "1999-12-31 23:59:59.999999", "1970-01-01",
    "1900-01-01 12:00", "10000-01-01", "infinity", "-infinity"))
ZONED = mixed(LOCAL, LOCAL, lambda chance: moments(chance) + chance.choice(["+00", "-08", "+05:45", " Asia/Tokyo"]))
CLOCK = mixed(times, one_of("24:00", "00:00", "23:59:59.999999"))
RANGE_MOMENTS = ("-infinity", "1999-12-31 23:59:59.5", "03/04/2020 22:00", "2024-03-31 02:30", "2025-07-01 09:00", "infinity")
SCALARS = [
    Type("smallint", "integer", integers(-(2**15), 2**15 - 1), ["32768", "1.5"], 2),
    Type("integer", "integer", integers(-(2**31), 2**31 - 1), ["2147483648", "x"], 5),
    Type("bigint", "integer", integers(-(2**63), 2**63 - 1), ["9223372036854775808", ""], 6),
    Type("amount", "integer", integers(-(2**63), 2**63 - 1), ["13"]),
    Type("numeric", "numeric", NUMERICS, ["1..0"], 3),
    Type("numeric(8,2)", "numeric", mixed(SMALL, one_of("1.0", "1.005", "-0.004", "999999.99", "NaN")), ["999999.995"], 2),
    Type("real", "float", FLOATS, ["1e39"], 2),
    Type("double precision", "float", mixed(FLOATS, FLOATS, one_of("1.7976931348623157e308", "5e-324")), ["1e309"], 3),
    Type("text", "text", texts(), weight=10),
    Type("character varying(5)", "text", texts(5), ["abcdef", "abcde  ", "e\u0301" * 3], 2),
    Type("character varying(80)", "text", texts()),
    Type("character(4)", "text", texts(4), ["abcde", "abcd  "]),
    Type("name", "text", texts(), ["\u00e9" * 40], 0.5),
    Type("word", "text", texts()),
    Type("citext", "text", texts()),
    Type("boolean", "boolean", one_of("true", "false"), ["maybe"], 2),
    Type("bytea", "bytea", lambda chance: "\\x" + hexadecimal(chance), ["\\x0"], 2),
    Type("date", "date", DATES, ["2023-02-29", "13/01/2020"], 3),
    Type("timestamp without time zone", "timestamp", LOCAL, ["2020-01-01 25:00"], 3),
    Type("timestamp(0) without time zone", "timestamp", LOCAL),
    Type("timestamp with time zone", "timestamptz", ZONED, ["2020-01-01 00:00+16"], 4),
    Type("time without time zone", "time", CLOCK, ["24:00:01"]),
    Type("time with time zone", "time", lambda chance: CLOCK(chance) + chance.choice(["+00", "+02", "-09:30"])),
    Type("interval", "interval", mixed(times, one_of(
        "1 day", "24:00", "1 mon", "30 days", "-1 year 2 days", "0", "1.5 sec", "-1 day +02:00", "100000 years")), ["1 eon"]),
    Type("uuid", "uuid", uuids, ["0"]),
    Type("json", "json", DOCUMENTS, ["{"], is_ordered=False),
    Type("jsonb", "jsonb", DOCUMENTS, ['"\\u0000"'], 2),
    Type("inet", "network", one_of("10.0.0.1", "10.0.0.1/8", "9.0.0.0/8", "::1", "::ffff:1.2.3.4", "fd00::1/64"), ["1.2.3.256"]),
    Type("cidr", "network", one_of("10.0.0.0/8", "10.0.0.0/16", "0.0.0.0/0", "2001:db8::/32"), ["10.0.0.1/8"], 0.5),
    Type("macaddr", "macaddr", one_of("08:00:2b:01:02:03", "08002B010204", "ff-ff-ff-ff-ff-ff"), ["08:00"], 0.5),
    Type("macaddr8", "macaddr", one_of("08:00:2b:01:02:03:04:05", "08:00:2b:01:02:03", "ffffffffffffffff"), weight=0.5),
    Type("int4range", "range", ranges("-2147483648", "0", "1", "7", "2147483646"), ["[2,1)", "[0,2147483647]"], 0.5),
    Type("int8range", "range", ranges("-1", "3", "9007199254740992", "9007199254740993"), weight=0.5),
    Type("numrange", "range", ranges(*RANGE_NUMBERS), weight=0.5),
    Type("daterange", "range", ranges("-infinity", "1999-12-31", "03/04/2020", "2024-02-29", "infinity")),
    Type("tsrange", "range", ranges(*RANGE_MOMENTS), weight=0.5),
    Type("tstzrange", "range", ranges(*RANGE_MOMENTS)),
    Type("mood", "enum", one_of(*LABELS), ["high"], 2),
    Type("visit", "composite", visits, ["(,)"], 1.5),
    Type("hstore", "hstore", pairs, ["a=>"], is_ordered=False),
    Type("tsvector", "tsvector", one_of("", "cat:1 dog:2", "cat", "dog:1A \u00e9:3", "'it''s':2 cat:3"), ["a:0"], is_ordered=False),
    Type("bit varying(4)", "bits", one_of("", "0", "1", "10", "0101", "1111"), ["10101", "2"], 0.5),
    Type("money", "money", one_of("0", "1.005", "-$1,000", "7"), ["x"], 0.5),
    Type("int4multirange", "multirange", one_of("{}", "{[1,3)}", "{[1,2),[2,3)}", "{(,0],[7,)}"), ["{"], 0.5, is_ordered=False),
    Type("oid", "oid", integers(0, 2**32 - 1), ["4294967296"], 0.5),
]
TYPES = SCALARS + [array_of(element) for element in SCALARS]

# Immutable expressions of each family, with the types of their results (None: the column's own). {c} is the column, {v} and
# {w} are values of its type.
EXPRESSIONS: dict[str, list[tuple[str, str | None]]] = {
    "integer": [("{c} + 1", None), ("{c} % 7", None), ("{c} / 2", None), ("{c}::text", "text"), ("{c} * 1.0", "numeric")],
    "numeric": [("{c} * 2", None), ("round({c}, 1)", None), ("{c} + {v}", None), ("{c}::text", "text")],
    "float": [("{c} + 1", None), ("abs({c})", None), ("{c}::double precision", "double precision")],
    "text": [
        ("lower({c})", None), ("upper({c})", None), ("{c} || {v}", None), ("replace({c}::text, {v}, {w})", None),
        ("left({c}, 1)", None), ("reverse({c})", None), ("length({c})", "integer"), ("octet_length({c})", "integer"),
        ("md5({c}::text)", "text"), ("strpos({c}::text, {v})", "integer"), ("btrim({c}, {v})", None)],
    "boolean": [("NOT {c}", None), ("{c}::integer", "integer")],
    "bytea": [("{c} || {v}", None), ("length({c})", "integer"), ("encode({c}, 'hex')", "text")],
    "date": [("{c} + 1", None), ("{c}::timestamp", "timestamp without time zone")],
    "timestamp": [
        ("{c} + interval '1 mon'", None), ("date_trunc('day', {c})", None), ("{c}::date", "date"),
        ("{c} AT TIME ZONE 'Europe/Berlin'", "timestamp with time zone")],
    "timestamptz": [("{c} AT TIME ZONE 'Asia/Tokyo'", "timestamp without time zone"), ("greatest({c}, {v})", None)],
    "time": [("{c} + interval '90 min'", None)],
    "interval": [("{c} * 2", None), ("justify_hours({c})", None)],
    "uuid": [("{c}::text", "text")],
    "json": [("{c} ->> 'a'", "text")],
    "jsonb": [("{c} ->> 'a'", "text"), ("{c} -> '\u00e9'", None), ("{c} || {v}", None), ("jsonb_typeof({c})", "text")],
    "network": [("masklen({c})", "integer"), ("host({c})", "text")],
    "range": [("isempty({c})", "boolean"), ("{c} * {v}", None), ("upper_inf({c})", "boolean")],
    "tsvector": [("strip({c})", None), ("length({c})", "integer")],
    "bits": [("length({c})", "integer")],
    "money": [("{c} * 2", None)],
    "multirange": [("{c} + {v}", None), ("isempty({c})", "boolean")],
    "array": [("cardinality({c})", "integer"), ("{c}[1:1]", None)],
    "composite": [("({c}).note", "text"), ("({c}).at", "timestamp with time zone")],
    "hstore": [("{c} -> '\u00e9'", "text"), ("{c} || {v}::hstore", None)],
}
# Conditions beside the comparisons. None of them can fail, because servers may skip rows or evaluate them in any order.
CONDITIONS = {
    "text": ["strpos({c}::text, {v}) > 0", "{c} LIKE 'e%'", "{c} LIKE '_'", "lower({c}) = lower({v})"],
    "boolean": ["{c}", "NOT {c}"],
    "jsonb": ["{c} @> {v}", "{c} ? '\u00e9'"],
    "range": ["{c} && {v}", "{c} @> {v}"],
    "network": ["{c} <<= {v}"],
    "tsvector": ["{c} @@ 'cat'", "{c} @@ 'cat <-> dog | d:*'", "{c} @@ '!dog'"],
    "multirange": ["{c} @> 2"],
    "hstore": ["{c} @> {v}"],
}
# The families to which ALTER TYPE converts a family, beside its own and text.
CONVERSIONS = {
    "integer": ["numeric", "float"],
    "numeric": ["integer", "float"],
    "float": ["integer", "numeric"],
    "date": ["timestamp", "timestamptz"],
    "timestamp": ["date", "timestamptz", "timestamptz"],
    "timestamptz": ["date", "timestamp", "time"],
    "json": ["jsonb"],
    "jsonb": ["json"],
}
