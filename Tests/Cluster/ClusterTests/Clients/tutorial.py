"""Follows docs/tutorial.md: tutorial.py KUNLOG POSTGRES_PORT NODE_PORT

One shell runs the page's `sh` blocks, and gives its `sql` blocks to psql. A `text` block is the output of the block before
it, where `…` stands for any text. The cluster takes 7 ports from POSTGRES_PORT, and 18 each from NODE_PORT and NODE_PORT + 100.
"""

import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass

PAGE = pathlib.Path(__file__).resolve().parents[4] / "docs/tutorial.md"
TIMEOUT_SECONDS = 500


@dataclass
class Step:
    line: int
    script: str
    output: str = "…"


def read_steps(postgres_port: int, node_port: int) -> list[Step]:
    page = re.sub(r"\b540\d\b", lambda port: str(int(port[0]) - 5401 + postgres_port), PAGE.read_text())
    page = page.replace("--node-port 6001", f"--node-port {node_port}")
    steps: list[Step] = []
    for block in re.finditer(r"^```(\w*)\n(.*?)^```", page, re.S | re.M):
        language, text = block.groups()
        if language == "text":
            steps[-1].output = text
        else:
            script = {"sh": text, "sql": f"psql -X -v ON_ERROR_STOP=1 <<'SQL'\n{text}SQL\n"}[language]
            steps.append(Step(page.count("\n", 0, block.start()) + 1, script))
    return steps


def matches(expected: str, output: str) -> bool:
    def trimmed(text: str) -> str:
        return "\n".join(line.rstrip() for line in text.rstrip().splitlines())

    return re.fullmatch(".*".join(map(re.escape, trimmed(expected).split("…"))), trimmed(output), re.S) is not None


def follow(steps: list[Step], folder: pathlib.Path) -> list[str]:
    """Runs the steps until one fails. Returns what went differently from the page."""
    script = "".join(f"exec > {step.line}.output 2>&1\n{step.script}touch {step.line}.done\n" for step in steps)
    environment = {"HOME": str(folder), "PATH": f"{folder}/bin:{os.environ['PATH']}", "LC_ALL": "C.UTF-8"}
    with subprocess.Popen(["bash", "-ec", script], cwd=folder, env=environment, stdin=subprocess.DEVNULL, process_group=0) as shell:
        try:
            shell.wait(TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            print(f"the tutorial takes longer than {TIMEOUT_SECONDS} s", file=sys.stderr)
        finally:
            if shell.poll() is None:
                os.killpg(shell.pid, signal.SIGKILL)
    problems: list[str] = []
    for step in steps:
        place, output = f"docs/tutorial.md:{step.line}", (folder / f"{step.line}.output").read_text()
        if not (folder / f"{step.line}.done").exists():
            return [*problems, f"{place}: this fails:\n{step.script}It prints:\n{output}"]
        if not matches(step.output, output):
            problems.append(f"{place}: the page shows:\n{step.output}The output is:\n{output}")
    return problems


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    program, steps = os.path.abspath(sys.argv[1]), read_steps(int(sys.argv[2]), int(sys.argv[3]))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    with tempfile.TemporaryDirectory(prefix="kunlog-tutorial-") as name:
        folder = pathlib.Path(name)
        (folder / "bin").mkdir()
        (folder / "bin/kunlog").symlink_to(program)
        try:
            problems = follow(steps, folder)
        finally:
            subprocess.run([program, "quickstart", "stop", "--data", folder / "demo"], capture_output=True)
    if problems:
        sys.exit("\n".join(problems))
    print(f"{len(steps)} steps of the tutorial do what the page says")


if __name__ == "__main__":
    main()
