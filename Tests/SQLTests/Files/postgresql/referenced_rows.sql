-- Deleting a referenced row while others change the rows that refer to it.
CREATE TABLE parent (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent);
--> CREATE TABLE
CREATE TABLE strict (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE RESTRICT);
--> CREATE TABLE
INSERT INTO parent VALUES (1), (2), (3), (4), (5);
--> INSERT 0 5
INSERT INTO child VALUES (1, 1), (2, 2), (4, 4), (5, 4);
--> INSERT 0 4
INSERT INTO strict VALUES (3, 3);
--> INSERT 0 1
-- session: b
BEGIN;
--> BEGIN
DELETE FROM child WHERE id = 1;
--> DELETE 1
-- session: main
DELETE FROM parent WHERE id = 1;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> DELETE 1
-- session: b
BEGIN;
--> BEGIN
DELETE FROM child WHERE id = 2;
--> DELETE 1
-- session: main
DELETE FROM parent WHERE id = 2;
--> waits
-- session: b
ROLLBACK;
--> ROLLBACK
-- session: main
\answer
--> ERROR 23503: update or delete on table "parent" violates foreign key constraint "child_parent_fkey" on table "child"
-- session: b
BEGIN;
--> BEGIN
DELETE FROM strict WHERE id = 3;
--> DELETE 1
-- session: main
DELETE FROM parent WHERE id = 3;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> DELETE 1
-- session: b
BEGIN;
--> BEGIN
DELETE FROM child WHERE id = 4;
--> DELETE 1
-- session: main
DELETE FROM parent WHERE id = 4;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> ERROR 23503: update or delete on table "parent" violates foreign key constraint "child_parent_fkey" on table "child"
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT * FROM parent;
--> [id int4]
--> 2
--> 4
--> 5
-- session: b
INSERT INTO child VALUES (6, 5);
--> INSERT 0 1
-- session: main
DELETE FROM parent WHERE id = 5;
--> ERROR 23503: update or delete on table "parent" violates foreign key constraint "child_parent_fkey" on table "child"
ROLLBACK;
--> ROLLBACK
