"""What the processes of a quick start use, as the kernel counts it."""

import os
import re
from collections import defaultdict
from pathlib import Path


def processes(data: str | None) -> dict[str, Path]:
    """Their folders in /proc, by name; none for a cluster whose directory is not known."""
    files = sorted(Path(data, "run").glob("*.pid")) if data else []
    return {file.stem: Path("/proc", file.read_text().split()[0]) for file in files}


def processor_seconds(data: str | None) -> dict[str, float]:
    """Since their start, by name."""
    fields = {name: (folder / "stat").read_text().rsplit(")", 1)[1].split() for name, folder in processes(data).items()}
    return {name: (int(stat[11]) + int(stat[12])) / os.sysconf("SC_CLK_TCK") for name, stat in fields.items()}


def by_role(amounts: dict[str, float]) -> dict[str, float]:
    """Adds up storage-1-2 and its like as storage."""
    sums: dict[str, float] = defaultdict(float)
    for name, amount in amounts.items():
        sums[name.split("-")[0]] += amount
    return sums


def megabytes(data: str, kind: str) -> float:
    """Rss counts shared pages in each process, Pss once."""
    texts = [(folder / "smaps_rollup").read_text() for folder in processes(data).values()]
    return sum(int(size) for text in texts for size in re.findall(rf"^{kind}: +(\d+)", text, re.MULTILINE)) / 1024
