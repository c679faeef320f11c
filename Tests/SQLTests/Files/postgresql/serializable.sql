-- SERIALIZABLE: a write that misses its row has read that it is not there.
CREATE TABLE a (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO a VALUES (1, 0);
--> INSERT 0 1
INSERT INTO b VALUES (1, 0);
--> INSERT 0 1
-- session: main
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
UPDATE a SET n = n + 1 WHERE id = 2;
--> UPDATE 0
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
UPDATE b SET n = n + 1 WHERE id = 2;
--> UPDATE 0
INSERT INTO a VALUES (2, 1);
--> INSERT 0 1
-- session: main
INSERT INTO b VALUES (2, 1);
--> INSERT 0 1
COMMIT;
--> COMMIT
-- session: b
COMMIT;
--> ERROR 40001: could not serialize access due to read/write dependencies among transactions
DELETE FROM b WHERE id = 2;
--> DELETE 1
-- session: main
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
DELETE FROM a WHERE id = 1 AND n > 0;
--> DELETE 0
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
DELETE FROM b WHERE id = 1 AND n > 0;
--> DELETE 0
UPDATE a SET n = 1 WHERE id = 1;
--> UPDATE 1
-- session: main
UPDATE b SET n = 1 WHERE id = 1;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: b
COMMIT;
--> ERROR 40001: could not serialize access due to read/write dependencies among transactions
DELETE FROM b WHERE id = 2;
--> DELETE 0
-- Transactions that read and write different rows of one table all commit.
CREATE TABLE duty (id int PRIMARY KEY, team int, is_on bool);
--> CREATE TABLE
INSERT INTO duty SELECT n, (n - 1) / 2, true FROM generate_series(1, 4) n;
--> INSERT 0 4
-- session: main
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT is_on FROM duty WHERE id = 1;
--> [is_on bool]
--> t
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT is_on FROM duty WHERE id = 3;
--> [is_on bool]
--> t
UPDATE duty SET team = 5 WHERE id = 3;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: main
UPDATE duty SET team = 6 WHERE id = 1;
--> UPDATE 1
SELECT team FROM duty WHERE id = 1;
--> [team int4]
--> 6
COMMIT;
--> COMMIT
-- A row that enters a condition is a conflict.
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT count(*) FROM duty WHERE team = 7;
--> [count int8]
--> 0
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT count(*) FROM duty WHERE team = 7;
--> [count int8]
--> 0
INSERT INTO duty VALUES (5, 7, true);
--> INSERT 0 1
-- session: main
INSERT INTO duty VALUES (6, 7, true);
--> INSERT 0 1
-- session: b
COMMIT;
--> COMMIT
-- session: main
COMMIT;
--> ERROR 40001: could not serialize access due to read/write dependencies among transactions
-- A transaction that only reads does not fail.
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT count(*) FROM duty;
--> [count int8]
--> 5
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
DELETE FROM duty;
--> DELETE 5
UPDATE a SET n = 9;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: main
SELECT count(*) FROM duty, a WHERE a.n <> 9;
--> [count int8]
--> 5
COMMIT;
--> COMMIT
-- What was read after a savepoint still counts after ROLLBACK TO.
CREATE TABLE east (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE west (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO east VALUES (1, 1);
--> INSERT 0 1
INSERT INTO west VALUES (1, 1);
--> INSERT 0 1
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SAVEPOINT s;
--> SAVEPOINT
SELECT n FROM east;
--> [n int4]
--> 1
ROLLBACK TO s;
--> ROLLBACK
UPDATE west SET n = 0 WHERE id = 1;
--> UPDATE 1
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT n FROM west;
--> [n int4]
--> 1
UPDATE east SET n = 0 WHERE id = 1;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: main
COMMIT;
--> ERROR 40001: could not serialize access due to read/write dependencies among transactions
