-- Values that must stay equal, or stay different, whatever their stored form.
-- Arrays and records hold objects, not their names.
CREATE TABLE zebra (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE ant (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TYPE mood AS ENUM ('fine');
--> CREATE TYPE
CREATE TYPE watched AS (relation regclass, n int);
--> CREATE TYPE
CREATE TABLE watch (id int PRIMARY KEY, one regclass, many regclass[], types regtype[], pair watched);
--> CREATE TABLE
INSERT INTO watch VALUES (1, 'ant', '{ant,zebra}', '{int4,mood}', '(ant,1)'), (2, 'zebra', '{zebra,NULL}', '{text}', '(zebra,1)');
--> INSERT 0 2
SELECT '{ant}'::regclass[] = '{zebra}', '{ant}'::regclass[] > '{zebra}', ARRAY['ant'::regclass] = '{public.ant}';
--> [?column? bool | ?column? bool | ?column? bool]
--> f | t | t
ALTER TABLE ant RENAME TO bee;
--> ALTER TABLE
ALTER TYPE mood RENAME TO temper;
--> ALTER TYPE
SELECT id, many, types, pair::text FROM watch ORDER BY many;
--> [id int4 | many regclass[] | types regtype[] | pair text]
--> 2 | {zebra,NULL} | {text} | (zebra,1)
--> 1 | {bee,zebra} | {integer,temper} | (bee,1)
SELECT many::text, many::text[], many[1], array_to_string(types, ' '), to_json(many), to_json(pair), concat(many) FROM watch;
--> [many text | many text[] | many regclass | array_to_string text | to_json json | to_json json | concat text]
--> {bee,zebra} | {bee,zebra} | bee | integer temper | ["bee","zebra"] | {"relation":"bee","n":1} | {bee,zebra}
--> {zebra,NULL} | {zebra,NULL} | zebra | text | ["zebra",null] | {"relation":"zebra","n":1} | {zebra,NULL}
SELECT id, many = '{bee,zebra}', many @> '{bee}', one = ANY (many), many::oid[]::regclass[], many || one FROM watch;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | many regclass[] | ?column? regclass[]]
--> 1 | t | t | t | {bee,zebra} | {bee,zebra,bee}
--> 2 | f | f | t | {zebra,NULL} | {zebra,NULL,zebra}
SELECT id, unnest(many) FROM watch WHERE 'bee'::regclass = ANY (many);
--> [id int4 | unnest regclass]
--> 1 | bee
--> 1 | zebra
SELECT array_agg(one ORDER BY id), json_agg(one ORDER BY id), jsonb_agg(many ORDER BY id) FROM watch;
--> [array_agg regclass[] | json_agg json | jsonb_agg jsonb]
--> {bee,zebra} | ["bee", "zebra"] | [["bee", "zebra"], ["zebra", null]]
UPDATE watch SET many = many::text::regclass[] || one RETURNING many;
--> [many regclass[]]
--> {bee,zebra,bee}
--> {zebra,NULL,zebra}
--> UPDATE 2
SELECT '{23,25}'::oid[]::regtype[], '{11}'::oid[]::regnamespace[]::text, '{abc}'::regrole[]::oid[]::regrole[]::text;
--> [regtype regtype[] | text text | text text]
--> {integer,text} | {pg_catalog} | {abc}
SELECT '{pg_catalog}'::regnamespace[]::text, '{now}'::regproc[]::text, '{pg_class}'::regclass[]::int[];
--> [text text | text text | int4 int4[]]
--> {pg_catalog} | {now} | {1259}
-- An oid has no sign.
CREATE TABLE signed (n int PRIMARY KEY, o oid);
--> CREATE TABLE
INSERT INTO signed VALUES (-1, -1), (5, 5), (-2, 4294967294);
--> INSERT 0 3
SELECT n::oid::bigint, o::bigint, o::int, n = o, ARRAY[n]::oid[], ARRAY[o]::int[], n::regclass::text FROM signed ORDER BY signed.o;
--> [n int8 | o int8 | o int4 | ?column? bool | array oid[] | array int4[] | n text]
--> 5 | 5 | 5 | t | {5} | {5} | 5
--> 4294967294 | 4294967294 | -2 | t | {4294967294} | {-2} | 4294967294
--> 4294967295 | 4294967295 | -1 | t | {4294967295} | {-1} | 4294967295
ALTER TABLE signed ALTER o TYPE int;
--> ALTER TABLE
SELECT o, (-1)::oid > 1::oid, 4294967295::oid::int FROM signed;
--> [o int4 | ?column? bool | int4 int4]
--> -1 | t | -1
--> -2 | t | -1
--> 5 | t | -1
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
-- Marks and operators within texts.
SELECT substring('ref-2041' SIMILAR 'ref-#"%' ESCAPE '#'), 'ac' SIMILAR TO 'a#"b|c' ESCAPE '#';
--> [substring text | ?column? bool]
--> 2041 | t
SELECT 'a' SIMILAR TO 'a#"#"#"' ESCAPE '#';
--> ERROR 2200C: SQL regular expression may not contain more than two escape-double-quote separators
SELECT websearch_to_tsquery('simple', 'flight OR77 or 7')::text;
--> [websearch_to_tsquery text]
--> "'flight' & 'or77' | '7'"
