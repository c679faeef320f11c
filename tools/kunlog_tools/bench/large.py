"""tools/bench large: what statements over many rows take, and what they cost those who use other tables of the shard."""

import contextlib
import json
import os
import statistics
import tempfile
import time
import urllib.request

from kunlog_tools.cluster import quick_start

from .common import command_line, machine, machine_text, now, percentile, progress, require_disk, write_report
from .moves import Load
from .postgresql import newest_postgresql, scratch_postgresql
from .sharded import Kunlog, PostgreSQL
from .watch import commit

# Statements whose time is compared, in the order in which they run.
CHANGES = {
    "UPDATE of a third": "UPDATE big SET n = n + 1 WHERE id % 3 = 0",
    # With a look-up that needs it: an index may go on being made when its statement has ended.
    "CREATE INDEX": "CREATE INDEX big_n ON big (n); SELECT count(*) FROM big WHERE n = 7",
    "DELETE of a third": "DELETE FROM big WHERE id % 3 = 0",
}
QUERIES = {
    "10,000 keys by = ANY": "SELECT count(*) FROM keys WHERE id = ANY ('{{{keys}}}')",
    "EXISTS over 10,000 rows": "SELECT count(*) FROM keys a WHERE EXISTS (SELECT 1 FROM keys b WHERE b.id = a.id + 1)",
    "EXISTS without an index": "SELECT count(*) FROM keys a WHERE EXISTS (SELECT 1 FROM keys b WHERE b.n = a.n + 1)",
}
KEYS = 10_000


def add_arguments(commands):
    large = commands.add_parser("large", help="statements over many rows, and who waits for them")
    large.add_argument("--against", default="postgresql", choices=["postgresql"], help="the other system")
    large.add_argument("--rows", type=int, default=1_000_000, help="rows of the large table (1,000,000)")
    large.add_argument("--clients", type=int, default=8, help="clients of the other table (8)")
    large.add_argument("--rounds", type=int, default=5, help="rounds of each query (5)")
    large.add_argument("--scratch", default="/var/tmp", help="where the servers live, on the disk to be measured (/var/tmp)")
    large.add_argument("--report", help="also put the table into this Markdown file")
    large.add_argument("--json", action="store_true", help="print one JSON document")
    large.set_defaults(run=benchmark)


def check_arguments(parser, arguments):
    if min(arguments.rows, arguments.clients, arguments.rounds) < 1:
        parser.error("every number must be at least 1")


def benchmark(arguments):
    binaries = newest_postgresql(None)
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch))
        document = {
            "benchmark": "large", "date": now(), "commit": commit(), "command": command_line(),
            "machine": machine() | {"file_system": require_disk(directory)}, "rows": arguments.rows}
        with scratch_postgresql(binaries, arguments.scratch) as database:
            document["postgresql"] = measure(PostgreSQL(database), arguments)
        kunlog = Kunlog(stack.enter_context(quick_start(arguments.kunlog, directory)))
        document["kunlog"] = measure(kunlog, arguments)
    if arguments.report:
        write_report(
            arguments.report, "large", "Statements over many rows", machine_text(document), document["command"], table(document))
    print(json.dumps(document, indent=1) if arguments.json else table(document))


def measure(system, arguments):
    """Seconds of each statement, and the latencies of the clients beside them."""
    placement = " WITH (shard = 1)" if system.name == "kunlog" else ""
    for name, rows in (("big", arguments.rows), ("keys", KEYS), ("other", KEYS)):
        system.query(f"CREATE TABLE {name} (id integer PRIMARY KEY, n integer NOT NULL, filler text){placement}")
        for begin in range(1, rows + 1, 50_000):
            end = min(begin + 49_999, rows)
            system.query(f"INSERT INTO {name} SELECT g, g, repeat('x', 40) FROM generate_series({begin}, {end}) AS s (g)")
        progress(f"{system.name}: {name} has {rows:,} rows")
    system.query("VACUUM ANALYZE")
    result = {"queries": {}, "changes": {}}
    keys = ",".join(str(key) for key in range(1, 2 * KEYS, 2))
    for name, sql in QUERIES.items():
        result["queries"][name] = statistics.median(
            seconds(system, sql.format(keys=keys)) for _ in range(arguments.rounds))
    leaders = leader_changes(system)
    # Clients that pause: what they wait for is the large statement, not each other.
    load = Load(
        system.database.port, "other", KEYS, arguments.clients, pause_seconds=0.02, nodes=nodes(system))
    time.sleep(10)
    spans = {}
    for name, sql in CHANGES.items():
        begun = time.time()
        result["changes"][name] = seconds(system, sql)
        spans[name] = (begun, time.time())
        progress(f"{system.name}: {name} took {result['changes'][name]:.2f} s")
        time.sleep(3)
    statements = load.stop()
    first = min(begun for begun, _ in spans.values())
    result["before_p99_ms"] = p99(one for one in statements if one[1] < first)
    result["beside_p99_ms"] = {
        name: p99(one for one in statements if one[1] > begun and one[0] < ended) for name, (begun, ended) in spans.items()}
    result["failures"] = load.failures[:3]
    if system.name == "kunlog":
        result["leader_changes"] = leader_changes(system) - leaders
        result["memory_bytes"] = largest_process(system)
    return result


def nodes(system):
    """How many ports in a row serve clients."""
    return 3 if system.name == "kunlog" else 1


def seconds(system, sql):
    """How long a statement takes in a session that is there already."""
    with contextlib.closing(system.connection()) as connection:
        connection.execute("SELECT 1")
        begun = time.monotonic()
        connection.execute(sql)
        return time.monotonic() - begun


def p99(statements):
    return percentile(sorted((ended - begun) * 1000 for begun, ended in statements), 0.99)


def largest_process(system):
    """The most memory that any process of the cluster has had resident."""
    most = 0
    for process in system.cluster.processes().values():
        with open(f"/proc/{process['pid']}/status", encoding="ascii") as status:
            most = max(most, *(int(line.split()[1]) * 1024 for line in status if line.startswith("VmHWM")))
    return most


def leader_changes(system):
    """How often replicas of shards have seen another leader; 0 for a system without."""
    if system.name != "kunlog":
        return 0
    with open(os.path.join(system.cluster.data, "cluster.json"), encoding="utf-8") as file:
        ports = [process["metrics_port"] for process in json.load(file)["processes"]]
    total = 0
    for port in ports:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=5) as answer:
            lines = answer.read().decode().splitlines()
        total += sum(float(line.split()[-1]) for line in lines if line.startswith("kunlog_raft_leader_changes_total"))
    return int(total)


def table(document):
    own, peer = document["kunlog"], document["postgresql"]
    lines = ["| | Kunlog | PostgreSQL |", "|---|---|---|"]
    for kind in ("changes", "queries"):
        lines += [f"| {name}, s | {own[kind][name]:.3f} | {peer[kind][name]:.3f} |" for name in own[kind]]
    lines.append(f"| others' p99 before, ms | {own['before_p99_ms']:.1f} | {peer['before_p99_ms']:.1f} |")
    lines += [
        f"| others' p99 during {name}, ms | {own['beside_p99_ms'][name]:.1f} | {peer['beside_p99_ms'][name]:.1f} |"
        for name in own["beside_p99_ms"]]
    lines += [
        "", f"Kunlog: {own['leader_changes']} leader changes, {len(own['failures'])} statements of others failed;"
        f" the largest process used {own['memory_bytes'] / (1 << 20):.0f} MB."]
    return "\n".join(lines)
