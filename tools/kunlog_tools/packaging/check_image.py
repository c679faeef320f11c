"""Runs the image's file system, user and entry point in namespaces, and the archive in a bare Debian 13.

It needs root, but no container engine. The Debian systems are kept in .build/packaging, or in KUNLOG_PACKAGE_CACHE.
"""

import os
import re
import shutil
import signal
import ssl
import time
import urllib.request
from pathlib import Path

import pymysql

from kunlog_tools.bench.common import Failure, progress, run, wait_until

from .containers import Container, Host, Image, Mount, expect, run_check
from .image import CACHE, HOST_FILES, SUITE, mirrors

NEWER_SYSTEM = CACHE / "debian-13"
TABLES = [
    "CREATE TABLE testtable1 (id int primary key)",
    "CREATE TABLE testtable (id int primary key, name char(8)) partition by hash(id)",
    *(f"CREATE TABLE testtable_p{n + 1} PARTITION OF testtable FOR VALUES WITH (MODULUS 4, REMAINDER {n})" for n in range(4)),
    "INSERT INTO testtable SELECT n, 'n' || n FROM generate_series(1, 1000) n"]
SHARDS = "SELECT DISTINCT relshardid FROM pg_class WHERE reltype <> 0 AND relname LIKE 'testtable_p%' ORDER BY 1"
ROWS = "SELECT count(*), sum(id) FROM testtable"


def prepare(folder: Path) -> None:
    run(["tar", "-xf", "kunlog.tar.gz"], cwd=folder)
    if not NEWER_SYSTEM.exists():
        progress("Making a bare Debian 13 …")
        partial = NEWER_SYSTEM.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        # In a namespace, so that an interrupted run leaves nothing mounted.
        run(["unshare", "--mount", "debootstrap", "--variant=minbase", "trixie", str(partial), mirrors()[SUITE]])
        partial.rename(NEWER_SYSTEM)


class Quickstart:
    """A container that is ready, on a new host. Its clients run in the check's own network namespace."""

    def __init__(self, image: Image, mounts: list[Mount], folder: Path, *command: str, **environment: str) -> None:
        host = Host("kunlog")
        self.address, log = host.address, folder / f"{host.address}.log"
        self.container = Container(image, host, [*image.entry_point, *(command or image.command)], mounts, environment, log)
        wait_until("the quick start", lambda: "is ready" in log.read_text() or self.container.process.poll() is not None, 120)
        self.greeting = log.read_text()
        if "is ready" not in self.greeting:
            raise Failure(self.greeting)
        self.password = environment.get("KUNLOG_PASSWORD") or re.findall(r"# password (\w+)", self.greeting)[0]

    def psql(self, *statements: str, port: int = 5401, password: str = "") -> str:
        address = f"postgresql://abc:{password or self.password}@{self.address}:{port}/postgres"
        return run(["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", address], input=";\n".join(statements)).strip()

    def refuses(self, password: str) -> bool:
        try:
            self.psql("SELECT 1", password=password)
        except Failure as failure:
            return "password authentication failed" in str(failure)
        return False

    def open_ports(self) -> list[int]:
        addresses = [line.split()[3] for line in run([*self.container.host.enter, "ss", "-Hltn"]).splitlines()]
        return sorted({int(address.rpartition(":")[2]) for address in addresses if not address.startswith("127.0.0.1:")})

    def stop(self) -> None:
        began = time.monotonic()
        ending = (self.container.stop(), "Stopped." in self.container.log.read_text())
        expect(f"SIGTERM stops it cleanly ({time.monotonic() - began:.1f} s)", ending, (0, True))


def check_first_start(cluster: Quickstart, volume: Path) -> None:
    inside = cluster.container.execute
    expect("the password abc is refused", cluster.refuses("abc"))
    expect("only the console and the SQL ports are open", cluster.open_ports(), list(range(5400, 5407)))
    expect("no process runs as root", set(inside("ps", "-eo", "user=").split()), {"kunlog"})
    expect("13 nodes run", inside("kunlog", "quickstart", "status").count("running"), 13)
    expect("commands find the cluster", "127.0.0.1:6004" in inside("kunlog", "cluster", "status"))
    psql = ["env", f"PGPASSWORD={cluster.password}", "psql", "-h", "127.0.0.1", "-p", "5401", "-U", "abc", "postgres", "-Atq"]
    expect("the image's psql creates partitions on both shards", inside(*psql, *(f"-c{s}" for s in [*TABLES, SHARDS])), "1\n2")
    expect("each compute node has the rows", {cluster.psql(ROWS, port=port) for port in (5401, 5402, 5403)}, {"1000|500500"})
    with pymysql.connect(host=cluster.address, port=5404, user="abc", password=cluster.password, database="public") as mysql:
        expect("a MySQL client reads them", mysql.cursor().execute("SELECT id FROM testtable"), 1000)
    trust = ssl.create_default_context(cafile=volume / ".kunlog/quickstart/certificates/ca.pem")
    # The certificate names 127.0.0.1, where an engine would publish the port.
    trust.check_hostname = False
    token = re.findall(r"https://127.0.0.1:5400/#token=(\S+)", cluster.greeting)[0]
    request = urllib.request.Request(f"https://{cluster.address}:5400/api/cluster", headers={"Authorization": f"Bearer {token}"})
    expect("the console answers over HTTPS", b"storage-1-1" in urllib.request.urlopen(request, context=trust).read())
    inside("kunlog", "shard", "add")
    expect("a shard can be added", inside("kunlog", "quickstart", "status").count("running"), 16)


def check_image(folder: Path) -> None:
    image, volume = Image.unpacked(folder), folder / "volume"
    expect("the image has no settings of this machine", [name for name in HOST_FILES if (image.root / name).read_text()], [])
    for pattern in ("proto/**/*.proto", "docs/guides/console.png", "examples/verify-proof.py"):
        expect(f"both packages have {pattern}", all(
            any(tree.glob(f"share/doc/kunlog/{pattern}")) for tree in (image.root / "usr", folder / "kunlog")))
    # An engine gives a new volume the contents and the owner of the image's folder.
    run(["cp", "-a", f"{image.root}{image.volumes[0]}", str(volume)])
    mounts, began = [Mount(volume, image.volumes[0])], time.monotonic()
    first = Quickstart(image, mounts, folder)
    answer = first.psql("SELECT 1")
    expect(f"psql answers from another namespace ({time.monotonic() - began:.1f} s after the start)", answer, "1")
    check_first_start(first, volume)
    first.stop()

    second = Quickstart(image, mounts, folder)
    expect("the rows and the password survive a restart", (second.psql(ROWS), second.password), ("1000|500500", first.password))
    second.psql("INSERT INTO testtable VALUES (1001)")
    second.container.stop(signal.SIGKILL)
    third = Quickstart(image, mounts, folder, KUNLOG_PASSWORD="chosen-by-me")
    expect("the rows survive SIGKILL", third.psql(ROWS), "1001|501501")
    expect("a given password replaces the former one", third.refuses(first.password))
    expect("a given password is not printed", third.password not in third.greeting)
    third.stop()


def check_archive(folder: Path) -> None:
    home = folder / "home"
    home.mkdir()
    os.chown(home, 65534, 65534)
    system = Image(NEWER_SYSTEM, "65534:65534", {"HOME": "/home", "PATH": "/opt/kunlog/bin:/usr/bin"})
    mounts = [Mount(folder / "kunlog", "/opt/kunlog", is_read_only=True), Mount(home, "/home")]
    local = Quickstart(system, mounts, folder, "kunlog", "quickstart")
    expect("the archive runs in Debian 13", local.container.execute("cat", "/etc/debian_version").partition(".")[0], "13")
    expect("by default it stays on loopback", (local.password, local.open_ports()), ("abc", []))
    local.stop()
    remote = Quickstart(system, mounts, folder, "kunlog", "quickstart", "--remote-clients")
    expect("an existing cluster loses the default password when it accepts remote clients", remote.refuses("abc"))
    expect("it stores rows on both shards", remote.psql(*TABLES, SHARDS, ROWS), "1\n2\n1000|500500")
    libraries = """SELECT 'a' < 'B' COLLATE "en-x-icu", to_tsvector('english', 'shards'),
        timestamptz '2020-07-01 12:00Z' AT TIME ZONE 'Europe/Berlin'"""
    expect("collations, stemmers and time zones work", remote.psql(libraries), "t|'shard':1|2020-07-01 14:00:00")
    remote.stop()


def check(folder: Path) -> None:
    check_image(folder)
    check_archive(folder)


if __name__ == "__main__":
    run_check("check-image", __doc__, prepare, check, "--archive")
