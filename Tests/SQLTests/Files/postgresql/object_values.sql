-- Oids, and objects within arrays and records.
CREATE TABLE zebra (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE ant (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TYPE mood AS ENUM ('fine');
--> CREATE TYPE
CREATE TYPE watched AS (relation regclass, n int);
--> CREATE TYPE
CREATE TABLE watch (id int PRIMARY KEY, one regclass, many regclass[] CHECK (many <> '{}'), types regtype[], pair watched);
--> CREATE TABLE
INSERT INTO watch VALUES (1, 'ant', '{ant,zebra}', '{int4,mood}', '(ant,1)'), (2, 'zebra', '{zebra,NULL}', '{text}', '(zebra,1)');
--> INSERT 0 2
INSERT INTO watch VALUES (3, 'ant', '{ant,zebra}'::regclass[]::oid[], '{}', ROW('ant', 1)) RETURNING many, pair;
--> [many regclass[] | pair user-defined]
--> {ant,zebra} | (ant,1)
--> INSERT 0 1
SELECT '{ant}'::regclass[] = '{zebra}', '{ant}'::regclass[] > '{zebra}', ARRAY['ant'::regclass] = '{public.ant}';
--> [?column? bool | ?column? bool | ?column? bool]
--> f | t | t
SELECT id, many, types, pair FROM watch ORDER BY many, id;
--> [id int4 | many regclass[] | types regtype[] | pair user-defined]
--> 2 | {zebra,NULL} | {text} | (zebra,1)
--> 1 | {ant,zebra} | {integer,mood} | (ant,1)
--> 3 | {ant,zebra} | {} | (ant,1)
SELECT many::text, many::text[], many[1], array_to_string(types, ' '), pair::text, to_json(watch) FROM watch;
--> [many text | many text[] | many regclass | array_to_string text | pair text | to_json json]
--> {ant,zebra} | {ant,zebra} | ant | "" | (ant,1) | {"id":3,"one":"ant","many":["ant","zebra"],"types":[],"pair":{"relation":"ant","n":1}}
--> {ant,zebra} | {ant,zebra} | ant | integer mood | (ant,1) | {"id":1,"one":"ant","many":["ant","zebra"],"types":["integer","mood"],"pair":{"relation":"ant","n":1}}
--> {zebra,NULL} | {zebra,NULL} | zebra | text | (zebra,1) | {"id":2,"one":"zebra","many":["zebra",null],"types":["text"],"pair":{"relation":"zebra","n":1}}
SELECT id, many @> '{ant}', one = ANY (many), many || one, pair = '(ant,1)'::watched FROM watch;
--> [id int4 | ?column? bool | ?column? bool | ?column? regclass[] | ?column? bool]
--> 1 | t | t | {ant,zebra,ant} | t
--> 2 | f | t | {zebra,NULL,zebra} | f
--> 3 | t | t | {ant,zebra,ant} | t
SELECT id FROM watch WHERE many = '{ant,zebra}';
--> [id int4]
--> 1
--> 3
SELECT id, unnest(many) FROM watch WHERE 'ant'::regclass = ANY (many);
--> [id int4 | unnest regclass]
--> 1 | ant
--> 1 | zebra
--> 3 | ant
--> 3 | zebra
SELECT many, count(*) FROM watch GROUP BY many;
--> [many regclass[] | count int8]
--> {ant,zebra} | 2
--> {zebra,NULL} | 1
SELECT count(DISTINCT many), count(DISTINCT pair) FROM watch;
--> [count int8 | count int8]
--> 2 | 2
SELECT a.id, b.id FROM watch a JOIN watch b USING (many) WHERE a.id < b.id;
--> [id int4 | id int4]
--> 1 | 3
UPDATE watch SET many = many || one WHERE many <> '{ant,zebra}' RETURNING many;
--> [many regclass[]]
--> {zebra,NULL,zebra}
--> UPDATE 1
INSERT INTO watch (id, many) VALUES (2, '{ant}') ON CONFLICT (id) DO UPDATE SET many = watch.many || excluded.many RETURNING many;
--> [many regclass[]]
--> {zebra,NULL,zebra,ant}
--> INSERT 0 1
DELETE FROM watch WHERE many = '{zebra,ant}';
--> DELETE 0
ALTER TABLE ant RENAME TO bee;
--> ALTER TABLE
SELECT pair, (pair).relation FROM watch;
--> [pair user-defined | relation regclass]
--> (bee,1) | bee
--> (bee,1) | bee
--> (zebra,1) | zebra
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
SELECT n FROM signed WHERE o = -2 OR o IN (-1, 7);
--> [n int4]
--> -1
--> -2
SELECT '{-1}'::int[]::oid[], '{4294967295,NULL}'::oid[]::int[];
--> [oid oid[] | int4 int4[]]
--> {4294967295} | {-1,NULL}
ALTER TABLE signed ALTER o TYPE int;
--> ALTER TABLE
SELECT o, (-1)::oid > 1::oid, 4294967295::oid::int FROM signed;
--> [o int4 | ?column? bool | int4 int4]
--> -1 | t | -1
--> -2 | t | -1
--> 5 | t | -1
-- A domain over an array has no brackets in its name.
CREATE DOMAIN numbers AS int[];
--> CREATE DOMAIN
SELECT 'numbers'::regtype::text, format_type('numbers'::regtype, NULL);
--> [text text | format_type text]
--> numbers | numbers
SELECT min(a), max(a) FROM (VALUES ('{pg_type}'::regclass[]), ('{pg_type,pg_class}')) AS v (a);
--> [min regclass[] | max regclass[]]
--> {pg_type} | {pg_type,pg_class}
