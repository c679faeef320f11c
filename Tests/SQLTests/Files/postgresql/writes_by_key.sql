-- Writes by key, repeated so that they share their plan and their request.
CREATE TABLE parent (id int PRIMARY KEY, amount int);
--> CREATE TABLE
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent DEFERRABLE);
--> CREATE TABLE
INSERT INTO parent VALUES (1, 0), (2, 0), (3, 0);
--> INSERT 0 3

-- A generated column is checked by its computed value.
CREATE TABLE derived (id int PRIMARY KEY, parent int GENERATED ALWAYS AS (id + 1) STORED REFERENCES parent);
--> CREATE TABLE
INSERT INTO derived VALUES (7);
--> ERROR 23503: insert or update on table "derived" violates foreign key constraint "derived_parent_fkey"
BEGIN;
--> BEGIN
INSERT INTO derived VALUES (1);
--> INSERT 0 1
INSERT INTO derived VALUES (7);
--> ERROR 23503: insert or update on table "derived" violates foreign key constraint "derived_parent_fkey"
ROLLBACK;
--> ROLLBACK

-- A parent that the transaction has written counts only while it has that key.
BEGIN;
--> BEGIN
INSERT INTO parent VALUES (4, 0), (5, 0);
--> INSERT 0 2
INSERT INTO child VALUES (1, 1);
--> INSERT 0 1
INSERT INTO child VALUES (2, 4);
--> INSERT 0 1
INSERT INTO child VALUES (3, 4);
--> INSERT 0 1
SAVEPOINT s;
--> SAVEPOINT
DELETE FROM parent WHERE id = 5;
--> DELETE 1
INSERT INTO child VALUES (4, 5);
--> ERROR 23503: insert or update on table "child" violates foreign key constraint "child_parent_fkey"
ROLLBACK TO s;
--> ROLLBACK
UPDATE parent SET id = 6 WHERE id = 5;
--> UPDATE 1
INSERT INTO child VALUES (4, 5);
--> ERROR 23503: insert or update on table "child" violates foreign key constraint "child_parent_fkey"
ROLLBACK TO s;
--> ROLLBACK
INSERT INTO child VALUES (4, 6);
--> ERROR 23503: insert or update on table "child" violates foreign key constraint "child_parent_fkey"
ROLLBACK TO s;
--> ROLLBACK
SET CONSTRAINTS ALL DEFERRED;
--> SET CONSTRAINTS
INSERT INTO child VALUES (4, 6);
--> INSERT 0 1
INSERT INTO parent VALUES (6, 0);
--> INSERT 0 1
COMMIT;
--> COMMIT

-- A transaction that has written a table sees the commits of others there.
BEGIN;
--> BEGIN
UPDATE parent SET amount = amount + 1 WHERE id = 1;
--> UPDATE 1
UPDATE parent SET amount = amount + 1 WHERE id = 1;
--> UPDATE 1
-- session: b
UPDATE parent SET amount = amount + 1 WHERE id = 2;
--> UPDATE 1
-- session: main
UPDATE parent SET amount = amount + 1 WHERE id = 1;
--> UPDATE 1
SELECT amount FROM parent WHERE id = 1;
--> [amount int4]
--> 3
SELECT amount FROM parent WHERE id = 2;
--> [amount int4]
--> 1
-- session: b
UPDATE parent SET amount = amount + 1 WHERE id = 2;
--> UPDATE 1
-- session: main
UPDATE parent SET amount = amount + 1 WHERE id = 2;
--> UPDATE 1
-- session: b
INSERT INTO parent VALUES (7, 0);
--> INSERT 0 1
-- session: main
UPDATE parent SET amount = amount + 1 WHERE id = 7;
--> UPDATE 1
-- session: b
DELETE FROM parent WHERE id = 3;
--> DELETE 1
-- session: main
UPDATE parent SET amount = amount + 1 WHERE id = 3;
--> UPDATE 0
SAVEPOINT s;
--> SAVEPOINT
-- session: b
DELETE FROM parent WHERE id = 5;
--> DELETE 1
-- session: main
INSERT INTO child VALUES (5, 5);
--> ERROR 23503: insert or update on table "child" violates foreign key constraint "child_parent_fkey"
ROLLBACK TO s;
--> ROLLBACK
INSERT INTO parent VALUES (5, 9);
--> INSERT 0 1
SAVEPOINT s;
--> SAVEPOINT
-- session: b
INSERT INTO parent VALUES (8, 0);
--> INSERT 0 1
-- session: main
INSERT INTO parent VALUES (8, 1);
--> ERROR 23505: duplicate key value violates unique constraint "parent_pkey"
ROLLBACK TO s;
--> ROLLBACK
COMMIT;
--> COMMIT
SELECT * FROM parent ORDER BY id;
--> [id int4 | amount int4]
--> 1 | 3
--> 2 | 3
--> 4 | 0
--> 5 | 9
--> 6 | 0
--> 7 | 1
--> 8 | 0
