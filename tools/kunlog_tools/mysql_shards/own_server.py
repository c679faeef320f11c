"""A MySQL server as an operator has one, prepared by the steps of the guide."""

import os
import re
import subprocess
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.bench.common import end_with_parent, free_ports, run, wait_until

from .sessions import MySQLSession
from .site import PATIENCE_SECONDS

GUIDE = ROOT / "docs/guides/mysql-shards.md"


def from_guide(language: str, start: str) -> str:
    """The guide's block of code that begins like this."""
    blocks: list[str] = re.findall(rf"^```{language}\n({re.escape(start)}.*?)^```", GUIDE.read_text(), re.DOTALL | re.MULTILINE)
    return blocks[0]


class OwnServer:
    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        self.folder, (self.port,) = folder, free_ports(1)
        self.url = f"mysql://kunlog@127.0.0.1:{self.port}"
        self.process: subprocess.Popen[bytes] | None = None
        self.options = [f"--datadir={folder}/data", "--innodb-buffer-pool-size=32M", "--innodb-redo-log-capacity=16M"]
        self.options += ["--user=root"] if os.geteuid() == 0 else []
        run(["mysqld", "--no-defaults", "--initialize-insecure", *self.options])

    def start(self, settings: str) -> None:
        self.stop()
        (self.folder / "my.cnf").write_text(settings)
        command = [
            "mysqld", f"--defaults-file={self.folder}/my.cnf", *self.options, f"--port={self.port}", "--bind-address=127.0.0.1",
            "--socket=", "--mysqlx=OFF", f"--log-error={self.folder}/log"]
        self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, preexec_fn=end_with_parent)

        def answers() -> bool:
            with self.root():
                return True
        wait_until("the MySQL server starts.", answers, PATIENCE_SECONDS)

    def root(self) -> MySQLSession:
        return MySQLSession(self.port, "root", "", None)

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()
        self.process = None
