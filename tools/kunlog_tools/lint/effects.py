"""Finds searches for words in the text of routines. `RoutineEffects` tells what a body does, from its syntax tree."""
import re

SEARCH = re.compile(r"""SQLWords\.all\(|\bbody(?:\.lowercased\(\))?\.(?:contains\("\w|split\()|\bsql\.contains\("\w+\(""")
# These find the users of older functions, where a false hit costs nothing. The metadata has no parser.
MAY_SEARCH = {"FormerFunctionUsers.swift", "LetterRules.swift"}


def problems(files: dict[str, str]) -> list[str]:
    """The findings in Swift sources, which are given as path and text."""
    return [
        f"{path}:{number}: ask RoutineEffects what a routine does; its strings and comments can hold any word"
        for path, text in sorted(files.items()) if path.split("/")[-1] not in MAY_SEARCH
        for number, line in enumerate(text.splitlines(), 1) if SEARCH.search(line)]


# For `tools/lint --prove`: files, and whether they break the rule.
SAMPLES: list[tuple[dict[str, str], bool]] = [
    ({"Sample.swift": 'if function.body.lowercased().contains("current_setting") {}'}, True),
    ({"Sample.swift": 'for statement in function.body.split(separator: ";") {}'}, True),
    ({"Sample.swift": 'if fragment.sql.contains("_timestamp(") {}'}, True),
    ({"Sample.swift": "let words = SQLWords.all(in: function.body)"}, True),
    ({"Sample.swift": 'if graph.effects(of: function).calls("current_setting") {}'}, False),
]
