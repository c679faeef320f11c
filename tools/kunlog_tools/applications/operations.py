"""Tools that operate a database server."""

import re
from concurrent.futures import ThreadPoolExecutor

from kunlog_tools.bench.common import free_ports

from .site import Site, expect, request, unpacked


def online_schema_change(site: Site) -> None:
    """Copies a table in chunks while a client writes to it. A twin gets the same writes."""
    program = unpacked("percona-toolkit") / "usr/bin/pt-online-schema-change"
    for key in ("id", "shelf, id"):
        site.mysql_database()
        rows = ",".join(f"({n}, 's{n % 7}', 0)" for n in range(6000))
        site.mysql(f"""
            CREATE TABLE item (id int, shelf varchar(9), n int, PRIMARY KEY ({key}), KEY (n)); INSERT INTO item VALUES {rows};
            CREATE TABLE twin LIKE item; INSERT INTO twin SELECT * FROM item; ANALYZE TABLE item""")
        with ThreadPoolExecutor(1) as pool:
            change = pool.submit(
                site.run, program, "--no-version-check", "--execute", "--alter", "ADD price int NOT NULL DEFAULT 2",
                f"h=127.0.0.1,P={site.mysql_port},u=abc,p=abc,D={site.name},t=item")
            step = 0
            while not change.done():
                step += 1
                site.mysql("".join(f"""
                    UPDATE {table} SET n = n + 1 WHERE id = {step * 997 % 6000}; DELETE FROM {table} WHERE id = {step * 613 % 6000};
                    INSERT INTO {table} (id, shelf, n) VALUES ({6000 + step}, 'new', 1);""" for table in ("item", "twin")))
            change.result()
        summary = "SELECT count(*), sum(id), sum(id * n), sum({}) FROM {}"
        expect(site.mysql(summary.format("price", "item")), site.mysql(summary.format("2", "twin")), "the rows")
        expect(site.mysql("SHOW TABLES; SHOW TRIGGERS").split(), ["item", "twin"], "what is left")


def mysqld_exporter(site: Site) -> None:
    program = unpacked("prometheus-mysqld-exporter") / "usr/bin/prometheus-mysqld-exporter"
    address = f"127.0.0.1:{free_ports(1)[0]}"
    url, source = f"http://{address}/metrics", f"abc:abc@(127.0.0.1:{site.mysql_port})/"
    with site.serving(url, program, f"--web.listen-address={address}", DATA_SOURCE_NAME=source):
        metrics = dict(line.rsplit(" ", 1) for line in request(url).splitlines())
        expect((metrics.get("mysql_up"), metrics.get("mysql_exporter_last_scrape_error")), ("1", "0"), "the scrape")
        expect(float(metrics.get("mysql_global_status_threads_running", 0)) >= 1, True, "running threads")


def postgres_exporter(site: Site) -> None:
    program = unpacked("prometheus-postgres-exporter") / "usr/bin/prometheus-postgres-exporter"
    site.database().psql("CREATE TABLE item (id int PRIMARY KEY); INSERT INTO item VALUES (1), (2), (3)")
    address = f"127.0.0.1:{free_ports(1)[0]}"
    url = f"http://{address}/metrics"
    with site.serving(url, program, f"--web.listen-address={address}", DATA_SOURCE_NAME=site.url()):
        metrics = dict(line.rsplit(" ", 1) for line in request(url).splitlines())

        def values(pattern: str) -> set[str]:
            return {value for name, value in metrics.items() if re.match(pattern, name)}

        expect((values("pg_up"), values("pg_exporter_last_scrape_error")), ({"1"}, {"0"}), "the scrape")
        expect(values("pg_scrape_collector_success"), {"1"}, "the collectors")
        expect(values(f"pg_stat_database_tup_inserted.*{site.name}"), {"3"}, "inserted rows")
        expect(values("pg_settings_block_size"), {"8192"}, "a setting")
        expect(re.findall(".*level=error.*", site.log.read_text()), [], "errors in its log")
