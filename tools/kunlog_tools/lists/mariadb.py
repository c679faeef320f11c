"""The lists of MariaDB's `information_schema` and help tables."""

import re
from collections.abc import Iterator

from .mariadb_effects import EFFECTS, HARMLESS, drops_slow_reader
from .trials import Effect, Entry, Trials, Verdict, matching, on_shard, variations

TOPICS = """
  SELECT replace(t.name, '\\\\', '') FROM mysql.help_topic t JOIN mysql.help_category c USING (help_category_id)
  WHERE c.name RLIKE '{}'"""
FUNCTIONS = f"SELECT `function` FROM information_schema.sql_functions UNION {TOPICS.format('Functions')} ORDER BY 1"
VARIABLES = """
  SELECT lower(variable_name), variable_type, enum_value_list FROM information_schema.system_variables ORDER BY 1"""
MODES = "SELECT enum_value_list FROM information_schema.system_variables WHERE variable_name = 'SQL_MODE'"
VIEWS = """
  SELECT concat(table_schema, '.', lower(table_name)) FROM information_schema.tables
  WHERE table_schema IN ('information_schema', 'mysql', 'performance_schema', 'sys') ORDER BY 1"""
# MariaDB has these two lists only in its grammar.
OPERATORS = [
    *(f"a {name} b" for name in "+ - * / % DIV MOD & | ^ << >> = <=> <> != < <= > >= AND && OR || XOR LIKE REGEXP RLIKE".split()),
    *(f"{name} a" for name in ["-", "~", "!", "NOT", "BINARY"]), *(f"a IS {name}" for name in ["NULL", "TRUE", "FALSE", "UNKNOWN"]),
    "a SOUNDS LIKE b", "a BETWEEN b AND c", "a IN (b, c)", "a + INTERVAL b DAY"]
CASTS = "BINARY CHAR NCHAR VARCHAR(5) DATE DATETIME TIME DECIMAL(10,2) DOUBLE FLOAT INTEGER SIGNED UNSIGNED INET4 INET6 UUID"
MOMENT, DOCUMENT = "'2024-02-29 10:20:30'", """'{"a": [1, null]}'"""
SAMPLES = ["2", "0", "-1.5", "'abc'", "''", MOMENT, "-9223372036854775808", "18446744073709551615", "1e300", "NULL"]
# Their results depend on the server, the session or the time.
UNCOMPARED = re.compile(
    r"CUR.*|UTC_.*|LOCALTIME.*|NOW|SYS.*|UNIX_TIMESTAMP|.*USER|UUID.*|RAND.*|VERSION|CONNECTION_ID|.*_LOCKS?|FOUND_ROWS|ROW_COUNT")
# The functions that have keywords or need strings among their arguments.
FORMS = {
    "CAST": "({} AS CHAR)", "CONVERT": "({}, CHAR)", "DATE_(ADD|SUB)": "({}, INTERVAL {} DAY)", "EXTRACT": "(DAY FROM {})",
    "GET_FORMAT": "(DATE, {})", "POSITION": "({} IN {})", "TIMESTAMP(ADD|DIFF)": "(DAY, {}, {})", "GET_LOCK": "('a', 0)",
    "(IS_FREE|IS_USED|RELEASE)_LOCK": "('a')", "MEDIAN": "(n) OVER () FROM abc", "LAST_VALUE": "(n) OVER (ORDER BY n) FROM abc",
    "PERCENTILE_.*": "(0.5) WITHIN GROUP (ORDER BY n) OVER () FROM abc", "TO_CHAR": f"({MOMENT})",
    # As a window function, MariaDB's BIT_XOR gets the high 32 bits wrong, and contradicts its own aggregate.
    "BIT_XOR": "({})",
    "SLEEP": "(0)", "BENCHMARK": "(0, 0)", ".*_WAIT.*": "('', 0)"}
EMPTY = {
    "information_schema.innodb_cmp(mem)?": "Kunlog compresses no pages",
    "information_schema.(all_)?plugins|mysql.(plugin|func)": "Kunlog has no plugins",
    "information_schema.(key_caches|innodb_metrics|spatial_ref_sys)|mysql.(help_topic|proxies_priv)": "Kunlog lacks these parts"}


def entry(trials: Trials, name: str, templates: list[str]) -> Entry:
    """Each `{}` in a template stands for an argument."""
    cases = [template.format(*values) for template in templates for values in arguments(name, template)]
    probes = [f"{template.format(*on_shard(next(arguments(name, template))))} FROM abc" for template in templates]
    return Entry(name, *trials.expressions(cases, not UNCOMPARED.fullmatch(name), probes))


def arguments(name: str, template: str) -> Iterator[list[str]]:
    usual = [DOCUMENT, "'$.a'"] if name.startswith("JSON") else [MOMENT] if re.search("DATE|TIME|DAY|WEEK", name) else []
    return variations([usual[place:place + 1] + SAMPLES for place in range(template.count("{}"))])


def operators(trials: Trials) -> Iterator[Entry]:
    return (entry(trials, name, [re.sub("[abc]", "{}", name)]) for name in OPERATORS if trials.wants(name))


def casts(trials: Trials) -> Iterator[Entry]:
    return (entry(trials, name, [f"CAST({{}} AS {name})"]) for name in CASTS.split() if trials.wants(name))


def forms(trials: Trials, name: str) -> list[str]:
    """No list has the arguments, so these are the two shortest forms that MariaDB accepts."""
    if form := matching(FORMS, name):
        return [name + form]
    calls = [f"{name}({', '.join(['{}'] * count)})" for count in range(6)]
    calls += [f"{call} OVER (ORDER BY n) FROM abc" for call in calls]
    return [call for call in calls if trials.accepts("SELECT " + call.format(*next(arguments(name, call))))][:2]


def functions(trials: Trials) -> Iterator[Entry]:
    keywords = " ".join(OPERATORS).split()
    for (name,) in trials.listed(FUNCTIONS):
        if re.fullmatch(r"[A-Z0-9_]+", name) and name not in keywords:
            yield entry(trials, name, forms(trials, name))


def other_values(name: str, kind: str, choices: str) -> list[str]:
    if choices and kind != "FLAGSET":
        return [f"'{choice}'" for choice in choices.split(",")]
    return [f"@@{name} + 1" if "INT" in kind else f"@@{name}"]


def settings(trials: Trials) -> Iterator[Entry]:
    for name, kind, choices in trials.listed(VARIABLES):
        if name == "net_write_timeout":
            agrees = drops_slow_reader(trials.kunlog.port(1)) == drops_slow_reader(trials.reference.port(1))
            yield Entry(name, Verdict.WORKS if agrees else Verdict.DIFFERS)
            continue
        effect = EFFECTS.get(name, Effect())
        changes = [f"SET SESSION {name} = {value}" for value in effect.values or other_values(name, kind, choices)]
        reset = f"SET SESSION {name} = DEFAULT"
        yield Entry(name, *trials.setting(f"SELECT @@{name}", changes, reset, effect.uses, matching(HARMLESS, name)))


def modes(trials: Trials) -> Iterator[Entry]:
    for name in sorted(filter(trials.wants, str(trials.reference.rows(MODES)[0][0]).split(","))):
        yield Entry(name, *trials.setting(f"SET sql_mode = '{name}'", [], ""))
        trials.kunlog.rows("SET sql_mode = DEFAULT")


def status(trials: Trials) -> Iterator[Entry]:
    found = {name for name, _ in trials.kunlog.rows("SHOW GLOBAL STATUS")}
    for name, _ in trials.listed("SHOW GLOBAL STATUS"):
        yield Entry(name, Verdict.WORKS if name in found else Verdict.MISSING)


def views(trials: Trials) -> Iterator[Entry]:
    for (name,) in trials.listed(VIEWS):
        yield trials.view(name, matching(EMPTY, name))


LISTS = {
    "views": views, "settings": settings, "modes": modes, "status": status, "operators": operators, "casts": casts,
    "functions": functions}
