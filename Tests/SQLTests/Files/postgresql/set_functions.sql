-- Functions in FROM and in the select list: names, nesting, and their place among the other steps of a query.
CREATE TABLE basket (id int PRIMARY KEY, version int, lines jsonb, labels text[]);
--> CREATE TABLE
INSERT INTO basket VALUES (1, 1, '[{"item": 4}, {"item": 6}]', '{red,blue}'), (2, 1, '[[1, 2], [3]]', '{old}'),
  (3, 2, '[]', '{"a b",c}');
--> INSERT 0 3
-- The name of a function of a plain type stands for its value.
SELECT line ->> 'item' FROM basket, jsonb_array_elements(lines) line WHERE id = 1 ORDER BY 1;
--> [?column? text]
--> 4
--> 6
SELECT word, value, pg_typeof(word) FROM json_array_elements_text('["x", "y"]') word ORDER BY 1;
--> [word text | value text | pg_typeof regtype]
--> x | x | text
--> y | y | text
SELECT n + 1, n.m FROM generate_series(1, 2) n(m) ORDER BY 1;
--> [?column? int4 | m int4]
--> 2 | 1
--> 3 | 2
SELECT n FROM generate_series(5, 6) WITH ORDINALITY n(m, place) ORDER BY m;
--> [n record]
--> (5,1)
--> (6,2)
SELECT pair FROM jsonb_each_text('{"k": "v"}') pair;
--> [pair record]
--> (k,v)
SELECT word FROM upper('abc') word(shout);
--> [word text]
--> ABC
UPDATE basket SET lines = (SELECT jsonb_agg(line) FROM jsonb_array_elements(lines) line) WHERE id = 1 RETURNING lines;
--> [lines jsonb]
--> [{"item": 4}, {"item": 6}]
--> UPDATE 1
CREATE FUNCTION evens(top int, OUT even int) RETURNS SETOF int LANGUAGE sql AS 'SELECT generate_series(2, top, 2)';
--> CREATE FUNCTION
SELECT e * 10, even FROM evens(4) e ORDER BY 1;
--> [?column? int4 | even int4]
--> 20 | 2
--> 40 | 4
-- ROWS FROM
CREATE FUNCTION sizes() RETURNS TABLE (code int, name text) LANGUAGE sql AS $$VALUES (1, 'small'), (2, 'large')$$;
--> CREATE FUNCTION
SELECT * FROM ROWS FROM (sizes(), evens(6), jsonb_array_elements('[true]')) WITH ORDINALITY ORDER BY ordinality;
--> [code int4 | name text | even int4 | value jsonb | ordinality int8]
--> 1 | small | 2 | true | 1
--> 2 | large | 4 | NULL | 2
--> NULL | NULL | 6 | NULL | 3
SELECT b, c FROM ROWS FROM (generate_series(1, 2), jsonb_each_text('{"k": "v"}')) r(a, b, c) ORDER BY a;
--> [b text | c text]
--> k | v
--> NULL | NULL
-- Nested calls
SELECT jsonb_array_elements(jsonb_array_elements(lines)) FROM basket WHERE id = 2 ORDER BY 1;
--> [jsonb_array_elements jsonb]
--> 1
--> 2
--> 3
SELECT id, regexp_split_to_table(unnest(labels), ' ') FROM basket ORDER BY 1, 2;
--> [id int4 | regexp_split_to_table text]
--> 1 | blue
--> 1 | red
--> 2 | old
--> 3 | a
--> 3 | b
--> 3 | c
SELECT generate_series(1, generate_series(1, generate_series(2, 3))) ORDER BY 1;
--> [generate_series int4]
--> 1
--> 1
--> 1
--> 1
--> 1
--> 2
--> 2
--> 2
--> 3
SELECT generate_series(10, 12), generate_series(1, generate_series(1, 2)) ORDER BY 1, 2;
--> [generate_series int4 | generate_series int4]
--> 10 | 1
--> 11 | 1
--> 11 | 2
SELECT version, generate_series(1, generate_series(1, count(*))) FROM basket GROUP BY version ORDER BY 1, 2;
--> [version int4 | generate_series int8]
--> 1 | 1
--> 1 | 1
--> 1 | 2
--> 2 | 1
-- DISTINCT ON
SELECT * FROM (SELECT DISTINCT ON (version) version, unnest(labels) FROM basket ORDER BY version, id) s ORDER BY 1, 2;
--> [version int4 | unnest text]
--> 1 | blue
--> 1 | red
--> 2 | a b
--> 2 | c
SELECT count(*) FROM (SELECT DISTINCT ON (version) unnest(labels) FROM basket ORDER BY version, id LIMIT 3) s;
--> [count int8]
--> 3
SELECT DISTINCT ON (version) version, unnest(labels) AS label FROM basket ORDER BY version, label;
--> [version int4 | label text]
--> 1 | blue
--> 2 | a b
-- A call that fits several functions
CREATE FUNCTION price(net int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
CREATE FUNCTION price(net int, tax int DEFAULT 0) RETURNS int LANGUAGE sql AS 'SELECT 2';
--> CREATE FUNCTION
SELECT price(1);
--> ERROR 42725: function price(integer) is not unique
SELECT price(1::smallint);
--> ERROR 42725: function price(smallint) is not unique
SELECT price(net => 1);
--> ERROR 42725: function price(net => integer) is not unique
SELECT price(1, 2), price(1, tax => 2);
--> [price int4 | price int4]
--> 2 | 2
CREATE FUNCTION total(a int) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
CREATE FUNCTION total(VARIADIC a int[]) RETURNS int LANGUAGE sql AS 'SELECT 2';
--> CREATE FUNCTION
SELECT total(1), total(1, 2);
--> [total int4 | total int4]
--> 1 | 2
DROP FUNCTION evens, sizes, price(int), price(int, int), total(int), total(int[]);
--> DROP FUNCTION
-- generate_subscripts follows the bounds of its dimension.
CREATE TABLE grid (id int PRIMARY KEY, a int[], dimension int, is_reversed boolean);
--> CREATE TABLE
INSERT INTO grid VALUES (1, '{{1,2,3},{4,5,6}}', 2, true), (2, '[-1:0]={1,2}', 1, false), (3, '{}', 1, true), (4, NULL, 1, false),
  (5, '{7}', 2, true), (6, '{7}', 1, NULL);
--> INSERT 0 6
SELECT id, ARRAY(SELECT generate_subscripts(a, 1)), ARRAY(SELECT generate_subscripts(a, dimension, is_reversed)) FROM grid ORDER BY id;
--> [id int4 | array int4[] | array int4[]]
--> 1 | {1,2} | {3,2,1}
--> 2 | {-1,0} | {-1,0}
--> 3 | {} | {}
--> 4 | {} | {}
--> 5 | {1} | {}
--> 6 | {1} | {}
SELECT id, s, n FROM grid, generate_subscripts(a, dimension, is_reversed) WITH ORDINALITY AS t (s, n) ORDER BY id, n;
--> [id int4 | s int4 | n int8]
--> 1 | 3 | 1
--> 1 | 2 | 2
--> 1 | 1 | 3
--> 2 | -1 | 1
--> 2 | 0 | 2
SELECT unnest(a), generate_subscripts(a, 1) FROM grid WHERE id IN (2, 3, 4) ORDER BY 1;
--> [unnest int4 | generate_subscripts int4]
--> 1 | -1
--> 2 | 0
SELECT unnest(indkey), generate_subscripts(indkey, 1) FROM pg_index WHERE indrelid = 'grid'::regclass;
--> [unnest int2 | generate_subscripts int4]
--> 1 | 0
SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY 'Infinity'::float8), percentile_cont(0.5) WITHIN GROUP (ORDER BY 'NaN'::float8);
--> [percentile_cont float8 | percentile_cont float8]
--> Infinity | NaN
