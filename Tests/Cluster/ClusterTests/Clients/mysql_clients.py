"""MySQL's protocol with stock clients, beside PostgreSQL's. The argument is a quick start's first PostgreSQL port."""

import contextlib
import datetime
import decimal
import io
import re
import socket
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import mysql.connector
import psycopg
import pymysql
import sqlalchemy

PORT = int(sys.argv[1])
LOGIN: dict[str, Any] = {"host": "127.0.0.1", "port": PORT + 3, "user": "abc", "password": "abc", "database": "public"}


def connect(kind: Any = pymysql.connect, **options: Any) -> Any:
    return kind(**LOGIN | options, autocommit=True, read_timeout=120)


def connector(**options: Any) -> Any:
    return mysql.connector.connect(**LOGIN | {"autocommit": True} | options)


def ask(connection: Any, sql: str, *values: object) -> list[Any]:
    with connection.cursor() as cursor:
        cursor.execute(sql, values or None)
        return list(cursor.fetchall()) if cursor.description else []


def same(found: object, wanted: object) -> None:
    assert found == wanted, f"{found!r:.500} is not {wanted!r:.500}"


@contextlib.contextmanager
def fails(code: int | str, words: str = "") -> Iterator[None]:
    try:
        yield
    except (pymysql.Error, mysql.connector.Error, psycopg.Error) as error:
        assert (error.sqlstate if isinstance(error, psycopg.Error) else error.args[0]) == code and words in str(error), error
    else:
        raise AssertionError(f"no error {code}")


def both_protocols() -> None:
    my, pg = connect(), psycopg.connect(f"postgresql://abc:abc@127.0.0.1:{PORT + 1}/postgres", autocommit=True)
    ask(pg, "CREATE TABLE of_pg (id serial PRIMARY KEY, name text, price numeric(6, 2), seen timestamp, ok boolean, list int[])")
    ask(my, """CREATE TABLE of_my (id int AUTO_INCREMENT PRIMARY KEY, name varchar(9) UNIQUE, price decimal(6, 2) unsigned,
        seen datetime, took time DEFAULT '-100:00:01') SHARD = 2""")
    row = ("Zoë 😀", decimal.Decimal("1.50"), datetime.datetime(2024, 2, 29, 10, 0))
    for table, maker, other, refusal in (("of_pg", pg, my, "55P03"), ("of_my", my, pg, 1205)):
        ask(maker, f"INSERT INTO {table} (name, price, seen) VALUES (%s, %s, %s)", *row)
        ask(other, "BEGIN")
        same(ask(other, f"SELECT name, price, seen FROM {table} WHERE id = 1 FOR UPDATE"), [row])
        with fails(refusal):
            ask(maker, f"SELECT 1 FROM {table} WHERE id = 1 FOR UPDATE NOWAIT")
        ask(other, f"UPDATE {table} SET price = price * 2 WHERE id = 1")
        ask(other, "COMMIT")
        same(ask(maker, f"SELECT price FROM {table}"), [(3,)])
    ask(my, "UPDATE of_pg SET ok = 1, list = '{1, 2}'")
    same(ask(pg, "SELECT ok, list FROM of_pg"), [(True, [1, 2])])
    same(ask(my, "SELECT ok, list FROM of_pg"), [(1, "{1,2}")])
    same(ask(pg, "SELECT took::text FROM of_my"), [("-100:00:01",)])
    with fails("23505"):
        ask(pg, "INSERT INTO of_my (name) VALUES ('ZOE 😀')")
    with fails("22003"):
        ask(pg, "UPDATE of_my SET price = -1")


class Sha2Connection(pymysql.connections.Connection):
    """Chooses the plugin itself, as the clients of MySQL 8 do."""
    _auth_plugin_name = property(lambda self: "caching_sha2_password", lambda self, _: None)


def logins() -> None:
    ask(connect(), "CREATE USER ann IDENTIFIED BY 'pässword'")
    for options in ({"password": "wrong"}, {"password": ""}, {"user": "nobody"}):
        with fails(1045):
            connect(**options)
    with fails(1396):
        ask(connect(), "SET PASSWORD FOR ''@localhost = 'not mine'")
    with fails(1049):
        connect(database="missing")
    # By RSA or under TLS first, then from the cache.
    for node, is_plain in ((0, True), (0, True), (1, False), (1, False)):
        sha2 = {"kind": Sha2Connection, "user": "ann", "ssl_disabled": is_plain, "port": PORT + 3 + node}
        with fails(1045):
            connect(**sha2)
        same(ask(connect(**sha2, password="pässword".encode()), "SELECT CURRENT_USER()"), [("ann@%",)])
    session = connector()
    ask(session, "SET @a = 1")
    session.cmd_reset_connection()
    same(ask(session, "SELECT @a, @b := 2"), [(None, 2)])
    session.cmd_change_user("ann", "pässword", "public")
    same(ask(session, "SELECT @b, CURRENT_USER()"), [(None, "ann@%")])
    for sql in ("SELECT * FROM of_my", "DROP TABLE of_my", "ALTER TABLE of_my ADD x int", "SET PASSWORD FOR abc = 'x'"):
        with fails(1142):
            ask(session, sql)


def grants() -> None:
    root = connect()
    for sql in ("CREATE DATABASE app", "CREATE TABLE app.t (id serial, secret text, n int CHECK (n > 0))"):
        ask(root, sql)
    ask(root, "GRANT USAGE ON *.* TO bob@localhost IDENTIFIED BY 'abc'")
    with fails(1044):
        connect(user="bob", database="app")
    ask(root, "INSERT app.t SET secret = 'hidden'")
    ask(root, "GRANT SELECT (id), UPDATE (n) ON app.t TO bob")
    bob = connect(user="bob", database="app")
    same(ask(bob, "SELECT id FROM t"), [(1,)])
    with fails(4025):
        ask(bob, "UPDATE t SET n = 0")
    same("hidden" in str(ask(bob, "SHOW ERRORS")), False)
    refused = ("SELECT * FROM t", "REPLACE t (n) VALUES (1)", "DELETE a FROM t a, t b", "UPDATE t a, t b SET b.secret = 1",
               "CREATE TABLE u (a int)", "ALTER TABLE t ADD x int, ADD KEY (n)", "TRUNCATE t", "DROP TABLE u")
    for sql in refused[:-1] + ("GRANT ALL ON app.* TO bob", "DROP DATABASE app"):
        with fails(1142):
            ask(bob, sql)
    ask(root, "REVOKE ALL ON app.t FROM bob")
    ask(root, "GRANT ALL PRIVILEGES ON app.* TO bob")
    same(ask(bob, "SHOW GRANTS")[1:], [("GRANT ALL PRIVILEGES ON `app`.* TO `bob`@`%`",)])
    for sql in refused:
        ask(bob, sql)
    ask(root, "DROP USER bob")
    with fails(1142):
        ask(bob, "SELECT * FROM t")


def texts() -> None:
    session = connect(local_infile=True)
    ask(session, "CREATE TABLE note (id int PRIMARY KEY, body text, raw blob)")
    text, raw = "'; DROP TABLE note; -- \\' \" ` ? /*! \0 \x1a \u0301%_\\", bytes(range(256))
    for mode in ("ANSI_QUOTES", "NO_BACKSLASH_ESCAPES", ""):
        ask(session, "SET sql_mode = %s", mode)
        ask(session, "REPLACE note VALUES (1, %s, %s)", text, raw)
        same(ask(session, "SELECT body, raw FROM note WHERE body = %s", text), [(text, raw)])
    other = connector()
    with other.cursor(prepared=True) as cursor:
        cursor.execute("SELECT id FROM note WHERE body = ? AND raw = ? LIMIT ?", (text, raw, 5))
        same(cursor.fetchall(), [(1,)])
        cursor.execute("SELECT coalesce(CAST(nullif(id, 1) AS decimal(8,3)), ?) FROM note WHERE id = 1", (decimal.Decimal("1.0"),))
        same([str(value) for value, in cursor.fetchall()], ["1.000"])
    for name, encoding in (("latin1", "cp1252"), ("utf8mb4", "utf-8-sig")):
        with tempfile.NamedTemporaryFile("w", encoding=encoding) as file:
            print('2;"é;""€"""\r\n3;\\N\r', file=file, flush=True)
            ask(session, "TRUNCATE note")
            ask(session, f"""LOAD DATA LOCAL INFILE '{file.name}' INTO TABLE note CHARACTER SET {name}
                FIELDS TERMINATED BY ';' ENCLOSED BY '"' LINES TERMINATED BY '\\r\\n' (id, body)""")
        same(ask(connect(charset="latin1"), "SELECT id, body FROM note ORDER BY id"), [(2, 'é;"€"'), (3, None)])


def counters() -> None:
    """Sessions of all compute nodes at once."""
    ask(connect(), "CREATE TABLE hit (id int AUTO_INCREMENT PRIMARY KEY, page varchar(9) UNIQUE, n int)")

    def count(node: int) -> None:
        session = connect(port=PORT + 3 + node)
        for page in "aBAbab":
            ask(session, "INSERT hit (page, n) VALUES (%s, 1) ON DUPLICATE KEY UPDATE n = n + VALUES(n)", page)

    with ThreadPoolExecutor(6) as pool:
        list(pool.map(count, [0, 1, 2] * 2))
    same(ask(connect(), "SELECT lower(page), n FROM hit ORDER BY page"), [("a", 18), ("b", 18)])


def status_flags() -> None:
    """In a transaction: 1; autocommit: 2; read-only: 0x2000."""
    session = connect()
    for sql, flags in (("START TRANSACTION READ ONLY", 0x2003), ("COMMIT", 2), ("BEGIN", 3), ("COMMIT", 2)):
        ask(session, sql)
        same(session.server_status & 0x2003, flags)


def taken_ids() -> None:
    """Rows get the next values of this node's range from elsewhere. No later statement harms them or loses its own row."""
    near, far = connect(local_infile=True), connect(port=PORT + 4)
    pg = psycopg.connect(f"postgresql://abc:abc@127.0.0.1:{PORT + 2}/postgres", autocommit=True)
    ask(pg, "CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'")
    with tempfile.NamedTemporaryFile("w") as file:
        print("new", file=file, flush=True)
        for table, layout in (("ticket", ""), ("spread", "PARTITION BY HASH (id) PARTITIONS 3"), ("watched", "")):
            ask(near, f"CREATE TABLE {table} (id int AUTO_INCREMENT PRIMARY KEY, v varchar(9)) {layout}")
            if table == "watched":
                ask(pg, "CREATE TRIGGER keep BEFORE INSERT ON watched FOR EACH ROW EXECUTE FUNCTION keep()")
            writes = (
                f"INSERT {table} (v) VALUES ('new')", f"REPLACE {table} (v) VALUES ('new')",
                f"INSERT IGNORE {table} (v) SELECT 'new'", f"LOAD DATA LOCAL INFILE '{file.name}' INTO TABLE {table} (v)",
                f"INSERT {table} (v) VALUES ('new') ON DUPLICATE KEY UPDATE v = 'lost'")
            for number, sql in enumerate(writes):
                ask(near, f"INSERT {table} (v) VALUES ('own'), ('own'), ('own')")
                ask(near, f"INSERT {table} (v) VALUES ('own')")
                last = ask(near, "SELECT LAST_INSERT_ID()")[0][0]
                ask((far, pg)[number % 2], f"INSERT INTO {table} VALUES ({last + 1}, 'given'), ({last + 2}, 'given')")
                ask(near, "BEGIN" if number > 2 else "DO 0")
                ask(near, sql)
                same(ask(near, f"SELECT v FROM {table} WHERE id = LAST_INSERT_ID()"), [("new",)])
                ask(near, "COMMIT")
            same(ask(far, f"SELECT v, count(*) FROM {table} GROUP BY v ORDER BY v"), [("given", 10), ("new", 5), ("own", 20)])


def ids_across_partitions() -> None:
    """No key would notice the duplicate, and the explicit row is not even committed."""
    near, far = connect(), connect(port=PORT + 4)
    ask(near, "CREATE TABLE dated (id int AUTO_INCREMENT, day int, PRIMARY KEY (id, day)) "
              "PARTITION BY LIST (day) (PARTITION a VALUES IN (1), PARTITION b VALUES IN (2))")
    for write in ("INSERT dated VALUES (%s, 2)", "UPDATE dated SET id = %s WHERE day = 2"):
        ask(near, "INSERT dated (day) VALUES (1), (1), (1)")
        ask(near, "INSERT dated (day) VALUES (1)")
        ask(far, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED")
        ask(far, "BEGIN")
        ask(far, write, near.insert_id() + 1)
        ask(near, "INSERT dated (day) VALUES (1)")
        ask(far, "COMMIT")
        same(ask(near, "SELECT count(*) - count(DISTINCT id) FROM dated"), [(0,)])
    ask(near, "DROP TABLE dated")


def binary_parameters() -> None:
    ask(connect(), "CREATE TABLE picture (name varchar(9), raw blob)")
    every = bytes(range(256))
    for charset in ("utf8mb4", "latin1"):
        with connector(use_pure=True, charset=charset) as link, link.cursor(prepared=True) as cursor:
            for value in (every, io.BytesIO(every)):
                cursor.execute("INSERT picture VALUES ('a', ?)", (value,))
            cursor.execute("SELECT char_length(?), ? = 'A'", (io.BytesIO("é".encode()), io.BytesIO(b"a")))
            same(cursor.fetchall(), [(2, 0)])
            cursor.execute("SELECT DISTINCT raw FROM picture WHERE name = ?", (io.BytesIO(b"A"),))
            same(cursor.fetchall(), [(every,)])


def definitions() -> None:
    """Only those with a privilege on a table see how it is defined."""
    root = connect()
    for sql in ("CREATE DATABASE hr", "CREATE TABLE hr.closed (a int)", "CREATE TABLE hr.open (a int)",
                "CREATE TABLE hr.part (a int, pay int DEFAULT 7, KEY (a), KEY (pay), CHECK (pay > 0))",
                "CREATE VIEW hr.seen AS SELECT a FROM hr.open", "CREATE VIEW hr.unseen AS SELECT 1 AS a",
                "GRANT SELECT (a) ON hr.part TO eve IDENTIFIED BY 'abc'", "GRANT INSERT ON hr.open TO eve",
                "GRANT SELECT ON hr.seen TO eve"):
        ask(root, sql)
    eve = connect(user="eve", database="hr")
    for sql in ("SHOW CREATE TABLE closed", "SHOW CREATE TABLE part", "SHOW CREATE TABLE missing", "SHOW CREATE VIEW unseen",
                "DESCRIBE closed", "SHOW INDEX FROM closed", "CREATE TEMPORARY TABLE c LIKE open", "SELECT * FROM mysql.user",
                "PREPARE p FROM 'SELECT * FROM closed'", "CHECK TABLE closed"):
        with fails(1142):
            ask(eve, sql)
    for sql in ("SHOW GRANTS FOR abc", "SHOW TABLES FROM app", "SHOW CREATE DATABASE app", "USE mysql"):
        with fails(1044):
            ask(eve, sql)
    same([row[0] for row in ask(eve, "DESCRIBE part")] + [row[2] for row in ask(eve, "SHOW INDEX FROM part")], ["a", "a"])
    same(ask(eve, "SELECT * FROM information_schema.check_constraints WHERE constraint_schema = 'hr'"), [])
    same([ask(eve, f"SHOW CREATE TABLE {name}")[0][0] for name in ("open", "seen")], ["open", "seen"])
    # A view keeps its privileges when another table takes the name that it reads.
    ask(root, "CREATE TABLE hr.wider AS SELECT 5000000000 AS a")
    ask(root, "RENAME TABLE hr.open TO hr.former, hr.wider TO hr.open")
    same(ask(eve, "SELECT a FROM seen"), [(5000000000,)])


def await_lock_wait(statement: Future[Any]) -> None:
    with psycopg.connect(host="127.0.0.1", port=PORT, user="abc", password="abc", dbname="postgres", autocommit=True) as watcher:
        while not statement.done() and not watcher.execute("SELECT 1 FROM pg_locks WHERE NOT granted").fetchall():
            time.sleep(0.02)


def searching_partitions() -> None:
    """A search releases a row that no longer matches before it waits for a row in another partition."""
    first, second, searcher = connect(), connect(), connect()
    for sql in ("CREATE TABLE stage (id int PRIMARY KEY, state int) PARTITION BY HASH (id) PARTITIONS 2",
                "INSERT INTO stage VALUES (1, 1), (2, 0)", "BEGIN", "UPDATE stage SET state = 0 WHERE id = 1"):
        ask(first, sql)
    with ThreadPoolExecutor() as pool:
        searched = pool.submit(ask, searcher, "UPDATE stage SET state = 2 WHERE state = 1")
        await_lock_wait(searched)
        for sql in ("UPDATE stage SET state = 1 WHERE id = 2", "BEGIN", "SELECT 1 FROM stage WHERE id = 2 FOR UPDATE"):
            ask(second, sql)
        ask(first, "COMMIT")
        await_lock_wait(searched)
        ask(second, "UPDATE stage SET state = 9 WHERE id = 1")
        ask(second, "COMMIT")
        searched.result()
    same(ask(first, "SELECT state FROM stage ORDER BY id"), [(9,), (2,)])


def renaming_busy_tables() -> None:
    """RENAME TABLE holds none of its tables while it waits for one, so their writers do not deadlock with it."""
    writer, renamer = connect(), connect()
    for sql in ("CREATE TABLE inbox (id int PRIMARY KEY)", "CREATE TABLE outbox (id int PRIMARY KEY)", "BEGIN",
                "INSERT INTO outbox VALUES (1)"):
        ask(writer, sql)
    with ThreadPoolExecutor() as pool:
        renamed = pool.submit(ask, renamer, "RENAME TABLE inbox TO old_inbox, outbox TO old_outbox")
        await_lock_wait(renamed)
        ask(writer, "INSERT INTO inbox VALUES (2)")
        ask(writer, "COMMIT")
        renamed.result()
    same(ask(writer, "SELECT * FROM old_inbox, old_outbox"), [(2, 1)])


def referring_column() -> None:
    """It cannot be dropped before its foreign key. The number is MySQL's; MariaDB has another."""
    session = connect()
    ask(session, "CREATE TABLE bay (id int PRIMARY KEY)")
    ask(session, "CREATE TABLE crate (id int PRIMARY KEY, bay int, CONSTRAINT stored_in FOREIGN KEY (bay) REFERENCES bay (id))")
    with fails(1828, "stored_in"):
        ask(session, "ALTER TABLE crate DROP COLUMN bay")
    ask(session, "ALTER TABLE crate DROP COLUMN bay, DROP FOREIGN KEY stored_in")
    ask(session, "DROP TABLE crate, bay")


def references_between_collations() -> None:
    """The referenced column says whether letter case counts. MariaDB refuses such foreign keys."""
    session, exact = connect(), "COLLATE utf8mb4_bin"
    for number, (referenced, referring, others) in enumerate([(exact, "", ["A"]), ("", exact, [])]):
        parent, child = f"code{number}", f"coded{number}"
        ask(session, f"CREATE TABLE {parent} (c varchar(5) {referenced} PRIMARY KEY) SHARD = 1")
        ask(session, f"CREATE TABLE {child} (id int PRIMARY KEY, c varchar(5) {referring}) SHARD = 2")
        ask(session, f"INSERT IGNORE INTO {parent} VALUES ('a'), ('A'), ('b'), ('c')")
        ask(session, f"INSERT INTO {child} VALUES (1, 'a'), (2, 'A'), (3, 'B')")
        key = f"ALTER TABLE {child} ADD FOREIGN KEY (c) REFERENCES {parent} (c) ON DELETE CASCADE"
        if others:
            with fails(1452):
                ask(session, key)
            ask(session, f"UPDATE {child} SET c = 'b' WHERE id = 3")
        ask(session, key)
        with fails(1451):
            ask(session, f"UPDATE {parent} SET c = 'x' WHERE c = 'b'")
        ask(session, f"DELETE FROM {parent} WHERE c IN ('b', 'c')")
        ask(session, f"DELETE FROM {parent} WHERE c = 'a'")
        same([value for value, in ask(session, f"SELECT c FROM {child}")], others)
        ask(session, f"DROP TABLE {child}, {parent}")


def packets() -> None:
    command = ["mariadb", "--no-defaults", "-h127.0.0.1", f"-P{PORT + 3}", "-uabc", "-pabc", "-CN", "--delimiter=$"]
    same(subprocess.check_output([*command, "-e", "USE public$ SELECT 1; DO 2; SELECT database()"]), b"1\npublic\n")
    large = b"x" * (17 << 20)
    same(subprocess.check_output([*command, "--max-allowed-packet=64M"], input=b"SELECT '%s' AS a" % large), large + b"\n")

    # No driver for Python opens cursors: prepare, execute with one, fetch one row, then five.
    session = connect()
    answers = []
    for kind, body, count in (
            (0x16, b"SELECT id FROM note ORDER BY id", 3), (0x17, b"\1\0\0\0\1\1\0\0\0", 3),
            (0x1c, b"\1\0\0\0\1\0\0\0", 2), (0x1c, b"\1\0\0\0\5\0\0\0", 2)):
        session._execute_command(kind, body)
        answers += [session._read_packet().get_all_data() for _ in range(count)]
    same(answers[6:], [b"\0\0\2\0\0\0", b"\xfe\0\0\x42\0", b"\0\0\3\0\0\0", b"\xfe\0\0\x82\0"])


def bad_input() -> None:
    session, deaf = connect(), connect()
    ask(deaf, "SET net_write_timeout = 1")
    ask(deaf, "SELECT GET_LOCK('deaf', 0)")
    deaf._execute_command(3, "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900) "
                          "SELECT SPACE(30000) FROM n")
    for message, number in ((b"\3\0\0\1abc", 1043), (b"GET / HTTP/1.1\r\n\r\n", 1153)):
        with socket.create_connection(("127.0.0.1", PORT + 3), timeout=60) as peer:
            peer.recv(1000)
            peer.sendall(message)
            same(peer.recv(1000)[4:7], b"\xff" + number.to_bytes(2, "little"))
    for kind, body, number in ((0x17, b"\1", 1835), (0x17, bytes(9), 1243), (0x70, b"", 1047), (3, b"SELECT \xff", 1300)):
        with fails(number):
            session._execute_command(kind, body)
            session._read_packet()
    with fails(1064, "near '::int' at line 2"):
        ask(session, "SELECT\n'1'::int")
    for opening, closing in (("(", ")"), ("NOT ", ""), ("1 + ", ""), ("(SELECT ", ")"), ("ABS(", ")")):
        with fails(1436):
            ask(session, f"SELECT {opening * 500}1{closing * 500}")
    same(ask(session, "SELECT GET_LOCK('deaf', 90)"), [(1,)])


def stored_programs() -> None:
    """They go through mysqldump, an event runs once for the whole cluster, and triggers fire for PostgreSQL's clients."""
    session = connect()
    for sql in (
            "CREATE DATABASE programs", "USE programs",
            "CREATE TABLE note (id int PRIMARY KEY, size int, body text, FULLTEXT (body))",
            "CREATE FUNCTION size_of(body text) RETURNS int DETERMINISTIC RETURN length(body)",
            "CREATE TRIGGER measure BEFORE INSERT ON note FOR EACH ROW SET NEW.size = size_of(NEW.body)",
            "CREATE PROCEDURE add_note(body text) BEGIN INSERT INTO note SELECT count(*), 0, body FROM note; END",
            "CREATE EVENT once ON SCHEDULE AT now() + INTERVAL 1 HOUR ON COMPLETION PRESERVE DO CALL add_note('timely')"):
        ask(session, sql)
    login = ["--no-defaults", "-h127.0.0.1", f"-P{PORT + 3}", "-uabc", "-pabc"]
    dump = subprocess.run(
        ["mariadb-dump", *login, "--routines", "--events", "-B", "programs"], capture_output=True, check=True).stdout
    ask(session, "DROP DATABASE programs")
    subprocess.run(["mariadb", *login], input=dump, check=True)
    ask(session, "USE programs")
    ask(session, "ALTER EVENT once ON SCHEDULE AT now() + INTERVAL 1 SECOND")
    deadline = time.monotonic() + 120
    while not ask(session, "SELECT 1 FROM note"):
        assert time.monotonic() < deadline, "the event does not run"
        time.sleep(0.2)
    with psycopg.connect(host="127.0.0.1", port=PORT, user="abc", password="abc", dbname="postgres") as other:
        other.execute("INSERT INTO programs.note VALUES (9, 0, 'from afar')")
    same(ask(session, "SELECT id, size FROM note WHERE MATCH (body) AGAINST ('timely afar') ORDER BY id"), [(0, 6), (9, 9)])
    ask(session, "DROP DATABASE programs")


def bytewise_columns() -> None:
    """A copy of an older column goes on counting trailing blanks, and a new column can reference it."""
    session = connect()
    ask(session, "CREATE TABLE older (c varchar(5) COLLATE utf8mb4_bin PRIMARY KEY /*!999023 BYTEWISE */)")
    ask(session, "CREATE TABLE older_copy LIKE older")
    ask(session, "ALTER TABLE older_copy MODIFY c varchar(9) COLLATE utf8mb4_bin")
    ask(session, "INSERT INTO older_copy VALUES ('a'), ('a ')")
    ask(session, "CREATE TABLE newer (c varchar(5) COLLATE utf8mb4_bin REFERENCES older_copy (c) ON DELETE CASCADE)")
    ask(session, "INSERT INTO newer VALUES ('a'), ('a ')")
    same(ask(session, "SELECT count(*) FROM newer JOIN older_copy USING (c)"), [(2,)])
    ask(session, "DELETE FROM older_copy WHERE c = 'a'")
    same(ask(session, "SELECT c FROM newer"), [("a ",)])
    ask(session, "DROP TABLE newer, older, older_copy")
    ask(session, "CREATE TABLE older (c varchar(5) PRIMARY KEY /*!999023 UNREVISED */)")
    ask(session, "CREATE TABLE older_copy LIKE older")
    ask(session, "INSERT INTO older_copy VALUES ('😀'), ('😁')")
    ask(session, "DROP TABLE older, older_copy")


def timestamps_in_named_zones() -> None:
    """A new column reads local times as MariaDB does. A copy of an older one keeps its rules, and a dump loses no value."""
    session = connect()
    ask(session, "SET time_zone = 'Europe/Berlin', sql_mode = ''")
    ask(session, "CREATE TABLE older (id int PRIMARY KEY, new timestamp NULL, old timestamp NULL /*!999023 UNREVISED */)")
    ask(session, "CREATE TABLE older_copy LIKE older")
    repeated, skipped, late = "2023-10-29 02:30:00", "2023-03-26 02:30:00", "2040-01-01 01:00:00"
    for number, text in enumerate([repeated, skipped, late]):
        ask(session, "INSERT INTO older_copy VALUES (%s, %s, %s)", number, text, text)
    ask(session, "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'")
    ask(session, "INSERT INTO older_copy VALUES (3, %s, %s)", late, late)
    same(ask(session, "SELECT unix_timestamp(new), unix_timestamp(old) FROM older_copy ORDER BY id"),
         [(1698539400, 1698543000), (1679792400, 1679794200), (0, 2208988800), (2208988800, 2208988800)])
    same(ask(session, "SELECT id FROM older_copy WHERE new = %s AND old = %s", repeated, repeated), [(0,)])
    same(ask(session, "SELECT id FROM older_copy WHERE new <= %s", skipped), [(2,)])
    ask(session, "DROP TABLE older, older_copy")


def loaded_rows_get_innodb_keys() -> None:
    session = connect(local_infile=True)
    ask(session, "CREATE TABLE loaded (id int AUTO_INCREMENT PRIMARY KEY, n int UNIQUE)")
    with tempfile.NamedTemporaryFile("w") as file:
        print(*(number // 2 for number in range(510)), sep="\n", file=file, flush=True)
        ask(session, f"LOAD DATA LOCAL INFILE '{file.name}' INTO TABLE loaded (n)")
    ask(session, "INSERT INTO loaded (n) VALUES (255)")
    same(ask(session, "SELECT id FROM loaded WHERE n >= 254 ORDER BY n"), [(255,), (512,)])
    ask(session, "DROP TABLE loaded")


def declarations_in_both_dialects() -> None:
    url = f"postgresql://abc:abc@127.0.0.1:{PORT}/postgres"
    my, pg = connect(), psycopg.connect(url, autocommit=True)
    ask(my, """CREATE TABLE graded (id int AUTO_INCREMENT PRIMARY KEY, gone int, grade enum('z*/', 'a%') DEFAULT 'a%',
               n bigint unsigned, twice int INVISIBLE DEFAULT (grade * 2)) PARTITION BY HASH (id) PARTITIONS 2""")
    ask(my, "ALTER TABLE graded DROP gone, ADD again int INVISIBLE DEFAULT (twice + 1)")
    ask(pg, "INSERT INTO graded (id, n) VALUES (1, 0)")
    with pg.cursor().copy("COPY graded (id, grade, n) FROM STDIN") as copy:
        copy.write_row((5, "z*/", 2**64 - 1))
    same(ask(pg, "INSERT INTO graded (n) VALUES (7) RETURNING id"), [(6,)])
    ask(my, "CREATE VIEW graded_halves (half, word) AS SELECT id / 2, concat(grade, NULL) FROM graded ORDER BY grade LIMIT 0, 1")
    dump = subprocess.run(["pg_dump", "--table=graded*", url], capture_output=True, check=True).stdout
    ask(my, "DROP VIEW graded_halves")
    ask(my, "DROP TABLE graded")
    # The declarations follow columns that are moved by hand.
    dump, moves = re.subn(rb"(    n bigint.*,\n)(    twice .*,\n)", rb"\2\1", dump)
    same(moves, 3)
    subprocess.run(["psql", "--set=ON_ERROR_STOP=1", url], input=dump, stdout=subprocess.DEVNULL, check=True)
    same(ask(my, "SELECT *, twice FROM graded ORDER BY grade, id"), [(5, "z*/", 2**64 - 1, 2), (1, "a%", 0, 4), (6, "a%", 7, 4)])
    same(ask(pg, "SELECT half::text, word FROM graded_halves"), [("2.5000", None)])
    ask(my, "DROP VIEW graded_halves")
    ask(my, "DROP TABLE graded")


def orders_in_both_dialects() -> None:
    my, pg = connect(), psycopg.connect(f"postgresql://abc:abc@127.0.0.1:{PORT}/postgres", autocommit=True)
    first, second = uuid.UUID("90000000-0000-1000-8000-100000000000"), uuid.UUID("70000000-0000-4000-8000-300000000000")
    ask(my, "CREATE TABLE token (u uuid PRIMARY KEY, word varchar(5) COLLATE utf8mb4_0900_as_cs) PARTITION BY KEY (u) PARTITIONS 4")
    ask(pg, "INSERT INTO token VALUES (%s, 'B'), (%s, 'a')", first, second)
    same(ask(pg, "SELECT word FROM token WHERE u = %s", first), [("B",)])
    for binary in (False, True):
        found = pg.execute("SELECT u, ARRAY[u] FROM token WHERE u = ANY (%s) ORDER BY u", [[second, first]], binary=binary)
        same(found.fetchall(), [(first, [first]), (second, [second])])
    same(ask(my, "SELECT word, word > 'b', word = 'A' FROM token ORDER BY word"), [("a", 0, 0), ("B", 1, 0)])
    dump = subprocess.run(["pg_dump", "--schema-only", "--table=token", f"postgresql://abc:abc@127.0.0.1:{PORT}/postgres"],
                          capture_output=True, text=True, check=True)
    assert "u uuid /* mysql_uuid */ NOT NULL" in dump.stdout, dump.stdout
    ask(pg, "CREATE TEMP TABLE restored (u uuid /* mysql_uuid */); INSERT INTO restored SELECT u FROM token")
    same(ask(pg, "SELECT u FROM restored ORDER BY u"), [(first,), (second,)])
    ask(pg, "DROP TABLE restored")
    ask(my, "DROP TABLE token")


def truncated_names() -> None:
    session, name = connect(), "é" * 32
    ask(session, f"CREATE TABLE {name} (a int)")
    same([row[1] for row in ask(session, "SHOW WARNINGS")], [1059])
    ask(session, f"ALTER TABLE {name} ADD {name}a int")
    for sql in (f"DROP TABLE IF EXISTS {name}2", f"CREATE TABLE IF NOT EXISTS {name}2 (a int)", f"DELETE FROM {name}2",
                f"SELECT {name}b FROM {name}", f"ALTER TABLE {name} DROP IF EXISTS {name}b"):
        with fails(1059):
            ask(session, sql)
    same(ask(session, f"SELECT count({name}a) AS {name}b, count({name[:31]}) FROM {name[:31]}"), [(0, 0)])
    with fails(1059):
        ask(session, f"CREATE PROCEDURE misnamed() DELETE FROM {name}2")
    ask(session, f"DROP TABLE {name}")
    ask(session, f"CREATE TEMPORARY TABLE {name} (a int)")
    ask(session, f"CREATE PROCEDURE p{name}() DO 1")
    ask(session, f"CREATE TABLE parted (a int) PARTITION BY LIST (a) (PARTITION {name} VALUES IN (1), PARTITION b VALUES IN (2))")
    for sql in (f"DELETE FROM {name}2", f"CALL p{name}2()", f"ALTER TABLE parted DROP PARTITION {name}2"):
        with fails(1059):
            ask(session, sql)
    ask(session, f"CALL p{name}()")
    ask(session, f"DROP PROCEDURE p{name}")
    ask(session, f"DROP TABLE parted, {name}")


def missing_parent() -> None:
    my, pg = connect(), psycopg.connect(f"postgresql://abc:abc@127.0.0.1:{PORT}/postgres", autocommit=True)
    ask(my, "SET foreign_key_checks = 0")
    ask(my, "CREATE TABLE orphan (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES absent (id))")
    ask(pg, "INSERT INTO orphan VALUES (1, NULL)")
    for write in ("INSERT INTO orphan VALUES (2, 1)", "UPDATE orphan SET parent = 1"):
        with fails("23503", "absent"):
            ask(pg, write)
    with fails("23503", "absent"), pg.cursor().copy("COPY orphan FROM STDIN") as copy:
        copy.write_row((2, 1))
    dump = subprocess.run(["pg_dump", "--schema-only", "--table=orphan", f"postgresql://abc:abc@127.0.0.1:{PORT}/postgres"],
                          capture_output=True, text=True, check=False)
    assert "pg_dump omits foreign key orphan_ibfk_1 of public.orphan" in dump.stderr, dump.stderr
    ask(my, "DROP TABLE orphan")


def ranks_under_row_security() -> None:
    my, pg = connect(), psycopg.connect(f"postgresql://abc:abc@127.0.0.1:{PORT}/postgres", autocommit=True)
    ask(my, "CREATE TABLE fruit (id int PRIMARY KEY, body text, FULLTEXT (body))")
    ask(my, "INSERT INTO fruit VALUES (1, 'apple pear'), (2, 'apple'), (3, 'plum'), (4, 'lime'), (5, 'pear')")
    ask(pg, "ALTER TABLE fruit ENABLE ROW LEVEL SECURITY; CREATE POLICY early ON fruit USING (id < 5)")
    ask(my, "CREATE VIEW all_fruit AS SELECT * FROM fruit")
    for name in ("fruit", "all_fruit"):
        ask(my, f"GRANT SELECT ON {name} TO picker IDENTIFIED BY 'abc'")
    picker = connect(user="picker")
    ranks = "SELECT round(MATCH (body) AGAINST ('apple pear'), 3) FROM {} WHERE id < 3 ORDER BY id"
    same(ask(my, ranks.format("fruit")), [(0.317,), (0.158,)])
    same(ask(picker, ranks.format("fruit")), [(0.453,), (0.091,)])
    same(ask(picker, ranks.format("all_fruit")), [(0.317,), (0.158,)])


def out_parameters() -> None:
    """They come as a result with the flag 0x1000, before the end of the CALL."""
    session = connect(client_flag=1 << 18)
    ask(session, "CREATE PROCEDURE twice(INOUT n smallint) SET n = 2 * n")
    answers = []
    for kind, body, count in ((0x16, b"CALL twice(?)", 3), (0x17, b"\1\0\0\0\0\1\0\0\0\0\1\2\0\3\0", 6)):
        session._execute_command(kind, body)
        answers += [session._read_packet().get_all_data() for _ in range(count)]
    same(answers[5:], [b"\xfe\0\0\x0a\x10", b"\0\0\6\0", b"\xfe\0\0\x0a\x10", b"\0\0\0\2\0\0\0"])


def plans_and_status() -> None:
    session = connect()
    ask(session, """CREATE TABLE lot (id int PRIMARY KEY, kind varchar(10), size int NOT NULL, note text, KEY by_kind (kind, size))
        PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN MAXVALUE)""")
    for sql, wanted in (
            ("SELECT * FROM lot l WHERE id > 20", ("l", "high", "range", "PRIMARY", "PRIMARY", "4")),
            ("UPDATE lot SET note = '' WHERE kind = 'a'", ("lot", "low,high", "ref", "by_kind", "by_kind", "43")),
            ("DELETE FROM lot WHERE kind = 'a' AND size < 3", ("lot", "low,high", "range", "by_kind", "by_kind", "47"))):
        same([row[2:8] for row in ask(session, "EXPLAIN PARTITIONS " + sql)], [wanted])
    ask(session, "CREATE TABLE bay (hall char(1), n int, note text, PRIMARY KEY (hall, n))")
    same(ask(session, "EXPLAIN SELECT * FROM bay WHERE hall > 'a' OR (hall = 'a' AND n >= 2)")[0][5:7], ("PRIMARY", "8"))
    ask(session, "SET @exact = 'a' COLLATE utf8mb4_bin")
    same(ask(session, "EXPLAIN SELECT * FROM lot WHERE kind IN (@exact, 'b')")[0][5:7], ("by_kind", "43"))
    before = dict(ask(session, "SHOW GLOBAL STATUS"))
    for other in [connect() for _ in range(3)]:
        ask(other, "DELETE FROM lot")
    after = dict(ask(session, "SHOW GLOBAL STATUS"))
    assert int(after["Com_delete"]) >= int(before["Com_delete"]) + 3, (before, after)
    assert 1 <= int(after["Threads_running"]) <= int(after["Threads_connected"]), after


def reflection() -> None:
    engine = sqlalchemy.create_engine(f"mysql+pymysql://abc:abc@127.0.0.1:{PORT + 3}/public")
    table = sqlalchemy.Table("hit", sqlalchemy.MetaData(), autoload_with=engine)
    same([str(column.type) for column in table.columns], ["INTEGER", "VARCHAR(9)", "INTEGER"])
    same([(index.name, index.unique) for index in table.indexes], [("page", True)])


for check in (both_protocols, logins, grants, texts, counters, status_flags, taken_ids, binary_parameters, definitions,
              referring_column, renaming_busy_tables, references_between_collations, packets, bad_input, stored_programs,
              searching_partitions, bytewise_columns, timestamps_in_named_zones, loaded_rows_get_innodb_keys,
              orders_in_both_dialects, truncated_names, missing_parent,
              ids_across_partitions, ranks_under_row_security, out_parameters, plans_and_status, reflection,
              declarations_in_both_dialects):
    check()
    print(check.__name__, flush=True)
