"""The systems of `tools/bench txn`: a quick start of Kunlog, MariaDB with Spider over two servers, one PostgreSQL. All on
loopback, all with settings that keep what was acknowledged."""

import contextlib
import os
import pwd
import shutil
import signal
import subprocess
import tempfile
import time

from kunlog_tools.cluster import Cluster

from .common import Failure, end_with_parent, free_ports, progress, run
from .libpq import Connection

START_BALANCE = 1000
FILLER = "forty bytes of payload for every single row"


class System:
    """What is loaded: where, by which driver of sysbench, and how it is asked directly."""
    name = title = driver = ""

    def driver_options(self):
        raise NotImplementedError

    def query(self, sql):
        raise NotImplementedError

    def create(self, rows):
        raise NotImplementedError

    def total(self):
        return int(self.query("SELECT sum(balance) FROM accounts"))


class PostgresProtocol(System):
    driver = "pgsql"

    def __init__(self, database):
        self.database = database

    def driver_options(self):
        database = self.database
        return [
            f"--pgsql-host={database.host}", f"--pgsql-port={database.port}", f"--pgsql-user={database.user}",
            f"--pgsql-password={database.password}", f"--pgsql-db={database.database}"]

    def query(self, sql):
        return self.database.psql(sql)

    def connection(self):
        """A session that stays open."""
        return Connection(self.database.port)

    def fill(self, rows):
        for begin in range(1, 2 * rows + 1, 10_000):
            end = min(begin + 9_999, 2 * rows)
            self.query(
                f"INSERT INTO accounts SELECT g, {START_BALANCE}, '{FILLER}' FROM generate_series({begin}, {end}) AS s (g)")


class PostgreSQL(PostgresProtocol):
    name, title = "postgresql", "PostgreSQL (one server)"

    def create(self, rows):
        for setting in ("fsync", "synchronous_commit"):
            if self.query(f"SHOW {setting}") != "on":
                raise Failure(f"{setting} is not on at the scratch PostgreSQL")
        self.query("CREATE TABLE accounts (id bigint PRIMARY KEY, balance bigint NOT NULL, filler text)")
        self.fill(rows)
        self.query("VACUUM ANALYZE accounts")


class Kunlog(PostgresProtocol):
    name, title = "kunlog", "Kunlog (two shards, three replicas each)"

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster.database)
        self.cluster = cluster

    def create(self, rows):
        self.query("CREATE TABLE accounts (id bigint PRIMARY KEY, balance bigint NOT NULL, filler text) PARTITION BY RANGE (id)")
        for shard in (1, 2):
            self.query(
                f"CREATE TABLE accounts_{shard} PARTITION OF accounts FOR VALUES FROM ({(shard - 1) * rows + 1})"
                f" TO ({shard * rows + 1}) WITH (shard = {shard})")
        self.fill(rows)


class MySQLProtocol(System):
    driver = "mysql"

    def __init__(self, port, database="bench"):
        self.port, self.database = port, database

    def driver_options(self):
        return [
            "--mysql-host=127.0.0.1", f"--mysql-port={self.port}", "--mysql-user=abc", "--mysql-password=abc",
            f"--mysql-db={self.database}", "--mysql-ignore-errors=1213,1020,1205,1614"]

    def query(self, sql):
        return mariadb(self.port, sql, user="abc", database=self.database)

    def create(self, rows):
        # The tables are made with the servers; what is left is the content.
        for begin in range(1, 2 * rows + 1, 10_000):
            end = min(begin + 9_999, 2 * rows)
            values = ",".join(f"({number},{START_BALANCE},'{FILLER}')" for number in range(begin, end + 1))
            self.query(f"INSERT INTO accounts VALUES {values}")


class Spider(MySQLProtocol):
    name, title = "spider", "MariaDB Spider (two servers)"


# MariaDB.

def mariadb(port, sql, user, database=None, host="127.0.0.1"):
    command = ["mariadb", "--no-defaults", "--batch", "--skip-column-names", "-h", host, "-P", str(port), "-u", user]
    environment = dict(os.environ, MYSQL_PWD="abc" if user == "abc" else "")
    return run(command + ([database] if database else []), input=sql, env=environment).strip()


def require_mariadb():
    if not shutil.which("mariadbd"):
        raise Failure("mariadbd is missing: apt-get install mariadb-server")


class MariaDBServer:
    """One server with a data directory of its own."""

    def __init__(self, directory, name, host, options, mysqld=None):
        """With mysqld, the path of that program, it is a MySQL."""
        self.log, self.host, self.port = os.path.join(directory, f"{name}.log"), host, free_ports(1)[0]
        data, scratch = os.path.join(directory, name), os.path.join(directory, f"{name}-tmp")
        account = None
        os.makedirs(scratch)
        if os.geteuid() == 0:
            # MariaDB refuses to run as root.
            account = "mysql"
            if not any(entry.pw_name == account for entry in pwd.getpwall()):
                raise Failure("MariaDB does not run as root, and there is no user mysql to run it as")
            shutil.chown(scratch, account, account)
        user = [f"--user={account}"] if account else []
        environment = dict(os.environ, TMPDIR=scratch)
        own = ["--initialize-insecure"] if mysqld else ["--auth-root-authentication-method=normal", "--skip-test-db"]
        run([mysqld or "mariadb-install-db", "--no-defaults", *user, f"--datadir={data}", *own], env=environment, timeout=120)
        with open(self.log, "w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [mysqld or "mariadbd", "--no-defaults", *user, f"--datadir={data}", f"--port={self.port}", f"--bind-address={host}",
                 f"--socket={scratch}/socket", "--innodb-flush-log-at-trx-commit=1", *options(data)],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment, preexec_fn=end_with_parent)
        self.wait()

    def query(self, sql):
        return mariadb(self.port, sql, "root", host=self.host)

    def wait(self):
        deadline = time.monotonic() + 60
        while True:
            try:
                return self.query("SELECT 1")
            except Failure:
                if self.process.poll() is not None or time.monotonic() > deadline:
                    with open(self.log, encoding="utf-8") as file:
                        raise Failure(f"MariaDB does not start:\n{file.read()[-2000:]}") from None
                time.sleep(0.1)

    def stop(self):
        if self.process.poll() is None:
            self.process.terminate()
            try:
                self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.process.send_signal(signal.SIGKILL)
                self.process.wait()


ACCOUNTS = "CREATE TABLE accounts (id bigint PRIMARY KEY, balance bigint NOT NULL, filler text)"


@contextlib.contextmanager
def one_mariadb(directory):
    require_mariadb()
    server = MariaDBServer(directory, "mariadb", "127.0.0.1", lambda _: [])
    try:
        server.query(f"CREATE DATABASE bench; USE bench; {ACCOUNTS}; GRANT ALL ON *.* TO abc IDENTIFIED BY 'abc'")
        yield MySQLProtocol(server.port)
    finally:
        server.stop()


@contextlib.contextmanager
def spider(directory, rows):
    """Two servers that hold the rows, with synchronised binary logs, and one in front with the Spider engine. The two have
    addresses of their own: Spider tells the parts of an XA transaction apart by the host."""
    require_mariadb()
    progress("starting MariaDB with Spider …")
    directory = tempfile.mkdtemp(prefix="spider-", dir=directory)
    os.chmod(directory, 0o755)
    servers = []
    try:
        for number in (1, 2):
            servers.append(MariaDBServer(
                directory, f"backend-{number}", f"127.0.0.{number}", lambda data, number=number: [
                    f"--log-bin={data}/binary-log", f"--server-id={number}", "--sync-binlog=1"]))
            servers[-1].query(f"""
                CREATE DATABASE bench; USE bench; {ACCOUNTS} ENGINE=InnoDB;
                CREATE USER abc@'%' IDENTIFIED BY 'abc'; GRANT ALL ON *.* TO abc@'%';""")
        front = MariaDBServer(directory, "front", "127.0.0.1", lambda data: ["--plugin-load-add=ha_spider"])
        servers.append(front)
        deadline = time.monotonic() + 30
        while "SPIDER" not in front.query("SHOW ENGINES"):
            if time.monotonic() > deadline:
                raise Failure("MariaDB has no engine SPIDER: apt-get install mariadb-plugin-spider")
            time.sleep(0.2)
        links = "".join(
            f"CREATE SERVER backend_{number} FOREIGN DATA WRAPPER mysql OPTIONS (HOST '{servers[number - 1].host}', PORT"
            f" {servers[number - 1].port}, DATABASE 'bench', USER 'abc', PASSWORD 'abc');" for number in (1, 2))
        front.query(f"""
            {links} CREATE DATABASE bench; USE bench;
            {ACCOUNTS} ENGINE=SPIDER COMMENT='wrapper "mysql", table "accounts"' PARTITION BY RANGE (id) (
              PARTITION first VALUES LESS THAN ({rows + 1}) COMMENT = 'srv "backend_1"',
              PARTITION second VALUES LESS THAN ({2 * rows + 1}) COMMENT = 'srv "backend_2"');
            CREATE USER abc@'%' IDENTIFIED BY 'abc'; GRANT ALL ON *.* TO abc@'%';""")
        yield Spider(front.port)
    finally:
        for server in reversed(servers):
            server.stop()
