"""What the tests of operations share: commands that must succeed or be refused, and clients that write meanwhile."""

import contextlib
import json
import os
import random
import signal
import subprocess
import threading
import time
from typing import Any

import psycopg

TOTAL = 200 * 1000


def run(*words, status=0, says="", **options):
    """The output of a command, which must end with this status and contain these words."""
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, timeout=200, check=False, **options)
    assert done.returncode == status and says in done.stdout + done.stderr, (words, done.returncode, done.stdout, done.stderr)
    return done.stdout


@contextlib.contextmanager
def started(*words):
    """A running command, which is killed afterwards."""
    with subprocess.Popen([str(word) for word in words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def connect(port, user="abc", password="abc", host="127.0.0.1"):
    return psycopg.connect(
        host=host, port=port, user=user, password=password, dbname="postgres", autocommit=True, connect_timeout=10
    )


def eventually(what, condition):
    end = time.monotonic() + 120
    while not (found := condition()):
        assert time.monotonic() < end, what
        time.sleep(0.05)
    return found


def is_transient(sqlstate: str | None) -> bool:
    """Whether a lost node or a conflict explains the error. The loss of a connection has no SQLSTATE."""
    return sqlstate is None or sqlstate[:2] in ("08", "40", "57")


def processes(kunlog: str, data: str) -> list[dict[str, Any]]:
    return json.loads(run(kunlog, "quickstart", "status", "--data", data, "--json"))["processes"]


def wait_until_all_run(kunlog: str, data: str) -> None:
    eventually("all processes run", lambda: all(process["state"] == "running" for process in processes(kunlog, data)))


def wait_for_status(kunlog: str, data: str, status: int, says: str = "") -> str:
    """Waits for this answer of `cluster status`, which calls a node down that a busy machine delays for 3 s."""
    end = time.monotonic() + 120
    while True:
        done = subprocess.run([kunlog, "cluster", "status", "--data", data], capture_output=True, text=True, check=False)
        if done.returncode == status and says in done.stdout:
            return done.stdout
        assert done.returncode in (0, 2, 3) and time.monotonic() < end, done
        time.sleep(0.05)


def allow_end(data: str, name: str, how: str) -> None:
    """Tells Cluster.swift that this end of a process is no crash. `how` is in the supervisor's words."""
    with open(f"{data}/allowed-ends", "a", encoding="utf-8") as file:
        print(f"{name} ended ({how})", file=file)


def kill(kunlog: str, data: str, name: str) -> None:
    """Kills a process of a quick start, and returns when it is gone."""

    def current() -> int | None:
        return next(process.get("pid") for process in processes(kunlog, data) if process["name"] == name)

    pid = eventually(f"{name} runs", current)
    allow_end(data, name, "killed by signal 9")
    os.kill(pid, signal.SIGKILL)
    eventually(f"{name} is gone", lambda: current() != pid)


def suspend(*pids: int | str) -> None:
    """Sends SIGSTOP and waits for its effect. Until the receiving thread is scheduled, the other threads run on."""
    run("kill", "-STOP", *pids)
    states = ("ps", "-L", "-o", "state=", "--pid", ",".join(map(str, pids)))
    eventually("all threads stop", lambda: set(run(*states).split()) <= {"T", "Z"})


@contextlib.contextmanager
def paused(kunlog: str, data: str, name: str):
    """Stops a node of a quick start with all its loops, until the end of the block."""
    first = next(process["pid"] for process in processes(kunlog, data) if process["name"] == name)
    pids = run("ps", "-o", "pid=", "--pid", first, "--ppid", first).split()
    try:
        suspend(*pids)
        yield
    finally:
        run("kill", "-CONT", *pids)


class Writers:
    """Clients that move money between two shards and keep a ledger. Like a pool, they connect again when a session has ended."""

    def __init__(self, opener, count, session_transactions=10**9):
        self.opener, self.session_transactions, self.is_over = opener, session_transactions, False
        self.begun, self.acknowledged, self.errors = {}, {}, []
        with opener() as db:
            for shard in (1, 2):
                db.execute(f"create table money{shard} (id int primary key, amount int) with (shard = {shard})")
                db.execute(f"insert into money{shard} select g, 1000 from generate_series(0, 99) g")
            db.execute("create table ledger (id int primary key, amount int) with (shard = 1)")
        self.threads = [threading.Thread(target=self.write, args=(number,), daemon=True) for number in range(count)]
        for thread in self.threads:
            thread.start()

    def write(self, number):
        db, key, chance = None, number * 10_000_000, random.Random(number)
        while not self.is_over:
            key += 1
            amount, step = chance.randrange(3), "first"
            try:
                db = db if db and not db.closed else self.opener()
                self.begun[key] = time.time()
                if amount:
                    db.execute("begin")
                    step = "later"
                    db.execute("update money1 set amount = amount - %s where id = %s", (amount, number))
                    db.execute("update money2 set amount = amount + %s where id = %s", (amount, number))
                db.execute("insert into ledger values (%s, %s)", (key, amount))
                if amount:
                    db.execute("commit")
                self.acknowledged[key] = time.time()
                if (key + number) % self.session_transactions == 0:
                    db.close()
            except psycopg.Error as error:
                self.errors.append((step, error.sqlstate, str(error)[:120]))
                if db:
                    db.close()
            time.sleep(0.02)

    def go_on(self):
        count = len(self.acknowledged)
        eventually(f"writes go on: {self.errors[-1:]}", lambda: len(self.acknowledged) > count + 50)

    def stop(self):
        self.is_over = True
        for thread in self.threads:
            thread.join()

    def check(self, db, moment=float("inf")):
        """The database shows that moment."""
        rows = dict(db.execute("select id, amount from ledger").fetchall())
        sums = [db.execute(f"select sum(amount) from money{shard}").fetchone()[0] for shard in (1, 2)]
        assert sums == [TOTAL // 2 - sum(rows.values()), TOTAL // 2 + sum(rows.values())], sums
        assert rows and not [key for key, at in self.acknowledged.items() if at <= moment and key not in rows], (
            "acknowledged rows are missing"
        )
        assert not [key for key in rows if self.begun[key] > moment], "later rows are there"
        return len(rows)


def refused(db, sql):
    """The SQLSTATE of a statement; None if it succeeds."""
    try:
        db.execute(sql)
    except psycopg.Error as error:
        return error.sqlstate
    return None
