-- Statements whose work must not grow with their tables.
CREATE TABLE sale (id int PRIMARY KEY, buyer int NOT NULL, made int) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE line (sale int, number int, PRIMARY KEY (sale, number)) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE log (n int) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON sale (buyer);
--> CREATE INDEX
CREATE INDEX ON sale (made);
--> CREATE INDEX
INSERT INTO sale SELECT g, g / 4, g / 3 FROM generate_series(1, 3000) g;
--> INSERT 0 3000
INSERT INTO line SELECT g / 2, g % 2 FROM generate_series(1, 3000) g;
--> INSERT 0 3000
INSERT INTO log SELECT generate_series(1, 3000);
--> INSERT 0 3000
CREATE FUNCTION sales() RETURNS SETOF sale STABLE LANGUAGE sql AS 'SELECT * FROM sale';
--> CREATE FUNCTION
CREATE FUNCTION reads_few(query text) RETURNS boolean LANGUAGE plpgsql AS $$
  DECLARE line text; total int := 0;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
      total := total + coalesce(substring(line FROM 'Rows Read: (\d+)')::int, 0);
    END LOOP;
    RETURN total < 500;
  END $$;
--> CREATE FUNCTION
SELECT reads_few('SELECT sum(made) FROM sale');
--> [reads_few bool]
--> f
SELECT reads_few('WITH w AS (UPDATE sale SET made = 0 WHERE id = 77 RETURNING buyer) SELECT id FROM sale JOIN w USING (buyer)');
--> [reads_few bool]
--> t
SELECT reads_few('WITH w AS (DELETE FROM sale WHERE id = 77 RETURNING buyer) DELETE FROM line USING sale s JOIN w USING (buyer) WHERE sale = s.id');
--> [reads_few bool]
--> t
SELECT reads_few('WITH w AS (DELETE FROM sale WHERE id = 88 RETURNING buyer) DELETE FROM sale WHERE id IN (SELECT id FROM sale JOIN w USING (buyer))');
--> [reads_few bool]
--> t
SELECT reads_few('DELETE FROM line WHERE ctid = ANY (ARRAY(SELECT ctid FROM line WHERE sale = 7))');
--> [reads_few bool]
--> t
SELECT reads_few('DELETE FROM line WHERE ctid IN (SELECT ctid FROM line LIMIT 5 FOR UPDATE SKIP LOCKED)');
--> [reads_few bool]
--> t
SELECT reads_few('WITH batch AS (SELECT ctid FROM log LIMIT 5 FOR UPDATE) UPDATE log SET n = 0 FROM batch WHERE log.ctid = batch.ctid');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT made FROM sales() WHERE id = 5');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT id FROM sale ORDER BY made FETCH FIRST 5 ROWS WITH TIES');
--> [reads_few bool]
--> t
-- ORDER BY two keys that allow NULL reads only the first rows. A sparse filter or a large OFFSET reads the table at most once.
CREATE TABLE task (id int PRIMARY KEY, rank int, due int, size int) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON task (rank, due);
--> CREATE INDEX
INSERT INTO task SELECT g, nullif(g % 3, 0), nullif(g % 100, 0), g FROM generate_series(1, 3000) g;
--> INSERT 0 3000
CREATE FUNCTION searches(query text) RETURNS int LANGUAGE plpgsql AS $$
  DECLARE line text; total int := 0;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
      total := total + (line ~ 'Scan .*on task')::int;
    END LOOP;
    RETURN total;
  END $$;
--> CREATE FUNCTION
PREPARE tasks (int) AS SELECT * FROM task ORDER BY rank, due LIMIT 5 OFFSET $1;
--> PREPARE
SELECT searches('SELECT * FROM task ORDER BY rank, due LIMIT 5'), searches('EXECUTE tasks(5)'),
  searches('SELECT * FROM task WHERE size % 2 = 0 ORDER BY rank, due LIMIT 5');
--> [searches int4 | searches int4 | searches int4]
--> 4 | 4 | 4
SELECT searches('SELECT * FROM task ORDER BY rank, due LIMIT 5 OFFSET 2000'), searches('EXECUTE tasks(2000)'),
  searches('SELECT * FROM task WHERE size % 1000 = 0 ORDER BY rank, due LIMIT 5');
--> [searches int4 | searches int4 | searches int4]
--> 1 | 1 | 1
SELECT reads_few('SELECT * FROM task ORDER BY rank, due LIMIT 5'), reads_few('EXECUTE tasks(5)'),
  reads_few('SELECT * FROM task WHERE (rank, due) > (1, 20) ORDER BY rank, due LIMIT 5');
--> [reads_few bool | reads_few bool | reads_few bool]
--> t | t | t
-- A list of rows finds its keys, also if the first column has another type.
CREATE TABLE member (id bigint PRIMARY KEY, name varchar(40), note text) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON member (name);
--> CREATE INDEX
INSERT INTO member SELECT g, 'n' || g, 'a' || g FROM generate_series(1, 3000) g;
--> INSERT 0 3000
SELECT reads_few($$SELECT * FROM member WHERE (name, id) IN (VALUES ('n5', 5), ('n8', 8))$$) AS both_indexed,
  reads_few($$SELECT * FROM member WHERE (note, id) IN (VALUES ('a5', 5), ('a8', 8))$$) AS second_indexed,
  reads_few($$SELECT * FROM member WHERE (name, id) IN (SELECT 'n' || g, g FROM generate_series(1, 3) g)$$) AS computed;
--> [both_indexed bool | second_indexed bool | computed bool]
--> t | t | t
SELECT id FROM member WHERE (note, id) IN (VALUES ('a5', 5), ('a5', 8), ('a9', NULL), (NULL, 7));
--> [id int8]
--> 5
-- A tree with materialized paths, as a content management system has it.
CREATE TABLE page (id int PRIMARY KEY, path text COLLATE "C" NOT NULL UNIQUE, depth int, made int) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE edit (id int PRIMARY KEY, page int, editor int, kind int, name text, UNIQUE (kind, name)) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON edit (page);
--> CREATE INDEX
CREATE INDEX ON edit (editor);
--> CREATE INDEX
INSERT INTO page SELECT g, 'r' || lpad(g::text, 5, '0'), g % 50, g FROM generate_series(1, 10000) g;
--> INSERT 0 10000
INSERT INTO edit SELECT g, g, g / 10, g % 2, g FROM generate_series(1, 3000) g;
--> INSERT 0 3000
ANALYZE page, edit;
--> ANALYZE
SELECT reads_few($$SELECT made FROM page WHERE path LIKE 'r%' AND path <= 'r00007' ORDER BY path DESC LIMIT 1$$) AS previous,
  reads_few($$SELECT made FROM page WHERE path LIKE 'r%' AND path LIKE 'r0001%'$$) AS two_prefixes,
  reads_few($$SELECT made FROM page WHERE path > 'a' AND path > 'r09990'$$) AS two_bounds;
--> [previous bool | two_prefixes bool | two_bounds bool]
--> t | t | t
CREATE FUNCTION steps(query text, pattern text) RETURNS SETOF text LANGUAGE plpgsql AS $$
  DECLARE line text;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN (ANALYZE, VERBOSE) ' || query LOOP
      IF line ~ pattern THEN RETURN NEXT substring(line FROM pattern); END IF;
    END LOOP;
  END $$;
--> CREATE FUNCTION
-- The second IN has the fewest values.
SELECT steps('SELECT made FROM page WHERE id IN (SELECT id FROM page) AND id IN (SELECT page FROM edit WHERE editor = 7)', 'Rows Read: \d+');
--> [steps text]
--> Rows Read: 10
--> Rows Read: 10
-- The subquery runs for the five rows of the result.
SELECT steps('SELECT (SELECT max(editor) FROM edit WHERE page = p.id) FROM page p WHERE id < 1000 ORDER BY made DESC LIMIT 5', 'Rows Read: \d+');
--> [steps text]
--> Rows Read: 5
--> Rows Read: 999
SELECT steps('SELECT (SELECT max(editor) FROM edit WHERE page = p.id), count(*) OVER () FROM page p WHERE id < 1000 ORDER BY id DESC LIMIT 5',
  'Rows Read: \d+');
--> [steps text]
--> Rows Read: 5
--> Rows Read: 999
-- A scan beats an index that only gives the order, or whose range has all rows.
SELECT steps('SELECT made FROM page WHERE depth = 1 ORDER BY path', '\w+ Scan [a-z]+ \w+');
--> [steps text]
--> Seq Scan on page
SELECT steps($$SELECT sum(made) FROM page WHERE path LIKE 'r%'$$, 'Tablet: .*');
--> [steps text]
--> Tablet: SCAN r0
SELECT reads_few('SELECT editor FROM page p LEFT JOIN edit e ON kind IN (0, 1) AND name = p.id::text WHERE p.id < 9');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT made FROM edit e JOIN page p ON name = p.id::varchar(50) WHERE editor = 7');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT made FROM edit e LEFT JOIN page p ON name = p.id::text WHERE editor = 7');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT (SELECT made FROM page p WHERE name = p.id::text) FROM edit e WHERE editor = 7');
--> [reads_few bool]
--> t
CREATE TABLE job (id int PRIMARY KEY, owner int, kind int, approved int, notes jsonb) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON job (owner);
--> CREATE INDEX
CREATE INDEX ON job (approved);
--> CREATE INDEX
CREATE INDEX ON job USING gin (notes);
--> CREATE INDEX
INSERT INTO job SELECT g, g % 5, g % 3, CASE WHEN g % 500 = 0 THEN g END, jsonb_build_object('t' || g % 300, 1) FROM generate_series(1, 3000) g;
--> INSERT 0 3000
ANALYZE job;
--> ANALYZE
SELECT reads_few('SELECT sum(kind) FROM job WHERE NOT (approved IS NULL)');
--> [reads_few bool]
--> t
SELECT reads_few($$SELECT sum(kind) FROM job WHERE notes ? ANY ('{t7,t8}')$$);
--> [reads_few bool]
--> t
SELECT reads_few($$SELECT sum(kind) FROM job WHERE notes @> ANY (ARRAY['{"t7": 1}'::jsonb, '{"t8": 1}'])$$);
--> [reads_few bool]
--> t
PREPARE tagged(text[]) AS SELECT sum(kind) FROM job WHERE notes ? ANY ($1) OR $1 IS NULL;
--> PREPARE
SELECT reads_few($$EXECUTE tagged('{t7}')$$);
--> [reads_few bool]
--> t
PREPARE either(int) AS SELECT sum(kind) FROM job WHERE id = $1 OR approved = $1 OR $1 IS NULL;
--> PREPARE
SELECT reads_few('EXECUTE either(500)');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT name FROM member WHERE id IN (3) AND id IN (SELECT DISTINCT owner FROM job WHERE kind = 1)');
--> [reads_few bool]
--> t
SELECT reads_few($$SELECT made FROM page WHERE id IN (SELECT id FROM page) AND id IN (SELECT id FROM page WHERE path LIKE 'r0001%')$$);
--> [reads_few bool]
--> t
SELECT reads_few($$SELECT made, EXISTS (SELECT FROM line WHERE sale = p.id) FROM page p WHERE path LIKE 'r%' AND id IN (SELECT page FROM edit WHERE editor = 7) ORDER BY made DESC LIMIT 5$$);
--> [reads_few bool]
--> t
SELECT reads_few('SELECT min(id), max(id) FROM job WHERE kind = 1');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT id FROM (SELECT id, row_number() OVER (ORDER BY made DESC) AS n FROM sale) s WHERE n BETWEEN 26 AND 50');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT * FROM (SELECT buyer, count(*) FROM sale GROUP BY buyer) s WHERE buyer > 70 ORDER BY buyer LIMIT 5');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT EXISTS (SELECT FROM job WHERE owner = 1), (SELECT n FROM log LIMIT 1)');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT number FROM line WHERE sale = 3 AND sale IN (SELECT owner FROM job)');
--> [reads_few bool]
--> t
SELECT reads_few('DELETE FROM line WHERE sale IN (SELECT id FROM sale ORDER BY made LIMIT 5)');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT s.id, (SELECT max(number) FROM line WHERE sale = s.id) FROM sale s JOIN job j ON j.id = s.id WHERE owner = 1 ORDER BY s.id DESC LIMIT 5');
--> [reads_few bool]
--> t
CREATE VIEW own_sales WITH (security_barrier) AS SELECT * FROM sale WHERE buyer > 5;
--> CREATE VIEW
SELECT reads_few('SELECT max(made) FROM own_sales');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT s.id FROM own_sales s JOIN job j ON j.id = s.id ORDER BY made DESC LIMIT 5');
--> [reads_few bool]
--> t
CREATE TABLE reply (id int PRIMARY KEY, sale int, hidden boolean) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON reply (sale);
--> CREATE INDEX
INSERT INTO reply SELECT g, CASE WHEN g % 2 = 0 THEN 1 ELSE g END, false FROM generate_series(1, 3000) g;
--> INSERT 0 3000
ANALYZE reply;
--> ANALYZE
SELECT reads_few('SELECT made FROM sale WHERE id = 1 AND id IN (SELECT sale FROM reply WHERE NOT hidden)');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT made FROM sale s WHERE id = 1 AND EXISTS (SELECT FROM reply WHERE sale = s.id)');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT id FROM own_sales WHERE id IN (SELECT id FROM job WHERE owner = 1) ORDER BY id DESC LIMIT 5');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT min(id), max(id) FROM (SELECT id FROM sale UNION ALL SELECT id FROM reply) u');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT min(id), max(id) FROM (SELECT id FROM sale UNION ALL SELECT id FROM job) u');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT * FROM line WHERE sale = 1 AND sale IN (SELECT a.sale FROM reply a JOIN reply b ON b.id = a.id)');
--> [reads_few bool]
--> t
SELECT reads_few('SELECT id FROM sale s WHERE EXISTS (SELECT FROM sale a JOIN job j ON j.id = a.id WHERE a.buyer = s.buyer AND a.made = 7)');
--> [reads_few bool]
--> t
CREATE TABLE article (id int PRIMARY KEY, locker int) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON article (locker);
--> CREATE INDEX
INSERT INTO article SELECT g, CASE WHEN g < 3 THEN 1 END FROM generate_series(1, 3000) g;
--> INSERT 0 3000
CREATE TABLE editor (id int PRIMARY KEY) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
INSERT INTO editor SELECT generate_series(1, 200);
--> INSERT 0 200
ANALYZE article, editor;
--> ANALYZE
SELECT reads_few('SELECT DISTINCT e.id FROM editor e JOIN article ON locker = e.id');
--> [reads_few bool]
--> t
CREATE INDEX ON article ((id % 3000));
--> CREATE INDEX
SELECT reads_few('SELECT r.id FROM reply r JOIN article a ON a.id = r.sale WHERE a.id % 3000 = 7 ORDER BY r.id DESC LIMIT 5');
--> [reads_few bool]
--> t
