"""Gives MariaDB's own test files to MariaDB and to Kunlog. docs/testing/checks.md has the rules."""

import argparse
import json
import random
import re
import subprocess
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, suppress
from dataclasses import dataclass

import pymysql

from kunlog_tools.bench.common import Failure

from .mariadb_files import QUERY, plain_files, statements
from .mysql import login, ports

# MariaDB's default, for which the files are written.
SQL_MODE = "STRICT_TRANS_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION"
GOAL_PERCENT = 95
SHOWN = 400
# The number of internal errors, and of some that have none of their own.
UNKNOWN_ERROR = "1105 "
# Statements that reach beyond the file's databases: files, other hosts, accounts and the server itself.
OUTSIDE = re.compile(
    r"\b(outfile|dumpfile|infile|load_file|directory|soname|shutdown|kill|grant|revoke|(change|start|stop)\s+(master|slave|replica)"
    r"|(create|alter|drop|rename|replace)\s+(user|role|server)|set\s+(global|password|@@global))\b"
    r"|\bconnection\s*=|\b(mysql|mtr)\.", re.I)
REPORT = re.compile(r"\s*(explain|desc|describe|show|analyze(?!\s+(table|update|delete|insert)))\b", re.I)
VOLATILE = re.compile(r"\b(rand|uuid|uuid_short|sys_guid|curtime|unix_timestamp|connection_id|version|\w*user)\s*\(\s*\)", re.I)
OTHER_ENGINE = re.compile(r"(engine\s*=?\s*['\"]?)(myisam|aria|maria|memory|heap)\b", re.I)
WRITE = re.compile(
    r"\s*(insert|replace|update|delete|alter|truncate|call|execute|rollback|analyze|begin"
    r"|create\b.*\btable\b.*\bselect)\b", re.I | re.S)
# The object or variable that a statement defines.
TARGET = re.compile(
    r"\s*(?:(?:create|alter)\b.*?\b(?:table|view|function|procedure|sequence|database|on)\s+(?:if\s+(?:not\s+)?exists\s+)?(?:\w+\.)?`?"
    r"|prepare\s+|set\s+(?:session\s+|local\s+|@@(?:\w+\.)?)?)(@?\w+)", re.I | re.S)
# After one of these is refused, any result can differ.
SETTINGS = {"names", "sql_mode", "timestamp", "time_zone", "div_precision_increment", "lc_time_names", "auto_increment_increment"}


@dataclass
class Answer:
    rows: list[tuple[bytes | None, ...]] | None = None
    error: str = ""
    is_lost: bool = False

    def has_rows_of(self, other: "Answer") -> bool:
        return Counter(self.rows or []) == Counter(other.rows or []) and bool(self.error) == bool(other.error)

    def text(self, without: "Answer") -> str:
        """The error, or the rows that the other answer lacks, or else all rows."""
        rows = list((Counter(self.rows or []) - Counter(without.rows or [])).elements()) or self.rows or []
        lines = (b"|".join(b"NULL" if value is None else value for value in row).decode(errors="backslashreplace") for row in rows)
        return (self.error or f"{len(self.rows or [])} rows: {'; '.join(lines)}")[:SHOWN]


class Session:
    """Begins in an empty database `test`, and drops the new databases when it is closed."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.connect()
        self.databases = self.names("SHOW DATABASES")
        if error := self.run("CREATE DATABASE test").error or self.run("USE test").error:
            raise Failure(f"port {port}: {error}")

    def connect(self) -> None:
        self.connection = pymysql.connect(
            host="127.0.0.1", port=self.port, user="abc", password="abc", autocommit=True, use_unicode=False, ssl_disabled=True,
            read_timeout=60, init_command=f"SET time_zone = '+00:00', max_statement_time = 20, sql_mode = '{SQL_MODE}'")
        self.connection.decoders = {}
        with suppress(pymysql.Error):
            self.connection.select_db("test")

    def run(self, sql: str) -> Answer:
        now = re.compile(time.strftime(r"%Y-%m-%d %H:[\d:.]+", time.gmtime()).encode())
        try:
            with self.connection.cursor() as cursor:
                cursor.execute(sql)
                rows = [tuple(value and now.sub(b"now", value) for value in row) for row in cursor]
                return Answer(rows if cursor.description else None)
        except (pymysql.Error, UnicodeDecodeError) as error:
            number = error.args[0]
            is_lost = number in (0, 2006, 2013)
            if is_lost or isinstance(error, UnicodeDecodeError):
                # A server process that has crashed is restarted.
                time.sleep(3)
                self.connect()
            return Answer(error=f"{number} {error.args[-1]}", is_lost=is_lost)

    def names(self, sql: str) -> set[str]:
        return {(row[0] or b"").decode(errors="replace") for row in self.run(sql).rows or []}

    def close(self) -> None:
        self.connection.close()
        self.connect()
        self.run("SET foreign_key_checks = 0")
        for name in sorted(self.names("SHOW DATABASES") - self.databases):
            self.run(f"DROP DATABASE `{name}`")
        self.connection.close()


def verdict(sql: str, expected: Answer, found: Answer) -> str:
    if found.is_lost or found.error.startswith(UNKNOWN_ERROR) and not expected.error:
        return "fault"
    if expected.error:
        return "agree" if found.error else "accepted"
    if found.error:
        return "refused"
    if not QUERY.match(sql) and not WRITE.match(sql) or sql.lower().startswith("analyze"):
        return "agree"
    if not found.has_rows_of(expected):
        return "different"
    while (outer := re.sub(r"\([^()]*\)", "", sql)) != sql:
        sql = outer
    return "reordered" if found.rows != expected.rows and re.search(r"\border\s+by\b(?!\s+null$)", sql, re.I) else "agree"


class Comparison:
    """Runs the statements of one file."""

    def __init__(self, mariadb: Session, kunlog: Session) -> None:
        self.mariadb, self.kunlog = mariadb, kunlog
        # For each object or variable that differs between the servers, the line at which that began.
        self.causes: dict[str, int] = {}
        # The words in the definition of each view, program and prepared statement.
        self.uses: dict[str, set[str]] = {}

    def reach(self, sql: str) -> set[str]:
        words = set(re.findall(r"@?\w+", sql.lower()))
        while more := {used for word in words for used in self.uses.get(word, ())} - words:
            words |= more
        return words

    def differing_tables(self, words: set[str]) -> Iterator[tuple[str, Answer, Answer]]:
        # Both servers get the statement, because it resets ROW_COUNT() and the warnings.
        tables, _ = (session.names("SHOW FULL TABLES WHERE Table_type = 'BASE TABLE'") for session in (self.mariadb, self.kunlog))
        for table in sorted(tables):
            if table.lower() in words - set(self.causes):
                expected, found = (session.run(f"SELECT * FROM `{table}`") for session in (self.mariadb, self.kunlog))
                if not expected.error and not found.has_rows_of(expected):
                    yield table.lower(), expected, found

    def run(self, line: int, sql: str) -> dict[str, str]:
        expected, found = self.mariadb.run(sql), self.kunlog.run(sql)
        is_query = QUERY.match(sql) and expected.rows is not None
        kind, words = verdict(sql, expected, found), self.reach(sql)
        cause = min((self.causes[word] for word in (words if found.error else words | SETTINGS) & set(self.causes)), default=0)
        if not expected.error and sql.lower().startswith("drop"):
            for word in re.findall(r"\w+", sql.lower()):
                self.uses.pop(word, None)
                self.causes.pop(word, None)
        if kind in ("refused", "accepted"):
            self.causes |= dict.fromkeys(re.findall(r"(@\w+)\s*:?=", sql.lower()), cause or line)
        if target := TARGET.match(sql):
            name = target[1].lower()
            if re.search(r"\b(view|function|procedure|trigger|prepare)\b", target[0], re.I):
                self.uses[name] = words
            if kind != "agree":
                self.causes[name] = cause or line
            elif not expected.error and not re.search(r"\b(alter|on)\b", target[0], re.I):
                self.causes.pop(name, None)
        for table, wanted, stored in self.differing_tables(words) if WRITE.match(sql) and not is_query else []:
            self.causes[table] = cause or line
            if kind == "agree":
                kind, expected, found = "stored", wanted, stored
        if kind in ("different", "reordered", "stored") and VOLATILE.search(sql):
            kind, is_query = "volatile", False
        return {
            "group": "queries" if is_query else "other statements",
            "kind": "following" if cause and kind not in ("agree", "fault") else kind,
            "cause": str(cause), "sql": " ".join(sql.split()), "mariadb": expected.text(found), "kunlog": found.text(expected)}


def outcomes(name: str, mariadb: int, kunlog: int) -> Iterator[dict[str, str]]:
    with closing(Session(mariadb)) as reference, closing(Session(kunlog)) as tested:
        comparison = Comparison(reference, tested)
        for line, sql in statements(name):
            if not OUTSIDE.search(sql) and not REPORT.match(sql):
                yield {"place": f"{name}:{line}", **comparison.run(line, OTHER_ENGINE.sub(r"\1InnoDB", sql))}


def compare(arguments: argparse.Namespace) -> int:
    pool = plain_files()
    if not pool:
        raise Failure("MariaDB's test files are missing: tools/dependencies suite")
    if others := set(arguments.names) - set(pool):
        raise Failure(f"these are not files of plain SQL: {', '.join(sorted(others))}")
    names = arguments.names or random.Random(arguments.seed).sample(pool, min(arguments.mariadb_suite, len(pool)))
    counts: dict[str, Counter[str]] = {"queries": Counter(), "other statements": Counter()}
    with ports(arguments) as (mariadb, kunlog), open(arguments.json or "/dev/null", "w", encoding="utf-8") as file:
        zones = subprocess.run(["mariadb-tzinfo-to-sql", "/usr/share/zoneinfo"], capture_output=True, check=True).stdout
        subprocess.run(["mariadb", *login(mariadb), "mysql"], input=zones, check=True, timeout=300)
        for name in names:
            before = counts["queries"].copy()
            for outcome in outcomes(name, mariadb, kunlog):
                counts[outcome["group"]][outcome["kind"]] += 1
                if outcome["kind"] != "agree":
                    print(json.dumps(outcome), file=file)
                if outcome["kind"] in ("stored", "fault"):
                    print("{place}: {kind}\n  {sql:.400}\n  MariaDB {mariadb}\n  Kunlog  {kunlog}".format(**outcome))
            own = counts["queries"] - before
            print(f"{name}: {own['agree']} of {own.total()} queries agree", flush=True)
    for group, kinds in counts.items():
        print(f"{kinds.total()} {group}: {', '.join(f'{count} {kind}' for kind, count in kinds.most_common())}")
    percent = 100 * counts["queries"]["agree"] / max(counts["queries"].total(), 1)
    print(f"compat: {percent:.1f} % of the queries agree, in {len(names)} of {len(pool)} files of plain SQL")
    return int(percent < GOAL_PERCENT or any(kinds["stored"] or kinds["fault"] for kinds in counts.values()))
