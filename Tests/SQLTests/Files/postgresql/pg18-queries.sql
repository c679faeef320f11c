-- Small additions of PostgreSQL 16 to 18.
CREATE TABLE item (id int PRIMARY KEY, kind text, price numeric);
--> CREATE TABLE
INSERT INTO item VALUES (1, 'bolt', 1_000), (0x1F, 'bolt', 1_0.2_5), (0o17, 'nut', 0b101);
--> INSERT 0 3
SELECT * FROM item WHERE id = 0x1f;
--> [id int4 | kind text | price numeric]
--> 31 | bolt | 10.25
SELECT * FROM item WHERE id = 1_5;
--> [id int4 | kind text | price numeric]
--> 15 | nut | 5
SELECT * FROM item WHERE id = 0b1;
--> [id int4 | kind text | price numeric]
--> 1 | bolt | 1000
SELECT 0x7FFFFFFF, 0x80000000, -0x80000000, 0xFFFFFFFFFFFFFFFFF, 1_000_000_000_000, 1_0e1_0;
--> [?column? int4 | ?column? int8 | ?column? int4 | ?column? numeric | ?column? int8 | ?column? numeric]
--> 2147483647 | 2147483648 | -2147483648 | 295147905179352825855 | 1000000000000 | 100000000000
SELECT count(*) FROM (SELECT id FROM item), (SELECT 1 AS one), (VALUES (1), (2));
--> [count int8]
--> 6
CREATE VIEW unnamed AS SELECT id, one FROM (SELECT id FROM item), (SELECT 1 AS one);
--> CREATE VIEW
SELECT * FROM unnamed;
--> [id int4 | one int4]
--> 1 | 1
--> 15 | 1
--> 31 | 1
SELECT kind, any_value(kind), any_value(NULL::int) FROM item GROUP BY kind;
--> [kind text | any_value text | any_value int4]
--> bolt | bolt | NULL
--> nut | nut | NULL
SELECT uuid_extract_version(uuidv7()), uuid_extract_version(uuidv4()), uuid_extract_timestamp(uuidv4());
--> [uuid_extract_version int2 | uuid_extract_version int2 | uuid_extract_timestamp timestamptz]
--> 7 | 4 | NULL
SELECT uuid_extract_timestamp('019535d9-3df7-79fb-b466-fa907fa17f9e') AT TIME ZONE 'UTC';
--> [timezone timestamp]
--> 2025-02-24 02:46:24.503
SELECT uuid_extract_timestamp(uuidv7(interval '-1 day')) < now() - interval '23 hours';
--> [?column? bool]
--> t
SELECT bool_and(before < id) FROM (SELECT id, lag(id) OVER (ORDER BY n) AS before
  FROM (SELECT n, uuidv7() AS id FROM generate_series(1, 500) n) made) pairs;
--> [bool_and bool]
--> t
SELECT pg_input_is_valid('12', 'int'), pg_input_is_valid('x', 'int'), pg_input_is_valid('abcd', 'varchar(3)'),
  pg_input_is_valid('2023-02-30', 'date'), pg_input_is_valid(NULL, 'int'), pg_input_is_valid('{1,x}', 'int[]');
--> [pg_input_is_valid bool | pg_input_is_valid bool | pg_input_is_valid bool | pg_input_is_valid bool | pg_input_is_valid bool | pg_input_is_valid bool]
--> t | f | f | f | NULL | f
SELECT id, pg_input_is_valid(price::text, 'int') FROM item;
--> [id int4 | pg_input_is_valid bool]
--> 1 | t
--> 15 | t
--> 31 | f
SELECT random(3, 3), random(1, 9) BETWEEN 1 AND 9, random_normal(5, 0);
--> [random int4 | ?column? bool | random_normal float8]
--> 3 | t | 5
SELECT random(2, 1);
--> ERROR 22023: lower bound must be less than or equal to upper bound
SELECT array_reverse(ARRAY[1, 2, 3]), array_reverse('{{1,2},{3,4}}'::int[]), cardinality(array_sample(ARRAY[1, 2, 3], 2)),
  array_shuffle(ARRAY['a']);
--> [array_reverse int4[] | array_reverse int4[] | cardinality int4 | array_shuffle text[]]
--> {3,2,1} | {{3,4},{1,2}} | 2 | {a}
SELECT to_bin(5), to_bin(-1), to_oct(64::int8), crc32('abc'), crc32c('abc'), reverse('\x0102'::bytea);
--> [to_bin text | to_bin text | to_oct text | crc32 int8 | crc32c int8 | reverse bytea]
--> 101 | 11111111111111111111111111111111 | 100 | 891568578 | 910901175 | \x0201
SELECT hashtextextended('abc', 0), hashtextextended('a longer text of some words', 7), hashtextextended('', 0);
--> [hashtextextended int8 | hashtextextended int8 | hashtextextended int8]
--> -6747756470228489321 | 2143986784533957148 | -6939563903564495251
SET timezone = 'Europe/Berlin';
--> SET
SELECT timestamptz '2024-03-01 12:00Z' AT LOCAL, date_add(timestamptz '2024-03-30 12:00', '1 day');
--> [timezone timestamp | date_add timestamptz]
--> 2024-03-01 13:00:00 | 2024-03-31 12:00:00+02
CREATE EXTENSION "uuid-ossp";
--> CREATE EXTENSION
SELECT uuid_generate_v5(uuid_ns_dns(), 'example.org'), uuid_generate_v3(uuid_ns_url(), 'x'),
  uuid_extract_version(uuid_generate_v1());
--> [uuid_generate_v5 uuid | uuid_generate_v3 uuid | uuid_extract_version int2]
--> aad03681-8b63-5304-89e0-8ca8f49461b5 | 60a7f89c-e446-309c-8b4f-460bfdfd0dee | 1
-- COPY skips rows.
COPY item FROM STDIN (ON_ERROR ignore);
2	nut	1
x	nut	1
3	nut	y
\.
--> COPY 1
COPY item FROM STDIN (ON_ERROR ignore, REJECT_LIMIT 1);
4	nut	1
x	nut	1
5	nut	y
\.
--> ERROR 22P02: skipped more than REJECT_LIMIT (1) rows due to data type incompatibility
COPY item FROM STDIN (ON_ERROR ignore);
2	nut	1
\.
--> ERROR 23505: duplicate key value violates unique constraint "item_pkey"
COPY item FROM STDIN (FORMAT csv, FORCE_NULL *);
6,"",""
\.
--> COPY 1
SELECT * FROM item;
--> [id int4 | kind text | price numeric]
--> 1 | bolt | 1000
--> 15 | nut | 5
--> 2 | nut | 1
--> 31 | bolt | 10.25
--> 6 | NULL | NULL
CREATE TABLE search (id int PRIMARY KEY, words tsquery);
--> CREATE TABLE
COPY search FROM STDIN (ON_ERROR ignore);
1	a b
2	a & b
\.
--> COPY 1
