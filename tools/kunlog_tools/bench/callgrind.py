"""Reads a profile of Callgrind, and sorts its instructions by kind of work."""

import re
from collections import Counter
from pathlib import Path

from .common import run

ALLOCATORS = {"malloc", "calloc", "realloc", "posix_memalign", "aligned_alloc"}
# Patterns for a function's library and demangled name. The first match counts.
KINDS = {
    "SQLite": r"^libsqlite",
    "TLS, HTTP/2, libuv": r"^lib(ssl|crypto|nghttp2|uv)",
    "Slowed clock": r"^libfaketime",
    "Copies": r"outlined |value witness for| _*swift_(cvw_|generic_|\w*Enum|arrayInit|arrayAssign|mem)| _*mem(cpy|move)",
    "Allocation": r" (malloc|calloc|realloc|free|_int_|unlink_chunk)| _?swift_(alloc|slowAlloc|slowDealloc|dealloc)",
    "Reference counts": r" _*swift_(nonatomic_)?(retain|release|bridgeObject|weak|unowned|isUniquely|arrayDestroy)|RefCounts<",
    "Tasks": r" swift_(task|job|continuation)|swift::(AsyncTask|runJob)",
    "Type metadata": r" _*swift_(get\w*(Metadata|Witness)|checkMetadata|conformsTo|dynamicCast|instantiate)|"
                     r"(metadata|table) accessor|MetadataCache|ConcurrentReadable",
    "SwiftProtobuf": r"SwiftProtobuf\.",
    "Other": r"",
}


def instructions(path: Path) -> int:
    with open(path, errors="replace") as lines:
        return next(int(line.split()[1]) for line in lines if line.startswith("summary:"))


class Profile:
    def __init__(self, path: Path) -> None:
        # The instructions of each function without those of its callees, by library and name.
        self.own: Counter[str] = Counter()
        self.allocations = 0
        functions: dict[str, str] = {}
        libraries: dict[str, str] = {}
        library = function = callee = ""
        lines = iter(path.read_text(errors="replace").splitlines())
        for line in lines:
            if line and line[0] in "0123456789+-*":
                self.own[function] += int(line.partition(" ")[2] or 0)
                continue
            key, _, text = line.partition("=")
            number, _, name = text.partition(" ")
            if key in ("ob", "cob"):
                libraries.setdefault(number, name.rpartition("/")[2])
                library = libraries[number] if key == "ob" else library
            elif key in ("fn", "cfn"):
                # With callers, a name has the form (7)'(3)'(1), the innermost function first.
                innermost = name.partition("'")[0]
                callee = functions.setdefault(number, functions.get(innermost, innermost))
                function = f"{library} {callee}" if key == "fn" else function
            elif key == "calls":
                self.allocations += int(number) if callee in ALLOCATORS else 0
                # This line has the cost of the call.
                next(lines)

    def by_kind(self) -> Counter[str]:
        kinds: Counter[str] = Counter()
        names = run(["swift", "demangle"], input="".join(f"{name}\n" for name in self.own)).splitlines()
        for name, cost in zip(names, self.own.values(), strict=True):
            kinds[next(kind for kind, pattern in KINDS.items() if re.search(pattern, name))] += cost
        return kinds
