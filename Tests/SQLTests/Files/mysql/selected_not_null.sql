-- CREATE TABLE … SELECT declares computed columns NOT NULL as MariaDB does, which decides what later INSERTs store.
CREATE TABLE part (id int PRIMARY KEY, weight int, name varchar(9) NOT NULL);
--> OK
INSERT INTO part VALUES (1, NULL, 'bolt');
--> OK, 1 affected
CREATE VIEW doubled AS SELECT id, id * 2 AS twice FROM part;
--> OK
CREATE TABLE computed SELECT id + 1 AS a, id / 2 AS b, ifnull(weight, 0) AS c, if(weight, 1, 2) AS d, upper(name) AS e FROM part;
--> OK, 1 affected
CREATE TABLE joined SELECT a.twice AS a, b.twice AS b FROM doubled a LEFT JOIN doubled b ON b.id = 2;
--> OK, 1 affected
CREATE TABLE counted SELECT count(*) AS a, max(id) AS b FROM part;
--> OK, 1 affected
CREATE TABLE walked WITH RECURSIVE w AS (SELECT 1 AS a UNION SELECT NULL FROM w) SELECT a FROM w;
--> OK, 2 affected
CREATE TABLE united SELECT id, weight, name FROM part UNION SELECT 2, 3, 'nut';
--> OK, 2 affected
SELECT concat(table_name, '.', column_name) AS name FROM information_schema.columns WHERE table_schema = database() AND is_nullable = 'NO';
--> [name text]
--> computed.a
--> computed.c
--> counted.a
--> doubled.id
--> doubled.twice
--> joined.a
--> part.id
--> part.name
--> united.id
--> united.name
INSERT INTO united (weight) VALUES (4);
--> OK, 1 affected
SELECT * FROM united;
--> [id int | weight int | name text]
--> 0 | 4 | ""
--> 1 | NULL | bolt
--> 2 | 3 | nut
INSERT INTO computed (b) VALUES (1);
--> ERROR 1364 HY000: Field 'a' doesn't have a default value
-- Each UPDATE computes a STORED column again, in its own time zone.
CREATE TABLE visit (id int PRIMARY KEY, seen timestamp NULL, hits int, day date AS (date(seen)) STORED);
--> OK
SET time_zone = '+00:00';
--> OK
INSERT INTO visit (id, seen, hits) VALUES (1, '2020-01-01 23:00:00', 1);
--> OK, 1 affected
SET time_zone = '+05:00';
--> OK
UPDATE visit SET hits = 2;
--> OK, 1 affected
SELECT day FROM visit;
--> [day date]
--> 2020-01-02

-- Subqueries without tables, and the session's values.
CREATE TABLE single SELECT (SELECT 1) a, (SELECT 1 LIMIT 1) + 1 b, 1 IN (SELECT 1) c, (SELECT 1 FROM dual WHERE 0) d, (SELECT max(1)) e,
  connection_id() f, last_insert_id() g, row_count() h, found_rows() i, version() j, user() k, @@autocommit l;
--> OK, 1 affected
SELECT group_concat(column_name ORDER BY column_name) AS nullable FROM information_schema.columns
  WHERE table_name = 'single' AND is_nullable = 'YES';
--> [nullable text]
--> d,e,k,l

-- The types that pad, trim or look up later values stay through UNION, MIN and MAX.
CREATE TABLE code (id int PRIMARY KEY, c char(3), b binary(2), wide binary(3), e enum('x', 'y'));
--> OK
INSERT INTO code VALUES (1, 'a', 'a', 'b', 'y');
--> OK, 1 affected
CREATE TABLE codes SELECT c, b FROM code UNION SELECT c, wide FROM code;
--> OK, 2 affected
INSERT INTO codes VALUES ('z ', 'z');
--> OK, 1 affected
SELECT hex(c) c, hex(b) b FROM codes;
--> [c text | b text]
--> 61 | 610000
--> 61 | 620000
--> 7A | 7A0000
CREATE TABLE highest SELECT max(c) c, min(b) b, max(e) e FROM code;
--> OK, 1 affected
INSERT INTO highest VALUES ('z ', 'z', 1);
--> OK, 1 affected
SELECT hex(c) c, hex(b) b, e FROM highest;
--> [c text | b text | e text]
--> 61 | 6100 | y
--> 7A | 7A00 | x
