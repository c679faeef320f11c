"""Finds refusals of the parsers that no test reaches. Error paths are where a fault of the compiler stays unseen.

A refusal is a `throw`. Its case is a line `function | text | part of the message` in the parser's RefusalTests.swift.
A refusal that no text can reach says so in the line above it: `// Unreachable: why`.
"""
import re

FUNCTION = re.compile(r"^  (?:[\w@]+ )*func (\w+)")
THROW = re.compile(r"\bthrow (?!error\b)(.*)")
LITERAL = re.compile(r'"((?:\\\((?:[^()]|\([^()]*\))*\)|\\.|[^"\\])*)"')
INTERPOLATION = re.compile(r"\\\((?:[^()]|\([^()]*\))*\)")


def fixed_words(statement: str) -> str:
    """The longest fixed part of the message that a throw statement makes; empty if it has none of its own."""
    found = LITERAL.search(re.sub(r'(rawValue: |dropFirst\()"\w+"', "", statement))
    pieces = INTERPOLATION.split(found.group(1)) if found else [""]
    return max(pieces, key=len).replace('\\"', '"').strip()


def problems(sources: dict[str, str], tests: str, tests_path: str) -> list[str]:
    """The refusals without a case. `sources` has the path and text of each file of one parser."""
    cases = [(found[1], found[2]) for found in re.finditer(r"^ *(\w+) \| .* \| (.*)$", tests, re.M)]
    refusals = []
    for path, text in sorted(sources.items()):
        lines, function = text.split("\n"), ""
        for number, line in enumerate(lines):
            function = found[1] if (found := FUNCTION.match(line)) else function
            throw = THROW.search(line.split("//")[0])
            if not throw or "// Unreachable:" in lines[number - 1]:
                continue
            statement = throw[1] + " ".join(lines[number + 1:number + 3]) * throw[1].endswith("(")
            if ".internalError" not in statement:
                refusals.append((fixed_words(statement), function, f"{path}:{number + 1}"))
    found_problems = []
    # Each case counts once, and those with the longest messages choose first.
    for words, function, place in sorted(refusals, key=lambda refusal: -len(refusal[0])):
        case = next((case for case in cases if case[0] == function and words in case[1]), None)
        if case:
            cases.remove(case)
        else:
            found_problems.append(f"{place}: this refusal needs a line in {tests_path}: {function} | a text | {words or 'message'}")
    return found_problems
