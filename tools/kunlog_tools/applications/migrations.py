"""Times the migrations that applications run on an empty database, on Kunlog and on PostgreSQL by turns."""

import statistics
import time
from collections.abc import Callable
from pathlib import Path

from . import servers
from .site import Site

ROUNDS = 3
Migration = Callable[[], object]


def synapse(site: Site) -> Migration:
    programs = servers.synapse_server(site, port=0)
    return lambda: site.run(programs / "update_synapse_database", "--database-config", "server.yaml")


def wagtail(site: Site) -> Migration:
    manage = servers.wagtail_project(site)
    site.database()
    return lambda: site.run(*manage, "migrate")


def prefect(site: Site) -> Migration:
    programs = site.install(servers.PREFECT)
    site.database()
    settings = {"PREFECT_API_DATABASE_CONNECTION_URL": site.url("postgresql+asyncpg"), "DO_NOT_TRACK": "1"}
    return lambda: site.run(programs / "prefect", "server", "database", "upgrade", "--yes", **settings)


def seconds(migration: Migration) -> float:
    began = time.monotonic()
    migration()
    return time.monotonic() - began


def compare(scratch: Path, port: int, peer_port: int) -> None:
    """Prints the medians, which include the start of the application."""
    for prepare in synapse, wagtail, prefect:
        name, times = prepare.__name__, {port: list[float](), peer_port: list[float]()}
        for number in range(ROUNDS):
            for server, found in times.items():
                found.append(seconds(prepare(Site(name, scratch / f"{name}-{server}-{number}", server))))
        own, peer = (statistics.median(found) for found in times.values())
        print(f"{name:8} Kunlog {own:5.1f} s, PostgreSQL {peer:5.1f} s, ratio {own / peer:.2f}", flush=True)
