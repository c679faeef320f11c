-- ALTER COLUMN TYPE: constraints hold for the converted rows, a failure changes nothing, and the session counts.
CREATE TABLE handle (id int PRIMARY KEY, nick text UNIQUE, score int NOT NULL CHECK (score > 0), note text);
--> CREATE TABLE
INSERT INTO handle VALUES (1, 'Kim', 10, 'x'), (2, 'KIM', 25, NULL), (3, 'Lou', 31, 'long');
--> INSERT 0 3
ALTER TABLE handle ALTER nick TYPE text USING upper(nick);
--> ERROR 23505: could not create unique index "handle_nick_key"
ALTER TABLE handle ALTER id TYPE int USING id / 2;
--> ERROR 23505: could not create unique index "handle_pkey"
ALTER TABLE handle ALTER score TYPE int USING nullif(score, 25);
--> ERROR 23502: column "score" of relation "handle" contains null values
ALTER TABLE handle ALTER score TYPE int USING score - 10;
--> ERROR 23514: check constraint "handle_score_check" of relation "handle" is violated by some row
ALTER TABLE handle ALTER note TYPE char(2);
--> ERROR 22001: value too long for type character(2)
ALTER TABLE handle DROP COLUMN note, ALTER score TYPE smallint USING score * 2000;
--> ERROR 22003: smallint out of range
ALTER TABLE handle ALTER score TYPE text, ALTER score TYPE int;
--> ERROR 0A000: cannot alter type of column "score" twice
CREATE DOMAIN brief AS varchar(2);
--> CREATE DOMAIN
ALTER TABLE handle ALTER note TYPE brief;
--> ERROR 22001: value too long for type character varying(2)
CREATE DOMAIN given AS text NOT NULL DEFAULT 'none';
--> CREATE DOMAIN
ALTER TABLE handle ALTER note TYPE given;
--> ERROR 23502: domain given does not allow null values
CREATE UNIQUE INDEX handle_tens ON handle ((score / 10)) WHERE score > 15;
--> CREATE INDEX
ALTER TABLE handle ALTER score TYPE int USING score + 5;
--> ERROR 23505: could not create unique index "handle_tens"
ALTER TABLE handle ADD COLUMN twice int GENERATED ALWAYS AS (score * 2) STORED CHECK (twice < 60);
--> ERROR 23514: check constraint "handle_twice_check" of relation "handle" is violated by some row
ALTER TABLE handle DROP COLUMN note, ADD COLUMN ticket serial, ADD CHECK (ticket < 3);
--> ERROR 23514: check constraint "handle_ticket_check" of relation "handle" is violated by some row
SELECT * FROM handle ORDER BY id;
--> [id int4 | nick text | score int4 | note text]
--> 1 | Kim | 10 | x
--> 2 | KIM | 25 | NULL
--> 3 | Lou | 31 | long
BEGIN;
--> BEGIN
ALTER TABLE handle ALTER nick TYPE text USING upper(nick);
--> ERROR 23505: could not create unique index "handle_nick_key"
ROLLBACK;
--> ROLLBACK
-- Every USING reads the former row, and only the result of the whole statement is checked.
ALTER TABLE handle ALTER id TYPE text USING 'h' || id, ALTER score TYPE int USING score + id;
--> ALTER TABLE
ALTER TABLE handle ALTER nick TYPE text USING upper(nick), DROP CONSTRAINT handle_nick_key;
--> ALTER TABLE
ALTER TABLE handle ADD CONSTRAINT modest CHECK (score < 20) NOT VALID;
--> ALTER TABLE
ALTER TABLE handle ALTER score TYPE numeric(6, 1), ADD COLUMN origin given;
--> ALTER TABLE
SELECT * FROM handle ORDER BY id;
--> [id text | nick text | score numeric(6,1) | note text | origin text]
--> h1 | KIM | 11.0 | x | none
--> h2 | KIM | 27.0 | NULL | none
--> h3 | LOU | 34.0 | long | none
CREATE TABLE span (id int, low int, high int, CHECK (low < high));
--> CREATE TABLE
INSERT INTO span VALUES (1, 9, 10);
--> INSERT 0 1
ALTER TABLE span ALTER low TYPE text, ALTER high TYPE text;
--> ERROR 23514: check constraint "span_check" of relation "span" is violated by some row
ALTER TABLE span ALTER low TYPE date USING date '2024-01-01' + low, ALTER high TYPE date USING date '2024-01-01' + high;
--> ALTER TABLE
SELECT * FROM span;
--> [id int4 | low date | high date]
--> 1 | 2024-01-10 | 2024-01-11
-- Foreign keys.
CREATE TABLE region (code varchar(8) PRIMARY KEY, number int UNIQUE);
--> CREATE TABLE
CREATE TABLE office (id int PRIMARY KEY, region varchar(8) REFERENCES region);
--> CREATE TABLE
INSERT INTO region VALUES ('north'), ('SOUTH');
--> INSERT 0 2
INSERT INTO office VALUES (1, 'north');
--> INSERT 0 1
ALTER TABLE office ALTER region TYPE text USING upper(region);
--> ERROR 23503: insert or update on table "office" violates foreign key constraint "office_region_fkey"
ALTER TABLE region ALTER code TYPE text USING upper(code);
--> ERROR 23503: insert or update on table "office" violates foreign key constraint "office_region_fkey"
ALTER TABLE region ALTER code TYPE varchar(5) USING lower(code);
--> ALTER TABLE
SELECT * FROM region ORDER BY code;
--> [code varchar(5) | number int4]
--> north | NULL
--> south | NULL
-- What only one partition has.
CREATE TABLE reading (zone int, amount int) PARTITION BY LIST (zone);
--> CREATE TABLE
CREATE TABLE reading_1 PARTITION OF reading FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE reading_2 PARTITION OF reading FOR VALUES IN (2);
--> CREATE TABLE
ALTER TABLE reading_1 ADD CHECK (amount < 50);
--> ALTER TABLE
CREATE UNIQUE INDEX reading_2_amount ON reading_2 (amount);
--> CREATE INDEX
INSERT INTO reading VALUES (1, 9), (2, 20), (2, 21);
--> INSERT 0 3
ALTER TABLE reading ALTER amount TYPE int USING amount * 10;
--> ERROR 23514: check constraint "reading_1_amount_check" of relation "reading_1" is violated by some row
ALTER TABLE reading ALTER amount TYPE int USING amount / 10;
--> ERROR 23505: could not create unique index "reading_2_amount"
ALTER TABLE reading ALTER amount TYPE numeric;
--> ALTER TABLE
ALTER TABLE reading RENAME amount TO level;
--> ALTER TABLE
INSERT INTO reading VALUES (1, 100);
--> ERROR 23514: new row for relation "reading_1" violates check constraint "reading_1_amount_check"
SELECT * FROM reading ORDER BY zone, level;
--> [zone int4 | level numeric]
--> 1 | 9
--> 2 | 20
--> 2 | 21
-- A table that is large enough to be copied.
CREATE TABLE sample (id int PRIMARY KEY, taken timestamp NOT NULL, size int CHECK (size >= 0));
--> CREATE TABLE
INSERT INTO sample SELECT n, timestamp '2024-03-30' + n * interval '1 min', n FROM generate_series(1, 10000) AS n;
--> INSERT 0 10000
SET TimeZone = 'Europe/Lisbon';
--> SET
SET DateStyle = 'German, DMY';
--> SET
SELECT to_json(daterange('2020-01-02', '2020-03-04')) AS span, to_json(date '2020-01-02') AS day;
--> [span json | day json]
--> "\"[02.01.2020,04.03.2020)\"" | "\"2020-01-02\""
ALTER TABLE sample ALTER size TYPE numeric USING size - 2;
--> ERROR 23514: check constraint "sample_size_check" of relation "sample" is violated by some row
ALTER TABLE sample ALTER taken TYPE timestamptz;
--> ALTER TABLE
SELECT sum(extract(epoch FROM taken)), sum(size) FROM sample;
--> [sum numeric | sum int8]
--> 17120537912400.000000 | 50005000
SELECT conname FROM pg_constraint WHERE conrelid = 'sample'::regclass ORDER BY 1;
--> [conname name]
--> sample_pkey
--> sample_size_check
-- Literals are read by the session that defines, and mean the same in all others.
CREATE TYPE moment AS (at timestamptz);
--> CREATE TYPE
CREATE TABLE shift (
  id int PRIMARY KEY, starts timestamptz DEFAULT '01.07.2024 08:00' CHECK (starts >= '01.07.2024'), day text,
  span tstzrange DEFAULT '[01.07.2024,02.07.2024)', days date[] DEFAULT '{01.07.2024}',
  mark moment DEFAULT '("01.07.2024 08:00")', late bool GENERATED ALWAYS AS (starts > '01.07.2024 07:30') STORED
  );
--> CREATE TABLE
CREATE INDEX ON shift (id) WHERE starts > '01.07.2024';
--> CREATE INDEX
CREATE INDEX ON shift ((day::date));
--> ERROR 42P17: functions in index expression must be marked IMMUTABLE
CREATE VIEW early AS SELECT id FROM shift WHERE starts BETWEEN '01.07.2024 08:00' AND '01.07.2024 08:00';
--> CREATE VIEW
INSERT INTO shift (id, day) VALUES (1, '02.03.2024');
--> INSERT 0 1
ALTER TABLE shift ALTER day TYPE date USING day::date, ADD COLUMN ends timestamptz DEFAULT '01.07.2024 16:00';
--> ALTER TABLE
SET TimeZone = 'Asia/Tokyo';
--> SET
SET DateStyle = 'ISO, MDY';
--> SET
INSERT INTO shift (id) VALUES (2);
--> INSERT 0 1
INSERT INTO shift (id, starts) VALUES (3, '2024-07-01 07:00');
--> ERROR 23514: new row for relation "shift" violates check constraint "shift_starts_check"
SELECT id, starts::text, day::text, span::text, days::text, mark::text, late, ends::text FROM shift ORDER BY id;
--> [id int4 | starts text | day text | span text | days text | mark text | late bool | ends text]
--> 1 | 2024-07-01 16:00:00+09 | 2024-03-02 | ["2024-07-01 08:00:00+09","2024-07-02 08:00:00+09") | {2024-07-01} | ("2024-07-01 16:00:00+09") | t | 2024-07-02 00:00:00+09
--> 2 | 2024-07-01 16:00:00+09 | NULL | ["2024-07-01 08:00:00+09","2024-07-02 08:00:00+09") | {2024-07-01} | ("2024-07-01 16:00:00+09") | t | 2024-07-02 00:00:00+09
SELECT * FROM early ORDER BY id;
--> [id int4]
--> 1
--> 2
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'shift'::regclass AND adnum IN (2, 4, 5) ORDER BY adnum;
--> [pg_get_expr text]
--> '2024-07-01 16:00:00+09'::timestamp with time zone
--> '["2024-07-01 08:00:00+09","2024-07-02 08:00:00+09")'::tstzrange
--> '{2024-07-01}'::date[]
ALTER TABLE shift ALTER late TYPE text;
--> ALTER TABLE
RESET TimeZone;
--> RESET
SELECT daterange('-infinity', '2024-01-01', '(]')::text, daterange('infinity', 'infinity', '[]')::text;
--> [daterange text | daterange text]
--> (-infinity,2024-01-02) | [infinity,infinity]
-- Sequences in definitions.
CREATE SCHEMA desk;
--> CREATE SCHEMA
SET search_path = desk;
--> SET
CREATE SEQUENCE turn;
--> CREATE SEQUENCE
CREATE DOMAIN turn_number AS bigint DEFAULT nextval('turn');
--> CREATE DOMAIN
CREATE TABLE queue (a bigint DEFAULT nextval('turn'), b turn_number, c smallint GENERATED ALWAYS AS IDENTITY (START 32767));
--> CREATE TABLE
CREATE VIEW served AS SELECT currval('turn');
--> CREATE VIEW
CREATE FUNCTION draw(n bigint DEFAULT nextval('turn')) RETURNS bigint LANGUAGE sql AS 'SELECT n';
--> CREATE FUNCTION
RESET search_path;
--> RESET
ALTER SEQUENCE desk.turn RENAME TO place;
--> ALTER SEQUENCE
ALTER TABLE desk.queue ALTER c TYPE int;
--> ALTER TABLE
ALTER TABLE desk.queue ALTER c TYPE text;
--> ERROR 22023: identity column type must be smallint, integer, or bigint
INSERT INTO desk.queue DEFAULT VALUES;
--> INSERT 0 1
INSERT INTO desk.queue DEFAULT VALUES RETURNING *;
--> [a int8 | b int8 | c int4]
--> 3 | 4 | 32768
--> INSERT 0 1
SELECT desk.draw();
--> [draw int8]
--> 5
SELECT * FROM desk.served;
--> [currval int8]
--> 5
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'desk.queue'::regclass;
--> [pg_get_expr text]
--> nextval('desk.place'::regclass)
DROP SEQUENCE desk.place;
--> ERROR 2BP01: cannot drop sequence desk.place because other objects depend on it
DROP SCHEMA desk CASCADE;
--> DROP SCHEMA
-- A view that groups by a primary key needs it.
CREATE VIEW staffed AS SELECT id, region, count(*) FROM office GROUP BY id;
--> CREATE VIEW
ALTER TABLE office DROP CONSTRAINT office_pkey;
--> ERROR 2BP01: cannot drop constraint office_pkey on table office because other objects depend on it
ALTER TABLE office DROP CONSTRAINT office_pkey CASCADE;
--> ALTER TABLE
SELECT * FROM staffed;
--> ERROR 42P01: relation "staffed" does not exist
DROP TABLE handle, shift CASCADE;
--> DROP TABLE
DROP DOMAIN brief, given;
--> DROP DOMAIN
DROP TYPE moment;
--> DROP TYPE
-- An array's elements are cast like single values.
CREATE TYPE grade AS ENUM ('low', 'high');
--> CREATE TYPE
CREATE TABLE listed (id int PRIMARY KEY, grades grade[], hosts inet[], floats float8[], flags bool[], times text[]);
--> CREATE TABLE
INSERT INTO listed VALUES (1, '{high,NULL}', '{10.1.2.3/8,::1}', '{{2.5},{3.5}}', '{t,f}', '{"02/01/2020 10:00"}');
--> INSERT 0 1
SELECT grades::text[], hosts::text[], hosts::cidr[], floats::int[], flags::int[], flags::text[] FROM listed;
--> [grades text[] | hosts text[] | hosts cidr[] | floats int4[] | flags int4[] | flags text[]]
--> {high,NULL} | {10.1.2.3/8,::1/128} | {10.0.0.0/8,::1/128} | {{2},{4}} | {1,0} | {true,false}
SELECT times::grade[] FROM listed;
--> ERROR 22P02: invalid input value for enum grade: "02/01/2020 10:00"
SET TimeZone = 'Asia/Kathmandu';
--> SET
SET DateStyle = 'ISO, DMY';
--> SET
ALTER TABLE listed ALTER grades TYPE text[], ALTER hosts TYPE varchar(20)[], ALTER times TYPE timestamptz[] USING times::timestamptz[];
--> ALTER TABLE
RESET TimeZone;
--> RESET
RESET DateStyle;
--> RESET
SELECT * FROM listed;
--> [id int4 | grades text[] | hosts varchar(20)[] | floats float8[] | flags bool[] | times timestamptz[]]
--> 1 | {high,NULL} | {10.1.2.3/8,::1/128} | {{2.5},{3.5}} | {t,f} | {"2020-01-02 04:15:00+00"}
ALTER TABLE listed ALTER grades TYPE grade[] USING grades::grade[];
--> ALTER TABLE
SELECT grades, grades[1] > 'low' FROM listed;
--> [grades user-defined | ?column? bool]
--> {high,NULL} | t
DROP TABLE listed;
--> DROP TABLE
DROP TYPE grade;
--> DROP TYPE
