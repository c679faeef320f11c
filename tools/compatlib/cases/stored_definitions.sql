-- Checks and indexes keep the types of their constants when a column gets another type.
CREATE TABLE sample (id int PRIMARY KEY, dose float8 CHECK (dose > '1e-30'), taken timestamp CHECK (taken > '2020-01-01 10:00'), net cidr);
CREATE INDEX ON sample (host(net));
ALTER TABLE sample ALTER dose TYPE bigint, ALTER taken TYPE date;
INSERT INTO sample VALUES (1, 1, '2020-01-01');
INSERT INTO sample VALUES (2, 0, '2020-01-02');
INSERT INTO sample VALUES (3, 1, '2020-01-02', '10.0.0.0/8');
ALTER TABLE sample ALTER net TYPE text;
ALTER TABLE sample ALTER dose TYPE text;
-- Constants of times with offsets, and of arrays of domains.
CREATE DOMAIN lucky AS bigint CHECK (VALUE <> 13);
CREATE TABLE shift (id int PRIMARY KEY, begins timetz, known timetz GENERATED ALWAYS AS (coalesce(begins, '00:00-09:30')) STORED, draws lucky[] CHECK (draws <> '{7}'));
CREATE INDEX ON shift (id) WHERE begins < '00:29:59+02';
INSERT INTO shift (id, draws) VALUES (1, '{1,NULL}') RETURNING *;
INSERT INTO shift (id, draws) VALUES (2, '{7}');
INSERT INTO shift (id, draws) VALUES (3, '{1,13}');
-- A composite value with a NULL field is not NULL.
CREATE TYPE seat AS (line int, place int);
CREATE TABLE ticket (held seat);
INSERT INTO ticket VALUES ('(1,)'), ('(1,)'), ('(,)');
CREATE UNIQUE INDEX ON ticket (held);
ALTER TABLE ticket ADD UNIQUE (held);
ALTER TABLE ticket ALTER held SET NOT NULL;
-- Casts name the type that they meant, whatever the search path, and follow its names.
CREATE SCHEMA shop;
CREATE SCHEMA depot;
CREATE TYPE depot.stage AS ENUM ('packed');
CREATE TYPE shop.stage AS ENUM ('new', 'paid');
SET search_path = shop;
CREATE TABLE public.basket (id int PRIMARY KEY, first stage DEFAULT 'new'::stage CHECK (first <> 'paid'::stage), next stage[] DEFAULT ARRAY['paid'::stage]);
SET search_path = depot;
INSERT INTO public.basket (id) VALUES (1) RETURNING *;
RESET search_path;
ALTER TYPE shop.stage RENAME TO step;
ALTER SCHEMA shop RENAME TO store;
INSERT INTO basket (id) VALUES (2) RETURNING *;
ALTER TABLE basket RENAME first TO initial;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'basket'::regclass AND adnum = 2;
DROP TABLE basket;
DROP SCHEMA store, depot CASCADE;
CREATE EXTENSION IF NOT EXISTS hstore;
SELECT to_jsonb(r), to_json(r)::text FROM (SELECT 'b=>1,a=>NULL'::hstore AS tags) r;
DROP EXTENSION hstore;
CREATE TABLE tally (id int PRIMARY KEY, n bigint CHECK (n <> '0'));
ALTER TABLE tally ALTER n TYPE text;
SELECT true::name, false::text;
DROP TABLE sample, shift, ticket, tally;
DROP TYPE seat, lucky;
