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
