"""MySQL's snapshot shows no row twice after rows or pieces have moved: displaced.py KUNLOG DATA PORT."""

import re
import sys

import pymysql
from operating import run
from pymysql.constants import CLIENT

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
REFUSED = "error 1213"
SNAPSHOT = "start transaction with consistent snapshot"


def session():
    cursor = pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc", database="public",
                             autocommit=True, client_flag=CLIENT.FOUND_ROWS).cursor()

    def last_answer(*statements):
        for sql in statements[:-1]:
            cursor.execute(sql)
        try:
            count = cursor.execute(statements[-1])
        except pymysql.Error as error:
            return f"error {error.args[0]}"
        return sorted(row[0] for row in cursor.fetchall()) if cursor.description else count

    return last_answer


def table(*arguments):
    return run(kunlog, "table", *arguments, "--data", data)


def create(name, key):
    """Three pieces with one row each. Returns the first piece and its shard."""
    assert other(f"create table {name} (code varchar(9) {key}, bin int not null, n int)",
                 f"insert into {name} values ('a', 1, 1), ('b', 11, 2), ('c', 21, 3)") == 3
    table("split", name, "--by", "bin", "--at", "10", "--at", "20")
    return re.findall(r"tablet (\d+) .* on shard (\d+)", table("show", name))[0]


reader, writer, other = session(), session(), session()

create("keyless", "")
for last in 22, 1:
    reader(SNAPSHOT)
    other("update keyless set bin = 12 where n = 1", f"update keyless set bin = {last} where n = 1")
    assert reader("update keyless set n = 9 where n = 1", "select n from keyless where bin in (1, 22)") == REFUSED
    other("update keyless set bin = 1 where n = 1")
reader(SNAPSHOT)
other("update keyless set bin = 12 where n = 1", "insert into keyless values ('d', 22, 4)")
assert reader("update keyless set n = 9 where n = 4", "select n from keyless") == [1, 2, 3, 9]
reader("rollback")

first, shard = create("keyed", "primary key")
reader(SNAPSHOT)
other("update keyed set n = 5 where n = 3")
assert reader("update keyed set n = 5 where bin = 21") == 1
assert reader("select n from keyed") == [1, 2, 3], "an unchanged row keeps its version"
assert other("select n from keyed where bin = 21 for update nowait") == "error 1205"
for command in ("move", "--to", "2" if shard == "1" else "1"), ("split", "--at", "5"):
    reader(SNAPSHOT)
    writer(SNAPSHOT)
    table(*command, "keyed", "--piece", first)
    other("update keyed set bin = 22, code = 'A' where n = 1")
    assert reader("update keyed set n = 7 where bin = 11", "insert into keyed values ('d', 12, 8)",
                  "select n from keyed") == [1, 5, 7, 8]
    reader("rollback")
    assert writer("update keyed set n = 9 where bin = 22", "select n from keyed") == REFUSED
    other("update keyed set bin = 1, code = 'a' where n = 1")
other("drop table keyed, keyless")
