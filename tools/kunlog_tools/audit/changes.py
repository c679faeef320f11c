"""The property `changes`: `log diff` names each object whose dump has changed, and `log blame` names the login."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from kunlog_tools.bench.common import Failure

from .clusters import SmallCluster
from .dumps import Subject, difference, differing, mentions, quoted
from .findings import Finding, failure_finding, keywords
from .moments import BOOKKEEPING_EVENT, Moment

BOOKKEEPING_FIELD = re.compile(r"last reserved|statistics|claimed runs|populated")
CASTS = re.compile(r"::[a-z][a-z ]*|[()' ]")
RENAMING = re.compile(r"\b(RENAME|SET SCHEMA|CHANGE|OWNED BY NONE)\b", re.IGNORECASE)
# Not a node, a task such as (cleanup), or an operator.
SQL_USER = re.compile(r"(?!node \d|\().*@")
# The log's kinds, where they are not the dump's.
LOG_KINDS = {"constraint": "index", "rule": "trigger", "operator": "function", "collation": "function"}


@dataclass(frozen=True)
class Change:
    """An object in the output of `log diff`."""

    kind: str
    id: str
    # Its name, then its earlier name if it was renamed or moved. Qualified, without arguments.
    names: list[str]
    # The names and values of the fields that differ.
    fields: str

    def is_of(self, subject: Subject) -> bool:
        if subject.kind == "default acl":
            return (subject.schema or subject.database) in self.names and mentions(self.fields, subject.name)
        if subject.kind == "cast":
            return self.kind == "function" and self.names[0].endswith(".cast of")
        table = subject.table if subject.kind in ("trigger", "policy", "rule") else ""
        prefix = "collation " if subject.kind == "collation" else ""
        name = ".".join(filter(None, [subject.schema, table, prefix + subject.name]))
        return self.kind == LOG_KINDS.get(subject.kind, subject.kind) and name in self.names

    def holds(self, part: Subject) -> bool:
        """Whether this object's fields show the part: a constraint of a table or domain, or a membership in a publication."""
        if part.kind == "publication":
            return mentions(self.fields, f"publication {part.name}")
        return f"{part.schema}.{part.table}" in self.names and mentions(self.fields, part.name)


def read_changes(diff: Any) -> Iterator[Change]:
    """The list of statements does not count: it says what was run, not what differs."""
    for entry in diff["added"] + diff["removed"] + diff["changed"]:
        fields = [field for field in entry["fields"] if not BOOKKEEPING_FIELD.fullmatch(field["name"])]
        name = earlier = entry["name"].partition("(")[0] if entry["kind"] == "function" else entry["name"]
        for field in fields:
            if field["name"] == "name" and "before" in field:
                earlier = earlier.removesuffix(field["after"]) + field["before"]
            elif field["name"] == "schema" and "before" in field:
                earlier = field["before"] + earlier.removeprefix(field["after"])
        if fields:
            text = "\n".join(value for field in fields for value in field.values())
            yield Change(entry["kind"], entry["id"], list(dict.fromkeys([name, earlier])), text)


class ChangeCheck:
    def __init__(self, cluster: SmallCluster) -> None:
        self.cluster = cluster
        # The records that `log blame` shows, by its arguments.
        self.histories: dict[tuple[str, str], list[Any]] = {}

    def check(self, before: Moment, after: Moment) -> Iterator[Finding]:
        changes = list(read_changes(self.cluster.document("log", "diff", str(before.index), str(after.index))))
        subjects = differing(before.dump, after.dump)
        shown = {
            subject: change for subject in subjects for change in changes if change.is_of(subject) or change.holds(subject)}
        for subject in subjects:
            lines = difference(before.dump, after.dump, subject)
            statement = next((one for one in after.statements if mentions(one.sql, subject.name)), after.statements[-1])
            details = [" ".join(statement.sql.split()), f"{subject}:", *lines]
            what = f"{subject.kind} {keywords(lines[0])}".strip()
            if subject not in shown:
                if not follows(subject, shown, before, after):
                    yield Finding(f"log diff misses a change: {what}", statement.line, details)
                continue
            try:
                logins = self.logins(subject, shown[subject], before, after)
            except Failure as failure:
                yield failure_finding(f"log blame {shown[subject].kind} fails", statement.line, failure)
                continue
            if not logins or not logins <= {one.login for one in after.statements}:
                problem = f"names {', '.join(sorted(logins))} for" if logins else "misses"
                yield Finding(f"log blame {problem} a change: {what}", statement.line, details)

    def logins(self, subject: Subject, change: Change, before: Moment, after: Moment) -> set[str]:
        """The SQL users that `log blame` names between the moments. A table's history includes its parts."""
        tables = after.lineage(subject) or before.lineage(subject)
        reference = change.kind, change.id
        if tables:
            reference = "table", quoted(tables[0].schema, tables[0].name)
        elif change.kind == subject.kind and not subject.table:
            reference = change.kind, quoted(subject.schema, subject.name)
        if reference not in self.histories:
            lives = self.cluster.document("log", "blame", *reference)["lives"]
            self.histories[reference] = [entry["record"] for life in lives for entry in life["entries"]]
        return {
            record["principal"].rpartition("@")[0].partition(" as ")[0] for record in self.histories[reference]
            if before.index < record["index"] <= after.index and SQL_USER.match(record["principal"])
            if not all(BOOKKEEPING_EVENT.match(event["kind"]) for event in record["events"])}


def follows(subject: Subject, shown: dict[Subject, Change], before: Moment, after: Moment) -> bool:
    """Whether the object's dump has changed only as a result of a change that `log diff` shows."""
    lineage = after.lineage(subject) or before.lineage(subject)
    # MySQL's CREATE TABLE includes the indexes and the partitions.
    if subject.kind == "table" and any(subject in after.lineage(part) + before.lineage(part) for part in shown):
        old, new = ({line.rstrip(",;") for line in moment.dump.get(subject, [])} for moment in (before, after))
        if all(re.search(r"\b(KEY|PARTITIONS?)\b", line) for line in old ^ new):
            return True
    # A dump repeats a parent's indexes, constraints and triggers for each partition.
    if subject.table and any(part.table == parent.name for parent in lineage[1:] for part in shown):
        return True
    # A dump writes out the casts that a column's new type implies in an expression.
    old_text, new_text = (CASTS.sub("", " ".join(moment.dump.get(subject, []))) for moment in (before, after))
    if subject.table and old_text == new_text and any(table in shown for table in lineage):
        return True
    # The table of a statistics object may be in another schema.
    if subject.kind == "statistics" and old_text == new_text:
        return any(table.kind == "table" and mentions(new_text, table.name) for table in shown)
    # The log refers to objects by id, and a dump by name.
    # A dump also moves a default whose sequence loses its owner.
    is_renaming = any(RENAMING.search(one.sql) for one in after.statements)
    text = "\n".join([subject.database, *before.dump.get(subject, []), *after.dump.get(subject, [])])
    return is_renaming and any(mentions(text, other.name) for other in shown)


def check(cluster: SmallCluster, moments: list[Moment]) -> Iterator[list[Finding]]:
    checker = ChangeCheck(cluster)
    for before, after in zip(moments, moments[1:]):
        try:
            yield list(checker.check(before, after))
        except Failure as failure:
            yield [failure_finding("log diff fails", after.line, failure)]
