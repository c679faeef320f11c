"""tools/bench console: the console, `log blame` and `kunlog.history` with a large catalog and a long log."""

import argparse
import json
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.cluster import quick_start

from . import catalog
from .common import Failure, progress, run
from .sharded import Kunlog
from .usage import processes

WATCHED_SECONDS = 30


def add_arguments(commands) -> None:
    console = commands.add_parser("console", help="the console with a large catalog and a long log")
    console.add_argument("--tables", type=int, default=10_000, help="(10,000)")
    console.add_argument("--records", type=int, default=1_000_000, help="(1,000,000)")
    console.add_argument("--rest", action="store_true", help="only the processor time of a new cluster without work")
    console.add_argument("--scratch", default="/var/tmp", help="where the cluster lives (/var/tmp)")
    console.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.tables, arguments.records) < 100:
        parser.error("--tables and --records must be at least 100")


def add_notes(program: str, data: str, count: int) -> None:
    processes = json.loads(Path(data, "cluster.json").read_text())["processes"]
    access = [
        "--endpoints",
        ",".join(f"{one['host']}:{one['port']}" for one in processes if one["role"] == "meta"),
        "--certificate",
        f"{data}/certificates/operator.pem",
        "--key",
        f"{data}/certificates/operator.key",
        "--authority",
        f"{data}/certificates/ca.pem",
    ]
    load = [program, "bench", "meta", "load", "--stream", "--operation", "append", "--outstanding", "1000", *access]
    # An election ends a load early; the next one finds the new leader.
    while count > 0:
        report = json.loads(run([*load, "--total", str(count)], timeout=3600))
        if report["completed"] == 0:
            raise Failure(f"no note was appended: {report.get('failure')}")
        count -= report["completed"]


def timed(name: str, rounds: int, work: Callable[[int], object]) -> None:
    times = []
    for number in range(rounds):
        began = time.monotonic()
        work(number)
        times.append((time.monotonic() - began) * 1000)
    print(f"{name}: median {statistics.median(times):.0f} ms, first {times[0]:.0f}, slowest {max(times):.0f}", flush=True)


def cores(data: str) -> float:
    """Of the supervisor, which serves the console, and of all nodes with their loops."""

    def nanoseconds(process: Path) -> int:
        tasks = list(process.glob("task/*"))
        children = [Path("/proc", pid) for task in tasks for pid in (task / "children").read_text().split()]
        return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks) + sum(map(nanoseconds, children))

    supervisor = processes(data)["supervisor"]
    before = nanoseconds(supervisor)
    time.sleep(WATCHED_SECONDS)
    return (nanoseconds(supervisor) - before) / 1e9 / WATCHED_SECONDS


def rest(data: str) -> None:
    from playwright.sync_api import sync_playwright

    address, token = (Path(data, name).read_text() for name in ("run/console", "console.token"))
    time.sleep(10)
    print(f"without a browser: {cores(data):.2%} of a core", flush=True)
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path="/usr/bin/chromium").new_page()
        page.goto(f"{address}#token={token}")
        for name in "Cluster", "Work":
            page.get_by_role("link", name=name, exact=True).click()
            time.sleep(3)
            print(f"with the {name} page open: {cores(data):.2%} of a core", flush=True)


def in_browser(*arguments: str) -> None:
    python = run([str(Path(ROOT, "tools/python-environment"))], timeout=600).strip()
    subprocess.run([python, "-B", "-m", __name__, *arguments], cwd=Path(ROOT, "tools"), check=True)


def browse(data: str, tables: list[str]) -> None:
    """Each time ends when the page shows its data."""
    from playwright.sync_api import sync_playwright

    address, token = (Path(data, name).read_text() for name in ("run/console", "console.token"))
    chance = random.Random(1)
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path="/usr/bin/chromium").new_page()

        def show(place: str, text: str) -> None:
            page.goto(address + place)
            page.wait_for_function("text => document.querySelector('main').textContent.includes(text)", arg=text)

        def slide(_: int) -> None:
            slider, before = page.get_by_role("slider"), page.locator("h1").inner_text()
            slider.fill(str(chance.randrange(1, int(slider.get_attribute("max") or 2))))
            page.wait_for_function("before => document.querySelector('h1').textContent != before", arg=before)

        page.set_content("<p>The browser has started.")
        timed("first page", 1, lambda _: show(f"#token={token}", "Shard 2"))
        timed("then, until the slider has the whole log", 1, lambda _: page.get_by_text("changes so far").wait_for(timeout=600_000))
        timed("step of the slider", 30, slide)
        timed("object with its history", 10, lambda number: show(f"#/object?id={tables[number]}", f"({tables[number]})"))
        timed("list of tables", 1, lambda _: show("#/objects", "public.catalog_"))
        for place, text in ("cluster", "Shard 2"), ("work", "by total time"):
            # The manager verifies replicas from time to time. So each figure is the lowest of three.
            rounds = []
            for _ in range(3):
                page.goto("about:blank")
                idle = cores(data)
                show(f"#/{place}", text)
                time.sleep(3)
                rounds.append((idle, cores(data)))
            idle, busy = map(min, zip(*rounds, strict=True))
            print(f"open at '{place}', the nodes use {busy - idle:.1%} of a core more than {idle:.1%}", flush=True)


def benchmark(arguments: argparse.Namespace) -> None:
    scratch = tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch)
    with scratch as name, quick_start(arguments.kunlog, name) as cluster:
        program, data = cluster.program, cluster.data
        if arguments.rest:
            in_browser(data)
            return
        kunlog = Kunlog(cluster)
        progress("notes …")
        add_notes(program, data, arguments.records // 2)
        catalog.create(kunlog, cluster.port, arguments.tables, 8)
        progress("more notes …")
        add_notes(program, data, arguments.records // 2)
        time.sleep(10)
        step = arguments.tables // 10
        timed("log blame", 10, lambda number: cluster.run("log", "blame", "table", f"catalog_{number * step}"))
        for condition in "object = 'public.catalog_7'", "record between 1000 and 1100", "time > now() - interval '5 s'":
            query = f"SELECT count(payload) FROM kunlog.history WHERE {condition}"
            timed(f"kunlog.history where {condition}", 5, lambda _, query=query: kunlog.query(query))  # type: ignore[misc]
        tables = [kunlog.query(f"SELECT 'catalog_{number * step + 1}'::regclass::oid") for number in range(10)]
        in_browser(data, *tables)


if __name__ == "__main__":
    if sys.argv[2:]:
        browse(sys.argv[1], sys.argv[2:])
    else:
        rest(sys.argv[1])
