"""How Kunlog's tables lie: the answers must not depend on it."""

import re
from collections.abc import Callable

from kunlog_tools.bench.common import wait_until
from kunlog_tools.cluster import Cluster

from .connection import Answer

PARTITIONS = 4
SHARDS = 2
TABLE = re.compile(r"\s*create\s+table\s+(?:if\s+not\s+exists\s+)?([\w.]+)\s*\(\s*(\w+)\s+\w", re.IGNORECASE)
KEY = re.compile(r"\bprimary\s+key\s*\(\s*(\w+)", re.IGNORECASE)

Run = Callable[[str], list[Answer]]


def ends_with_columns(sql: str) -> bool:
    """Whether nothing follows the list of columns."""
    depth = 0
    for position, character in enumerate(sql):
        depth += (character == "(") - (character == ")")
        if character == ")" and depth == 0:
            return not sql[position + 1:].strip()
    return False


class Layout:
    """Tables as the statements say: each on the shard that Kunlog chooses."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster

    def arrange(self, tables: list[str]) -> None:
        """A generator calls this once its tables have their rows and indexes."""

    def create(self, sql: str, run: Run) -> list[Answer]:
        """Runs any statement; a CREATE TABLE in the layout's way."""
        table = TABLE.match(sql)
        if table is None or not ends_with_columns(sql):
            return run(sql)
        return self.create_table(sql, table.group(1), table.group(2), run)

    def create_table(self, sql: str, _name: str, _first: str, run: Run) -> list[Answer]:
        return run(sql)


class Spread(Layout):
    """Tables on one shard after the other, so that joins and transactions meet several."""

    created = 0

    def create_table(self, sql: str, _name: str, _first: str, run: Run) -> list[Answer]:
        self.created += 1
        return run(f"{sql} WITH (shard = {self.created % SHARDS + 1})")


class Partitioned(Layout):
    """Tables of four hash partitions, which lie on both shards, wherever their keys allow it."""

    options = ""

    def create_table(self, sql: str, name: str, first: str, run: Run) -> list[Answer]:
        key = KEY.search(sql)
        answers = run(f"{sql} PARTITION BY HASH ({key.group(1) if key else first}){self.options}")
        if any(answer.sqlstate for answer in answers):
            return run(sql)
        for remainder in range(PARTITIONS):
            run(f"CREATE TABLE {name}_part{remainder} PARTITION OF {name}"
                f" FOR VALUES WITH (MODULUS {PARTITIONS}, REMAINDER {remainder})")
        return answers


class Grouped(Partitioned):
    """The same in one table group, so that shards join them. A table named `small` is a mirror table."""

    options = " WITH (tablegroup = compat)"

    def create_table(self, sql: str, name: str, first: str, run: Run) -> list[Answer]:
        return run(f"{sql} WITH (shard = all)") if name == "small" else super().create_table(sql, name, first, run)


class MySQLPartitioned(Layout):
    def create_table(self, sql: str, _name: str, first: str, run: Run) -> list[Answer]:
        return run(f"{sql} PARTITION BY HASH ({first}) PARTITIONS {PARTITIONS}")


class Split(Layout):
    """Tables in pieces on both shards, by hash and by range in turn. Up to three indexes of each are made global."""

    def arrange(self, tables: list[str]) -> None:
        psql = self.cluster.database.psql
        for place, table in enumerate(tables):
            cuts = ["--at=1", "--at=2", "--at=400"] if place % 2 else ["--into=3"]
            self.cluster.run("table", "split", table, "--alone", "--spread", *cuts)
            for index in psql(f"SELECT indexrelid::regclass FROM pg_index WHERE indrelid = '{table}'::regclass"
                              " AND NOT indisprimary ORDER BY indexrelid LIMIT 3").splitlines():
                psql(f"ALTER INDEX {index} SET (global = true)")
        unfinished = "SELECT index_name FROM kunlog.global_indexes WHERE state <> 'readable'"
        wait_until("the global indexes are readable", lambda: not psql(unfinished))


LAYOUTS = {"plain": Layout, "shards": Spread, "partitions": Partitioned, "group": Grouped, "pieces": Split}
MYSQL_LAYOUTS = {"plain": Layout, "partitions": MySQLPartitioned, "pieces": Split}
