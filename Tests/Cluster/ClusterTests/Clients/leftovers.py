"""What moves have left behind at the storage nodes of a quick start, and whether the replicas of each shard hold the same rows.

Usage: leftovers.py --data DIR. Prints one JSON line: {"problems": [...], "tablets": {"1": ["t1.sqlite"], ...}}.
"""
import argparse
import hashlib
import json
import os
import re
import shutil
import sqlite3
import tempfile
import urllib.request

GAUGES = (
    "kunlog_storage_fenced_tablets", "kunlog_storage_arriving_tablets", "kunlog_storage_move_snapshots",
    "kunlog_storage_move_steps")
KEY_COLLATIONS = """
    SELECT DISTINCT part.coll FROM sqlite_master t, pragma_index_list(t.name) i, pragma_index_xinfo(i.name) part
    WHERE t.type = 'table' AND part.coll NOT IN ('BINARY', 'NOCASE', 'RTRIM')"""


def digest(path):
    """The node has locked the file, so a copy is read."""
    with tempfile.TemporaryDirectory() as folder:
        # The log first: a checkpoint meanwhile moves its pages to the file.
        if os.path.exists(path + "-wal"):
            shutil.copy(path + "-wal", folder)
        return rows_digest(shutil.copy(path, folder))


def rows_digest(path):
    """Of all rows, in an order that does not depend on how they came."""
    connection = sqlite3.connect(f"file:{path}?mode=ro", uri=True, timeout=5)
    try:
        # SQLite scans a table only if it knows the collations of its key. A scan compares nothing, so any function will do.
        for (collation,) in connection.execute(KEY_COLLATIONS).fetchall():
            connection.create_collation(collation, lambda left, right: 0)
        names = [
            name for (name,) in connection.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
            if not name.startswith(("_kunlog", "sqlite_"))]
        result = hashlib.sha256()
        for name in sorted(names):
            rows = connection.execute('SELECT * FROM "%s"' % name.replace('"', '""'))
            for row in sorted(repr(row) for row in rows):
                result.update(row.encode())
        return result.hexdigest()
    finally:
        connection.close()


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--data", required=True)
    data = parser.parse_args().data
    with open(os.path.join(data, "cluster.json"), encoding="utf-8") as file:
        processes = json.load(file)["processes"]
    problems, shards = [], {}
    for process in processes:
        if process["role"] != "storage":
            continue
        name = process["name"]
        try:
            text = urllib.request.urlopen(
                f"http://127.0.0.1:{process['metrics_port']}/metrics", timeout=5).read().decode()
        except OSError as error:
            problems.append(f"{name} does not answer: {error}")
            continue
        for gauge in GAUGES:
            value = re.search(rf"^{gauge}(?:\{{[^}}]*\}})? (\S+)$", text, re.MULTILINE)
            if value is None:
                problems.append(f"{name} does not report {gauge}")
            elif float(value[1]) > 0:
                problems.append(f"{name}: {gauge} is {value[1]}")
        folder = os.path.join(data, name, "tablets", "tablets")
        tablets = {}
        for file in sorted(file for file in os.listdir(folder) if file.endswith(".sqlite")):
            # A replica that came from a snapshot numbers the versions of a file anew. Two at once are both listed.
            plain = re.sub(r"-\d+", "", file)
            key = file if plain in tablets else plain
            try:
                tablets[key] = digest(os.path.join(folder, file))
            except (FileNotFoundError, sqlite3.DatabaseError) as error:
                # The node has changed the file while it was copied.
                tablets[key] = None
                problems.append(f"the rows of {file} at {name} cannot be read: {error}")
        shards.setdefault(str(process["shard"]), []).append((name, tablets))
    for shard, replicas in sorted(shards.items()):
        first, tablets = replicas[0]
        for name, others in replicas[1:]:
            if others.keys() != tablets.keys():
                problems.append(f"{name} has {sorted(others)}, {first} has {sorted(tablets)}")
            for file in sorted(others.keys() & tablets.keys()):
                if others[file] != tablets[file]:
                    problems.append(f"the rows of {file} differ at {name} and {first}")
    print(json.dumps({
        "problems": problems, "tablets": {shard: sorted(replicas[0][1]) for shard, replicas in shards.items()}}))


if __name__ == "__main__":
    main()
