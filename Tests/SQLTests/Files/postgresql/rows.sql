-- Rows as values, records from JSON, and domains within arrays and composite types.
CREATE TYPE row_mood AS ENUM ('sad', 'glad');
--> CREATE TYPE
CREATE TABLE row_people (id int PRIMARY KEY, name text, born date, tags text[], mood row_mood, pay numeric(6,2));
--> CREATE TABLE
INSERT INTO row_people VALUES (2, 'Ada "A", (x)', '1815-12-10', '{a,"b c"}', 'glad', 10), (10, NULL, NULL, NULL, NULL, 9.5), (3, '', '2000-01-01', '{}', 'sad', NULL);
--> INSERT 0 3
CREATE TABLE row_pets (id int PRIMARY KEY, owner int, name text);
--> CREATE TABLE
INSERT INTO row_pets VALUES (1, 2, 'Puff'), (2, 2, NULL);
--> INSERT 0 2
SELECT ROW(1, 'a b', NULL, true, ARRAY[1, 2], ROW(2.50, '')), ROW(), ROW() IS NULL, (1, 2)::text;
--> [row record | row record | ?column? bool | row text]
--> (1,"a b",,t,"{1,2}","(2.50,"""")") | () | t | (1,2)
SELECT p::text, ROW(p.*, 1), (p).name FROM row_people p ORDER BY p;
--> [p text | row record | name text]
--> (10,,,,,9.50) | (10,,,,,9.50,1) | NULL
--> (2,"Ada ""A"", (x)",1815-12-10,"{a,""b c""}",glad,10.00) | (2,"Ada ""A"", (x)",1815-12-10,"{a,""b c""}",glad,10.00,1) | Ada "A", (x)
--> (3,"",2000-01-01,{},sad,) | (3,"",2000-01-01,{},sad,,1) | ""
SELECT id FROM row_people ORDER BY (pay, id) DESC;
--> [id int4]
--> 3
--> 2
--> 10
SELECT row_to_json(p), to_jsonb(p.*), row_to_json(p, true) FROM row_people p ORDER BY id;
--> [row_to_json json | to_jsonb jsonb | row_to_json json]
--> {"id":2,"name":"Ada \"A\", (x)","born":"1815-12-10","tags":["a","b c"],"mood":"glad","pay":10.00} | {"id": 2, "pay": 10.00, "born": "1815-12-10", "mood": "glad", "name": "Ada \"A\", (x)", "tags": ["a", "b c"]} | "{\"id\":2,\n \"name\":\"Ada \\\"A\\\", (x)\",\n \"born\":\"1815-12-10\",\n \"tags\":[\"a\",\"b c\"],\n \"mood\":\"glad\",\n \"pay\":10.00}"
--> {"id":3,"name":"","born":"2000-01-01","tags":[],"mood":"sad","pay":null} | {"id": 3, "pay": null, "born": "2000-01-01", "mood": "sad", "name": "", "tags": []} | "{\"id\":3,\n \"name\":\"\",\n \"born\":\"2000-01-01\",\n \"tags\":[],\n \"mood\":\"sad\",\n \"pay\":null}"
--> {"id":10,"name":null,"born":null,"tags":null,"mood":null,"pay":9.50} | {"id": 10, "pay": 9.50, "born": null, "mood": null, "name": null, "tags": null} | "{\"id\":10,\n \"name\":null,\n \"born\":null,\n \"tags\":null,\n \"mood\":null,\n \"pay\":9.50}"
SELECT p.id, json_agg(t ORDER BY t.id), count(t) FROM row_people p LEFT JOIN row_pets t ON t.owner = p.id GROUP BY p.id ORDER BY 1;
--> [id int4 | json_agg json | count int8]
--> 2 | "[{\"id\":1,\"owner\":2,\"name\":\"Puff\"}, \n {\"id\":2,\"owner\":2,\"name\":null}]" | 2
--> 3 | [null] | 0
--> 10 | [null] | 0
SELECT array_agg((id, mood) ORDER BY id), count(DISTINCT (id % 2, 1)) FROM row_people;
--> [array_agg record[] | count int8]
--> {"(2,glad)","(3,sad)","(10,)"} | 2
SELECT array_to_json(array_agg(q ORDER BY id)) FROM (SELECT id, ROW(name, born) AS r FROM row_people) q;
--> [array_to_json json]
--> [{"id":2,"r":{"f1":"Ada \"A\", (x)","f2":"1815-12-10"}},{"id":3,"r":{"f1":"","f2":"2000-01-01"}},{"id":10,"r":{"f1":null,"f2":null}}]
SELECT a.id, b.id, a = b, a < b, a IS DISTINCT FROM b FROM row_people a, row_people b ORDER BY 1, 2;
--> [id int4 | id int4 | ?column? bool | ?column? bool | ?column? bool]
--> 2 | 2 | t | f | f
--> 2 | 3 | f | t | t
--> 2 | 10 | f | t | t
--> 3 | 2 | f | f | t
--> 3 | 3 | t | f | f
--> 3 | 10 | f | t | t
--> 10 | 2 | f | f | t
--> 10 | 3 | f | f | t
--> 10 | 10 | t | f | f
SELECT id, p IS NULL, p IS NOT NULL FROM row_people p ORDER BY id;
--> [id int4 | ?column? bool | ?column? bool]
--> 2 | f | t
--> 3 | f | f
--> 10 | f | f
SELECT (q.r).* FROM (SELECT p AS r FROM row_people p) q ORDER BY 1;
--> [id int4 | name text | born date | tags text[] | mood user-defined | pay numeric(6,2)]
--> 2 | Ada "A", (x) | 1815-12-10 | {a,"b c"} | glad | 10.00
--> 3 | "" | 2000-01-01 | {} | sad | NULL
--> 10 | NULL | NULL | NULL | NULL | 9.50
SELECT x FROM (SELECT ROW(10, 'a'::text) AS x UNION SELECT ROW(9, 'b'::text)) s ORDER BY 1;
--> [x record]
--> (9,b)
--> (10,a)
SELECT min(tags), max(tags), max(ARRAY[id]) FROM row_people;
--> [min text[] | max text[] | max int4[]]
--> {} | {a,"b c"} | {10}
SELECT ARRAY(SELECT ARRAY[n, n * 2] FROM generate_series(1, 3) n), ARRAY(SELECT mood FROM row_people ORDER BY id);
--> [array int4[] | array user-defined]
--> {{1,2},{2,4},{3,6}} | {glad,sad,NULL}
SELECT (1).*;
--> ERROR 42809: type integer is not composite
SELECT (p).nothing FROM row_people p;
--> ERROR 42703: column p.nothing does not exist
SELECT json_each('{"a": [1,  2], "b": null, "a": "x"}');
--> [json_each record]
--> (a,"""x""")
--> (a,"[1,  2]")
--> (b,null)
SELECT (jsonb_each_text(to_jsonb(t))).* FROM row_pets t ORDER BY 1, 2;
--> [key text | value text]
--> id | 1
--> id | 2
--> name | Puff
--> name | NULL
--> owner | 2
--> owner | 2
SELECT t.id, e.* FROM row_pets t, jsonb_each(to_jsonb(t)) WITH ORDINALITY e(k) ORDER BY 1, 2;
--> [id int4 | k text | value jsonb | ordinality int8]
--> 1 | id | 1 | 1
--> 1 | name | "\"Puff\"" | 2
--> 1 | owner | 2 | 3
--> 2 | id | 2 | 1
--> 2 | name | null | 2
--> 2 | owner | 2 | 3
SELECT * FROM json_populate_record(NULL::row_people, '{"id": "7", "tags": [["a"], [null]], "mood": "sad", "pay": 1.005, "x": 1}');
--> [id int4 | name text | born date | tags text[] | mood user-defined | pay numeric(6,2)]
--> 7 | NULL | NULL | {{a},{NULL}} | sad | 1.01
INSERT INTO row_pets SELECT * FROM jsonb_populate_recordset(NULL::row_pets, '[{"id": 5}, {"id": 6, "name": "Rex"}]') RETURNING to_json(row_pets);
--> [to_json json]
--> {"id":5,"owner":null,"name":null}
--> {"id":6,"owner":null,"name":"Rex"}
--> INSERT 0 2
SELECT (json_populate_record(t, '{"name": "new"}')).* FROM row_pets t ORDER BY 1;
--> [id int4 | owner int4 | name text]
--> 1 | 2 | new
--> 2 | 2 | new
--> 5 | NULL | new
--> 6 | NULL | new
SELECT * FROM json_to_record('{"a": [1, "2"], "b": {"c":  1}, "c": null}') AS x(a int[], b json, c jsonb, d text);
--> [a int4[] | b json | c jsonb | d text]
--> {1,2} | {"c":  1} | NULL | NULL
SELECT * FROM json_to_record('{"a": [[1], [2, 3]]}') AS x(a int[]);
--> ERROR 22P02: malformed JSON array
SELECT * FROM json_to_record('{"a": 1}') AS x(a int[]);
--> ERROR 22P02: expected JSON array
SELECT * FROM json_to_recordset('{"a": 1}') AS x(a int);
--> ERROR 22023: cannot call json_to_recordset on an object
SELECT * FROM json_populate_record(NULL::row_people, '{"mood": "mad"}');
--> ERROR 22P02: invalid input value for enum row_mood: "mad"
CREATE DOMAIN row_count AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE TYPE row_span AS (low row_count, high int);
--> CREATE TYPE
CREATE DOMAIN row_ordered AS row_span CHECK ((VALUE).low <= (VALUE).high);
--> CREATE DOMAIN
CREATE TABLE row_parts (id int PRIMARY KEY, counts row_count[], span row_ordered, spans row_span[]);
--> CREATE TABLE
INSERT INTO row_parts VALUES (1, '{1,2}', '(1,2)', ARRAY[(1, 2), (10, 3)]::row_span[]);
--> INSERT 0 1
INSERT INTO row_parts (id, counts[1], counts[2], span.low, span.high) VALUES (2, 5, 6, 7, 8);
--> INSERT 0 1
INSERT INTO row_parts (id, counts) VALUES (3, '{1,0}');
--> ERROR 23514: value for domain row_count violates check constraint "row_count_check"
INSERT INTO row_parts (id, counts) VALUES (3, ARRAY[-1]);
--> ERROR 23514: value for domain row_count violates check constraint "row_count_check"
INSERT INTO row_parts (id, span) VALUES (3, '(0,1)');
--> ERROR 23514: value for domain row_count violates check constraint "row_count_check"
INSERT INTO row_parts (id, spans) VALUES (3, '{"(0,1)"}');
--> ERROR 23514: value for domain row_count violates check constraint "row_count_check"
COPY row_parts (id, counts) FROM STDIN;
4	{1,-1}
\.
--> ERROR 23514: value for domain row_count violates check constraint "row_count_check"
UPDATE row_parts SET counts[1] = counts[1] - 1;
--> ERROR 23514: value for domain row_count violates check constraint "row_count_check"
UPDATE row_parts SET span.low = 100;
--> ERROR 23514: value for domain row_ordered violates check constraint "row_ordered_check"
UPDATE row_parts SET span.low = 100, span.high = 200, spans[2].high = 4;
--> UPDATE 2
SELECT id, counts, span, spans, counts[2] + 1, 2 = ANY (counts) FROM row_parts ORDER BY id;
--> [id int4 | counts user-defined | span user-defined | spans user-defined | ?column? int4 | ?column? bool]
--> 1 | {1,2} | (100,200) | {"(1,2)","(10,4)"} | 3 | t
--> 2 | {5,6} | (100,200) | [2:2]={"(,4)"} | 7 | f
SELECT s.low + 0, s.high FROM row_parts, unnest(spans) s ORDER BY 1;
--> [?column? int4 | high int4]
--> 1 | 2
--> 10 | 4
--> NULL | 4
ALTER DOMAIN row_count ADD CHECK (VALUE < 1000);
--> ERROR 0A000: cannot alter type "row_count" because column "row_parts.counts" uses it
COMMENT ON DOMAIN row_count IS 'above zero';
--> COMMENT
SELECT obj_description('row_count'::regtype, 'pg_type');
--> [obj_description text]
--> above zero
DROP TABLE row_people, row_pets, row_parts;
--> DROP TABLE
DROP TYPE row_ordered;
--> DROP TYPE
DROP TYPE row_span, row_mood;
--> DROP TYPE
DROP DOMAIN row_count;
--> DROP DOMAIN
-- A row beside a subquery: NULL without a row, an error with several.
CREATE TABLE spot (id int PRIMARY KEY, x int, tag text, size numeric(4,1), seen date);
--> CREATE TABLE
INSERT INTO spot VALUES (1, 1, 'a', 1, '2024-01-01'), (2, 1, 'b', 2, NULL), (3, 2, NULL, 3, '2024-01-03');
--> INSERT 0 3
SELECT (1, 'a') = (SELECT x, tag FROM spot WHERE id = 1), (1, 'a') = (SELECT x, tag FROM spot WHERE id = 9), (1, 'a') < (SELECT x, tag FROM spot WHERE id = 2);
--> [?column? bool | ?column? bool | ?column? bool]
--> t | NULL | t
SELECT (1, 'a') = (SELECT x, tag FROM spot);
--> ERROR 21000: more than one row returned by a subquery used as an expression
SELECT (1, 2) = (SELECT 1);
--> ERROR 42601: subquery has too few columns
SELECT id FROM spot WHERE (x, id) > (SELECT x, id FROM spot ORDER BY id LIMIT 1) ORDER BY id;
--> [id int4]
--> 2
--> 3
SELECT id FROM spot a WHERE (size, id) = (SELECT size, id FROM spot b WHERE b.x = a.x ORDER BY id DESC LIMIT 1) ORDER BY id;
--> [id int4]
--> 2
--> 3
SELECT id FROM spot a WHERE (x, id) <> (SELECT min(x), max(id) FROM spot b WHERE b.x = a.x) ORDER BY id;
--> [id int4]
--> 1
UPDATE spot a SET (tag, size, seen) = (SELECT tag, size, seen FROM spot b WHERE b.id < a.id ORDER BY id DESC LIMIT 1);
--> UPDATE 3
SELECT * FROM spot ORDER BY id;
--> [id int4 | x int4 | tag text | size numeric(4,1) | seen date]
--> 1 | 1 | NULL | NULL | NULL
--> 2 | 1 | a | 1.0 | 2024-01-01
--> 3 | 2 | b | 2.0 | NULL
CREATE VIEW last_spot AS SELECT id FROM spot WHERE (x, id) = (SELECT x, id FROM spot ORDER BY id DESC LIMIT 1);
--> CREATE VIEW
SELECT * FROM last_spot;
--> [id int4]
--> 3
DROP VIEW last_spot;
--> DROP VIEW
