"""The types that docs/reference/mysql.md lists, with their values and expressions. Names are as information_schema gives them."""

import random

from .values import DOCUMENTS, Type, days, hexadecimal, integers, mixed, moments, one_of, texts, times, uuids


def integer(name: str, low: int, high: int, weight: float = 1) -> Type:
    return Type(name, "integer", integers(low, high), [str(low - 1), "x", "1.5", "2.5"], weight)


def members(chance: random.Random) -> str:
    return ",".join(chance.sample(["a", "b", "\u00e9", "it's"], chance.randrange(4)))


SMALL = integers(-9, 99)
FLOATS = mixed(SMALL, one_of("0.1", "1.5", "2.5", "-2.5", "1e-30", "1e30", "16777217", "9007199254740993", "-0e0"))
TEXTS = mixed(texts(), texts(), texts(), one_of("\0", "a\0b", "\x1a", "12", "12abc", "2020-06-01"))
MOMENTS = mixed(moments, moments, days, one_of("2024-03-31 02:30:00", "1999-12-31 23:59:59.999999", "2020-6-1 2:0:0"))
BINARY = " COLLATE utf8mb4_bin"
WEIGHTED = ["utf8mb4_unicode_ci", "utf8mb4_unicode_520_ci", "utf8mb4_swedish_ci"]
TYPES = [
    integer("tinyint(4)", -128, 127),
    integer("tinyint(3) unsigned", 0, 255),
    integer("tinyint(1)", -128, 127),
    integer("smallint(6)", -(2**15), 2**15 - 1),
    integer("mediumint(9)", -(2**23), 2**23 - 1),
    integer("int(11)", -(2**31), 2**31 - 1, 5),
    integer("int(10) unsigned", 0, 2**32 - 1, 2),
    integer("bigint(20)", -(2**63), 2**63 - 1, 6),
    integer("bigint(20) unsigned", 0, 2**64 - 1, 2),
    Type("bit(8)", "bit", integers(0, 255), ["256"]),
    Type("year(4)", "year", one_of("1901", "1999", "2000", "2024", "2155"), ["1900", "69", "70"]),
    Type("decimal(8,2)", "decimal", mixed(SMALL, one_of("1.0", "1.00", "1.005", "-0.004", "999999.99")), ["999999.995", "x"], 2),
    Type("decimal(30,10)", "decimal", mixed(SMALL, one_of("1.0", "0.0000000001", "9007199254740993", "-2.5")), ["1e20"]),
    Type("float", "float", FLOATS, ["1e39"], 2),
    Type("double", "float", mixed(FLOATS, FLOATS, one_of("1.7976931348623157e308")), ["x"], 3),
    Type("char(4)", "text", texts(4), ["abcde", "abcd  "], 2),
    Type("varchar(5)", "text", texts(5), ["abcdef", "abcde  ", "e\u0301" * 3], 2),
    Type("varchar(80)", "text", TEXTS, weight=7),
    Type("varchar(80)" + BINARY, "text", TEXTS, weight=4),
    *(Type(f"varchar(80) COLLATE {collation}", "text", TEXTS) for collation in WEIGHTED),
    Type("text", "text", TEXTS, weight=2),
    Type("enum('low','\u00e9','it''s','High')", "enum", one_of("low", "\u00e9", "it's", "High", "HIGH"), ["none", ""], 2),
    Type("set('a','b','\u00e9','it''s')", "set", members, ["a,z"]),
    Type("binary(4)", "binary", lambda chance: hexadecimal(chance)[:8], ["0102030405"]),
    Type("varbinary(20)", "binary", hexadecimal, weight=2),
    Type("blob", "binary", hexadecimal),
    Type("date", "date", mixed(days, one_of("2024-02-29", "1000-01-01", "9999-12-31", "2020-6-1")),
         ["2023-02-29", "0000-00-00"], 3),
    Type("datetime", "datetime", MOMENTS, ["2020-01-01 25:00:00"], 2),
    Type("datetime(6)", "datetime", mixed(MOMENTS, MOMENTS, one_of("9999-12-31 23:59:59.999999")), weight=2),
    Type("timestamp", "timestamp", MOMENTS, ["2020-01-01 25:00:00"], 2),
    Type("timestamp(3)", "timestamp", MOMENTS),
    Type("time", "time", mixed(times, one_of("-01:30:00", "24:00:00", "838:59:59", "-838:59:59")), ["839:00:00"]),
    Type("time(6)", "time", mixed(times, one_of("-00:00:00.5", "100:00:00"))),
    Type("json", "json", DOCUMENTS, ["{"], is_ordered=False),
    Type("uuid", "uuid", uuids, ["0"]),
]

# As in postgresql_types.py.
EXPRESSIONS: dict[str, list[tuple[str, str | None]]] = {
    "integer": [("{c} + 1", None), ("{c} % 7", None), ("{c} DIV 2", None), ("concat({c})", "varchar(80)")],
    "decimal": [("{c} * 2", None), ("round({c}, 1)", None), ("concat({c})", "varchar(80)")],
    "float": [("{c} + 1", None), ("abs({c})", None)],
    "text": [
        ("lower({c})", None), ("upper({c})", None), ("concat({c}, {v})", None), ("replace({c}, {v}, {w})", None),
        ("left({c}, 1)", None), ("reverse({c})", None), ("char_length({c})", "int(11)"), ("length({c})", "int(11)"),
        ("md5({c})", "varchar(80)")],
    "binary": [("concat({c}, {v})", None), ("length({c})", "int(11)"), ("hex({c})", "varchar(80)")],
    "date": [("year({c})", "int(11)"), ("last_day({c})", None)],
    "datetime": [("date({c})", "date"), ("hour({c})", "int(11)")],
    "time": [("time_to_sec({c})", "decimal(30,10)")],
    "json": [("json_type({c})", "varchar(80)")],
}
CONDITIONS = {
    "text": ["{c} LIKE 'e%'", "{c} LIKE '_'", "lower({c}) = lower({v})"],
    "integer": ["{c} % 2 = 0"],
}
CONVERSIONS = {
    "integer": ["decimal", "float"],
    "decimal": ["integer", "float"],
    "float": ["integer", "decimal"],
    "text": ["binary"],
    "date": ["datetime", "timestamp"],
    "datetime": ["date", "timestamp", "timestamp"],
    "timestamp": ["date", "datetime", "time"],
}
