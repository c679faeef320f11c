"""The property `schemas`: `log schema --at` loads into an empty cluster and gives the dump of that moment."""

import re
from collections.abc import Iterator

from kunlog_tools.bench.common import Failure
from kunlog_tools.lives.servers import run_client

from . import dumps
from .clusters import Site
from .dumps import Dump
from .findings import Finding, dump_findings, failure_finding
from .moments import Moment, last_chances


def without_passwords(dump: Dump) -> Dump:
    return {
        subject: [re.sub(r" PASSWORD '[^']*'", "", line) for line in lines] if subject.kind == "role" else lines
        for subject, lines in dump.items()}


def load(site: Site, moment: Moment, is_mysql: bool) -> list[Finding]:
    script = run_client([site.source.program, "log", "schema", "--all", "--at", str(moment.index), "--data", site.source.data])
    with site.copy.running(site.empty_backup) as copy:
        run_client([dumps.client("psql"), "-X", "-q", "--echo-errors", "-v", "ON_ERROR_STOP=1", "-d", copy.address()], script)
        found = dumps.take(copy, is_mysql)
    return dump_findings("log schema", moment.line, without_passwords(moment.dump), without_passwords(found))


def check(site: Site, moments: list[Moment], is_mysql: bool) -> Iterator[list[Finding]]:
    for moment, _ in last_chances(moments, lambda *_: True):
        try:
            yield load(site, moment, is_mysql)
        except Failure as failure:
            yield [failure_finding("log schema does not load", moment.line, failure)]
