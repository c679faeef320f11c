"""The property `schemas`: `log schema --at` loads into an empty cluster and gives the dump of that moment."""

import re

from kunlog_tools.bench.common import Failure
from kunlog_tools.lives.servers import run_client

from . import dumps
from .clusters import SmallCluster
from .dumps import Dump
from .findings import Finding, dump_findings, failure_finding
from .moments import Moment


def without_passwords(dump: Dump) -> Dump:
    return {
        subject: [re.sub(r" PASSWORD '[^']*'", "", line) for line in lines] if subject.kind == "role" else lines
        for subject, lines in dump.items()}


def check(source: SmallCluster, empty: SmallCluster, moment: Moment, is_mysql: bool) -> list[Finding]:
    try:
        script = run_client([source.program, "log", "schema", "--all", "--at", str(moment.index), "--data", source.data])
        run_client([dumps.client("psql"), "-X", "-q", "--echo-errors", "-v", "ON_ERROR_STOP=1", "-d", empty.address()], script)
        found = dumps.take(empty, is_mysql)
    except Failure as failure:
        return [failure_finding("log schema does not load", moment.line, failure)]
    return dump_findings("log schema", moment.line, without_passwords(moment.dump), without_passwords(found))
