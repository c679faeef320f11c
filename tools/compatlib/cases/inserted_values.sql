-- Values that are written by a shortcut mean what they mean elsewhere.
CREATE SEQUENCE ticket;
CREATE FUNCTION scrambled(bigint) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN $1 * 7 + 1000; END $$;
CREATE TABLE entry (id bigint PRIMARY KEY DEFAULT scrambled(nextval('ticket')), a bigint, b bigint);
INSERT INTO entry (a) VALUES (-nextval('ticket')) RETURNING *;
INSERT INTO entry VALUES (1, nextval('ticket'), currval('ticket')), (2, nextval('ticket'), lastval()), (3, nextval('ticket') + 0, nextval('ticket'));
SELECT * FROM entry ORDER BY id;
CREATE TABLE invoice (id serial PRIMARY KEY, code text, n int);
ALTER TABLE invoice ALTER code SET DEFAULT 'INV-' || currval('invoice_id_seq');
INSERT INTO invoice (n) VALUES (1), (2), (3);
INSERT INTO invoice (n) SELECT generate_series(4, 6);
SELECT * FROM invoice ORDER BY id;
DROP TABLE entry;
DROP FUNCTION scrambled;

CREATE TABLE shift (id int PRIMARY KEY, hours interval hour, years interval year, lap interval minute to second);
INSERT INTO shift VALUES (1, '1', '2', '1:30');
UPDATE shift SET hours = '3' WHERE id = 1;
SELECT * FROM shift;

CREATE TABLE cut (id int PRIMARY KEY, short varchar(3), long varchar, n numeric);
PREPARE cutting (int, varchar, numeric) AS INSERT INTO cut VALUES ($1, $2::varchar(3), $2::varchar(4), $3::numeric(4,1));
EXECUTE cutting (1, 'abcdef', 1.26);
SELECT * FROM cut;
SELECT ARRAY['abc']::varchar(2)[], ARRAY[ARRAY[1.26]]::numeric(3,1)[], ARRAY['10:00:00.6']::time(0)[];
CREATE TABLE rounded (id int, n numeric(3,0), PRIMARY KEY (id, n));
PREPARE twice (numeric, numeric) AS INSERT INTO rounded VALUES (1, $1), (1, $2) ON CONFLICT (id, n) DO UPDATE SET id = excluded.id;
EXECUTE twice (1.1, 1.2);
DEALLOCATE ALL;

CREATE TYPE single AS (a int);
CREATE TABLE boxed (id int PRIMARY KEY, box single, t text);
INSERT INTO boxed VALUES (1);
UPDATE boxed SET box = ROW(2), t = ROW(3) RETURNING t, (box).a;
UPDATE boxed SET (t) = ROW('y') RETURNING t;
DROP TABLE boxed;
DROP TYPE single;

CREATE TABLE town (id int PRIMARY KEY, code char(4), name text COLLATE "sv-x-icu", size numeric(5,2));
WITH added AS (INSERT INTO town VALUES (1, 'a', 'ä', 1), (2, 'b', 'z', 2), (3, 'c', 'å', NULL) RETURNING *) SELECT * FROM added ORDER BY name;

CREATE TABLE card (id int PRIMARY KEY, short macaddr, long macaddr8, tag text GENERATED ALWAYS AS (id || '-') STORED, slot int2 CONSTRAINT free CHECK (slot NOT IN (0, 9)));
INSERT INTO card VALUES (1, '08:00:2b:01:02:03');
UPDATE card SET long = short;
SELECT *, trunc(short), trunc(long), long = '08:00:2b:ff:fe:01:02:03' FROM card;
ALTER TABLE card RENAME slot TO place;
ALTER TABLE card ALTER place TYPE text;
ALTER TABLE card ALTER place TYPE bigint;
UPDATE card SET place = 9007199254740993;
UPDATE card SET short = long RETURNING short;
SELECT '08:00:2b:01:02:03:04:05'::macaddr8::macaddr;
