-- ALTER COLUMN TYPE: constraints hold for the converted rows, a failure changes nothing, and the session counts.
CREATE TABLE handle (id int PRIMARY KEY, nick text UNIQUE, score int NOT NULL CHECK (score > 0), note text);
INSERT INTO handle VALUES (1, 'Kim', 10, 'x'), (2, 'KIM', 25, NULL), (3, 'Lou', 31, 'long');
ALTER TABLE handle ALTER nick TYPE text USING upper(nick);
ALTER TABLE handle ALTER id TYPE int USING id / 2;
ALTER TABLE handle ALTER score TYPE int USING nullif(score, 25);
ALTER TABLE handle ALTER score TYPE int USING score - 10;
ALTER TABLE handle ALTER note TYPE char(2);
ALTER TABLE handle DROP COLUMN note, ALTER score TYPE smallint USING score * 2000;
ALTER TABLE handle ALTER score TYPE text, ALTER score TYPE int;
CREATE DOMAIN brief AS varchar(2);
ALTER TABLE handle ALTER note TYPE brief;
CREATE DOMAIN given AS text NOT NULL DEFAULT 'none';
ALTER TABLE handle ALTER note TYPE given;
CREATE UNIQUE INDEX handle_tens ON handle ((score / 10)) WHERE score > 15;
ALTER TABLE handle ALTER score TYPE int USING score + 5;
ALTER TABLE handle ADD COLUMN twice int GENERATED ALWAYS AS (score * 2) STORED CHECK (twice < 60);
ALTER TABLE handle DROP COLUMN note, ADD COLUMN ticket serial, ADD CHECK (ticket < 3);
SELECT * FROM handle ORDER BY id;
BEGIN;
ALTER TABLE handle ALTER nick TYPE text USING upper(nick);
ROLLBACK;
-- Every USING reads the former row, and only the result of the whole statement is checked.
ALTER TABLE handle ALTER id TYPE text USING 'h' || id, ALTER score TYPE int USING score + id;
ALTER TABLE handle ALTER nick TYPE text USING upper(nick), DROP CONSTRAINT handle_nick_key;
ALTER TABLE handle ADD CONSTRAINT modest CHECK (score < 20) NOT VALID;
ALTER TABLE handle ALTER score TYPE numeric(6, 1), ADD COLUMN origin given;
SELECT * FROM handle ORDER BY id;
CREATE TABLE span (id int, low int, high int, CHECK (low < high));
INSERT INTO span VALUES (1, 9, 10);
ALTER TABLE span ALTER low TYPE text, ALTER high TYPE text;
ALTER TABLE span ALTER low TYPE date USING date '2024-01-01' + low, ALTER high TYPE date USING date '2024-01-01' + high;
SELECT * FROM span;
-- Foreign keys.
CREATE TABLE region (code varchar(8) PRIMARY KEY, number int UNIQUE);
CREATE TABLE office (id int PRIMARY KEY, region varchar(8) REFERENCES region);
INSERT INTO region VALUES ('north'), ('SOUTH');
INSERT INTO office VALUES (1, 'north');
ALTER TABLE office ALTER region TYPE text USING upper(region);
ALTER TABLE region ALTER code TYPE text USING upper(code);
ALTER TABLE region ALTER code TYPE varchar(5) USING lower(code);
SELECT * FROM region ORDER BY code;
-- What only one partition has.
CREATE TABLE reading (zone int, amount int) PARTITION BY LIST (zone);
CREATE TABLE reading_1 PARTITION OF reading FOR VALUES IN (1);
CREATE TABLE reading_2 PARTITION OF reading FOR VALUES IN (2);
ALTER TABLE reading_1 ADD CHECK (amount < 50);
CREATE UNIQUE INDEX reading_2_amount ON reading_2 (amount);
INSERT INTO reading VALUES (1, 9), (2, 20), (2, 21);
ALTER TABLE reading ALTER amount TYPE int USING amount * 10;
ALTER TABLE reading ALTER amount TYPE int USING amount / 10;
ALTER TABLE reading ALTER amount TYPE numeric;
ALTER TABLE reading RENAME amount TO level;
INSERT INTO reading VALUES (1, 100);
SELECT * FROM reading ORDER BY zone, level;
-- A table that is large enough to be copied.
CREATE TABLE sample (id int PRIMARY KEY, taken timestamp NOT NULL, size int CHECK (size >= 0));
INSERT INTO sample SELECT n, timestamp '2024-03-30' + n * interval '1 min', n FROM generate_series(1, 10000) AS n;
SET TimeZone = 'Europe/Lisbon';
SET DateStyle = 'German, DMY';
ALTER TABLE sample ALTER size TYPE numeric USING size - 2;
ALTER TABLE sample ALTER taken TYPE timestamptz;
SELECT sum(extract(epoch FROM taken)), sum(size) FROM sample;
SELECT conname FROM pg_constraint WHERE conrelid = 'sample'::regclass ORDER BY 1;
-- Literals are read by the session that defines, and mean the same in all others.
CREATE TYPE moment AS (at timestamptz);
CREATE TABLE shift (
  id int PRIMARY KEY, starts timestamptz DEFAULT '01.07.2024 08:00' CHECK (starts >= '01.07.2024'), day text,
  span tstzrange DEFAULT '[01.07.2024,02.07.2024)', days date[] DEFAULT '{01.07.2024}',
  mark moment DEFAULT '("01.07.2024 08:00")', late bool GENERATED ALWAYS AS (starts > '01.07.2024 07:30') STORED
);
CREATE INDEX ON shift (id) WHERE starts > '01.07.2024';
CREATE INDEX ON shift ((day::date));
CREATE VIEW early AS SELECT id FROM shift WHERE starts BETWEEN '01.07.2024 08:00' AND '01.07.2024 08:00';
INSERT INTO shift (id, day) VALUES (1, '02.03.2024');
ALTER TABLE shift ALTER day TYPE date USING day::date, ADD COLUMN ends timestamptz DEFAULT '01.07.2024 16:00';
SET TimeZone = 'Asia/Tokyo';
SET DateStyle = 'ISO, MDY';
INSERT INTO shift (id) VALUES (2);
INSERT INTO shift (id, starts) VALUES (3, '2024-07-01 07:00');
SELECT id, starts::text, day::text, span::text, days::text, mark::text, late, ends::text FROM shift ORDER BY id;
SELECT * FROM early ORDER BY id;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'shift'::regclass AND adnum IN (2, 4, 5) ORDER BY adnum;
ALTER TABLE shift ALTER late TYPE text;
RESET TimeZone;
SELECT daterange('-infinity', '2024-01-01', '(]')::text, daterange('infinity', 'infinity', '[]')::text;
-- Sequences in definitions.
CREATE SCHEMA desk;
SET search_path = desk;
CREATE SEQUENCE turn;
CREATE DOMAIN turn_number AS bigint DEFAULT nextval('turn');
CREATE TABLE queue (a bigint DEFAULT nextval('turn'), b turn_number, c smallint GENERATED ALWAYS AS IDENTITY (START 32767));
CREATE VIEW served AS SELECT currval('turn');
CREATE FUNCTION draw(n bigint DEFAULT nextval('turn')) RETURNS bigint LANGUAGE sql AS 'SELECT n';
RESET search_path;
ALTER SEQUENCE desk.turn RENAME TO place;
ALTER TABLE desk.queue ALTER c TYPE int;
ALTER TABLE desk.queue ALTER c TYPE text;
INSERT INTO desk.queue DEFAULT VALUES;
INSERT INTO desk.queue DEFAULT VALUES RETURNING *;
SELECT desk.draw();
SELECT * FROM desk.served;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'desk.queue'::regclass;
DROP SEQUENCE desk.place;
DROP SCHEMA desk CASCADE;
-- A view that groups by a primary key needs it.
CREATE VIEW staffed AS SELECT id, region, count(*) FROM office GROUP BY id;
ALTER TABLE office DROP CONSTRAINT office_pkey;
ALTER TABLE office DROP CONSTRAINT office_pkey CASCADE;
SELECT * FROM staffed;
DROP TABLE handle, shift CASCADE;
DROP DOMAIN brief, given;
DROP TYPE moment;

-- An array's elements are cast like single values.
CREATE TYPE grade AS ENUM ('low', 'high');
CREATE TABLE listed (id int PRIMARY KEY, grades grade[], hosts inet[], floats float8[], flags bool[], times text[]);
INSERT INTO listed VALUES (1, '{high,NULL}', '{10.1.2.3/8,::1}', '{{2.5},{3.5}}', '{t,f}', '{"02/01/2020 10:00"}');
SELECT grades::text[], hosts::text[], hosts::cidr[], floats::int[], flags::int[], flags::text[] FROM listed;
SELECT times::grade[] FROM listed;
SET TimeZone = 'Asia/Kathmandu';
SET DateStyle = 'ISO, DMY';
ALTER TABLE listed ALTER grades TYPE text[], ALTER hosts TYPE varchar(20)[], ALTER times TYPE timestamptz[] USING times::timestamptz[];
RESET TimeZone;
RESET DateStyle;
SELECT * FROM listed;
ALTER TABLE listed ALTER grades TYPE grade[] USING grades::grade[];
SELECT grades, grades[1] > 'low' FROM listed;
DROP TABLE listed;
DROP TYPE grade;
