-- unpartitioned: the first row of a group depends on the order of the scan
CREATE TABLE t (id int PRIMARY KEY, a int, b int, s varchar(9), exact varchar(9) COLLATE utf8mb4_bin);
--> OK
INSERT INTO t VALUES (1, 1, 5, 'x', 'x'), (2, 1, 3, 'y', 'X'), (3, 2, 9, 'z', 'z'), (4, 2, 1, 'w', 'w'), (5, 1, 7, NULL, NULL);
--> OK, 5 affected

-- A column beside MIN or MAX comes from the first row.
SELECT id, s, min(b) FROM t;
--> [id int | s text | min(b) int]
--> 1 | x | 1
SELECT s, max(id) FROM t;
--> [s text | max(id) int]
--> x | 5
SELECT id, min(b) FROM t WHERE id > 9;
--> [id | min(b)]
--> NULL | NULL
SELECT id, s, max(b), min(b) FROM t GROUP BY a;
--> [id int | s text | max(b) int | min(b) int]
--> 1 | x | 7 | 3
--> 3 | z | 9 | 1
SELECT id FROM t GROUP BY a HAVING min(b) > 0 ORDER BY max(b);
--> [id int]
--> 1
--> 3
SELECT id, rank() OVER (ORDER BY min(b)) r FROM t GROUP BY a ORDER BY id;
--> [id int | r int]
--> 1 | 2
--> 3 | 1
SELECT * FROM (SELECT id, min(b) m FROM t GROUP BY a) d WHERE m < 3;
--> [id int | m int]
--> 3 | 1
CREATE TABLE firsts (id int PRIMARY KEY, b int);
--> OK
INSERT INTO firsts SELECT id, min(b) FROM t GROUP BY a;
--> OK, 2 affected
UPDATE firsts SET b = b + (SELECT id + min(b) FROM t);
--> OK, 2 affected
SELECT * FROM firsts;
--> [id int | b int]
--> 1 | 5
--> 3 | 3

-- A repeated key of ROLLUP is a level of its own.
SELECT a, count(*) FROM t GROUP BY a, a WITH ROLLUP LIMIT 3;
--> [a int | count(*) int]
--> 1 | 3
--> 2 | 2
--> NULL | 3
SELECT a, b, sum(a) FROM t GROUP BY a, b, a WITH ROLLUP;
--> [a int | b int | sum(a) decimal]
--> 1 | 3 | 1
--> 1 | 5 | 1
--> 1 | 7 | 1
--> 2 | 1 | 2
--> 2 | 9 | 2
--> NULL | 1 | 2
--> NULL | 3 | 1
--> NULL | 5 | 1
--> NULL | 7 | 1
--> NULL | 9 | 2
--> NULL | NULL | 3
--> NULL | NULL | 4
--> NULL | NULL | 7
SELECT a x, a y, count(*) FROM t GROUP BY x, y WITH ROLLUP;
--> [x int | y int | count(*) int]
--> 1 | 1 | 3
--> 1 | NULL | 3
--> 2 | 2 | 2
--> 2 | NULL | 2
--> NULL | NULL | 5
SELECT a + 1 x, a + 1 y, count(*) FROM t GROUP BY 2, 1 WITH ROLLUP;
--> [x int | y int | count(*) int]
--> 2 | 2 | 3
--> 3 | 3 | 2
--> NULL | 2 | 3
--> NULL | 3 | 2
--> NULL | NULL | 5
SELECT s, count(*) FROM t GROUP BY s, s WITH ROLLUP HAVING s IS NULL;
--> [s | count(*) int]
--> NULL | 1
--> NULL | 1
--> NULL | 1
--> NULL | 1
--> NULL | 1
--> NULL | 1
--> NULL | 5

-- A subquery's NULL has no type.
CREATE VIEW nothing AS SELECT NULL x;
--> OK
SELECT x FROM (SELECT * FROM nothing) d UNION SELECT 10 UNION SELECT 9 ORDER BY 1;
--> [x int]
--> NULL
--> 9
--> 10
SELECT ifnull(x, id * 4) y FROM (SELECT NULL x FROM t WHERE id = 1) d, t ORDER BY 1;
--> [y int]
--> 4
--> 8
--> 12
--> 16
--> 20
SELECT coalesce((SELECT NULL), 10) < coalesce((SELECT NULL), 9) less;
--> [less int]
--> 0
SELECT x FROM (SELECT CAST(NULL AS char) x) d UNION SELECT 10 UNION SELECT 9 ORDER BY 1;
--> [x text]
--> NULL
--> 10
--> 9

-- Trailing spaces of a document do not count, but are stored.
CREATE TABLE doc (id int PRIMARY KEY, j json);
--> OK
INSERT INTO doc VALUES (1, '[1]  '), (2, '[1]'), (3, '[1] '), (4, '"a"'), (5, '"A"');
--> OK, 5 affected
SELECT count(*) FROM doc GROUP BY j;
--> [count(*) int]
--> 1
--> 1
--> 3
SELECT count(DISTINCT j), count(DISTINCT j, 1) FROM doc;
--> [count(DISTINCT j) int | count(DISTINCT j, 1) int]
--> 3 | 3
SELECT count(*) FROM (SELECT DISTINCT j FROM doc) d;
--> [count(*) int]
--> 3
SELECT count(*) FROM (SELECT j FROM doc UNION SELECT j FROM doc) d;
--> [count(*) int]
--> 3
SELECT id, count(*) OVER (PARTITION BY j) n, rank() OVER (ORDER BY j) r FROM doc ORDER BY j, id;
--> [id int | n int | r int]
--> 5 | 1 | 1
--> 4 | 1 | 2
--> 1 | 3 | 3
--> 2 | 3 | 3
--> 3 | 3 | 3
UPDATE doc SET j = '[1] ' WHERE id < 4;
--> OK, 2 affected
SELECT sum(length(j)) FROM doc;
--> [sum(length(j)) decimal]
--> 18

-- Literals have the connection's collation, and give way to columns.
SELECT id FROM t WHERE concat(lower('A'), exact) = 'aX';
--> [id int]
--> 2
CREATE VIEW lax AS SELECT id, b, 'a' = 'A' e FROM t WHERE 'a' = 'A';
--> OK
SET collation_connection = utf8mb4_bin;
--> OK
SELECT 'a' UNION SELECT 'A';
--> [a text]
--> A
--> a
SELECT 'a' UNION (SELECT 'A' UNION SELECT 'B') ORDER BY 1;
--> [a text]
--> A
--> B
--> a
SELECT x = 'A', collation(x), (SELECT 'a') = 'A' one, 'a' IN (SELECT 'A') other FROM (SELECT 'a' x) d;
--> [x = 'A' int | collation(x) text | one int | other int]
--> 0 | utf8mb4_bin | 0 | 0
SELECT DISTINCT if(a = 1, 'a', 'A') x FROM t;
--> [x text]
--> A
--> a
SELECT max(if(a = 1, 'a', 'B')) m, count(DISTINCT if(a = 1, 'a', 'A')) n FROM t;
--> [m text | n int]
--> a | 2
SELECT concat(id, 'a') = '1A' x, CAST('a' AS char) = 'A' y, hex(id + 9) LIKE 'a' z FROM t WHERE id = 1;
--> [x int | y int | z int]
--> 0 | 0 | 0
SELECT id FROM t, (SELECT 'X' x UNION SELECT 'Y') d WHERE s = x;
--> [id int]
--> 1
--> 2
SELECT id FROM t WHERE s IN (SELECT 'X' UNION SELECT 'Y') OR s = (SELECT 'Z');
--> [id int]
--> 1
--> 2
--> 3
SELECT id FROM t, (SELECT 'X' x) d WHERE x IN (s, 'q') AND s LIKE concat(x, '%');
--> [id int]
--> 1
SELECT id FROM t WHERE concat(lower('A'), s) = 'AX' OR coalesce(s, lower('Q')) = 'Q';
--> [id int]
--> 1
--> 5
SELECT id FROM t WHERE coalesce(s, lower('Q')) = exact;
--> [id int]
--> 1
--> 3
--> 4
SELECT count(*) FROM (SELECT upper('x') UNION SELECT s FROM t) d;
--> [count(*) int]
--> 5
WITH RECURSIVE c AS (SELECT 'X' x UNION SELECT 'Y' FROM c) SELECT id FROM t, c WHERE s = x;
--> [id int]
--> 1
--> 2
CREATE TABLE copied AS SELECT 'a' x;
--> OK, 1 affected
CREATE VIEW strict AS SELECT id, b, 'X' x FROM t WHERE 'a' <> 'A';
--> OK
UPDATE lax SET b = b + e;
--> OK, 5 affected
SET collation_connection = utf8mb4_unicode_ci;
--> OK
SELECT count(*) FROM (SELECT 'ss' UNION SELECT 'ß') d;
--> [count(*) int]
--> 1
SET collation_connection = utf8mb4_general_ci;
--> OK
SELECT x = 'A' FROM copied;
--> [x = 'A' int]
--> 0
SELECT id, x = 'x' FROM strict JOIN t USING (id) WHERE s = x;
--> [id int | x = 'x' int]
--> 1 | 0
UPDATE strict SET b = b + 1;
--> OK, 5 affected
ALTER TABLE t ADD c int FIRST;
--> OK
SELECT count(*) FROM strict;
--> [count(*) int]
--> 5
SELECT table_name, collation_connection FROM information_schema.views WHERE table_schema = database() AND table_name = 'strict';
--> [table_name text | collation_connection text]
--> strict | utf8mb4_bin

-- Views and defaults know the session.
CREATE VIEW who AS SELECT current_user() a, user() b, version() c, connection_id() d, current_user e;
--> OK
SELECT a = current_user(), b = user(), c = version(), d = connection_id(), e = a FROM who;
--> [a = current_user() int | b = user() int | c = version() int | d = connection_id() int | e = a int]
--> 1 | 1 | 1 | 1 | 1
CREATE USER IF NOT EXISTS view_definer;
--> OK
CREATE SQL SECURITY INVOKER VIEW invoker AS SELECT current_user() a;
--> OK
GRANT SELECT ON invoker TO view_definer;
--> OK
CREATE DEFINER = view_definer VIEW defined AS SELECT a, current_user() b FROM invoker;
--> OK
SELECT d.*, i.a = current_user() own FROM defined d, invoker i;
--> [a text | b text | own int]
--> view_definer@% | view_definer@% | 1
DROP VIEW defined;
--> OK
DROP USER view_definer;
--> OK
CREATE TABLE signed (id int PRIMARY KEY, a varchar(99) DEFAULT (current_user()), b varchar(99) DEFAULT (user()));
--> OK
INSERT INTO signed (id) VALUES (1);
--> OK, 1 affected
INSERT INTO signed (id) SELECT id + 1 FROM t;
--> OK, 5 affected
ALTER TABLE signed ADD c varchar(99) DEFAULT (user());
--> OK
SELECT count(*) FROM signed WHERE a = current_user() AND b = user() AND c = b;
--> [count(*) int]
--> 6

SELECT extractvalue('<a/>', 18446744073709551615) a, extractvalue('<a/>', '99999999999999999999999 + 3') b;
--> [a text | b text]
--> -1 | 2
SELECT extractvalue('<a/>', -9223372036854775808);
--> ERROR 1690 22003: BIGINT value is out of range in '--9223372036854775808'

-- DO affects no rows, but a program counts those of the functions that it calls.
CREATE FUNCTION raise_all() RETURNS int BEGIN UPDATE firsts SET b = b + 1; RETURN 1; END;
--> OK
DO raise_all();
--> OK
BEGIN NOT ATOMIC DO 1; END;
--> OK
BEGIN NOT ATOMIC DO (SELECT count(*) FROM t); SET @n = row_count(); END;
--> OK
SELECT @n;
--> [@n int]
--> 0
BEGIN NOT ATOMIC DO raise_all(); END;
--> OK, 2 affected
BEGIN NOT ATOMIC SET @n = raise_all(); END;
--> OK, 2 affected
