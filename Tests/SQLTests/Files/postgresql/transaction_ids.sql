-- The type xid8, and the uses of xmin that need no order.
SELECT '010'::xid8::text, '0x10'::xid8::text, '010'::xid::text, pg_typeof(pg_current_xact_id()), to_json('5'::xid8);
--> [text text | text text | text text | pg_typeof regtype | to_json json]
--> 8 | 16 | 8 | xid8 | "\"5\""
CREATE TABLE outbox (id int PRIMARY KEY, writer xid8 NOT NULL DEFAULT pg_current_xact_id());
--> CREATE TABLE
CREATE INDEX ON outbox (writer);
--> CREATE INDEX
INSERT INTO outbox VALUES (1, '010'), (2, '9'), (3, '10');
--> INSERT 0 3
SELECT id, writer::text AS shown FROM outbox WHERE (writer, id) > ('010', 1) ORDER BY writer;
--> [id int4 | shown text]
--> 2 | 9
--> 3 | 10
SELECT min(writer)::text, coalesce(max(writer), '0')::text FROM outbox WHERE writer = ANY ('{010,10}');
--> [min text | coalesce text]
--> 8 | 10
CREATE FUNCTION written_by(x xid8) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT id FROM outbox WHERE writer = x); END';
--> CREATE FUNCTION
SELECT written_by('010');
--> [written_by int4]
--> 1
PREPARE find (xid8) AS SELECT id FROM outbox WHERE writer = $1;
--> PREPARE
EXECUTE find ('011');
--> [id int4]
--> 2
INSERT INTO outbox VALUES (4) RETURNING writer = pg_current_xact_id();
--> [?column? bool]
--> t
--> INSERT 0 1
SELECT id, count(*) FROM (SELECT id, xmin FROM outbox) o GROUP BY xmin, id ORDER BY id, xmin::text;
--> [id int4 | count int8]
--> 1 | 1
--> 2 | 1
--> 3 | 1
--> 4 | 1
SELECT count(xmin::text::bigint % 1000) FROM outbox;
--> [count int8]
--> 4
SELECT relname FROM pg_class WHERE relname = 'outbox' AND xmin::text::bigint > 0 ORDER BY xmin::text::bigint;
--> [relname name]
--> outbox
-- A unique key or an equality can determine the row.
CREATE TABLE blog (id int PRIMARY KEY, name varchar(9) NOT NULL UNIQUE, n int);
--> CREATE TABLE
INSERT INTO blog VALUES (1, 'a', 1), (2, 'b', 0);
--> INSERT 0 2
CREATE VIEW versions AS SELECT id, name, xmin AS version FROM blog;
--> CREATE VIEW
SELECT name, count(*) FROM (SELECT DISTINCT name, version FROM versions) v GROUP BY version, name ORDER BY name;
--> [name varchar(9) | count int8]
--> a | 1
--> b | 1
SELECT o.id FROM outbox o LEFT JOIN versions v ON v.id = o.id GROUP BY o.id, v.version ORDER BY 1;
--> [id int4]
--> 1
--> 2
--> 3
--> 4
SELECT max(xmin::text::bigint) IS NOT NULL FROM blog WHERE name = 'a';
--> [?column? bool]
--> t
SELECT id, count(DISTINCT version::text) FROM versions GROUP BY id ORDER BY id;
--> [id int4 | count int8]
--> 1 | 1
--> 2 | 1
-- The first row changes once, although the second one stays as it is.
SET client_min_messages = error;
--> SET
UPDATE blog SET n = n * 2 WHERE xmin <> '0';
--> UPDATE 2
UPDATE blog SET n = n WHERE id = 1 AND xmin <> '0' RETURNING n, xmin <> '0';
--> [n int4 | ?column? bool]
--> 2 | t
--> UPDATE 1
CREATE TABLE batch (writer xid8 PRIMARY KEY);
--> CREATE TABLE
INSERT INTO batch VALUES ('8'), ('9'), ('10');
--> INSERT 0 3
DELETE FROM batch WHERE writer = ANY ('{010,10}');
--> DELETE 2
