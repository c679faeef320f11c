-- SQL/JSON.
CREATE TABLE doc (id int PRIMARY KEY, name text, body jsonb);
--> CREATE TABLE
INSERT INTO doc VALUES (1, 'a', '{"n": 1, "s": "x", "list": [{"k": 1, "tags": ["p", "q"]}, {"k": 2}]}'),
  (2, NULL, '{"n": "many", "s": null, "list": []}'), (3, 'c', NULL);
--> INSERT 0 3
SELECT id, JSON_OBJECT('id': id, 'name' VALUE name)::jsonb, JSON_OBJECT('name': name ABSENT ON NULL RETURNING jsonb) FROM doc;
--> [id int4 | json_object jsonb | json_object jsonb]
--> 1 | {"id": 1, "name": "a"} | {"name": "a"}
--> 2 | {"id": 2, "name": null} | {}
--> 3 | {"id": 3, "name": "c"} | {"name": "c"}
SELECT JSON_OBJECT(), JSON_ARRAY(), JSON_OBJECT('a': 1), JSON_ARRAY(1, NULL, 'x'), JSON_ARRAY(1, NULL NULL ON NULL RETURNING text);
--> [json_object json | json_array json | json_object json | json_array json | json_array text]
--> {} | [] | {"a" : 1} | [1, "x"] | [1, null]
SELECT JSON_OBJECT('a': 1, 'a': 2 WITH UNIQUE KEYS);
--> ERROR 22030: duplicate JSON object key value: "a"
SELECT JSON_ARRAY('{"a": 1}' FORMAT JSON, '{"a": 1}' RETURNING jsonb);
--> [json_array jsonb]
--> [{"a": 1}, "{\"a\": 1}"]
SELECT JSON_ARRAY(SELECT id FROM doc ORDER BY id)::jsonb;
--> [json_array jsonb]
--> [1, 2, 3]
SELECT JSON_ARRAYAGG(name ORDER BY id RETURNING jsonb), JSON_ARRAYAGG(name ORDER BY id NULL ON NULL RETURNING jsonb),
  JSON_OBJECTAGG(id: name ABSENT ON NULL RETURNING jsonb) FROM doc;
--> [json_arrayagg jsonb | json_arrayagg jsonb | json_objectagg jsonb]
--> ["a", "c"] | ["a", null, "c"] | {"1": "a", "3": "c"}
SELECT jsonb_agg_strict(name ORDER BY id), jsonb_object_agg_strict(id, name) FROM doc;
--> [jsonb_agg_strict jsonb | jsonb_object_agg_strict jsonb]
--> ["a", "c"] | {"1": "a", "3": "c"}
SELECT jsonb_object_agg_unique('k'::text, id) FROM doc;
--> ERROR 22030: duplicate JSON object key value
SELECT JSON('{"a":  1}'), JSON_SCALAR(1.5), JSON_SCALAR('x'::text), JSON_SERIALIZE('{"a": 1}');
--> [json json | json_scalar json | json_scalar json | json_serialize text]
--> {"a":  1} | 1.5 | "\"x\"" | {"a": 1}
SELECT t, t IS JSON, t IS JSON OBJECT, t IS JSON ARRAY, t IS NOT JSON SCALAR, t IS JSON WITH UNIQUE KEYS
  FROM (VALUES ('1'), ('{"a": {"b": 1, "b": 2}}'), ('[1]'), ('{'), (NULL)) v (t);
--> [t text | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> 1 | t | f | f | f | t
--> NULL | NULL | NULL | NULL | NULL | NULL
--> [1] | t | f | t | t | t
--> { | f | f | f | t | f
--> {"a": {"b": 1, "b": 2}} | t | t | f | t | f
SELECT id, JSON_EXISTS(body, '$.list[*] ? (@.k > $least)' PASSING 1 AS least), JSON_EXISTS(body, 'strict $.none' UNKNOWN ON ERROR) FROM doc;
--> [id int4 | json_exists bool | json_exists bool]
--> 1 | t | NULL
--> 2 | f | NULL
--> 3 | NULL | NULL
SELECT id, JSON_VALUE(body, '$.s'), JSON_VALUE(body, '$.n' RETURNING int), JSON_VALUE(body, '$.n' RETURNING int DEFAULT -1 ON ERROR),
  JSON_VALUE(body, '$.none' DEFAULT 'none' ON EMPTY), JSON_VALUE(body, '$.list') FROM doc WHERE id < 3;
--> [id int4 | json_value text | json_value int4 | json_value int4 | json_value text | json_value text]
--> 1 | x | 1 | 1 | none | NULL
--> 2 | NULL | NULL | -1 | none | NULL
SELECT JSON_VALUE(body, '$.n' RETURNING int ERROR ON ERROR) FROM doc WHERE id = 2;
--> ERROR 22P02: invalid input syntax for type integer: "many"
SELECT JSON_VALUE(body, '$.none' ERROR ON EMPTY) FROM doc WHERE id = 1;
--> ERROR 22035: no SQL/JSON item found for specified path
SELECT id, JSON_QUERY(body, '$.list[*].k' WITH WRAPPER), JSON_QUERY(body, '$.list[*].k'), JSON_QUERY(body, '$.s' RETURNING text OMIT QUOTES),
  JSON_QUERY(body, '$.none' EMPTY ARRAY ON EMPTY), JSON_QUERY(body, '$.n' WITH CONDITIONAL WRAPPER) FROM doc WHERE id < 3;
--> [id int4 | json_query jsonb | json_query jsonb | json_query text | json_query jsonb | json_query jsonb]
--> 1 | [1, 2] | NULL | x | [] | 1
--> 2 | NULL | NULL | null | [] | "\"many\""
-- PostgreSQL 18 gives a NULL document the default if the row before it got that.
SELECT JSON_VALUE(body, '$.none' DEFAULT 'none' ON EMPTY) FROM doc WHERE id = 3;
--> [json_value text]
--> NULL
SELECT id, t.* FROM doc, JSON_TABLE(body, '$.list[*]' COLUMNS (place FOR ORDINALITY, k int, tagged bool EXISTS PATH '$.tags',
  tags jsonb PATH '$.tags', other text PATH '$.x' DEFAULT 'no' ON EMPTY)) t;
--> [id int4 | place int4 | k int4 | tagged bool | tags jsonb | other text]
--> 1 | 1 | 1 | t | ["p", "q"] | no
--> 1 | 2 | 2 | f | NULL | no
SELECT id, t.* FROM doc LEFT JOIN JSON_TABLE(body, '$.list[*]' COLUMNS (k int, NESTED PATH '$.tags[*]' COLUMNS (tag text PATH '$'))) t ON true;
--> [id int4 | k int4 | tag text]
--> 1 | 1 | p
--> 1 | 1 | q
--> 1 | 2 | NULL
--> 2 | NULL | NULL
--> 3 | NULL | NULL
-- Stored in definitions.
CREATE VIEW shown AS SELECT id, JSON_VALUE(body, '$.n' RETURNING int DEFAULT 0 ON ERROR) AS n, JSON_OBJECT('a': name RETURNING jsonb) AS o FROM doc;
--> CREATE VIEW
SELECT * FROM shown WHERE id < 3;
--> [id int4 | n int4 | o jsonb]
--> 1 | 1 | {"a": "a"}
--> 2 | 0 | {"a": null}
CREATE VIEW listed AS SELECT id, k FROM doc, JSON_TABLE(body, '$.list[*]' COLUMNS (k int)) t;
--> CREATE VIEW
SELECT * FROM listed;
--> [id int4 | k int4]
--> 1 | 1
--> 1 | 2
CREATE TABLE checked (id int PRIMARY KEY, body text CHECK (body IS JSON OBJECT));
--> CREATE TABLE
INSERT INTO checked VALUES (1, '{}');
--> INSERT 0 1
INSERT INTO checked VALUES (2, '[]');
--> ERROR 23514: new row for relation "checked" violates check constraint "checked_body_check"
CREATE INDEX ON doc (JSON_VALUE(body, '$.s'));
--> CREATE INDEX
SELECT id FROM doc WHERE JSON_VALUE(body, '$.s') = 'x';
--> [id int4]
--> 1
-- The function of version 15 with the same name.
SELECT json_object('{a,1}'), json_object('{a}', '{1}');
--> [json_object json | json_object json]
--> {"a" : "1"} | {"a" : "1"}
SELECT id, k FROM doc, LATERAL JSON_TABLE(body, '$.list[*]' COLUMNS (k int)) t;
--> [id int4 | k int4]
--> 1 | 1
--> 1 | 2
