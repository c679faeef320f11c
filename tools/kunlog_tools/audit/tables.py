"""The property `tables`: a table that is dropped and restored by itself has the same definition and rows."""

import itertools
import re
from urllib.parse import quote

from kunlog_tools.bench.common import Failure

from . import dumps
from .clusters import Site, SmallCluster
from .dumps import Dump, Subject, mentions, quoted
from .findings import Finding, dump_findings, failure_finding
from .moments import Moment, last_chances, read_rows

USER_CALL = re.compile(r"\b(?!mysql|pg_catalog)\w+\.\w+\(")


def violating_tables(cluster: SmallCluster, tables: list[Subject]) -> set[Subject]:
    """The tables with rows that violate a valid check, which happens after its function was replaced."""
    checks = cluster.rows(
        "SELECT nspname, relname, pg_get_expr(conbin, conrelid), CASE relkind WHEN 'p' THEN '' ELSE 'ONLY' END "
        "FROM pg_constraint JOIN pg_class c ON c.oid = conrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace WHERE contype = 'c' AND convalidated", tables[0].database)
    return {
        table for table in tables for schema, name, condition, only in checks
        if (schema, name) == (table.schema, table.name) and USER_CALL.search(condition or "")
        if cluster.rows(f"SELECT 1 FROM {only} {quoted(table.schema, table.name)} WHERE NOT ({condition}) LIMIT 1", table.database)}


def restore(site: Site, target: SmallCluster, moment: Moment, tables: list[Subject], is_mysql: bool) -> list[Finding]:
    """Drops tables of one database, restores them, and compares them and their descendants."""

    def selected(dump: Dump) -> Dump:
        return {subject: lines for subject, lines in dump.items() if set(moment.lineage(subject)) & set(tables)}

    database, names = tables[0].database, [quoted(table.schema, table.name) for table in tables]
    violators = violating_tables(target, tables)
    target.rows(f"DROP TABLE {', '.join(names)} CASCADE", database)
    site.temporary.replace_with(
        site.backup, "--time", moment.time, "--database", database, *(f"--table={name}" for name in names),
        "--data", target.data, "--to", f"postgresql://abc@127.0.0.1:{target.port}/{quote(database)}",
        *["--accept-changes"] * bool(violators))
    dump = selected(dumps.take(target, is_mysql))
    # Such a table comes back with its check NOT VALID, so only its rows are compared.
    original, restored = (
        {subject: lines for subject, lines in one.items() if not violators & set(moment.lineage(subject))}
        for one in (selected(moment.dump), dump))
    findings = dump_findings("a restore", moment.line, original, restored)
    for table, expected in moment.rows.items():
        if table in dump and (found := read_rows(target, table)) != expected:
            rows = [f"- {row}" for row in expected - found][:2] + [f"+ {row}" for row in found - expected][:2]
            findings.append(Finding("a restore changes rows", moment.line, [f"{table}:", *rows]))
    return findings


def batches(moment: Moment, tables: list[Subject]) -> list[list[Subject]]:
    """Each restore starts a cluster, so the tables of a database share one.

    A table that needs a view is restored alone, because dropping another table could drop that view."""
    views = [f"{subject.schema}.{subject.name}" for subject in moment.dump if subject.kind == "view"]
    alone = {
        table for subject, lines in moment.dump.items() if any(mentions("\n".join(lines), view) for view in views)
        for table in moment.lineage(subject)}
    others = itertools.groupby((table for table in tables if table not in alone), lambda table: table.database)
    return [[table] for table in tables if table in alone] + [list(batch) for _, batch in others]


def due(moments: list[Moment], is_one_by_one: bool) -> dict[int, list[list[Subject]]]:
    """The tables of each restore, by the index of its moment."""
    restores = {}
    for moment, subjects in last_chances(moments, lambda moment, subject: bool(moment.lineage(subject))):
        roots = sorted({table for subject in subjects for table in moment.lineage(subject) if not moment.parents[table]})
        restores[moment.index] = [[table] for table in roots] if is_one_by_one else batches(moment, roots)
    return restores


def check(site: Site, target: SmallCluster, moment: Moment, tables: list[Subject], is_mysql: bool) -> list[Finding]:
    try:
        return restore(site, target, moment, tables, is_mysql)
    except Failure as failure:
        return [failure_finding("a restore fails", moment.line, f"{failure}\n{', '.join(map(str, tables))}")]
