-- Negative zero is stored, and equals zero.
CREATE TABLE gauge (id int PRIMARY KEY, d float8, r real);
--> CREATE TABLE
INSERT INTO gauge VALUES (1, 0, '-0'), (2, '-0', 0), (3, -0.0, 2), (4, 3, 'NaN') RETURNING *;
--> [id int4 | d float8 | r float4]
--> 1 | 0 | -0
--> 2 | -0 | 0
--> 3 | 0 | 2
--> 4 | 3 | NaN
--> INSERT 0 4
ALTER TABLE gauge ADD e float8 DEFAULT '-0', ADD f float8 DEFAULT 5;
--> ALTER TABLE
CREATE INDEX ON gauge (d);
--> CREATE INDEX
SELECT *, f / 2, atan2(d, -1) FROM gauge WHERE d = 0;
--> [id int4 | d float8 | r float4 | e float8 | f float8 | ?column? float8 | atan2 float8]
--> 1 | 0 | -0 | -0 | 5 | 2.5 | 3.141592653589793
--> 2 | -0 | 0 | -0 | 5 | 2.5 | -3.141592653589793
--> 3 | 0 | 2 | -0 | 5 | 2.5 | 3.141592653589793
UPDATE gauge SET d = -d, r = round(-0.1::float8) WHERE id < 3 RETURNING d, r;
--> [d float8 | r float4]
--> -0 | -0
--> 0 | -0
--> UPDATE 2
SELECT a.d, b.d FROM gauge a JOIN gauge b ON b.id = a.id + 1 ORDER BY a.id;
--> [d float8 | d float8]
--> -0 | 0
--> 0 | 0
--> 0 | 3
SELECT count(DISTINCT d), count(*) FILTER (WHERE d::text = '-0') FROM gauge;
--> [count int8 | count int8]
--> 2 | 1
ALTER TABLE gauge ALTER d TYPE text, ALTER e TYPE real;
--> ALTER TABLE
ALTER TABLE gauge ALTER d TYPE float8 USING d::float8;
--> ALTER TABLE
SELECT * FROM gauge;
--> [id int4 | d float8 | r float4 | e float4 | f float8]
--> 1 | -0 | -0 | -0 | 5
--> 2 | 0 | -0 | -0 | 5
--> 3 | 0 | 2 | -0 | 5
--> 4 | 3 | NaN | -0 | 5
SELECT sum(d) FROM gauge WHERE id = 1 UNION ALL SELECT '-0' UNION ALL SELECT 0;
--> [sum float8]
--> -0
--> -0
--> 0
CREATE TABLE level (d float8 PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE reading (id int PRIMARY KEY, d float8 REFERENCES level);
--> CREATE TABLE
INSERT INTO level VALUES ('-0');
--> INSERT 0 1
INSERT INTO level VALUES (0);
--> ERROR 23505: duplicate key value violates unique constraint "level_pkey"
INSERT INTO reading VALUES (1, 0);
--> INSERT 0 1
DELETE FROM level;
--> ERROR 23503: update or delete on table "level" violates foreign key constraint "reading_d_fkey" on table "reading"
SELECT * FROM level l JOIN reading r ON l.d = r.d;
--> [d float8 | id int4 | d float8]
--> -0 | 1 | 0
-- Arrays of objects follow renames, and checks and conversions still see names.
CREATE TYPE mood AS ENUM ('calm');
--> CREATE TYPE
CREATE TABLE list (id int PRIMARY KEY, tables regclass[] CHECK (tables::text <> '{reading}'), types regtype[]);
--> CREATE TABLE
INSERT INTO list VALUES (1, '{gauge,pg_class}', '{int4,mood}'), (2, ARRAY['gauge'::regclass], ARRAY['mood'::regtype]);
--> INSERT 0 2
INSERT INTO list VALUES (3, '{reading}');
--> ERROR 23514: new row for relation "list" violates check constraint "list_tables_check"
UPDATE list SET tables[2] = 'level', types = types || 'mood'::regtype WHERE id = 2;
--> UPDATE 1
CREATE TABLE choice (tables regclass[] UNIQUE);
--> CREATE TABLE
INSERT INTO choice VALUES ('{gauge}');
--> INSERT 0 1
ALTER TABLE gauge RENAME TO meter;
--> ALTER TABLE
ALTER TYPE mood RENAME TO temper;
--> ALTER TYPE
-- unpartitioned: the renamed table still has the names of its partitions
CREATE TABLE gauge (id int);
--> CREATE TABLE
SELECT tables, types, tables::text[], to_json(types), array_to_string(tables, '+'), 'meter'::regclass = ANY (tables), tables @> '{gauge}',
  tables[1] FROM list;
--> [tables regclass[] | types regtype[] | tables text[] | to_json json | array_to_string text | ?column? bool | ?column? bool | tables regclass]
--> {meter,level} | {temper,temper} | {meter,level} | ["temper","temper"] | meter+level | t | f | meter
--> {meter,pg_class} | {integer,temper} | {meter,pg_class} | ["integer","temper"] | meter+pg_class | t | f | meter
SELECT id, unnest(tables) FROM list WHERE tables = '{meter,level}';
--> [id int4 | unnest regclass]
--> 2 | level
--> 2 | meter
SELECT tables FROM choice UNION SELECT '{meter}';
--> [tables regclass[]]
--> {meter}
SELECT tables FROM choice INTERSECT SELECT '{meter}';
--> [tables regclass[]]
--> {meter}
INSERT INTO choice VALUES ('{meter}');
--> ERROR 23505: duplicate key value violates unique constraint "choice_tables_key"
INSERT INTO choice VALUES ('{gauge}');
--> INSERT 0 1
UPDATE list SET types = types::text::regtype[];
--> UPDATE 2
ALTER TABLE list ALTER types TYPE text;
--> ALTER TABLE
SELECT types FROM list;
--> [types text]
--> {integer,temper}
--> {temper,temper}
ALTER TABLE choice ALTER tables TYPE text;
--> ALTER TABLE
-- differs: shards would print the former name
--< ERROR 0A000: cannot convert column "tables", because its objects have other names now
-- A whole row has its table's type.
CREATE FUNCTION kind(level) RETURNS text LANGUAGE sql AS $$ SELECT 'level' $$;
--> CREATE FUNCTION
CREATE FUNCTION kind(gauge) RETURNS text LANGUAGE sql AS $$ SELECT 'gauge' $$;
--> CREATE FUNCTION
INSERT INTO gauge VALUES (1) RETURNING pg_typeof(gauge);
--> [pg_typeof regtype]
--> gauge
--> INSERT 0 1
SELECT g, pg_typeof(g), pg_typeof(ROW(1)::gauge), pg_typeof(s), pg_typeof(s.l), kind(g), kind(s.l) FROM gauge g, (SELECT l FROM level l) s;
--> [g user-defined | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | kind text | kind text]
--> (1) | gauge | gauge | record | level | gauge | level
-- Groups and back references.
SELECT 'b' ~ '(a)?$\1*', 'a' ~ '^(a?)*$\1', 'ab ab' ~ '^(\w+) \1$', 'aA' ~* '(a)\1', 'b' ~ ANY ('{"(a)?$\\1*"}');
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> f | f | t | t | f
SELECT substring('abc' FROM '(a|ab).*'), regexp_match('ab', '((a)|b)+'), regexp_replace('abc', '(a|ab)(.*)', '\2\1'),
  regexp_matches('abcd', '(a|ab)(c|bcd)(d*)'), substring('abc' SIMILAR '#"(a|ab)#"%' ESCAPE '#');
--> [substring text | regexp_match text[] | regexp_replace text | regexp_matches text[] | substring text]
--> ab | {b,NULL} | cab | {ab,c,d} | ab
-- XML must be well-formed.
SELECT '<a b="&lt;" c = ''&#x41;''>&#66;<!-- & --></a >'::xml, '<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>'::xml;
--> [xml type 142 | xml type 142]
--> <a b="&lt;" c = '&#x41;'>&#66;<!-- & --></a > | <!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>
SELECT '<a>R & D</a>'::xml;
--> ERROR 2200N: invalid XML content
SELECT '<a b=1/>'::xml;
--> ERROR 2200N: invalid XML content
SELECT '<a b="1" b="2"/>'::xml;
--> ERROR 2200N: invalid XML content
SELECT '&nbsp;'::xml;
--> ERROR 2200N: invalid XML content
-- The declaration of XML is stored as written, and printed without its defaults.
SELECT x, x::varchar AS kept, ARRAY[x], to_json(x), concat(x) FROM (VALUES (E'<?xml version="1.0" encoding="UTF-8"?>\n<a/>'::xml),
  ('<?xml version = ''1.1'' ?><a/>'), ('<?xml version="1.0" standalone="no"?>b'), ('<?xml-stylesheet a?>')) AS v (x);
--> [x type 142 | kept varchar | array type 143 | to_json json | concat text]
--> <?xml version="1.0" standalone="no"?>b | <?xml version="1.0" standalone="no"?>b | {"<?xml version=\"1.0\" standalone=\"no\"?>b"} | "\"<?xml version=\\\"1.0\\\" standalone=\\\"no\\\"?>b\"" | <?xml version="1.0" standalone="no"?>b
--> <?xml version="1.1"?><a/> | <?xml version = '1.1' ?><a/> | {"<?xml version=\"1.1\"?><a/>"} | "\"<?xml version=\\\"1.1\\\"?><a/>\"" | <?xml version="1.1"?><a/>
--> <?xml-stylesheet a?> | <?xml-stylesheet a?> | {"<?xml-stylesheet a?>"} | "\"<?xml-stylesheet a?>\"" | <?xml-stylesheet a?>
--> <a/> | "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<a/>" | {<a/>} | "\"<a/>\"" | <a/>
SELECT '<?xml encoding="UTF-8"?><a/>'::xml;
--> ERROR 2200N: invalid XML content: invalid XML declaration
SELECT '<?xml version="1.0" standalone="maybe"?><a/>'::xml;
--> ERROR 2200N: invalid XML content: invalid XML declaration
SELECT ' <?xml version="1.0"?><a/>'::xml;
--> ERROR 2200N: invalid XML content
