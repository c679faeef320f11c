"""What each application gets: a folder, a database, and its packages."""

import contextlib
import json
import os
import signal
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, progress, run
from kunlog_tools.bench.postgresql import Database
from kunlog_tools.bench.sharded import mariadb

INSTALLED = Path(ROOT, ".build", "applications")
USERS = 4


def expect(found: object, wanted: object, what: str) -> None:
    if found != wanted:
        raise Failure(f"{what}: {found!r}, not {wanted!r}")


def unpacked(package: str) -> Path:
    """The files of a package of Debian. It is not installed, so it starts no service."""
    folder = INSTALLED / package
    if not (folder / "usr").exists():
        folder.mkdir(parents=True, exist_ok=True)
        run(["apt-get", "download", package], cwd=folder)
        run(["dpkg", "-x", str(next(folder.glob("*.deb"))), str(folder)])
    return folder


def as_users(work: Callable[[int], object]) -> None:
    """Runs the work for several users at once."""
    with ThreadPoolExecutor(USERS) as pool:
        list(pool.map(work, range(USERS)))


def request(url: str, body: object = None, token: str = "", method: str | None = None) -> Any:
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    message = urllib.request.Request(url, None if body is None else json.dumps(body).encode(), headers, method=method)
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(message, timeout=120) as answer:
            return answer.read().decode() if answer.headers.get_content_maintype() == "text" else json.load(answer)
    except urllib.error.HTTPError as error:
        raise Failure(f"{url}: {error.code} {error.read()[:500]!r}") from None


class Site:
    def __init__(self, name: str, folder: Path, port: int) -> None:
        self.name, self.folder, self.port, self.mysql_port = name, folder, port, port + 3
        self.log = folder / "server.log"
        folder.mkdir()

    def database(self, options: str = "") -> Database:
        first = Database("kunlog", "127.0.0.1", self.port, "abc", "abc", "postgres")
        first.psql(f"DROP DATABASE IF EXISTS {self.name}")
        first.psql(f"CREATE DATABASE {self.name} {options}")
        return Database("kunlog", "127.0.0.1", self.port, "abc", "abc", self.name)

    def url(self, scheme: str = "postgresql") -> str:
        return f"{scheme}://abc:abc@127.0.0.1:{self.mysql_port if scheme.startswith('mysql') else self.port}/{self.name}"

    def mysql_database(self, options: str = "") -> None:
        mariadb(self.mysql_port, f"DROP DATABASE IF EXISTS {self.name}; CREATE DATABASE {self.name} {options}", "abc")

    def mysql(self, sql: str) -> str:
        return str(mariadb(self.mysql_port, sql, "abc", self.name))

    def install(self, *packages: str) -> Path:
        """The folder with the programs of a virtual environment that has the packages."""
        environment = INSTALLED / self.name
        if not (environment / "installed").exists():
            progress(f"installing {self.name} …")
            run(["python3", "-m", "venv", str(environment)])
            run([str(environment / "bin/pip"), "install", "--quiet", *packages])
            (environment / "installed").touch()
        return environment / "bin"

    def run(self, *command: object, **environment: str) -> str:
        variables = os.environ | {"HOME": str(self.folder)} | environment
        return str(run([str(word) for word in command], cwd=self.folder, env=variables, timeout=1200))

    @contextlib.contextmanager
    def serving(self, url: str, *command: object, **environment: str) -> Iterator[None]:
        """Runs a server, from the moment at which it answers at the URL."""
        with self.log.open("w") as file:
            server = subprocess.Popen(
                [str(word) for word in command], cwd=self.folder, env=os.environ | {"HOME": str(self.folder)} | environment,
                stdout=file, stderr=file, start_new_session=True)
        try:
            deadline = time.monotonic() + 600
            while True:
                with contextlib.suppress(OSError):
                    request(url)
                    break
                if server.poll() is not None or time.monotonic() > deadline:
                    raise Failure("it does not start")
                time.sleep(1)
            yield
        except Failure as failure:
            raise Failure(f"{self.log.read_text()[-2000:]}\n{failure}") from None
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(server.pid, signal.SIGKILL)
            server.wait()
