"""Finds the three patterns that Swift 6.3.1 compiles wrongly. Each can end a process; tools/lint keeps them out.

- An async function overruns its frame if a SIMD value of more than 16 bytes lives across an `await`
  (swiftlang/swift#91639). Any type can come to live there, so the sources use no SIMD type at all.
- If the right side of `??`, `&&` or `||` makes an enum case with several values, the compiler assumes that this side does
  not throw (like swiftlang/swift#91937). Closures in braces are not affected.
- Without the optimizer, a caller can copy a large struct from a `_read` accessor's frame after that frame is freed, as in
  `return (scope.program, text())`. Sizes do not show in the source, so `_read` may only yield values that cannot be copied.
"""
import re
from collections.abc import Iterator

SIMD = re.compile(r"\bSIMD\d+\b")
READ_ACCESSOR = re.compile(r"\b_read\s*\{\s*(?:yield (\S+)\s*\})?")
# Values that cannot be copied, and therefore have no `get`.
ALLOWED_YIELDS = {"core.raft", "nodes[id]!.core"}
LAZY_OPERATOR = re.compile(r"(?<=\s)(\?\?|&&|\|\|)(?=\s)")
# The formatter breaks a line before an operator or a member.
CONTINUATION = re.compile(r"\n\s*(\.\w|[-+*/%<>=!&|?:^~]+\s|(as|is)\b)")
TRY = re.compile(r"\btry\b(?![?!])")
PLAIN_TEXT = re.compile(r'[^"\\]*')
# A call of an enum case or of a static function: `.name(` or `Type.name(`.
STATIC_CALL = re.compile(r"(?:(?<![\w)\]?!])|\b[A-Z]\w*)\.(\w+)\(")
OPENING, CLOSING = "([{", ")]}"


def code_only(text: str) -> str:
    """The text without comments and the contents of string literals. Lines and interpolated expressions stay."""
    out: list[str] = []
    # What is open: the end of a string literal, or "(" in an interpolation.
    stack: list[str] = []
    token = re.compile(r'//[^\n]*|/\*.*?\*/|#*"""|#*"|[()]|[^"#/()]+|.', re.S)
    outer_token = re.compile(r'//[^\n]*|/\*.*?\*/|#*"""|#*"|[^"#/]+|.', re.S)
    place = 0
    while place < len(text):
        if stack and stack[-1] != "(":
            escape = "\\" + "#" * stack[-1].count("#")
            if text.startswith(stack[-1], place):
                piece, shown = stack.pop(), "]"
            elif text.startswith(escape + "(", place):
                piece, shown = escape + "(", "("
                stack.append("(")
            else:
                plain = PLAIN_TEXT.match(text, place + (len(escape) + 1 if text.startswith(escape, place) else 1))
                piece, shown = text[place:plain.end() if plain else len(text)], ""
        else:
            found = (token if stack else outer_token).match(text, place)
            assert found
            piece = shown = found.group()
            if piece.startswith(("//", "/*")):
                shown = ""
            elif piece.endswith('"'):
                stack.append(piece.lstrip("#") + "#" * piece.count("#"))
                shown = "["
            elif stack and piece == "(":
                stack.append("(")
            elif stack and piece == ")":
                stack.pop()
        out.append(piece if shown == piece else shown + "\n" * piece.count("\n"))
        place += len(piece)
    return "".join(out)


def top_level(code: str, start: int) -> Iterator[int]:
    """The places from `start` on that are in no further bracket, and the bracket that closes around them."""
    depth = 0
    for place in range(start, len(code)):
        if depth == 0:
            yield place
        depth += (code[place] in OPENING) - (code[place] in CLOSING)
        if depth < 0:
            return


def declared_cases(code: str) -> Iterator[tuple[str, bool]]:
    """The enum cases with associated values: the name of each, and whether it has several."""
    for declaration in re.finditer(r"\bcase\s+(?!let\b|var\b)(?=`?\w+`?[(,])", code):
        start = declaration.end()
        for place in top_level(code, start):
            if code[place] in ":;" + CLOSING or code[place] == "\n" and code[place - 1] != ",":
                break
            if code[place] == ",":
                start = place + 1
            elif code[place] == "(":
                yield code[start:place].strip(" \n`"), any(code[inner] == "," for inner in top_level(code, place + 1))


def right_side(code: str, start: int) -> str:
    """What follows an operator up to the end of its expression, without the bodies of closures."""
    end = len(code)
    for place in top_level(code, start):
        is_end_of_line = code[place] == "\n" and not CONTINUATION.match(code, place)
        if is_end_of_line or code[place] in ",;" + CLOSING or code[place - 1:place + 2] == " ? ":
            end = place
            break
    side, count = code[start:end], 1
    while count:
        side, count = re.subn(r"\{[^{}]*\}", "", side)
    return side


def is_under_try(code: str, operator: int) -> bool:
    """Whether a `try` stands left of the operator, in its expression or in one around it."""
    depth, left = 0, []
    for place in range(operator - 1, -1, -1):
        character = code[place]
        if depth == 0 and character in "{;":
            break
        if depth == 0 and character == "\n":
            if not CONTINUATION.match(code, place) and not code.endswith((",", "(", "[", "try"), 0, place):
                break
        depth = max(0, depth + (character in CLOSING) - (character in OPENING))
        left.append(character if depth == 0 else " ")
    return bool(TRY.search("".join(reversed(left))))


def problems(files: dict[str, str]) -> list[str]:
    """The findings in Swift files, which are given as path and text. Enum cases are known by name, across all of them."""
    codes = {path: code_only(text) for path, text in files.items()}
    declared = {case for code in codes.values() for case in declared_cases(code)}
    cases, with_several = {name for name, _ in declared}, {name for name, has_several in declared if has_several}
    found = []
    for path, code in codes.items():
        for simd in SIMD.finditer(code):
            line = code.count("\n", 0, simd.start()) + 1
            found.append(f"{path}:{line}: Swift 6.3.1 can overrun an async frame that holds a SIMD value; use integers")
        for accessor in READ_ACCESSOR.finditer(code):
            if accessor.group(1) not in ALLOWED_YIELDS:
                line = code.count("\n", 0, accessor.start()) + 1
                found.append(f"{path}:{line}: Swift 6.3.1 can use a large value from _read after freeing it; use get")
        for operator in LAZY_OPERATOR.finditer(code):
            side = right_side(code, operator.end())
            called = [name for name in STATIC_CALL.findall(side) if name in cases]
            made = [name for name in called if name in with_several]
            if not made or not (TRY.search(side) or is_under_try(code, operator.start())):
                continue
            # A side that calls nothing but enum cases cannot throw.
            if TRY.search(side) or len(re.findall(r"[\w>][(\[]", side)) > len(called):
                line = code.count("\n", 0, operator.start()) + 1
                found.append(
                    f"{path}:{line}: Swift 6.3.1 loses an error thrown right of {operator.group()} if that side also makes "
                    f".{made[0]}(…), a case with several values; use if or guard")
    return found
