-- InnoDB's REPEATABLE READ, the default: plain reads see a snapshot, writes and locking reads the newest rows.
CREATE TABLE stock (id int PRIMARY KEY, amount int, note varchar(10));
--> OK
CREATE TABLE log (id int PRIMARY KEY, amount int);
--> OK
CREATE TABLE name (id int PRIMARY KEY, name varchar(10), UNIQUE (name));
--> OK
INSERT INTO stock VALUES (1, 10, 'a'), (2, 20, 'a'), (3, 30, 'a'), (4, 40, 'a');
--> OK, 4 affected
INSERT INTO name VALUES (1, 'one'), (2, 'two');
--> OK, 2 affected
SELECT @@tx_isolation;
--> [@@tx_isolation text]
--> REPEATABLE-READ

-- The first read of a table takes the snapshot.
BEGIN;
--> OK
SELECT 1;
--> [1 int]
--> 1
-- session: b
UPDATE stock SET amount = 11 WHERE id = 1;
--> OK, 1 affected
-- session: main
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 11 | a
--> 2 | 20 | a
--> 3 | 30 | a
--> 4 | 40 | a
-- session: b
UPDATE stock SET amount = amount + 1, note = 'b' WHERE id <= 2;
--> OK, 2 affected
DELETE FROM stock WHERE id = 3;
--> OK, 1 affected
INSERT INTO stock VALUES (5, 50, 'b'), (6, 60, 'b');
--> OK, 2 affected
INSERT INTO log VALUES (1, 1);
--> OK, 1 affected
DELETE FROM name WHERE id = 1;
--> OK, 1 affected
-- session: main
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 11 | a
--> 2 | 20 | a
--> 3 | 30 | a
--> 4 | 40 | a
SELECT COUNT(*) FROM log;
--> [COUNT(*) int]
--> 0
SELECT * FROM stock WHERE id = 2 FOR UPDATE;
--> [id int | amount int | note text]
--> 2 | 21 | b
SELECT * FROM stock WHERE id = 2;
--> [id int | amount int | note text]
--> 2 | 20 | a

-- A row that it writes shows with what others have done to it.
UPDATE stock SET amount = amount + 100 WHERE id = 1;
--> OK, 1 affected
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 112 | b
--> 2 | 20 | a
--> 3 | 30 | a
--> 4 | 40 | a
SAVEPOINT s;
--> OK
UPDATE stock SET amount = amount + 100 WHERE id IN (2, 3, 5);
--> OK, 2 affected
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 112 | b
--> 2 | 121 | b
--> 3 | 30 | a
--> 4 | 40 | a
--> 5 | 150 | b
ROLLBACK TO s;
--> OK
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 112 | b
--> 2 | 20 | a
--> 3 | 30 | a
--> 4 | 40 | a
DELETE FROM stock WHERE id = 6;
--> OK, 1 affected
INSERT INTO stock VALUES (3, 33, 'c');
--> OK, 1 affected
INSERT INTO stock VALUES (5, 55, 'c');
--> ERROR 1062 23000: Duplicate entry '5' for key 'PRIMARY'
INSERT INTO log SELECT id + 10, amount FROM stock;
--> OK, 5 affected
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 112 | b
--> 2 | 20 | a
--> 3 | 33 | c
--> 4 | 40 | a
SELECT * FROM log;
--> [id int | amount int]
--> 11 | 112
--> 12 | 21
--> 13 | 33
--> 14 | 40
--> 15 | 50
INSERT INTO name VALUES (1, 'uno');
--> OK, 1 affected
SELECT * FROM name;
--> [id int | name text]
--> 1 | uno
--> 2 | two
COMMIT;
--> OK
SELECT * FROM stock;
--> [id int | amount int | note text]
--> 1 | 112 | b
--> 2 | 21 | b
--> 3 | 33 | c
--> 4 | 40 | a
--> 5 | 50 | b

START TRANSACTION WITH CONSISTENT SNAPSHOT;
--> OK
-- session: b
DELETE FROM log;
--> OK, 6 affected
-- session: main
SELECT COUNT(*) FROM log;
--> [COUNT(*) int]
--> 6
COMMIT;
--> OK
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;
--> OK
BEGIN;
--> OK
SELECT COUNT(*) FROM log FOR UPDATE;
--> [COUNT(*) int]
--> 0
ROLLBACK;
--> OK
BEGIN;
--> OK
SELECT id FROM log WHERE amount = 1 FOR UPDATE;
--> [id]
-- session: b
INSERT INTO log VALUES (1, 1);
--> OK, 1 affected
-- session: main
SELECT COUNT(*) FROM log;
--> [COUNT(*) int]
--> 1
COMMIT;
--> OK
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
--> OK

-- Locking reads, updates and deletes keep out the inserts that they would find.
CREATE TABLE booking (id int PRIMARY KEY, seat int, KEY (seat));
--> OK
INSERT INTO booking VALUES (10, 10), (20, 20), (30, 30), (40, 40);
--> OK, 4 affected
SET innodb_lock_wait_timeout = 1;
--> OK
BEGIN;
--> OK
SELECT id FROM booking WHERE seat = 1 FOR UPDATE;
--> [id]
DELETE FROM booking WHERE id = 15;
--> OK
-- session: b
SET innodb_lock_wait_timeout = 1;
--> OK
INSERT INTO booking VALUES (41, 1);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO booking VALUES (15, 45);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO booking VALUES (42, 42);
--> OK, 1 affected
UPDATE booking SET seat = 41 WHERE id = 40;
--> OK, 1 affected
-- session: main
INSERT INTO booking VALUES (1, 1);
--> OK, 1 affected
COMMIT;
--> OK

-- They wait for such an insert that is not committed, and for no other.
BEGIN;
--> OK
INSERT INTO booking VALUES (2, 2);
--> OK, 1 affected
-- session: b
BEGIN;
--> OK
SELECT id FROM booking WHERE seat = 30 FOR UPDATE;
--> [id int]
--> 30
SELECT id FROM booking WHERE seat = 2 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
UPDATE booking SET seat = 3 WHERE seat = 2;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
SELECT id FROM booking WHERE seat = 2 FOR UPDATE SKIP LOCKED;
--> [id]
ROLLBACK;
--> OK
-- session: main
COMMIT;
--> OK

-- The same for a join.
BEGIN;
--> OK
SELECT booking.id FROM booking JOIN stock ON stock.id = booking.id WHERE booking.seat = 2 FOR UPDATE;
--> [id int]
--> 2
-- session: b
INSERT INTO booking VALUES (4, 2);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO stock VALUES (99, 0, 'd');
--> OK, 1 affected
-- session: main
COMMIT;
--> OK
SELECT * FROM booking;
--> [id int | seat int]
--> 1 | 1
--> 10 | 10
--> 2 | 2
--> 20 | 20
--> 30 | 30
--> 40 | 41
--> 42 | 42
