-- Statements that once gave or stored wrong values. Each has a session of its own.

-- session: alter-type-duplicate-breaks-table
-- A change of type that makes two unique values equal fails with 23505, and the table stays usable with its old values.
CREATE SCHEMA fault_f1;
--> CREATE SCHEMA
SET search_path = fault_f1;
--> SET
CREATE TABLE member (id int PRIMARY KEY, email text UNIQUE);
--> CREATE TABLE
INSERT INTO member VALUES (1, 'Ann'), (2, 'ANN'), (3, 'Bob');
--> INSERT 0 3
ALTER TABLE member ALTER email TYPE text USING lower(email);
--> ERROR 23505: could not create unique index "member_email_key"
SELECT * FROM member ORDER BY id;
--> [id int4 | email text]
--> 1 | Ann
--> 2 | ANN
--> 3 | Bob
ALTER TABLE member DROP CONSTRAINT member_email_key;
--> ALTER TABLE
SELECT pg_sleep(1);
--> [pg_sleep void]
--> ""
SELECT * FROM member ORDER BY id;
--> [id int4 | email text]
--> 1 | Ann
--> 2 | ANN
--> 3 | Bob
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f1 CASCADE;
--> DROP SCHEMA

-- session: alter-type-ignores-time-zone
-- ALTER COLUMN TYPE converts with the session's TimeZone and DateStyle, as a cast in a query does.
CREATE SCHEMA fault_f2;
--> CREATE SCHEMA
SET search_path = fault_f2;
--> SET
SET timezone = 'America/New_York';
--> SET
SET datestyle = 'ISO, DMY';
--> SET
CREATE TABLE visit (id int PRIMARY KEY, a timestamp, b timestamptz, c timestamptz, d text);
--> CREATE TABLE
INSERT INTO visit VALUES (1, '2020-06-01 22:00', '2020-06-01 22:00', '2020-06-01 22:00', '03/04/2020');
--> INSERT 0 1
ALTER TABLE visit ALTER a TYPE timestamptz, ALTER b TYPE timestamp, ALTER c TYPE date, ALTER d TYPE date USING d::date;
--> ALTER TABLE
SELECT * FROM visit ORDER BY id;
--> [id int4 | a timestamptz | b timestamp | c date | d date]
--> 1 | 2020-06-01 22:00:00-04 | 2020-06-01 22:00:00 | 2020-06-01 | 2020-04-03
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f2 CASCADE;
--> DROP SCHEMA

-- session: catalog-refers-to-itself
-- Every type that the catalog names is in pg_type; sqlsmith does not start otherwise.
SELECT count(*) FROM pg_proc p WHERE NOT EXISTS (SELECT 1 FROM pg_type t WHERE t.oid = p.prorettype);
--> [count int8]
--> 0
SELECT count(*) FROM pg_operator o WHERE oprresult <> 0 AND NOT EXISTS (SELECT 1 FROM pg_type t WHERE t.oid = o.oprresult);
--> [count int8]
--> 0

-- session: control-in-partial
-- A constant with byte 1 finds its own row when a partial index has the same constant.
SET client_min_messages = warning;
--> SET
DROP SCHEMA IF EXISTS fault_probe CASCADE;
--> DROP SCHEMA
CREATE SCHEMA fault_probe;
--> CREATE SCHEMA
SET search_path = fault_probe;
--> SET
CREATE TABLE t (id int PRIMARY KEY, s text);
--> CREATE TABLE
INSERT INTO t VALUES (1, E'a\001b\001c'), (2, 'ac');
--> INSERT 0 2
CREATE INDEX ON t (id) WHERE s = E'a\001b\001c';
--> CREATE INDEX
SELECT id FROM t WHERE s = E'a\001b\001c';
--> [id int4]
--> 1
DROP SCHEMA fault_probe CASCADE;
--> DROP SCHEMA

-- session: copy-force-null-both
-- With FORCE_NULL and FORCE_NOT_NULL on one column, an unquoted empty field is '' and a quoted one is NULL.
CREATE SCHEMA f_copy;
--> CREATE SCHEMA
CREATE TABLE f_copy.note (id int, body text);
--> CREATE TABLE
COPY f_copy.note FROM STDIN WITH (FORMAT csv, FORCE_NOT_NULL (body), FORCE_NULL (body));
1,
2,""
\.
--> COPY 2
SELECT id, body IS NULL AS missing FROM f_copy.note ORDER BY id;
--> [id int4 | missing bool]
--> 1 | f
--> 2 | t
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_copy CASCADE;
--> DROP SCHEMA

-- session: daterange-infinity
-- A date range keeps the inclusion of an infinite bound, so an open-ended period contains the date 'infinity'.
SELECT daterange('2025-01-01', 'infinity', '[]') AS period, daterange('2025-01-01', 'infinity', '[]') @> date 'infinity' AS holds;
--> [period daterange | holds bool]
--> [2025-01-01,infinity] | t

-- session: default-nextval-unqualified
-- A default's sequence is shown with its schema when search_path lacks it (pg_dump depends on this), and follows a rename.
CREATE SCHEMA fault_nv;
--> CREATE SCHEMA
SET search_path = fault_nv;
--> SET
CREATE SEQUENCE invoice_no;
--> CREATE SEQUENCE
CREATE TABLE bill (id int PRIMARY KEY, no bigint DEFAULT nextval('invoice_no'));
--> CREATE TABLE
SET search_path = '';
--> SET
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'fault_nv.bill'::regclass;
--> [pg_get_expr text]
--> nextval('fault_nv.invoice_no'::regclass)
INSERT INTO fault_nv.bill (id) VALUES (1) RETURNING no;
--> [no int8]
--> 1
--> INSERT 0 1
ALTER SEQUENCE fault_nv.invoice_no RENAME TO bill_no;
--> ALTER SEQUENCE
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'fault_nv.bill'::regclass;
--> [pg_get_expr text]
--> nextval('fault_nv.bill_no'::regclass)
INSERT INTO fault_nv.bill (id) VALUES (2) RETURNING no;
--> [no int8]
--> 2
--> INSERT 0 1
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_nv CASCADE;
--> DROP SCHEMA

-- session: distinct-on-with-set-function
-- DISTINCT ON picks its row first; a set-returning function of the select list then gives all of its values.
SELECT * FROM (SELECT DISTINCT ON (post) post, unnest(tags) AS tag
  FROM (VALUES (1, 2, ARRAY['new', 'hot']), (1, 1, ARRAY['old'])) v(post, revision, tags) ORDER BY post, revision DESC) latest ORDER BY 1, 2;
--> [post int4 | tag text]
--> 1 | hot
--> 1 | new

-- session: identity-stays-integer
-- Widening an identity column to bigint widens its sequence too.
CREATE SCHEMA fault_f7;
--> CREATE SCHEMA
SET search_path = fault_f7;
--> SET
-- unpartitioned: the type of its first column changes
CREATE TABLE event (id int GENERATED ALWAYS AS IDENTITY (START 2147483646) PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO event (v) VALUES (1), (2);
--> INSERT 0 2
ALTER TABLE event ALTER id TYPE bigint;
--> ALTER TABLE
INSERT INTO event (v) VALUES (3) RETURNING id;
--> [id int8]
--> 2147483648
--> INSERT 0 1
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f7 CASCADE;
--> DROP SCHEMA

-- session: json-elements-alias-is-a-row
-- The alias of json[b]_array_elements[_text] stands for the element itself, not for a row around it.
CREATE SCHEMA fault_f4;
--> CREATE SCHEMA
SET search_path = fault_f4;
--> SET
CREATE TABLE cart (id int PRIMARY KEY, items jsonb);
--> CREATE TABLE
INSERT INTO cart VALUES (1, '[{"sku": 7}, {"sku": 9}]');
--> INSERT 0 1
SELECT e->>'sku' FROM cart, jsonb_array_elements(items) e ORDER BY 1;
--> [?column? text]
--> 7
--> 9
SELECT e FROM jsonb_array_elements_text('["a", "b"]') e ORDER BY 1;
--> [e text]
--> a
--> b
UPDATE cart SET items = (SELECT jsonb_agg(e) FROM jsonb_array_elements(items) e);
--> UPDATE 1
SELECT * FROM cart ORDER BY id;
--> [id int4 | items jsonb]
--> 1 | [{"sku": 7}, {"sku": 9}]
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f4 CASCADE;
--> DROP SCHEMA

-- session: nested-set-functions
-- A set-returning function may take another as its argument.
SELECT jsonb_array_elements(jsonb_array_elements('[[1, 2], [3]]')) AS item ORDER BY 1;
--> [item jsonb]
--> 1
--> 2
--> 3
SELECT unnest(string_to_array(unnest(ARRAY['a,b', 'c']), ',')) AS word ORDER BY 1;
--> [word text]
--> a
--> b
--> c

-- session: nfd-foreign-key
-- A key that differs from the parent only in Unicode normalization violates the foreign key.
SET client_min_messages = warning;
--> SET
DROP SCHEMA IF EXISTS fault_probe CASCADE;
--> DROP SCHEMA
CREATE SCHEMA fault_probe;
--> CREATE SCHEMA
SET search_path = fault_probe;
--> SET
CREATE TABLE p (k text PRIMARY KEY) /*K WITH (shard = 1) K*/;
--> CREATE TABLE
CREATE TABLE c (id int PRIMARY KEY, k text REFERENCES p) /*K WITH (shard = 2) K*/;
--> CREATE TABLE
INSERT INTO p VALUES ('é');
--> INSERT 0 1
INSERT INTO c VALUES (1, 'é'), (2, 'é');
--> ERROR 23503: insert or update on table "c" violates foreign key constraint "c_k_fkey"
SELECT count(*) FROM c LEFT JOIN p USING (k) WHERE p.k IS NULL;
--> [count int8]
--> 0
DROP SCHEMA fault_probe CASCADE;
--> DROP SCHEMA

-- session: nfd-normalize
-- Two literals that differ only in Unicode normalization stay two values.
SET client_min_messages = warning;
--> SET
DROP SCHEMA IF EXISTS fault_probe CASCADE;
--> DROP SCHEMA
CREATE SCHEMA fault_probe;
--> CREATE SCHEMA
SET search_path = fault_probe;
--> SET
CREATE TABLE t (id int PRIMARY KEY, s text);
--> CREATE TABLE
INSERT INTO t VALUES (1, 'café');
--> INSERT 0 1
UPDATE t SET s = replace(s, 'é', 'é');
--> UPDATE 1
SELECT octet_length(s) FROM t;
--> [octet_length int4]
--> 5
DROP SCHEMA fault_probe CASCADE;
--> DROP SCHEMA

-- session: null-in-added-column
-- Setting a column that was added with a default to NULL must take effect, also in rows that are older than the column.
CREATE SCHEMA fault_added;
--> CREATE SCHEMA
CREATE TABLE fault_added.t (id int PRIMARY KEY, a int);
--> CREATE TABLE
INSERT INTO fault_added.t VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
ALTER TABLE fault_added.t ADD COLUMN c int DEFAULT 5;
--> ALTER TABLE
UPDATE fault_added.t SET c = NULL WHERE id = 1;
--> UPDATE 1
BEGIN;
--> BEGIN
UPDATE fault_added.t SET c = NULL WHERE id = 2;
--> UPDATE 1
COMMIT;
--> COMMIT
BEGIN;
--> BEGIN
UPDATE fault_added.t SET a = 9, c = NULL WHERE id = 3;
--> UPDATE 1
COMMIT;
--> COMMIT
SELECT * FROM fault_added.t ORDER BY id;
--> [id int4 | a int4 | c int4]
--> 1 | 1 | NULL
--> 2 | 2 | NULL
--> 3 | 9 | NULL
DROP SCHEMA fault_added CASCADE;
--> DROP SCHEMA

-- session: overload-ambiguous
-- A call that fits two functions equally through their defaults fails with 42725.
CREATE SCHEMA f_overload;
--> CREATE SCHEMA
CREATE FUNCTION f_overload.fee(amount int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
CREATE FUNCTION f_overload.fee(amount int, rate int DEFAULT 2) RETURNS int LANGUAGE sql AS 'SELECT 2';
--> CREATE FUNCTION
SELECT f_overload.fee(100);
--> ERROR 42725: function f_overload.fee(integer) is not unique
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_overload CASCADE;
--> DROP SCHEMA

-- session: quote-combining-check
-- A quote before a combining mark is allowed in a CHECK constant.
SET client_min_messages = warning;
--> SET
DROP SCHEMA IF EXISTS fault_probe CASCADE;
--> DROP SCHEMA
CREATE SCHEMA fault_probe;
--> CREATE SCHEMA
SET search_path = fault_probe;
--> SET
CREATE TABLE t (id int PRIMARY KEY, s text CHECK (s <> U&'a''\0301b'));
--> CREATE TABLE
INSERT INTO t VALUES (1, 'x');
--> INSERT 0 1
SELECT count(*) FROM t;
--> [count int8]
--> 1
DROP SCHEMA fault_probe CASCADE;
--> DROP SCHEMA

-- session: returning-order-over-shards
-- INSERT ... VALUES ... RETURNING gives its rows in the order of VALUES (no ORDER BY on purpose: bulk inserts of ORMs pair ids with objects by position).
CREATE SCHEMA fault_f9;
--> CREATE SCHEMA
SET search_path = fault_f9;
--> SET
CREATE TABLE item (id serial PRIMARY KEY, name text) PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE item_0 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 0) /*K WITH (shard = 1) K*/;
--> CREATE TABLE
CREATE TABLE item_1 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 1) /*K WITH (shard = 2) K*/;
--> CREATE TABLE
INSERT INTO item (name) VALUES ('a'), ('b'), ('c'), ('d'), ('e'), ('f') RETURNING id, name;
--> [id int4 | name text]
--> 1 | a
--> 2 | b
--> 3 | c
--> 4 | d
--> 5 | e
--> 6 | f
--> INSERT 0 6
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f9 CASCADE;
--> DROP SCHEMA

-- session: rows-from-composite
-- ROWS FROM spreads the columns of a function that returns a table.
CREATE SCHEMA f_rows;
--> CREATE SCHEMA
CREATE FUNCTION f_rows.pair() RETURNS TABLE (id int, label text) LANGUAGE sql AS $$SELECT 7, 'seven'$$;
--> CREATE FUNCTION
SELECT * FROM ROWS FROM (f_rows.pair(), generate_series(1, 1)) ORDER BY 1;
--> [id int4 | label text | generate_series int4]
--> 7 | seven | 1
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_rows CASCADE;
--> DROP SCHEMA

-- session: to-date-bad-input
-- to_date and to_timestamp refuse short or impossible fields (22007, 22008), and FF3 rounds to milliseconds.
SET TimeZone = 'UTC';
--> SET
SELECT to_date('20253', 'YYYYMMDD');
--> ERROR 22007: source string too short for "MM" formatting field
SELECT to_timestamp('2025-03-04 08:15:60', 'YYYY-MM-DD HH24:MI:SS');
--> ERROR 22008: date/time field value out of range: "2025-03-04 08:15:60"
SELECT to_timestamp('2025-03-04 08:15:30.98765', 'YYYY-MM-DD HH24:MI:SS.FF3');
--> [to_timestamp timestamptz]
--> 2025-03-04 08:15:30.988+00

-- session: tstzrange-literal-ignores-zone
-- Literals of ranges and composite types are read with the session's TimeZone and DateStyle.
CREATE SCHEMA f_zone;
--> CREATE SCHEMA
SET TimeZone = 'Europe/Berlin';
--> SET
CREATE TABLE f_zone.booking (id int PRIMARY KEY, during tstzrange);
--> CREATE TABLE
INSERT INTO f_zone.booking VALUES (1, '[2025-07-01 09:00,2025-07-01 10:00)'::tstzrange);
--> INSERT 0 1
INSERT INTO f_zone.booking VALUES (2, tstzrange('2025-07-01 09:00', '2025-07-01 10:00'));
--> INSERT 0 1
SELECT * FROM f_zone.booking ORDER BY id;
--> [id int4 | during tstzrange]
--> 1 | ["2025-07-01 09:00:00+02","2025-07-01 10:00:00+02")
--> 2 | ["2025-07-01 09:00:00+02","2025-07-01 10:00:00+02")
SELECT id FROM f_zone.booking WHERE during && '[2025-07-01 09:15,2025-07-01 09:45)' ORDER BY id;
--> [id int4]
--> 1
--> 2
CREATE TYPE f_zone.stamp AS (at timestamptz);
--> CREATE TYPE
SELECT '(2025-07-01 09:00)'::f_zone.stamp;
--> [stamp user-defined]
--> ("2025-07-01 09:00:00+02")
SET DateStyle = 'ISO, DMY';
--> SET
SELECT '[01/02/2025,03/04/2025)'::daterange;
--> [daterange daterange]
--> [2025-02-01,2025-04-03)
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_zone CASCADE;
--> DROP SCHEMA

-- session: upsert-changes-row-twice
-- An upsert that reaches, under its new key, a row that it has just changed fails with 21000.
CREATE SCHEMA fault_f6;
--> CREATE SCHEMA
SET search_path = fault_f6;
--> SET
-- unpartitioned: an upsert changes its key
CREATE TABLE slot (n int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO slot VALUES (1);
--> INSERT 0 1
INSERT INTO slot VALUES (1), (20) ON CONFLICT (n) DO UPDATE SET n = 20;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
SELECT * FROM slot ORDER BY n;
--> [n int4]
--> 1
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f6 CASCADE;
--> DROP SCHEMA

-- session: upsert-excluded-generated-null
-- With a trigger on the table, EXCLUDED still has the values of generated columns, and such a column can be the arbiter.
CREATE SCHEMA fault_f5;
--> CREATE SCHEMA
SET search_path = fault_f5;
--> SET
CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN new; END $$;
--> CREATE FUNCTION
CREATE TABLE doc (id int PRIMARY KEY, body text, hash text GENERATED ALWAYS AS (md5(body)) STORED);
--> CREATE TABLE
CREATE TRIGGER t AFTER UPDATE ON doc FOR EACH ROW EXECUTE FUNCTION same();
--> CREATE TRIGGER
INSERT INTO doc VALUES (1, 'old');
--> INSERT 0 1
INSERT INTO doc VALUES (1, 'new') ON CONFLICT (id) DO UPDATE SET body = excluded.body WHERE doc.hash <> excluded.hash;
--> INSERT 0 1
SELECT id, body FROM doc ORDER BY id;
--> [id int4 | body text]
--> 1 | new
CREATE TABLE tag (name text, low text GENERATED ALWAYS AS (lower(name)) STORED UNIQUE, n int DEFAULT 1);
--> CREATE TABLE
CREATE TRIGGER t BEFORE UPDATE ON tag FOR EACH ROW EXECUTE FUNCTION same();
--> CREATE TRIGGER
INSERT INTO tag VALUES ('Red');
--> INSERT 0 1
INSERT INTO tag VALUES ('RED') ON CONFLICT (low) DO UPDATE SET n = tag.n + 1;
--> INSERT 0 1
SELECT * FROM tag ORDER BY low;
--> [name text | low text | n int4]
--> Red | red | 2
SET client_min_messages = warning;
--> SET
DROP SCHEMA fault_f5 CASCADE;
--> DROP SCHEMA

-- session: view-needs-primary-key
-- A primary key that a view's GROUP BY relies on cannot be dropped (2BP01), so the view goes on working.
CREATE SCHEMA f_view;
--> CREATE SCHEMA
CREATE TABLE f_view.author (id int PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO f_view.author VALUES (1, 'Ann');
--> INSERT 0 1
CREATE VIEW f_view.counts AS SELECT id, name, count(*) FROM f_view.author GROUP BY id;
--> CREATE VIEW
ALTER TABLE f_view.author DROP CONSTRAINT author_pkey;
--> ERROR 2BP01: cannot drop constraint author_pkey on table f_view.author because other objects depend on it
SELECT * FROM f_view.counts ORDER BY id;
--> [id int4 | name text | count int8]
--> 1 | Ann | 1
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_view CASCADE;
--> DROP SCHEMA

-- session: volatile-evaluated-again
-- A volatile value of a WITH query or subquery is computed once for each row, however often it is named: all counts are 0.
CREATE SCHEMA f_once;
--> CREATE SCHEMA
CREATE TABLE f_once.cart (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO f_once.cart SELECT generate_series(1, 50);
--> INSERT 0 50
CREATE TABLE f_once.receipt (token uuid, link text);
--> CREATE TABLE
CREATE TABLE f_once.invoice (number bigint, label text);
--> CREATE TABLE
CREATE SEQUENCE f_once.numbers;
--> CREATE SEQUENCE
INSERT INTO f_once.receipt SELECT token, '/r/' || token FROM (SELECT gen_random_uuid() AS token FROM f_once.cart) fresh;
--> INSERT 0 50
SELECT count(*) AS broken_links FROM f_once.receipt WHERE link <> '/r/' || token;
--> [broken_links int8]
--> 0
WITH fresh AS MATERIALIZED (SELECT nextval('f_once.numbers') AS n FROM f_once.cart)
  INSERT INTO f_once.invoice SELECT n, 'INV-' || n FROM fresh;
--> INSERT 0 50
SELECT count(*) AS wrong_labels FROM f_once.invoice WHERE label <> 'INV-' || number;
--> [wrong_labels int8]
--> 0
WITH draw AS (SELECT random() AS r FROM f_once.cart) SELECT count(*) AS unequal FROM draw WHERE r <> r;
--> [unequal int8]
--> 0
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_once CASCADE;
--> DROP SCHEMA
