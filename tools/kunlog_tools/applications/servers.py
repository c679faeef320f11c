"""Applications with schemas and migrations of their own."""

import json
import time
from contextlib import AbstractContextManager
from functools import partial
from pathlib import Path

from kunlog_tools.bench.common import free_ports

from .site import USERS, Site, as_users, expect, request, unpacked

PREFECT = "prefect==3.9.9"


def synapse_server(site: Site, port: int) -> Path:
    """Creates an empty database, and server.yaml for it. Returns the folder of Synapse's programs."""
    programs = site.install("matrix-synapse==1.163.2", "psycopg2-binary")
    site.database("TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'")
    unlimited = {"per_second": 1000, "burst_count": 1000}
    (site.folder / "server.yaml").write_text(json.dumps({
        "server_name": "localhost", "report_stats": False, "enable_registration": True, "trusted_key_servers": [],
        "enable_registration_without_verification": True, "macaroon_secret_key": "test", "bcrypt_rounds": 4,
        "signing_key_path": "signing.key", "federation_domain_whitelist": [], "rc_registration": unlimited,
        "rc_message": unlimited, "rc_joins": {"local": unlimited},
        "listeners": [{"port": port, "bind_addresses": ["127.0.0.1"], "type": "http", "resources": [{"names": ["client"]}]}],
        "database": {"name": "psycopg2", "args": {"dsn": site.url()}}}))
    site.run(programs / "synapse_homeserver", "-c", "server.yaml", "--generate-keys")
    return programs


def synapse(site: Site) -> None:
    """Users join a room, write, and search for messages and for each other."""
    (port,) = free_ports(1)
    server = [synapse_server(site, port) / "synapse_homeserver", "-c", "server.yaml"]
    api = f"http://127.0.0.1:{port}/_matrix/client/v3"
    with site.serving(f"http://127.0.0.1:{port}/_matrix/client/versions", *server):
        account = {"password": "secret", "auth": {"type": "m.login.dummy"}}
        tokens = [request(f"{api}/register", account | {"username": f"user{n}"})["access_token"] for n in range(USERS)]
        room = request(f"{api}/createRoom", {"preset": "public_chat"}, tokens[0])["room_id"]

        def chat(user: int) -> None:
            request(f"{api}/join/{room}", {}, tokens[user])
            for number, body in enumerate(["The foxes were jumping", "Nothing to see", "A fox jumps"]):
                message = {"msgtype": "m.text", "body": body}
                request(f"{api}/rooms/{room}/send/m.room.message/{number}", message, tokens[user], "PUT")
            request(f"{api}/sync", token=tokens[user])

        as_users(chat)
        found = request(f"{api}/search", {"search_categories": {"room_events": {"search_term": "jumped fox"}}}, tokens[0])
        expect(found["search_categories"]["room_events"]["count"], 2 * USERS, "messages found")
        # The directory is filled in the background.
        for _ in range(60):
            if people := request(f"{api}/user_directory/search", {"search_term": "user2"}, tokens[0])["results"]:
                break
            time.sleep(1)
        expect([person["user_id"] for person in people], ["@user2:localhost"], "users found")


def wagtail_project(site: Site) -> list[object]:
    """Creates Wagtail's sample project for the site's database. Returns the command that manages it."""
    programs = site.install("wagtail==8.1.1", "psycopg[binary]")
    site.run(programs / "wagtail", "start", "blog", ".")
    database = {
        "ENGINE": "django.db.backends.postgresql", "NAME": site.name, "USER": "abc", "PASSWORD": "abc", "HOST": "127.0.0.1",
        "PORT": site.port}
    (site.folder / "blog/settings/local.py").write_text(f"DATABASES = {{'default': {database!r}}}\n")
    return [programs / "python", "manage.py"]


def wagtail(site: Site) -> None:
    """Editors publish pages, and a search finds them."""
    site.database()
    manage = wagtail_project(site)
    site.run(*manage, "migrate")
    # Wagtail's tree leaves it to the application to add one child at a time.
    # Its search updates all entries whose title has the average length, so such pages could deadlock their editors.
    site.run(*manage, "shell", "-c", f"""
from home.models import HomePage
for n in range({USERS}):
    title = " ".join(f"draft{{word}}" for word in range(1 + n * n))
    HomePage.objects.get(slug="home").add_child(instance=HomePage(title=title, slug=f"s{{n}}", live=False))""")
    as_users(lambda user: site.run(*manage, "shell", "-c", f"""
from home.models import HomePage
page = HomePage.objects.get(slug="s{user}")
page.title = "Running shoes {user}"
page.save_revision().publish()"""))
    site.run(*manage, "update_index")
    found = site.run(*manage, "shell", "-c", """
from wagtail.models import Page
print(len(Page.objects.live().search("shoes")), len(Page.objects.live().autocomplete("runn")), len(Page.objects.search("hats")))""")
    expect(found.splitlines()[-1], f"{USERS} {USERS} 0", "pages found")


def prefect(site: Site) -> None:
    """Users run flows with tasks."""
    programs, (port,) = site.install(PREFECT), free_ports(1)
    site.database()
    api = f"http://127.0.0.1:{port}/api"
    settings = {
        "PREFECT_API_DATABASE_CONNECTION_URL": site.url("postgresql+asyncpg"), "PREFECT_API_URL": api, "DO_NOT_TRACK": "1",
        "PREFECT_SERVER_ANALYTICS_ENABLED": "false", "PREFECT_UI_ENABLED": "false", "NO_PROXY": "127.0.0.1"}
    (site.folder / "flow.py").write_text(
        "from prefect import flow, task\n\n@task\ndef double(n): return 2 * n\n\n"
        "@flow\ndef total(): return sum(double(n) for n in range(3))\n\nprint(total())\n")
    with site.serving(f"{api}/health", programs / "prefect", "server", "start", "--host", "127.0.0.1", "--port", port, **settings):
        as_users(lambda _: expect(site.run(programs / "python", "flow.py", **settings).strip(), "6", "the flow's result"))
        completed = {"state": {"type": {"any_": ["COMPLETED"]}}}
        expect(request(f"{api}/flow_runs/count", {"flow_runs": completed}), USERS, "completed flows")
        # Tasks are recorded in the background.
        for _ in range(60):
            if (tasks := request(f"{api}/task_runs/count", {"task_runs": completed})) == 3 * USERS:
                break
            time.sleep(1)
        expect(tasks, 3 * USERS, "completed tasks")


def mlflow(site: Site) -> None:
    """Users log runs, and a search finds the best ones."""
    programs = site.install("mlflow==3.19.0", "pymysql")
    site.mysql_database()

    def track(code: str) -> str:
        return site.run(
            programs / "python", "-c", f"import mlflow\nmlflow.set_experiment('trees')\n{code}",
            MLFLOW_TRACKING_URI=site.url("mysql+pymysql"), DO_NOT_TRACK="1").strip()

    track("")
    as_users(lambda user: track(f"""
with mlflow.start_run():
    mlflow.log_param("depth", {user})
    for step in range(5): mlflow.log_metric("score", {user} + step / 10, step=step)"""))
    best = track("print(*mlflow.search_runs(filter_string='metrics.score > 2', order_by=['metrics.score DESC'])['params.depth'])")
    expect(best, "3 2", "the best runs")


class PowerDNS:
    """A name server whose schema is in a new database."""

    def __init__(self, site: Site) -> None:
        self.site, self.database = site, site.database()
        self.programs = unpacked("pdns-server") / "usr"
        backend = unpacked("pdns-backend-pgsql") / "usr"
        self.database.psql((backend / "share/pdns-backend-pgsql/schema/schema.pgsql.sql").read_text())
        self.port, self.web_port = free_ports(2)
        options = {
            "launch": "gpgsql", "module-dir": next(backend.glob("lib/*/pdns")), "socket-dir": site.folder, "gpgsql-dnssec": "yes",
            "gpgsql-host": "127.0.0.1", "gpgsql-port": site.port, "gpgsql-dbname": site.name, "gpgsql-user": "abc",
            "gpgsql-password": "abc", "local-address": "127.0.0.1", "local-port": self.port, "query-local-address": "127.0.0.1",
            "webserver": "yes", "webserver-address": "127.0.0.1", "webserver-port": self.web_port, "disable-syslog": "yes",
            # By default, it asks its makers' servers whether its version is secure.
            "security-poll-suffix": ""}
        (site.folder / "pdns.conf").write_text("".join(f"{name}={value}\n" for name, value in options.items()))
        (site.folder / "zone").write_text(
            "@ 60 SOA ns admin 1 60 60 600 60\n@ 60 NS ns\nns 60 A 127.0.0.1\napi 60 A 127.0.0.2\nwww 60 A 127.0.0.3\n")

    def utility(self, *arguments: str) -> None:
        self.site.run(self.programs / "bin/pdnsutil", "--config-dir=.", *arguments)

    def serving(self) -> AbstractContextManager[None]:
        return self.site.serving(f"http://127.0.0.1:{self.web_port}/metrics", self.programs / "sbin/pdns_server", "--config-dir=.")

    def records(self, name: str, question: str, kind: str) -> list[tuple[str, str]]:
        """The owner and the first field of each record of this kind in the answer."""
        shown = ["+dnssec", "+tcp", "+noall", "+answer", "+authority"]
        lines = [line.split() for line in self.site.run("dig", "@127.0.0.1", "-p", self.port, *shown, name, question).splitlines()]
        return sorted((words[0], words[4]) for words in lines if words[3:4] == [kind])


def powerdns(site: Site) -> None:
    """Signs a zone, answers with signatures, and proves with NSEC and NSEC3 that a name does not exist."""
    server = PowerDNS(site)
    for zone in ("plain.test", "hashed.test"):
        server.utility("load-zone", zone, "zone")
        server.utility("secure-zone", zone)
    server.utility("set-nsec3", "hashed.test", "1 0 0 -")
    server.utility("rectify-all-zones")
    server.utility("check-all-zones")
    with server.serving():
        expect(server.records("www.plain.test", "A", "A"), [("www.plain.test.", "127.0.0.3")], "the address")
        expect(server.records("www.plain.test", "A", "RRSIG"), [("www.plain.test.", "A")], "its signature")
        gaps = [("ns.plain.test.", "www.plain.test."), ("plain.test.", "api.plain.test.")]
        expect(server.records("shop.plain.test", "A", "NSEC"), gaps, "the names around a missing one")
        expect(bool(server.records("shop.hashed.test", "A", "NSEC3")), True, "a denial by hashes")
        expect(len(server.records("hashed.test", "AXFR", "NSEC3")), 4, "hashes in a transfer")


def with_minion(site: Site, code: str) -> str:
    """What the Perl code prints. Its `$minion` is the queue in the site's database."""
    return site.run("perl", "-MMinion", "-E", f"my $minion = Minion->new(Pg => '{site.url()}'); {code}").strip()


def minion(site: Site) -> None:
    """Workers share a queue, in which one job fails at first and one waits for all others."""
    database, perl = site.database(), partial(with_minion, site)
    perl("""
        my @ids = map { $minion->enqueue(square => [$_], {attempts => 2, priority => $_ % 3}) } 1 .. 20;
        $minion->enqueue(total => [], {parents => \\@ids, notes => {kind => 'sum'}})""")
    as_users(lambda _: perl("""
        $minion->backoff(sub { 0 });
        $minion->add_task(square => sub { my ($job, $n) = @_; die if $n == 7 && !$job->retries; $job->finish($n * $n) });
        $minion->add_task(total => sub {
          my ($job, $sum) = @_; $sum += $_->info->{result} for $job->parents->each; $job->note(sum => $sum) });
        $minion->perform_jobs"""))
    expect(database.psql("SELECT state, count(*), sum(retries) FROM minion_jobs GROUP BY 1"), "finished|21|1", "the jobs")
    expect(perl("say $minion->jobs({notes => ['kind']})->next->{notes}{sum}"), "2870", "the total")
    expect(perl("print $minion->lock('mail', 600, {limit => 2}) + 0 for 1 .. 3; print $minion->unlock('mail')"), "1101", "locks")
    expect(perl("""
        my $worker = $minion->worker->register->add_command(greet => sub { say pop });
        $minion->broadcast(greet => ['hello']); $worker->process_commands->unregister"""), "hello", "a command")
    expect(perl("my $n; $n += $_->{finished_jobs} for @{$minion->history->{daily}}; say $n"), "21", "the history")
    expect(perl("say $minion->stats->{finished_jobs}, ' ', $minion->remove_after(0)->repair->jobs->total"), "21 0", "the clean-up")
