"""The output of pg_dumpall and mysqldump, divided by object."""

import difflib
import functools
import re
from collections.abc import Iterator
from dataclasses import dataclass

from kunlog_tools.bench.postgresql import newest_postgresql
from kunlog_tools.compat.mysql import login
from kunlog_tools.lives.servers import run_client

from .clusters import SmallCluster

NAME = r'(?:"(?:[^"]|"")*"|[^\s.,;()"]+)'
MYSQL_NAME = r"`((?:[^`]|``)*)`"
HEADER = re.compile(r"^--\n-- Name: (.*); Type: (.*); Schema: (.*); Owner: .*\n--\n", re.MULTILINE)
MYSQL_HEADING = re.compile(rf"^-- .*?(Database|table|view|Sequence)(?::| structure for)? {MYSQL_NAME}$", re.MULTILINE)
MYSQL_START = re.compile(
    r"^(?=-- Current Database: |--\n-- (?:Table|Sequence|Temporary|Final|Dumping)|/\*!50003 SET @saved_(?:cs_client|sql_mode) "
    r"|/\*!50106 DROP EVENT)", re.MULTILINE)
# Lines that belong to no object.
FRAME = re.compile(
    r"^(\\(un)?restrict .*|SET default_table(space = ''|_access_method = heap);|--\n-- PostgreSQL database.*\n--)$", re.MULTILINE)
# Our kinds, by pg_dump's. Any other kind keeps its name.
KINDS = {
    "materialized view": "table", "table attach": "table", "row security": "table", "column": "table", "default": "table",
    "check constraint": "constraint", "fk constraint": "constraint", "index attach": "index", "sequence owned by": "sequence",
    "procedure": "function", "aggregate": "function", "domain": "type", "shell type": "type", "database properties": "database",
    "publication table": "publication", "publication tables in schema": "publication"}
# The patterns that find an object's name, and its table's name, in its definition.
ON_TABLE = rf"\b(?:ON|TABLE|DOMAIN) (?:ONLY |DOMAIN )?{NAME}\.({NAME})"
PARTS = {
    "constraint": (rf"CONSTRAINT ({NAME})", ON_TABLE), "trigger": (rf"TRIGGER ({NAME})", ON_TABLE),
    "policy": (rf"POLICY ({NAME})", ON_TABLE), "rule": (rf"RULE ({NAME})", rf"\b(?:TO|ON) {NAME}\.({NAME})")}


@dataclass(frozen=True, order=True)
class Subject:
    """An object of a dump. Its comment, privileges and owner belong to it."""

    database: str
    kind: str
    schema: str
    name: str
    # The relation or domain that it is a part of, in the same schema.
    table: str = ""

    def __str__(self) -> str:
        return f"{self.kind} {'.'.join(filter(None, [self.schema, self.table, self.name]))}"


# The lines of each object.
Dump = dict[Subject, list[str]]


@functools.cache
def client(name: str) -> str:
    """Debian's wrapper in /usr/bin takes more processor time than the client."""
    return f"{newest_postgresql(None)}/{name}"


def quoted(*names: str) -> str:
    return ".".join('"' + name.replace('"', '""') + '"' for name in names if name)


def name_in(text: str, pattern: str) -> str:
    """The pattern's group without quotes; empty if the pattern does not match."""
    name = found[1] if (found := re.search(pattern, text)) else ""
    return name[1:-1].replace('""', '"') if name.startswith('"') else name


def mentions(text: str, name: str) -> bool:
    return bool(re.search(rf"(?<!\w){re.escape(name)}(?!\w)", text))


def take(cluster: SmallCluster, is_mysql: bool) -> Dump:
    """MySQL's dialect needs both dumps, because only pg_dumpall shows users and privileges."""
    text = run_client([client("pg_dumpall"), "--schema-only", "--lock-wait-timeout=20000", "-d", cluster.address()])
    entries = list(postgresql_entries(text.decode(errors="backslashreplace")))
    if is_mysql:
        text = run_client([
            "mysqldump", *login(cluster.mysql_port), "--default-character-set=utf8mb4", "--no-data", "--routines", "--triggers",
            "--events", "--skip-lock-tables", "--all-databases"])
        entries += mysql_entries(text.decode(errors="backslashreplace"))
    dump: Dump = {}
    for subject, definition in entries:
        dump.setdefault(subject, []).extend(filter(None, definition.split("\n")))
    return dump


def postgresql_entries(text: str) -> Iterator[tuple[Subject, str]]:
    roles, *databases = re.split(r'^--\n-- Database "(.*)" dump\n--\n', FRAME.sub("", text), flags=re.MULTILINE)
    for statement in re.findall(r"^(?!--|SET )\S.*?;$", roles, re.MULTILINE | re.DOTALL):
        name = name_in(statement, rf"(?:ROLE|^GRANT .*? TO) ({NAME})")
        yield Subject("", "role", "", name), statement
    for database, dump in zip(databases[::2], databases[1::2]):
        parts = HEADER.split(dump)[1:]
        entries = list(zip(parts[::4], parts[1::4], parts[2::4], parts[3::4]))
        tables = {
            (schema, tag): table for tag, kind, schema, body in entries if kind.startswith(("INDEX", "SEQUENCE"))
            if (table := name_in(body, rf"(?:INDEX {NAME} ON(?: ONLY)?|OWNED BY|ALTER TABLE(?=.* ADD GEN)) {NAME}\.({NAME})"))}
        # Grants, defaults and comments of columns do not say that their relation is a view or a composite type.
        others = {(schema, tag): kind.lower() for tag, kind, schema, _ in entries if kind in ("VIEW", "TYPE")}
        for tag, kind, schema, body in entries:
            kind, name, table = identify(tag, kind.lower(), body)
            if kind == "table":
                kind = others.get((schema, name), kind)
            if kind == "constraint":
                # Its index has its name.
                tables[schema, name] = table
            table = tables.get((schema, name), "") if kind in ("index", "sequence") else table
            yield Subject(database, kind, "" if schema == "-" or kind == "publication" else schema, name, table), body


def identify(tag: str, kind: str, body: str) -> tuple[str, str, str]:
    """The kind, name and table of the object that an entry of pg_dump describes."""
    if kind == "comment" and tag.startswith("CAST "):
        kind = "cast"
    elif kind in ("acl", "comment"):
        words = name_in(tag, r"^((?:[A-Z]+ )+)")
        kind, tag = words.strip().lower(), name_in(tag.removeprefix(words), f"({NAME})")
    elif kind == "default":
        tag = name_in(body, ON_TABLE)
    elif kind.startswith("publication"):
        tag = name_in(body, rf"PUBLICATION ({NAME})")
    elif kind == "default acl":
        tag = name_in(body, rf"FOR ROLE ({NAME})")
    kind = KINDS.get(kind, kind)
    if kind in PARTS:
        return kind, name_in(body, PARTS[kind][0]), name_in(body, PARTS[kind][1])
    return kind, tag.partition("(")[0] if kind == "function" else tag, ""


def mysql_entries(text: str) -> Iterator[tuple[Subject, str]]:
    text = text.rpartition("/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE */")[0]
    # Counters change with the rows, so they are no part of a schema.
    text = re.sub(r"^(\) ENGINE=\w+) AUTO_INCREMENT=\d+", r"\1", text, flags=re.MULTILINE)
    text = re.sub(r"^DO SETVAL\(.*", "", text, flags=re.MULTILINE)
    # These appear around an unchanged program once its database has another collation. pg_dumpall shows the program's own.
    text = re.sub(r"^ALTER DATABASE .* CHARACTER SET \w+ COLLATE \w+ ;+$", "", text, flags=re.MULTILINE)
    schema = table = pending = ""
    for part in MYSQL_START.split(text)[1:]:
        heading = MYSQL_HEADING.search(part)
        program = re.search(rf"\bCREATE\b.*?\b(TRIGGER|EVENT|PROCEDURE|FUNCTION) {MYSQL_NAME}", part)
        # The session's settings for a stored program stand before it.
        pending += re.sub(r"^(--|-- Current Database: .*|USE .*|.*save_time_zone.*|DELIMITER .*)$", "", part, flags=re.MULTILINE)
        if found := heading or program:
            kind, name = found[1].lower(), found[2].replace("``", "`")
            schema, table = name if kind == "database" else schema, name if kind == "table" else table
            yield mysql_subject(kind, schema, name, table), pending
        if found or part.startswith("--\n-- Dumping"):
            pending = ""


def mysql_subject(kind: str, schema: str, name: str, table: str) -> Subject:
    """Names an object as pg_dumpall does."""
    if kind == "database":
        return Subject("postgres", "schema", "", name)
    if kind == "event":
        return Subject("postgres", "function", schema, f"event {name.lower()}")
    if kind in ("function", "procedure"):
        return Subject("postgres", "function", schema, name.lower())
    return Subject("postgres", kind, schema, name, table if kind == "trigger" else "")


def differing(before: Dump, after: Dump) -> list[Subject]:
    return sorted(subject for subject in before.keys() | after.keys() if before.get(subject) != after.get(subject))


def difference(before: Dump, after: Dump, subject: Subject) -> list[str]:
    lines = list(difflib.unified_diff(before.get(subject, []), after.get(subject, []), n=0))[2:]
    return [f"{line[0]} {line[1:].strip()}" for line in lines if not line.startswith("@@")]
