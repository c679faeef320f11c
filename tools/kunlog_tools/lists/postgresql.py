"""The lists of PostgreSQL's catalog."""

import re
from collections.abc import Callable, Iterator
from functools import partial

from .effects import EFFECTS, HARMLESS
from .samples import WORDS, literal, samples
from .trials import Effect, Entry, Trials, matching, on_shard, variations

OPERATORS = """
  SELECT oprname, concat_ws(' ', l.typname, r.typname) FROM pg_operator o LEFT JOIN pg_type l ON l.oid = oprleft
    JOIN pg_type r ON r.oid = oprright WHERE o.oid < 16384 ORDER BY 1, 2"""
CASTS = """
  SELECT s.typname || '::' || t.typname, s.typname, t.typname
  FROM pg_cast c JOIN pg_type s ON s.oid = castsource JOIN pg_type t ON t.oid = casttarget
  WHERE c.oid < 16384 AND s.oid <> t.oid ORDER BY 2, 3"""
# Without the functions that only implement an operator, a cast, a type, an aggregate or an index.
FUNCTIONS = """
  SELECT proname, prokind, provolatile, aggnumdirectargs * nullif(aggkind <> 'n', false)::int,
    (SELECT string_agg(typname, ' ' ORDER BY place) FROM unnest(proargtypes) WITH ORDINALITY a (id, place)
      JOIN pg_type t ON t.oid = CASE WHEN place = pronargs AND provariadic <> 0 THEN provariadic ELSE id END) AS types
  FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid
  WHERE pronamespace = 'pg_catalog'::regnamespace AND proname !~ '^binary_upgrade_'
    AND NOT (proargtypes::oid[] || prorettype) && '{internal,cstring,trigger,language_handler}'::regtype[]::oid[]
    AND coalesce(obj_description(p.oid, 'pg_proc'), '') !~ '^(implementation of|I/O|aggregate .* function$|deprecated)'
    AND p.oid NOT IN (SELECT amproc FROM pg_amproc UNION SELECT castfunc FROM pg_cast) AND proname !~ '(larg|small)er$'
  ORDER BY 1, types"""
SETTINGS = "SELECT name, vartype, setting, array_to_string(enumvals, ',') FROM pg_settings ORDER BY lower(name)"
VIEWS = """
  SELECT oid::regclass::text FROM pg_class
  WHERE relnamespace::regnamespace::text IN ('pg_catalog', 'information_schema') AND relkind IN ('r', 'v') ORDER BY 1"""
# With the usual samples, these would wait, end a session, or be refused.
ARGUMENTS = {
    "pg_sleep(_for)?": [["'0'"]], "pg_sleep_until": [["now()"]], "pg_(cancel|terminate)_backend": [["-1"]],
    "set_config": [["'a.b'"], samples("text"), samples("bool")], "jsonb?_build_object": [samples("text"), samples("int4")],
    "jsonb?_populate_record": [samples("pair"), ["'{}'"]], "jsonb?_populate_recordset": [samples("pair"), ["'[{}]'"]],
    "jsonb?_to_recordset": [["'[{}]'"]], "generate_subscripts": [samples("_int4"), ["1"]],
    "ts_filter": [samples("tsvector"), ["'{a}'"]], "ts_stat": [["'SELECT to_tsvector(''abc'')'"]]}
# Stable functions whose results depend on the server, the connection or the time.
UNCOMPARED = re.compile(
    r"now|(statement|transaction)_timestamp|version|current_setting|pg_backend_pid|pg_current_xact_id"
    r"|txid_current|pg_postmaster_start_time|pg_relation_filenode|pg_stat_get_.*|pg_tablespace_location")
EMPTY = {
    "pg_amop|pg_amproc|pg_conversion": "indexes and encodings are not built from SQL functions",
    "pg_init_privs|pg_stat.*_sys_.*": "the catalog is computed, not stored",
    "pg_backend_memory_contexts|pg_shmem_allocations|pg_stat_slru": "Kunlog has no such memory areas",
    "pg_config|pg_file_settings|pg_hba_file_rules": "Kunlog does not have PostgreSQL's installation and configuration files",
    "pg_statistic|pg_statistic_ext_data|pg_stats_ext.*": "ANALYZE collects only what `pg_stats` shows"}


def operation(name: str, values: list[str]) -> str:
    return " ".join([*values[:-1], name, values[-1]])


def operators(trials: Trials) -> Iterator[Entry]:
    for name, types in trials.listed(OPERATORS):
        cases = list(variations([samples(one) for one in types.split()]))
        probes = [f"{operation(name, on_shard(cases[0]))} FROM abc"]
        yield Entry(name, *trials.expressions((operation(name, one) for one in cases), probes=probes), ", ".join(types.split()))


def casts(trials: Trials) -> Iterator[Entry]:
    for name, source, target in trials.listed(CASTS):
        # Each server has its own oids.
        compares = not source.startswith("reg") and not target.startswith("reg")
        cases = [f'{value}::"{target}"' for value in samples(source)]
        probes = [f'{value}::"{target}" FROM abc' for value in on_shard(samples(source))]
        yield Entry(name, *trials.expressions(cases, compares, probes))


def call(name: str, kind: str, direct: str, values: list[str]) -> str:
    """`direct` is the number of direct arguments of an ordered-set aggregate."""
    if direct and values:
        return f"{name}({', '.join(values[:int(direct)])}) WITHIN GROUP (ORDER BY {values[-1]})"
    arguments = ", ".join(values) or ("*" if kind == "a" else "")
    if re.fullmatch("jsonb?_to_record(set)?", name):
        return f"* FROM {name}({arguments}) AS t (abc text)"
    return f'"{name}"({arguments})' + (" OVER ()" if kind == "w" else "")


def arguments(trials: Trials, name: str, types: list[str], written: Callable[[list[str]], str]) -> list[list[str]]:
    """The samples of each argument. PostgreSQL accepts the first ones, if there is a word that makes it do so."""
    if given := matching(ARGUMENTS, name):
        return given
    choices = [
        [samples(one, word if place in places else None) for place, one in enumerate(types)]
        for word in [None, *WORDS] for places in ([len(types) - 1], range(len(types)))]
    chosen = next((one for one in choices if trials.accepts(f"SELECT {written(next(variations(one)))}")), choices[0])
    if name == "generate_series":
        # Extreme bounds give endless rows.
        chosen[:2] = [values[:1] for values in chosen[:2]]
    return chosen


def functions(trials: Trials) -> Iterator[Entry]:
    for name, kind, volatility, direct, types in trials.listed(FUNCTIONS):
        written = partial(call, name, kind, direct)
        cases = list(variations(arguments(trials, name, types.split(), written)))
        usual = cases[0]
        probes = [
            f"{written(on_shard(usual))} FROM abc", f"* FROM {written(usual)}", written(usual[:-1]), written([*usual, "NULL"])]
        compares = volatility == "i" or volatility == "s" and not UNCOMPARED.fullmatch(name)
        # Two connections have different ports.
        test = " > 0" if re.fullmatch("inet_.*_port", name) else ""
        calls = [written(case) + test for case in cases]
        yield Entry(name, *trials.expressions(calls, compares, probes), ", ".join(types.split()))


def settings(trials: Trials) -> Iterator[Entry]:
    for name, kind, value, choices in trials.listed(SETTINGS):
        effect = EFFECTS.get(name, Effect())
        values = effect.values or (["on", "off"] if kind == "bool" else choices.split(",") if choices else [value])
        changes = [f"SELECT set_config('{name}', {literal(one)}, false)" for one in values]
        show = f"SELECT current_setting('{name}')"
        yield Entry(name, *trials.setting(show, changes, f"RESET {name}", effect.uses, matching(HARMLESS, name)))


def views(trials: Trials) -> Iterator[Entry]:
    for (name,) in trials.listed(VIEWS):
        yield trials.view(name, matching(EMPTY, name))


# Functions come last, because some of them create objects that views show.
LISTS = {"views": views, "settings": settings, "operators": operators, "casts": casts, "functions": functions}
