"""MySQL 8.4 as the source of an import. Lives are written for MariaDB, so their statements are translated."""

import re
from dataclasses import replace

from kunlog_tools.compat.connection import Answer

from .mysql_life import CHECKS, COLUMNS
from .mysql_types import TYPES
from .servers import MySQLServer
from .steps import STRING, Step

OWN_CHECKS = """
  SELECT table_name, constraint_name FROM information_schema.table_constraints
  WHERE constraint_schema = database() AND constraint_type = 'CHECK' ORDER BY 1, 2"""
TRANSLATIONS = {
    re.escape(CHECKS): OWN_CHECKS,
    r"\btx_isolation\b": "transaction_isolation",
    r"\bis_generated\b": "if(generation_expression = '', 'NEVER', 'ALWAYS')",
    r" RETURNING \*": "",
    r" uuid\b": " varchar(80)",
    rf"( (?:text|blob|json)(?: NOT NULL)? DEFAULT )(x?{STRING})": r"\1(\2)",
}
# MySQL shows no display width but that of tinyint(1).
WITH_WIDTHS = {
    re.sub(r"\(\d+\)", "", type_.name): type_.name
    for type_ in TYPES if type_.family in ("integer", "year") and type_.name != "tinyint(1)"}


class MySQL8Server(MySQLServer):
    # Without TLS, the driver's first login by caching_sha2_password fails.
    uses_tls = True

    def run(self, step: Step) -> Answer:
        sql = step.sql
        for pattern, replacement in TRANSLATIONS.items():
            sql = re.sub(pattern, replacement, sql)
        answer = super().run(replace(step, sql=sql))
        if step.sql == COLUMNS and answer.rows:
            answer.rows = [(*row[:2], WITH_WIDTHS.get(str(row[2]), row[2]), *row[3:]) for row in answer.rows]
        return answer
