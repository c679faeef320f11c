-- From its second run on, a statement has a plan and needs no task. It must behave as it did the first time.
CREATE TABLE item (id int AUTO_INCREMENT PRIMARY KEY, name varchar(5), amount tinyint);
--> OK
INSERT INTO item (name, amount) VALUES ('a', 1);
--> OK, 1 affected, id 1
INSERT INTO item (name, amount) VALUES ('b', 2);
--> OK, 1 affected, id 2
INSERT INTO item (name, amount) VALUES ('c', 3);
--> OK, 1 affected, id 3
INSERT INTO item (name, amount) VALUES ('d', 4);
--> OK, 1 affected, id 4
INSERT INTO item (name, amount) VALUES ('e', 5);
--> OK, 1 affected, id 5
SELECT LAST_INSERT_ID(), ROW_COUNT();
--> [LAST_INSERT_ID() int | ROW_COUNT() int]
--> 5 | 1
INSERT INTO item (name, amount) VALUES ('too long', 6);
--> ERROR 1406 22001: Data too long for column 'name' at row 1
INSERT INTO item (name, amount) VALUES ('f', 600);
--> ERROR 1264 22003: Out of range value for column 'amount' at row 1
INSERT INTO item VALUES (0, 'f', 6);
--> OK, 1 affected, id 6
INSERT INTO item VALUES (0, 'g', 7);
--> OK, 1 affected, id 7
INSERT INTO item VALUES (8, 'h', 8);
--> OK, 1 affected, id 8
SELECT LAST_INSERT_ID();
--> [LAST_INSERT_ID() int]
--> 7
INSERT INTO item VALUES (8, 'h', 8);
--> ERROR 1062 23000: Duplicate entry '8' for key 'PRIMARY'
INSERT INTO item VALUES (500, 'i', 9);
--> OK, 1 affected, id 500
INSERT INTO item VALUES (0, 'j', 10);
--> OK, 1 affected, id 501
SELECT * FROM item;
--> [id int | name text | amount int]
--> 1 | a | 1
--> 2 | b | 2
--> 3 | c | 3
--> 4 | d | 4
--> 5 | e | 5
--> 500 | i | 9
--> 501 | j | 10
--> 6 | f | 6
--> 7 | g | 7
--> 8 | h | 8

-- A value that is made to fit gives one warning.
SET sql_mode = '';
--> OK
INSERT INTO item VALUES (20, 'k', 1);
--> OK, 1 affected, id 20
INSERT INTO item VALUES (21, 'too long', 600);
--> OK, 1 affected, id 21
SELECT @@warning_count;
--> [@@warning_count int]
--> 2
INSERT INTO item VALUES (1000, 'too long', 1);
--> OK, 1 affected, id 1000
SELECT @@warning_count;
--> [@@warning_count int]
--> 1
INSERT INTO item VALUES (22, 'l', 1);
--> OK, 1 affected, id 22
SELECT @@warning_count;
--> [@@warning_count int]
--> 0
UPDATE item SET amount = amount + 1 WHERE id = 20;
--> OK, 1 affected
UPDATE item SET amount = amount + 200 WHERE id = 20;
--> OK, 1 affected
SELECT @@warning_count;
--> [@@warning_count int]
--> 1
SELECT amount FROM item WHERE id = 20;
--> [amount int]
--> 127
SET sql_mode = DEFAULT;
--> OK

-- Only changed rows count.
UPDATE item SET amount = 0 WHERE id = 1;
--> OK, 1 affected
UPDATE item SET amount = 0 WHERE id = 1;
--> OK
SELECT ROW_COUNT();
--> [ROW_COUNT() int]
--> 0
UPDATE item SET amount = 0 WHERE id = 2;
--> OK, 1 affected
SELECT ROW_COUNT();
--> [ROW_COUNT() int]
--> 1
SELECT amount FROM item WHERE id = 1;
--> [amount int]
--> 0
SELECT amount FROM item WHERE id = 99;
--> [amount]
SELECT FOUND_ROWS(), ROW_COUNT();
--> [FOUND_ROWS() int | ROW_COUNT() int]
--> 0 | -1

-- An error undoes only its statement.
BEGIN;
--> OK
INSERT INTO item VALUES (30, 'm', 1);
--> OK, 1 affected, id 30
INSERT INTO item VALUES (30, 'n', 1);
--> ERROR 1062 23000: Duplicate entry '30' for key 'PRIMARY'
UPDATE item SET amount = amount + 1 WHERE id = 30;
--> OK, 1 affected
UPDATE item SET amount = amount + 200 WHERE id = 30;
--> ERROR 1264 22003: Out of range value for column 'amount' at row 1
SELECT amount FROM item WHERE id = 30;
--> [amount int]
--> 2
-- BEGIN commits.
BEGIN;
--> OK
UPDATE item SET amount = amount + 1 WHERE id = 30;
--> OK, 1 affected
ROLLBACK;
--> OK
COMMIT;
--> OK
SELECT amount FROM item WHERE id = 30;
--> [amount int]
--> 2

-- Without autocommit, a statement begins a transaction. Its first plain read takes the snapshot.
SET autocommit = 0;
--> OK
UPDATE item SET amount = 11 WHERE id = 1;
--> OK, 1 affected
SELECT @@in_transaction;
--> [@@in_transaction int]
--> 1
-- session: b
SELECT amount FROM item WHERE id = 1;
--> [amount int]
--> 0
UPDATE item SET amount = 12 WHERE id = 2;
--> OK, 1 affected
-- session: main
SELECT amount FROM item WHERE id = 2;
--> [amount int]
--> 12
-- session: b
UPDATE item SET amount = 13 WHERE id = 3;
--> OK, 1 affected
UPDATE item SET amount = 14 WHERE id = 4;
--> OK, 1 affected
-- session: main
SELECT amount FROM item WHERE id = 3;
--> [amount int]
--> 3
SELECT amount FROM item WHERE id = 1 FOR UPDATE;
--> [amount int]
--> 11
SELECT amount FROM item WHERE id = 3 FOR UPDATE;
--> [amount int]
--> 13
SELECT amount FROM item WHERE id = 3;
--> [amount int]
--> 3
UPDATE item SET amount = amount + 1 WHERE id = 4;
--> OK, 1 affected
SELECT amount FROM item WHERE id = 4;
--> [amount int]
--> 15

-- Writes and locking reads that find no row keep it from being inserted.
UPDATE item SET amount = 1 WHERE id = 40;
--> OK
SELECT amount FROM item WHERE id = 600 FOR UPDATE;
--> [amount]
-- session: b
SET innodb_lock_wait_timeout = 1;
--> OK
INSERT INTO item VALUES (40, 'o', 2);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO item VALUES (600, 'o', 1);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: main
COMMIT;
--> OK
SET autocommit = 1;
--> OK
-- session: b
INSERT INTO item VALUES (40, 'o', 2);
--> OK, 1 affected, id 40
SELECT amount FROM item WHERE id = 1;
--> [amount int]
--> 11
-- session: main

START TRANSACTION READ ONLY;
--> OK
UPDATE item SET amount = 1 WHERE id = 1;
--> ERROR 1792 25006: Cannot execute statement in a READ ONLY transaction
COMMIT;
--> OK
SET TRANSACTION READ ONLY;
--> OK
BEGIN;
--> OK
UPDATE item SET amount = 1 WHERE id = 1;
--> ERROR 1792 25006: Cannot execute statement in a READ ONLY transaction
COMMIT;
--> OK

LOCK TABLES item READ;
--> OK
UPDATE item SET amount = 1 WHERE id = 1;
--> ERROR 1099 HY000: Table 'item' was locked with a READ lock and can't be updated
LOCK TABLES item WRITE;
--> OK
UPDATE item SET amount = 21 WHERE id = 1;
--> OK, 1 affected
SELECT ROW_COUNT();
--> [ROW_COUNT() int]
--> 1
-- BEGIN releases table locks.
BEGIN;
--> OK
-- session: b
SELECT amount FROM item WHERE id = 1;
--> [amount int]
--> 21
-- session: main
COMMIT;
--> OK

-- A savepoint that does not exist begins no transaction.
SET autocommit = 0;
--> OK
ROLLBACK TO nothing;
--> ERROR 1305 42000: SAVEPOINT nothing does not exist
SELECT @@in_transaction;
--> [@@in_transaction int]
--> 0
