-- REPEATABLE READ sees all tables as they were at its first statement, and conflicts only over rows.
CREATE TABLE a (id int PRIMARY KEY, n int, code text UNIQUE);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE log (n int);
--> CREATE TABLE
INSERT INTO a VALUES (1, 0, 'one'), (2, 0, 'two'), (3, 0, 'three');
--> INSERT 0 3
INSERT INTO b VALUES (1, 0), (2, 0);
--> INSERT 0 2
INSERT INTO log VALUES (1);
--> INSERT 0 1
-- session: main
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT 1;
--> [?column? int4]
--> 1
-- session: b
BEGIN;
--> BEGIN
UPDATE a SET n = 1, code = 'uno' WHERE id = 1;
--> UPDATE 1
DELETE FROM b WHERE id = 2;
--> DELETE 1
INSERT INTO b VALUES (3, 3);
--> INSERT 0 1
COMMIT;
--> COMMIT
UPDATE a SET id = 4 WHERE id = 3;
--> UPDATE 1
INSERT INTO log VALUES (2);
--> INSERT 0 1
-- session: main
SELECT * FROM a ORDER BY id;
--> [id int4 | n int4 | code text]
--> 1 | 0 | one
--> 2 | 0 | two
--> 3 | 0 | three
SELECT a.id, b.n FROM a JOIN b USING (id) ORDER BY 1;
--> [id int4 | n int4]
--> 1 | 0
--> 2 | 0
SELECT id FROM a WHERE code = 'one';
--> [id int4]
--> 1
-- Rows that nobody has changed can be written and locked.
UPDATE a SET n = 5 WHERE id = 2;
--> UPDATE 1
SELECT n FROM b WHERE id = 1 FOR UPDATE;
--> [n int4]
--> 0
INSERT INTO log VALUES (3);
--> INSERT 0 1
SELECT * FROM a ORDER BY id;
--> [id int4 | n int4 | code text]
--> 1 | 0 | one
--> 2 | 5 | two
--> 3 | 0 | three
SELECT * FROM log ORDER BY n;
--> [n int4]
--> 1
--> 3
SAVEPOINT s;
--> SAVEPOINT
UPDATE a SET n = 6 WHERE id = 1;
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK TO s;
--> ROLLBACK
DELETE FROM b WHERE id = 2;
--> ERROR 40001: could not serialize access due to concurrent delete
ROLLBACK TO s;
--> ROLLBACK
SELECT * FROM a WHERE id = 1 FOR SHARE;
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK TO s;
--> ROLLBACK
-- A value that was committed later is a duplicate all the same.
INSERT INTO b VALUES (3, 0);
--> ERROR 23505: duplicate key value violates unique constraint "b_pkey"
ROLLBACK TO s;
--> ROLLBACK
INSERT INTO a VALUES (7, 0, 'uno');
--> ERROR 23505: duplicate key value violates unique constraint "a_code_key"
ROLLBACK TO s;
--> ROLLBACK
INSERT INTO b VALUES (3, 0) ON CONFLICT DO NOTHING;
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK TO s;
--> ROLLBACK
-- session: b
UPDATE a SET n = n + 1 WHERE id = 1;
--> UPDATE 1
-- session: main
COMMIT;
--> COMMIT
SELECT * FROM a ORDER BY id;
--> [id int4 | n int4 | code text]
--> 1 | 2 | uno
--> 2 | 5 | two
--> 4 | 0 | three
SELECT * FROM log ORDER BY n;
--> [n int4]
--> 1
--> 2
--> 3
-- A writer that waits goes on if the other one rolls back, and fails if it commits.
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM a;
--> [count int8]
--> 3
-- session: b
BEGIN;
--> BEGIN
UPDATE a SET n = 10 WHERE id = 1;
--> UPDATE 1
-- session: main
UPDATE a SET n = n + 1 WHERE id = 1 RETURNING n;
--> waits
-- session: b
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
UPDATE a SET n = 10 WHERE id = 2;
--> UPDATE 1
-- session: main
\answer
--> [n int4]
--> 3
--> UPDATE 1
UPDATE a SET n = n + 1 WHERE id = 2;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK;
--> ROLLBACK
-- A cursor and a new index do not disturb the snapshot.
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM b;
--> [count int8]
--> 2
-- session: b
UPDATE a SET n = 20;
--> UPDATE 3
CREATE INDEX ON a (n);
--> CREATE INDEX
-- session: main
DECLARE c CURSOR FOR SELECT id, n FROM a WHERE n < 20 ORDER BY id;
--> DECLARE CURSOR
FETCH ALL FROM c;
--> [id int4 | n int4]
--> 1 | 2
--> 2 | 10
--> 4 | 0
--> FETCH 3
COMMIT;
--> COMMIT
-- Foreign keys count rows that the snapshot lacks.
CREATE TABLE parent (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent);
--> CREATE TABLE
CREATE TABLE part (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO parent VALUES (1, 0), (2, 0), (3, 0), (4, 0);
--> INSERT 0 4
INSERT INTO part VALUES (3, 3);
--> INSERT 0 1
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM child;
--> [count int8]
--> 0
-- session: b
INSERT INTO child VALUES (1, 1);
--> INSERT 0 1
INSERT INTO part VALUES (2, 2);
--> INSERT 0 1
UPDATE parent SET n = 1 WHERE id = 4;
--> UPDATE 1
-- session: main
SAVEPOINT s;
--> SAVEPOINT
DELETE FROM parent WHERE id = 1;
--> ERROR 23503: update or delete on table "parent" violates foreign key constraint "child_parent_fkey" on table "child"
ROLLBACK TO s;
--> ROLLBACK
DELETE FROM parent WHERE id = 2;
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK TO s;
--> ROLLBACK
DELETE FROM parent WHERE id = 3;
--> DELETE 1
INSERT INTO child VALUES (4, 4);
--> INSERT 0 1
SELECT * FROM part;
--> [id int4 | parent int4]
COMMIT;
--> COMMIT
SELECT * FROM part;
--> [id int4 | parent int4]
--> 2 | 2
