-- A value with a collation of its own still finds rows by an index.
-- unpartitioned: EXPLAIN shows the plan of one table
CREATE TABLE tag (id int PRIMARY KEY, day date NOT NULL UNIQUE, name varchar(10), uses int, KEY (name));
--> OK
INSERT INTO tag VALUES (1, '2020-01-01', 'Ab', 0), (2, '2020-01-02', 'ab', 0), (3, '2020-01-03', 'cd', 0), (4, '2020-01-04', NULL, 0);
--> OK, 4 affected
SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci;
--> OK
-- unwrapped: a wrapper changes the plan
EXPLAIN SELECT * FROM tag WHERE id = _utf8mb4'2';
--> [id int | select_type text | table text | type text | possible_keys text | key text | key_len text | ref text | rows text | Extra text]
--> 1 | SIMPLE | tag | const | PRIMARY | PRIMARY | 4 | const | 1 | ""
-- unwrapped: a wrapper changes the plan
EXPLAIN SELECT * FROM tag WHERE day = N'2020-01-02';
--> [id int | select_type text | table text | type text | possible_keys text | key text | key_len text | ref text | rows text | Extra text]
--> 1 | SIMPLE | tag | const | day | day | 3 | const | 1 | ""
SELECT id FROM tag WHERE id IN (N'1', N'2.5') OR day > N'2020-01-03 00:00:01';
--> [id int]
--> 1
--> 4
SET @exact = JSON_UNQUOTE('"ab"');
--> OK
SELECT id, name IN (@exact, 'CD') AS a, name IN (@exact, 'cd', NULL) AS b, name NOT IN (@exact, 'cd') AS c FROM tag;
--> [id int | a int | b int | c int]
--> 1 | 0 | NULL | 1
--> 2 | 1 | 1 | 0
--> 3 | 0 | 1 | 0
--> 4 | NULL | NULL | NULL
