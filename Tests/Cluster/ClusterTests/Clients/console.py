"""The console in Chromium: console.py KUNLOG DATA PORT [FOLDER FOR SCREENSHOTS]"""

import base64
import importlib.resources
import pathlib
import re
import socket
import ssl
import sys
import threading
import urllib.error
import urllib.request

from operating import Writers, connect, eventually, kill, run, started
from playwright.sync_api import expect, sync_playwright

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


def confirm(page, label, command):
    page.get_by_role("button", name=f"{label}…").click()
    expect(page.locator("dialog[open] pre")).to_contain_text(command)
    page.locator("dialog[open]").get_by_role("button", name=label, exact=True).click()
    expect(page.locator("dialog[open] [role=status]")).to_contain_text("Done.")
    page.keyboard.press("Escape")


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
    expect(page.locator("dialog[open] pre")).to_contain_text("--keep-source")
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
    page.get_by_role("button", name="Rebalancer's plan…").click()
    expect(page.locator("dialog[open]")).to_contain_text("Before")
    inspect(page, "plan")
    page.keyboard.press("Escape")
    go(page, "Cluster")
    expect(page.locator("[data-shard='2']")).to_contain_text("public.ledger")
    inspect(page, "cluster")
    work_is_shown(page)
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


def work_is_shown(page):
    run(kunlog, "backup", "create", "--folder", f"{data}/backups", "--data", data)
    db.execute("analyze invoices")
    db.execute("select pg_sleep(0.3), count(*) from invoices")
    db.execute("begin; update invoices set total = 0 where id = 1")
    waiter = threading.Thread(target=connect(port + 2).execute, args=("update invoices set total = 1 where id = 1",))
    waiter.start()
    go(page, "Work")
    expect(page.locator("main")).to_contain_text(f"waits for {db.info.backend_pid}")
    expect(page.locator("main")).to_contain_text(re.compile("the backup of .* is complete"))
    expect(page.get_by_role("img", name=re.compile("^Rate"))).to_be_visible()
    page.locator("details summary").first.click()
    inspect(page, "work")
    db.execute("rollback")
    waiter.join()
    expect(page.locator("details", has_text="set total = 1 where")).to_be_visible()
    expect(page.locator("details", has_text="pg_sleep")).to_contain_text("Remote Scan on invoices")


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


def a_reader_cannot_act(browser):
    reader = run(kunlog, "access", "token", "create", "--name", "auditor", "--data", data).strip()
    listen = f"127.0.0.1:{port + 21}"
    with started(kunlog, "console", "--data", data, "--listen", listen) as console:
        own = f"http://{listen}/"
        assert own in console.stdout.readline()
        page = open_page(browser, own)
        inspect(page, "login")
        page.get_by_label("Token").fill(reader)
        page.keyboard.press("Enter")
        page.get_by_role("link", name="public.ledger").click()
        expect(page.locator("main")).to_contain_text("CREATE TABLE public.ledger")
        assert page.get_by_role("button", name=re.compile("…")).count() == 0
        go(page, "Work")
        expect(page.locator("main")).to_contain_text("only admins see them")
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
    admin = open_page(chromium, f"{address}#token={token}")
    for step in tables_appear_and_move, changes_are_steered, the_past_is_shown, proofs_are_checked, a_lost_leader_is_shown:
        step(admin)
    a_shard_is_added(admin)
    a_reader_cannot_act(chromium)
it_listens_with_tls()
assert not problems, problems
