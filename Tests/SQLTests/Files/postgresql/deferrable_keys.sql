-- DEFERRABLE unique constraints: checked at the end of the statement, or of the transaction.
-- unpartitioned: it has two keys
CREATE TABLE seat (id int PRIMARY KEY, place int UNIQUE DEFERRABLE INITIALLY DEFERRED, note text);
--> CREATE TABLE
INSERT INTO seat VALUES (1, 1), (2, 2), (3, NULL), (4, NULL);
--> INSERT 0 4
BEGIN;
--> BEGIN
UPDATE seat SET place = 2 WHERE id = 1;
--> UPDATE 1
SELECT id, count(*) OVER () FROM seat WHERE place = 2;
--> [id int4 | count int8]
--> 1 | 2
--> 2 | 2
SELECT (SELECT id FROM seat WHERE place = 2);
--> ERROR 21000: more than one row returned by a subquery used as an expression
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
UPDATE seat SET place = 2 WHERE id = 1;
--> UPDATE 1
UPDATE seat SET place = 1 WHERE id = 2;
--> UPDATE 1
COMMIT;
--> COMMIT
BEGIN;
--> BEGIN
INSERT INTO seat VALUES (5, 1);
--> INSERT 0 1
COMMIT;
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
INSERT INTO seat VALUES (5, 1);
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
COPY seat (id, place) FROM STDIN;
6	7
7	7
\.
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
INSERT INTO seat SELECT n, n % 250 + 10 FROM generate_series(10, 260) n;
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
BEGIN;
--> BEGIN
SAVEPOINT s;
--> SAVEPOINT
INSERT INTO seat VALUES (5, 1);
--> INSERT 0 1
SET CONSTRAINTS seat_place_key IMMEDIATE;
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
ROLLBACK TO s;
--> ROLLBACK
SET CONSTRAINTS ALL IMMEDIATE;
--> SET CONSTRAINTS
UPDATE seat SET place = 3 - place;
--> UPDATE 4
UPDATE seat SET place = 1;
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
SET CONSTRAINTS seat_pkey DEFERRED;
--> ERROR 42809: constraint "seat_pkey" is not deferrable
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
INSERT INTO seat VALUES (5, 1);
--> INSERT 0 1
ALTER TABLE seat ALTER place TYPE text;
--> ERROR 55006: cannot ALTER TABLE "seat" because it has pending trigger events
ROLLBACK;
--> ROLLBACK
SELECT id, place FROM seat;
--> [id int4 | place int4]
--> 1 | 2
--> 2 | 1
--> 3 | NULL
--> 4 | NULL
INSERT INTO seat VALUES (5, 1) ON CONFLICT (place) DO NOTHING;
--> ERROR 55000: ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters
INSERT INTO seat VALUES (5, 1) ON CONFLICT DO NOTHING;
--> ERROR 55000: ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters
INSERT INTO seat VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET place = excluded.place;
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
MERGE INTO seat USING (VALUES (9)) AS given (id) ON seat.id = given.id WHEN NOT MATCHED THEN INSERT VALUES (9, 1);
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
CREATE TABLE ticket (place int REFERENCES seat (place));
--> ERROR 55000: cannot use a deferrable unique constraint for referenced table "seat"
SELECT pg_get_constraintdef(c.oid), condeferrable, condeferred, indimmediate, indisunique
  FROM pg_constraint c JOIN pg_index ON indexrelid = conindid WHERE conrelid = 'seat'::regclass;
--> [pg_get_constraintdef text | condeferrable bool | condeferred bool | indimmediate bool | indisunique bool]
--> PRIMARY KEY (id) | f | f | t | t
--> UNIQUE (place) DEFERRABLE INITIALLY DEFERRED | t | t | f | t
SELECT constraint_name::text, is_deferrable::text, initially_deferred::text FROM information_schema.table_constraints
  WHERE table_name = 'seat' AND constraint_type = 'UNIQUE';
--> [constraint_name text | is_deferrable text | initially_deferred text]
--> seat_place_key | YES | YES
-- unpartitioned: it has two keys
CREATE TABLE bench (LIKE seat INCLUDING ALL);
--> CREATE TABLE
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'bench'::regclass;
--> [pg_get_constraintdef text]
--> PRIMARY KEY (id)
--> UNIQUE (place) DEFERRABLE INITIALLY DEFERRED

-- Two transactions cannot both commit a value.
BEGIN;
--> BEGIN
INSERT INTO seat VALUES (5, 5);
--> INSERT 0 1
-- session: b
INSERT INTO seat VALUES (6, 5);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
-- session: main

-- With a trigger, and after other changes of the table.
CREATE FUNCTION first_place() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.place := 1; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER first_place BEFORE INSERT OR UPDATE OF note ON seat FOR EACH ROW EXECUTE FUNCTION first_place();
--> CREATE TRIGGER
INSERT INTO seat VALUES (7, 7);
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
UPDATE seat SET note = 'x' WHERE id = 5;
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
DROP TRIGGER first_place ON seat;
--> DROP TRIGGER
ALTER TABLE seat DROP note;
--> ALTER TABLE
ALTER TABLE seat RENAME place TO spot;
--> ALTER TABLE
ALTER TABLE seat ALTER spot TYPE numeric USING spot % 2;
--> ERROR 23505: could not create unique index "seat_place_key"
ALTER TABLE seat ALTER spot TYPE numeric;
--> ALTER TABLE
INSERT INTO seat VALUES (7, 5.00);
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
ALTER TABLE seat DROP CONSTRAINT seat_place_key;
--> ALTER TABLE
INSERT INTO seat VALUES (7, 5);
--> INSERT 0 1
ALTER TABLE seat ADD CONSTRAINT one_each UNIQUE (spot) DEFERRABLE;
--> ERROR 23505: could not create unique index "one_each"
DELETE FROM seat WHERE id = 7;
--> DELETE 1
ALTER TABLE seat ADD CONSTRAINT one_each UNIQUE (spot) DEFERRABLE;
--> ALTER TABLE
BEGIN;
--> BEGIN
INSERT INTO seat VALUES (7, 5);
--> ERROR 23505: duplicate key value violates unique constraint "one_each"
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
SET CONSTRAINTS one_each DEFERRED;
--> SET CONSTRAINTS
INSERT INTO seat VALUES (7, 5);
--> INSERT 0 1
DELETE FROM seat WHERE id = 5;
--> DELETE 1
COMMIT;
--> COMMIT
SELECT id, spot FROM seat;
--> [id int4 | spot numeric]
--> 1 | 2
--> 2 | 1
--> 3 | NULL
--> 4 | NULL
--> 7 | 5

-- Partitions, also attached ones and those with a constraint of their own.
CREATE TABLE track (album int, number int, title text, CONSTRAINT track_key UNIQUE (album, number) DEFERRABLE)
  PARTITION BY LIST (album);
--> CREATE TABLE
CREATE TABLE track_1 PARTITION OF track FOR VALUES IN (1);
--> CREATE TABLE
-- unpartitioned: it becomes a partition
CREATE TABLE track_2 (album int, number int, title text UNIQUE DEFERRABLE);
--> CREATE TABLE
INSERT INTO track_2 VALUES (2, 1, 'a'), (2, 1, 'b');
--> INSERT 0 2
ALTER TABLE track ATTACH PARTITION track_2 FOR VALUES IN (2);
--> ERROR 23505: could not create unique index "track_2_album_number_key"
DELETE FROM track_2 WHERE title = 'b';
--> DELETE 1
ALTER TABLE track ATTACH PARTITION track_2 FOR VALUES IN (2);
--> ALTER TABLE
INSERT INTO track VALUES (1, 1, 'a'), (1, 2, 'a');
--> INSERT 0 2
INSERT INTO track VALUES (2, 2, 'a');
--> ERROR 23505: duplicate key value violates unique constraint "track_2_title_key"
INSERT INTO track_1 VALUES (1, 2, 'c');
--> ERROR 23505: duplicate key value violates unique constraint "track_1_album_number_key"
UPDATE track SET album = 2, title = 'd' WHERE album = 1 AND number = 1;
--> ERROR 23505: duplicate key value violates unique constraint "track_2_album_number_key"
BEGIN;
--> BEGIN
SET CONSTRAINTS track_key DEFERRED;
--> SET CONSTRAINTS
INSERT INTO track_1 VALUES (1, 1, 'new');
--> INSERT 0 1
UPDATE track SET number = number + 1 WHERE album = 1 AND title <> 'new';
--> UPDATE 2
COMMIT;
--> COMMIT
SELECT * FROM track;
--> [album int4 | number int4 | title text]
--> 1 | 1 | new
--> 1 | 2 | a
--> 1 | 3 | a
--> 2 | 1 | a
