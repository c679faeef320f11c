"""Rounds of random transactions while the cluster is disturbed, each with its check."""

from __future__ import annotations

import itertools
import os
import random
import time
from collections import Counter
from dataclasses import dataclass, field, replace

from kunlog_tools.bench.common import Failure
from kunlog_tools.cluster import Cluster

from . import counters, definitions, families, guards
from .check import check
from .disturbances import Disturbances
from .history import Answer, Append, Change, Fault, History, Level, Look, Outcome, Row, Step, Style, Transaction, Value
from .report import Event, describe, whole
from .reporter import Reporter, Tally
from .session import Client, ClientThread, Server, Session
from .statements import tables
from .wire import Lost, Result
from .workload import DOMAINS, ROUND_KEYS, Layout, Workload

# How long clients work on after an outage that has prolonged their round.
RECOVERY_SECONDS = 3


@dataclass(frozen=True, slots=True)
class Options:
    seconds: float
    round_seconds: float
    sessions: int
    seed: int
    # Where the history of a round with a fault is written to.
    directory: str
    without: frozenset[str] = frozenset()
    levels: tuple[Level, ...] = tuple(Level)
    expects_serializable: bool = False


class Unanswered(Exception):
    """A statement that has to succeed in the end has not."""


def is_healthy(cluster: Cluster) -> bool:
    try:
        status = cluster.status()
    except Failure:
        return False
    return not status["outages"] and all(node["state"] == "up" for node in status["nodes"])


@dataclass(slots=True)
class Runner:
    options: Options
    server: Server
    disturbances: Disturbances | None = None
    began: float = field(default_factory=time.monotonic)
    catalog: definitions.Catalog = field(default_factory=definitions.Catalog)
    reports: Tally = field(default_factory=Tally)
    dumps: Tally = field(default_factory=Tally)
    commits: Counter[Level] = field(default_factory=Counter)
    increments: Counter[str] = field(default_factory=Counter)
    family: Counter[str] = field(default_factory=Counter)

    @property
    def has_family(self) -> bool:
        return "families" not in self.options.without

    @property
    def locks(self) -> tuple[counters.Lock, ...]:
        return () if "counters" in self.options.without else counters.LOCKS

    def clock(self) -> float:
        """Seconds since the run began."""
        return time.monotonic() - self.began

    @property
    def events(self) -> list[Event]:
        return self.disturbances.events if self.disturbances else []

    def client(self, name: str, is_extended: bool = False) -> Client:
        return Client(self.server, random.Random(f"{self.options.seed} {name}"), self.clock, is_extended)

    def insist(self, client: Client, text: str) -> list[Result]:
        """Repeats a query, which may be carried out twice, until it succeeds."""
        end = self.clock() + self.server.seconds
        while True:
            reason = "the connection was lost"
            try:
                client.connect()
                results = client.execute(text)
                if results[-1].error is None:
                    return results
                reason = f"{results[-1].error} {results[-1].message}"
            except Lost:
                pass
            if client.silences or self.clock() > end:
                raise Unanswered(f"{text}\n  {client.silences[-1] if client.silences else reason}")
            time.sleep(0.1)

    def run(self) -> bool:
        """Whether every answer was right."""
        client = self.client("tables")
        number = 0
        try:
            for statement in [*tables(self.server.is_sharded), *guards.TABLES, *(counters.TABLES if self.locks else ())]:
                self.insist(client, statement)
            if self.has_family:
                self.create_family(client)
            self.began = time.monotonic()
            while self.clock() < self.options.seconds:
                number += 1
                if not self.round(client, Layout(number, self.options.sessions)):
                    return False
            if self.disturbances:
                self.verify(client, self.disturbances.cluster)
        except Unanswered as error:
            print(f"WRONG: this must succeed within {self.server.seconds:.0f} s, and does not: {error}", flush=True)
            return False
        finally:
            client.close()
            self.summary()
        return True

    def create_family(self, client: Client) -> None:
        for statement in families.TABLES:
            self.insist(client, statement)
        if not self.disturbances:
            return
        cluster = self.disturbances.cluster
        cluster.run("table", "split", "member", "--into", "4", "--spread")
        for table, sign in (("card", "hash of member_id"), ("color", "on shards 1, 2")):
            if sign not in (shown := cluster.run("table", "show", table)):
                raise Failure(f"after the split, {table} should show '{sign}':\n{shown}")
        self.await_global_indexes(client)

    def await_global_indexes(self, client: Client) -> None:
        end = self.clock() + self.server.seconds
        while missing := set(families.INDEXES) - {row[0] for row in self.insist(client, families.READABLE)[-1].rows}:
            if self.clock() > end:
                raise Unanswered(f"the build of the global index {min(missing)}")
            time.sleep(0.1)

    def verify(self, client: Client, cluster: Cluster) -> None:
        """Compares replicas, and global indexes with their tables. Only once, because it repairs what it finds."""
        end = self.clock() + self.server.seconds
        if self.has_family:
            self.await_global_indexes(client)
        while not is_healthy(cluster) and self.clock() < end:
            time.sleep(0.2)
        try:
            cluster.run("shard", "verify")
        except Failure as failure:
            raise Unanswered(str(failure)) from None

    # A round

    def round(self, client: Client, layout: Layout) -> bool:
        began = self.clock()
        for row, value in layout.initial.items():
            self.insist(client, f"insert into {row.table} values ({row.key}, '{value}') on conflict do nothing")
        for statement in [*guards.fill(layout.number), *(lock.fill(layout.number) for lock in self.locks)]:
            self.insist(client, statement)
        threads = self.threads(layout)
        self.work(threads)
        final = self.look_at_all(client, layout)
        faults = self.silences(threads) + self.find_locks(client, layout, final) + self.find_unguarded(client)
        faults += self.check_counters(client, layout, threads)
        faults += self.check_family(client, threads)
        self.await_schema_changes(client)
        names = {str(row[0]) for row in self.insist(client, definitions.NAMES)[-1].rows}
        faults += self.catalog.check(names, self.clock())
        history = self.history(layout, threads, final)
        faults += check(history, self.options.expects_serializable)
        self.commits.update(one.level for one in history.transactions if one.outcome is Outcome.COMMITTED)
        self.progress(layout, history, began, len(faults))
        if faults:
            self.report(layout, history, faults)
        return not faults

    def threads(self, layout: Layout) -> list[ClientThread]:
        """The clients of a round."""
        options, prefix = self.options, f"round {layout.number}"
        until = min(self.clock() + options.round_seconds, options.seconds + 1)
        threads: list[ClientThread] = []
        for number in range(1, layout.sessions + 1):
            name = f"{prefix} session {number}"
            workload = Workload(layout, number, random.Random(f"{options.seed} {name}"), options.without, options.levels)
            threads.append(Session(self.client(f"{name} nodes", number % 2 == 0), workload, until))
        if "guards" not in options.without:
            threads += [guards.Worker(self.client(f"{prefix} worker {number}"), until) for number in range(guards.WORKERS)]
        if self.has_family:
            threads += [families.Worker(self.client(f"{prefix} family {number}"), until) for number in range(families.WORKERS)]
        for lock in self.locks:
            # One at each node, so that some go on during an outage.
            for number, node in zip(range(3), itertools.cycle(self.server.addresses)):
                client = self.client(f"{prefix} {lock.name} {number}", number == 1)
                client.server = replace(self.server, addresses={node: self.server.addresses[node]})
                threads.append(counters.Incrementer(client, until, lock, layout.number))
        if "definitions" not in options.without:
            threads.append(definitions.Definer(self.client(f"{prefix} definitions"), until, self.catalog))
        if "reports" not in options.without:
            observer = self.client(f"{prefix} moves") if self.disturbances and self.disturbances.moves_rows else None
            dumps = None if "dumps" in options.without else self.dumps
            threads.append(Reporter(self.client(f"{prefix} reports"), until, layout, observer, self.reports, dumps))
        return threads

    def work(self, threads: list[ClientThread]) -> None:
        """Disturbs the cluster while the clients work; returns when all have ended."""
        until = threads[0].until
        for thread in threads:
            thread.start()
        while any(thread.is_alive() for thread in threads):
            if self.disturbances and self.clock() < until:
                self.disturbances.act(self.clock())
                # An outage may be longer than a round. Only the end of the run cuts it short.
                if outage := self.disturbances.outage:
                    for thread in threads:
                        thread.until = max(until, min(outage.until + RECOVERY_SECONDS, self.options.seconds))
            elif self.disturbances and self.clock() < threads[0].until:
                self.disturbances.resume_if_due(self.clock())
            elif self.disturbances:
                self.disturbances.resume(self.clock())
            time.sleep(0.05)
        if self.disturbances:
            self.disturbances.resume(self.clock())
        for thread in threads:
            if thread.failure is not None:
                raise thread.failure

    def look_at_all(self, client: Client, layout: Layout) -> Transaction:
        """All rows of the round in one moment, once the sessions have ended."""
        keys = f"key >= {layout.first_key} and key < {layout.first_key + ROUND_KEYS}"
        select = " union all ".join(f"select '{table}', key, value from {table} where {keys}" for table in DOMAINS)
        began = self.clock()
        rows = self.insist(client, select)[-1].rows
        values: dict[Row, Value] = {Row(str(table), int(key or 0)): value for table, key, value in rows}
        step = Step(Look(tuple(values)), began, self.clock(), Answer(len(rows), values))
        return Transaction("end", 0, client.node, Style.AUTOCOMMIT, steps=[step], asked=began, told=step.ended)

    def find_locks(self, client: Client, layout: Layout, final: Transaction) -> list[Fault]:
        """Nobody holds a row any more: an update of all rows ends, and meets all."""
        answer = final.steps[0].answer
        expected = Counter(row.table for row in (answer.values or {} if answer else {}))
        faults = []
        for table in DOMAINS:
            keys = f"key >= {layout.first_key} and key < {layout.first_key + ROUND_KEYS}"
            count = self.insist(client, f"update {table} set value = value where {keys}")[-1].count
            if count != expected[table]:
                text = f"an update of all rows of {table} meets {count}, a select has found {expected[table]}"
                faults.append(Fault(text, (), (), final.told))
        return faults

    def find_unguarded(self, client: Client) -> list[Fault]:
        checks = guards.CHECKS | (families.CHECKS if self.has_family else {})
        counts = {meaning: self.insist(client, text)[-1].rows[0][0] for text, meaning in checks.items()}
        return [Fault(f"{count} {meaning}", (), (), self.clock()) for meaning, count in counts.items() if count != "0"]

    def check_family(self, client: Client, threads: list[ClientThread]) -> list[Fault]:
        workers = [thread for thread in threads if isinstance(thread, families.Worker)]
        for worker in workers:
            self.family += worker.counts
        # A kill may have cut a rebuild short.
        for index in families.INDEXES if workers and self.server.is_sharded else ():
            self.insist(client, f"alter index {index} reset (global)")
        return [Fault(text, (), (), self.clock()) for worker in workers for text in worker.faults]

    def check_counters(self, client: Client, layout: Layout, threads: list[ClientThread]) -> list[Fault]:
        incrementers = [thread for thread in threads if isinstance(thread, counters.Incrementer)]
        faults = []
        for lock in self.locks:
            increments = [one for thread in incrementers if thread.lock is lock for one in thread.increments]
            self.increments[lock.name] += sum(one.outcome is Outcome.COMMITTED for one in increments)
            final = int(self.insist(client, lock.read(layout.number))[-1].rows[0][0] or 0)
            faults += counters.check(lock.name, increments, final, self.clock())
        return faults

    def await_schema_changes(self, client: Client) -> None:
        """What a failed online ALTER TABLE has added stays in the catalog until the log has ended its schema change."""
        text = "select statement from kunlog.schema_changes where state not in ('completed', 'failed')"
        end = self.clock() + self.server.seconds
        while self.server.is_sharded and (rows := self.insist(client, text)[-1].rows):
            if self.clock() > end:
                raise Unanswered(f"the end of the schema change '{rows[0][0]}'")
            time.sleep(0.1)

    def silences(self, threads: list[ClientThread]) -> list[Fault]:
        return [
            Fault(silence, tuple(thread.transactions[-1:]), (), self.clock())
            for thread in threads for silence in thread.client.silences]

    def history(self, layout: Layout, threads: list[ClientThread], final: Transaction) -> History:
        transactions = [transaction for thread in threads for transaction in thread.transactions]
        answer = final.steps[0].answer
        values = answer.values if answer and answer.values else {}
        # What is not in the answer is not there.
        for transaction in transactions:
            for step in transaction.steps:
                match step.action:
                    case Change(rows) | Look(rows):
                        for row in rows:
                            values.setdefault(row, None)
                    case Append(row):
                        values.setdefault(row, None)
        return History(transactions, final, layout.initial, layout.pairs)

    # What people see

    def progress(self, layout: Layout, history: History, began: float, faults: int) -> None:
        outcomes = Counter(transaction.outcome for transaction in history.transactions)
        errors = Counter(
            error for transaction in history.transactions
            for error in (transaction.error, *(step.error for step in transaction.steps)) if error)
        events = [event.text for event in self.events if event.at >= began]
        print(
            f"{self.clock():6.0f} s  round {layout.number}: {outcomes[Outcome.COMMITTED]} committed,"
            f" {outcomes[Outcome.REFUSED]} rolled back, {outcomes[Outcome.UNKNOWN]} in doubt"
            f"; errors: {', '.join(f'{error} {count}' for error, count in sorted(errors.items())) or 'none'}"
            f"; {', '.join(events) or 'undisturbed'}; {f'{faults} WRONG' if faults else 'right'}", flush=True)

    def summary(self) -> None:
        print(f"Committed: {', '.join(f'{self.commits[level]} {level.value}' for level in Level)}")
        if "definitions" not in self.options.without:
            print(f"Definitions: {self.catalog.summary()}")
        if self.locks:
            print(f"Increments: {counters.summary(self.increments)}")
        if self.has_family:
            print(f"Family: {', '.join(f'{count} {name}' for name, count in self.family.items())}")
        kills = [event.at for event in self.events if event.is_kill]
        if "reports" not in self.options.without:
            print(f"Reports: {self.reports.summary(kills)}")
            if "dumps" not in self.options.without:
                print(f"Dumps: {self.dumps.summary(kills)}")

    def report(self, layout: Layout, history: History, faults: list[Fault]) -> None:
        events = [*self.events, *self.catalog.events]
        path = os.path.join(self.options.directory, f"history-{layout.number}.txt")
        with open(path, "w", encoding="utf-8") as file:
            file.write(whole(history, events))
        for fault in faults[:3]:
            print("\n" + describe(fault, history, events))
        if len(faults) > 3:
            print("\n" + "\n".join(f"WRONG: {fault.text}" for fault in faults[3:20]))
        print(f"\nAll statements of the round: {path}", flush=True)
