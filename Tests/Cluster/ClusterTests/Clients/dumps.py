"""Roles, definitions, privileges and rows go by pg_dump to PostgreSQL and back: dumps.py KUNLOG DATA PORT"""

import difflib
import pathlib
import re
import sys
import tempfile

from operating import run

sys.path.insert(0, str(pathlib.Path(__file__).parents[4] / "tools"))
from kunlog_tools.bench.postgresql import Database, newest_postgresql, scratch_postgresql

port = int(sys.argv[3])


def kunlog(database, user="abc", password="abc"):
    return Database("kunlog", "127.0.0.1", port, user, password, database)


def load(database, script):
    run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", input=script, env=database.environment())


def dump(database, *command):
    return re.sub(r"(?m)^(--|\\(un)?restrict).*\n", "", run(*command, env=database.environment()))


def roles(database):
    """Only those of dumps.sql, without who has made them members."""
    lines = dump(database, "pg_dumpall", "-g").splitlines()
    return "".join(sorted(re.sub(" GRANTED BY .*", ";", line) + "\n" for line in lines if "shop_" in line)).replace(";;", ";")


def assert_same(one, other, kept=lambda line: line):
    lines = [sorted(filter(kept, text.splitlines())) for text in (one, other)]
    assert lines[0] and lines[0] == lines[1], "\n".join(difflib.unified_diff(*lines, n=0))


def load_roles(database, script):
    load(database, "".join(sorted(script.splitlines(True), key=lambda line: not line.startswith("CREATE"))))


kunlog("postgres").psql("CREATE DATABASE shop")
load(kunlog("shop"), pathlib.Path(__file__).with_suffix(".sql").read_text())
first, first_roles = dump(kunlog("shop", "shop_dumper", "dumper"), "pg_dump"), roles(kunlog("shop"))
with scratch_postgresql(newest_postgresql(None), tempfile.gettempdir()) as peer:
    load_roles(peer, first_roles)
    load(peer, first)
    second, second_roles = dump(peer, "pg_dump"), roles(peer)
    archive = f"{sys.argv[2]}/shop.dump"
    run("pg_dump", "-Fc", "-f", archive, env=peer.environment())
# PostgreSQL spells expressions in its own way. Rows, owners and privileges are the same text.
assert_same(first, second, re.compile(r"\d+\t|GRANT|REVOKE|SET SESSION|ALTER DEFAULT|.* OWNER TO|SELECT pg_catalog.setval").match)
assert_same(first_roles, second_roles)

kunlog("postgres").psql("DROP DATABASE shop")
kunlog("postgres").psql(f"DROP ROLE {', '.join(re.findall(r'CREATE ROLE (.*);', first_roles))}")
kunlog("postgres").psql("CREATE DATABASE shop")
load_roles(kunlog("shop"), second_roles)
load(kunlog("shop"), second)
assert_same(first, dump(kunlog("shop"), "pg_dump"))
assert_same(first_roles, roles(kunlog("shop")))
assert kunlog("shop", "shop_clerk", "clerk").psql("SELECT count(*), sales.total(1) FROM sales.large") == "100|10100"

# In parallel, each partition is emptied before its COPY: rows must not be passed on to the others then.
kunlog("postgres").psql("CREATE DATABASE parallel")
restore = ("pg_restore", "-j2", "-d", "parallel", archive)
run(*restore, env=kunlog("parallel").environment(), status=1, says="--load-via-partition-root")
for name in ("shop", "parallel"):
    kunlog("postgres").psql(f"DROP DATABASE {name}")
