-- Computed keys into grouping sets, grouped views and the subqueries of a full join.
CREATE TABLE sale (id int PRIMARY KEY, buyer int, kind int);
--> CREATE TABLE
CREATE INDEX ON sale (buyer);
--> CREATE INDEX
CREATE TABLE pick (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE VIEW total AS SELECT buyer, count(*) AS sales FROM sale GROUP BY buyer;
--> CREATE VIEW
INSERT INTO sale SELECT i, i / 4, i % 3 FROM generate_series(1, 100) i;
--> INSERT 0 100
INSERT INTO pick VALUES (1, 2), (2, 9), (3, NULL), (4, -7);
--> INSERT 0 4
SELECT kind, count(*) FROM pick JOIN sale ON buyer = n + 1 GROUP BY ROLLUP (kind) ORDER BY 1;
--> [kind int4 | count int8]
--> 0 | 3
--> 1 | 3
--> 2 | 2
--> NULL | 8
SELECT kind, max(id) FROM sale WHERE buyer = (SELECT max(n) + 1 FROM pick) GROUP BY GROUPING SETS ((), (kind)) ORDER BY 1;
--> [kind int4 | max int4]
--> 0 | 42
--> 1 | 43
--> 2 | 41
--> NULL | 43
SELECT id, (SELECT sales FROM total WHERE buyer = n + 1) FROM pick ORDER BY 1;
--> [id int4 | sales int8]
--> 1 | 4
--> 2 | 4
--> 3 | NULL
--> 4 | NULL
SELECT a.id, b.id, (SELECT kind FROM sale WHERE id = b.n + 1) FROM pick a FULL JOIN pick b ON a.n = b.id ORDER BY 1, 2;
--> [id int4 | id int4 | kind int4]
--> 1 | 2 | 1
--> 2 | NULL | NULL
--> 3 | NULL | NULL
--> 4 | NULL | NULL
--> NULL | 1 | 0
--> NULL | 3 | NULL
--> NULL | 4 | NULL
SELECT p.id, s.id FROM pick p FULL JOIN (SELECT id FROM sale WHERE buyer = (SELECT min(id) + 1 FROM pick)) s ON s.id = p.n ORDER BY 1, 2;
--> [id int4 | id int4]
--> 1 | NULL
--> 2 | 9
--> 3 | NULL
--> 4 | NULL
--> NULL | 8
--> NULL | 10
--> NULL | 11
-- A subquery's own conditions keep rows from an outer condition that would fail on them.
SELECT count(*) FROM (SELECT kind FROM sale WHERE kind <> 0 UNION ALL SELECT n FROM pick) s WHERE 10 / kind = 5;
--> [count int8]
--> 34
SELECT count(*) FROM (SELECT kind FROM sale WHERE kind <> 0 ORDER BY id) s WHERE 10 / kind = 5;
--> [count int8]
--> 33
-- Volatile calls beside computed keys.
SELECT kind, sum(buyer + floor(random())) FROM pick JOIN sale ON buyer = n + 1 GROUP BY 1 HAVING random() < 2 ORDER BY kind + random() / 2;
--> [kind int4 | sum float8]
--> 0 | 16
--> 1 | 23
--> 2 | 13
SELECT count(DISTINCT gen_random_uuid()) FROM pick LEFT JOIN sale ON buyer = n + 1 AND random() < 2;
--> [count int8]
--> 10
SELECT count(*) FROM (SELECT 1 + floor(random() * 100)::int AS k FROM generate_series(1, 30)) r JOIN sale ON id = k;
--> [count int8]
--> 30
-- A volatile condition is tested before LIMIT applies.
SELECT id, (SELECT s.id FROM sale s WHERE buyer = n + 1 AND kind + random() / 2 >= 2 ORDER BY s.id LIMIT 1) FROM pick ORDER BY 1;
--> [id int4 | id int4]
--> 1 | 14
--> 2 | 41
--> 3 | NULL
--> 4 | NULL
-- An uncorrelated subquery has one value for all pieces.
SELECT count(*) FROM sale WHERE id = (SELECT 1 + floor(random() * 100)::int);
--> [count int8]
--> 1
SELECT min((SELECT random()) + 0 * id) < 1 AS low, var_pop((SELECT floor(random() * 1e6)::int) + 0 * id) = 0 AS same FROM sale;
--> [low bool | same bool]
--> t | t
CREATE TABLE draw (id int PRIMARY KEY, value float8);
--> CREATE TABLE
INSERT INTO draw SELECT generate_series(1, 20);
--> INSERT 0 20
UPDATE draw SET value = (SELECT random());
--> UPDATE 20
SELECT count(DISTINCT value) FROM draw;
--> [count int8]
--> 1
DELETE FROM draw WHERE id = (SELECT 1 + floor(random() * 20)::int);
--> DELETE 1
-- Dry runs have no effects.
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
SELECT kind, count(*), nextval('ticket') FROM pick JOIN sale ON buyer = n + 1 GROUP BY 1 ORDER BY 1;
--> [kind int4 | count int8 | nextval int8]
--> 0 | 3 | 1
--> 1 | 3 | 2
--> 2 | 2 | 3
-- Keys and LIMIT reach unions, entries of WITH and outer-joined subqueries.
CREATE VIEW mixed AS SELECT buyer, id FROM sale UNION ALL SELECT n + 1, id FROM pick;
--> CREATE VIEW
WITH u AS (SELECT buyer, id FROM sale UNION ALL SELECT id, kind FROM sale) SELECT sum(u.id) FROM pick JOIN u ON buyer = n + 1;
--> [sum int8]
--> 221
SELECT p.id, sum(m.id) FROM pick p LEFT JOIN mixed m ON buyer = n + 1 GROUP BY 1 ORDER BY 1;
--> [id int4 | sum int8]
--> 1 | 55
--> 2 | 168
--> 3 | NULL
--> 4 | 4
SELECT p.id, s.kind FROM pick p LEFT JOIN (SELECT id, coalesce(kind, 9) AS kind FROM sale) s ON s.id = n + 1 ORDER BY 1;
--> [id int4 | kind int4]
--> 1 | 0
--> 2 | 1
--> 3 | NULL
--> 4 | NULL
SELECT * FROM mixed WHERE id < 50 ORDER BY buyer DESC, id LIMIT 3 OFFSET 1;
--> [buyer int4 | id int4]
--> 12 | 48
--> 12 | 49
--> 11 | 44
SELECT buyer, count(*) FROM sale GROUP BY 1 ORDER BY 1 DESC LIMIT 3;
--> [buyer int4 | count int8]
--> 25 | 1
--> 24 | 4
--> 23 | 4
SELECT * FROM (SELECT a.id, b.kind FROM sale a LEFT JOIN sale b ON b.id = a.buyer ORDER BY a.id LIMIT 3 OFFSET 2) s ORDER BY 1;
--> [id int4 | kind int4]
--> 3 | NULL
--> 4 | 1
--> 5 | 1
SELECT id FROM sale WHERE id IN (SELECT n + 1 FROM pick) OR buyer = 25 ORDER BY 1;
--> [id int4]
--> 3
--> 10
--> 100
SELECT count(*) FROM mixed WHERE buyer IN (SELECT n + 1 FROM pick);
--> [count int8]
--> 11
-- The pages of a join neither repeat nor skip rows, even without a unique order.
CREATE FUNCTION paged(query text) RETURNS bigint LANGUAGE plpgsql AS $$
  DECLARE seen int[] := '{}'; item int; BEGIN FOR page IN 0..5 LOOP
  FOR item IN EXECUTE format(query, page * 10) LOOP seen := seen || item; END LOOP; END LOOP; RETURN
  (SELECT count(DISTINCT n) FROM unnest(seen) n); END $$;
--> CREATE FUNCTION
SELECT paged('SELECT a.id FROM sale a JOIN sale b ON b.id = a.buyer LIMIT 10 OFFSET %s');
--> [paged int8]
--> 60
SELECT paged('SELECT * FROM (SELECT a.id FROM sale a JOIN sale b ON b.id = a.buyer ORDER BY a.kind LIMIT 10 OFFSET %s) s');
--> [paged int8]
--> 60
