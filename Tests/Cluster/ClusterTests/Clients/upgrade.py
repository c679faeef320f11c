"""A rolling upgrade of a running quick start under load: upgrade.py NEW-KUNLOG DATA PORT"""
import collections
import sys

from operating import Writers, connect, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
run(kunlog, "cluster", "upgrade", "--binary", "/bin/true", "--data", data, status=1, says="is not kunlog")
writers = Writers(lambda: connect(f"{port},{port + 1},{port + 2}", host="127.0.0.1,127.0.0.1,127.0.0.1"), 6)
writers.go_on()
run(kunlog, "cluster", "upgrade", "--binary", kunlog, "--force", "--data", data, says="13 nodes were restarted")
run(kunlog, "cluster", "upgrade", "--data", data)
writers.go_on()
writers.stop()
print(writers.check(connect(port)), "rows;", collections.Counter(writers.errors))
# Sessions end only between transactions. A change of leader rolls back what is open, and says so.
assert all(state == "40001" or (step == "first" and state in ("57P01", None)) for step, state, _ in writers.errors)
