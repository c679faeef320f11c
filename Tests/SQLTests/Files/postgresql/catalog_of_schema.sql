-- The standard's views, read by the name of a schema.
CREATE SCHEMA north;
--> CREATE SCHEMA
CREATE SCHEMA "North";
--> CREATE SCHEMA
CREATE TABLE north.a (x serial, y text);
--> CREATE TABLE
CREATE VIEW north.v AS SELECT y FROM north.a;
--> CREATE VIEW
CREATE TABLE "North".a (z int);
--> CREATE TABLE
SELECT table_name::text, column_name::text FROM information_schema.columns WHERE table_schema = 'north' AND length(table_name) = 1;
--> [table_name text | column_name text]
--> a | x
--> a | y
--> v | y
SELECT table_schema::text, table_name::text FROM information_schema.tables
  WHERE table_schema IN ('north', 'North') AND length(table_name) = 1;
--> [table_schema text | table_name text]
--> North | a
--> north | a
--> north | v
SELECT column_name::text FROM information_schema.columns WHERE table_schema = 'North' AND table_name = 'a';
--> [column_name text]
--> z
SELECT count(*) > 100 FROM information_schema.columns WHERE table_schema = 'pg_catalog';
--> [?column? bool]
--> t
-- A sequence goes with its present owner.
ALTER SEQUENCE north.a_x_seq OWNED BY NONE;
--> ALTER SEQUENCE
SELECT pg_get_serial_sequence('north.a', 'x');
--> [pg_get_serial_sequence text]
--> NULL
CREATE TABLE north.b (w int);
--> CREATE TABLE
ALTER SEQUENCE north.a_x_seq OWNED BY north.b.w;
--> ALTER SEQUENCE
DROP TABLE north.a CASCADE;
--> DROP TABLE
SELECT pg_get_serial_sequence('north.b', 'w');
--> [pg_get_serial_sequence text]
--> north.a_x_seq
DROP TABLE north.b;
--> DROP TABLE
SELECT to_regclass('north.a_x_seq') IS NULL;
--> [?column? bool]
--> t
-- The standard has no materialized views, and its own word for temporary tables.
CREATE MATERIALIZED VIEW north.m AS SELECT 1 AS one;
--> SELECT 1
SELECT count(*) FROM information_schema.columns WHERE table_name = 'm';
--> [count int8]
--> 0
CREATE TEMPORARY TABLE scratch (id int);
--> CREATE TABLE
SELECT table_type::text FROM information_schema.tables WHERE table_name = 'scratch';
--> [table_type text]
--> LOCAL TEMPORARY
