"""A life at a real source server, while Kunlog imports it."""

import subprocess
import time
from collections.abc import Iterable

from kunlog_tools.bench.common import Failure, wait_until
from kunlog_tools.streams.site import Site

from .mysql8 import MySQL8Server
from .replication import Contents, Course, End, Stopped
from .servers import MySQLServer, PostgreSQLServer, Server
from .steps import Step

COMMAND_SECONDS = 180
# On a busy machine, a cutover may give up because it would stop writes for too long.
CUT_TRIES = 5


class ImportedLife:
    """Its database, its schema and its import have the same name."""

    def __init__(self, site: Site, course: Course, is_mysql: bool) -> None:
        self.site, self.course, self.name, self.is_mysql = site, course, course.name, is_mysql
        self.source: Server
        self.kunlog: Server
        if is_mysql:
            ports = [site.mariadb.port]
            self.source = MySQL8Server("MySQL", ports) if site.mysqld else MySQLServer("MariaDB", ports)
            self.kunlog = MySQLServer("Kunlog", [site.port + 3])
        else:
            self.source = PostgreSQLServer("PostgreSQL", [site.postgresql.port], self.name)
            self.kunlog = PostgreSQLServer("Kunlog", [site.port], self.name, creates_database=False)
        self.is_importing = False

    def live(self) -> None:
        self.source.create(self.name)
        self.source.enter(self.name)
        before, beside_copy, after = self.course.parts(self.source)
        self.follow(before)
        self.start()
        self.follow(beside_copy, longest_gap=0.15)
        if problem := self.request("watch"):
            raise Failure(problem)
        self.follow(after)
        # The cutover renames the tables of a MySQL source.
        contents = Contents(self.source, self.name)
        self.cut()
        contents.expect_in(self.kunlog)

    def follow(self, steps: Iterable[Step], longest_gap: float = 0) -> None:
        for step in steps:
            time.sleep(self.course.chance.uniform(0, longest_gap))
            answer = self.course.run(self.source, step)
            self.course.may_pause |= self.is_importing and step.is_definition and not answer.sqlstate

    def command(self, *words: str) -> str:
        """All that the command has printed if it fails, and otherwise nothing."""
        try:
            done = subprocess.run(
                [self.site.program, "import", *words, "--data", self.site.data], capture_output=True, text=True, errors="replace",
                timeout=COMMAND_SECONDS, check=False)
        except subprocess.TimeoutExpired:
            state = self.site.state(self.name) if self.is_importing else ""
            raise Failure(f"import {words[0]} does not end within {COMMAND_SECONDS} s {state}") from None
        return f"import {words[0]} ends with {done.returncode}:\n{done.stdout}{done.stderr}".strip() if done.returncode else ""

    def start(self) -> None:
        self.course.start()
        url = f"{'mysql' if self.is_mysql else 'postgresql'}://abc@127.0.0.1:{self.source.port(1)}/{self.name}"
        if problem := self.command("start", url, "--password-file", str(self.site.password_file), "--no-wait"):
            obstacles = [line for line in problem.split("\n") if line.startswith("obstacle: ")]
            raise Stopped(End.REFUSED, "\n".join(obstacles)) if obstacles else Failure(problem)
        self.is_importing = True

    def request(self, verb: str) -> str:
        """Like `command`, but ends the life if the import has paused."""
        if (problem := self.command(verb, self.name)) and (state := self.site.state(self.name))["is_paused"]:
            raise self.course.pause(str(state["problem"]))
        return problem

    def cut(self) -> None:
        for _ in range(CUT_TRIES):
            if "would have stood" not in (problem := self.request("cut")):
                break
        if problem:
            raise Failure(problem)
        self.is_importing = False
        # Until then, the copy also has the import's own table.
        wait_until("the import ends", lambda: self.site.state(self.name)["has_ended"])

    def remove(self) -> None:
        self.source.close()
        self.kunlog.close()
        if self.is_importing and (problem := self.command("abort", self.name)):
            raise Failure(problem)
        if self.is_mysql:
            for server in (self.source, self.kunlog):
                server.drop(self.name)
                server.close()
        else:
            for database in (self.site.postgresql, self.site.database):
                database.psql(f"DROP DATABASE IF EXISTS {self.name} WITH (FORCE)")
