-- Statements that once gave or stored wrong values. Each has a session of its own.

-- session: alter-type-duplicate-breaks-table
-- A change of type that makes two unique values equal fails with 23505, and the table stays usable with its old values.
CREATE SCHEMA fault_f1;
SET search_path = fault_f1;
CREATE TABLE member (id int PRIMARY KEY, email text UNIQUE);
INSERT INTO member VALUES (1, 'Ann'), (2, 'ANN'), (3, 'Bob');
ALTER TABLE member ALTER email TYPE text USING lower(email);
SELECT * FROM member ORDER BY id;
ALTER TABLE member DROP CONSTRAINT member_email_key;
SELECT pg_sleep(1);
SELECT * FROM member ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA fault_f1 CASCADE;

-- session: alter-type-ignores-time-zone
-- ALTER COLUMN TYPE converts with the session's TimeZone and DateStyle, as a cast in a query does.
CREATE SCHEMA fault_f2;
SET search_path = fault_f2;
SET timezone = 'America/New_York';
SET datestyle = 'ISO, DMY';
CREATE TABLE visit (id int PRIMARY KEY, a timestamp, b timestamptz, c timestamptz, d text);
INSERT INTO visit VALUES (1, '2020-06-01 22:00', '2020-06-01 22:00', '2020-06-01 22:00', '03/04/2020');
ALTER TABLE visit ALTER a TYPE timestamptz, ALTER b TYPE timestamp, ALTER c TYPE date, ALTER d TYPE date USING d::date;
SELECT * FROM visit ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA fault_f2 CASCADE;

-- session: catalog-refers-to-itself
-- Every type that the catalog names is in pg_type; sqlsmith does not start otherwise.
SELECT count(*) FROM pg_proc p WHERE NOT EXISTS (SELECT 1 FROM pg_type t WHERE t.oid = p.prorettype);
SELECT count(*) FROM pg_operator o WHERE oprresult <> 0 AND NOT EXISTS (SELECT 1 FROM pg_type t WHERE t.oid = o.oprresult);

-- session: control-in-partial
-- A constant with byte 1 finds its own row when a partial index has the same constant.
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS fault_probe CASCADE;
CREATE SCHEMA fault_probe;
SET search_path = fault_probe;
CREATE TABLE t (id int PRIMARY KEY, s text);
INSERT INTO t VALUES (1, E'a\001b\001c'), (2, 'ac');
CREATE INDEX ON t (id) WHERE s = E'a\001b\001c';
SELECT id FROM t WHERE s = E'a\001b\001c';
DROP SCHEMA fault_probe CASCADE;

-- session: copy-force-null-both
-- With FORCE_NULL and FORCE_NOT_NULL on one column, an unquoted empty field is '' and a quoted one is NULL.
CREATE SCHEMA f_copy;
CREATE TABLE f_copy.note (id int, body text);
COPY f_copy.note FROM STDIN WITH (FORMAT csv, FORCE_NOT_NULL (body), FORCE_NULL (body));
1,
2,""
\.
SELECT id, body IS NULL AS missing FROM f_copy.note ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA f_copy CASCADE;

-- session: daterange-infinity
-- A date range keeps the inclusion of an infinite bound, so an open-ended period contains the date 'infinity'.
SELECT daterange('2025-01-01', 'infinity', '[]') AS period, daterange('2025-01-01', 'infinity', '[]') @> date 'infinity' AS holds;

-- session: default-nextval-unqualified
-- A default's sequence is shown with its schema when search_path lacks it (pg_dump depends on this), and follows a rename.
CREATE SCHEMA fault_nv;
SET search_path = fault_nv;
CREATE SEQUENCE invoice_no;
CREATE TABLE bill (id int PRIMARY KEY, no bigint DEFAULT nextval('invoice_no'));
SET search_path = '';
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'fault_nv.bill'::regclass;
INSERT INTO fault_nv.bill (id) VALUES (1) RETURNING no;
ALTER SEQUENCE fault_nv.invoice_no RENAME TO bill_no;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'fault_nv.bill'::regclass;
INSERT INTO fault_nv.bill (id) VALUES (2) RETURNING no;
SET client_min_messages = warning;
DROP SCHEMA fault_nv CASCADE;

-- session: distinct-on-with-set-function
-- DISTINCT ON picks its row first; a set-returning function of the select list then gives all of its values.
SELECT * FROM (SELECT DISTINCT ON (post) post, unnest(tags) AS tag
  FROM (VALUES (1, 2, ARRAY['new', 'hot']), (1, 1, ARRAY['old'])) v(post, revision, tags) ORDER BY post, revision DESC) latest ORDER BY 1, 2;

-- session: identity-stays-integer
-- Widening an identity column to bigint widens its sequence too.
CREATE SCHEMA fault_f7;
SET search_path = fault_f7;
CREATE TABLE event (id int GENERATED ALWAYS AS IDENTITY (START 2147483646) PRIMARY KEY, v int);
INSERT INTO event (v) VALUES (1), (2);
ALTER TABLE event ALTER id TYPE bigint;
INSERT INTO event (v) VALUES (3) RETURNING id;
SET client_min_messages = warning;
DROP SCHEMA fault_f7 CASCADE;

-- session: json-elements-alias-is-a-row
-- The alias of json[b]_array_elements[_text] stands for the element itself, not for a row around it.
CREATE SCHEMA fault_f4;
SET search_path = fault_f4;
CREATE TABLE cart (id int PRIMARY KEY, items jsonb);
INSERT INTO cart VALUES (1, '[{"sku": 7}, {"sku": 9}]');
SELECT e->>'sku' FROM cart, jsonb_array_elements(items) e ORDER BY 1;
SELECT e FROM jsonb_array_elements_text('["a", "b"]') e ORDER BY 1;
UPDATE cart SET items = (SELECT jsonb_agg(e) FROM jsonb_array_elements(items) e);
SELECT * FROM cart ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA fault_f4 CASCADE;

-- session: nested-set-functions
-- A set-returning function may take another as its argument.
SELECT jsonb_array_elements(jsonb_array_elements('[[1, 2], [3]]')) AS item ORDER BY 1;
SELECT unnest(string_to_array(unnest(ARRAY['a,b', 'c']), ',')) AS word ORDER BY 1;

-- session: nfd-foreign-key
-- A key that differs from the parent only in Unicode normalization violates the foreign key.
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS fault_probe CASCADE;
CREATE SCHEMA fault_probe;
SET search_path = fault_probe;
CREATE TABLE p (k text PRIMARY KEY) /*K WITH (shard = 1) K*/;
CREATE TABLE c (id int PRIMARY KEY, k text REFERENCES p) /*K WITH (shard = 2) K*/;
INSERT INTO p VALUES ('é');
INSERT INTO c VALUES (1, 'é'), (2, 'é');
SELECT count(*) FROM c LEFT JOIN p USING (k) WHERE p.k IS NULL;
DROP SCHEMA fault_probe CASCADE;

-- session: nfd-normalize
-- Two literals that differ only in Unicode normalization stay two values.
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS fault_probe CASCADE;
CREATE SCHEMA fault_probe;
SET search_path = fault_probe;
CREATE TABLE t (id int PRIMARY KEY, s text);
INSERT INTO t VALUES (1, 'café');
UPDATE t SET s = replace(s, 'é', 'é');
SELECT octet_length(s) FROM t;
DROP SCHEMA fault_probe CASCADE;

-- session: null-in-added-column
-- Setting a column that was added with a default to NULL must take effect, also in rows that are older than the column.
CREATE SCHEMA fault_added;
CREATE TABLE fault_added.t (id int PRIMARY KEY, a int);
INSERT INTO fault_added.t VALUES (1, 1), (2, 2), (3, 3);
ALTER TABLE fault_added.t ADD COLUMN c int DEFAULT 5;
UPDATE fault_added.t SET c = NULL WHERE id = 1;
BEGIN;
UPDATE fault_added.t SET c = NULL WHERE id = 2;
COMMIT;
BEGIN;
UPDATE fault_added.t SET a = 9, c = NULL WHERE id = 3;
COMMIT;
SELECT * FROM fault_added.t ORDER BY id;
DROP SCHEMA fault_added CASCADE;

-- session: overload-ambiguous
-- A call that fits two functions equally through their defaults fails with 42725.
CREATE SCHEMA f_overload;
CREATE FUNCTION f_overload.fee(amount int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION f_overload.fee(amount int, rate int DEFAULT 2) RETURNS int LANGUAGE sql AS 'SELECT 2';
SELECT f_overload.fee(100);
SET client_min_messages = warning;
DROP SCHEMA f_overload CASCADE;

-- session: quote-combining-check
-- A quote before a combining mark is allowed in a CHECK constant.
SET client_min_messages = warning;
DROP SCHEMA IF EXISTS fault_probe CASCADE;
CREATE SCHEMA fault_probe;
SET search_path = fault_probe;
CREATE TABLE t (id int PRIMARY KEY, s text CHECK (s <> U&'a''\0301b'));
INSERT INTO t VALUES (1, 'x');
SELECT count(*) FROM t;
DROP SCHEMA fault_probe CASCADE;

-- session: returning-order-over-shards
-- INSERT ... VALUES ... RETURNING gives its rows in the order of VALUES (no ORDER BY on purpose: bulk inserts of ORMs pair ids with objects by position).
CREATE SCHEMA fault_f9;
SET search_path = fault_f9;
CREATE TABLE item (id serial PRIMARY KEY, name text) PARTITION BY HASH (id);
CREATE TABLE item_0 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 0) /*K WITH (shard = 1) K*/;
CREATE TABLE item_1 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 1) /*K WITH (shard = 2) K*/;
INSERT INTO item (name) VALUES ('a'), ('b'), ('c'), ('d'), ('e'), ('f') RETURNING id, name;
SET client_min_messages = warning;
DROP SCHEMA fault_f9 CASCADE;

-- session: rows-from-composite
-- ROWS FROM spreads the columns of a function that returns a table.
CREATE SCHEMA f_rows;
CREATE FUNCTION f_rows.pair() RETURNS TABLE (id int, label text) LANGUAGE sql AS $$SELECT 7, 'seven'$$;
SELECT * FROM ROWS FROM (f_rows.pair(), generate_series(1, 1)) ORDER BY 1;
SET client_min_messages = warning;
DROP SCHEMA f_rows CASCADE;

-- session: to-date-bad-input
-- to_date and to_timestamp refuse short or impossible fields (22007, 22008), and FF3 rounds to milliseconds.
SET TimeZone = 'UTC';
SELECT to_date('20253', 'YYYYMMDD');
SELECT to_timestamp('2025-03-04 08:15:60', 'YYYY-MM-DD HH24:MI:SS');
SELECT to_timestamp('2025-03-04 08:15:30.98765', 'YYYY-MM-DD HH24:MI:SS.FF3');

-- session: tstzrange-literal-ignores-zone
-- Literals of ranges and composite types are read with the session's TimeZone and DateStyle.
CREATE SCHEMA f_zone;
SET TimeZone = 'Europe/Berlin';
CREATE TABLE f_zone.booking (id int PRIMARY KEY, during tstzrange);
INSERT INTO f_zone.booking VALUES (1, '[2025-07-01 09:00,2025-07-01 10:00)'::tstzrange);
INSERT INTO f_zone.booking VALUES (2, tstzrange('2025-07-01 09:00', '2025-07-01 10:00'));
SELECT * FROM f_zone.booking ORDER BY id;
SELECT id FROM f_zone.booking WHERE during && '[2025-07-01 09:15,2025-07-01 09:45)' ORDER BY id;
CREATE TYPE f_zone.stamp AS (at timestamptz);
SELECT '(2025-07-01 09:00)'::f_zone.stamp;
SET DateStyle = 'ISO, DMY';
SELECT '[01/02/2025,03/04/2025)'::daterange;
SET client_min_messages = warning;
DROP SCHEMA f_zone CASCADE;

-- session: upsert-changes-row-twice
-- An upsert that reaches, under its new key, a row that it has just changed fails with 21000.
CREATE SCHEMA fault_f6;
SET search_path = fault_f6;
CREATE TABLE slot (n int PRIMARY KEY);
INSERT INTO slot VALUES (1);
INSERT INTO slot VALUES (1), (20) ON CONFLICT (n) DO UPDATE SET n = 20;
SELECT * FROM slot ORDER BY n;
SET client_min_messages = warning;
DROP SCHEMA fault_f6 CASCADE;

-- session: upsert-excluded-generated-null
-- With a trigger on the table, EXCLUDED still has the values of generated columns, and such a column can be the arbiter.
CREATE SCHEMA fault_f5;
SET search_path = fault_f5;
CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN new; END $$;
CREATE TABLE doc (id int PRIMARY KEY, body text, hash text GENERATED ALWAYS AS (md5(body)) STORED);
CREATE TRIGGER t AFTER UPDATE ON doc FOR EACH ROW EXECUTE FUNCTION same();
INSERT INTO doc VALUES (1, 'old');
INSERT INTO doc VALUES (1, 'new') ON CONFLICT (id) DO UPDATE SET body = excluded.body WHERE doc.hash <> excluded.hash;
SELECT id, body FROM doc ORDER BY id;
CREATE TABLE tag (name text, low text GENERATED ALWAYS AS (lower(name)) STORED UNIQUE, n int DEFAULT 1);
CREATE TRIGGER t BEFORE UPDATE ON tag FOR EACH ROW EXECUTE FUNCTION same();
INSERT INTO tag VALUES ('Red');
INSERT INTO tag VALUES ('RED') ON CONFLICT (low) DO UPDATE SET n = tag.n + 1;
SELECT * FROM tag ORDER BY low;
SET client_min_messages = warning;
DROP SCHEMA fault_f5 CASCADE;

-- session: view-needs-primary-key
-- A primary key that a view's GROUP BY relies on cannot be dropped (2BP01), so the view goes on working.
CREATE SCHEMA f_view;
CREATE TABLE f_view.author (id int PRIMARY KEY, name text);
INSERT INTO f_view.author VALUES (1, 'Ann');
CREATE VIEW f_view.counts AS SELECT id, name, count(*) FROM f_view.author GROUP BY id;
ALTER TABLE f_view.author DROP CONSTRAINT author_pkey;
SELECT * FROM f_view.counts ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA f_view CASCADE;

-- session: volatile-evaluated-again
-- A volatile value of a WITH query or subquery is computed once for each row, however often it is named: all counts are 0.
CREATE SCHEMA f_once;
CREATE TABLE f_once.cart (id int PRIMARY KEY);
INSERT INTO f_once.cart SELECT generate_series(1, 50);
CREATE TABLE f_once.receipt (token uuid, link text);
CREATE TABLE f_once.invoice (number bigint, label text);
CREATE SEQUENCE f_once.numbers;
INSERT INTO f_once.receipt SELECT token, '/r/' || token FROM (SELECT gen_random_uuid() AS token FROM f_once.cart) fresh;
SELECT count(*) AS broken_links FROM f_once.receipt WHERE link <> '/r/' || token;
WITH fresh AS MATERIALIZED (SELECT nextval('f_once.numbers') AS n FROM f_once.cart)
  INSERT INTO f_once.invoice SELECT n, 'INV-' || n FROM fresh;
SELECT count(*) AS wrong_labels FROM f_once.invoice WHERE label <> 'INV-' || number;
WITH draw AS (SELECT random() AS r FROM f_once.cart) SELECT count(*) AS unequal FROM draw WHERE r <> r;
SET client_min_messages = warning;
DROP SCHEMA f_once CASCADE;
