-- Queries that stop early fetch pages of a table.
CREATE TABLE post (id int PRIMARY KEY, topic int, author int);
--> CREATE TABLE
CREATE INDEX ON post (topic);
--> CREATE INDEX
CREATE TABLE author (id int PRIMARY KEY, karma int);
--> CREATE TABLE
CREATE TABLE pick (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO post SELECT i, nullif(i / 50, 3), i * 7 % 400 FROM generate_series(1, 400) i;
--> INSERT 0 400
INSERT INTO author SELECT i, i % 40 FROM generate_series(1, 400) i;
--> INSERT 0 400
INSERT INTO pick VALUES (1, 2), (2, 395), (3, NULL), (4, 150);
--> INSERT 0 4
-- Reading post 300 through this view fails.
CREATE VIEW early AS SELECT * FROM post WHERE 1 / (300 - id) < 9;
--> CREATE VIEW
SELECT * FROM (SELECT p.id FROM early p JOIN author a ON a.id = p.author ORDER BY p.id LIMIT 2) s;
--> [id int4]
--> 1
--> 2
SELECT id, sum(author) OVER (ORDER BY id) FROM early ORDER BY id LIMIT 2;
--> [id int4 | sum int8]
--> 1 | 7
--> 2 | 21
SELECT id FROM early ORDER BY id LIMIT (SELECT min(n) FROM pick);
--> [id int4]
--> 1
--> 2
SELECT EXISTS (SELECT id FROM early UNION ALL SELECT id FROM author);
--> [exists bool]
--> t
SELECT * FROM (SELECT p.id, random() < 2 AS drawn FROM early p JOIN author a ON a.id = p.author ORDER BY p.id LIMIT 2) s;
--> [id int4 | drawn bool]
--> 1 | t
--> 2 | t
-- A sorted UNION ALL with a computed LIMIT, or in a join.
CREATE VIEW mixed AS SELECT id, author FROM post UNION ALL SELECT id, karma FROM author;
--> CREATE VIEW
SELECT * FROM mixed ORDER BY id, author LIMIT (SELECT min(n) FROM pick) OFFSET (SELECT 41);
--> [id int4 | author int4]
--> 21 | 147
--> 22 | 22
SELECT id FROM mixed ORDER BY id LIMIT (SELECT n FROM pick WHERE id = 3) OFFSET 799;
--> [id int4]
--> 400
SELECT m.id, karma FROM mixed m JOIN author a ON a.id = m.author WHERE karma > 37 ORDER BY m.id, karma LIMIT 3;
--> [id int4 | karma int4]
--> 17 | 39
--> 34 | 38
--> 38 | 38
SELECT m.id, karma FROM mixed m LEFT JOIN author a ON a.id = m.author ORDER BY m.id DESC, karma LIMIT 2 OFFSET 1;
--> [id int4 | karma int4]
--> 400 | NULL
--> 399 | 33
-- The rows that shards return; 0 unless tables are split.
CREATE FUNCTION fetched(query text) RETURNS int LANGUAGE plpgsql AS $$ DECLARE line text; total int := 0; BEGIN IF to_regclass('kunlog.pieces') IS NULL THEN RETURN 0; END IF; IF NOT EXISTS (SELECT FROM kunlog.pieces) THEN RETURN 0; END IF; FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP total := total + coalesce(substring(line FROM '^Shard .* rows=([0-9]+)')::int, 0); END LOOP; RETURN total; END $$;
--> CREATE FUNCTION
SELECT fetched('SELECT * FROM mixed ORDER BY id LIMIT (SELECT 2) OFFSET 1') < 200 AS is_short;
--> [is_short bool]
--> t
SELECT fetched('SELECT * FROM mixed m JOIN author a ON a.id = m.author ORDER BY m.id LIMIT 2') < 200 AS is_short;
--> [is_short bool]
--> t
-- The first page is too short, or ends among ties.
SELECT * FROM (SELECT p.id FROM post p JOIN author a ON a.id = p.author WHERE karma = 1 ORDER BY p.id LIMIT 2 OFFSET 3) s;
--> [id int4]
--> 143
--> 183
SELECT * FROM (SELECT p.id FROM post p JOIN author a ON a.id = p.author ORDER BY topic DESC, a.id DESC LIMIT 2) s;
--> [id int4]
--> 170
--> 171
SELECT id, count(*) OVER (ORDER BY topic), max(id) OVER (PARTITION BY topic) FROM post ORDER BY topic, id LIMIT 2;
--> [id int4 | count int8 | max int4]
--> 1 | 49 | 49
--> 2 | 49 | 49
SELECT id, count(*) OVER (), lead(id, 90) OVER (ORDER BY id) FROM post ORDER BY id LIMIT 1;
--> [id int4 | count int8 | lead int4]
--> 1 | 400 | 91
SELECT id, EXISTS (SELECT FROM post p JOIN author a ON a.id = p.author WHERE p.id > n AND karma + p.id % 2 = 2) FROM pick;
--> [id int4 | exists bool]
--> 1 | t
--> 2 | f
--> 3 | f
--> 4 | t
SELECT max(topic) FROM post p JOIN author a ON a.id = p.author WHERE karma + p.id < 120;
--> [max int4]
--> 2
SELECT min(id) FROM (SELECT id FROM post UNION ALL SELECT id FROM author) s WHERE id > 7;
--> [min int4]
--> 8
SELECT pick.id, karma FROM pick LEFT JOIN (post p JOIN author a ON a.id = p.author) ON p.id = n + 1;
--> [id int4 | karma int4]
--> 1 | 21
--> 2 | 12
--> 3 | NULL
--> 4 | 17
SELECT id FROM post WHERE id IN (SELECT author + 1 FROM post WHERE id IN (SELECT author + 1 FROM post WHERE id IN (SELECT n + 1 FROM pick)));
--> [id int4]
--> 155
--> 207
--> 212
-- An outer condition sees only the result of a materialized query.
CREATE VIEW picked AS WITH w AS MATERIALIZED (SELECT post.id FROM post JOIN pick ON n = author) SELECT id FROM w WHERE 1 / (id - 7) = 0;
--> CREATE VIEW
SELECT * FROM picked;
--> [id int4]
--> 250
--> 285
--> 286
SELECT pg_get_viewdef('picked') LIKE '%w AS MATERIALIZED (%' AS is_kept;
--> [is_kept bool]
--> t
-- Whether five pages of ten rows are the first fifty rows of a long page, although the order has ties.
CREATE FUNCTION is_stable(query text) RETURNS bool LANGUAGE plpgsql AS $$
  DECLARE pages text[] := '{}'; whole text[] := '{}'; item record; BEGIN FOR page IN 0..4 LOOP
  FOR item IN EXECUTE format(query, '10 OFFSET ' || page * 10) LOOP pages := pages || item::text; END LOOP; END LOOP;
  FOR item IN EXECUTE format(query, 400) LOOP whole := whole || item::text; END LOOP; RETURN pages = whole[1:50]; END $$;
--> CREATE FUNCTION
CREATE VIEW written AS SELECT p.*, karma FROM post p JOIN author a ON a.id = p.author;
--> CREATE VIEW
SELECT is_stable('SELECT id, sum(karma) FROM written GROUP BY id LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT DISTINCT id, karma FROM written LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT DISTINCT author FROM written LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT * FROM (SELECT DISTINCT author FROM written) s LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT id, row_number() OVER () FROM written LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT id, row_number() OVER (ORDER BY topic) FROM written LIMIT %s');
--> [is_stable bool]
--> t
SELECT fetched('SELECT DISTINCT author FROM written LIMIT 2') < 200 AS is_short;
--> [is_short bool]
--> t
SELECT fetched('SELECT id, row_number() OVER () FROM written LIMIT 2') < 200 AS is_short;
--> [is_short bool]
--> t
-- A table without a primary key, DISTINCT on the shards, joins that multiply rows, and joined subqueries.
CREATE TABLE visit AS SELECT * FROM post;
--> SELECT 400
SELECT is_stable('SELECT v.id FROM visit v JOIN author a ON a.id = v.author LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT v.id, w.id AS other FROM visit v JOIN visit w ON w.topic = v.topic LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT * FROM (SELECT DISTINCT author FROM post LIMIT %s) s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT * FROM (SELECT p.id, row_number() OVER () FROM pick JOIN post p ON topic = pick.id) s LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT * FROM (SELECT p.id, n FROM pick, post p WHERE author %% 20 = pick.id + 0 OR author = n LIMIT %s) s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT p.id, m.author FROM post p JOIN mixed m ON m.id = p.author LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT DISTINCT topic, author FROM post ORDER BY topic DESC LIMIT %s');
--> [is_stable bool]
--> t
SELECT is_stable('SELECT s.id FROM pick, LATERAL (SELECT id FROM post WHERE topic < n ORDER BY topic DESC LIMIT %s) s WHERE pick.id = 4');
--> [is_stable bool]
--> t
SELECT fetched('SELECT v.id FROM visit v JOIN author a ON a.id = v.author LIMIT 2') < 200 AS is_short;
--> [is_short bool]
--> t
-- All branches of a union get the same value of a volatile LIMIT.
SELECT count(*) = max(id) AS has_no_gap
  FROM (SELECT id FROM post UNION ALL SELECT id + 1000 FROM author ORDER BY 1 LIMIT 1 + floor(random() * 50)::int) s;
--> [has_no_gap bool]
--> t
SELECT fetched('SELECT * FROM mixed ORDER BY id LIMIT 1 + floor(random() * 3)::int') < 200 AS is_short;
--> [is_short bool]
--> t
-- A joined union in WITH, and with subqueries or volatile calls in the result.
WITH m AS (SELECT id, author FROM post UNION ALL SELECT id, karma FROM author)
  SELECT m.id, (SELECT n FROM pick WHERE pick.id = karma), random() < 2 AS drawn FROM m JOIN author a ON a.id = m.author ORDER BY m.id, karma LIMIT 3;
--> [id int4 | n int4 | drawn bool]
--> 1 | 2 | t
--> 1 | NULL | t
--> 2 | 395 | t
SELECT fetched('WITH m AS (SELECT id, author FROM post UNION ALL SELECT id, karma FROM author)
  SELECT m.id, random() FROM m JOIN author a ON a.id = m.author ORDER BY m.id LIMIT 2') < 200 AS is_short;
--> [is_short bool]
--> t
