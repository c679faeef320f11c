-- Tables from queries and from other tables; temporary ones.
CREATE TABLE source (id int PRIMARY KEY, name varchar(10) NOT NULL DEFAULT 'none', price numeric(8,2) CHECK (price > 0), seen date);
--> CREATE TABLE
CREATE INDEX ON source (name);
--> CREATE INDEX
COMMENT ON COLUMN source.name IS 'as printed';
--> COMMENT
INSERT INTO source VALUES (1, 'one', 1.5, '2020-01-01'), (2, 'two', 2, NULL), (3, 'three', 3.25, '2021-02-03');
--> INSERT 0 3
CREATE TABLE copied AS SELECT id, upper(name) AS name, price * 2 AS twice, 'x' AS letter FROM source;
--> SELECT 3
SELECT * FROM copied ORDER BY id;
--> [id int4 | name text | twice numeric | letter text]
--> 1 | ONE | 3.00 | x
--> 2 | TWO | 4.00 | x
--> 3 | THREE | 6.50 | x
SELECT attname, format_type(atttypid, atttypmod), attnotnull FROM pg_attribute WHERE attrelid = 'copied'::regclass AND attnum > 0 ORDER BY attnum;
--> [attname name | format_type text | attnotnull bool]
--> id | integer | f
--> name | text | f
--> twice | numeric | f
--> letter | text | f
CREATE TABLE copied AS SELECT 1 AS a;
--> ERROR 42P07: relation "copied" already exists
CREATE TABLE IF NOT EXISTS copied AS SELECT 1 AS a;
--> CREATE TABLE AS
CREATE TABLE named (a, b) AS SELECT id, name FROM source WHERE id < 3;
--> SELECT 2
SELECT a, b FROM named ORDER BY a;
--> [a int4 | b varchar(10)]
--> 1 | one
--> 2 | two
CREATE TABLE empty AS SELECT * FROM source WITH NO DATA;
--> CREATE TABLE AS
SELECT count(*) FROM empty;
--> [count int8]
--> 0
CREATE TABLE wrong (a, b) AS SELECT 1 AS c;
--> ERROR 42601: too many column names were specified
CREATE TABLE failing AS SELECT 1 / (id - 2) AS a FROM source;
--> ERROR 22012: division by zero
SELECT id, name INTO taken FROM source WHERE id > 1;
--> SELECT 2
SELECT * FROM taken ORDER BY id;
--> [id int4 | name varchar(10)]
--> 2 | two
--> 3 | three
PREPARE some AS SELECT id FROM source WHERE id > $1;
--> ERROR 42601: syntax error at or near "some"
CREATE TABLE prepared AS EXECUTE some(1);
--> ERROR 42601: syntax error at or near "some"
SELECT * FROM prepared ORDER BY id;
--> ERROR 42P01: relation "prepared" does not exist
CREATE TABLE alike (LIKE source);
--> CREATE TABLE
INSERT INTO alike (id, name) VALUES (1, 'a'), (1, 'b');
--> INSERT 0 2
INSERT INTO alike (id) VALUES (1);
--> ERROR 23502: null value in column "name" of relation "alike" violates not-null constraint
CREATE TABLE whole (first int, LIKE source INCLUDING ALL, last int);
--> CREATE TABLE
SELECT attname, attnotnull, col_description(attrelid, attnum) FROM pg_attribute WHERE attrelid = 'whole'::regclass AND attnum > 0 ORDER BY attnum;
--> [attname name | attnotnull bool | col_description text]
--> first | f | NULL
--> id | t | NULL
--> name | t | as printed
--> price | f | NULL
--> seen | f | NULL
--> last | f | NULL
SELECT indexname FROM pg_indexes WHERE tablename = 'whole' ORDER BY 1;
--> [indexname name]
--> whole_name_idx
--> whole_pkey
INSERT INTO whole (id, price) VALUES (1, 1) RETURNING *;
--> [first int4 | id int4 | name varchar(10) | price numeric(8,2) | seen date | last int4]
--> NULL | 1 | none | 1.00 | NULL | NULL
--> INSERT 0 1
INSERT INTO whole (id, price) VALUES (1, 1);
--> ERROR 23505: duplicate key value violates unique constraint "whole_pkey"
INSERT INTO whole (id, price) VALUES (2, -1);
--> ERROR 23514: new row for relation "whole" violates check constraint "source_price_check"
CREATE UNLOGGED TABLE unlogged (a int);
--> CREATE TABLE
INSERT INTO unlogged VALUES (1);
--> INSERT 0 1
DROP TABLE copied, named, empty, taken, prepared, alike, whole, unlogged;
--> ERROR 42P01: table "prepared" does not exist
CREATE TEMPORARY TABLE source (note text);
--> CREATE TABLE
INSERT INTO source VALUES ('temporary');
--> INSERT 0 1
SELECT * FROM source;
--> [note text]
--> temporary
SELECT count(*) FROM public.source;
--> [count int8]
--> 3
SELECT * FROM pg_temp.source;
--> [note text]
--> temporary
SELECT relpersistence FROM pg_class WHERE oid = 'source'::regclass;
--> [relpersistence "char"]
--> t
CREATE TEMP VIEW short AS SELECT left(note, 4) AS note FROM source;
--> CREATE VIEW
SELECT * FROM short;
--> [note text]
--> temp
CREATE TEMP SEQUENCE counter;
--> CREATE SEQUENCE
SELECT nextval('counter');
--> [nextval int8]
--> 1
DROP TABLE source CASCADE;
--> DROP TABLE
SELECT count(*) FROM source;
--> [count int8]
--> 3
CREATE TEMP TABLE kept (a int) ON COMMIT DELETE ROWS;
--> CREATE TABLE
INSERT INTO kept VALUES (1);
--> INSERT 0 1
SELECT count(*) FROM kept;
--> [count int8]
--> 0
CREATE TABLE lasting (a int) ON COMMIT DELETE ROWS;
--> ERROR 42P16: ON COMMIT can only be used on temporary tables
BEGIN;
--> BEGIN
CREATE TEMP TABLE brief ON COMMIT DROP AS SELECT 1 AS a;
--> SELECT 1
SELECT * FROM brief;
--> [a int4]
--> 1
COMMIT;
--> COMMIT
SELECT * FROM brief;
--> ERROR 42P01: relation "brief" does not exist
DROP TABLE kept;
--> DROP TABLE
DROP TABLE public.source;
--> DROP TABLE
CREATE TABLE source (id int PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO source VALUES (1, 'one'), (2, 'two');
--> INSERT 0 2
CREATE MATERIALIZED VIEW kept_rows AS SELECT id, upper(name) AS name FROM source WITH DATA;
--> SELECT 2
INSERT INTO source VALUES (3, 'three');
--> INSERT 0 1
SELECT * FROM kept_rows ORDER BY id;
--> [id int4 | name text]
--> 1 | ONE
--> 2 | TWO
REFRESH MATERIALIZED VIEW kept_rows;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM kept_rows ORDER BY id;
--> [id int4 | name text]
--> 1 | ONE
--> 2 | TWO
--> 3 | THREE
CREATE UNIQUE INDEX ON kept_rows (id);
--> CREATE INDEX
REFRESH MATERIALIZED VIEW CONCURRENTLY kept_rows;
--> REFRESH MATERIALIZED VIEW
INSERT INTO kept_rows VALUES (4, 'FOUR');
--> ERROR 42809: cannot change materialized view "kept_rows"
DROP TABLE kept_rows;
--> ERROR 42809: "kept_rows" is not a table
DROP TABLE source;
--> ERROR 2BP01: cannot drop table source because other objects depend on it
SELECT relkind, relispopulated FROM pg_class WHERE relname = 'kept_rows';
--> [relkind "char" | relispopulated bool]
--> m | t
SELECT matviewname, hasindexes, ispopulated FROM pg_matviews;
--> [matviewname name | hasindexes bool | ispopulated bool]
--> kept_rows | t | t
REFRESH MATERIALIZED VIEW source;
--> ERROR 0A000: "source" is not a materialized view
DROP MATERIALIZED VIEW kept_rows;
--> DROP MATERIALIZED VIEW
DROP TABLE source;
--> DROP TABLE
