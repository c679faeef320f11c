"""What a user would run instead of Kunlog: PostgreSQL with two standbys, of which one confirms each commit, behind PgBouncer."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .common import Failure, free_ports, run, wait_until
from .postgresql import Database, scratch_postgresql

PGBOUNCER = "/usr/sbin/pgbouncer"


@contextmanager
def replicated_postgresql(binaries: str, scratch: str) -> Iterator[Database]:
    """The links between its servers have TLS, as Kunlog's do."""
    if not os.access(PGBOUNCER, os.X_OK):
        raise Failure("PgBouncer is missing: apt-get install pgbouncer")
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=scratch)))
        run([
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost",
            "-keyout", f"{folder}/key", "-out", f"{folder}/certificate"])
        user = "postgres" if os.geteuid() == 0 else None
        for path in (folder, folder / "key") if user else ():
            shutil.chown(path, "postgres")
        settings = ["shared_buffers=512MB", "ssl=on", f"ssl_cert_file={folder}/certificate", f"ssl_key_file={folder}/key"]
        options = [word for setting in settings for word in ("-c", setting)]
        primary = stack.enter_context(scratch_postgresql(binaries, scratch, options))
        link = f"primary_conninfo=host=127.0.0.1 port={primary.port} user=abc password=abc sslmode=require"
        for _ in range(2):
            stack.enter_context(scratch_postgresql(binaries, scratch, [*options, "-c", link], primary))
        primary.psql("ALTER SYSTEM SET synchronous_standby_names = 'any 1 (*)'")
        primary.psql("SELECT pg_reload_conf()")
        quorum = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"
        wait_until("both standbys count", lambda: primary.psql(quorum) == "2")
        database = Database("replicated", "127.0.0.1", free_ports(1)[0], "abc", "abc", "postgres")
        (folder / "users").write_text('"abc" "abc"\n')
        (folder / "pgbouncer.ini").write_text(
            f"[databases]\n* = host=127.0.0.1 port={primary.port}\n[pgbouncer]\nlisten_addr = 127.0.0.1\n"
            f"listen_port = {database.port}\nunix_socket_dir =\nauth_type = scram-sha-256\nauth_file = {folder}/users\n"
            "default_pool_size = 90\nserver_tls_sslmode = require\n")
        pooler = stack.enter_context(subprocess.Popen([PGBOUNCER, "-q", f"{folder}/pgbouncer.ini"], user=user))
        stack.callback(pooler.terminate)
        wait_until("PgBouncer serves", database.check)
        yield database
