-- The locks of sequences, of REINDEX and of a new foreign key.
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
BEGIN;
--> BEGIN
ALTER SEQUENCE ticket RESTART WITH 5;
--> ALTER SEQUENCE
-- session: b
SELECT nextval('ticket');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [nextval int8]
--> 5
BEGIN;
--> BEGIN
SELECT nextval('ticket');
--> [nextval int8]
--> 6
-- session: main
ALTER SEQUENCE ticket INCREMENT BY 10 RESTART WITH 100;
--> waits
-- session: b
SELECT nextval('ticket');
--> [nextval int8]
--> 7
COMMIT;
--> COMMIT
-- session: main
\answer
--> ALTER SEQUENCE
SELECT nextval('ticket');
--> [nextval int8]
--> 100
-- REINDEX waits for writers, and with CONCURRENTLY also for readers.
CREATE TABLE parent (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE child (id int PRIMARY KEY, parent int);
--> CREATE TABLE
CREATE TABLE sibling (id int PRIMARY KEY, parent int REFERENCES parent);
--> CREATE TABLE
INSERT INTO parent VALUES (1, 0), (2, 0);
--> INSERT 0 2
INSERT INTO child VALUES (1, 1);
--> INSERT 0 1
-- unpartitioned: PostgreSQL reindexes partitions one by one
CREATE TABLE plain (id int PRIMARY KEY);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO plain VALUES (1);
--> INSERT 0 1
-- session: b
REINDEX TABLE plain;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> REINDEX
BEGIN;
--> BEGIN
REINDEX TABLE CONCURRENTLY plain;
--> ERROR 25001: REINDEX CONCURRENTLY cannot run inside a transaction block
ROLLBACK;
--> ROLLBACK
-- A new foreign key keeps out writers, but not those who lock rows.
BEGIN;
--> BEGIN
SELECT * FROM parent WHERE id = 1 FOR UPDATE;
--> [id int4 | n int4]
--> 1 | 0
-- session: main
BEGIN;
--> BEGIN
ALTER TABLE child ADD FOREIGN KEY (parent) REFERENCES parent;
--> ALTER TABLE
-- session: b
SELECT * FROM child FOR UPDATE;
--> [id int4 | parent int4]
--> 1 | 1
-- session: c
INSERT INTO sibling VALUES (1, 2);
--> INSERT 0 1
INSERT INTO child VALUES (2, 3);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: c
\answer
--> ERROR 23503: insert or update on table "child" violates foreign key constraint "child_parent_fkey"
UPDATE parent SET n = n + 1 WHERE id = 1;
--> waits
-- session: b
UPDATE parent SET n = 10 WHERE id = 1;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: c
\answer
--> UPDATE 1
SELECT * FROM parent;
--> [id int4 | n int4]
--> 1 | 11
--> 2 | 0
