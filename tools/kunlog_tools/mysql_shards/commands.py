"""The operator's commands on a MySQL shard that has rows."""

import time

from kunlog_tools.bench.common import Failure, wait_until
from kunlog_tools.streams.site import expect, expect_failure, expect_words

from .sessions import Rows, SQLFailure
from .site import PATIENCE_SECONDS, Site, report


def check(site: Site) -> None:
    site.sql("CREATE TABLE kept (id int PRIMARY KEY) WITH (shard = 3)")
    steps = (switchover, missed_elections, fullsync, refusals, rolling_restart, stop_and_start, drain)
    for number, step in enumerate(steps, 1):
        step(site)
        site.await_health()
        site.sql(f"INSERT INTO kept VALUES ({number})")
        expect(f"rows after {step.__name__}", site.sql("SELECT id FROM kept ORDER BY id"), [(n + 1,) for n in range(number)])
    site.sql("DROP TABLE kept")


def switchover(site: Site) -> None:
    former, *_, successor = site.servers(3)
    term = site.shard(3)["term"]
    with site.postgres() as session:
        session.run("BEGIN")
        session.run("INSERT INTO kept VALUES (100)")
        expect_failure("transactions stay open", lambda: site.run("shard", "transfer", "3"))
        expect("the term after a refusal", site.shard(3)["term"], term)
        began = time.monotonic()
        said = site.run("shard", "transfer", "3", "--to", successor.wrapper, "--force")
        report(f"a switchover took {time.monotonic() - began:.1f} s")
        expect_words(said, f"({successor.wrapper}) is the primary of shard 3 in term {term + 1}")
        expect_failure("40001", lambda: session.run("COMMIT"))
    site.await_health()
    expect("the former primary", {one.wrapper: one.state for one in site.servers(3)}[former.wrapper], "replica")
    expect_failure("none of its wrappers", lambda: site.run("shard", "transfer", "3", "--to", "storage-1-1"))


def missed_elections(site: Site) -> None:
    """A wrapper sleeps while another server is elected, and then its source again. With five servers, it rebuilds its own."""
    primary, other, *rest = site.servers(3)
    sleeper = rest[-1]
    def clones() -> Rows:
        with site.administrator(sleeper) as session:
            return session.run("SELECT begin_time FROM performance_schema.clone_status")
    before = clones()
    with site.paused(sleeper.wrapper):
        for successor in (other, primary):
            site.run("shard", "transfer", "3", "--to", successor.wrapper)
            wait_until(
                "the others follow.", lambda: [one.state for one in site.servers(3)].count("replica") == len(rest),
                PATIENCE_SECONDS)
    wait_until("the sleeper follows.", lambda: all(one.state == "replica" for one in site.servers(3)[1:]), PATIENCE_SECONDS)
    site.await_health()
    expect("whether the sleeper's server was rebuilt", clones() != before, len(rest) > 1)


def fullsync(site: Site) -> None:
    primary, *replicas = site.servers(3)
    expect_failure("replicas", lambda: site.run("shard", "set", "3", "--fullsync-consistency-level", str(len(replicas) + 1)))
    site.run("shard", "set", "3", "--fullsync-consistency-level", str(len(replicas)))
    site.await_health()
    site.sql("CREATE TABLE confirmed (id int PRIMARY KEY) WITH (shard = 3)", "INSERT INTO confirmed VALUES (1)")
    with site.direct(primary) as session:
        expect("acknowledgements", session.run("SELECT @@rpl_semi_sync_source_wait_for_replica_count"), [(len(replicas),)])
    with site.paused(replicas[0].name), site.postgres(timeout_seconds=3) as client:
        try:
            client.run("INSERT INTO confirmed VALUES (2)")
        except SQLFailure as failure:
            # The timeout ends the wait for the commit, or for the read before it.
            expect(f"an error that clients must expect ({failure})", failure.is_unknown or failure.is_rolled_back, True)
        else:
            raise Failure("a commit was acknowledged without the paused replica")
    site.run("shard", "set", "3", "--fullsync-consistency-level", "0")
    site.await_health()
    site.sql("DROP TABLE confirmed")


def refusals(site: Site) -> None:
    for words in (["add", "--shard", "3"], ["remove", "storage-3-2"], ["rebuild", "storage-3-2"], ["list", "--shard", "3"]):
        expect_failure("MySQL shard", lambda words=words: site.run("storage", *words))  # type: ignore[misc]
    expect_failure("Cannot remove shard 3", lambda: site.run("shard", "remove", "3"))


def rolling_restart(site: Site) -> None:
    before = site.pids()
    site.run("cluster", "upgrade", "--binary", site.program, "--force")
    kept = [name for name, pid in site.pids().items() if before.get(name) == pid]
    expect("nodes that were not restarted", [name for name in kept if not name.startswith("mysqld")], [])


def stop_and_start(site: Site) -> None:
    expect("the stop", site.run("quickstart", "stop").strip(), "Stopped.")
    expect("processes after the stop", site.pids(), {})
    expect_words(site.start("--console-port", "0"), "Shard 4 is a MySQL shard")


def drain(site: Site) -> None:
    expect_words(site.run("shard", "drain", "3"), "shard 3 is empty")
    expect("the shard of the drained table", site.shard_of("kept"), 4)
    site.run("shard", "undrain", "3")
