"""Findings, and their report."""

import re
from dataclasses import dataclass

from kunlog_tools.lives.steps import visible

from .dumps import Dump, difference, differing

LINES_SHOWN = 6
CHARACTERS_SHOWN = 200
PLACES_SHOWN = 6


@dataclass(frozen=True)
class Finding:
    # Without names and values, so that findings with one cause often have the same.
    summary: str
    line: int
    details: list[str]


def keywords(text: str) -> str:
    """The first keywords of a line of a dump."""
    return " ".join(re.findall(r"\b[A-Z]{2,}\b", re.sub(r"'.*?'|\".*?\"|`.*?`", "", text))[:5])


def failure_finding(what: str, line: int, failure: object) -> Finding:
    lines = [text for text in str(failure).split("\n") if text.strip()] or [""]
    lines = lines[next((place for place, text in enumerate(lines) if re.search(r"\berror\b", text, re.IGNORECASE)), 0):]
    reason = re.sub(r"""".*?"|'.*?'|`.*?`|\S*[\w"][./_]\w\S*|\d+""", "…", lines[0].rpartition("ERROR:")[2].strip())
    return Finding(f"{what}: {reason[:120]}", line, lines)


def dump_findings(what: str, line: int, expected: Dump, found: Dump) -> list[Finding]:
    findings = []
    for subject in differing(expected, found):
        lines = difference(expected, found, subject)
        verb = "omits" if subject not in found else "adds" if subject not in expected else "changes"
        findings.append(Finding(f"{what} {verb}: {subject.kind} {keywords(lines[0])}".strip(), line, [f"{subject}:", *lines]))
    return findings


class Report:
    """Prints the first finding of each kind at once, and the places of all at the end."""

    def __init__(self, command: str, is_verbose: bool) -> None:
        self.command, self.is_verbose = command, is_verbose
        self.places: dict[str, list[str]] = {}

    def add(self, source: str, properties: str, finding: Finding) -> None:
        places, place = self.places.setdefault(finding.summary, []), f"{source}:{finding.line}"
        if self.is_verbose or not places:
            print(f"WRONG {place}: {finding.summary}")
            for line in finding.details if self.is_verbose else [line[:CHARACTERS_SHOWN] for line in finding.details[:LINES_SHOWN]]:
                print(f"    {visible(line)}")
            print(f"    Repeat it: {self.command} --properties {properties} {source}", flush=True)
        if place not in places:
            places.append(place)

    def print_places(self) -> None:
        for summary, places in sorted(self.places.items()):
            print(f"{len(places):4} × {summary}\n       {' '.join(places[:PLACES_SHOWN])}{' …' * (len(places) > PLACES_SHOWN)}")
