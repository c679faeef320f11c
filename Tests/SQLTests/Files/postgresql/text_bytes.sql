-- Text is its bytes. The statements have an accented e as one code point and as two, and U+0301 after quotes and commas.
CREATE TABLE word (k text PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE mention (id int PRIMARY KEY, k text REFERENCES word);
--> CREATE TABLE
INSERT INTO word VALUES ('é', 1);
--> INSERT 0 1
INSERT INTO mention VALUES (1, 'é'), (2, 'é');
--> ERROR 23503: insert or update on table "mention" violates foreign key constraint "mention_k_fkey"
INSERT INTO word VALUES ('é', 2), ('é', 3) ON CONFLICT (k) DO UPDATE SET n = excluded.n;
--> INSERT 0 2
SELECT octet_length(k), n FROM word ORDER BY n;
--> [octet_length int4 | n int4]
--> 3 | 2
--> 2 | 3
SELECT n FROM word WHERE k = 'é';
--> [n int4]
--> 3
SELECT n FROM word WHERE k = 'é';
--> [n int4]
--> 2
SELECT octet_length(replace('café', 'é', 'é')), 'é' = 'é', 'é' IN ('é', 'x'), 'é' ~ 'é', 'é' ~ 'é';
--> [octet_length int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> 6 | f | f | t | f
SELECT ARRAY['é'] @> ARRAY['é'], array_position(ARRAY['é', 'é'], 'é'), cardinality(array_remove(ARRAY['é', 'é'], 'é')), ARRAY['́', 'a,́', '"́']::text::text[];
--> [?column? bool | array_position int4 | cardinality int4 | array text[]]
--> f | 2 | 1 | {́,"a,́","\"́"}
SELECT j, j -> 'é', j - 'é', j - ARRAY['é'], j @> '{"é": 1}', jsonb_path_query_first(j, '$."é"') FROM (SELECT '{"é": 1, "é": 2}'::jsonb) t (j);
--> [j jsonb | ?column? jsonb | ?column? jsonb | ?column? jsonb | ?column? bool | jsonb_path_query_first jsonb]
--> {"é": 1, "é": 2} | 2 | {"é": 2} | {"é": 1} | f | 2
SELECT count(DISTINCT k), cardinality(array_agg(DISTINCT k)), jsonb_object_agg(k, n) FROM word;
--> [count int8 | cardinality int4 | jsonb_object_agg jsonb]
--> 2 | 2 | {"é": 3, "é": 2}
SELECT quote_literal('a''́'), quote_ident('a"́'), format('%L %I', 'b''́', '"́'), split_part(E'a\r\nb', E'\n', 2), string_to_array('a,́b', ',');
--> [quote_literal text | quote_ident text | format text | split_part text | string_to_array text[]]
--> 'a''́' | "\"a\"\"́\"" | 'b''́' """́" | b | {a,́b}
CREATE TYPE accent AS ENUM ('é', 'é');
--> CREATE TYPE
SELECT 'é'::accent < 'é'::accent, octet_length('é'::accent::text);
--> [?column? bool | octet_length int4]
--> t | 3
CREATE TABLE "é" ("é" int, "é" int NOT NULL, """́" text CHECK ("""́" <> 'a''́b'), "́x" int UNIQUE, U&"a\0001b" int);
--> CREATE TABLE
CREATE TABLE "é" (n int);
--> CREATE TABLE
INSERT INTO "é" VALUES (1, 2, 'x', 3, 4) RETURNING "é", "é", U&"a\0001b";
--> [é int4 | é int4 | "a\x01b" int4]
--> 2 | 1 | 4
--> INSERT 0 1
INSERT INTO "é" VALUES (1, 2, 'a''́b', 5, 4);
--> ERROR 23514: new row for relation "é" violates check constraint "é_"́_check"
INSERT INTO "é" VALUES (1, 2, 'y', 3, 4);
--> ERROR 23505: duplicate key value violates unique constraint "é_́x_key"
SELECT count(*) FROM "é";
--> [count int8]
--> 1
SELECT count(*) FROM "é";
--> [count int8]
--> 0
SELECT '"é"'::regclass = '"é"'::regclass;
--> [?column? bool]
--> f
CREATE TABLE part (k text) PARTITION BY LIST (k);
--> CREATE TABLE
CREATE TABLE part_one PARTITION OF part FOR VALUES IN ('é');
--> CREATE TABLE
CREATE TABLE part_two PARTITION OF part FOR VALUES IN ('é', 'a''́');
--> CREATE TABLE
INSERT INTO part VALUES ('é'), ('é'), ('é'), ('a''́');
--> INSERT 0 4
SELECT (SELECT count(*) FROM part_one), (SELECT count(*) FROM part_two), (SELECT count(*) FROM part WHERE k IN ('é', 'é'));
--> [count int8 | count int8 | count int8]
--> 1 | 3 | 3
SELECT octet_length(k), count(*) FROM part GROUP BY k ORDER BY 1;
--> [octet_length int4 | count int8]
--> 2 | 1
--> 3 | 2
--> 4 | 1
PREPARE "é" AS SELECT 1;
--> PREPARE
PREPARE "é" AS SELECT 2;
--> PREPARE
EXECUTE "é";
--> [?column? int4]
--> 2
DEALLOCATE "é";
--> DEALLOCATE
DEALLOCATE "é";
--> DEALLOCATE
CREATE TABLE control (id int PRIMARY KEY, s text);
--> CREATE TABLE
INSERT INTO control VALUES (1, E'a\001T7\001c'), (2, 'ac'), (3, E'\001'), (4, 'a''́');
--> INSERT 0 4
CREATE INDEX ON control (id) WHERE s = E'a\001T7\001c';
--> CREATE INDEX
CREATE INDEX ON control (id) WHERE s = 'a''́';
--> CREATE INDEX
CREATE INDEX ON control ((s || E'\001'));
--> CREATE INDEX
SELECT id FROM control WHERE s = E'a\001T7\001c';
--> [id int4]
--> 1
SELECT id FROM control WHERE s = 'a''́';
--> [id int4]
--> 4
SELECT id FROM control WHERE s || E'\001' = E'\001\001';
--> [id int4]
--> 3
-- A driver sends back as varchar what it has read from a char(n).
CREATE TABLE padded (code char(4) PRIMARY KEY);
--> CREATE TABLE
INSERT INTO padded VALUES ('ab'), ('c');
--> INSERT 0 2
SELECT code, code = 'ab  '::varchar, 'c '::varchar <= code, code = 'ab  '::text FROM padded;
--> [code char(4) | ?column? bool | ?column? bool | ?column? bool]
--> "ab  " | t | f | f
--> "c   " | f | t | f
SELECT code FROM padded WHERE code = 'ab  '::varchar;
--> [code char(4)]
--> "ab  "
DROP TABLE padded;
--> DROP TABLE
SET app."é" = 'composed';
--> SET
SET app.U&"e\0301" = 'combined';
--> SET
SELECT current_setting('app.é'), current_setting(U&'app.e\0301');
--> [current_setting text | current_setting text]
--> composed | combined
