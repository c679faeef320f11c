-- Values that must stay equal, or stay different, whatever their stored form.
-- Arrays of objects convert to and from their names.
CREATE TABLE zebra (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE ant (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE watch (id int PRIMARY KEY, one regclass, many regclass[]);
--> CREATE TABLE
INSERT INTO watch VALUES (1, 'ant', '{ant,zebra}'), (2, 'zebra', '{zebra,NULL}');
--> INSERT 0 2
SELECT json_agg(one ORDER BY id), 11::regnamespace::text AS schema FROM watch;
--> [json_agg json | schema text]
--> ["ant", "zebra"] | pg_catalog
ALTER TABLE watch ALTER many TYPE text;
--> ALTER TABLE
SELECT many FROM watch ORDER BY id;
--> [many text]
--> {ant,zebra}
--> {zebra,NULL}
SELECT '{pg_catalog}'::regnamespace[]::text, '{now}'::regproc[]::text, '{pg_class}'::regclass[]::int[];
--> [text text | text text | int4 int4[]]
--> {pg_catalog} | {now} | {1259}
-- A row of NULLs is not a missing row.
CREATE TABLE blank (x int, y int);
--> CREATE TABLE
CREATE VIEW blanks AS SELECT * FROM blank;
--> CREATE VIEW
INSERT INTO blank VALUES (NULL, NULL);
--> INSERT 0 1
INSERT INTO zebra VALUES (1), (2);
--> INSERT 0 2
SELECT id, b::text, to_json(b), b IS NULL FROM zebra LEFT JOIN blank b ON id = 1;
--> [id int4 | b text | to_json json | ?column? bool]
--> 1 | (,) | {"x":null,"y":null} | t
--> 2 | NULL | NULL | t
SELECT id, b::text FROM zebra FULL JOIN blank b ON id = x;
--> [id int4 | b text]
--> 1 | NULL
--> 2 | NULL
--> NULL | (,)
SELECT *, b::text, to_json(b) FROM blanks b RIGHT JOIN zebra ON id = 1;
--> [x int4 | y int4 | id int4 | b text | to_json json]
--> NULL | NULL | 1 | (,) | {"x":null,"y":null}
--> NULL | NULL | 2 | NULL | NULL
SELECT b::text, count(b) FROM zebra LEFT JOIN (SELECT DISTINCT * FROM blank) b ON id = 1 GROUP BY b;
--> [b text | count int8]
--> (,) | 1
--> NULL | 0
SELECT id, b::text FROM zebra LEFT JOIN (TABLE blank UNION TABLE blank) b ON id = 1;
--> [id int4 | b text]
--> 1 | (,)
--> 2 | NULL
WITH b AS (TABLE blank) SELECT id, b::text FROM zebra LEFT JOIN b ON id = 1;
--> [id int4 | b text]
--> 1 | (,)
--> 2 | NULL
SELECT id, to_json(b) FROM zebra LEFT JOIN LATERAL (SELECT x FROM blank WHERE id = 1 LIMIT 1) b ON true;
--> [id int4 | to_json json]
--> 1 | {"x":null}
--> 2 | NULL
SELECT id, to_json(b) FROM zebra LEFT JOIN LATERAL (SELECT max(x) FROM blank WHERE y = id) b ON true;
--> [id int4 | to_json json]
--> 1 | {"max":null}
--> 2 | {"max":null}
SELECT id, b::text FROM zebra LEFT JOIN LATERAL (VALUES (nullif(id, 1), NULL)) b ON id = 1;
--> [id int4 | b text]
--> 1 | (,)
--> 2 | NULL
SELECT id, b::text FROM zebra LEFT JOIN json_to_recordset('[{}]') b (x int, y int) ON id = 1;
--> [id int4 | b text]
--> 1 | (,)
--> 2 | NULL
-- A recursion ends at an equal interval.
WITH RECURSIVE r (i) AS (SELECT interval '1 day' UNION SELECT interval '24:00' FROM r) SELECT * FROM r;
--> [i interval]
--> 1 day
WITH RECURSIVE r (n, i) AS (VALUES (1, interval '0'), (1, '1 day'), (2, NULL)
  UNION SELECT id, i + '12:00' FROM r JOIN zebra ON id = n WHERE i < '30:00' OR i IS NULL) SELECT * FROM r ORDER BY i;
--> [n int4 | i interval]
--> 1 | 00:00:00
--> 1 | 12:00:00
--> 1 | 1 day
--> 1 | 1 day 12:00:00
--> 2 | NULL
WITH RECURSIVE r (i) AS (SELECT interval '1 mon' UNION SELECT i * 2 FROM r) SELECT * FROM r LIMIT 3;
--> [i interval]
--> 1 mon
--> 2 mons
--> 4 mons
-- DISTINCT sorts by the collation.
CREATE TABLE tag (id int PRIMARY KEY, name text COLLATE "en-x-icu", plain varchar(9));
--> CREATE TABLE
INSERT INTO tag VALUES (1, 'Zoo', 'B'), (2, 'apple', 'a'), (3, 'apple', 'a'), (4, 'Berry', 'c'), (5, NULL, NULL);
--> INSERT 0 5
SELECT array_agg(DISTINCT name), string_agg(DISTINCT name, ',' ORDER BY name DESC), jsonb_agg(DISTINCT name) FROM tag;
--> [array_agg text[] | string_agg text | jsonb_agg jsonb]
--> {apple,Berry,Zoo,NULL} | Zoo,Berry,apple | ["apple", "Berry", "Zoo", null]
SELECT array_agg(DISTINCT name COLLATE "C"), string_agg(DISTINCT plain COLLATE "en-x-icu", ',') FROM tag;
--> [array_agg text[] | string_agg text]
--> {Berry,Zoo,apple,NULL} | a,B,c
SELECT percentile_disc(0) WITHIN GROUP (ORDER BY name), mode() WITHIN GROUP (ORDER BY name) FROM tag WHERE id <> 2;
--> [percentile_disc text | mode text]
--> apple | apple
-- Two marks enclose the result, but not within brackets.
SELECT substring('"ref-2041.' SIMILAR '[#"]ref-#"[0-9]+#".' ESCAPE '#');
--> [substring text]
--> 2041
SELECT substring('ref-2041' SIMILAR 'ref-#"%' ESCAPE '#'), 'ac' SIMILAR TO 'a#"b|c' ESCAPE '#', 'ac' SIMILAR TO 'a\"b|c';
--> [substring text | ?column? bool | ?column? bool]
--> 2041 | t | t
SELECT 'a' SIMILAR TO 'a#"#"#"' ESCAPE '#';
--> ERROR 2200C: SQL regular expression may not contain more than two escape-double-quote separators
SELECT websearch_to_tsquery('simple', 'flight OR77 or 7')::text, websearch_to_tsquery('flight OR77')::text;
--> [websearch_to_tsquery text | websearch_to_tsquery text]
--> "'flight' & 'or77' | '7'" | 'flight' & 'or77'
-- The missing row of a join with an alias is a row of NULLs.
SELECT n, j::text, to_json(j) FROM (VALUES (1), (2)) v (n) LEFT JOIN ((SELECT 1 AS a) x CROSS JOIN (SELECT 2 AS b) y) j ON n = a;
--> [n int4 | j text | to_json json]
--> 1 | (1,2) | {"a":1,"b":2}
--> 2 | (,) | {"a":null,"b":null}
-- Elements of char(n)[] are padded.
CREATE TABLE padded (id int PRIMARY KEY, many char(3)[], one char(3));
--> CREATE TABLE
INSERT INTO padded VALUES (1, '{a}', 'b');
--> INSERT 0 1
SELECT many, many::text, many[1], to_json(many), ARRAY[one], array_to_string(many, '/'), (many || one)::text, many = '{a}' FROM padded;
--> [many char(3)[] | many text | many char(3) | to_json json | array char(3)[] | array_to_string text | text text | ?column? bool]
--> {"a  "} | {"a  "} | "a  " | ["a  "] | {"b  "} | "a  " | {"a  ","b  "} | t
SELECT array_agg(one)::text, json_agg(many), max(octet_length(item)) FROM padded, unnest(many) item;
--> [array_agg text | json_agg json | max int4]
--> {"b  "} | [["a  "]] | 3
-- COLLATE decides what a unique index finds equal.
CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
-- unpartitioned: its unique indexes lack the first column
CREATE TABLE login (id int PRIMARY KEY, name text, code text COLLATE caseless);
--> CREATE TABLE
CREATE UNIQUE INDEX ON login (name COLLATE caseless);
--> CREATE INDEX
CREATE UNIQUE INDEX login_code ON login (code COLLATE "C");
--> CREATE INDEX
INSERT INTO login VALUES (1, 'ada', 'x'), (2, 'Bob', 'X');
--> INSERT 0 2
INSERT INTO login VALUES (3, 'ADA', 'y');
--> ERROR 23505: duplicate key value violates unique constraint "login_name_idx"
INSERT INTO login VALUES (3, 'ADA', 'y') ON CONFLICT (name) DO UPDATE SET code = excluded.code RETURNING id, code;
--> [id int4 | code text]
--> 1 | y
--> INSERT 0 1
INSERT INTO login VALUES (3, 'Cy', 'X') ON CONFLICT (code) DO NOTHING;
--> INSERT 0 0
-- The operators of text_pattern_ops compare bytes.
SELECT name FROM login WHERE name ~>~ 'A' AND name ~<=~ 'b' ORDER BY name COLLATE "en-x-icu" USING ~<~;
--> [name text]
--> Bob
--> ada
CREATE INDEX login_folded ON login (lower(name));
--> CREATE INDEX
ALTER INDEX login_folded ALTER COLUMN 1 SET STATISTICS 500;
--> ALTER INDEX
CREATE DOMAIN document AS jsonb;
--> CREATE DOMAIN
CREATE TABLE filed (id int PRIMARY KEY, body document);
--> CREATE TABLE
CREATE INDEX ON filed USING gin (body);
--> CREATE INDEX
INSERT INTO filed VALUES (1, '{"a": 1}'), (2, '{}');
--> INSERT 0 2
SELECT id FROM filed WHERE body @> '{"a": 1}';
--> [id int4]
--> 1
-- Rows without columns are equal.
SELECT count(*) FROM (SELECT FROM login INTERSECT ALL SELECT FROM padded) x;
--> [count int8]
--> 1
SELECT count(*) FROM (SELECT FROM login EXCEPT ALL SELECT FROM padded) x;
--> [count int8]
--> 1
SELECT rank() OVER (ORDER BY id) FROM login GROUP BY 1;
--> ERROR 42P20: window functions are not allowed in GROUP BY
-- The operator gives an untyped array its type.
SELECT '{"a": 1}'::jsonb ? ANY ('{a,c}');
--> [?column? bool]
--> t
-- A sum that is too deep for SQLite's RETURNING.
UPDATE padded SET one = 'c' RETURNING id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id
  + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id + id;
--> [?column? int4]
--> 40
--> UPDATE 1
