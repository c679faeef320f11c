"""Splits SQL files into statements where psql would, and puts values in the place of psql's variables."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

# What may hold a semicolon or look like the begin of something else. The order of the alternatives counts.
TOKEN = re.compile(
    r"""(?P<comment>--[^\n]*)
    |(?P<block>/\*)
    |(?P<string>(?<![\w$])[eE]'(?:[^'\\]|\\.|'')*'|'(?:[^']|'')*')
    |(?P<name>"(?:[^"]|"")*")
    |(?P<dollar>(?<![\w$])\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$)
    |(?P<word>[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*)
    |(?P<variable>(?<!:):(?:'\w+'|"\w+"|[A-Za-z_]\w*))
    |(?P<joint>\\;)
    |(?P<meta>\\[^\n]*)
    |(?P<open>[(\[])|(?P<close>[)\]])|(?P<end>;)
    |(?P<blank>\s+)
    |(?P<other>\d[\w.]*|.)""",
    re.VERBOSE | re.DOTALL)
COPY_IN = re.compile(r"\s*copy\b.*\bfrom\s+stdin\b", re.IGNORECASE | re.DOTALL)
ROUTINE = re.compile(r"\s*create\s+(or\s+replace\s+)?(function|procedure)\b", re.IGNORECASE)


@dataclass(frozen=True)
class Token:
    kind: str
    begin: int
    end: int
    text: str


@dataclass(frozen=True)
class Statement:
    """One statement, or a command of psql's (which begins with a backslash)."""
    line: int
    text: str
    # The lines between COPY … FROM STDIN and its \.
    copy_data: str | None = None
    # A command such as \gset that ended the statement in the place of a semicolon.
    ending: str = ""


def next_token(text: str, position: int) -> Token:
    """The token at a position. Comments within comments and dollar quotes are whole."""
    found = TOKEN.match(text, position)
    assert found is not None and found.lastgroup, "the last alternative matches anything"
    end = found.end()
    if found.lastgroup == "block":
        depth = 1
        while depth and end < len(text):
            mark = text[end:end + 2]
            depth += (mark == "/*") - (mark == "*/")
            end += 2 if mark in ("/*", "*/") else 1
    elif found.lastgroup == "dollar":
        close = text.find(found.group(), end)
        end = len(text) if close < 0 else close + len(found.group())
    return Token(found.lastgroup, position, end, text[position:end])


def copy_lines(text: str, position: int) -> tuple[str, int]:
    """The data that follow a COPY … FROM STDIN, and where they end."""
    begin = text.find("\n", position) + 1
    end = re.compile(r"^\\\.[ \t]*$", re.MULTILINE).search(text, begin)
    return (text[begin:end.start()], end.end()) if begin and end else ("", position)


def split(text: str) -> Iterator[Statement]:
    """The statements of a file. Semicolons in parentheses and in the bodies of SQL routines do not end one."""
    position, start, depth, blocks = 0, -1, 0, 0

    def statement(end: int, data: str | None = None, ending: str = "") -> Statement:
        # psql's \; puts several statements into one message.
        return Statement(text.count("\n", 0, start) + 1, text[start:end].strip().replace("\\;", ";"), data, ending)

    while position < len(text):
        token = next_token(text, position)
        position = token.end
        if token.kind in ("comment", "block", "blank"):
            continue
        if token.kind == "meta":
            if start >= 0 and token.text.startswith("\\g"):
                yield statement(token.begin, ending=token.text.strip())
                start, depth = -1, 0
            elif start < 0:
                yield Statement(text.count("\n", 0, token.begin) + 1, token.text.strip())
        elif token.kind == "end" and depth <= 0 and blocks == 0:
            if start >= 0:
                data = None
                if COPY_IN.match(text[start:token.begin]):
                    data, position = copy_lines(text, position)
                yield statement(token.begin, data)
            start, depth = -1, 0
        else:
            start = token.begin if start < 0 else start
            depth += (token.kind == "open") - (token.kind == "close")
            word = token.text.lower() if token.kind == "word" else ""
            if word in ("begin", "case", "end") and ROUTINE.match(text, start):
                # BEGIN ATOMIC … END, and the CASE … END within.
                blocks = max(0, blocks - 1) if word == "end" else blocks + (word == "begin" or blocks > 0)
    if start >= 0:
        yield statement(len(text))


class Script:
    """A file with psql's variables and conditions: as much of them as PostgreSQL's own tests use."""

    def __init__(self, text: str, environment: dict[str, str]) -> None:
        self.text, self.environment = text, environment
        self.variables: dict[str, str] = {}

    def statements(self) -> Iterator[Statement]:
        """Those that run, with the values that variables have by then."""
        conditions: list[bool] = []
        for statement in split(self.text):
            command, *words = statement.text.split() if statement.text.startswith("\\") else [""]
            if command == "\\if":
                conditions.append(self.expand(words[0]).lower() in ("t", "true", "on", "1", "yes"))
            elif command == "\\else" and conditions:
                conditions[-1] = not conditions[-1]
            elif command == "\\endif" and conditions:
                conditions.pop()
            elif not all(conditions):
                continue
            elif command in ("\\q", "\\quit"):
                return
            elif command == "\\getenv":
                self.variables[words[0]] = self.environment.get(words[1], "")
            elif command == "\\set" and words:
                self.variables[words[0]] = "".join(self.expand(word).strip("'") for word in words[1:])
            elif not command:
                yield replace(statement, text=self.expand(statement.text))

    def expand(self, text: str) -> str:
        """Variables outside of strings and comments; those without a value stay."""
        parts, position = [], 0
        while position < len(text):
            token = next_token(text, position)
            position = token.end
            mark = token.text[1:2]
            value = self.variables.get(token.text[1:].strip("'\"")) if token.kind == "variable" else None
            if value is None:
                parts.append(token.text)
            elif mark in "'\"":
                parts.append(mark + value.replace(mark, 2 * mark) + mark)
            else:
                parts.append(value)
        return "".join(parts)
