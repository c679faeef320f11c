"""What both dialects say about a type, and the edge values that they share."""

import random
from collections.abc import Callable, Sequence
from dataclasses import dataclass

Values = Callable[[random.Random], str]


@dataclass(frozen=True)
class Type:
    """A column type. Types of one family have the same operators and expressions."""

    name: str
    family: str
    values: Values
    # Values that it refuses, rounds or cuts.
    misfits: Sequence[str] = ()
    weight: float = 1
    # Whether it can be compared, sorted and indexed.
    is_ordered: bool = True


def one_of(*values: str) -> Values:
    return lambda chance: chance.choice(values)


def mixed(*sources: Values) -> Values:
    return lambda chance: chance.choice(sources)(chance)


def integers(low: int, high: int) -> Values:
    """Small numbers, the limits, and the first numbers that a float and a double cannot hold."""
    edges = [low, low + 1, high, high - 1, 0, -1, 2**24 + 1, 2**31, 2**53, 2**53 + 1, 2**53 + 3, -(2**53) - 1]
    small = one_of(*(str(number) for number in range(40) if low <= number <= high))
    return mixed(small, one_of(*(str(edge) for edge in edges if low <= edge <= high)))


# Pairs that are equal in some sense (Unicode's, a number's, a collation's), but not in their bytes.
TWINS = [("\u00e9", "e\u0301"), ("\ud55c", "\u1112\u1161\u11ab"), ("\u00c5", "\u212b"), ("1.00", "1.0"), ("Ann", "ANN")]
WORDS = [
    *(word for pair in TWINS for word in pair), "\u00e9", "e\u0301", "", " ", "a", "A", "a ", "b", "z", "'", "'\u0301", '"\u0301',
    ",\u0301", "\u0301", "\\\u0301", "\u0600'", "\x01", "\x011\x01", "\x02", "\x1f", "\x7f", "\t", "\r\n", "\n", "\\", "%", "_",
    "?", "$1", "--", "{", ")", "\u00df", "\U0001f600", "\uffff", "\u200d", "NULL", "0", "007", "9007199254740993"]


def texts(length: int = 60) -> Values:
    return lambda chance: "".join(chance.choices(WORDS, k=chance.choice([1, 1, 1, 2, 3])))[:length]


def days(chance: random.Random) -> str:
    return f"{chance.choice([1999, 2020, 2024])}-{chance.randint(1, 12):02}-{chance.randint(1, 28):02}"


def times(chance: random.Random) -> str:
    return f"{chance.choice([0, 2, 12, 22, 23]):02}:{chance.choice([0, 30, 59]):02}:{chance.choice(['00', '59', '07.25'])}"


def moments(chance: random.Random) -> str:
    return f"{days(chance)} {times(chance)}"


def uuids(chance: random.Random) -> str:
    first, last = chance.choice(["00000000", "ffffffff", "A0EEBC99", "12345678"]), chance.randrange(8)
    return f"{first}-9c0b-4ef8-bb6d-6bb9bd380a1{last}"


def hexadecimal(chance: random.Random) -> str:
    return "".join(chance.choices(["", "00", "01", "20", "27", "5c", "61", "41", "ff", "c3a9", "65cc81", "80"], k=2))


DOCUMENTS = one_of(
    "{}", "[]", "null", "1", "1.0", "1.00", "true", '""', '"\u00e9"', '"e\u0301"', '"\u0301"', '{"a": 1}', '{"a":1.0}',
    '{"b": [1, null], "a": "x"}', '{"\u00e9": 1, "e\u0301": 2}', '{"a": 9007199254740993}', '["\\u0001", "\'\u0301"]',
    '{"a": {"a": "\\\\"}}', "[1, 2, 3]")
