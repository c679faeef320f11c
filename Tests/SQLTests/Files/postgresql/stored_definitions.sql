-- Checks and indexes keep the types of their constants when a column gets another type.
CREATE TABLE sample (id int PRIMARY KEY, dose float8 CHECK (dose > '1e-30'), taken timestamp CHECK (taken > '2020-01-01 10:00'), net cidr);
--> CREATE TABLE
CREATE INDEX ON sample (host(net));
--> CREATE INDEX
ALTER TABLE sample ALTER dose TYPE bigint, ALTER taken TYPE date;
--> ALTER TABLE
INSERT INTO sample VALUES (1, 1, '2020-01-01');
--> ERROR 23514: new row for relation "sample" violates check constraint "sample_taken_check"
INSERT INTO sample VALUES (2, 0, '2020-01-02');
--> ERROR 23514: new row for relation "sample" violates check constraint "sample_dose_check"
INSERT INTO sample VALUES (3, 1, '2020-01-02', '10.0.0.0/8');
--> INSERT 0 1
ALTER TABLE sample ALTER net TYPE text;
--> ALTER TABLE
ALTER TABLE sample ALTER dose TYPE text;
--> ALTER TABLE
-- Constants of times with offsets, and of arrays of domains.
CREATE DOMAIN lucky AS bigint CHECK (VALUE <> 13);
--> CREATE DOMAIN
CREATE TABLE shift (id int PRIMARY KEY, begins timetz, known timetz GENERATED ALWAYS AS (coalesce(begins, '00:00-09:30')) STORED, draws lucky[] CHECK (draws <> '{7}'));
--> CREATE TABLE
CREATE INDEX ON shift (id) WHERE begins < '00:29:59+02';
--> CREATE INDEX
INSERT INTO shift (id, draws) VALUES (1, '{1,NULL}') RETURNING *;
--> [id int4 | begins timetz | known timetz | draws user-defined]
--> 1 | NULL | 00:00:00-09:30 | {1,NULL}
--> INSERT 0 1
INSERT INTO shift (id, draws) VALUES (2, '{7}');
--> ERROR 23514: new row for relation "shift" violates check constraint "shift_draws_check"
INSERT INTO shift (id, draws) VALUES (3, '{1,13}');
--> ERROR 23514: value for domain lucky violates check constraint "lucky_check"
-- A composite value with a NULL field is not NULL.
CREATE TYPE seat AS (line int, place int);
--> CREATE TYPE
CREATE TABLE ticket (held seat);
--> CREATE TABLE
INSERT INTO ticket VALUES ('(1,)'), ('(1,)'), ('(,)');
--> INSERT 0 3
CREATE UNIQUE INDEX ON ticket (held);
--> ERROR 23505: could not create unique index "ticket_held_idx"
ALTER TABLE ticket ADD UNIQUE (held);
--> ERROR 23505: could not create unique index "ticket_held_key"
ALTER TABLE ticket ALTER held SET NOT NULL;
--> ALTER TABLE
-- Casts name the type that they meant, whatever the search path, and follow its names.
CREATE SCHEMA shop;
--> CREATE SCHEMA
CREATE SCHEMA depot;
--> CREATE SCHEMA
CREATE TYPE depot.stage AS ENUM ('packed');
--> CREATE TYPE
CREATE TYPE shop.stage AS ENUM ('new', 'paid');
--> CREATE TYPE
SET search_path = shop;
--> SET
CREATE TABLE public.basket (id int PRIMARY KEY, first stage DEFAULT 'new'::stage CHECK (first <> 'paid'::stage), next stage[] DEFAULT ARRAY['paid'::stage]);
--> CREATE TABLE
CREATE TYPE public.size AS ENUM ('small');
--> CREATE TYPE
SET search_path = shop, public;
--> SET
CREATE VIEW public.stages AS SELECT CAST('paid' AS stage)::text AS stage, cast('{small}' as  size[])::text AS size;
--> CREATE VIEW
SET search_path = depot;
--> SET
SELECT * FROM public.stages;
--> [stage text | size text]
--> paid | {small}
INSERT INTO public.basket (id) VALUES (1) RETURNING *;
--> [id int4 | first user-defined | next user-defined]
--> 1 | new | {paid}
--> INSERT 0 1
RESET search_path;
--> RESET
ALTER TYPE shop.stage RENAME TO step;
--> ALTER TYPE
ALTER SCHEMA shop RENAME TO store;
--> ALTER SCHEMA
ALTER TYPE size RENAME TO volume;
--> ALTER TYPE
SELECT * FROM stages;
--> [stage text | size text]
--> paid | {small}
DROP VIEW stages;
--> DROP VIEW
DROP TYPE volume;
--> DROP TYPE
INSERT INTO basket (id) VALUES (2) RETURNING *;
--> [id int4 | first user-defined | next user-defined]
--> 2 | new | {paid}
--> INSERT 0 1
ALTER TABLE basket RENAME first TO initial;
--> ALTER TABLE
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'basket'::regclass AND adnum = 2;
--> [pg_get_expr text]
--> 'new'::store.step
SELECT format_type(atttypid, NULL) FROM pg_attribute WHERE attrelid = 'basket'::regclass AND attnum = 2;
--> [format_type text]
--> store.step
DROP TABLE basket;
--> DROP TABLE
DROP SCHEMA store, depot CASCADE;
--> DROP SCHEMA
CREATE EXTENSION IF NOT EXISTS hstore;
--> CREATE EXTENSION
SELECT to_jsonb(r), to_json(r)::text FROM (SELECT 'b=>1,a=>NULL'::hstore AS tags) r;
--> [to_jsonb jsonb | to_json text]
--> {"tags": {"a": null, "b": "1"}} | {"tags":{"a": null, "b": "1"}}
DROP EXTENSION hstore;
--> DROP EXTENSION
CREATE TABLE tally (id int PRIMARY KEY, n bigint CHECK (n <> '0'));
--> CREATE TABLE
ALTER TABLE tally ALTER n TYPE text;
--> ERROR 42883: operator does not exist: text <> bigint
SELECT true::name, false::text;
--> [name name | text text]
--> t | false
DROP TABLE sample, shift, ticket, tally;
--> DROP TABLE
DROP TYPE seat, lucky;
--> DROP TYPE
-- Labels follow their renames, also if two change places.
CREATE TYPE phase AS ENUM ('open', 'it''s done');
--> CREATE TYPE
CREATE DOMAIN running AS phase CHECK (VALUE <> 'it''s done');
--> CREATE DOMAIN
CREATE TABLE chore (id int PRIMARY KEY, now phase DEFAULT 'open' CHECK (now <> 'it''s done'), past phase[] DEFAULT '{open,NULL}', note text DEFAULT 'open');
--> CREATE TABLE
CREATE VIEW backlog AS SELECT id, now = 'open' AS is_open, past @> '{open}' AS was_open, note = 'open' AS noted FROM chore;
--> CREATE VIEW
CREATE UNIQUE INDEX chore_open ON chore (id) WHERE now = 'open';
--> CREATE INDEX
SET search_path = pg_catalog;
--> SET
INSERT INTO public.chore (id) VALUES (1);
--> INSERT 0 1
SELECT * FROM public.backlog;
--> [id int4 | is_open bool | was_open bool | noted bool]
--> 1 | t | t | t
RESET search_path;
--> RESET
ALTER TYPE phase RENAME VALUE 'open' TO 'to do';
--> ALTER TYPE
ALTER TYPE phase RENAME VALUE 'it''s done' TO 'open';
--> ALTER TYPE
ALTER TABLE chore RENAME now TO present;
--> ALTER TABLE
INSERT INTO chore (id) VALUES (2) ON CONFLICT (id) WHERE present = 'to do' DO NOTHING RETURNING *;
--> [id int4 | present user-defined | past user-defined | note text]
--> 2 | to do | {"to do",NULL} | open
--> INSERT 0 1
INSERT INTO chore (id, present) VALUES (3, 'open');
--> ERROR 23514: new row for relation "chore" violates check constraint "chore_now_check"
SELECT * FROM backlog;
--> [id int4 | is_open bool | was_open bool | noted bool]
--> 1 | t | t | t
--> 2 | t | t | t
SELECT 'to do'::running::text;
--> [text text]
--> to do
SELECT 'open'::running::text;
--> ERROR 23514: value for domain running violates check constraint "running_check"
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'chore'::regclass AND contype = 'c';
--> [pg_get_constraintdef text]
--> CHECK ((present <> 'open'::phase))
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'chore'::regclass;
--> [pg_get_expr text]
--> 'open'::text
--> 'to do'::phase
--> '{"to do",NULL}'::phase[]
SELECT pg_get_expr(indpred, indrelid) FROM pg_index WHERE indexrelid = 'chore_open'::regclass;
--> [pg_get_expr text]
--> (present = 'to do'::phase)
DROP TABLE chore CASCADE;
--> DROP TABLE
DROP TYPE running, phase;
--> DROP TYPE
-- Views go on reading the tables and columns that they were defined on, also materialized ones.
CREATE TABLE rate (id int PRIMARY KEY, net int, gross int);
--> CREATE TABLE
CREATE TABLE rebate (id int PRIMARY KEY, percent int, spare int);
--> CREATE TABLE
INSERT INTO rate VALUES (1, 100, 119);
--> INSERT 0 1
INSERT INTO rebate VALUES (1, 5);
--> INSERT 0 1
CREATE MATERIALIZED VIEW nets AS SELECT net FROM rate;
--> SELECT 1
CREATE MATERIALIZED VIEW rates AS SELECT * FROM rate;
--> SELECT 1
CREATE VIEW offers AS SELECT id, net, percent FROM rate NATURAL JOIN rebate;
--> CREATE VIEW
CREATE VIEW round_offers AS SELECT id FROM offers WHERE EXISTS (SELECT 1 FROM rebate WHERE net = 100);
--> CREATE VIEW
ALTER TABLE rebate ADD net int DEFAULT 7;
--> ALTER TABLE
ALTER TABLE rebate DROP spare;
--> ALTER TABLE
ALTER TABLE rate RENAME net TO plain;
--> ALTER TABLE
ALTER TABLE rate RENAME gross TO net;
--> ALTER TABLE
BEGIN;
--> BEGIN
ALTER TABLE rate ADD note text;
--> ALTER TABLE
ALTER TABLE rate RENAME TO former_rate;
--> ALTER TABLE
CREATE TABLE rate (net int);
--> CREATE TABLE
COMMIT;
--> COMMIT
UPDATE former_rate SET net = 120;
--> UPDATE 1
REFRESH MATERIALIZED VIEW nets;
--> REFRESH MATERIALIZED VIEW
REFRESH MATERIALIZED VIEW rates;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM nets, rates, offers, round_offers;
--> [net int4 | id int4 | net int4 | gross int4 | id int4 | net int4 | percent int4 | id int4]
--> 100 | 1 | 100 | 120 | 1 | 100 | 5 | 1
ALTER TABLE former_rate DROP net;
--> ERROR 2BP01: cannot drop column net of table former_rate because other objects depend on it
ALTER TABLE former_rate DROP net CASCADE;
--> ALTER TABLE
SELECT * FROM rates;
--> ERROR 42P01: relation "rates" does not exist
DROP TABLE rate, former_rate, rebate CASCADE;
--> DROP TABLE
-- A column's rename leaves fields and types of the same name alone, and survives that of its table.
CREATE TYPE span AS (day int, zone int);
--> CREATE TYPE
CREATE TABLE leave (id int PRIMARY KEY, taken span, day int CHECK (leave.day > 0), zone interval, CHECK ((taken).day > day), CHECK (zone < interval '5' day OR '2020-01-01 00:00+00'::timestamptz IS NULL));
--> CREATE TABLE
ALTER TABLE leave RENAME TO absence;
--> ALTER TABLE
ALTER TABLE absence RENAME day TO first;
--> ALTER TABLE
ALTER TABLE absence RENAME zone TO length;
--> ALTER TABLE
INSERT INTO absence VALUES (1, '(5,0)', 1, '4 days');
--> INSERT 0 1
INSERT INTO absence VALUES (2, '(0,5)', 1, '4 days');
--> ERROR 23514: new row for relation "absence" violates check constraint "leave_check"
INSERT INTO absence VALUES (3, '(5,0)', 1, '6 days');
--> ERROR 23514: new row for relation "absence" violates check constraint "leave_zone_check"
ALTER TYPE span RENAME ATTRIBUTE zone TO area;
--> ALTER TYPE
DROP TABLE absence;
--> DROP TABLE
DROP TYPE span;
--> DROP TYPE
-- A key that is declared twice is one constraint.
CREATE TABLE badge (id int PRIMARY KEY, codes uuid[] DEFAULT ARRAY['00000000-0000-0000-0000-000000000001', '00000000-0000-0000-0000-000000000002']::uuid[], CONSTRAINT one_badge UNIQUE (id));
--> CREATE TABLE
SELECT conname, contype FROM pg_constraint WHERE conrelid = 'badge'::regclass;
--> [conname name | contype "char"]
--> one_badge | p
INSERT INTO badge VALUES (1) RETURNING codes::name;
--> [codes name]
--> {00000000-0000-0000-0000-000000000001,00000000-0000-0000-0000-0
--> INSERT 0 1
DROP TABLE badge;
--> DROP TABLE
-- An index whose expression fails for a row is not created, and the table goes on taking writes.
CREATE TABLE reading (id int PRIMARY KEY, data jsonb, level numeric DEFAULT 1000, host inet);
--> CREATE TABLE
INSERT INTO reading VALUES (1, '{"n": "many"}', 1, '::1');
--> INSERT 0 1
CREATE INDEX ON reading (((data ->> 'n')::int));
--> ERROR 22P02: invalid input syntax for type integer: "many"
CREATE INDEX ON reading (id) WHERE (data ->> 'n')::int > 0;
--> ERROR 22P02: invalid input syntax for type integer: "many"
CREATE INDEX ON reading (((data ->> 'n')::int)) WHERE id > 1;
--> CREATE INDEX
INSERT INTO reading VALUES (2, '{"n": 2}', 2);
--> INSERT 0 1
-- A check stays NOT VALID until it is validated, so that a dump adds it after the rows.
ALTER TABLE reading ADD CONSTRAINT high CHECK (level > 1) NOT VALID;
--> ALTER TABLE
ALTER TABLE reading RENAME CONSTRAINT high TO raised;
--> ALTER TABLE
ALTER TABLE reading VALIDATE CONSTRAINT raised;
--> ERROR 23514: check constraint "raised" of relation "reading" is violated by some row
SELECT convalidated, pg_get_constraintdef(oid) LIKE '% NOT VALID' FROM pg_constraint WHERE conrelid = 'reading'::regclass AND contype = 'c';
--> [convalidated bool | ?column? bool]
--> f | t
SELECT reloptions FROM pg_class WHERE relname = 'reading';
--> [reloptions text[]]
--> NULL
DELETE FROM reading WHERE id = 1;
--> DELETE 1
ALTER TABLE reading VALIDATE CONSTRAINT raised;
--> ALTER TABLE
SELECT convalidated, pg_get_constraintdef(oid) LIKE '% NOT VALID' FROM pg_constraint WHERE conrelid = 'reading'::regclass AND contype = 'c';
--> [convalidated bool | ?column? bool]
--> t | f
ALTER TABLE reading ALTER level TYPE numeric(2);
--> ALTER TABLE
INSERT INTO reading (id) VALUES (3);
--> ERROR 22003: numeric field overflow
DROP TABLE reading;
--> DROP TABLE
-- A view that writes schema.table.column follows its table and its schema.
CREATE SCHEMA depot;
--> CREATE SCHEMA
CREATE TABLE depot.shelf (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO depot.shelf VALUES (1);
--> INSERT 0 1
CREATE VIEW shelves AS SELECT depot.shelf.id FROM depot.shelf;
--> CREATE VIEW
ALTER TABLE depot.shelf RENAME TO rack;
--> ALTER TABLE
ALTER SCHEMA depot RENAME TO store;
--> ALTER SCHEMA
SELECT * FROM shelves;
--> [id int4]
--> 1
DROP SCHEMA store CASCADE;
--> DROP SCHEMA
-- Indexes keep the casts of operators that have no form for two widths. ON CONFLICT finds a converted constant.
CREATE TABLE dial (id int PRIMARY KEY, step smallint, level numeric);
--> CREATE TABLE
CREATE INDEX dial_step ON dial ((step % 7));
--> CREATE INDEX
CREATE UNIQUE INDEX dial_level ON dial (id, (level + '-Infinity'));
--> CREATE INDEX
SELECT pg_get_indexdef('dial_step'::regclass, 1, false);
--> [pg_get_indexdef text]
--> (((step)::integer % 7))
ALTER TABLE dial ALTER step TYPE real, ALTER level TYPE double precision;
--> ALTER TABLE
INSERT INTO dial VALUES (1, 8.4, 1) ON CONFLICT (id, (level + '-Infinity')) DO NOTHING;
--> INSERT 0 1
