"""Finds private retry loops and lists of SQLSTATE codes. `TransactionControl.attempt` and `ErrorClass` replace them."""
import re

CODES = re.compile(r"sqlState\.rawValue(?:\.hasPrefix| [=!]= )|contains\([\w.]*sqlState\.rawValue")
ROLLBACK = re.compile(r"\.rollBack\(\w+, to:")
# A routine's savepoints.
MAY_ROLL_BACK = {"RoutineRequests.swift"}


def problems(files: dict[str, str]) -> list[str]:
    """The findings in Swift sources, which are given as path and text."""
    found = []
    for path, text in sorted(files.items()):
        for number, line in enumerate(text.splitlines(), 1):
            if CODES.search(line):
                found.append(f"{path}:{number}: compare with a named SQLState or with an ErrorClass, not with the text of a code")
            if ROLLBACK.search(line) and path.split("/")[-1] not in MAY_ROLL_BACK:
                found.append(f"{path}:{number}: undo a part of a statement with TransactionControl.attempt")
    return found


# For `tools/lint --prove`: files, and whether they break the rule.
SAMPLES: list[tuple[dict[str, str], bool]] = [
    ({"Sample.swift": 'if error.sqlState.rawValue.hasPrefix("22") {}'}, True),
    ({"Sample.swift": 'if ["23505", "23P01"].contains(error.sqlState.rawValue) {}'}, True),
    ({"Sample.swift": "if error.errorClass == .data {}"}, False),
    ({"Sample.swift": "try await transactions.rollBack(transaction, to: savepoint)"}, True),
    ({"RoutineRequests.swift": "try await transactions.rollBack(transaction, to: savepoint)"}, False),
]
