"""Members and their cards: a split family with global indexes and an automatic mirror."""

from __future__ import annotations

from collections import Counter

from .session import Client, ClientThread

WORKERS = 2
MEMBERS = 200
# Members and cards compete for so many handles and codes.
VALUES = 30

TABLES = (
    "drop table if exists card, member, color",
    "create table color (id int primary key, shade int not null)",
    "create table member (id int primary key, handle int unique, cards int not null)",
    "create table card (id bigserial primary key, member_id int not null references member on delete cascade,"
    " color_id int not null references color, code int unique, friend_id int)",
    "create index on card (member_id)", "create index on card (friend_id)",
    "insert into color select n, 0 from generate_series(1, 3) n",
    f"insert into member select n, n, 1 from generate_series(1, {MEMBERS}) n",
    "insert into card (member_id, color_id, code, friend_id) select id, 1 + id % 3, id, id from member",
    "analyze color, member, card")

INDEXES = ("card_code_key", "card_friend_id_idx", "card_pkey", "member_handle_key")
READABLE = "select index_name from kunlog.global_indexes where state = 'readable'"

# What must be 0 after a round, and what it means otherwise.
CHECKS = {
    "select count(handle) - count(distinct handle) from member": "members share a handle",
    "select count(code) - count(distinct code) from card": "cards share a code",
    "select count(*) from card where member_id not in (select id from member)": "cards have no member",
    "select count(*) from member m where cards <> (select count(*) from card where member_id = m.id)":
        "members miscount their cards"}


class Worker(ClientThread):
    """Changes second keys, and compares lookups by them with scans."""

    def __init__(self, client: Client, until: float) -> None:
        super().__init__(client, until)
        self.faults: list[str] = []
        self.counts: Counter[str] = Counter()

    def work(self) -> None:
        self.client.connect()
        error = self.client.execute(self._write())[-1].error
        self.counts[f"errors {error}" if error else "writes"] += 1
        self._compare()
        self._find_resting_card()
        if self.client.chance.random() < 0.002:
            self._repaint()
        if self.client.server.is_sharded and self.client.chance.random() < 0.02:
            self._rebuild()

    def _write(self) -> str:
        """Statements in one query commit together."""
        member, other, value = (self.client.chance.randint(1, VALUES) for _ in range(3))
        insert = f"insert into card (member_id, color_id, code, friend_id) values ({member}, {1 + other % 3}, {value}, {other})"
        both = f"id in ({member}, {other})"

        def counted(change: str) -> str:
            return (
                f"select id from member where {both} order by id for update; {change};"
                f" update member m set cards = (select count(*) from card where member_id = m.id) where {both}")
        return self.client.chance.choice((
            f"update member set cards = cards + 1 where id = {member}; {insert}",
            counted(f"{insert} on conflict (code) do update set friend_id = excluded.friend_id"),
            counted(f"update card set member_id = {other} where member_id = {member}"),
            # The card changes its piece, and keeps its color.
            counted(f"{insert} on conflict (code) do update set member_id = {other} where card.member_id = {member}"),
            f"update card set color_id = color_id, friend_id = {value} where code = {other}",
            f"update card set code = {value} where code = {other}",
            f"update card set friend_id = nullif({value}, 1) where friend_id = {other}",
            f"update member set handle = {value} where id = {member}",
            f"delete from member where id = {member}; insert into member values ({member}, null, 0)"))

    def _compare(self) -> None:
        """`+ 0` keeps a query from using an index."""
        table, column = self.client.chance.choice((("member", "handle"), ("card", "code"), ("card", "friend_id")))
        outputs, value = self.client.chance.choice(("id", "*")), self.client.chance.randint(1, VALUES)
        lookup, scan = (f"select {outputs} from {table} where {key} = {value} order by id" for key in (column, f"{column} + 0"))
        results = self.client.execute(f"begin isolation level repeatable read; {scan}; {lookup}")
        if not results[-1].error:
            self._expect(lookup, results[2].rows == results[1].rows, f"{results[2].rows}, but a scan {results[1].rows}")
        self.client.execute("rollback")

    def _find_resting_card(self) -> None:
        """Nobody writes its entries except for a build."""
        member = self.client.chance.randint(VALUES + 1, MEMBERS)
        lookup = f"select member_id, color_id from card where {self.client.chance.choice(('code', 'friend_id'))} = {member}"
        if not (result := self.client.execute(lookup)[-1]).error:
            self._expect(lookup, [row[0] for row in result.rows] == [str(member)], str(result.rows))

    def _repaint(self) -> None:
        """A write drops the mirror's copies, so no node may read the old shade afterwards."""
        written = self.client.execute("update color set shade = shade + 1 where id = 1 returning shade")[-1]
        self.client.close()
        self.client.connect()
        lookup = "select min(shade) from card join color c on c.id = color_id where c.id = 1"
        if not written.error and not (read := self.client.execute(lookup)[-1]).error:
            self.counts["writes of the mirror"] += 1
            self._expect(lookup, int(read.rows[0][0] or 0) >= int(written.rows[0][0] or 0), f"{read.rows} after {written.rows}")

    def _rebuild(self) -> None:
        index = self.client.chance.choice(INDEXES)
        self.counts["rebuilds"] += not self.client.execute(f"alter index {index} set (global = false)")[-1].error
        self.client.execute(f"alter index {index} reset (global)")

    def _expect(self, lookup: str, is_right: bool, answer: str) -> None:
        self.counts["lookups"] += 1
        if not is_right:
            self.faults.append(f"at {self.client.clock():.3f} s, '{lookup}' at {self.client.node} finds {answer}")
