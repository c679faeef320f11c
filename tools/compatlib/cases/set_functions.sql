-- Functions in FROM and in the select list: names, nesting, and their place among the other steps of a query.
CREATE TABLE basket (id int PRIMARY KEY, version int, lines jsonb, labels text[]);
INSERT INTO basket VALUES (1, 1, '[{"item": 4}, {"item": 6}]', '{red,blue}'), (2, 1, '[[1, 2], [3]]', '{old}'),
  (3, 2, '[]', '{"a b",c}');
-- The name of a function of a plain type stands for its value.
SELECT line ->> 'item' FROM basket, jsonb_array_elements(lines) line WHERE id = 1 ORDER BY 1;
SELECT word, value, pg_typeof(word) FROM json_array_elements_text('["x", "y"]') word ORDER BY 1;
SELECT n + 1, n.m FROM generate_series(1, 2) n(m) ORDER BY 1;
SELECT n FROM generate_series(5, 6) WITH ORDINALITY n(m, place) ORDER BY m;
SELECT pair FROM jsonb_each_text('{"k": "v"}') pair;
SELECT word FROM upper('abc') word(shout);
UPDATE basket SET lines = (SELECT jsonb_agg(line) FROM jsonb_array_elements(lines) line) WHERE id = 1 RETURNING lines;
CREATE FUNCTION evens(top int, OUT even int) RETURNS SETOF int LANGUAGE sql AS 'SELECT generate_series(2, top, 2)';
SELECT e * 10, even FROM evens(4) e ORDER BY 1;
-- ROWS FROM
CREATE FUNCTION sizes() RETURNS TABLE (code int, name text) LANGUAGE sql AS $$VALUES (1, 'small'), (2, 'large')$$;
SELECT * FROM ROWS FROM (sizes(), evens(6), jsonb_array_elements('[true]')) WITH ORDINALITY ORDER BY ordinality;
SELECT b, c FROM ROWS FROM (generate_series(1, 2), jsonb_each_text('{"k": "v"}')) r(a, b, c) ORDER BY a;
-- Nested calls
SELECT jsonb_array_elements(jsonb_array_elements(lines)) FROM basket WHERE id = 2 ORDER BY 1;
SELECT id, regexp_split_to_table(unnest(labels), ' ') FROM basket ORDER BY 1, 2;
SELECT generate_series(1, generate_series(1, generate_series(2, 3))) ORDER BY 1;
SELECT generate_series(10, 12), generate_series(1, generate_series(1, 2)) ORDER BY 1, 2;
SELECT version, generate_series(1, generate_series(1, count(*))) FROM basket GROUP BY version ORDER BY 1, 2;
-- DISTINCT ON
SELECT * FROM (SELECT DISTINCT ON (version) version, unnest(labels) FROM basket ORDER BY version, id) s ORDER BY 1, 2;
SELECT count(*) FROM (SELECT DISTINCT ON (version) unnest(labels) FROM basket ORDER BY version, id LIMIT 3) s;
SELECT DISTINCT ON (version) version, unnest(labels) AS label FROM basket ORDER BY version, label;
-- A call that fits several functions
CREATE FUNCTION price(net int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION price(net int, tax int DEFAULT 0) RETURNS int LANGUAGE sql AS 'SELECT 2';
SELECT price(1);
SELECT price(1::smallint);
SELECT price(net => 1);
SELECT price(1, 2), price(1, tax => 2);
CREATE FUNCTION total(a int) RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION total(VARIADIC a int[]) RETURNS int LANGUAGE sql AS 'SELECT 2';
SELECT total(1), total(1, 2);
DROP FUNCTION evens, sizes, price(int), price(int, int), total(int), total(int[]);
