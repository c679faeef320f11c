-- CHECK constraints that call routines or read the session.
CREATE TABLE taken (name text);
--> CREATE TABLE
INSERT INTO taken VALUES ('root');
--> INSERT 0 1
CREATE FUNCTION is_taken(wanted text) RETURNS bool LANGUAGE plpgsql STRICT AS
  'BEGIN PERFORM FROM taken WHERE name = wanted; RETURN FOUND; END';
--> CREATE FUNCTION
CREATE TABLE link (id int PRIMARY KEY, name text, uses int);
--> CREATE TABLE
INSERT INTO link VALUES (1, 'root', 0);
--> INSERT 0 1
ALTER TABLE link ADD CONSTRAINT free CHECK (NOT is_taken(name));
--> ERROR 23514: check constraint "free" of relation "link" is violated by some row
ALTER TABLE link ADD CONSTRAINT free CHECK (NOT is_taken(name)) NOT VALID;
--> ALTER TABLE
UPDATE link SET uses = 1;
--> ERROR 23514: new row for relation "link" violates check constraint "free"
ALTER TABLE link ADD number serial;
--> ALTER TABLE
ALTER TABLE link DROP number;
--> ALTER TABLE
UPDATE link SET name = 'a';
--> UPDATE 1
ALTER TABLE link VALIDATE CONSTRAINT free;
--> ALTER TABLE
INSERT INTO link VALUES (2, 'b', 0), (3, NULL, 0);
--> INSERT 0 2
INSERT INTO link VALUES (4, 'c', 0), (5, 'root', 0);
--> ERROR 23514: new row for relation "link" violates check constraint "free"
INSERT INTO link SELECT 4, name FROM taken;
--> ERROR 23514: new row for relation "link" violates check constraint "free"
COPY link FROM STDIN;
4	root	0
\.
--> ERROR 23514: new row for relation "link" violates check constraint "free"
INSERT INTO link VALUES (1, 'root') ON CONFLICT DO NOTHING;
--> ERROR 23514: new row for relation "link" violates check constraint "free"
INSERT INTO link VALUES (1, 'c') ON CONFLICT (id) DO UPDATE SET name = 'root';
--> ERROR 23514: new row for relation "link" violates check constraint "free"
UPDATE link SET id = id + 10, name = 'root' WHERE id = 2;
--> ERROR 23514: new row for relation "link" violates check constraint "free"
MERGE INTO link USING taken ON id = 1 WHEN MATCHED THEN UPDATE SET name = taken.name;
--> ERROR 23514: new row for relation "link" violates check constraint "free"
ALTER TABLE link RENAME name TO path;
--> ALTER TABLE
ALTER TABLE link ALTER path TYPE varchar(9) USING 'root';
--> ERROR 23514: check constraint "free" of relation "link" is violated by some row
ALTER TABLE link ALTER path TYPE varchar(9);
--> ALTER TABLE
ALTER FUNCTION is_taken RENAME TO is_used;
--> ALTER FUNCTION
DROP FUNCTION is_used;
--> ERROR 2BP01: cannot drop function is_used(text) because other objects depend on it
UPDATE link SET path = 'root' WHERE id = 1;
--> ERROR 23514: new row for relation "link" violates check constraint "free"
ALTER TABLE link DROP path;
--> ALTER TABLE
UPDATE link SET uses = id RETURNING *;
--> [id int4 | uses int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> UPDATE 3
-- The action of a foreign key, and a generated column.
CREATE TABLE account (name text PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE home (id int PRIMARY KEY, owner text REFERENCES account ON UPDATE CASCADE,
  path text GENERATED ALWAYS AS (lower(owner)) STORED CHECK (NOT is_used(path)));
--> CREATE TABLE
INSERT INTO account VALUES ('Ann');
--> INSERT 0 1
INSERT INTO home VALUES (1, 'Ann');
--> INSERT 0 1
UPDATE account SET name = 'Root';
--> ERROR 23514: new row for relation "home" violates check constraint "home_path_check"
-- Only one partition has the check.
CREATE TABLE entry (id int, name text) PARTITION BY LIST (id);
--> CREATE TABLE
CREATE TABLE entry_1 PARTITION OF entry FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE entry_2 PARTITION OF entry (CHECK (NOT is_used(name))) FOR VALUES IN (2);
--> CREATE TABLE
INSERT INTO entry VALUES (1, 'root'), (2, 'a');
--> INSERT 0 2
UPDATE entry SET id = 2;
--> ERROR 23514: new row for relation "entry_2" violates check constraint "entry_2_name_check"
UPDATE entry SET id = 1, name = 'root';
--> UPDATE 2
-- A volatile function sees the statement's earlier rows.
CREATE TABLE seat (id int PRIMARY KEY, room int);
--> CREATE TABLE
CREATE FUNCTION seats(int) RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM seat WHERE room = $1';
--> CREATE FUNCTION
ALTER TABLE seat ADD CHECK (seats(room) < 2);
--> ALTER TABLE
INSERT INTO seat VALUES (1, 1), (2, 1), (3, 1);
--> ERROR 23514: new row for relation "seat" violates check constraint "seat_room_check"
INSERT INTO seat VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
UPDATE seat SET room = 4;
--> ERROR 23514: new row for relation "seat" violates check constraint "seat_room_check"
-- A dump must create the function between the table and the check.
CREATE FUNCTION is_numbered(seat) RETURNS bool LANGUAGE plpgsql AS 'DECLARE n int := $1.id; BEGIN RETURN n > 0; END';
--> CREATE FUNCTION
ALTER TABLE seat ADD CHECK (is_numbered(seat));
--> ALTER TABLE
SELECT count(*) FROM pg_depend WHERE classid = 'pg_constraint'::regclass AND refobjid = 'is_numbered'::regproc;
--> [count int8]
--> 1
-- A function that can no longer be inlined, and the time.
CREATE FUNCTION fits(x int) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT x > 0';
--> CREATE FUNCTION
CREATE TABLE person (id int CHECK (fits(id)), born date CHECK (born <= current_date));
--> CREATE TABLE
CREATE OR REPLACE FUNCTION fits(x int) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS 'BEGIN x := -x; RETURN x > 0; END';
--> CREATE FUNCTION
INSERT INTO person VALUES (1, '2000-01-01');
--> ERROR 23514: new row for relation "person" violates check constraint "person_id_check"
INSERT INTO person VALUES (-1, '2000-01-01');
--> INSERT 0 1
INSERT INTO person VALUES (-1, '9000-01-01');
--> ERROR 23514: new row for relation "person" violates check constraint "person_born_check"
