-- Values that are written by a shortcut mean what they mean elsewhere.
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
CREATE FUNCTION scrambled(bigint) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN $1 * 7 + 1000; END $$;
--> CREATE FUNCTION
CREATE TABLE entry (id bigint PRIMARY KEY DEFAULT scrambled(nextval('ticket')), a bigint, b bigint);
--> CREATE TABLE
INSERT INTO entry (a) VALUES (-nextval('ticket')) RETURNING *;
--> [id int8 | a int8 | b int8]
--> 1007 | -2 | NULL
--> INSERT 0 1
INSERT INTO entry VALUES (1, nextval('ticket'), currval('ticket')), (2, nextval('ticket'), lastval()), (3, nextval('ticket') + 0, nextval('ticket'));
--> INSERT 0 3
SELECT * FROM entry ORDER BY id;
--> [id int8 | a int8 | b int8]
--> 1 | 3 | 3
--> 2 | 4 | 4
--> 3 | 5 | 6
--> 1007 | -2 | NULL
CREATE TABLE invoice (id serial PRIMARY KEY, code text, n int);
--> CREATE TABLE
ALTER TABLE invoice ALTER code SET DEFAULT 'INV-' || currval('invoice_id_seq');
--> ALTER TABLE
INSERT INTO invoice (n) VALUES (1), (2), (3);
--> INSERT 0 3
INSERT INTO invoice (n) SELECT generate_series(4, 6);
--> INSERT 0 3
SELECT * FROM invoice ORDER BY id;
--> [id int4 | code text | n int4]
--> 1 | INV-1 | 1
--> 2 | INV-2 | 2
--> 3 | INV-3 | 3
--> 4 | INV-4 | 4
--> 5 | INV-5 | 5
--> 6 | INV-6 | 6
DROP TABLE entry;
--> DROP TABLE
DROP FUNCTION scrambled;
--> DROP FUNCTION
CREATE TABLE shift (id int PRIMARY KEY, hours interval hour, years interval year, lap interval minute to second);
--> CREATE TABLE
INSERT INTO shift VALUES (1, '1', '2', '1:30');
--> INSERT 0 1
UPDATE shift SET hours = '3' WHERE id = 1;
--> UPDATE 1
SELECT * FROM shift;
--> [id int4 | hours interval(67174399) | years interval(327679) | lap interval(402718719)]
--> 1 | 03:00:00 | 2 years | 00:01:30
CREATE TABLE cut (id int PRIMARY KEY, short varchar(3), long varchar, n numeric);
--> CREATE TABLE
PREPARE cutting (int, varchar, numeric) AS INSERT INTO cut VALUES ($1, $2::varchar(3), $2::varchar(4), $3::numeric(4,1));
--> PREPARE
EXECUTE cutting (1, 'abcdef', 1.26);
--> INSERT 0 1
SELECT * FROM cut;
--> [id int4 | short varchar(3) | long varchar | n numeric]
--> 1 | abc | abcd | 1.3
SELECT ARRAY['abc']::varchar(2)[], ARRAY[ARRAY[1.26]]::numeric(3,1)[], ARRAY['10:00:00.6']::time(0)[];
--> [array varchar(2)[] | array numeric(3,1)[] | array time(0)[]]
--> {ab} | {{1.3}} | {10:00:01}
CREATE TABLE rounded (id int, n numeric(3,0), PRIMARY KEY (id, n));
--> CREATE TABLE
PREPARE twice (numeric, numeric) AS INSERT INTO rounded VALUES (1, $1), (1, $2) ON CONFLICT (id, n) DO UPDATE SET id = excluded.id;
--> PREPARE
EXECUTE twice (1.1, 1.2);
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
DEALLOCATE ALL;
--> DEALLOCATE ALL
CREATE TYPE single AS (a int);
--> CREATE TYPE
CREATE TABLE boxed (id int PRIMARY KEY, box single, t text);
--> CREATE TABLE
INSERT INTO boxed VALUES (1);
--> INSERT 0 1
UPDATE boxed SET box = ROW(2), t = ROW(3) RETURNING t, (box).a;
--> [t text | a int4]
--> (3) | 2
--> UPDATE 1
UPDATE boxed SET (t) = ROW('y') RETURNING t;
--> [t text]
--> y
--> UPDATE 1
DROP TABLE boxed;
--> DROP TABLE
DROP TYPE single;
--> DROP TYPE
CREATE TABLE town (id int PRIMARY KEY, code char(4), name text COLLATE "sv-x-icu", size numeric(5,2));
--> CREATE TABLE
WITH added AS (INSERT INTO town VALUES (1, 'a', 'ä', 1), (2, 'b', 'z', 2), (3, 'c', 'å', NULL) RETURNING *) SELECT * FROM added ORDER BY name;
--> [id int4 | code char(4) | name text | size numeric(5,2)]
--> 2 | "b   " | z | 2.00
--> 3 | "c   " | å | NULL
--> 1 | "a   " | ä | 1.00
CREATE TABLE card (id int PRIMARY KEY, short macaddr, long macaddr8, tag text GENERATED ALWAYS AS (id || '-') STORED, slot int2 CONSTRAINT free CHECK (slot NOT IN (0, 9)));
--> CREATE TABLE
INSERT INTO card VALUES (1, '08:00:2b:01:02:03');
--> INSERT 0 1
UPDATE card SET long = short;
--> UPDATE 1
SELECT *, trunc(short), trunc(long), long = '08:00:2b:ff:fe:01:02:03' FROM card;
--> [id int4 | short macaddr | long type 774 | tag text | slot int2 | trunc macaddr | trunc type 774 | ?column? bool]
--> 1 | 08:00:2b:01:02:03 | 08:00:2b:ff:fe:01:02:03 | 1- | NULL | 08:00:2b:00:00:00 | 08:00:2b:00:00:00:00:00 | t
ALTER TABLE card RENAME slot TO place;
--> ALTER TABLE
ALTER TABLE card ALTER place TYPE text;
--> ERROR 42883: operator does not exist: text <> integer
ALTER TABLE card ALTER place TYPE bigint;
--> ALTER TABLE
UPDATE card SET place = 9007199254740993;
--> UPDATE 1
UPDATE card SET short = long RETURNING short;
--> [short macaddr]
--> 08:00:2b:01:02:03
--> UPDATE 1
SELECT '08:00:2b:01:02:03:04:05'::macaddr8::macaddr;
--> ERROR 22003: macaddr8 data out of range to convert to macaddr
