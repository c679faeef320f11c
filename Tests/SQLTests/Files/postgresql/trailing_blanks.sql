-- A char(n) keeps its blanks where its length gets lost.
CREATE TABLE code (id int PRIMARY KEY, a char(3), b char(5));
--> CREATE TABLE
INSERT INTO code VALUES (1, 'a', 'a'), (2, NULL, 'b'), (3, 'ccc', NULL), (4, NULL, 'a'), (5, NULL, NULL);
--> INSERT 0 5
SELECT id, coalesce(a, b, 'x '), CASE WHEN id < 3 THEN a END, CASE id WHEN 1 THEN a ELSE 'y' END, greatest(a, 'b ') FROM code;
--> [id int4 | coalesce char | case char | case char | greatest char]
--> 1 | "a  " | "a  " | "a  " | "b "
--> 2 | "b    " | NULL | y | "b "
--> 3 | ccc | NULL | y | ccc
--> 4 | "a    " | NULL | y | "b "
--> 5 | "x " | NULL | y | "b "
SELECT concat(min(a), '|'), max(b), octet_length(max(b)), max(b) || '|', length(max(b)), max(b) = 'b' FROM code;
--> [concat text | max char | octet_length int4 | ?column? text | length int4 | ?column? bool]
--> "a  |" | "b    " | 5 | "b|" | 1 | t
SELECT id, lag(a) OVER w, lead(a, 1, b) OVER w, lag(b, 1, '-') OVER w, first_value(b) OVER w, min(a) OVER w FROM code
  WINDOW w AS (ORDER BY id);
--> [id int4 | lag char | lead char | lag char | first_value char | min char]
--> 1 | NULL | NULL | - | "a    " | "a  "
--> 2 | "a  " | ccc | "a    " | "a    " | "a  "
--> 3 | NULL | NULL | "b    " | "a    " | "a  "
--> 4 | ccc | NULL | NULL | "a    " | "a  "
--> 5 | NULL | NULL | "a    " | "a    " | "a  "
SELECT id FROM code WHERE coalesce(a, b) LIKE 'a__';
--> [id int4]
--> 1
SELECT id FROM code WHERE coalesce(a, b) ~ ' {4}$' AND coalesce(a, b) LIKE ANY ('{"% "}');
--> [id int4]
--> 2
--> 4
SELECT id FROM code WHERE coalesce(a, b) = 'a' AND coalesce(a, b) IN ('a ', 'z') AND coalesce(a, b) = ANY ('{a}');
--> [id int4]
--> 1
--> 4
SELECT id FROM code WHERE a IN (SELECT coalesce(b, a) FROM code) AND coalesce(a, b) IN (SELECT b FROM code);
--> [id int4]
--> 1
SELECT coalesce(a, b)::text, count(*) FROM code GROUP BY coalesce(a, b) HAVING coalesce(a, b) < 'c';
--> [coalesce text | count int8]
--> a | 2
--> b | 1
SELECT count(DISTINCT coalesce(a, b)), max(coalesce(b, a)) FILTER (WHERE id < 3), cardinality(array_agg(DISTINCT coalesce(a, b))) FROM code;
--> [count int8 | max char | cardinality int4]
--> 3 | "b    " | 4
SELECT id FROM code ORDER BY coalesce(a, b), id DESC;
--> [id int4]
--> 4
--> 1
--> 2
--> 3
--> 5
SELECT id FROM code ORDER BY coalesce(a, b) COLLATE "de-x-icu", id DESC;
--> [id int4]
--> 4
--> 1
--> 2
--> 3
--> 5
SELECT a FROM code UNION ALL SELECT b FROM code UNION ALL SELECT 'z ';
--> [a char]
--> "a    "
--> "a    "
--> "a  "
--> "b    "
--> "z "
--> NULL
--> NULL
--> NULL
--> NULL
--> NULL
--> ccc
SELECT a::text FROM (SELECT a FROM code UNION SELECT b FROM code) u;
--> [a text]
--> NULL
--> a
--> b
--> ccc
SELECT a FROM code EXCEPT SELECT b FROM code;
--> [a char]
--> ccc
SELECT nullif(coalesce(a, b), 'a'), to_json(coalesce(a, b)), ROW(coalesce(a, b)), ARRAY[a, b], (ARRAY[a, b])[2] FROM code WHERE id < 3;
--> [nullif char | to_json json | row record | array char[] | array char]
--> "b    " | "\"b    \"" | ("b    ") | {NULL,"b    "} | "b    "
--> NULL | "\"a  \"" | ("a  ") | {"a  ","a    "} | "a    "
SELECT array_agg(coalesce(a, b) ORDER BY id), ARRAY(SELECT a FROM code ORDER BY id), mode() WITHIN GROUP (ORDER BY b) FROM code;
--> [array_agg char[] | array char(3)[] | mode char]
--> {"a  ","b    ",ccc,"a    ",NULL} | {"a  ",NULL,ccc,NULL,NULL} | "a    "
SELECT 'a '::bpchar, 'a '::bpchar LIKE 'a', 'a '::text::bpchar = 'a', '{"a "}'::bpchar[], ARRAY['a ']::bpchar[], 'a'::char(2)::xml;
--> [bpchar char | ?column? bool | ?column? bool | bpchar char[] | array char[] | xml type 142]
--> "a " | f | t | {"a "} | {"a "} | "a "
SELECT a, count(*) FROM code FULL JOIN (SELECT b AS a FROM code WHERE id < 3) o USING (a) GROUP BY a HAVING a > '';
--> [a char | count int8]
--> "a  " | 1
--> "b    " | 1
--> ccc | 1
CREATE FUNCTION marked(value char) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN concat(value, '|', value = 'a'); END $$;
--> CREATE FUNCTION
CREATE FUNCTION same(value char) RETURNS char LANGUAGE sql AS 'SELECT value';
--> CREATE FUNCTION
SELECT marked(a), marked(b), concat(same(a)), same(b) = a FROM code WHERE id = 1;
--> [marked text | marked text | concat text | ?column? bool]
--> "a  |t" | "a    |t" | "a  " | t
CREATE FUNCTION kept(value char) RETURNS char LANGUAGE plpgsql IMMUTABLE AS 'BEGIN value := value; RETURN value; END';
--> CREATE FUNCTION
CREATE INDEX ON code (kept(a));
--> CREATE INDEX
SELECT id, kept(a), (ARRAY[a, b])[2:2], (ARRAY[[a], [b]])[2][1] FROM code WHERE kept(a) = 'a';
--> [id int4 | kept char | array char[] | array char]
--> 1 | "a  " | {"a    "} | "a    "
CREATE VIEW either AS SELECT id, coalesce(a, b) AS c FROM code;
--> CREATE VIEW
SELECT pg_get_viewdef('either'), atttypmod, format_type(atttypid, atttypmod) FROM pg_attribute
  WHERE attrelid = 'either'::regclass AND attname = 'c';
--> [pg_get_viewdef text | atttypmod int4 | format_type text]
--> " SELECT code.id,\n    COALESCE(code.a, code.b) AS c\n   FROM code;" | -1 | bpchar
CREATE TABLE copied AS SELECT * FROM either;
--> SELECT 5
SELECT * FROM copied WHERE c = 'a';
--> [id int4 | c char]
--> 1 | "a  "
--> 4 | "a    "
-- Columns without a length store the blanks, and their keys ignore them.
CREATE TABLE loose (k bpchar PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO loose VALUES ('a ', 1), ('b', 2);
--> INSERT 0 2
COPY loose FROM STDIN;
ccc  	3
\.
--> COPY 1
INSERT INTO loose VALUES ('a', 4);
--> ERROR 23505: duplicate key value violates unique constraint "loose_pkey"
INSERT INTO loose VALUES ('b  ', 5) ON CONFLICT (k) DO UPDATE SET n = excluded.n;
--> INSERT 0 1
UPDATE loose SET k = 'a   ' WHERE k = 'a';
--> UPDATE 1
SELECT * FROM loose WHERE k IN ('a', 'b ', 'ccc');
--> [k char | n int4]
--> "a   " | 1
--> "ccc  " | 3
--> b | 5
SELECT id, k FROM code JOIN loose ON k = a;
--> [id int4 | k char]
--> 1 | "a   "
--> 3 | "ccc  "
ALTER TABLE code ADD FOREIGN KEY (a) REFERENCES loose;
--> ALTER TABLE
INSERT INTO code VALUES (6, 'a');
--> INSERT 0 1
DELETE FROM loose WHERE n = 1;
--> ERROR 23503: update or delete on table "loose" violates foreign key constraint "code_a_fkey" on table "code"
ALTER TABLE copied ALTER c TYPE text;
--> ALTER TABLE
SELECT * FROM copied;
--> [id int4 | c text]
--> 1 | a
--> 2 | b
--> 3 | ccc
--> 4 | a
--> 5 | NULL
DROP VIEW either;
--> DROP VIEW
ALTER TABLE code ALTER b TYPE bpchar;
--> ALTER TABLE
SELECT b FROM code;
--> [b char]
--> "a    "
--> "a    "
--> "b    "
--> NULL
--> NULL
--> NULL
