"""TPC-C's mix over orders.sql while nodes are killed, then its consistency conditions: orders.py KUNLOG DATA PORT [KILLS]"""

import collections
import concurrent.futures
import itertools
import pathlib
import random
import sys
import threading

import psycopg
from operating import connect, eventually, is_transient, kill, processes, run, wait_until_all_run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
tickets, is_over = itertools.count(), threading.Event()
outcomes: dict[int, str] = {}
errors: collections.Counter[str] = collections.Counter()
EQUAL = [
    ("select w, ytd from warehouse", "select w, sum(ytd) from district group by w"),
    ("select w, ytd from warehouse", "select w, sum(amount) from history group by w"),
    (
        "select w, d, next_o - 1, next_o - 1 from district where next_o > 1",
        "select w, d, max(o), count(*) from orders group by w, d",
    ),
    ("select w, d, o from new_order", "select w, d, o from orders where carrier is null"),
    ("select w, d, o, lines from orders", "select w, d, o, count(*) from order_line group by w, d, o"),
    ("select sum(ytd) from stock", "select sum(quantity) from order_line"),
    ("select sum(paid) from customer", "select sum(amount) from history"),
    ("select sum(balance + paid) from customer", "select coalesce(sum(amount), 0) from order_line where delivered is not null"),
]


def transaction(chance, ticket):
    w, d, c, kind = chance.randint(1, 2), chance.randint(1, 10), chance.randint(1, 30), chance.randrange(100)
    # One order in a hundred names an item that does not exist.
    items = sorted(chance.sample(range(1, 1002), chance.randint(5, 15)))
    places = [3 - w if chance.random() < 0.15 else w for _ in items]
    if kind < 45:
        return f"call place_order({ticket}, {w}, {d}, {c}, array{items}, array{places})"
    if kind < 88:
        return f"call pay({ticket}, {w}, {d}, {c}, {places[0]}, {kind}.25)"
    return [f"call deliver({w})", f"select * from order_status({w}, {d}, {c})", f"select stock_level({w}, {d})"][kind % 3]


def client(number):
    db, chance = None, random.Random(number)
    while not is_over.is_set():
        ticket, state = next(tickets), "done"
        sql = transaction(chance, ticket)
        try:
            db = db if db and not db.closed else connect(port + chance.randrange(3))
            db.execute(sql)
        except psycopg.Error as error:
            state = error.sqlstate or "lost"
            errors[state] += 1
            assert state == "P0002" or is_transient(error.sqlstate), error
        if sql.startswith("call p"):
            outcomes[ticket] = state


def go_on():
    goal = list(outcomes.values()).count("done") + 40
    eventually("transactions succeed", lambda: any(one.done() for one in clients) or list(outcomes.values()).count("done") > goal)


connect(port).execute(pathlib.Path(__file__).with_suffix(".sql").read_text())
with concurrent.futures.ThreadPoolExecutor(6) as pool:
    clients = [pool.submit(client, number) for number in range(6)]
    try:
        for turn in range(int(sys.argv[4]) if len(sys.argv) > 4 else 4):
            go_on()
            wait_until_all_run(kunlog, data)
            role = ("storage", "compute", "storage", "meta")[turn % 4]
            victims = [process["name"] for process in processes(kunlog, data) if process["role"] == role]
            kill(kunlog, data, victims[turn // 2 % len(victims)])
        go_on()
    finally:
        is_over.set()
for one in clients:
    one.result()
wait_until_all_run(kunlog, data)
eventually("nothing is in doubt", lambda: run(kunlog, "txn", "list", "--data", data) == "no transactions\n")
checker = connect(port)
for pair in EQUAL:
    assert sorted(checker.execute(pair[0])) == sorted(checker.execute(pair[1])), pair
stored = collections.Counter(row[0] for row in checker.execute("select ticket from orders union all select ticket from history"))
for key, outcome in outcomes.items():
    assert stored[key] in {"done": [1], "lost": [0, 1], "08007": [0, 1]}.get(outcome, [0]), (key, outcome, stored[key])
print(len(stored), "orders and payments;", dict(errors))
