"""Finds the piece of a table that holds a key, as docs/reference/routes.md specifies. It needs no connection."""

import datetime
import decimal
import re
import uuid

OTHER, INTEGER, TEXT, TRIMMED_TEXT, DECIMAL, BYTES, LOWER_CASE, TRIMMED_UPPER_CASE = range(8)
SCATTERED, IN_RUNS, IN_TURN = range(3)
MINIMUM, MAXIMUM = 1, 2
MASK = (1 << 64) - 1
EPOCH = datetime.datetime(2000, 1, 1, tzinfo=datetime.UTC)
MICROSECOND = datetime.timedelta(microseconds=1)


def mix(value):
    value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9 & MASK
    value = (value ^ value >> 27) * 0x94D049BB133111EB & MASK
    return value ^ value >> 31


def key_hash(value, hashing=SCATTERED):
    """The hash of None, an integer or bytes."""
    if isinstance(value, int) and hashing == IN_RUNS:
        return key_hash(value >> 5, IN_TURN)
    if isinstance(value, int) and hashing == IN_TURN:
        before = (value - 1 + (1 << 63) & MASK) - (1 << 63)
        return (key_hash(before >> 6) >> 1) + (before & 63)
    inner = 0
    if isinstance(value, int):
        inner = mix(value & MASK)
    elif value is not None:
        inner = 0xCBF29CE484222325
        for byte in value:
            inner = (inner ^ byte) * 0x100000001B3 & MASK
        inner = mix(inner ^ len(value))
    return mix(inner + 0x9E3779B97F4A7C15 & MASK)


def integer(key, text):
    if key.labels:
        return {label.name: label.value for label in key.labels}[text]
    if key.type == "boolean":
        return {"true": 1, "t": 1, "false": 0, "f": 0}[text.lower()]
    if key.type == "date":
        return (datetime.date.fromisoformat(text) - EPOCH.date()).days
    if key.type.startswith("time"):
        moment = datetime.datetime.fromisoformat(text if key.type.startswith("timestamp") else "2000-01-01 " + text)
        has_zone = moment.tzinfo is not None and key.type.endswith("with time zone")
        return ((moment if has_zone else moment.replace(tzinfo=datetime.UTC)) - EPOCH) // MICROSECOND
    return int(text)


def stored(key, text):
    """What is hashed for a key's text. Raises ValueError or KeyError if only the cluster can tell."""
    if text is None:
        return None
    # A column with a precision may round the key, and `oid` wraps negative numbers.
    precision = re.match(r"(?:numeric\(\d+,|time\w*\()(-?\d+)\)", key.type)
    if (precision and may_be_rounded(text, int(precision[1]))) or (key.type == "oid" and text.startswith("-")):
        return ask()
    if key.form == INTEGER:
        return integer(key, text)
    if key.form == BYTES and key.type == "uuid":
        return uuid.UUID(text).bytes
    if key.form == BYTES and text.startswith("\\x"):
        return bytes.fromhex(text[2:])
    if key.form == DECIMAL:
        digits = format(decimal.Decimal(text), "f")
        digits = digits.rstrip("0").rstrip(".") if "." in digits else digits
        return b"0" if digits == "-0" else digits.encode()
    if key.form in (TEXT, TRIMMED_TEXT):
        return (text if key.form == TEXT else text.rstrip(" ")).encode()
    if key.form in (LOWER_CASE, TRIMMED_UPPER_CASE):
        return (text.lower() if key.form == LOWER_CASE else text.rstrip(" ").upper()).encode() if text.isascii() else ask()
    return ask()


def may_be_rounded(text, scale):
    fraction = re.search(r"\.(\d*)", text)
    return "e" in text.lower() or len(fraction[1].rstrip("0") if fraction else "") > scale


def ask():
    raise ValueError("ask the cluster")


def is_below(key, value, datum):
    """Whether a stored value is below the end of a range."""
    if datum.kind in (MINIMUM, MAXIMUM):
        return datum.kind == MAXIMUM
    if key.form == INTEGER:
        return value < datum.value.integer
    if key.form == BYTES:
        return value < datum.value.blob
    if key.form == DECIMAL:
        return decimal.Decimal(value.decode()) < decimal.Decimal(datum.value.text)
    return value < stored(key, datum.value.text) if key.form in (TEXT, TRIMMED_TEXT) else ask()


def find(table, text):
    """The piece of a `TableRoutes` for a key's text (None: NULL); None if only the cluster can tell."""
    if len(table.pieces) == 1:
        return table.pieces[0]
    if not table.HasField("key"):
        return None
    try:
        value = stored(table.key, text)
        if table.pieces[0].bound.HasField("hash"):
            number = key_hash(value, table.key.hashing)
            return next(p for p in table.pieces if number % p.bound.hash.modulus == p.bound.hash.remainder)
        # Ranges ascend, and NULL belongs to the first.
        return next(p for p in table.pieces if value is None or is_below(table.key, value, p.bound.range.to[0]))
    except (ValueError, KeyError, decimal.InvalidOperation):
        return None
