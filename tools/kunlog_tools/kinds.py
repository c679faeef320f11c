"""Prints the Swift enums of the metadata log's events and commands, from their unions in proto/. Run by tools/generate."""

import re
from pathlib import Path

PROTOS = Path(__file__).resolve().parents[2] / "proto/kunlog/metadata/v1"


def enum(message: str, extra: str = "") -> str:
    text = (PROTOS / f"{message.lower()}.proto").read_text()
    union = text.split(f"message {message} {{")[1].split("\n  }")[0]
    names = [field.title().replace("_", "") for field in re.findall(r"^    \w+ (\w+) = \d+;", union, re.MULTILINE)]
    cases = "".join(f'  case {name[0].lower()}{name[1:]} = "{name}"\n' for name in names)
    return (
        f"/// The members of `{message}` in {message.lower()}.proto.\n"
        f"package enum {message}Kind: String, Sendable, Hashable, CaseIterable {{\n{cases}{extra}}}"
    )


if __name__ == "__main__":
    access = '  /// For a setting that controls access.\n  case setAccessSetting = "SetSetting access.*"\n'
    print("// Written by tools/generate. Do not edit.", enum("Event"), enum("Command", access), sep="\n\n")
