"""Reads the test files of Debian's mariadb-test-data, and says which of them are plain SQL."""

import re
from collections.abc import Iterator
from pathlib import Path

FOLDER = Path("/usr/share/mysql/mysql-test/main")
MINIMUM_QUERIES = 10
QUERY = re.compile(r"[\s(]*(select|with|values|execute)\b", re.I)
# Directives that only shape the recorded output, or say on which builds the file runs.
HARMLESS = re.compile(
    r"(echo|error|sorted_result|replace_(result|column|regex)|(en|dis)able_(?!parsing)\w+|(vertical|horizontal)_results"
    r"|source\s+include/(have_innodb|have_partition|have_utf8\w*|not?_\w+|default_\w+)\.inc)\b", re.I)
# The other directives that are also written without dashes.
DIRECTIVE = re.compile(
    r"(let|eval\w*|if|while|inc|dec|source|connect\w*|disconnect|send\w*|reap|exec|system|perl|\w+_files?|\w*sleep|skip|die|exit"
    r"|change_user|\w+_parsing)\b", re.I)
PART = re.compile(r"""'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|`[^`]*`|(?:#|-- )[^\n]*|.""", re.S)


def commands(text: str) -> Iterator[tuple[int, str | None]]:
    """Each statement with its line, and None for each directive that is not harmless."""
    place, delimiter = 0, ";"
    while first := re.compile(r"\S.*").search(text, place):
        start, place = first.span()
        if first[0].startswith("#"):
            continue
        has_dashes = first[0].startswith("--")
        if has_dashes:
            command = first[0][2:].strip()
        else:
            end = next((part.start() for part in PART.finditer(text, start) if text.startswith(delimiter, part.start())), len(text))
            command, place = text[start:end].strip().removeprefix("query_vertical"), end + len(delimiter)
        if command.lower().startswith("delimiter"):
            delimiter = command[len("delimiter"):].strip() or ";"
        elif command and not HARMLESS.match(command):
            yield text.count("\n", 0, start) + 1, None if has_dashes or DIRECTIVE.match(command) else command


def statements(name: str) -> list[tuple[int, str]]:
    """Empty unless the file is plain SQL."""
    if any((FOLDER / (name + suffix)).exists() for suffix in (".opt", "-master.opt", ".cnf", ".combinations")):
        return []
    try:
        text = (FOLDER / f"{name}.test").read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return []
    found = []
    for line, sql in commands(text):
        if sql is None:
            return []
        found.append((line, sql))
    return found if sum(bool(QUERY.match(sql)) for _, sql in found) >= MINIMUM_QUERIES else []


def plain_files() -> list[str]:
    return sorted(path.stem for path in FOLDER.glob("*.test") if statements(path.stem))
