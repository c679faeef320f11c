-- Domains within composite types, arrays and loops.
CREATE DOMAIN code AS char(3);
--> CREATE DOMAIN
CREATE TYPE part AS (a code, cs code[]);
--> CREATE TYPE
CREATE DOMAIN spare AS part;
--> CREATE DOMAIN
CREATE TYPE kit AS (main spare, rest part[]);
--> CREATE TYPE
CREATE TABLE box (id int PRIMARY KEY, p part, k kit);
--> CREATE TABLE
INSERT INTO box VALUES (1, '(a,{b})');
--> INSERT 0 1
UPDATE box SET k = ROW(p, ARRAY[p]);
--> UPDATE 1
SELECT p::text, concat(p), ARRAY[p]::text, to_jsonb(k), row_to_json(box) FROM box WHERE p = '("a  ",{b})'::part;
--> [p text | concat text | array text | to_jsonb jsonb | row_to_json json]
--> ("a  ","{""b  ""}") | ("a  ","{""b  ""}") | {"(\"a  \",\"{\"\"b  \"\"}\")"} | {"main": {"a": "a  ", "cs": ["b  "]}, "rest": [{"a": "a  ", "cs": ["b  "]}]} | {"id":1,"p":{"a":"a  ","cs":["b  "]},"k":{"main":{"a":"a  ","cs":["b  "]},"rest":[{"a":"a  ","cs":["b  "]}]}}
SELECT json_agg(p), to_json(array_agg(box)) FROM box;
--> [json_agg json | to_json json]
--> [{"a":"a  ","cs":["b  "]}] | [{"id":1,"p":{"a":"a  ","cs":["b  "]},"k":{"main":{"a":"a  ","cs":["b  "]},"rest":[{"a":"a  ","cs":["b  "]}]}}]
CREATE DOMAIN pair AS int[];
--> CREATE DOMAIN
SELECT array_length(ARRAY[p], 1), ARRAY[p] = ARRAY[p], to_jsonb(ARRAY(SELECT p)) FROM (SELECT '{1,2}'::pair) s (p);
--> [array_length int4 | ?column? bool | to_jsonb jsonb]
--> 1 | t | [[1, 2]]
CREATE DOMAIN digit AS int NOT NULL CHECK (VALUE BETWEEN 0 AND 9);
--> CREATE DOMAIN
CREATE FUNCTION climb(step int) RETURNS int LANGUAGE plpgsql
  AS 'DECLARE d digit := 0; BEGIN FOR i IN 1..3 LOOP d := d + step; END LOOP; RETURN d; END';
--> CREATE FUNCTION
SELECT climb(3);
--> [climb int4]
--> 9
SELECT climb(4);
--> ERROR 23514: value for domain digit violates check constraint "digit_check"
SELECT climb(NULL);
--> ERROR 23502: domain digit does not allow null values
-- A check prints the names that objects have now.
CREATE TABLE listed (id int PRIMARY KEY, n int, tables regclass[] CHECK (tables::text <> '{crate}'));
--> CREATE TABLE
INSERT INTO listed VALUES (1, 1, '{box}');
--> INSERT 0 1
ALTER TABLE box RENAME TO crate;
--> ALTER TABLE
UPDATE listed SET n = 2;
--> ERROR 23514: new row for relation "listed" violates check constraint "listed_tables_check"
SELECT jsonb_agg(ARRAY[p]), count(ARRAY[p]), bool_or(ARRAY[p] IS NULL) FROM (SELECT '{1,2}'::pair) s (p);
--> [jsonb_agg jsonb | count int8 | bool_or bool]
--> [[[1, 2]]] | 1 | f
