"""Writes the reference's page of what is missing."""

import re
from collections import Counter

from .trials import Entry, Verdict

Results = dict[tuple[str, str], list[Entry]]

HEAD = """\
# What is missing

<!-- Written by tools/check-lists --write. -->

`tools/check-lists` reads the lists of PostgreSQL 15 and MariaDB 10.11, and tries each entry on both that server and Kunlog.
Operators, casts and functions get ordinary and extreme constants; MariaDB's also get constants of the wrong type.
Views are compared by their column names, and by whether they have rows.
MariaDB's lists leave out its spatial functions, which Kunlog lacks.

| Verdict | Meaning |
|---|---|
| works | Kunlog answers, although it may refuse some arguments. A [setting](settings.md) takes effect, or is read-only. |
| harmless | A setting is accepted and ignored, because it cannot change results. |
| limited | A setting refuses some values or uses, or a view lacks rows or columns. |
| missing | Kunlog gives an error. A missing status value is left out of SHOW STATUS. |
| differs | For some argument, Kunlog returns another value, or a value instead of an error. The command fails. |
| fault | An internal error, a crash, a hang, or a view that is wrongly empty. |
| untried | Neither server accepts the command's arguments, or the command has no statement that shows a setting's effect. |
"""
# This many names with one prefix are shown as `prefix*`, if they are all that have it.
FAMILY_SIZE = 4
LINE_LENGTH = 150


def shares(results: Results) -> str:
    lines = [f"| List | Entries | {' | '.join(verdict.name.lower() for verdict in Verdict)} |", "|---|--:|" + "--:|" * len(Verdict)]
    for (server, name), entries in results.items():
        counts = Counter(entry.verdict for entry in entries)
        cells = [str(counts[verdict]) for verdict in Verdict]
        cells[Verdict.WORKS] += f" ({100 * counts[Verdict.WORKS] // len(entries)} %)"
        lines.append(f"| {server}: {name} | {len(entries)} | {' | '.join(cells)} |")
    return "\n".join(lines)


def label(entry: Entry, chosen: list[Entry], others: set[str]) -> str:
    """The shortest name that includes the entry and none of the others."""
    for separator in re.finditer(r"[_.]", entry.name):
        prefix = entry.name[:separator.end()]
        family = {one.name for one in chosen if one.name.startswith(prefix)}
        if len(family) >= FAMILY_SIZE and not any(name.startswith(prefix) for name in others):
            return prefix + "*"
    shows_form = entry.name in others or entry.form and entry.verdict is Verdict.LIMITED
    return f"{entry.name}({entry.form})" if shows_form else entry.name


def heading(entry: Entry) -> str:
    return f"These {entry.detail}" if entry.verdict in (Verdict.HARMLESS, Verdict.LIMITED) else entry.verdict.name.capitalize()


def paragraph(title: str, labels: list[str]) -> str:
    lines = [title]
    for one in labels:
        if len(lines[-1]) + len(one) > LINE_LENGTH:
            lines.append(f"{one},")
        else:
            lines[-1] += f" {one},"
    return "\n".join(lines).removesuffix(",") + "."


def page(results: Results) -> str:
    parts = [HEAD.rstrip(), shares(results), "A name that ends in `_*` or `.*` stands for all names with that beginning."]
    for (server, name), entries in results.items():
        parts.append(f"## {server}: {name}")
        for title in sorted({heading(entry) for entry in entries if entry.verdict is not Verdict.WORKS}):
            chosen = [entry for entry in entries if heading(entry) == title]
            others = {entry.name for entry in entries if heading(entry) != title}
            labels = dict.fromkeys(f"`{label(entry, chosen, others)}`" for entry in chosen)
            parts.append(paragraph(f"**{title}:**", list(labels)))
    return "\n\n".join(parts) + "\n"
