-- WITH TIES, which reads only as many rows as it needs.
CREATE TABLE score (id int PRIMARY KEY, points int, price numeric, name text COLLATE "en-x-icu", span interval);
--> CREATE TABLE
CREATE TABLE team (id int PRIMARY KEY, size int);
--> CREATE TABLE
CREATE INDEX ON score (points);
--> CREATE INDEX
INSERT INTO score SELECT g, nullif(g / 3, 4), round(g / 4, g % 2), (ARRAY['a', 'B', 'b', NULL])[g % 4 + 1],
  (ARRAY['1 day', '24 hours', '2 days'])[g % 3 + 1]::interval FROM generate_series(1, 20) g;
--> INSERT 0 20
INSERT INTO team VALUES (0, 1), (1, 2), (3, 0);
--> INSERT 0 3
CREATE VIEW best AS SELECT id FROM score ORDER BY points FETCH FIRST 3 ROWS WITH TIES;
--> CREATE VIEW
SELECT * FROM best;
--> [id int4]
--> 1
--> 2
--> 3
--> 4
--> 5
SELECT points FROM score ORDER BY points FETCH FIRST 2 ROWS WITH TIES;
--> [points int4]
--> 0
--> 0
SELECT points FROM score ORDER BY points DESC FETCH FIRST ROW WITH TIES;
--> [points int4]
--> NULL
--> NULL
--> NULL
SELECT points FROM score ORDER BY points OFFSET 3 FETCH FIRST 3 ROWS WITH TIES;
--> [points int4]
--> 1
--> 1
--> 2
--> 2
--> 2
SELECT points FROM score ORDER BY points OFFSET 17 FETCH FIRST 1 ROW WITH TIES;
--> [points int4]
--> NULL
--> NULL
--> NULL
SELECT points FROM score ORDER BY points OFFSET 18 FETCH FIRST 5 ROWS WITH TIES;
--> [points int4]
--> NULL
--> NULL
SELECT points FROM score ORDER BY points OFFSET 3 FETCH FIRST 0 ROWS WITH TIES;
--> [points int4]
SELECT points FROM score ORDER BY points FETCH FIRST 0 ROWS WITH TIES;
--> [points int4]
SELECT count(*) FROM (SELECT FROM score ORDER BY points FETCH FIRST 9223372036854775807 ROWS WITH TIES) s;
--> [count int8]
--> 20
SELECT points, name FROM score WHERE id > 2 ORDER BY name NULLS FIRST, points DESC FETCH FIRST 6 ROWS WITH TIES;
--> [points int4 | name text]
--> 6 | NULL
--> 5 | NULL
--> 3 | NULL
--> 2 | NULL
--> 1 | NULL
--> NULL | a
SELECT name FROM score ORDER BY name FETCH FIRST 6 ROWS WITH TIES;
--> [name text]
--> a
--> a
--> a
--> a
--> a
--> b
--> b
--> b
--> b
--> b
SELECT count(*) FROM (SELECT id FROM score ORDER BY price FETCH FIRST 4 ROWS WITH TIES) s;
--> [count int8]
--> 7
SELECT count(*) FROM (SELECT id FROM score ORDER BY span FETCH FIRST 1 ROW WITH TIES) s;
--> [count int8]
--> 13
SELECT count(*) FROM (SELECT id FROM score ORDER BY id % 2, 1 + 1 FETCH FIRST 1 ROW WITH TIES) s;
--> [count int8]
--> 10
SELECT points, size FROM score JOIN team t ON t.id = points ORDER BY points FETCH FIRST 3 ROWS WITH TIES;
--> [points int4 | size int4]
--> 0 | 1
--> 0 | 1
--> 1 | 2
--> 1 | 2
--> 1 | 2
SELECT points, count(*) FROM score GROUP BY 1 ORDER BY 1 FETCH FIRST 1 ROW WITH TIES;
--> [points int4 | count int8]
--> 0 | 2
SELECT points FROM score ORDER BY points FETCH FIRST (SELECT max(size) + 1 FROM team) ROWS WITH TIES;
--> [points int4]
--> 0
--> 0
--> 1
--> 1
--> 1
SELECT t.id, (SELECT count(*) FROM (SELECT FROM score WHERE points > t.id ORDER BY points FETCH FIRST 1 ROW WITH TIES) s) FROM team t ORDER BY 1;
--> [id int4 | count int8]
--> 0 | 3
--> 1 | 3
--> 3 | 3
WITH s AS (SELECT * FROM score) SELECT points FROM s ORDER BY points FETCH FIRST 1 ROW WITH TIES;
--> [points int4]
--> 0
--> 0
SELECT points FROM score ORDER BY points FETCH FIRST 1 ROW WITH TIES FOR UPDATE;
--> [points int4]
--> 0
--> 0
PREPARE page (bigint, bigint) AS SELECT points FROM score ORDER BY points OFFSET $1 FETCH FIRST $2 ROWS WITH TIES;
--> PREPARE
EXECUTE page(1, 2);
--> [points int4]
--> 0
--> 1
--> 1
--> 1
EXECUTE page(1, 0);
--> [points int4]
EXECUTE page(NULL, 1);
--> [points int4]
--> 0
--> 0
EXECUTE page(0, -1);
--> ERROR 2201W: LIMIT must not be negative
EXECUTE page(-1, 1);
--> ERROR 2201X: OFFSET must not be negative
EXECUTE page(18, NULL);
--> [points int4]
--> NULL
--> NULL
DELETE FROM score WHERE id IN (SELECT id FROM score ORDER BY points FETCH FIRST 3 ROWS WITH TIES);
--> DELETE 5
