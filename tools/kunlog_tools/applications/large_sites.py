"""Applications at work on large tables, for tools/bench replay. Each creates its schema, and a file of `rows/` fills it."""

import http.client
from collections.abc import Callable
from http.cookies import SimpleCookie
from pathlib import Path
from urllib.parse import urlencode

from kunlog_tools.bench.common import free_ports, run
from kunlog_tools.bench.postgresql import Database

from .recording import Recorder
from .servers import PowerDNS, wagtail_project, with_minion
from .site import Site, expect

WAGTAIL_MODELS = """
from wagtail.search import index

class Listed:
    def get_template(self, request):
        return "home/listed.html"

    def get_context(self, request):
        below = Article.objects.live().public().descendant_of(self)
        return super().get_context(request) | {"total": below.count(), "lists": [
            self.get_ancestors().live(), self.get_site().root_page.get_children().live().in_menu(),
            below.order_by("-first_published_at")[:10], self.get_children().live().specific()[:10],
            self.get_next_siblings().live()[:1], self.get_prev_siblings().live()[:1],
            Article.objects.live().order_by("-first_published_at")[:5]]}

class Section(Listed, Page):
    pass

class Article(Listed, Page):
    body = models.TextField(blank=True)
    content_panels = Page.content_panels + ["body"]
    search_fields = Page.search_fields + [index.SearchField("body")]
"""
WAGTAIL_TEMPLATE = """{% load wagtailcore_tags %}{{ page.title }} {{ total }}
{% for list in lists %}{% for other in list %}<a href="{% pageurl other %}">{{ other.title }}</a>{% endfor %}{% endfor %}"""
WAGTAIL_USERS = """
from django.contrib.auth.models import User
User.objects.create_superuser("admin", password="secret")
User.objects.create_user("editor", password="secret")"""


def fill(database: Database, application: str, rows: int) -> None:
    script = Path(__file__).with_name("rows") / f"{application}.sql"
    run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-v", f"rows={rows}", "-f", str(script)], env=database.environment())


class Browser:
    """One user of a Django site."""

    def __init__(self, port: int) -> None:
        self.port, self.cookies = port, SimpleCookie()

    def open(self, path: str, form: dict[str, str] | None = None, status: int | None = None) -> None:
        """A page must be shown, and a form must be accepted, unless another status is given."""
        headers = {"Cookie": "; ".join(f"{name}={cookie.value}" for name, cookie in self.cookies.items())}
        if form is not None:
            headers |= {"Content-Type": "application/x-www-form-urlencoded", "X-CSRFToken": self.cookies["csrftoken"].value}
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)
        connection.request("GET" if form is None else "POST", path, None if form is None else urlencode(form), headers)
        with connection.getresponse() as answer:
            answer.read()
            for header in answer.headers.get_all("Set-Cookie", []):
                self.cookies.load(header)
        connection.close()
        expect(answer.status, status or (200 if form is None else 302), f"the status of {path}")

    def log_in(self, user: str) -> None:
        self.open("/admin/login/")
        self.open("/admin/login/", {"username": user, "password": "secret"})


def wagtail(site: Site, recorder: Recorder, rows: int) -> None:
    """Visitors read and search a news site. An administrator and the editor of one section browse, search and publish."""
    database, manage, (port,) = site.database(), wagtail_project(site), free_ports(1)
    with (site.folder / "home/models.py").open("a") as models:
        models.write(WAGTAIL_MODELS)
    (site.folder / "home/templates/home/listed.html").write_text(WAGTAIL_TEMPLATE)
    site.run(*manage, "makemigrations", "home")
    site.run(*manage, "migrate")
    site.run(*manage, "shell", "-c", WAGTAIL_USERS)
    fill(database, "wagtail", rows)

    def articles(section: int) -> list[list[str]]:
        """The IDs and URLs of a section's newest articles that are live and free to edit."""
        return [line.split("|") for line in database.psql(f"""
            SELECT id, substr(url_path, 6) FROM wagtailcore_page
            WHERE url_path LIKE '/home/section-{section}/_%' AND NOT (has_unpublished_changes OR locked) ORDER BY id DESC LIMIT 9
            """).splitlines()]

    # A section's page has the ID 100 + its number. The first section is the largest, and the first article has most revisions.
    large, small, revised = articles(0), articles(50), 1001
    visitor, admin, editor = Browser(port), Browser(port), Browser(port)
    server = [*manage, "runserver", "--noreload", f"127.0.0.1:{port}"]
    with site.serving(f"http://127.0.0.1:{port}/static/css/blog.css", *server):
        admin.log_in("admin")
        editor.log_in("editor")
        recorder.start()
        for path in ["/", "/section-0/", "/section-50/", large[0][1], small[0][1]]:
            recorder.step(f"visitor {path}")
            visitor.open(path)
        for path, status in ("/section-0/missing/", 404), ("/old/7", 301):
            recorder.step(f"visitor {path}")
            visitor.open(path, status=status)
        for query in "word1", "word1&page=20", "word900", "word2+word30", "absent":
            recorder.step(f"visitor searches {query}")
            visitor.open(f"/search/?query={query}")
        for user, browser in ("admin", admin), ("editor", editor):
            for path in [
                    "", "pages/150/", "pages/search/?q=word900", "pages/search/?q=word2+word3",
                    "api/explorer/150/", "choose-page/100/", "reports/site-history/", "reports/workflow/",
                    f"pages/{small[0][0]}/edit/", f"pages/{small[0][0]}/history/"]:
                recorder.step(f"{user} /{path}")
                browser.open(f"/admin/{path}")
        for path in [
                "pages/", "pages/3/", "pages/100/", "api/explorer/100/",
                "pages/100/?p=50", "pages/100/?ordering=title", "pages/100/?owner=40", "pages/100/?edited_by=40",
                "pages/100/?q=word900", "pages/search/", "choose-page/search/?q=word900", "pages/usage/home/article/",
                f"pages/{revised}/edit/", f"pages/{revised}/history/", f"pages/{revised}/usage/",
                f"pages/{revised}/revisions/compare/earliest...latest/", "reports/locked/", "reports/workflow_tasks/",
                "reports/site-history/?user=40", "reports/site-history/?action=wagtail.create", "reports/aging-pages/",
                "reports/page-types-usage/", "redirects/", "redirects/?q=old/77", "users/"]:
            recorder.step(f"admin /{path}")
            admin.open(f"/admin/{path}")
        text = {"title": "word1 word77 news", "body": "word5 word6"}
        for name, browser, path, form in [
                ("saves a draft", editor, f"{small[1][0]}/edit/", text | {"slug": small[1][1].split("/")[2]}),
                ("submits", editor, f"{small[2][0]}/edit/", text | {"slug": small[2][1].split("/")[2], "action-submit": "1"}),
                ("publishes", admin, f"{large[1][0]}/edit/", text | {"slug": "renamed", "action-publish": "1"}),
                ("adds", admin, "add/home/article/100/", text | {"slug": "added", "action-publish": "1"}),
                ("unpublishes", admin, f"{large[2][0]}/unpublish/", {}),
                ("copies", admin, f"{large[3][0]}/copy/", {"new_title": "copy", "new_slug": "copy", "new_parent_page": "101"}),
                ("moves", admin, f"{large[4][0]}/move/102/confirm/", {}),
                ("deletes", admin, f"{large[5][0]}/delete/", {})]:
            recorder.step(f"{'admin' if browser is admin else 'editor'} {name}")
            browser.open(f"/admin/pages/{path}", form)
        recorder.step("log in")
        visitor.log_in("editor")
    recorder.step("publish_scheduled")
    site.run(*manage, "publish_scheduled")


def minion(site: Site, recorder: Recorder, rows: int) -> None:
    """A month of jobs, and a backlog. Workers take jobs, the dashboard lists them, and the oldest ones are removed."""
    database = site.database()
    with_minion(site, "$minion->stats")
    fill(database, "minion", rows)
    failed = database.psql("SELECT id FROM minion_jobs WHERE state = 'failed' ORDER BY id DESC LIMIT 2").split()
    parent = database.psql("SELECT max(parents[1]) FROM minion_jobs")

    def work(tasks: str, options: str, end: str = "finish('done')") -> str:
        return f"""
            $minion->add_task("task$_" => sub {{}}) for {tasks}; my $worker = $minion->worker->register;
            for (1 .. 3) {{ my $job = $worker->dequeue(0, {{{options}}}) or next; $job->note(progress => 50); $job->{end} }}
            $worker->register->process_commands->unregister"""

    steps = {
        "stats": "$minion->stats", "history": "$minion->history", "workers": "$minion->workers->each(sub {})",
        "a job and its parents": f"$minion->job($minion->job({parent})->info->{{children}}[0])->parents",
        "a late page of jobs": "$minion->backend->list_jobs(1000, 10, {states => ['finished']})"}
    for options in [
            "", "states => ['finished']", "states => ['failed']", "states => ['active']", "states => ['inactive']",
            "queues => ['default']", "queues => ['queue7']", "tasks => ['task1']", "tasks => ['task39'], states => ['failed']",
            "notes => ['tag1']", "notes => ['tag90']"]:
        steps[f"jobs {{{options}}}"] = f"my $jobs = $minion->jobs({{{options}}}); $jobs->next for 1 .. 11"
    steps |= {
        "work in the main queue": work("1 .. 40", ""),
        "work in a rare queue": work("1 .. 40", "queues => ['queue7']", "fail('error')"),
        "work on a rare task": work("39", "queues => ['queue2', 'queue3']"),
        "work on urgent jobs": work("1 .. 40", "queues => ['queue4'], min_priority => 5"),
        "wait in an empty queue": work("1 .. 40", "queues => ['empty']"),
        "enqueue": "$minion->enqueue(task1 => [$_], {parents => [$minion->enqueue('task2')], notes => {tag1 => 1}}) for 1 .. 3",
        "retry in the foreground": f'$minion->add_task("task$_" => sub {{}}) for 1 .. 40; $minion->foreground({failed[0]}) or die',
        "remove": f"$minion->job({failed[1]})->remove or die",
        "locks": "$minion->lock('mail', 600, {limit => 2}) for 1 .. 3; $minion->backend->list_locks(0, 10); "
                 "$minion->unlock('mail')",
        "broadcast": "$minion->broadcast('jobs', [2])",
        "repair": "$minion->remove_after(30 * 86400)->repair"}
    recorder.start()
    for name, code in steps.items():
        recorder.step(name)
        with_minion(site, code)


def powerdns(site: Site, recorder: Recorder, rows: int) -> None:
    """Thousands of zones, of which the first are large. Resolvers ask, secondaries transfer, and an operator changes records."""
    server = PowerDNS(site)
    fill(server.database, "powerdns", rows)
    for zone in "zone1.test", "zone30.test", "zone40.test":
        server.utility("secure-zone", zone)
    server.utility("set-nsec3", "zone40.test", "1 0 0 -")
    server.utility("rectify-zone", "zone40.test")
    recorder.start()
    recorder.step("start")
    with server.serving():
        for name, question, kind in [
                ("host7.zone1.test", "A", "RRSIG"), ("host1.zone900.test", "A", "A"), ("zone1.test", "NS", "NS"),
                ("absent.zone1.test", "A", "NSEC"), ("host5x.zone1.test", "A", "NSEC"), ("zzz.zone1.test", "A", "NSEC"),
                ("host7.zone1.test", "MX", "NSEC"), ("absent.zone30.test", "A", "NSEC"), ("absent.zone40.test", "A", "NSEC3"),
                ("a.b.absent.zone2.test", "A", "SOA"), ("zone2.test", "AXFR", "A"), ("zone40.test", "AXFR", "NSEC3"),
                ("zone900.test", "AXFR", "A")]:
            recorder.step(f"{question} {name}")
            expect(bool(server.records(name, question, kind)), True, f"{kind} in the answer for {name}")
    for command in [
            "list-all-zones", "list-zone zone3.test", "check-zone zone30.test", "show-zone zone1.test",
            "add-record zone1.test added A 127.0.0.9", "replace-rrset zone2.test host1 A 127.0.0.9",
            "delete-rrset zone1.test host9 A", "increase-serial zone1.test", "rectify-zone zone30.test", "load-zone new.test zone",
            "secure-zone zone60.test", "delete-zone zone50.test"]:
        recorder.step(command)
        server.utility(*command.split())


APPLICATIONS: dict[str, Callable[[Site, Recorder, int], None]] = {"wagtail": wagtail, "minion": minion, "powerdns": powerdns}
