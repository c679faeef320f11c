"""What an auditor can rely on after the routine records are pruned."""

import argparse
import json
import random
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, end_with_parent, free_ports, progress, run, wait_until

EXAMPLES = ROOT / "examples"
# The files of the two kinds of proof, and the option that names their head.
PROOFS = {"record.json": "--head", "growth.json": "--from"}
# Appends the commands on standard input, each as a record, and prints the events of the last one.
APPEND = """
import argparse, json, sys, metadata_log
from google.protobuf import json_format
service, calls, _ = metadata_log.protocol()
parser = argparse.ArgumentParser()
metadata_log.add_connection_arguments(parser)
stub = calls.MetadataStub(metadata_log.Replicas(parser.parse_args()).channel())
for line in sys.stdin:
    answer = stub.Append(json_format.Parse('{"commands": [' + line + ']}', service.AppendRequest()), timeout=60)
    assert answer.HasField("appended"), answer
print(json_format.MessageToJson(answer.appended))
"""


def require(condition: object, text: str) -> None:
    if not condition:
        raise Failure(text)


class Node:
    """A single meta node that keeps few routine records."""

    def __init__(self, program: str, folder: Path) -> None:
        self.program, self.folder, self.address = program, folder, f"127.0.0.1:{free_ports(1)[0]}"
        self.access = ["--endpoints", self.address, "--authority", f"{folder}/ca/ca.pem"]
        self.access += ["--certificate", f"{folder}/ca/auditor.pem", "--key", f"{folder}/ca/auditor.key"]
        meta = "node --role meta --name meta-1 --node-id 1 --host 127.0.0.1"
        for words in "init-ca", meta, "operator --name auditor --role admin":
            self.offline("cert", *words.split(), "--directory", "ca")

    def offline(self, *words: str) -> str:
        return str(run([self.program, *words], cwd=self.folder, timeout=7200))

    def ask(self, *words: str) -> str:
        return self.offline(*words, *self.access)

    def append(self, *commands: Any) -> Any:
        lines = "".join(json.dumps(command) + "\n" for command in commands)
        return json.loads(run([sys.executable, "-B", "-c", APPEND, *self.access], input=lines, cwd=EXAMPLES / "python"))

    @contextmanager
    def running(self, data: str, cluster: str) -> Iterator[float]:
        """Yields the seconds until it has answered."""
        words = f"meta run --name meta-1 --node-id 1 --cluster-id {cluster} --listen {self.address} --member 1={self.address}"
        words += " --certificate ca/meta-1.pem --key ca/meta-1.key --authority ca/ca.pem"
        words += f" --data {data} --archive-mb 0 --snapshot-mb 4"
        began = time.monotonic()
        with (self.folder / "meta.log").open("ab") as log:
            process = subprocess.Popen([self.program, *words.split()], cwd=self.folder, stderr=log, preexec_fn=end_with_parent)
        try:
            wait_until("the meta node leads", lambda: "leader" in self.ask("meta", "status"))
            yield time.monotonic() - began
        finally:
            process.terminate()
            process.wait()

    def size(self) -> int:
        return sum(path.stat().st_size for path in (self.folder / "data").rglob("*") if path.is_file())


def fill(node: Node, given: argparse.Namespace) -> None:
    """Ten rounds of definitions and routine records. A head is kept after the first round, and the key is rotated later."""
    created = node.append({"create_sequence": {"schema_id": 2200, "name": "s", "owner_id": 10}})
    sequence = str(created["events"][0]["sequenceCreated"]["id"])
    sizes = []
    for step in range(10):
        node.append(*({"create_role": {"name": f"role_{n}", "connection_limit": -1}} for n in range(step, given.definitions, 10)))
        load = f"bench meta load --stream --outstanding 1000 --sequence {sequence} --total {given.routine // 10}"
        node.ask(*load.split())
        if step == 0:
            (node.folder / "head.json").write_text(node.ask("log", "head", "--json"))
        if step == 5:
            node.ask("log", "key", "--rotate")
        if given.routine >= 1_000_000:
            time.sleep(3)
            sizes.append(node.size())
            progress(f"{(step + 1) * given.routine // 10:,} routine records: the directory has {sizes[-1] / 1e6:.1f} MB")
    require(not sizes or sizes[-1] <= 1.2 * sizes[0], "the directory has grown by more than a fifth")


def check_export(node: Node, name: str, given: argparse.Namespace) -> None:
    node.ask("log", "export", name)
    offline = ["--data", name, "--head", "head.json"]
    node.offline("log", "verify", *offline)
    run([sys.executable, EXAMPLES / "verify-export.py", name, "head.json"], cwd=node.folder)
    shown = node.offline("log", "show", "--kind", "RoleCreated", *offline)
    require(shown.count("RoleCreated") == given.definitions + 1, "the export lacks definitions")
    require("by auditor" in node.offline("log", "blame", "role", "role_0", *offline), "blame does not name the author")
    require("role_1" in node.offline("log", "diff", "3", *offline), "diff lacks a role")
    node.offline("log", "replay", "--into", "replayed", *offline)


def check_online(node: Node) -> None:
    record = str(json.loads(node.ask("log", "blame", "role", "role_0", "--json"))["lives"][0]["created_at"])
    for name, option in PROOFS.items():
        (node.folder / name).write_text(node.ask("log", "prove", *([record] if option == "--head" else []), option, "head.json"))
        run([sys.executable, EXAMPLES / "verify-proof.py", name, option, "head.json"], cwd=node.folder)
    node.ask("log", "verify", "--head", "head.json")
    require("role_0" in node.ask("log", "at", "--index", record, "--list", "role"), "a past state lacks its role")
    require("equals the live state" in node.ask("log", "replay", "--into", "replayed"), "the replay differs")


def forgeries(export: bytes, head: bytes, given: argparse.Namespace) -> Iterator[tuple[bytes, bytes]]:
    lines, chance = export.splitlines(keepends=True), random.Random(given.seed)
    for changed in lines[:-1], lines[:-2] + lines[-1:], lines[:3] + lines[4:], lines[:3] + lines[2:]:
        yield b"".join(changed), head
    yield b"".join([*lines[:2], lines[3], lines[2], *lines[4:]]), head

    for number in range(given.changes):
        yield changed_byte(export, chance, len(export) - len(lines[-1]) if number % 2 else 0), head
        yield export, changed_byte(head, chance)


def changed_byte(content: bytes, chance: random.Random, first: int = 0) -> bytes:
    place = chance.randrange(first, len(content))
    return content[:place] + bytes([content[place] ^ 1 << chance.randrange(7)]) + content[place + 1:]


def check_forged_proofs(node: Node, given: argparse.Namespace) -> None:
    for name, option in PROOFS.items():
        proof, chance, refused = (node.folder / name).read_bytes(), random.Random(given.seed), 0
        example = [sys.executable, "-S", str(EXAMPLES / "verify-proof.py"), "forged.json", option, "head.json"]
        if option == "--from":
            (node.folder / "later.json").write_text(json.dumps(json.loads(proof)["second"]))
            example += ["--head", "later.json"]
        expected = run([*example[:3], name, *example[4:]], cwd=node.folder)
        for number in range(given.changes):
            (node.folder / "forged.json").write_bytes(changed_byte(proof, chance))
            result = subprocess.run(example, cwd=node.folder, capture_output=True, text=True, check=False)
            require(result.returncode or result.stdout == expected, f"forgery {number} of {name} passes: {result.stdout}")
            refused += result.returncode != 0
        print(f"{refused} of {given.changes} forgeries of {name} are refused, and the others change no output")


def check_forgeries(node: Node, given: argparse.Namespace) -> None:
    show = [node.program, "log", "show", "--json", "--data", "forged", "--head", "forged.json"]
    export, head = (node.folder / "export").read_bytes(), (node.folder / "head.json").read_bytes()
    expected, refused = node.offline("log", "show", "--json", "--data", "export"), 0
    for number, (forged, forged_head) in enumerate(forgeries(export, head, given)):
        (node.folder / "forged").write_bytes(forged)
        (node.folder / "forged.json").write_bytes(forged_head)
        result = subprocess.run(show, cwd=node.folder, capture_output=True, check=False)
        require(result.returncode >= 0, f"forgery {number} ends the program with a signal")
        harmless = number >= 5 and result.stdout.decode() == expected
        require(not result.stdout if result.returncode else harmless, f"forgery {number} passes")
        refused += result.returncode != 0
        if number < 5:
            example = [sys.executable, str(EXAMPLES / "verify-export.py"), "forged", "forged.json"]
            status = subprocess.run(example, cwd=node.folder, capture_output=True, check=False).returncode
            require(status, f"the example passes {number}")
    print(f"{refused} of {2 * given.changes + 5} forgeries are refused, and the others change no output")


def check_auditor(program: str, folder: Path, given: argparse.Namespace) -> None:
    node, cluster = Node(program, folder), uuid.uuid4()
    with node.running("data", cluster.hex):
        node.ask("bench", "meta", "load", "--total", "1")
        fill(node, given)
        wait_until("routine records are pruned", lambda: any(folder.glob("data/metadata/chronicle/*.records")))
    with node.running("data", cluster.hex) as seconds:
        print(f"the meta node answers {seconds:.1f} s after its start")
        check_online(node)
        check_export(node, "export", given)
        node.ask("meta", "backup", "backup")
    node.offline("meta", "restore", "backup", "--into", "restored", "--member", f"1={node.address}")
    with node.running("restored/meta-1", (folder / "restored/cluster-id").read_text().strip()):
        check_online(node)
        check_export(node, "export-after-restore", given)
    check_forgeries(node, given)
    check_forged_proofs(node, given)
