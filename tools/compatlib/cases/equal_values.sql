-- Values that have several texts, and the blanks of char(n).
CREATE TYPE weight AS (amount numeric, unit text);
CREATE TABLE parcel (id int PRIMARY KEY, sizes numeric[], spans interval[], notes jsonb[], w weight);
INSERT INTO parcel VALUES (1, '{1.0,2}', '{1 day}', '{1.0}', '(1.0,kg)'), (2, '{1.00,2.0}', '{24:00}', '{1}', '(1,kg)'), (3, '{3}', '{1:00}', '{2}', '(1,g)'), (4, NULL, NULL, NULL, NULL);
SELECT count(*) FROM parcel GROUP BY sizes;
SELECT count(*) FROM parcel GROUP BY spans;
SELECT count(*) FROM parcel GROUP BY notes;
SELECT count(*) FROM parcel GROUP BY w;
SELECT count(DISTINCT sizes), count(DISTINCT w), cardinality(array_agg(DISTINCT w)), count(DISTINCT (sizes[1], 1)) FROM parcel;
SELECT count(*) FROM (SELECT DISTINCT sizes FROM parcel) s;
SELECT count(*) FROM (SELECT DISTINCT ON (w) id FROM parcel) s;
SELECT count(*) FROM (SELECT w FROM parcel WHERE id = 1 UNION SELECT w FROM parcel WHERE id = 2) s;
SELECT count(*) FROM (SELECT sizes FROM parcel WHERE id = 1 INTERSECT SELECT sizes FROM parcel WHERE id = 2) s;
SELECT count(*) FROM (SELECT sizes FROM parcel EXCEPT ALL SELECT '{1,2}') s;
SELECT id, count(*) OVER (PARTITION BY w) FROM parcel ORDER BY id;
SELECT id FROM parcel WHERE sizes IN ('{1,2}', '{4}') ORDER BY id;
SELECT id FROM parcel WHERE sizes IN (SELECT sizes FROM parcel WHERE id = 1) ORDER BY id;
ALTER TYPE weight ADD ATTRIBUTE checked boolean;
INSERT INTO parcel (id, w) VALUES (5, '(1,g,)');
SELECT count(*) FROM parcel GROUP BY w;
DROP TABLE parcel;
DROP TYPE weight;

CREATE TABLE label (id int PRIMARY KEY, code char(4) CHECK (code LIKE '____'));
INSERT INTO label VALUES (1, 'é'), (2, 'abcd'), (3, NULL), (4, '');
SELECT concat(code, '|'), concat_ws('-', code, code), format('%s|%L', code, code), code || '|', octet_length(code), length(code) FROM label ORDER BY id;
SELECT to_json(code), to_jsonb(code), json_build_object('c', code), jsonb_build_array(code) FROM label ORDER BY id;
SELECT jsonb_agg(code ORDER BY id), jsonb_object_agg(id, code) FROM label;
SELECT code LIKE 'é', code LIKE 'é   ', code ILIKE 'É%', code ~ 'é$', code::text LIKE 'é', 'é' LIKE code FROM label ORDER BY id;
SELECT id FROM label WHERE code LIKE ANY (ARRAY['é _%', 'x']);
SELECT id FROM label WHERE code SIMILAR TO 'é +';

-- Definitions keep the casts that a domain or a former type gave them.
CREATE DOMAIN pieces AS bigint;
CREATE TABLE lot (id int PRIMARY KEY, n pieces CONSTRAINT not_eleven CHECK (n <> 11), due timestamp);
CREATE INDEX lot_weekly ON lot ((n % 7)) WHERE due = '-infinity';
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'not_eleven' AND conrelid = 'lot'::regclass;
INSERT INTO lot VALUES (1, 9, '-infinity');
ALTER TABLE lot ALTER n TYPE text;
ALTER TABLE lot ALTER due TYPE date;
INSERT INTO lot VALUES (2, '011', '-infinity');
INSERT INTO lot VALUES (3, 'many', '-infinity');
SELECT * FROM lot WHERE due = '-infinity';
DROP TABLE lot;
DROP DOMAIN pieces;

-- A citext that becomes a text has letter case again.
CREATE EXTENSION IF NOT EXISTS citext;
CREATE TABLE nick (id int PRIMARY KEY, name citext, exact text, aliases citext[], span numrange);
INSERT INTO nick VALUES (1, 'a', 'A', '{a}', '[1.0,2)'), (2, 'A', 'A', '{A}', '[1.00,2)'), (3, 'B', 'b', '{B}', '[3,4)');
SELECT id, name::text = 'a', name = exact, name::text IN ('a', 'b'), exact::citext = name, span IN ('[1,2)', 'empty') FROM nick ORDER BY id;
SELECT id FROM nick ORDER BY name::text;
SELECT count(DISTINCT name::text), count(DISTINCT name), count(DISTINCT aliases), max(name::text) FROM nick;
SELECT name::text[] FROM (SELECT aliases AS name FROM nick) s ORDER BY 1;
CREATE UNIQUE INDEX nick_exact ON nick (id, (name::text));
INSERT INTO nick (id, name) VALUES (1, 'a') ON CONFLICT (id, (name::text)) DO UPDATE SET exact = 'again' RETURNING exact;
ALTER TABLE nick ADD COLUMN short citext DEFAULT 'Ab';
ALTER TABLE nick ALTER short TYPE name;
UPDATE nick SET name = short RETURNING name::text, short = 'ab';
DROP TABLE nick;
DROP EXTENSION citext;

-- Intervals are equal by their lengths, also in DISTINCT and in the checks of foreign keys.
CREATE TABLE term (span interval UNIQUE);
CREATE TABLE loan (id int PRIMARY KEY, span interval REFERENCES term (span), kind text);
INSERT INTO term VALUES ('1 day'), ('2 days'), ('3 days');
INSERT INTO loan VALUES (1, '1 day', 'a'), (2, '24:00', 'a'), (3, '2 days', 'b'), (4, NULL, 'a'), (5, NULL, 'a'), (6, '48:00', 'a');
INSERT INTO loan VALUES (7, '5 days'), (8, '6 days');
DELETE FROM term;
SELECT count(*) FROM (SELECT DISTINCT span FROM loan) s;
SELECT justify_hours(span), kind FROM (SELECT DISTINCT span, kind, kind FROM loan ORDER BY span DESC, 2 LIMIT 3) s (span, kind, again) ORDER BY 1, 2;
SELECT DISTINCT kind, span FROM loan WHERE id IN (1, 3, 4, 5) ORDER BY span NULLS FIRST;
SELECT DISTINCT justify_hours(max(span)) FROM loan GROUP BY id ORDER BY 1;
SELECT DISTINCT interval '1 day' FROM loan;
