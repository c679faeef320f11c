-- Values that have several texts, and the blanks of char(n).
CREATE TYPE weight AS (amount numeric, unit text);
--> CREATE TYPE
CREATE TABLE parcel (id int PRIMARY KEY, sizes numeric[], spans interval[], notes jsonb[], w weight);
--> CREATE TABLE
INSERT INTO parcel VALUES (1, '{1.0,2}', '{1 day}', '{1.0}', '(1.0,kg)'), (2, '{1.00,2.0}', '{24:00}', '{1}', '(1,kg)'), (3, '{3}', '{1:00}', '{2}', '(1,g)'), (4, NULL, NULL, NULL, NULL);
--> INSERT 0 4
SELECT count(*) FROM parcel GROUP BY sizes;
--> [count int8]
--> 1
--> 1
--> 2
SELECT count(*) FROM parcel GROUP BY spans;
--> [count int8]
--> 1
--> 1
--> 2
SELECT count(*) FROM parcel GROUP BY notes;
--> [count int8]
--> 1
--> 1
--> 2
SELECT count(*) FROM parcel GROUP BY w;
--> [count int8]
--> 1
--> 1
--> 2
SELECT count(DISTINCT sizes), count(DISTINCT w), cardinality(array_agg(DISTINCT w)), count(DISTINCT (sizes[1], 1)) FROM parcel;
--> [count int8 | count int8 | cardinality int4 | count int8]
--> 2 | 2 | 3 | 3
SELECT count(*) FROM (SELECT DISTINCT sizes FROM parcel) s;
--> [count int8]
--> 3
SELECT count(*) FROM (SELECT DISTINCT ON (w) id FROM parcel) s;
--> [count int8]
--> 3
SELECT count(*) FROM (SELECT w FROM parcel WHERE id = 1 UNION SELECT w FROM parcel WHERE id = 2) s;
--> [count int8]
--> 1
SELECT count(*) FROM (SELECT sizes FROM parcel WHERE id = 1 INTERSECT SELECT sizes FROM parcel WHERE id = 2) s;
--> [count int8]
--> 1
SELECT count(*) FROM (SELECT sizes FROM parcel EXCEPT ALL SELECT '{1,2}') s;
--> [count int8]
--> 3
SELECT id, count(*) OVER (PARTITION BY w) FROM parcel ORDER BY id;
--> [id int4 | count int8]
--> 1 | 2
--> 2 | 2
--> 3 | 1
--> 4 | 1
SELECT id FROM parcel WHERE sizes IN ('{1,2}', '{4}') ORDER BY id;
--> [id int4]
--> 1
--> 2
SELECT id FROM parcel WHERE sizes IN (SELECT sizes FROM parcel WHERE id = 1) ORDER BY id;
--> [id int4]
--> 1
--> 2
ALTER TYPE weight ADD ATTRIBUTE checked boolean;
--> ALTER TYPE
INSERT INTO parcel (id, w) VALUES (5, '(1,g,)');
--> INSERT 0 1
SELECT count(*) FROM parcel GROUP BY w;
--> [count int8]
--> 1
--> 2
--> 2
DROP TABLE parcel;
--> DROP TABLE
DROP TYPE weight;
--> DROP TYPE
CREATE TABLE label (id int PRIMARY KEY, code char(4) CHECK (code LIKE '____'));
--> CREATE TABLE
INSERT INTO label VALUES (1, 'é'), (2, 'abcd'), (3, NULL), (4, '');
--> INSERT 0 4
SELECT concat(code, '|'), concat_ws('-', code, code), format('%s|%L', code, code), code || '|', octet_length(code), length(code) FROM label ORDER BY id;
--> [concat text | concat_ws text | format text | ?column? text | octet_length int4 | length int4]
--> "é   |" | "é   -é   " | "é   |'é   '" | "é|" | 5 | 1
--> "abcd|" | abcd-abcd | "abcd|'abcd'" | "abcd|" | 4 | 4
--> "|" | "" | "|NULL" | NULL | NULL | NULL
--> "    |" | "    -    " | "    |'    '" | "|" | 4 | 0
SELECT to_json(code), to_jsonb(code), json_build_object('c', code), jsonb_build_array(code) FROM label ORDER BY id;
--> [to_json json | to_jsonb jsonb | json_build_object json | jsonb_build_array jsonb]
--> "\"é   \"" | "\"é   \"" | {"c" : "é   "} | ["é   "]
--> "\"abcd\"" | "\"abcd\"" | {"c" : "abcd"} | ["abcd"]
--> NULL | NULL | {"c" : null} | [null]
--> "\"    \"" | "\"    \"" | {"c" : "    "} | ["    "]
SELECT jsonb_agg(code ORDER BY id), jsonb_object_agg(id, code) FROM label;
--> [jsonb_agg jsonb | jsonb_object_agg jsonb]
--> ["é   ", "abcd", null, "    "] | {"1": "é   ", "2": "abcd", "3": null, "4": "    "}
SELECT code LIKE 'é', code LIKE 'é   ', code ILIKE 'É%', code ~ 'é$', code::text LIKE 'é', 'é' LIKE code FROM label ORDER BY id;
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> f | t | t | f | t | t
--> f | f | f | f | f | f
--> NULL | NULL | NULL | NULL | NULL | NULL
--> f | f | f | f | f | f
SELECT id FROM label WHERE code LIKE ANY (ARRAY['é _%', 'x']);
--> [id int4]
--> 1
SELECT id FROM label WHERE code SIMILAR TO 'é +';
--> [id int4]
--> 1
-- Definitions keep the casts that a domain or a former type gave them.
CREATE DOMAIN pieces AS bigint;
--> CREATE DOMAIN
CREATE TABLE lot (id int PRIMARY KEY, n pieces CONSTRAINT not_eleven CHECK (n <> 11), due timestamp);
--> CREATE TABLE
CREATE INDEX lot_weekly ON lot ((n % 7)) WHERE due = '-infinity';
--> CREATE INDEX
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'not_eleven' AND conrelid = 'lot'::regclass;
--> [pg_get_constraintdef text]
--> CHECK (((n)::bigint <> 11))
INSERT INTO lot VALUES (1, 9, '-infinity');
--> INSERT 0 1
ALTER TABLE lot ALTER n TYPE text;
--> ALTER TABLE
ALTER TABLE lot ALTER due TYPE date;
--> ALTER TABLE
INSERT INTO lot VALUES (2, '011', '-infinity');
--> ERROR 23514: new row for relation "lot" violates check constraint "not_eleven"
INSERT INTO lot VALUES (3, 'many', '-infinity');
--> ERROR 22P02: invalid input syntax for type bigint: "many"
SELECT * FROM lot WHERE due = '-infinity';
--> [id int4 | n text | due date]
--> 1 | 9 | -infinity
DROP TABLE lot;
--> DROP TABLE
DROP DOMAIN pieces;
--> DROP DOMAIN
-- A citext that becomes a text has letter case again.
CREATE EXTENSION IF NOT EXISTS citext;
--> CREATE EXTENSION
CREATE TABLE nick (id int PRIMARY KEY, name citext, exact text, aliases citext[], span numrange);
--> CREATE TABLE
INSERT INTO nick VALUES (1, 'a', 'A', '{a}', '[1.0,2)'), (2, 'A', 'A', '{A}', '[1.00,2)'), (3, 'B', 'b', '{B}', '[3,4)');
--> INSERT 0 3
SELECT id, name::text = 'a', name = exact, name::text IN ('a', 'b'), exact::citext = name, span IN ('[1,2)', 'empty') FROM nick ORDER BY id;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> 1 | t | f | t | t | t
--> 2 | f | t | f | t | t
--> 3 | f | f | f | t | f
SELECT id FROM nick ORDER BY name::text;
--> [id int4]
--> 2
--> 3
--> 1
SELECT count(DISTINCT name::text), count(DISTINCT name), count(DISTINCT aliases), max(name::text) FROM nick;
--> [count int8 | count int8 | count int8 | max text]
--> 3 | 2 | 2 | a
SELECT name::text[] FROM (SELECT aliases AS name FROM nick) s ORDER BY 1;
--> [name text[]]
--> {A}
--> {B}
--> {a}
CREATE UNIQUE INDEX nick_exact ON nick (id, (name::text));
--> CREATE INDEX
INSERT INTO nick (id, name) VALUES (1, 'a') ON CONFLICT (id, (name::text)) DO UPDATE SET exact = 'again' RETURNING exact;
--> [exact text]
--> again
--> INSERT 0 1
ALTER TABLE nick ADD COLUMN short citext DEFAULT 'Ab';
--> ALTER TABLE
ALTER TABLE nick ALTER short TYPE name;
--> ALTER TABLE
UPDATE nick SET name = short RETURNING name::text, short = 'ab';
--> [name text | ?column? bool]
--> Ab | f
--> Ab | f
--> Ab | f
--> UPDATE 3
DROP TABLE nick;
--> DROP TABLE
DROP EXTENSION citext;
--> DROP EXTENSION
-- Intervals are equal by their lengths, also in DISTINCT and in the checks of foreign keys.
CREATE TABLE term (span interval UNIQUE);
--> CREATE TABLE
CREATE TABLE loan (id int PRIMARY KEY, span interval REFERENCES term (span), kind text);
--> CREATE TABLE
INSERT INTO term VALUES ('1 day'), ('2 days'), ('3 days');
--> INSERT 0 3
INSERT INTO loan VALUES (1, '1 day', 'a'), (2, '24:00', 'a'), (3, '2 days', 'b'), (4, NULL, 'a'), (5, NULL, 'a'), (6, '48:00', 'a');
--> INSERT 0 6
INSERT INTO loan VALUES (7, '5 days'), (8, '6 days');
--> ERROR 23503: insert or update on table "loan" violates foreign key constraint "loan_span_fkey"
DELETE FROM term;
--> ERROR 23503: update or delete on table "term" violates foreign key constraint "loan_span_fkey" on table "loan"
SELECT count(*) FROM (SELECT DISTINCT span FROM loan) s;
--> [count int8]
--> 3
SELECT justify_hours(span), kind FROM (SELECT DISTINCT span, kind, kind FROM loan ORDER BY span DESC, 2 LIMIT 3) s (span, kind, again) ORDER BY 1, 2;
--> [justify_hours interval | kind text]
--> 2 days | a
--> 2 days | b
--> NULL | a
SELECT DISTINCT kind, span FROM loan WHERE id IN (1, 3, 4, 5) ORDER BY span NULLS FIRST;
--> [kind text | span interval]
--> a | NULL
--> a | 1 day
--> b | 2 days
SELECT DISTINCT justify_hours(max(span)) FROM loan GROUP BY id ORDER BY 1;
--> [justify_hours interval]
--> 1 day
--> 2 days
--> NULL
SELECT DISTINCT interval '1 day' FROM loan;
--> [interval interval]
--> 1 day

-- In an array, -0 keeps its sign and equals 0.
CREATE TABLE drift (id int PRIMARY KEY, wide float8[], narrow real[]);
--> CREATE TABLE
INSERT INTO drift VALUES (1, '{0,1}', '{0}'), (2, '{-0,1}', '{-0}'), (3, '{NaN}', '{-0}'), (4, '{NaN}', '{NULL}');
--> INSERT 0 4
SELECT count(DISTINCT wide), count(DISTINCT narrow) FROM drift;
--> [count int8 | count int8]
--> 2 | 2
SELECT sum(id) FROM drift GROUP BY wide;
--> [sum int8]
--> 3
--> 7
SELECT count(*) FROM (SELECT DISTINCT narrow FROM drift) d;
--> [count int8]
--> 2
SELECT count(*) FROM (SELECT wide FROM drift UNION SELECT '{-0,1}') d;
--> [count int8]
--> 2
SELECT id FROM drift WHERE wide IN ('{0,1}', '{2}');
--> [id int4]
--> 1
--> 2

-- Numeric ranges are equal whatever the scales of their bounds.
CREATE TABLE band (id int PRIMARY KEY, one numrange, many nummultirange);
--> CREATE TABLE
INSERT INTO band VALUES (1, '[1,2)', '{[1,2),[3,)}'), (2, '[1.0,2.00)', '{[1.0,2),[3.00,)}'), (4, 'empty', '{}'),
  (8, '[1,2]', '{[1,2)}');
--> INSERT 0 4
SELECT count(DISTINCT one), count(DISTINCT many) FROM band;
--> [count int8 | count int8]
--> 3 | 3
SELECT sum(id) FROM band GROUP BY one, many;
--> [sum int8]
--> 3
--> 4
--> 8
SELECT id, sum(id) OVER (PARTITION BY many) FROM band;
--> [id int4 | sum int8]
--> 1 | 3
--> 2 | 3
--> 4 | 4
--> 8 | 8
SELECT count(*) FROM (SELECT DISTINCT many FROM band) d;
--> [count int8]
--> 3
SELECT id FROM band WHERE many IN ('{[1.000,2),[3,)}', '{}');
--> [id int4]
--> 1
--> 2
--> 4
SELECT id FROM band WHERE many IN (SELECT many FROM band WHERE id = 2);
--> [id int4]
--> 1
--> 2
SELECT count(*) FROM (SELECT many FROM band UNION SELECT many FROM band) d;
--> [count int8]
--> 3
-- differs: SQLite's UNION compares the stored bytes, so it is refused
--< ERROR 0A000: UNION over type nummultirange is not supported
