"""What differs between PostgreSQL's answers and Kunlog's."""

import re
from dataclasses import dataclass

from .connection import TIMEOUT, Answer

# The first object id that a database gives to types of its users: those differ.
FIRST_USER_TYPE = 16384
STRING = re.compile(r"'(?:[^']|'')*'")


@dataclass(frozen=True)
class Difference:
    """How two answers differ. `kind` is one of KINDS."""
    kind: str
    detail: str = ""


# From the worst to the mildest.
KINDS = {
    "crash": "the server ended the connection",
    "hang": "no answer in time",
    "different": "another result, without an error",
    "accepts": "Kunlog accepts what PostgreSQL refuses",
    "error": "Kunlog fails where PostgreSQL does not",
    "refused": "Kunlog says that it does not support this",
    "sqlstate": "both fail, with different SQLSTATEs",
    "order": "the rows that ORDER BY asks for come in another order",
    "columns": "other names or types of columns",
}


def is_ordered(sql: str) -> bool:
    """Whether the outermost query has an ORDER BY, other than in an index hint."""
    text, depth, outside = STRING.sub("''", sql), 0, []
    for character in text:
        depth += (character == "(") - (character == ")")
        outside.append(character if depth == 0 else " ")
    return re.search(r"(?<!\bfor )\border\s+by\b", "".join(outside), re.IGNORECASE) is not None


def failure(answers: list[Answer]) -> Answer | None:
    return next((answer for answer in answers if answer.sqlstate), None)


def compare(expected: list[Answer], found: list[Answer], sql: str, modifiers: bool = True) -> Difference | None:
    """PostgreSQL's answers are `expected`, Kunlog's `found`. Type modifiers of expressions depend on how far PostgreSQL's
    planner has simplified them: where `modifiers` is false they do not count."""
    right, wrong = failure(expected), failure(found)
    if right and right.sqlstate == TIMEOUT:
        return None
    if wrong and wrong.sqlstate == TIMEOUT:
        return Difference("hang", wrong.message)
    if right and wrong:
        return None if right.sqlstate == wrong.sqlstate else Difference("sqlstate")
    if wrong:
        return Difference("refused" if wrong.sqlstate in ("0A000", "42601") else "error")
    if right:
        return Difference("accepts")
    if len(expected) != len(found):
        return Difference("different", f"{len(found)} results instead of {len(expected)}")
    ordered = is_ordered(sql)
    differences = [difference for pair in zip(expected, found) if (difference := compare_one(*pair, ordered, modifiers))]
    return min(differences, key=lambda difference: list(KINDS).index(difference.kind), default=None)


def compare_one(expected: Answer, found: Answer, ordered: bool, modifiers: bool) -> Difference | None:
    if expected.tag != found.tag:
        return Difference("different", f"{found.tag} instead of {expected.tag}")
    if expected.copied != found.copied:
        same = sorted(expected.copied or []) == sorted(found.copied or [])
        return Difference("order" if same and ordered else "different", "copied lines") if not same or ordered else None
    if (expected.rows is None) != (found.rows is None) or len(expected.names) != len(found.names):
        return Difference("different", f"{len(found.names)} columns instead of {len(expected.names)}")
    if expected.rows != found.rows:
        if sorted(expected.rows or [], key=key) != sorted(found.rows or [], key=key):
            return Difference("different", "rows")
        if ordered:
            return Difference("order")
    for name, other in zip(expected.names, found.names):
        if name != other:
            return Difference("columns", f"named {other} instead of {name}")
    for name, type_, other_type in zip(expected.names, expected.types, found.types):
        if type_ != other_type and min(type_, other_type) < FIRST_USER_TYPE:
            return Difference("columns", f"{name} has type {other_type} instead of {type_}")
    for name, modifier, other_modifier in zip(expected.names, expected.modifiers, found.modifiers):
        if modifiers and modifier != other_modifier:
            return Difference("columns", f"{name} has the type modifier {other_modifier} instead of {modifier}")
    return None


def key(row: tuple[str | None, ...]) -> tuple[tuple[bool, str], ...]:
    """Rows may hold NULLs, which Python does not order."""
    return tuple((value is None, value or "") for value in row)
