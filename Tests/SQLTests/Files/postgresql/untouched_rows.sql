-- Rows that a statement meets and leaves as they are.
CREATE TABLE room (id int PRIMARY KEY, guests int);
-- unpartitioned: it has unique indexes without the key
CREATE TABLE guest (id int PRIMARY KEY, name text, room int, visits int DEFAULT 0);
CREATE UNIQUE INDEX ON guest (lower(name)) WHERE room > 0;
INSERT INTO room VALUES (1, 10), (2, 20);
INSERT INTO guest VALUES (1, 'Ada', 1);

-- An update to the same value conflicts with an older snapshot.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT count(*) FROM guest;
-- session: b
UPDATE room SET guests = guests WHERE id = 1;
-- session: main
SELECT * FROM room;
UPDATE room SET guests = guests WHERE id = 1;
ROLLBACK;

-- A lock alone does not.
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT count(*) FROM guest;
-- session: b
SELECT * FROM room WHERE id = 1 FOR UPDATE;
-- session: main
UPDATE room SET guests = 11 WHERE id = 1;
COMMIT;

-- DO UPDATE locks the row that its WHERE leaves alone.
BEGIN;
INSERT INTO room VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET guests = 0 WHERE false;
INSERT INTO guest VALUES (7, 'ADA', 2) ON CONFLICT (lower(name)) WHERE room > 0 DO UPDATE SET visits = 1 WHERE guest.visits > 5;
-- session: b
SELECT id FROM room FOR UPDATE SKIP LOCKED;
SELECT id FROM guest FOR UPDATE SKIP LOCKED;
INSERT INTO guest VALUES (7, 'Grace', 2);
-- session: main
COMMIT;

-- An insert does not wait for a row that is only locked.
BEGIN;
SELECT * FROM room WHERE id = 1 FOR UPDATE;
DELETE FROM room WHERE id = 2;
-- session: b
SET lock_timeout = '20s';
INSERT INTO room VALUES (1, 0) ON CONFLICT DO NOTHING;
INSERT INTO room VALUES (1, 0);
INSERT INTO room VALUES (2, 22) ON CONFLICT DO NOTHING;
-- session: main
COMMIT;
-- session: b
\answer
SELECT * FROM room;

-- The rows of a large query in a transaction that has written need not fit work_mem.
CREATE TABLE page (id int PRIMARY KEY, body text);
BEGIN;
SET LOCAL work_mem = '1MB';
INSERT INTO page SELECT n, repeat('x', 500) FROM generate_series(1, 20000) n;
INSERT INTO page SELECT id + 20000, body FROM page;
SELECT count(*), sum(id), sum(length(body)) FROM page;
ROLLBACK;
