"""The steps of a life, and their text in a script: one step per line."""

import re
import unicodedata
from dataclasses import dataclass
from enum import StrEnum

STRING = r"'(?:[^']|'')*'"
TOKEN = re.compile(rf"""x?{STRING}|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\$\$.*?\$\$|/\*.*?\*/|\d+\.\d+(?:e-?\d+)?|\w+|\s+|.""", re.DOTALL)
# A comment for the reference server, and a part of the statement for Kunlog.
PLACEMENT = re.compile(r"/\*kunlog (.*?) \*/")
# Stands for the name of the life's schema, which also names its publication and its replication slot.
SCHEMA = "this_life"
# Steps that are no SQL. One creates the slot. The other drops it, and answers with the rows that a subscriber has received.
SUBSCRIBE, RECEIVE = "SUBSCRIBE", "RECEIVE"
LINE = re.compile(r"(?:/\* session (\d)(?:, (\w+))? \*/ )?(.*);")


class Sending(StrEnum):
    """How a statement and its values reach the server."""

    LITERALS = "literals"
    PARAMETERS = "parameters"
    # Only for an INSERT whose values are all strings or NULL.
    COPY = "copy"


@dataclass(frozen=True)
class Step:
    """One statement of one session. Its text always has literals, however it is sent."""

    sql: str
    session: int = 1
    sending: Sending = Sending.LITERALS

    @property
    def verb(self) -> str:
        return self.sql.split(" ", 1)[0]

    @property
    def is_write(self) -> bool:
        return self.verb in ("INSERT", "UPDATE", "DELETE", "REPLACE", "MERGE", "WITH")

    @property
    def is_definition(self) -> bool:
        return self.verb in ("CREATE", "ALTER", "DROP", "RENAME", "GRANT")

    def line(self) -> str:
        how = "" if self.sending is Sending.LITERALS else f", {self.sending}"
        return (f"/* session {self.session}{how} */ " if how or self.session != 1 else "") + visible(self.sql) + ";"


def tokens(sql: str) -> list[str]:
    """Joined, they are the text again."""
    return TOKEN.findall(sql)


def visible(text: str) -> str:
    """Writes characters that a terminal would hide or merge as <U+0301>."""

    def is_hidden(character: str) -> bool:
        return (
            not character.isprintable() or unicodedata.category(character) == "Mn"
            or unicodedata.normalize("NFC", character) != character or "\u1100" <= character <= "\u11ff")

    return "".join(f"<U+{ord(character):04X}>" if is_hidden(character) else character for character in text)


def script_text(steps: list[Step]) -> str:
    return "".join(step.line() + "\n" for step in steps)


def parse_script(text: str) -> list[Step]:
    """The reverse of `script_text`. Lines that do not end with a semicolon are left out."""
    steps = []
    for line in text.splitlines():
        if found := LINE.fullmatch(line.strip()):
            sql = re.sub(r"<U\+([0-9A-F]+)>", lambda code: chr(int(code[1], 16)), found[3])
            steps.append(Step(sql, int(found[1] or 1), Sending(found[2] or Sending.LITERALS)))
    return steps
