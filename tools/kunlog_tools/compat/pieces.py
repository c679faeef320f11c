"""Generated SQL as a tree, so that a statement that shows a difference can be made as small as that allows."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field


@dataclass(eq=False)
class Piece:
    """A part of a statement. Where `type` is named, it is an expression, which any other one of its type can replace."""
    parts: list[Piece | str]
    type: str = ""
    # Texts that may stand here instead, the simplest first.
    simpler: list[str] = field(default_factory=list)

    def text(self) -> str:
        return "".join(part if isinstance(part, str) else part.text() for part in self.parts)

    def walk(self) -> Iterator[Piece]:
        """This piece, then those below, as they are by then."""
        yield self
        for part in self.parts:
            if isinstance(part, Piece):
                yield from part.walk()

    def replacements(self) -> Iterator[list[Piece | str]]:
        """Simpler parts for this piece."""
        for text in self.simpler:
            yield [text]
        if self.type:
            for below in self.walk():
                if below is not self and below.type == self.type:
                    yield [below]


def optional(*parts: Piece | str) -> Piece:
    """What can be left out."""
    return Piece(list(parts), simpler=[""])


def reduce(statement: Piece, fails: Callable[[str], bool], attempts: int = 300) -> None:
    """Makes a statement smaller while `fails` holds for its text."""
    smaller = True
    while smaller and attempts > 0:
        smaller = False
        for piece in statement.walk():
            before = piece.text()
            for parts in piece.replacements():
                kept, piece.parts = piece.parts, parts
                if len(piece.text()) < len(before) and attempts > 0:
                    attempts -= 1
                    if fails(statement.text()):
                        smaller = True
                        break
                piece.parts = kept
