"""Writes the reference's page of what is missing."""

import re
from collections import Counter

from .trials import Entry, Verdict

Results = dict[tuple[str, str], list[Entry]]

HEAD = """\
# What is missing

<!-- Written by tools/check-lists --write. -->

`tools/check-lists` tries each entry of the lists of PostgreSQL 15 and MariaDB 10.11 on both that server and Kunlog. It uses
ordinary and extreme arguments, and for MariaDB also arguments of the wrong type. It compares views only by their column names and
by whether they have rows. MariaDB's spatial functions, which Kunlog lacks, are left out.

- **works**: Kunlog answers, although it may refuse some arguments. A [setting](settings.md) takes effect, or is read-only.
- **harmless**: a setting is accepted and ignored, because it cannot change results.
- **limited**: a setting refuses some values or uses, or a view lacks rows or columns.
- **missing**: Kunlog gives an error. A missing status value is left out of SHOW STATUS.
- **untried**: neither server accepts the tool's arguments, or the tool cannot show a setting's effect.

The tool fails if Kunlog returns another value or a value instead of an error (**differs**), and after an internal error, a crash,
a hang or a wrongly empty view (**fault**).
"""
# This many names with one prefix are shown as `prefix*`, if they are all that have it.
FAMILY_SIZE = 4
LINE_LENGTH = 138


def shares(results: Results) -> str:
    """The counts of each list. A verdict that no entry has gets no column."""
    verdicts = sorted({entry.verdict for entries in results.values() for entry in entries} | {Verdict.WORKS})
    lines = [f"| List | Entries | {' | '.join(one.name.lower() for one in verdicts)} |", "|---|--:|" + "--:|" * len(verdicts)]
    for (server, name), entries in results.items():
        counts = Counter(entry.verdict for entry in entries)
        cells = [str(counts[verdict]) for verdict in verdicts]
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
    parts.append("The gaps in what PostgreSQL 16 to 18 added are [listed by hand](versions.md#what-is-missing).")
    for (server, name), entries in results.items():
        titles = sorted({heading(entry) for entry in entries if entry.verdict is not Verdict.WORKS})
        if titles:
            parts.append(f"## {server}: {name}")
        for title in titles:
            chosen = [entry for entry in entries if heading(entry) == title]
            others = {entry.name for entry in entries if heading(entry) != title}
            labels = dict.fromkeys(f"`{label(entry, chosen, others)}`" for entry in chosen)
            parts.append(paragraph(f"**{title}:**", list(labels)))
    return "\n\n".join(parts) + "\n"
