-- Rows that a statement meets and leaves as they are.
CREATE TABLE room (id int PRIMARY KEY, guests int);
--> CREATE TABLE
-- unpartitioned: it has unique indexes without the key
CREATE TABLE guest (id int PRIMARY KEY, name text, room int, visits int DEFAULT 0);
--> CREATE TABLE
CREATE UNIQUE INDEX ON guest (lower(name)) WHERE room > 0;
--> CREATE INDEX
INSERT INTO room VALUES (1, 10), (2, 20);
--> INSERT 0 2
INSERT INTO guest VALUES (1, 'Ada', 1);
--> INSERT 0 1

-- An update to the same value conflicts with an older snapshot.
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM guest;
--> [count int8]
--> 1
-- session: b
UPDATE room SET guests = guests WHERE id = 1;
--> UPDATE 1
-- session: main
SELECT * FROM room;
--> [id int4 | guests int4]
--> 1 | 10
--> 2 | 20
UPDATE room SET guests = guests WHERE id = 1;
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK;
--> ROLLBACK

-- A lock alone does not.
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM guest;
--> [count int8]
--> 1
-- session: b
SELECT * FROM room WHERE id = 1 FOR UPDATE;
--> [id int4 | guests int4]
--> 1 | 10
-- session: main
UPDATE room SET guests = 11 WHERE id = 1;
--> UPDATE 1
COMMIT;
--> COMMIT

-- DO UPDATE locks the row that its WHERE leaves alone.
BEGIN;
--> BEGIN
INSERT INTO room VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET guests = 0 WHERE false;
--> INSERT 0 0
INSERT INTO guest VALUES (7, 'ADA', 2) ON CONFLICT (lower(name)) WHERE room > 0 DO UPDATE SET visits = 1 WHERE guest.visits > 5;
--> INSERT 0 0
-- session: b
SELECT id FROM room FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 2
SELECT id FROM guest FOR UPDATE SKIP LOCKED;
--> [id int4]
INSERT INTO guest VALUES (7, 'Grace', 2);
--> INSERT 0 1
-- session: main
COMMIT;
--> COMMIT

-- An insert does not wait for a row that is only locked.
BEGIN;
--> BEGIN
SELECT * FROM room WHERE id = 1 FOR UPDATE;
--> [id int4 | guests int4]
--> 1 | 11
DELETE FROM room WHERE id = 2;
--> DELETE 1
-- session: b
SET lock_timeout = '20s';
--> SET
INSERT INTO room VALUES (1, 0) ON CONFLICT DO NOTHING;
--> INSERT 0 0
INSERT INTO room VALUES (1, 0);
--> ERROR 23505: duplicate key value violates unique constraint "room_pkey"
INSERT INTO room VALUES (2, 22) ON CONFLICT DO NOTHING;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> INSERT 0 1
SELECT * FROM room;
--> [id int4 | guests int4]
--> 1 | 11
--> 2 | 22

-- The rows of a large query in a transaction that has written need not fit work_mem.
CREATE TABLE page (id int PRIMARY KEY, body text);
--> CREATE TABLE
BEGIN;
--> BEGIN
SET LOCAL work_mem = '1MB';
--> SET
INSERT INTO page SELECT n, repeat('x', 500) FROM generate_series(1, 20000) n;
--> INSERT 0 20000
INSERT INTO page SELECT id + 20000, body FROM page;
--> INSERT 0 20000
SELECT count(*), sum(id), sum(length(body)) FROM page;
--> [count int8 | sum int8 | sum int8]
--> 40000 | 800020000 | 20000000
SELECT id, body = '' FROM page ORDER BY body, id DESC OFFSET 39998;
--> [id int4 | ?column? bool]
--> 2 | f
--> 1 | f
ROLLBACK;
--> ROLLBACK
