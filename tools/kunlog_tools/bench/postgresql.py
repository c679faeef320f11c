"""A server of PostgreSQL's protocol, and a scratch PostgreSQL to compare with."""

import contextlib
import glob
import os
import pwd
import re
import shutil
import signal
import subprocess
import tempfile
import time

from .common import Failure, free_ports, progress, require_disk, run


class Database:
    """Where to connect, and as whom."""

    def __init__(self, name, host, port, user, password, database):
        self.name, self.host, self.port = name, host, port
        self.user, self.password, self.database = user, password, database

    def environment(self):
        return dict(
            os.environ, PGHOST=self.host, PGPORT=str(self.port), PGUSER=self.user, PGPASSWORD=self.password,
            PGDATABASE=self.database, PGSSLMODE="disable", PGCONNECT_TIMEOUT="10", PGOPTIONS="")

    def psql(self, sql):
        command = ["psql", "-X", "-A", "-t", "-q", "-v", "ON_ERROR_STOP=1", "-c", sql]
        return run(command, env=self.environment()).strip()

    def check(self):
        try:
            return self.psql("SELECT version()")
        except Failure as failure:
            hint = "is it running? tools/quickstart --detach starts one" if self.name == "kunlog" else "see above"
            raise Failure(f"no answer from {self.name} at {self.host}:{self.port} ({hint}):\n{failure}") from None


def newest_postgresql(given):
    """The directory with initdb and postgres. The variable POSTGRESQL names another one than Debian's."""
    if given := given or os.environ.get("POSTGRESQL"):
        candidates = [given]
    else:
        def version(path):
            return [int(part) for part in re.findall(r"\d+", path)]
        candidates = sorted(glob.glob("/usr/lib/postgresql/*/bin"), key=version, reverse=True)
    for candidate in candidates:
        if os.access(os.path.join(candidate, "initdb"), os.X_OK):
            return candidate
    raise Failure("PostgreSQL's server is missing: apt-get install postgresql")


@contextlib.contextmanager
def scratch_postgresql(binaries, scratch, options=(), primary=None):
    """A PostgreSQL of its own, with default settings but for `options` (-c name=value), that is gone afterwards.

    With `primary`, it is a standby of that server."""
    # PostgreSQL refuses to run as root.
    prefix = []
    if os.geteuid() == 0:
        if not any(entry.pw_name == "postgres" for entry in pwd.getpwall()):
            raise Failure("PostgreSQL does not run as root, and there is no user postgres to run it as")
        prefix = ["runuser", "-u", "postgres", "--"]
    directory = tempfile.mkdtemp(prefix="kunlog-bench-", dir=scratch)
    server = None
    try:
        require_disk(directory)
        if prefix:
            shutil.chown(directory, "postgres", "postgres")
        port, data, password = free_ports(1)[0], f"{directory}/data", "abc"
        password_file = f"{directory}/password"
        with open(password_file, "w", encoding="utf-8") as file:
            file.write(password + "\n")
        if prefix:
            shutil.chown(password_file, "postgres", "postgres")
        progress("starting a scratch PostgreSQL …")
        if primary:
            run(prefix + [f"{binaries}/pg_basebackup", "-D", data, "-R", "-c", "fast"], cwd="/", env=primary.environment())
        else:
            run(prefix + [
                f"{binaries}/initdb", "-D", data, "-U", "abc", "-A", "scram-sha-256", f"--pwfile={password_file}",
                "-E", "UTF8", "--locale=C.UTF-8"], cwd="/")
        with open(f"{directory}/log", "w", encoding="utf-8") as log:
            server = subprocess.Popen(
                prefix + [
                    f"{binaries}/postgres", "-D", data, "-c", f"port={port}", "-c", "listen_addresses=127.0.0.1",
                    "-c", f"unix_socket_directories={directory}", *options],
                stdout=log, stderr=log, cwd="/", start_new_session=True)
        database = Database("postgresql", "127.0.0.1", port, "abc", password, "postgres")
        deadline = time.monotonic() + 30
        while True:
            try:
                database.psql("SELECT 1")
                break
            except Failure:
                if server.poll() is not None or time.monotonic() > deadline:
                    with open(f"{directory}/log", encoding="utf-8") as file:
                        raise Failure(f"the scratch PostgreSQL does not start:\n{file.read()}") from None
                time.sleep(0.1)
        yield database
    finally:
        if server is not None and server.poll() is None:
            # SIGINT is PostgreSQL's fast shutdown; the process group holds runuser and the server, nothing else.
            os.killpg(server.pid, signal.SIGINT)
            try:
                server.wait(20)
            except subprocess.TimeoutExpired:
                os.killpg(server.pid, signal.SIGKILL)
                server.wait()
        shutil.rmtree(directory, ignore_errors=True)
