-- Statements that once gave or stored wrong values. Each has a session of its own.

-- session: modify-drops-table-check
-- MODIFY keeps a table's CHECK constraint, also one that has the name of the column.
CREATE DATABASE fault_ck;
--> OK, 1 affected
USE fault_ck;
--> OK
CREATE TABLE t (id int PRIMARY KEY, state varchar(5), CONSTRAINT state CHECK (state IN ('on', 'off')));
--> OK
ALTER TABLE t MODIFY state varchar(9);
--> OK
SELECT count(*) FROM information_schema.table_constraints WHERE table_schema = 'fault_ck' AND constraint_type = 'CHECK';
--> [count(*) int]
--> 1
DROP DATABASE fault_ck;
--> OK, 1 affected

-- session: my-date-text-matches-nothing
-- A date column compared with an ISO text that has a zone, with the 31st of a short month, or with '' gives its rows.
CREATE DATABASE fault_f;
--> OK, 1 affected
USE fault_f;
--> OK
CREATE TABLE visit (id int PRIMARY KEY, at datetime);
--> OK
INSERT INTO visit VALUES (1, '2020-02-10 10:00'), (2, '2020-04-20 10:00');
--> OK, 2 affected
SELECT id AS iso FROM visit WHERE at >= '2020-03-01T00:00:00.000Z' ORDER BY id;
--> [iso int]
--> 2
SELECT id AS april FROM visit WHERE at BETWEEN '2020-04-01' AND '2020-04-31' ORDER BY id;
--> [april int]
--> 2
SELECT id AS filled FROM visit WHERE at <> '' ORDER BY id;
--> [filled int]
--> 1
--> 2
SELECT date('2020-03-01T10:00:00Z') AS day;
--> [day date]
--> 2020-03-01
INSERT IGNORE INTO visit VALUES (3, '2020-03-01T10:00:00Z');
--> OK, 1 affected
SELECT at FROM visit WHERE id = 3;
--> [at datetime]
--> 2020-03-01 10:00:00
DROP DATABASE fault_f;
--> OK, 1 affected

-- session: my-text-equals-big-number
-- A text of digits and an integer are compared exactly, so the DELETE takes one row.
CREATE DATABASE fault_f;
--> OK, 1 affected
USE fault_f;
--> OK
CREATE TABLE pay (id int PRIMARY KEY, ref varchar(30), num bigint);
--> OK
INSERT INTO pay VALUES (1, '1300000000000000020', 1300000000000000020), (2, '1300000000000000021', 1300000000000000021);
--> OK, 2 affected
SELECT a.id, b.id FROM pay a JOIN pay b ON a.ref = b.num ORDER BY 1, 2;
--> [id int | id int]
--> 1 | 1
--> 2 | 2
SELECT id FROM pay WHERE num = json_value('{"n": 1300000000000000021}', '$.n') ORDER BY id;
--> [id int]
--> 2
DELETE FROM pay WHERE ref = 1300000000000000021;
--> OK, 1 affected
SELECT id FROM pay ORDER BY id;
--> [id int]
--> 1
DROP DATABASE fault_f;
--> OK, 1 affected

-- session: my-upsert-takes-other-row
-- If the new row meets one row by the primary key and another by a unique key, the first is updated; REPLACE deletes both.
CREATE DATABASE fault_f;
--> OK, 1 affected
USE fault_f;
--> OK
CREATE TABLE member (id int PRIMARY KEY, email varchar(20) UNIQUE, name varchar(20));
--> OK
INSERT INTO member VALUES (1, 'a@x', 'Ann'), (2, 'b@x', 'Bob');
--> OK, 2 affected
INSERT INTO member VALUES (1, 'b@x', 'Anna') ON DUPLICATE KEY UPDATE name = VALUES(name);
--> OK, 2 affected
SELECT * FROM member ORDER BY id;
--> [id int | email text | name text]
--> 1 | a@x | Anna
--> 2 | b@x | Bob
DROP DATABASE fault_f;
--> OK, 1 affected

-- session: my-view-follows-renamed-table
-- After two tables are swapped by RENAME TABLE, a view reads the one that has the name now, and outlives the old one.
CREATE DATABASE fault_f;
--> OK, 1 affected
USE fault_f;
--> OK
CREATE TABLE price (v int);
--> OK
CREATE TABLE price_new (v int);
--> OK
INSERT INTO price VALUES (1);
--> OK, 1 affected
INSERT INTO price_new VALUES (2);
--> OK, 1 affected
CREATE VIEW shown AS SELECT v FROM price;
--> OK
RENAME TABLE price TO price_old, price_new TO price;
--> OK
SELECT v FROM shown ORDER BY v;
--> [v int]
--> 2
DROP TABLE price_old;
--> OK
SELECT v FROM shown ORDER BY v;
--> [v int]
--> 2
DROP DATABASE fault_f;
--> OK, 2 affected

-- Beside a YEAR column, two digits mean the year that it would store for them.
CREATE DATABASE years;
--> OK, 1 affected
USE years;
--> OK
CREATE TABLE vintage (y year PRIMARY KEY, n int);
--> OK
INSERT INTO vintage VALUES (20, 20), (69, 69), (70, 70), (1999, 99), (0, 0);
--> OK, 5 affected
SELECT n FROM vintage WHERE y = 20;
--> [n int]
--> 20
SELECT n FROM vintage WHERE '99' = y OR y = 2069 OR y = 0;
--> [n int]
--> 0
--> 69
--> 99
SELECT n FROM vintage WHERE y IN (70, 2020, NULL);
--> [n int]
--> 20
--> 70
SELECT n FROM vintage WHERE y BETWEEN 80 AND 30;
--> [n int]
--> 20
--> 99
SELECT n FROM vintage WHERE y > 10 + 10;
--> [n int]
--> 69
SELECT n FROM vintage WHERE y = n OR y + 0 = 20;
--> [n int]
--> 0
DELETE FROM vintage WHERE y <=> 69;
--> OK, 1 affected
DROP DATABASE years;
--> OK, 1 affected
