"""The console in Chromium: console.py KUNLOG DATA PORT [FOLDER FOR SCREENSHOTS]"""

import base64
import concurrent.futures
import importlib.resources
import json
import pathlib
import re
import socket
import ssl
import sys
import threading
import time
import urllib.error
import urllib.request

from operating import Writers, connect, eventually, kill, refused, run, started
from playwright.sync_api import expect, sync_playwright

sys.path.insert(0, str(pathlib.Path(__file__).parents[4] / "tools"))
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
pictures = sys.argv[4] if len(sys.argv) > 4 else None
address, token = (pathlib.Path(data, name).read_text() for name in ("run/console", "console.token"))
AXE = (importlib.resources.files("axe_playwright_python") / "axe.min.js").read_text()
HOSTILE = "<img src=x onerror=alert(1)>"
db = connect(port)
problems: list[object] = []
expect.set_options(timeout=60_000)


def status(path, bearer=token, method="GET", base=address, context=None, **headers):
    request = urllib.request.Request(base + path, method=method, headers=headers | {"Authorization": f"Bearer {bearer}"})
    try:
        with urllib.request.urlopen(request, timeout=60, context=context) as response:
            return response.status
    except urllib.error.HTTPError as error:
        return error.code


def ask(path, bearer=token):
    request = urllib.request.Request(f"{address}api/{path}", headers={"Authorization": f"Bearer {bearer}"})
    with urllib.request.urlopen(request, timeout=60) as response:
        return json.load(response)


def next_frame():
    """Waits for the console's next round of measurements, and returns its time."""
    before = ask("work")["window"][1]
    while (end := ask("work")["window"][1]) == before:
        time.sleep(0.5)
    return end


def open_page(browser, link):
    page = browser.new_page(viewport={"width": 1280, "height": 800})
    page.on("console", lambda message: message.type in ("error", "warning") and problems.append(message.text))
    page.on("pageerror", lambda error: problems.append(str(error)))
    page.on("request", lambda request: request.url.startswith(link.split("#")[0]) or problems.append(request.url))
    page.goto(link)
    return page


def inspect(page, name):
    """Wide and narrow, light and dark: nothing is wider than the window, and axe-core finds nothing serious."""
    browser = page.context.new_cdp_session(page)
    browser.send("Runtime.evaluate", {"expression": f"if (!window.axe) {{ {AXE}\n }}"})
    for width, scheme in (
        ((375, "dark"), (375, "light"), (1280, "dark"), (1280, "light")) if pictures else ((375, "dark"), (1280, "light"))
    ):
        page.set_viewport_size({"width": width, "height": 800})
        page.emulate_media(color_scheme=scheme)
        assert page.evaluate("document.documentElement.scrollWidth") <= width, (name, width)
        findings = page.evaluate("axe.run({preload: false}).then(result => result.violations)")
        problems.extend(
            (name, width, found["id"], found["nodes"][0]["html"])
            for found in findings
            if found["impact"] in ("serious", "critical")
        )
        if pictures:
            page.screenshot(path=f"{pictures}/{name}-{width}-{scheme}.png", full_page=not page.locator("dialog[open]").count())


def go(page, name):
    page.get_by_role("navigation", name="Pages").get_by_role("link", name=name).click()


def confirm(page, label, command, within="main"):
    page.locator(within).get_by_role("button", name=f"{label}…").click()
    expect(page.locator("dialog[open] pre")).to_contain_text(command)
    page.locator("dialog[open]").get_by_role("button", name=label, exact=True).click()
    expect(page.locator("dialog[open] [role=status]")).to_contain_text("Done.")
    page.keyboard.press("Escape")


def spike():
    """Quick statements all the time, and one bad query for a while. Returns when that began and ended, and its calls."""
    db.execute("create table visits (id int primary key, page int) with (shard = 1)")
    db.execute("insert into visits select g, g % 100 from generate_series(1, 1500) g")
    db.execute("create sequence reports")
    calm, over = threading.Event(), threading.Event()

    def repeat(node, statements, until):
        rounds = 0
        with connect(port + node) as client:
            while not until.wait(0.1 if until is over else 0):
                for statement in statements:
                    client.execute(f"{statement} /* request {time.monotonic_ns()} */")
                rounds += 1
        return rounds

    quick = ["begin", "update visits set page = page + 1 where id = 7", "end", f'select page as "{HOSTILE}" from visits limit 1']
    bad = ["select nextval('reports'), (select count(*) from visits a, visits b where a.page < b.page)"]
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        try:
            loads = [pool.submit(repeat, 0, quick, over)]
            for _ in range(5 if pictures else 2):
                began = next_frame()
            db.execute("comment on table visits is 'the report is deployed'")
            loads += [pool.submit(repeat, node, bad, calm) for node in range(3)]
            assert refused(connect(port), "set statement_timeout = 300; select pg_sleep(60)") == "57014"
            assert refused(db, "alter role nobody password 'hush'") == "42704"
            for _ in range(2):
                next_frame()
            calm.set()
            concurrent.futures.wait(loads[1:])
            ended = next_frame()
            for _ in range(3 if pictures else 2):
                next_frame()
        finally:
            calm.set()
            over.set()
    rounds = [load.result() for load in loads]
    return began, ended, sum(rounds[1:])


def the_spike_is_explained(browser):
    began, ended, calls = spike()
    drawn = db.execute("select last_value from reports").fetchone()
    # The nodes forget; the console does not.
    db.execute("select pg_stat_statements_reset()")
    page = open_page(browser, f"{address}#token={token}")
    go(page, "Work")
    ranking = page.get_by_role("group", name="Statements")
    first = ranking.locator("tbody tr").first
    expect(first).to_contain_text("from visits a, visits b")
    first.locator("summary").click()
    expect(first.locator("pre")).to_contain_text("Remote")
    # Each call was counted once, and showing the plan has made none.
    expect(first.locator("td").nth(2)).to_have_text(f"{calls:,}")
    assert db.execute("select last_value from reports").fetchone() == drawn
    during = json.dumps(ask(f"work?from={began}&to={ended}"))
    assert "ALTER ROLE" in during and "hush" not in during
    assert ask("work")["statements"][0]["requests"] > 0
    expect(ranking.locator("tr", has_text="pg_sleep")).to_contain_text("1 failed")
    expect(ranking).to_contain_text(HOSTILE)
    assert page.locator("main img").count() == 0
    inspect(page, "work")

    plot = page.get_by_role("img", name="Time spent in statements")

    def points():
        return [(float(x), float(y)) for x, y in re.findall(r"([\d.]+) ([\d.]+)h", plot.locator(".series0").get_attribute("d"))]

    def click(point):
        plot.click(position={"x": plot.bounding_box()["width"] * point[0] / 100, "y": 40})

    click(min(points(), key=lambda point: point[1]))
    expect(page.locator(".timebar")).to_contain_text("Record")
    assert began <= int(re.findall(r"period=(\d+)", page.url)[0]) <= ended, page.url
    page.goto(f"{address}#/work?period={ended + 10_000}-{ended + 20_000}")
    expect(ranking).not_to_contain_text("visits b")
    expect(ranking).to_contain_text("update visits")
    page.get_by_role("button", name="Earlier change").click()
    expect(page).to_have_url(re.compile(r"work\?at=\d+$"))
    expect(plot.locator(".period")).to_have_attribute("d", re.compile("^M"))
    page.goto(f"{address}#/work?period={began}-{ended}")
    expect(page.get_by_role("group", name="Events")).to_contain_text("the report is deployed")
    expect(plot.locator(".marks")).to_have_attribute("d", re.compile("^M"))
    inspect(page, "period")
    page.get_by_role("group", name="Nodes").get_by_role("link", name=re.compile("storage-1")).first.click()
    expect(page.get_by_role("img", name="Requests per second")).to_be_visible()
    inspect(page, "node")
    page.close()


def backups_and_streams_are_steered(page):
    assert status("api/run?action=backup&verb=create", method="POST") == 404
    pathlib.Path(data, "backup.toml").write_text(f'folder = "{data}/backups"\n')
    assert status("api/command?action=backup&verb=restore") == status("api/command?action=drop-slot&slot=--help") == 404
    db.execute("select pg_create_logical_replication_slot('warehouse', 'pgoutput')")
    go(page, "Backups")
    for label, verb in ("Back up", "create"), ("Archive logs", "archive"), ("Verify", "verify"), ("List", "list"):
        confirm(page, label, f"kunlog backup {verb} --config")
        expect(page.locator("main")).to_contain_text(f"done kunlog backup {verb}")
    expect(page.locator("main")).to_contain_text(re.compile("Logs were archived.*the backup of .* is complete", re.DOTALL))
    with scratch_postgresql(newest_postgresql(None), "/var/tmp", ["-c", "wal_level=logical"]) as source:
        source.psql("create table items (id int primary key); insert into items values (1)")
        url = f"postgresql://{source.user}@{source.host}:{source.port}/{source.database}"
        pathlib.Path(data, "source.password").write_text(source.password)
        options = ["--database", "shop", "--owner", "abc", "--password-file", f"{data}/source.password"]
        run(kunlog, "import", "start", url, *options, "--data", data)
        expect(page.get_by_role("button", name="Cut over…")).to_be_visible()
        inspect(page, "backups")
        for label in "Pause", "Resume", "Abort":
            confirm(page, label, f"kunlog import {label.lower()} shop")
        expect(page.locator("article")).to_contain_text("aborted")
    operator = run(kunlog, "access", "token", "create", "--name", "oncall", "--role", "operator", "--data", data).strip()
    for action in "backup&verb=list", "drop-slot&slot=warehouse":
        assert status(f"api/run?action={action}", operator, "POST") == 403
    assert "last_command" not in ask("backups", operator) and "statements" not in ask("work", operator)
    confirm(page, "Drop", "kunlog slot drop warehouse")
    expect(page.locator("main")).to_contain_text("No slots.")
    run(kunlog, "slot", "drop", "warehouse", "--data", data, status=1, says="does not exist")


def leaders_are_switched(page):
    go(page, "Cluster")
    for card, command in ("[data-shard='2']", "shard transfer 2"), ("article:has-text('Metadata log')", "meta transfer"):
        leader = page.locator(f"{card} li", has_text="leader")
        former = leader.get_attribute("data-node")
        confirm(page, "Switch leader", f"kunlog {command} --to", card)
        expect(page.locator(f"{card} li:not([data-node='{former}'])", has_text="leader")).to_be_visible()


def tables_appear_and_move(page):
    expect(page.get_by_role("heading", name="All is well")).to_be_visible()
    assert token not in page.url
    db.execute(f'create table "{HOSTILE}" (id int primary key) with (shard = 1); comment on table "{HOSTILE}" is \'<script>\'')
    db.execute("create table invoices (id serial primary key, total numeric not null) with (shard = 2)")
    db.execute("insert into invoices (total) select g from generate_series(1, 20000) g")
    page.locator("[data-shard='1']").get_by_role("link", name=HOSTILE).click()
    expect(page.locator("h1")).to_have_text(f"public.{HOSTILE}")
    assert page.locator("main img, main script").count() == 0
    confirm(page, "Move", f"kunlog table move 'public.\"{HOSTILE}\"' --to 2")
    writers = Writers(lambda: connect(port + 1), 3)
    go(page, "Cluster")
    page.locator("[data-shard='1']").get_by_role("link", name="public.ledger").click()
    page.get_by_role("button", name="Move…").click()
    page.get_by_label("Keep the source").check()
    page.get_by_label("Reason").fill(f"--to 1; {HOSTILE}")
    expect(page.locator("dialog[open] pre")).to_contain_text(f"--keep-source '--reason=--to 1; {HOSTILE}'")
    inspect(page, "dialog")
    page.locator("dialog[open]").get_by_role("button", name="Move", exact=True).click()
    expect(page.locator("dialog[open] [role=status]")).to_contain_text("Done.")
    page.keyboard.press("Escape")
    expect(page.locator("main")).to_contain_text("TabletRouted")
    inspect(page, "object")
    go(page, "Moves")
    expect(page.get_by_role("button", name="Reverse…")).to_be_visible()
    inspect(page, "moves")
    confirm(page, "Complete", "kunlog migration complete 2")
    expect(page.locator("tr", has_text="public.ledger")).to_contain_text(re.compile(f"UTC.*console--to 1; {re.escape(HOSTILE)}"))
    page.get_by_role("button", name="Rebalancer's plan…").click()
    expect(page.locator("dialog[open]")).to_contain_text("Before")
    inspect(page, "plan")
    page.keyboard.press("Escape")
    go(page, "Cluster")
    expect(page.locator("[data-shard='2']")).to_contain_text("public.ledger")
    inspect(page, "cluster")
    sessions_are_shown(page)
    writers.stop()
    assert not writers.errors and writers.check(db), writers.errors
    assert db.execute("select distinct login from kunlog.history where kind = 'MigrationPlanned'").fetchall() == [("console",)]


def changes_are_steered(page):
    def state(number):
        return db.execute("select state from kunlog.migrations where migration = %s", [number]).fetchone()[0]

    def newest():
        return db.execute("select max(migration) from kunlog.migrations").fetchone()[0]

    def pieces():
        return db.execute("select count(*) from kunlog.pieces where table_name = 'public.invoices'").fetchone()[0]

    run(kunlog, "table", "move", "invoices", "--to", "1", "--throttle", "1KB", "--no-wait", "--data", data)
    go(page, "Moves")
    for label in "Pause", "Resume", "Abort":
        confirm(page, label, f"kunlog migration {label.lower()} {newest()}")
    eventually("the move is aborted", lambda: state(newest()) == "rolled back")
    run(kunlog, "table", "move", "invoices", "--to", "1", "--keep-source", "--data", data)
    confirm(page, "Reverse", f"kunlog migration reverse {newest()}")
    expect(page.locator("main")).to_contain_text("Nothing is in progress")
    go(page, "Cluster")
    page.locator("[data-shard='2']").get_by_role("link", name="public.invoices").click()
    confirm(page, "Split", "kunlog table split public.invoices --into 2")
    assert pieces() == 2
    confirm(page, "Merge", "kunlog table merge public.invoices")
    assert pieces() <= 1 and db.execute("select count(*) from invoices").fetchone() == (20000,)
    go(page, "Moves")
    expect(page.get_by_role("group", name="Finished")).to_contain_text("merge")
    expect(page.locator("main")).not_to_contain_text("a dropped table")
    inspect(page, "finished")


def a_shard_is_added(page):
    go(page, "Cluster")
    confirm(page, "Add a shard", "kunlog shard add")
    expect(page.locator("[data-shard='3'] li", has_text="leader")).to_be_visible()


def it_listens_with_tls():
    certificate, key = f"{data}/browser.pem", f"{data}/browser.key"
    request = "req -x509 -newkey ed25519 -nodes -subj /CN=console -addext subjectAltName=IP:127.0.0.1"
    run("openssl", *request.split(), "-out", certificate, "-keyout", key)
    listen = f"127.0.0.1:{port + 20}"
    secure = ["--tls-certificate", certificate, "--tls-key", key]
    with started(kunlog, "console", "--data", data, "--listen", listen, *secure) as console:
        assert f"https://{listen}/" in console.stdout.readline()
        assert status("api/head", base=f"https://{listen}/", context=ssl.create_default_context(cafile=certificate)) == 200


def sessions_are_shown(page):
    db.execute("begin; update invoices set total = 0 where id = 1")
    waiter = threading.Thread(target=connect(port + 2).execute, args=("update invoices set total = 1 where id = 1",))
    waiter.start()
    go(page, "Sessions")
    expect(page.locator("main")).to_contain_text(f"waits for {db.info.backend_pid}")
    inspect(page, "sessions")
    db.execute("rollback")
    waiter.join()


def the_past_is_shown(page):
    db.execute("create user erika superuser password 'secret'")
    connect(port, "erika", "secret").execute("drop table invoices")
    go(page, "Objects")
    expect(page.locator("main")).to_contain_text("public.ledger")
    expect(page.locator("main")).not_to_contain_text("invoices")
    inspect(page, "objects")
    slider = page.get_by_role("slider")
    for _ in range(20):
        position = slider.input_value()
        slider.press("ArrowLeft")
        expect(slider).not_to_have_value(position)
        expect(page.locator(".timebar")).to_contain_text("Record")
        page.wait_for_timeout(300)
        if "invoices" in page.locator("main").inner_text():
            break
    page.get_by_role("link", name="public.invoices").click()
    expect(page.locator("main")).to_contain_text("CREATE TABLE public.invoices")
    expect(page.locator("main .notice")).to_contain_text(re.compile(r"Dropped later, in record \d+ by erika@compute-1"))
    assert page.get_by_role("button", name="Move…").count() == 0
    inspect(page, "past")
    before = re.findall(r"at=(\d+)", page.url)[0]
    page.goto(f"{address}#/compare?from={before}")
    expect(page.locator("article", has=page.get_by_text("dropped table", exact=True))).to_contain_text("public.invoices")
    inspect(page, "compare")


def proofs_are_checked(page):
    go(page, "Events")
    expect(page.locator("main")).to_contain_text("drop table invoices")
    inspect(page, "events")
    assert "SCRAM" not in page.content()
    page.locator("li", has_text="RoleCreated").first.get_by_role("button").click()
    expect(page.locator("dialog[open]")).to_contain_text(re.compile("Verified.*only its hash"))
    page.keyboard.press("Escape")
    page.get_by_label("Kind or family").fill("TableDropped")
    page.keyboard.press("Enter")
    expect(page.locator("ol.records > li")).to_have_count(1)
    for change, verdict in (
        (lambda proof: {}, "Verified."),
        (
            lambda proof: {"body": base64.b64encode(base64.b64decode(proof["body"]).replace(b"erika", b"other")).decode()},
            "does not match its hash",
        ),
        (lambda proof: {"path": ["0" * 64, *proof["path"][1:]]}, "does not lead from the record to the root"),
    ):

        def alter(route, _, change=change):
            proof = route.fetch().json()
            route.fulfill(json=proof | change(proof))

        page.route("**/api/proof?*", alter, times=1)
        page.get_by_role("button", name="Check proof").click()
        expect(page.locator("dialog[open] .notice")).to_contain_text(verdict)
        if verdict == "Verified.":
            inspect(page, "proof")
        page.keyboard.press("Escape")


def a_lost_leader_is_shown(page):
    go(page, "Cluster")
    leader = page.locator("[data-shard='1'] li", has_text="leader")
    name = leader.get_attribute("data-node")
    kill(kunlog, data, name)
    expect(leader).not_to_have_attribute("data-node", name)
    go(page, "Work")
    expect(page.get_by_role("group", name="Events")).to_contain_text(f"{name} restarted")
    expect(page.get_by_role("group", name="Nodes").locator("tr", has_text=name)).to_contain_text("gaps")
    inspect(page, "restart")


def a_reader_cannot_act(browser):
    reader = run(kunlog, "access", "token", "create", "--name", "auditor", "--data", data).strip()
    listen = f"127.0.0.1:{port + 21}"
    pathlib.Path(data, "reader.token").write_text(reader)
    with started(kunlog, "console", "--data", data, "--listen", listen, "--token-file", f"{data}/reader.token") as console:
        own = f"http://{listen}/"
        assert own in console.stdout.readline()
        page = open_page(browser, own)
        inspect(page, "login")
        page.get_by_label("Token").fill(reader)
        page.keyboard.press("Enter")
        page.get_by_role("link", name="public.ledger").click()
        expect(page.locator("main")).to_contain_text("CREATE TABLE public.ledger")
        assert page.get_by_role("button", name=re.compile("…")).count() == 0
        for name in "Work", "Sessions":
            go(page, name)
            expect(page.locator("main")).to_contain_text(re.compile(f"^{name}.*only admins see them"))
        # This console may not record statements, so an admin gets the nodes' totals.
        page.goto(f"{own}#token={token}")
        go(page, "Work")
        expect(page.locator("main")).to_contain_text(re.compile("These totals cover all time.*into ledger", re.DOTALL))
        page.close()
        assert status("api/run?action=rebalance", reader, "POST", own) == 403
    run(kunlog, "access", "token", "revoke", "auditor", "--data", data)
    eventually("a revoked token is refused", lambda: status("api/head", reader) == 401)


assert status("api/cluster", "console.0") == status("api/run?action=add-shard", "", "POST") == 401
assert status("api/run?action=add-shard", method="POST", Origin="http://127.0.0.1:1") == 403
assert status("api/run?action=add-shard") == 405 and status("../cluster.json") == 404 and status("api/cluster?at=-1") == 400
run(kunlog, "console", "--data", data, "--listen", "192.0.2.1:5400", status=64, says="plain text")
with sync_playwright() as playwright, socket.create_connection(("127.0.0.1", int(address.split(":")[2][:-1]))) as stalled:
    stalled.sendall(b"GET /console.css HTTP/1.1\r\n\r\n" * 500)
    chromium = playwright.chromium.launch(executable_path="/usr/bin/chromium")
    the_spike_is_explained(chromium)
    admin = open_page(chromium, f"{address}#token={token}")
    for step in tables_appear_and_move, changes_are_steered, the_past_is_shown, proofs_are_checked, a_lost_leader_is_shown:
        step(admin)
    for step in leaders_are_switched, backups_and_streams_are_steered, a_shard_is_added:
        step(admin)
    a_reader_cannot_act(chromium)
it_listens_with_tls()
assert not problems, problems
