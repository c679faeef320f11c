"""What moves have left behind at the storage nodes of a quick start, and whether the replicas of each shard have the same tablets.

Usage: leftovers.py --data DIR. Prints one JSON line: {"problems": [...], "tablets": {"1": ["t1.sqlite"], ...}}.
"""
import argparse
import json
import os
import re
import urllib.request

GAUGES = (
    "kunlog_storage_fenced_tablets", "kunlog_storage_arriving_tablets", "kunlog_storage_move_snapshots",
    "kunlog_storage_move_steps")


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
        # Replicas number the versions of a file apart. Two at once are both listed.
        tablets = sorted(re.sub(r"-\d+", "", file) for file in os.listdir(folder) if file.endswith(".sqlite"))
        shards.setdefault(str(process["shard"]), []).append((name, tablets))
    for replicas in shards.values():
        first, tablets = replicas[0]
        problems += [f"{name} has {others}, {first} has {tablets}" for name, others in replicas if others != tablets]
    print(json.dumps({
        "problems": problems, "tablets": {shard: sorted(replicas[0][1]) for shard, replicas in shards.items()}}))


if __name__ == "__main__":
    main()
