"""Continuous views beside their queries, with writers, a move and kills: continuous.py KUNLOG DATA PORT [ROUNDS]"""
import concurrent.futures
import json
import random
import sys

import psycopg
from operating import connect, eventually, is_transient, kill, refused, run, wait_until_all_run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
ROUNDS = int(sys.argv[4]) if len(sys.argv) > 4 else 16
VIEWS = {
    "by_region": "select region, count(*), sum(amount), min(amount), max(amount) from sale join shop s on s.id = shop group by 1",
    "large": "select sale.id, amount, region from sale, shop where shop.id = sale.shop and amount > 50",
    "by_shop": "select shop, sum(amount) from sale group by shop having count(*) > 3",
    "visits": "select shop, count(*) from visit group by shop",
}
WRITES = [
    "insert into sale values ({0}, nullif({1}, 0), {2}) on conflict do nothing; insert into visit values ({2}, {1})",
    "update sale set amount = {2} where id = {0}",
    "update sale set shop = {1} where id = {0}; update shop set region = nullif({2} % 9, 0) where id = {1}",
    "update sale set id = {2} where id = {0}",
    "delete from sale where id = {0}; delete from visit where n = {2}",
    "update sale set amount = 99 where id = {0}; select 1 / 0",
]
sessions: dict[int, psycopg.Connection] = {}


def attempt(number, sql):
    """The rows; None after an error that a kill, a conflict or the statement itself explains."""
    try:
        if number not in sessions or sessions[number].closed:
            sessions[number] = connect(port + number % 3)
        cursor = sessions[number].execute(sql)
        return sorted(cursor, key=str) if cursor.description else []
    except psycopg.Error as error:
        if not is_transient(error.sqlstate) and not (error.sqlstate in ("22012", "23505") and sql.startswith("update")):
            raise
        return None


def write(number, seed):
    chance = random.Random(seed * 10 + number)
    for _ in range(6):
        attempt(number, chance.choice(WRITES).format(chance.randrange(300), chance.randrange(30), chance.randrange(100)))


def kill_node(is_wanted):
    def find():
        nodes = json.loads(run(kunlog, "cluster", "status", "--data", data, "--json"))["nodes"]
        return next((node["name"] for node in nodes if is_wanted(node)), None)

    kill(kunlog, data, eventually("there is a node to kill", find))


def rows(sql):
    """The first answer counts, also an empty one."""
    return eventually(sql, lambda: None if (found := attempt(0, sql)) is None else [found])[0]


db = connect(port)
db.execute("""create table shop (id int primary key, region int) with (shard = 1);
    create table sale (id int primary key, shop int, amount int) partition by range (id);
    create table visit (gone int, n int, shop int); alter table visit drop gone;
    create table sale1 partition of sale for values from (0) to (150) with (shard = 1);
    create table sale2 (amount int, id int not null, shop int) with (shard = 2); alter table sale attach partition sale2 default;
    insert into shop select g, g % 9 from generate_series(1, 29) g; insert into visit values (-1, 1);
    insert into sale select g, g % 30, g % 100 from generate_series(0, 299, 2) g""")
for view, query in VIEWS.items():
    db.execute(f"create materialized view {view} with (refresh = 'continuous') as {query}")
assert refused(db, "create materialized view v with (refresh = 'continuous') as select id, now() from shop") == "0A000"
with concurrent.futures.ThreadPoolExecutor() as pool:
    for turn in range(ROUNDS):
        writers = [pool.submit(write, number, turn) for number in (1, 2, 3)]
        if turn == ROUNDS // 4:
            assert rows("select max(full_refreshes) from kunlog.continuous_views") <= [(2,)], "only changed parts are computed"
            move = pool.submit(run, kunlog, "table", "move", "sale1", "--to", 2, "--data", data)
        elif turn == ROUNDS // 2:
            kill_node(lambda node: node.get("shard") == 2 and "leader" in node.values())
        elif turn == ROUNDS * 3 // 4:
            wait_until_all_run(kunlog, data)
            kill_node(lambda node: (node["id"],) in rows("select node from kunlog.continuous_views"))
        for writer in writers:
            writer.result()
        current = "select count(*) from kunlog.continuous_views where lag_milliseconds = 0"
        eventually("no view lags", lambda sql=current: rows(sql) == [(len(VIEWS),)])
        for view, query in VIEWS.items():
            assert rows(f"table {view}") == rows(query), (turn, view)
move.result()
print(ROUNDS, "rounds;", rows("select view::text, full_refreshes from kunlog.continuous_views"))
