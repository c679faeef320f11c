"""Follows docs/guides/install.md on machines that are namespaces: machines.py KUNLOG, or (as root) machines.py PACKAGE.deb

With a program, the lines that install the package are left out. `ssh` is a script that enters a machine's namespaces.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.request

from operating import Writers, connect, eventually, run

program = os.path.abspath(sys.argv[1])
is_package = program.endswith(".deb")
APART = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
if os.getpid() != 1:
    with tempfile.TemporaryDirectory(prefix="kunlog-machines-") as scratch:
        sys.exit(
            subprocess.call(
                ["unshare", *APART, *(["-r"] if os.getuid() else []), sys.executable, os.path.abspath(__file__), program],
                cwd=scratch,
            )
        )

home = pathlib.Path.cwd()
guide = (pathlib.Path(__file__).parents[4] / "docs/guides/install.md").read_text()
description, first, replacement = re.findall(r"```\w+\n(.*?)```", guide, re.S)
os.environ.update(HOME=str(home), PATH=f"{home}/bin:{os.environ['PATH']}:/usr/sbin:/sbin")
os.environ.pop("KUNLOG_DATA", None)


def shell(text, **options):
    return run("bash", "-ec", text, **options)


def own_disk(name):
    """Commands after which what a machine writes stays in its own folder."""
    if not is_package:
        return f"mkdir -p {name}/lib; mount --bind {name}/lib /var/lib; mount -t tmpfs none /run"
    return (
        "; ".join(
            f"mkdir -p {name}/{top} {name}/work-{top}; "
            f"mount -t overlay -o lowerdir=/{top},upperdir={name}/{top},workdir={name}/work-{top} none /{top}"
            for top in ("usr", "etc", "var")
        )
        + "; mount -t tmpfs none /run"
    )


def machine(number):
    host = f"10.0.0.{number}"
    process = subprocess.Popen(["unshare", *APART, "bash", "-ec", f"{own_disk(host)}; touch {host}/up; sleep 900 & wait"])
    eventually("the machine is up", (home / host / "up").exists)
    (home / host / "pid").write_text(run("pgrep", "-P", process.pid))
    shell(f"ip link add v{number} master bridge0 up type veth peer name eth0 netns {process.pid}")
    run("ssh", host, f"ip link set lo up; ip address add {host}/24 dev eth0; ip link set eth0 up")
    return process


def follow(commands):
    return shell("\n".join(line for line in commands.splitlines() if is_package or "apt-get" not in line))


def opener():
    return connect(5432, "admin", (home / ".kunlog/cluster/password").read_text().strip(), "10.0.0.1,10.0.0.2")


def leading_machines():
    return {shard["leader"][-1] for shard in json.loads(shell("kunlog cluster status --json"))["shards"]}


def describe(text):
    (home / "cluster.toml").write_text(text)


(home / "bin").mkdir()
(home / "bin/ssh").write_text(
    '#!/bin/sh\nplace=$HOME/${1#root@}; shift\nexec nsenter -t $(cat "$place/pid") -n -m -p sh -c "cd $place; $*"\n'
)
(home / "bin/ssh").chmod(0o755)
shell("ip link set lo up; ip link add bridge0 up type bridge; ip address add 10.0.0.100/24 dev bridge0")
machines = {number: machine(number) for number in range(1, 6)}
if is_package:
    shutil.copy(program, "kunlog.deb")
    shell(own_disk("operator"))
else:
    (home / "bin/kunlog").symlink_to(program)

describe(description)
follow("\n".join(first.splitlines()[:3]))
shell("kunlog cluster status", status=1, says="has no nodes yet")
assert "(Kunlog)" in follow("\n".join(first.splitlines()[3:]))
assert len(leading_machines()) == 2
writers = Writers(opener, 4)
writers.go_on()

with opener() as slow:
    slow.execute("begin; insert into ledger values (-1, 0)")
    shell("kunlog shard transfer 1", status=1, says="Transactions stay open")
    slow.execute("commit")
for shard in (1, 2):
    shell(f"kunlog shard transfer {shard} --to storage-{shard}-c", says=f"storage-{shard}-c leads shard {shard}")
assert leading_machines() == {"c"}
shell("kunlog cluster apply cluster.toml", says="spread ")
writers.go_on()
assert len(leading_machines()) == 2 and not writers.errors, writers.errors
opener().execute("delete from ledger where id = -1")

machines[3].kill()
writers.go_on()
eventually("the loss is seen", lambda: subprocess.call(["kunlog", "cluster", "status"], stdout=subprocess.DEVNULL) == 2)
description = description.replace('c = "10.0.0.3"', 'd = "10.0.0.4"')
describe(description)
shell("kunlog cluster apply cluster.toml", status=1, says="If it has not joined")
assert "remove   storage-2-c" in follow(replacement)
shell("kunlog cluster status", says="15 of 15 nodes up")

rules = home / "access.conf"
rules.write_text("host all all 10.0.0.0/24 scram-sha-256\n")
run("ssh", "10.0.0.4", "ip address flush dev eth0; ip address add 10.0.0.14/24 dev eth0")
describe(description.replace("10.0.0.4", "10.0.0.14") + f'[compute]\nmax-connections = 77\naccess-file = "{rules}"\n')
shell("\n".join(replacement.splitlines()[1:]))
eventually("all nodes are up", lambda: subprocess.call(["kunlog", "cluster", "status"], stdout=subprocess.DEVNULL) == 0)
shell("kunlog cluster status", says="10.0.0.14:6001")
shell("kunlog cluster apply cluster.toml", says="The nodes are as described.")
assert opener().execute("show max_connections").fetchone() == ("77",)
writers.go_on()
writers.stop()
print(f"{writers.check(opener())} rows; errors: {sorted({error[:2] for error in writers.errors}, key=str)}")

rules.write_text("hostssl all admin 10.0.0.100/32 trust\n")
shell("psql -w -h 10.0.0.1 -U admin postgres -c 'select 1'")
shell("PGSSLMODE=disable psql -w -h 10.0.0.1 -U admin postgres", status=2, says="no pg_hba.conf entry")
web = urllib.request.build_opener(urllib.request.ProxyHandler({}))
targets = [group["targets"][0] for group in json.load(web.open("http://10.0.0.2:6101/targets"))]
assert len(targets) == 15 and all(b"kunlog_" in web.open(f"http://{target}/metrics").read() for target in targets), targets

describe('[machines]\ne = "10.0.0.5"\n[shards.1]\n[shards.2]\n')
follow("""kunlog backup create --folder backups
kunlog backup restore --folder backups --into copy --description cluster.toml
ssh root@10.0.0.5 'cat > kunlog.deb && apt-get install -y ./kunlog.deb' < kunlog.deb
ssh root@10.0.0.5 kunlog cluster join < copy/tokens/e
kunlog cluster apply cluster.toml --data copy""")
writers.check(connect(5432, "admin", (home / ".kunlog/cluster/password").read_text().strip(), "10.0.0.5"))
shell("ssh root@10.0.0.1 kunlog cluster join < copy/tokens/e", status=1, says="another cluster")
if is_package:
    shell("kunlog quickstart --detach; PGPASSWORD=abc psql -h 127.0.0.1 -p 5401 -U abc postgres -c 'create table t (a int)'")
