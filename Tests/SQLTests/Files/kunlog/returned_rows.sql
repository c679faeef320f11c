-- How many rows the shards return for queries that an index serves.
CREATE TABLE big (id int PRIMARY KEY, v int) PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE big_0 PARTITION OF big FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE big_1 PARTITION OF big FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (shard = 2);
--> CREATE TABLE
CREATE TABLE few (id int PRIMARY KEY, n int) WITH (shard = 1);
--> CREATE TABLE
-- Too few rows for an automatic ANALYZE.
INSERT INTO big SELECT i, i FROM generate_series(1, 400) i;
--> INSERT 0 400
INSERT INTO few VALUES (1, 10), (2, 20);
--> INSERT 0 2
CREATE FUNCTION fetched(query text) RETURNS int LANGUAGE plpgsql AS $$
  DECLARE line text; total int := 0;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
      total := total + coalesce(substring(line FROM '^Shard .* rows=([0-9]+)')::int, 0);
    END LOOP;
    RETURN total;
  END $$;
--> CREATE FUNCTION
-- The measure itself: this query needs every row.
SELECT fetched('SELECT id FROM big');
--> [fetched int4]
--> 400
-- Volatile calls.
SELECT fetched('SELECT sum(v + random()) FROM few JOIN big ON big.id = n + 1 GROUP BY v HAVING random() < 2');
--> [fetched int4]
--> 4
SELECT fetched('SELECT DISTINCT v, random() FROM few JOIN big ON big.id = n + 1');
--> [fetched int4]
--> 4
SELECT fetched('SELECT max(v) FROM few JOIN big ON big.id = n + 1 WHERE random() < 2');
--> [fetched int4]
--> 4
SELECT fetched('SELECT rank() OVER (ORDER BY random()) FROM few JOIN big ON big.id = n + 1');
--> [fetched int4]
--> 4
SELECT fetched('SELECT v FROM few LEFT JOIN big ON big.id = n + 1 AND random() < 2');
--> [fetched int4]
--> 4
SELECT fetched('SELECT v FROM big WHERE id = (SELECT 1 + floor(random() * 400)::int)');
--> [fetched int4]
--> 1
-- Unions, WITH and outer-joined subqueries.
SELECT fetched('WITH u AS (SELECT * FROM big UNION ALL SELECT * FROM big) SELECT v FROM few JOIN u ON u.id = n + 1');
--> [fetched int4]
--> 6
SELECT fetched('SELECT v FROM few JOIN (SELECT * FROM big UNION ALL SELECT n, id FROM few) u ON u.id = n + 1');
--> [fetched int4]
--> 6
SELECT fetched('SELECT v FROM generate_series(1, 2) g JOIN (SELECT * FROM big UNION ALL SELECT * FROM big) u ON id = g');
--> [fetched int4]
--> 4
SELECT fetched('SELECT v FROM few LEFT JOIN (SELECT * FROM big) s ON s.id = n + 1');
--> [fetched int4]
--> 4
-- LIMIT.
SELECT fetched('SELECT id FROM big UNION ALL SELECT id FROM big ORDER BY 1 LIMIT 2');
--> [fetched int4]
--> 8
SELECT fetched('WITH c AS (SELECT * FROM big) SELECT v FROM c ORDER BY id LIMIT 2');
--> [fetched int4]
--> 4
SELECT fetched('SELECT DISTINCT v FROM big ORDER BY v LIMIT 2');
--> [fetched int4]
--> 4
SELECT fetched('SELECT * FROM (SELECT b.v FROM big a LEFT JOIN big b ON b.id = a.v ORDER BY a.id LIMIT 2) s');
--> [fetched int4]
--> 8
-- IN within OR.
SELECT fetched('SELECT v FROM big WHERE id IN (SELECT n + 1 FROM few) OR id = 3');
--> [fetched int4]
--> 5
-- The compute node knows the numbers of the rows that it writes.
CREATE TABLE keyless (n int) WITH (shard = 1);
--> CREATE TABLE
INSERT INTO keyless VALUES (5), (1);
--> INSERT 0 2
DELETE FROM keyless USING (VALUES (1)) v (m) WHERE n = m RETURNING keyless.ctid;
--> [ctid type 27]
--> (0,2)
--> DELETE 1
-- A shard may renumber the rows that a statement has inserted. Rows whose keys swap are inserted again.
INSERT INTO keyless VALUES (7) RETURNING ctid;
--> ERROR 0A000: RETURNING ctid is not supported for inserted or moved rows of a table without a primary key
CREATE TABLE ranked (n int UNIQUE) WITH (shard = 1);
--> CREATE TABLE
INSERT INTO ranked VALUES (1), (2), (3), (9);
--> INSERT 0 4
INSERT INTO ranked VALUES (1) ON CONFLICT (n) DO UPDATE SET n = (SELECT 5 FROM few LIMIT 1) RETURNING ctid;
--> ERROR 0A000: RETURNING ctid is not supported for inserted or moved rows of a table without a primary key
UPDATE ranked SET n = 4 - n WHERE n < 9 RETURNING ctid, n;
--> ERROR 0A000: RETURNING ctid is not supported for inserted or moved rows of a table without a primary key
UPDATE ranked SET n = n + 1 WHERE n = 9 RETURNING ctid, n;
--> [ctid type 27 | n int4]
--> (0,4) | 10
--> UPDATE 1
UPDATE ranked SET n = n WHERE xmin::text <> '' RETURNING ctid, n;
--> [ctid type 27 | n int4]
--> (0,1) | 1
--> (0,2) | 2
--> (0,3) | 3
--> (0,4) | 10
--> UPDATE 4
SELECT ctid, n FROM ranked;
--> [ctid type 27 | n int4]
--> (0,1) | 1
--> (0,2) | 2
--> (0,3) | 3
--> (0,4) | 10
