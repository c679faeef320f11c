"""Actions as SQL, and what the server answers as values."""

from __future__ import annotations

from collections.abc import Sequence

from .history import Action, Answer, Append, Change, Form, Look, RollBackTo, Row, Savepoint, Value
from .workload import DOMAINS

PARTITIONS = 4

# Of the answer to one statement: its rows as text, and how many it met.
ResultRows = Sequence[Sequence[str | None]]


def tables(is_sharded: bool) -> list[str]:
    """The statements that make the tables; without shards for a PostgreSQL server."""
    statements = [f"drop table if exists {table}" for table in DOMAINS]
    for table, domain in DOMAINS.items():
        create = f"create table {table} (key int primary key, value text not null)"
        if domain is not None:
            statements.append(create + (f" with (shard = {domain[-1]})" if is_sharded else ""))
            continue
        statements.append(create + " partition by hash (key)")
        statements += [
            f"create table {table}_{number} partition of {table} for values with"
            f" (modulus {PARTITIONS}, remainder {number})" + (f" with (shard = {number % 2 + 1})" if is_sharded else "")
            for number in range(PARTITIONS)]
    # Beside such an index transactions lock the whole table, elsewhere single rows.
    return [*statements, "create unique index on register_2 (value, key)"]


def sql(action: Action) -> str:
    match action:
        case Change():
            return _change(action) + (" returning key, value" if action.returning else "")
        case Append(row, element, upserts=True):
            return (
                f"insert into {row.table} values ({row.key}, ' {element}')"
                f" on conflict (key) do update set value = {row.table}.value || excluded.value")
        case Append(row, element):
            return f"update {row.table} set value = value || ' {element}' where key = {row.key}"
        case Look(rows, keys=range() as keys):
            return f"select key, value from {rows[0].table} where key >= {keys.start} and key < {keys.stop}"
        case Look(rows, locks):
            # All keep others from changing the row.
            strength = ("update", "no key update", "share")[rows[0].key % 3]
            return _look(rows) + (f" for {strength}" if locks else "")
        case Savepoint(name):
            return f"savepoint {name}"
        case RollBackTo(name):
            return f"rollback to {name}"


def _keys(rows: Sequence[Row]) -> str:
    return f"key = {rows[0].key}" if len(rows) == 1 else f"key in ({', '.join(str(row.key) for row in rows)})"


def _change(change: Change) -> str:
    table = change.rows[0].table
    keys = _keys(change.rows)
    insert = f"insert into {table} values " + ", ".join(f"({row.key}, '{change.value}')" for row in change.rows)
    match change.form:
        case Form.SET:
            return f"update {table} set value = '{change.value}' where {keys}"
        case Form.SAME:
            return f"update {table} set value = value where {keys}"
        case Form.FLIP:
            return f"update {table} set value = case value when 'a' then 'b' else 'a' end where {keys}"
        case Form.PUT:
            return f"{insert} on conflict (key) do update set value = excluded.value"
        case Form.ADD:
            return f"{insert} on conflict do nothing"
        case Form.INSERT:
            return insert
        case Form.REMOVE:
            return f"delete from {table} where {keys}"


def _by_table(rows: Sequence[Row]) -> dict[str, list[Row]]:
    result: dict[str, list[Row]] = {}
    for row in rows:
        result.setdefault(row.table, []).append(row)
    return result


def _look(rows: Sequence[Row]) -> str:
    tables = _by_table(rows)
    if len(tables) == 1:
        return f"select key, value from {rows[0].table} where {_keys(rows)}"
    return " union all ".join(
        f"select '{table}', key, value from {table} where {_keys(members)}" for table, members in tables.items())


def answer(action: Action, count: int, rows: ResultRows) -> Answer:
    """What a statement's result says of the rows that it was about."""
    match action:
        case Change() if action.returning:
            return Answer(count, {Row(action.rows[0].table, int(key or 0)): value for key, value in rows})
        case Look(wanted):
            values: dict[Row, Value] = dict.fromkeys(wanted)
            for columns in rows:
                table = wanted[0].table if len(columns) == 2 else columns[0]
                values[Row(table or "", int(columns[-2] or 0))] = columns[-1]
            return Answer(count, values)
        case _:
            return Answer(count)
