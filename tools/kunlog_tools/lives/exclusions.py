"""Everything that the check does not hold against Kunlog, each with its reason. Add only what the docs list.

No `Exclusion` leaves the servers with different rows: each covers a step that at least one server refuses, and that takes effect on
neither. The life goes on, so later steps compare the rows. Some of the constants and functions do avoid cases in which rows would
differ; docs/testing/checks.md lists them.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

from kunlog_tools.compat.comparison import FIRST_USER_TYPE
from kunlog_tools.compat.connection import Answer

from .servers import COUNTER
from .steps import Step


@dataclass(frozen=True)
class Exclusion:
    """Two answers that may differ. The patterns are searched in the statement and in the answers, as a report shows them."""

    reason: str
    sql: str = ""
    reference: str = ""
    kunlog: str = ""

    def covers(self, step: Step, expected: Answer, found: Answer) -> bool:
        texts = ((self.sql, step.sql), (self.reference, expected.text()), (self.kunlog, found.text()))
        return all(re.search(pattern, text, re.DOTALL) for pattern, text in texts)


# mysql.md: a uuid beside a text gives a text.
WITHOUT_COALESCE = ["uuid"]
# sql.md: 1.0 and 1.00 differ within a composite value or a range. Their numbers have one text each.
FIELD_NUMBERS = ("0.5", "2.5", "-1.5", "1e-20", "1e30", "9007199254740993", "NaN", "Infinity", "-Infinity")
RANGE_NUMBERS = ("-Infinity", "-0.5", "1.5", "2.50", "1e30")
# sql.md: another hash function moves other rows between partitions, which fires other triggers. Such tables get none.
HASHED = "SELECT 1 FROM pg_partitioned_table WHERE partrelid = '{table}'::regclass AND partstrat = 'h'"
# sql.md, Inheritance: MERGE into a parent is refused.
CHILDREN = "SELECT 1 FROM pg_inherits JOIN pg_class c ON c.oid = inhparent WHERE c.oid = '{table}'::regclass AND relkind = 'r'"
# Ends a REPLACE into a table with a key on a `text` or `blob`. MariaDB then also counts the deletion of an equal row.
HAS_LONG_KEY = " /* has a long key */"
# Ends an upsert that assigns a column which holds NULL, or may get it.
MAY_KEEP_NULL = " /* may keep NULL */"
# mysql.md, generated columns: MariaDB computes all again in each UPDATE and ALTER, and then refuses values that IGNORE or a
# lax mode has let in. So this share of lives has lax writes, and only the others have generated columns.
LAX_LIVES = 0.4
# Ends a write of a table whose trigger computes a column from its former value.
TRIGGER_COMPUTES = " /* a trigger computes a column */"
# sql.md, Shifting unique keys: finds a table's keys that MERGE, or an UPDATE whose trigger sets them, checks row by row.
ROWWISE_KEYS = """
SELECT 1 FROM pg_index JOIN pg_class c ON c.oid = indrelid WHERE c.oid = '{table}'::regclass AND indisunique AND (
  indpred IS NOT NULL OR indexprs IS NOT NULL OR relkind = 'r' AND relhassubclass
  OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (indkey) AND attgenerated <> ''))"""
# Ends these statements if their table has such a key.
HAS_ROWWISE_KEY = " /* a key is checked row by row */"
# Ends a MODIFY from a float or double to a bigint.
FLOAT_TO_BIGINT = " /* float to bigint */"
# sql.md: PostgreSQL reads the literals of a function once in a session. So triggers with literals have their own settings.
TRIGGER_SETTINGS = "SET TimeZone = 'Asia/Tokyo' SET DateStyle = 'ISO, DMY' SET IntervalStyle = 'postgres' "
# Begins the name of a foreign key that RESTRICTs a row which another path of the same statement may remove first.
CONTESTED = "contested"
CONTESTED_ERROR = rf"^(23503: update or delete|1451: ).*{CONTESTED}"
# Begins the name of a cascading foreign key whose rows get a new primary key by another cascade.
REKEYED = "rekeyed"
FIRST_EXTENSION_TYPE = 14000
SUCCESS = r"^(?!\w+: )"
POSTGRESQL_BAD_ROW = r"^(2[123]...: |42501: new row violates)"
MYSQL_BAD_ROW = r"^(1048|1054|1062|1138|1263|1264|1265|1292|1364|1366|1406|1451|1452|1690|1761|1916|3140|4025): "
POSTGRESQL_BAD_DEFINITION = r"^(2[23B]...|42...|0A000): "
# Not a syntax error, an unknown error, a lock's timeout or a deadlock.
MYSQL_BAD_DEFINITION = r"^(?!1041|1064|1105|1205|1213)\d{4}: "

# Kunlog refuses these, so the reference server does not get them, and the life goes on.
REFUSALS = [
    Exclusion("sql.md, ALTER TABLE: another type for a column that a generated one uses", kunlog="^(0A000|1235): .*used by a gen"),
    Exclusion("sql.md: a default that is too long", "^ALTER .* SET DEFAULT ", kunlog="^22001: "),
    Exclusion("sql.md, Foreign keys: a swap of keys with ON UPDATE CASCADE", kunlog="^(0A000|1235): swapping keys"),
    Exclusion("sql.md, Foreign keys: ON CONFLICT that changes a referenced key", "ON CONFLICT", kunlog="^0A000: .*(refer|foreign)"),
    Exclusion(
        "sql.md, Foreign keys: between types that are stored differently",
        kunlog="^(0A000|42804|1105): foreign key .* (be implemented|different types)"),
    Exclusion("mysql.md, refused: a change of a partition key", kunlog="^1105: cannot (alter|drop) column .* of the partition key"),
    Exclusion(
        "sql.md and mysql.md, refused: an upsert that moves a row to another partition",
        kunlog="^(0A000|1235): ON CONFLICT DO UPDATE cannot move a row to another partition"),
    Exclusion("mysql.md, refused: an index on json", "^ALTER ", kunlog="^1091: data type json has no default operator class"),
    Exclusion("mysql.md, refused: dropping a referenced key", " DROP (INDEX|PRIMARY)", kunlog="^1451: cannot drop .* depends on"),
    Exclusion("placement.md: a mirror table has a primary key", kunlog="^0A000: mirror tables without a primary key"),
    Exclusion(
        "sql.md, Types: keys of types with several texts for one value; arrays as partition keys",
        kunlog="^0A000: .*(keys of|unique indexes over) type"),
    Exclusion(
        "sql.md, Shifting unique keys: MERGE and triggers cannot shift some kinds of keys",
        rf"(^MERGE .*SET (.*, )?(\S+) = [^,]*\3.*|{re.escape(TRIGGER_COMPUTES)}){re.escape(HAS_ROWWISE_KEY)}", kunlog="^23505: "),
    Exclusion("MariaDB wants no value for a column that ON DUPLICATE KEY UPDATE assigns", "ON DUPLICATE KEY", kunlog="^1364: "),
    Exclusion("mysql.md, refused: a new NOT NULL date without a default", r"ADD COLUMN .* date\S* NOT NULL", kunlog="^1048: "),
    Exclusion("mysql.md: NULL for a NOT NULL timestamp", "^ALTER .* timestamp", kunlog="^(1048|1138): "),
    Exclusion("MariaDB does not test the check of a new column on existing rows", "ADD COLUMN .* CHECK", kunlog="^4025: "),
    Exclusion("sql.md: a row that refers to an older one may fail by that one's NOT VALID check", kunlog='^23514: .*"unchecked'),
    Exclusion("MariaDB makes the largest bigint of a larger float", re.escape(FLOAT_TO_BIGINT), kunlog="^1264: "),
    Exclusion("mysql.md, json: it is a type, so even a value that is not stored must be valid", kunlog="^4025: Invalid JSON"),
    Exclusion("sql.md: rows come in any order, so RESTRICT may come before the cascade on another path", kunlog=CONTESTED_ERROR),
]

# Both servers fail, with different errors. Neither changes a row.
OTHER_ERRORS = [
    Exclusion(
        "sql.md: rows come in any order, so a statement with several bad rows or values may report another one",
        reference=POSTGRESQL_BAD_ROW, kunlog=POSTGRESQL_BAD_ROW),
    Exclusion(
        "the same for a row that is still referenced, and a row whose action changes a table that its publication protects",
        reference="^(42P10|55000): cannot (update|delete from) table", kunlog="^23503: update or delete"),
    Exclusion("the same for rows in MySQL's dialect", reference=MYSQL_BAD_ROW, kunlog=MYSQL_BAD_ROW),
    Exclusion(
        "sql.md: a definition with several faults may report another one",
        "^(CREATE|ALTER) ", POSTGRESQL_BAD_DEFINITION, POSTGRESQL_BAD_DEFINITION),
    Exclusion("the same for a literal that cannot be read and a missing operator", "", "^42(883|804): ", "^22...: "),
    Exclusion("the same for a publication's column list or filter and a missing replica identity", "", "^42P10: ", "^55000: "),
    Exclusion("the same for definitions in MySQL's dialect", "^(CREATE|ALTER) ", MYSQL_BAD_DEFINITION, MYSQL_BAD_DEFINITION),
]

# The reference server refuses these. If Kunlog has accepted the step, the check undoes it there, and the life goes on.
REFERENCE_REFUSALS = [
    Exclusion(
        "sql.md: keys must be unique only at the end. `statement_end.py` compares shifts, but no order of rows fits a swap",
        r"^UPDATE .*SET (.*, )?(\S+) = (?!\2 [+-] \d|\2(,| WHERE| RETURNING| /\*|$))[^,]*\2", "^(23505|1062|1761): ", SUCCESS),
    Exclusion("the same in MERGE", r"^MERGE .*SET (.*, )?(\S+) = [^,]*\2", "^23505: ", SUCCESS),
    Exclusion("the same if a trigger computes the keys", re.escape(TRIGGER_COMPUTES), "^23505: ", SUCCESS),
    Exclusion(
        "sql.md: an UPDATE tests a NOT VALID check only if it assigns one of its columns",
        r"\b(UPDATE|DELETE) ", '^23514: .*"unchecked', SUCCESS),
    Exclusion(
        "PostgreSQL cannot read a zone's former abbreviation, which it has printed itself",
        "^ALTER .* TYPE ", r'^22007: .* [A-Z]{3,4}( BC)?"'),
    Exclusion(
        "PostgreSQL cannot check a foreign key over arrays of some types",
        reference='^(42883: .* (anyarray pg_catalog.=|pg_catalog.= anyarray)|42804: .* of "anyarray" argument)'),
    Exclusion("mysql.md, foreign keys: checked at the end of the statement", r"\), \(.* ON DUPLICATE KEY", "^1451: ", SUCCESS),
    Exclusion("the same between two cascades to one row", r"^UPDATE \w+ SET .*\b(id|u) = ", f"^1452: .*`{REKEYED}", SUCCESS),
    Exclusion("sql.md: rows come in any order, so RESTRICT may come before the cascade on another path", "", CONTESTED_ERROR),
    Exclusion(
        "mysql.md, stored programs: a table can cascade to itself. InnoDB refuses an update that returns to its table",
        "^UPDATE | ON DUPLICATE KEY ", "^1451: .* ON UPDATE (CASCADE|SET NULL)", SUCCESS),
    Exclusion("sql.md: a constant that does not fit, and that no row gets", "^MERGE ", "^(22...: |23514: .* domain )", SUCCESS),
    Exclusion("the same in an upsert", r" DO UPDATE SET .* = ['\d]", "^(22001: |22003: |23514: .* domain )", SUCCESS),
    Exclusion("the same in an UPDATE", "^UPDATE ", "^(22...|23514): ", "^UPDATE 0"),
    Exclusion(
        "mysql.md, Comparisons: a text that is no number", "", "^1292: Truncated incorrect (DOUBLE|DECIMAL|INTEGER)", SUCCESS),
    Exclusion("the same for a text that is too large for a decimal", "", "^1916: Got overflow when converting '' to DEC", SUCCESS),
    Exclusion("mysql.md, accepted: a check that compares a text with bytes that are none", "^ALTER ", "^1300: ", SUCCESS),
    Exclusion(
        "mysql.md, accepted: dropping the index of a foreign key, and MODIFY of its column",
        " (DROP INDEX|DROP PRIMARY|MODIFY|CHANGE) ", "^1553: ", SUCCESS),
    Exclusion("mysql.md, accepted: dropping a generated column with its check", " DROP COLUMN ", "^1054: .*'CHECK'", SUCCESS),
    Exclusion("sql.md: with another hash function, other upserts would move a row", reference="^0A000: invalid ON UPDATE spec"),
    Exclusion("sql.md: a BEFORE trigger may choose another partition", reference="^0A000: moving row .* during a BEFORE"),
    Exclusion("sql.md: ALTER TABLE while checks of foreign keys wait", reference="^55006: .*pending trigger events"),
    Exclusion("sql.md: another type for an array column with a check", "^ALTER .* TYPE ", r"^42883: operator .*\[\]", SUCCESS),
    Exclusion("mysql.md, unsigned: arithmetic on a parameter that is sent as unsigned", "", "^1690: BIGINT UNSIGNED", SUCCESS),
    Exclusion("mysql.md, accepted: SET c = DEFAULT without a default", " = DEFAULT", "^1364: ", SUCCESS),
    Exclusion("mysql.md, checks: MariaDB's ALTER refuses stored zero dates", "^ALTER ", "^1292: .* '0000-00-00", SUCCESS),
    Exclusion("an internal error of PostgreSQL is no answer", reference="^(XX000: |42804: attribute .* wrong type)"),
    Exclusion(
        "mysql.md, accepted: what only MariaDB refuses",
        "^(CREATE|ALTER) ", "^(1071|1075|1170|1830|1832|1833|1846|1901|1903): ", SUCCESS),
]


def converts_generated(family: str) -> bool:
    """A converted value may differ from its expression's, and PostgreSQL computes it again in some writes but not in others."""
    return family in ("integer", "text")


def can_be_hashed(family: str) -> bool:
    """Only Kunlog has hash partitions by these types, so there would be no rows to compare."""
    return family not in ("bits", "money", "tsvector")


def is_beyond_timestamps(value: str) -> bool:
    """mysql.md, dates and times: some timestamps can be before 1970 or after 2038. Lives make none."""
    return bool(re.match(r"\d{4}-", value)) and not 1970 < int(value[:4]) < 2038


def is_lost_in_dump(type_name: str, is_in_key: bool) -> bool:
    """A dump has six digits of a float, also MariaDB's, so keys may become equal. Lives put no float into a key."""
    return type_name == "float" and is_in_key


def loses_digits_as_default(type_name: str) -> bool:
    """MariaDB rounds the default of a float to six digits when it alters the table. Lives give it a small integer."""
    return type_name == "float"


def stores_now_for_null(family: str, is_required: bool) -> bool:
    """Two servers would store different times, so lives write no such NULL."""
    return family == "timestamp" and is_required


def checks_by_zone(family: str) -> bool:
    """mysql.md, checks: MariaDB tests old rows again in each session's zone. Lives compare no timestamp in a check."""
    return family == "timestamp"


def refuses_default(family: str, is_required: bool) -> bool:
    """mysql.md, accepted: SET c = DEFAULT for a NOT NULL enum. Lives leave that out."""
    return family == "enum" and is_required


def ignores_differently(family: str, is_required: bool) -> bool:
    """mysql.md, json: it is a type, so MariaDB's empty text cannot replace NULL. Lax lives and ADD COLUMN leave that out."""
    return family == "json" and is_required


def prunes_wrongly(condition: str, is_required: bool) -> bool:
    """After IS NULL has pruned all partitions, MariaDB's next UPDATE of the table finds no rows. Lives leave that out."""
    return is_required and condition.endswith(" IS NULL")


def may_be_dropped_early(keys: list[list[str]]) -> bool:
    """sql.md: of two equal keys, a foreign key keeps neither from being dropped. Lives drop no constraint of such a table."""
    return len({frozenset(key) for key in keys}) < len(keys)


def leaves_orphans(parents: Iterable[object]) -> bool:
    """A trigger that skips rows also skips the actions of foreign keys. Tables that have one get no such trigger."""
    return any(parents)


def loadable(dump: bytes) -> bytes:
    """backup.md: pg_dump adds primary keys last, and a mirror table needs its key first. So it is loaded as a plain table."""
    return dump.replace(b"\nWITH (shard='all');", b";")


def for_reference(sql: str) -> str:
    """The statement that gives the reference server the behaviour that Kunlog's docs describe."""
    # sql.md: JSON has the dates of a range in ISO's style.
    return sql.replace("LANGUAGE plpgsql AS $$ BEGIN INSERT", "LANGUAGE plpgsql SET DateStyle = 'ISO' AS $$ BEGIN INSERT")


def comparable(step: Step, answer: Answer) -> Answer:
    """The answer without what the servers number in their own ways."""
    # sql.md: the types of extensions are built in, so they have no user's object id.
    answer = replace(answer, types=[FIRST_USER_TYPE if type_ >= FIRST_EXTENSION_TYPE else type_ for type_ in answer.types])
    # mysql.md, affected rows: MariaDB may count a row to which an upsert gives NULL again.
    may_count_more = step.sql.endswith((HAS_LONG_KEY, MAY_KEEP_NULL))
    if may_count_more and answer.tag.endswith(" rows"):
        answer = replace(answer, tag="some rows")
    # MariaDB has no result for DELETE … RETURNING if no row can match.
    if step.verb == "DELETE" and answer.rows == [] and not answer.tag:
        answer = Answer("0 rows")
    # mysql.md, AUTO_INCREMENT: values have gaps, as those of sequences have. So only their presence counts.
    if answer.rows is None or COUNTER not in answer.names:
        return answer
    place = answer.names.index(COUNTER)
    return replace(answer, rows=[(*row[:place], row[place] and "n", *row[place + 1:]) for row in answer.rows])
