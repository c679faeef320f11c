"""The applications of tools/bench scaling. A transaction's answer depends only on its number and on the kinds that ran before."""

from collections.abc import Callable
from dataclasses import dataclass
from random import Random

Rows = list[list[str]]
Execute = Callable[[str], Rows]
Transaction = Callable[[Execute, int], Rows]

WAREHOUSES = 8


@dataclass(frozen=True)
class Application:
    # What the operator splits. Their families follow.
    large_tables: tuple[str, ...]
    # With their percentages.
    mix: dict[str, tuple[int, Transaction]]
    transactions: int
    # Transactions whose numbers are equal modulo this must run in order.
    lanes: int
    # Pairs of queries that must give the same rows.
    conditions: tuple[tuple[str, str], ...]


def script(*statements: str) -> Transaction:
    def transaction(execute: Execute, n: int) -> Rows:
        values = {"n": n, "issue": 1 + n * 2749 % 5000, "account": 1 + n * 577 % 1500}
        return [row for statement in statements for row in execute(statement.format(**values))]
    return transaction


TRACKER = Application(("accounts", "issues"), {
    "sign in": (15, script("SELECT id, name FROM accounts WHERE login = 'login{account}'")),
    "issue by slug": (20, script("SELECT title, comment_count FROM issues WHERE slug = 'BUG-{issue}'")),
    "issue page": (35, script(
        "SELECT title, name FROM issues i JOIN accounts a ON a.id = assignee_id WHERE i.id = {issue}",
        "SELECT name FROM issue_labels JOIN labels l ON l.id = label_id WHERE issue_id = {issue} ORDER BY name",
        "SELECT author_id, body FROM comments WHERE issue_id = {issue} ORDER BY id")),
    "my issues": (20, script("SELECT slug, title FROM issues WHERE assignee_id = {account} ORDER BY slug LIMIT 20")),
    "comment": (6, script(
        "BEGIN", "INSERT INTO comments (issue_id, author_id, body) VALUES ({issue}, {account}, 'Comment {n}')",
        "UPDATE issues SET comment_count = comment_count + 1 WHERE id = {issue} RETURNING comment_count", "COMMIT")),
    "assign": (2, script("UPDATE issues SET assignee_id = {account} WHERE id = {issue} RETURNING slug")),
    "open issue": (2, script("INSERT INTO issues (slug, title) VALUES ('NEW-{n}', 'New') RETURNING slug")),
}, 10_000, 5000, (
    ("SELECT id, comment_count FROM issues WHERE comment_count > 0", "SELECT issue_id, count(*) FROM comments GROUP BY 1"),))


class Terminal:
    """One transaction of TPC-C, with the specification's shares of remote warehouses."""

    def __init__(self, execute: Execute, n: int) -> None:
        self.execute, self.chance = execute, Random(n)
        self.w, self.d, self.c = 1 + n % WAREHOUSES, self.chance.randint(1, 10), self.chance.randint(1, 30)
        self.end = "COMMIT"

    def warehouse(self, remote_share: float) -> int:
        return 1 + (self.w + self.chance.randrange(WAREHOUSES - 1)) % WAREHOUSES if self.chance.random() < remote_share else self.w

    def district(self, prefix: str) -> str:
        return f"{prefix}_w_id = {self.w} AND {'d' if prefix == 'd' else prefix + '_d'}_id = {self.d}"

    def customer(self, w: int) -> str:
        condition = f"c_last = 'NAME{self.c % 10}'" if self.chance.random() < 0.6 else f"c_id = {self.c}"
        rows = self.execute(
            f"SELECT c_id, c_balance FROM customer WHERE c_w_id = {w} AND c_d_id = {self.d} AND {condition} ORDER BY 1")
        return rows[len(rows) // 2][0]

    def new_order(self) -> Rows:
        execute, items = self.execute, sorted(self.chance.sample(range(1, 1001), self.chance.randint(5, 15)))
        rows = execute(
            f"SELECT c_last, w_tax FROM customer, warehouse WHERE w_id = {self.w} AND {self.district('c')} AND c_id = {self.c}")
        [[order]] = execute(
            f"UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE {self.district('d')} RETURNING d_next_o_id - 1")
        key = f"{self.w}, {self.d}, {order}"
        execute(f"INSERT INTO orders VALUES ({key}, {self.c}, {len(items)})")
        execute(f"INSERT INTO new_order VALUES ({key})")
        for line, item in enumerate(items, 1):
            supplier, quantity = self.warehouse(0.01), self.chance.randint(1, 10)
            [[price]] = execute(f"SELECT i_price FROM item WHERE i_id = {item}")
            execute(
                f"UPDATE stock SET s_quantity = 10 + (s_quantity + 81 - {quantity}) % 91, s_ytd = s_ytd + {quantity}"
                f" WHERE s_w_id = {supplier} AND s_i_id = {item}")
            execute(f"INSERT INTO order_line VALUES ({key}, {line}, {supplier}, {item}, {quantity}, {quantity * int(price)})")
        if self.chance.random() < 0.01:
            self.end = "ROLLBACK"
        return [*rows, [order]]

    def payment(self) -> Rows:
        home, amount = self.warehouse(0.15), self.chance.randint(1, 5000)
        rows = self.execute(f"UPDATE warehouse SET w_ytd = w_ytd + {amount} WHERE w_id = {self.w} RETURNING w_ytd")
        rows += self.execute(f"UPDATE district SET d_ytd = d_ytd + {amount} WHERE {self.district('d')} RETURNING d_ytd")
        customer = self.customer(home)
        self.execute(
            f"UPDATE customer SET c_balance = c_balance - {amount}, c_ytd_payment = c_ytd_payment + {amount}"
            f" WHERE c_w_id = {home} AND c_d_id = {self.d} AND c_id = {customer}")
        self.execute(f"INSERT INTO history VALUES ({home}, {self.d}, {customer}, {self.w}, {self.d}, {amount})")
        return rows

    def order_status(self) -> Rows:
        [[order]] = self.execute(f"SELECT max(o_id) FROM orders WHERE {self.district('o')} AND o_c_id = {self.customer(self.w)}")
        return self.execute(
            f"SELECT ol_i_id, ol_amount FROM order_line WHERE {self.district('ol')} AND ol_o_id = {order} ORDER BY 1")

    def delivery(self) -> Rows:
        execute, rows = self.execute, []
        for self.d in range(1, 11):
            for (order,) in execute(f"SELECT no_o_id FROM new_order WHERE {self.district('no')} ORDER BY 1 LIMIT 1 FOR UPDATE"):
                execute(f"DELETE FROM new_order WHERE {self.district('no')} AND no_o_id = {order}")
                [[customer]] = execute(
                    f"UPDATE orders SET o_carrier_id = 1 WHERE {self.district('o')} AND o_id = {order} RETURNING o_c_id")
                lines = execute(
                    f"UPDATE order_line SET ol_delivery_d = now() WHERE {self.district('ol')} AND ol_o_id = {order}"
                    " RETURNING ol_amount")
                rows += execute(
                    f"UPDATE customer SET c_balance = c_balance + {sum(int(amount) for (amount,) in lines)}"
                    f" WHERE {self.district('c')} AND c_id = {customer} RETURNING c_balance")
        return rows

    def stock_level(self) -> Rows:
        [[order]] = self.execute(f"SELECT d_next_o_id - 20 FROM district WHERE {self.district('d')}")
        return self.execute(
            f"SELECT count(DISTINCT s_i_id) FROM order_line, stock WHERE {self.district('ol')} AND ol_o_id >= {order}"
            f" AND s_w_id = {self.w} AND s_i_id = ol_i_id AND s_quantity < 20")


def block(body: Callable[[Terminal], Rows]) -> Transaction:
    def transaction(execute: Execute, n: int) -> Rows:
        terminal = Terminal(execute, n)
        return execute("BEGIN") + body(terminal) + execute(terminal.end)
    return transaction


TPCC = Application(("stock",), {
    "new order": (45, block(Terminal.new_order)), "payment": (43, block(Terminal.payment)),
    "order status": (4, block(Terminal.order_status)), "delivery": (4, block(Terminal.delivery)),
    "stock level": (4, block(Terminal.stock_level)),
}, 1600, WAREHOUSES, (
    ("SELECT w_id, w_ytd FROM warehouse", "SELECT d_w_id, sum(d_ytd) FROM district GROUP BY 1"),
    ("SELECT d_w_id, d_id, d_ytd FROM district", "SELECT h_w_id, h_d_id, sum(h_amount) FROM history GROUP BY 1, 2"),
    ("SELECT d_w_id, d_id, d_next_o_id - 1 FROM district", "SELECT o_w_id, o_d_id, max(o_id) FROM orders GROUP BY 1, 2"),
    ("SELECT no_w_id, no_d_id, count(*) FROM new_order GROUP BY 1, 2",
     "SELECT no_w_id, no_d_id, max(no_o_id) - min(no_o_id) + 1 FROM new_order GROUP BY 1, 2"),
    ("SELECT * FROM new_order", "SELECT o_w_id, o_d_id, o_id FROM orders WHERE o_carrier_id IS NULL"),
    ("SELECT o_w_id, o_d_id, o_id, o_ol_cnt FROM orders",
     "SELECT ol_w_id, ol_d_id, ol_o_id, count(*) FROM order_line GROUP BY 1, 2, 3"),
    ("SELECT s_w_id, sum(s_ytd) FROM stock GROUP BY 1", "SELECT ol_supply_w_id, sum(ol_quantity) FROM order_line GROUP BY 1"),
    ("SELECT sum(c_balance + c_ytd_payment) FROM customer",
     "SELECT sum(ol_amount) FROM order_line WHERE ol_delivery_d IS NOT NULL")))

APPLICATIONS = {"tracker": TRACKER, "tpcc": TPCC}
