"""Finds feature levels that no release has. All features since the last release share one level, the next number.

After a release, add its level to `RELEASED` here and to `FeatureLevel.released`.
"""
import re

RELEASED = (1, 2, 3, 7, 17, 29)
UNRELEASED = RELEASED[-1] + 1
# 0 stands for "none": an empty image, or a function that every node has.
ALLOWED = {0, *RELEASED, UNRELEASED}
DEFINITIONS = "FeatureLevel.swift"

CONSTANT = re.compile(r"\bstatic (?:let|var) \w+(?:: UInt32)? *[={] *(\d+)")
LIST = re.compile(r"\breleased: \[UInt32\] = \[([\d, ]*)\]")
# Comparisons, assignments and arguments; an event's header; a refusal; a comment or a message.
USE = re.compile(
    r"(?:[fF]eatureLevel(?:: UInt32)? *(?:[<>=!]=|[<>=:])|[fF]eatureLevel(?:Raised)?\(|textSearchLevel: UInt32 ="
    r"|EventHeader\([^()]*since:|(?:requireLevel|decision\.require)\(|[Ff]eature level)\s*(\d+)\b")
ARITHMETIC = re.compile(r"\bFeatureLevel\.(?!current\b)\w+ *[-+] *\d")


def problems(files: dict[str, str]) -> list[str]:
    """The findings in Swift files, which are given as path and text."""
    found = []
    for path, text in sorted(files.items()):
        is_definitions = path.split("/")[-1] == DEFINITIONS
        findings = [
            (number.start(), f"no release has feature level {number[1]}; a new feature gets level {UNRELEASED}")
            for pattern in ((USE, CONSTANT) if is_definitions else (USE,))
            for number in pattern.finditer(text) if int(number[1]) not in ALLOWED]
        findings += [(sum_.start(), "do not compute a feature level; name it") for sum_ in ARITHMETIC.finditer(text)]
        listed = LIST.search(text) if is_definitions else None
        if listed and tuple(int(level) for level in re.findall(r"\d+", listed[1])) != RELEASED:
            findings.append((listed.start(), "this list differs from RELEASED in tools/kunlog_tools/lint/levels.py"))
        for start, finding in sorted(findings):
            line = text.count("\n", 0, start) + 1
            found.append(f"{path}:{line}: {finding}")
    return found


# For `tools/lint --prove`: files, and whether they break the rule.
SAMPLES: list[tuple[dict[str, str], bool]] = [
    ({DEFINITIONS: "package static let epochs: UInt32 = 29"}, False),
    ({DEFINITIONS: f"package static let next: UInt32 = {UNRELEASED}"}, False),
    ({DEFINITIONS: f"package static let later: UInt32 = {UNRELEASED + 1}"}, True),
    ({DEFINITIONS: "package static let epochs: UInt32 = 18"}, True),
    ({DEFINITIONS: "package static let released: [UInt32] = [1, 2, 3, 7, 17, 20, 29]"}, True),
    ({"Sample.swift": "static let limit: UInt32 = 18"}, False),
    ({"Sample.swift": "if image.featureLevel >= 17 {}"}, False),
    ({"Sample.swift": "if image.featureLevel >= 24 {}"}, True),
    ({"Sample.swift": "EventHeader(.noteRecorded, since: 12)"}, True),
    ({"Sample.swift": 'try session.requireLevel(25, for: "this")'}, True),
    ({"Sample.swift": "let former = FeatureLevel.epochs - 1"}, True),
    ({"Sample.swift": "/// Since feature level 21."}, True),
]
