-- Blocks, savepoints, what a failed statement leaves, and several statements in one message.
CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
--> CREATE TABLE
CREATE TABLE journal (id int PRIMARY KEY, account int, amount int);
--> CREATE TABLE
INSERT INTO accounts VALUES (1, 100), (2, 100), (3, 0);
--> INSERT 0 3
BEGIN;
--> BEGIN
UPDATE accounts SET balance = balance - 30 WHERE id = 1;
--> UPDATE 1
UPDATE accounts SET balance = balance + 30 WHERE id = 2;
--> UPDATE 1
INSERT INTO journal VALUES (1, 1, -30), (2, 2, 30);
--> INSERT 0 2
SELECT a.id, a.balance, j.amount FROM accounts a LEFT JOIN journal j ON j.account = a.id ORDER BY 1;
--> [id int4 | balance int4 | amount int4]
--> 1 | 70 | -30
--> 2 | 130 | 30
--> 3 | 0 | NULL
COMMIT;
--> COMMIT
SELECT * FROM accounts ORDER BY id;
--> [id int4 | balance int4]
--> 1 | 70
--> 2 | 130
--> 3 | 0
BEGIN;
--> BEGIN
DELETE FROM accounts;
--> DELETE 3
SELECT count(*) FROM accounts;
--> [count int8]
--> 0
INSERT INTO accounts SELECT id, amount FROM journal;
--> INSERT 0 2
SELECT * FROM accounts ORDER BY id;
--> [id int4 | balance int4]
--> 1 | -30
--> 2 | 30
ROLLBACK;
--> ROLLBACK
SELECT sum(balance), count(*) FROM accounts;
--> [sum int8 | count int8]
--> 200 | 3
BEGIN;
--> BEGIN
INSERT INTO journal VALUES (3, 3, 1);
--> INSERT 0 1
SAVEPOINT one;
--> SAVEPOINT
INSERT INTO journal VALUES (4, 3, 2);
--> INSERT 0 1
SAVEPOINT two;
--> SAVEPOINT
INSERT INTO journal VALUES (4, 3, 3);
--> ERROR 23505: duplicate key value violates unique constraint "journal_pkey"
SELECT 1;
--> ERROR 25P02: current transaction is aborted, commands ignored until end of transaction block
ROLLBACK TO two;
--> ROLLBACK
INSERT INTO journal VALUES (5, 3, 3);
--> INSERT 0 1
ROLLBACK TO SAVEPOINT one;
--> ROLLBACK
SELECT id FROM journal ORDER BY id;
--> [id int4]
--> 1
--> 2
--> 3
INSERT INTO journal VALUES (6, 3, 4);
--> INSERT 0 1
RELEASE one;
--> RELEASE
ROLLBACK TO one;
--> ERROR 3B001: savepoint "one" does not exist
COMMIT;
--> ROLLBACK
SELECT id FROM journal ORDER BY id;
--> [id int4]
--> 1
--> 2
BEGIN;
--> BEGIN
INSERT INTO journal VALUES (7, 3, 4);
--> INSERT 0 1
SELECT 1 / 0;
--> ERROR 22012: division by zero
INSERT INTO journal VALUES (8, 3, 4);
--> ERROR 25P02: current transaction is aborted, commands ignored until end of transaction block
COMMIT;
--> ROLLBACK
SELECT id FROM journal ORDER BY id;
--> [id int4]
--> 1
--> 2
INSERT INTO journal VALUES (9, 1, 1)\; INSERT INTO journal VALUES (10, 1, 1)\; SELECT 1 / 0;
--> INSERT 0 1
--> INSERT 0 1
--> ERROR 22012: division by zero
SELECT id FROM journal ORDER BY id;
--> [id int4]
--> 1
--> 2
INSERT INTO journal VALUES (9, 1, 1)\; SELECT count(*) FROM journal\; UPDATE journal SET amount = 0 WHERE id = 9;
--> INSERT 0 1
--> [count int8]
--> 3
--> UPDATE 1
SELECT * FROM journal ORDER BY id;
--> [id int4 | account int4 | amount int4]
--> 1 | 1 | -30
--> 2 | 2 | 30
--> 9 | 1 | 0
INSERT INTO journal VALUES (11, 1, 1)\; BEGIN\; INSERT INTO journal VALUES (12, 1, 1)\; ROLLBACK\; SELECT 5;
--> INSERT 0 1
--> BEGIN
--> INSERT 0 1
--> ROLLBACK
--> [?column? int4]
--> 5
SELECT id FROM journal ORDER BY id;
--> [id int4]
--> 1
--> 2
--> 9
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM journal;
--> [count int8]
--> 3
SHOW transaction_isolation;
--> [transaction_isolation text]
--> repeatable read
--> SHOW
END;
--> COMMIT
BEGIN READ ONLY;
--> BEGIN
INSERT INTO journal VALUES (20, 1, 1);
--> ERROR 25006: cannot execute INSERT in a read-only transaction
ROLLBACK;
--> ROLLBACK
COMMIT;
--> COMMIT
ROLLBACK;
--> ROLLBACK
SAVEPOINT nowhere;
--> ERROR 25P01: SAVEPOINT can only be used in transaction blocks
BEGIN;
--> BEGIN
BEGIN;
--> BEGIN
SET LOCAL application_name = 'inside';
--> SET
SHOW application_name;
--> [application_name text]
--> inside
--> SHOW
COMMIT;
--> COMMIT
SHOW application_name;
--> [application_name text]
--> ""
--> SHOW
BEGIN;
--> BEGIN
SET application_name = 'lost';
--> SET
ROLLBACK;
--> ROLLBACK
SHOW application_name;
--> [application_name text]
--> ""
--> SHOW
PREPARE add (int, int) AS INSERT INTO journal VALUES ($1, $2, 0) RETURNING id;
--> PREPARE
EXECUTE add (30, 1);
--> [id int4]
--> 30
--> INSERT 0 1
EXECUTE add (30, 1);
--> ERROR 23505: duplicate key value violates unique constraint "journal_pkey"
EXECUTE add (31);
--> ERROR 42601: wrong number of parameters for prepared statement "add"
DEALLOCATE add;
--> DEALLOCATE
EXECUTE add (32, 1);
--> ERROR 26000: prepared statement "add" does not exist
BEGIN;
--> BEGIN
UPDATE accounts SET balance = balance WHERE id = 1;
--> UPDATE 1
SELECT * FROM accounts WHERE id = 1 FOR UPDATE;
--> [id int4 | balance int4]
--> 1 | 70
COMMIT AND CHAIN;
--> COMMIT
DELETE FROM accounts WHERE id = 3 RETURNING *;
--> [id int4 | balance int4]
--> 3 | 0
--> DELETE 1
ROLLBACK AND NO CHAIN;
--> ROLLBACK
SELECT count(*) FROM accounts;
--> [count int8]
--> 3
DROP TABLE accounts, journal;
--> DROP TABLE
CREATE TABLE kept (a int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO kept VALUES (1), (2);
--> INSERT 0 2
BEGIN;
--> BEGIN
INSERT INTO kept VALUES (3);
--> INSERT 0 1
CREATE TABLE made (id serial PRIMARY KEY, b text);
--> CREATE TABLE
INSERT INTO made (b) VALUES ('x'), ('y');
--> INSERT 0 2
CREATE INDEX made_b ON made (b);
--> CREATE INDEX
CREATE VIEW joined AS SELECT id, b FROM made JOIN kept ON a = id;
--> CREATE VIEW
SELECT * FROM joined ORDER BY id;
--> [id int4 | b text]
--> 1 | x
--> 2 | y
COMMIT;
--> COMMIT
SELECT * FROM joined ORDER BY id;
--> [id int4 | b text]
--> 1 | x
--> 2 | y
INSERT INTO made (b) VALUES ('z') RETURNING id;
--> [id int4]
--> 3
--> INSERT 0 1
BEGIN;
--> BEGIN
TRUNCATE kept;
--> TRUNCATE TABLE
SELECT count(*) FROM kept;
--> [count int8]
--> 0
INSERT INTO kept VALUES (9);
--> INSERT 0 1
ROLLBACK;
--> ROLLBACK
SELECT * FROM kept ORDER BY a;
--> [a int4]
--> 1
--> 2
--> 3
BEGIN;
--> BEGIN
DROP VIEW joined;
--> DROP VIEW
DROP TABLE made;
--> DROP TABLE
CREATE TABLE made (other int);
--> CREATE TABLE
INSERT INTO made VALUES (5);
--> INSERT 0 1
SAVEPOINT one;
--> SAVEPOINT
CREATE TABLE more (a int);
--> CREATE TABLE
DROP TABLE made;
--> DROP TABLE
SELECT * FROM made;
--> ERROR 42P01: relation "made" does not exist
ROLLBACK TO one;
--> ROLLBACK
SELECT * FROM made;
--> [other int4]
--> 5
SELECT to_regclass('more') IS NULL;
--> [?column? bool]
--> t
ROLLBACK;
--> ROLLBACK
SELECT * FROM joined ORDER BY id;
--> [id int4 | b text]
--> 1 | x
--> 2 | y
--> 3 | z
BEGIN;
--> BEGIN
TRUNCATE kept;
--> TRUNCATE TABLE
INSERT INTO kept VALUES (10);
--> INSERT 0 1
DROP VIEW joined;
--> DROP VIEW
DROP TABLE made;
--> DROP TABLE
CREATE SCHEMA inner_one;
--> CREATE SCHEMA
CREATE TABLE inner_one.made (a int);
--> CREATE TABLE
INSERT INTO inner_one.made SELECT a FROM kept;
--> INSERT 0 1
COMMIT;
--> COMMIT
SELECT * FROM inner_one.made;
--> [a int4]
--> 10
SELECT * FROM kept;
--> [a int4]
--> 10
DROP TABLE inner_one.made;
--> DROP TABLE
DROP SCHEMA inner_one;
--> DROP SCHEMA
DROP TABLE kept;
--> DROP TABLE
CREATE TABLE parent (id int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE TABLE child (id int PRIMARY KEY, name text);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO parent VALUES (1, 'one');
--> INSERT 0 1
INSERT INTO child VALUES (1, 'one');
--> INSERT 0 1
SAVEPOINT one;
--> SAVEPOINT
INSERT INTO parent VALUES (2, 'two');
--> INSERT 0 1
UPDATE child SET name = 'changed' WHERE id IN (SELECT id FROM parent);
--> UPDATE 1
ROLLBACK TO one;
--> ROLLBACK
SELECT * FROM parent;
--> [id int4 | name text]
--> 1 | one
SELECT * FROM child;
--> [id int4 | name text]
--> 1 | one
ROLLBACK;
--> ROLLBACK
DROP TABLE parent, child;
--> DROP TABLE
CREATE TABLE guarded (id int PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO guarded VALUES (1, 'one');
--> INSERT 0 1
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SAVEPOINT one;
--> SAVEPOINT
SELECT * FROM guarded WHERE id = 5 FOR SHARE;
--> [id int4 | name text]
ROLLBACK TO one;
--> ROLLBACK
SELECT * FROM guarded WHERE id = 1 FOR UPDATE;
--> [id int4 | name text]
--> 1 | one
UPDATE guarded SET name = 'two' WHERE id = 1 RETURNING name;
--> [name text]
--> two
--> UPDATE 1
ROLLBACK TO one;
--> ROLLBACK
SELECT * FROM guarded;
--> [id int4 | name text]
--> 1 | one
COMMIT;
--> COMMIT
DROP TABLE guarded;
--> DROP TABLE
