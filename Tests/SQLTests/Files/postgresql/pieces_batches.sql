-- Join keys that exceed one request go in batches. Some keys are long, so that few of them do.
CREATE TABLE page (id int PRIMARY KEY, path text, site int, kind int DEFAULT 1);
--> CREATE TABLE
CREATE INDEX ON page (kind);
--> CREATE INDEX
CREATE INDEX ON page (path);
--> CREATE INDEX
CREATE TABLE hit (id int PRIMARY KEY, path text);
--> CREATE TABLE
CREATE TABLE site (id int PRIMARY KEY, size int);
--> CREATE TABLE
INSERT INTO page SELECT i, i, i FROM generate_series(1, 2000) i;
--> INSERT 0 2000
INSERT INTO hit SELECT i, i / 2 || CASE WHEN i % 10 = 0 THEN repeat('a', 50000) ELSE '' END FROM generate_series(2, 201) i;
--> INSERT 0 200
INSERT INTO site SELECT i, 1 FROM generate_series(1, 2000) i;
--> INSERT 0 2000
-- The rows that shards return; 0 unless tables are split.
CREATE FUNCTION fetched(query text) RETURNS int LANGUAGE plpgsql AS $$ DECLARE line text; total int := 0; BEGIN IF to_regclass('kunlog.pieces') IS NULL THEN RETURN 0; END IF; IF NOT EXISTS (SELECT FROM kunlog.pieces) THEN RETURN 0; END IF; FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP total := total + coalesce(substring(line FROM '^Shard .* rows=([0-9]+)')::int, 0); END LOOP; RETURN total; END $$;
--> CREATE FUNCTION
CREATE FUNCTION short(query text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text := ''; item record; BEGIN
  IF fetched(query) > 1900 THEN RETURN fetched(query) || ' rows fetched'; END IF;
  FOR item IN EXECUTE query LOOP result := result || item::text; END LOOP; RETURN result; END $$;
--> CREATE FUNCTION
SELECT short('SELECT count(*), sum(p.id) FROM hit LEFT JOIN page p USING (path)');
--> [short text]
--> (200,9050)
-- An indexed condition of its own does not keep the keys from a table.
SELECT short('SELECT count(*), sum(p.id) FROM hit LEFT JOIN page p ON p.path = hit.path AND p.kind = 1');
--> [short text]
--> (200,9050)
ANALYZE page, hit, site;
--> ANALYZE
SELECT short('SELECT count(*), sum(size) FROM hit JOIN page p USING (path) JOIN site s ON s.id = p.site');
--> [short text]
--> (180,180)
SELECT short('SELECT count(*), sum(n) FROM hit JOIN (SELECT path, count(*) AS n FROM page GROUP BY path) p USING (path)');
--> [short text]
--> (180,180)
WITH gone AS (DELETE FROM hit RETURNING path) SELECT count(*), sum(id) FROM gone JOIN page USING (path);
--> [count int8 | sum int8]
--> 180 | 9050
-- One key is too long to go to all pieces at once.
INSERT INTO hit VALUES (1, repeat('a', 2200000)), (2, '7');
--> INSERT 0 2
SELECT short('SELECT count(*), sum(p.id) FROM hit LEFT JOIN page p USING (path)');
--> [short text]
--> (2,7)
-- The groups of all batches are sorted together.
INSERT INTO hit VALUES (3, '8'), (4, '9'), (5, repeat('b', 900000)), (6, repeat('c', 900000));
--> INSERT 0 4
SELECT array_agg(path) FROM (SELECT path FROM page GROUP BY path ORDER BY max(site) DESC) p WHERE path IN (SELECT path FROM hit);
--> [array_agg text[]]
--> {9,8,7}
-- Keys with trailing blanks reach a grouped subquery.
CREATE TABLE label (id int PRIMARY KEY, code bpchar);
--> CREATE TABLE
CREATE INDEX ON label (code);
--> CREATE INDEX
INSERT INTO label SELECT i, i || repeat(' ', i % 3) FROM generate_series(1, 2000) i;
--> INSERT 0 2000
INSERT INTO label VALUES (0, '7    ');
--> INSERT 0 1
SELECT short('SELECT n FROM label JOIN (SELECT code, count(*) AS n FROM label GROUP BY code) g USING (code) WHERE id = 0');
--> [short text]
--> (2)
