"""Workers that take jobs with SKIP LOCKED, people of whom one has to stay on duty (SERIALIZABLE), and badges with unique names."""

from __future__ import annotations

from .session import ClientThread
from .wire import Result

WORKERS = 3
JOBS = 2000
PAIRS = 300
BADGES = 12

NAMES = ("job", "duty", "badge")

TABLES = (
    # The key's columns are in another order than the table's.
    "drop table if exists job", "create table job (key int, round int, taken int not null, primary key (round, key))",
    "drop table if exists duty", "create table duty (key int primary key, pair int not null, is_on int not null)",
    "drop table if exists badge", "create table badge (key serial primary key, name int not null unique, worn int not null)")

# What must be 0 after a round, and what it means otherwise.
CHECKS = {
    "select count(*) from job where taken > 1": "jobs were taken by two workers",
    "select count(*) from (select pair from duty group by pair having sum(is_on) = 0) x": "pairs have nobody on duty",
    "select count(*) - count(distinct name) from badge": "badges share a name"}


def fill(number: int) -> list[str]:
    """The statements that make the rows of a round."""
    return [
        "delete from job", f"insert into job select n, {number}, 0 from generate_series(1, {JOBS}) n",
        "delete from duty", f"insert into duty select n, n / 2, 1 from generate_series(2, {2 * PAIRS + 1}) n"]


class Worker(ClientThread):
    """Takes a job, takes somebody off duty, then competes for a name."""

    def work(self) -> None:
        self.client.connect()
        if not (self._take_job() and self._leave_duty()):
            self.client.execute("rollback")
        self._change_badge()

    def _succeeds(self, text: str) -> Result | None:
        result = self.client.execute(text)[-1]
        return None if result.error else result

    def _take_job(self) -> bool:
        found = self._succeeds("begin") and self._succeeds(
            "select key from job where taken = 0 order by key limit 1 for update skip locked")
        if not found or not found.rows:
            return found is not None and self._succeeds("commit") is not None
        return bool(self._succeeds(f"update job set taken = taken + 1 where key = {found.rows[0][0]}") and self._succeeds("commit"))

    def _leave_duty(self) -> bool:
        pair, side = self.client.chance.randint(1, PAIRS), self.client.chance.randint(0, 1)
        found = self._succeeds("begin isolation level serializable") and self._succeeds(
            f"select sum(is_on) from duty where pair = {pair}")
        if not found:
            return False
        if found.rows[0][0] == "2" and not self._succeeds(f"update duty set is_on = 0 where key = {2 * pair + side}"):
            return False
        return self._succeeds("commit") is not None

    def _change_badge(self) -> None:
        name, other = self.client.chance.randrange(BADGES), self.client.chance.randrange(BADGES)
        insert = f"insert into badge (name, worn) values ({name}, 0)"
        self.client.execute(self.client.chance.choice((
            insert, f"{insert} on conflict do nothing", f"{insert} on conflict (name) do update set worn = badge.worn + 1",
            f"update badge set name = {name} where name = {other}", f"delete from badge where name = {name}")))
