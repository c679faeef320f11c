"""A life on Kunlog's split tables, while a real PostgreSQL subscribes to them."""

import re
import time
from collections.abc import Iterable

from kunlog_tools.bench.common import Failure
from kunlog_tools.streams.site import Site

from .pair import Pair, Run
from .replication import Contents, Course
from .servers import PostgreSQLServer
from .splits import Splitter
from .steps import Step

WAIT_SECONDS = 120
TABLES = "pg_class c WHERE relnamespace = current_schema()::regnamespace AND relkind IN ('r', 'p')"
KEYLESS = f"""
  SELECT relname, relreplident FROM {TABLES}
  AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary) ORDER BY 1"""
LOG = "SELECT pg_read_file(current_setting('unix_socket_directories') || '/log')"


class SubscribedLife:
    """A stream has no DDL, so the subscriber gets each definition directly, once it has caught up."""

    def __init__(self, site: Site, course: Course) -> None:
        self.course, self.name = course, course.name
        self.subscription = f"all_of_{self.name}"
        self.kunlog = PostgreSQLServer("Kunlog", [site.port, site.port + 1])
        self.subscriber = PostgreSQLServer("the subscriber", [site.postgresql.port])
        self.sides = (self.subscriber, self.kunlog)
        pair = Pair(*self.sides)
        pair.counts = course.counts
        self.split = Splitter(pair, site)
        self.marks = 0
        # Whether there are writes that the subscriber may lack, and definitions that `adapt` has not seen.
        self.is_behind = self.is_redefined = False

    def live(self) -> None:
        for side in self.sides:
            side.create(self.name)
            side.enter(self.name)
            side.rows("CREATE TABLE IF NOT EXISTS public.marks (n int)")
        before, beside_copy, after = self.course.parts(self.kunlog)
        self.follow(before)
        self.start()
        self.follow(beside_copy)
        self.catch_up()
        self.follow(after)
        self.catch_up()
        Contents(self.subscriber, self.name).expect_in(self.kunlog)

    def follow(self, steps: Iterable[Step]) -> None:
        for step in steps:
            # All tables are published, so the life needs no publication of its own.
            if " PUBLICATION " in step.sql:
                continue
            if (step.is_definition or step.verb == "BEGIN") and not self.kunlog.has_open_block():
                self.catch_up()
            if step.is_definition:
                self.define(step)
            else:
                answer = self.course.run(self.kunlog, step)
                self.is_behind |= self.course.has_started and (step.is_write or step.verb == "TRUNCATE")
                if step.verb == "COMMIT":
                    self.subscriber.rows(answer.tag or "ROLLBACK", step.session)
                elif step.verb in ("BEGIN", "SAVEPOINT", "ROLLBACK", "SET") and " ROLE " not in step.sql and not answer.sqlstate:
                    self.subscriber.rows(step.sql, step.session)
            if self.is_redefined and self.course.has_started and not self.kunlog.has_open_block():
                self.adapt()
            self.split(Run(self.name, [step]))

    def define(self, step: Step) -> None:
        """The definition takes effect on both sides or on neither."""
        if self.is_behind and self.overtakes_writes(step):
            return
        # The subscriber would refuse the old rows that violate a NOT VALID check.
        if " CONSTRAINT unchecked" in step.sql:
            self.course.run(self.kunlog, step)
            return
        is_in_block = self.kunlog.has_open_block()
        begin, keep, undo = ("SAVEPOINT d", "RELEASE d", "ROLLBACK TO d") if is_in_block else ("BEGIN", "COMMIT", "ROLLBACK")
        self.subscriber.rows(begin, step.session)
        is_done = not self.subscriber.run(step).sqlstate and not self.course.run(self.kunlog, step).sqlstate
        self.subscriber.rows(keep if is_done else undo, step.session)
        self.is_redefined |= is_done
        self.course.may_pause |= is_done and is_in_block and self.course.has_started

    def overtakes_writes(self, step: Step) -> bool:
        """Whether rows would differ with any publisher, because the subscriber gets the step before its block's earlier writes."""
        if re.search(" ADD COLUMN .* DEFAULT ", step.sql, re.DOTALL):
            # An old row without the new column would match no row.
            is_full = f"SELECT 1 FROM {TABLES} AND relreplident = 'f' AND (relname = '{step.sql.split()[2]}' OR relname ~ '^child')"
            return bool(self.subscriber.rows(is_full, step.session))
        return step.verb == "ALTER" and bool(re.search(" ALTER .* (TYPE|DEFAULT)", step.sql))

    def identify_rows(self) -> None:
        """A table without a key needs REPLICA IDENTITY FULL. PostgreSQL can apply that only if all its types have equality."""
        self.is_redefined = False
        for table, identity in self.subscriber.rows(KEYLESS):
            has_equality = not self.subscriber.run(Step(f"SELECT DISTINCT * FROM {table} LIMIT 0")).sqlstate
            if has_equality != (identity == "f"):
                step = Step(f"ALTER TABLE {table} REPLICA IDENTITY {'FULL' if has_equality else 'DEFAULT'}")
                self.course.steps.append(step)
                for side in self.sides:
                    side.rows(step.sql)

    def start(self) -> None:
        self.identify_rows()
        self.course.start()
        # Through the root, because the servers put a row into different hash partitions.
        self.kunlog.rows(
            f"CREATE PUBLICATION {self.subscription} FOR TABLE public.marks, TABLES IN SCHEMA {self.name}"
            " WITH (publish_via_partition_root = true)")
        self.subscriber.rows(
            f"CREATE SUBSCRIPTION {self.subscription} CONNECTION '{self.kunlog.address()}' PUBLICATION {self.subscription}"
            " WITH (disable_on_error)")
        self.is_behind = True

    def adapt(self) -> None:
        """Covers new tables, and those that have lost their key."""
        self.identify_rows()
        if self.subscriber.rows(
                f"SELECT 1 FROM {TABLES} AND NOT relispartition AND oid NOT IN (SELECT srrelid FROM pg_subscription_rel)"):
            self.catch_up()
            self.subscriber.rows(f"ALTER SUBSCRIPTION {self.subscription} REFRESH PUBLICATION")
            self.is_behind = True

    def catch_up(self) -> None:
        if not self.is_behind:
            return
        self.wait("SELECT 1 WHERE NOT EXISTS (SELECT FROM pg_subscription_rel WHERE srsubstate NOT IN ('r', 's'))", wakes=True)
        # Only the commits of one compute node are sure to arrive in their order.
        for session in (1, 2):
            self.mark(session)
        self.wait(f"SELECT 1 FROM public.marks HAVING count(*) = {self.marks}")
        self.is_behind = False

    def mark(self, session: int) -> None:
        self.marks += 1
        self.kunlog.rows(f"INSERT INTO public.marks VALUES ({self.marks})", session)

    def wait(self, sql: str, wakes: bool = False) -> None:
        """`wakes` sends marks, because an idle subscriber sleeps for a second between the steps of its initial copy."""
        deadline = time.monotonic() + WAIT_SECONDS
        while not self.subscriber.rows(sql):
            if self.subscriber.rows("SELECT 1 FROM pg_subscription WHERE NOT subenabled"):
                raise self.course.pause(self.last_error())
            if time.monotonic() > deadline:
                raise Failure(f"the subscriber does not catch up within {WAIT_SECONDS} s")
            if wakes:
                self.mark(1)
            time.sleep(0.15 if wakes else 0.03)

    def last_error(self) -> str:
        """That of the worker which has disabled the subscription."""
        log = str(self.subscriber.rows(LOG)[0][0])
        worker = re.search(rf'\[(\d+)\] LOG: .*"{self.subscription}" has been disabled', log)
        return "\n".join(re.findall(rf"\[{worker[1]}\] (?:ERROR|DETAIL|CONTEXT): +(.*)", log)[-3:]) if worker else ""

    def remove(self) -> None:
        for side in self.sides:
            side.end_blocks()
        self.subscriber.rows(f"DROP SUBSCRIPTION IF EXISTS {self.subscription}")
        self.kunlog.rows(f"DROP PUBLICATION IF EXISTS {self.subscription}")
        for side in self.sides:
            side.rows("DELETE FROM public.marks")
            side.drop(self.name)
            side.close()
