CREATE TABLE seat (id int PRIMARY KEY, draw double, copy double);
--> OK
INSERT INTO seat (id) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 60) SELECT i FROM n;
--> OK, 60 affected
SELECT count(*) FROM seat WHERE floor(rand() * 2) BETWEEN 0.4 AND 0.6;
--> [count(*) int]
--> 0
SELECT count(*) FROM seat WHERE CASE floor(rand() * 2) WHEN 0 THEN 1 WHEN 1 THEN 1 END IS NULL;
--> [count(*) int]
--> 0
SELECT count(*) FROM seat WHERE elt(1 + floor(rand() * 2), 'a', 'b') IS NULL;
--> [count(*) int]
--> 0
SELECT count(*) FROM (SELECT uuid() AS token FROM seat LIMIT 100) fresh WHERE token <> token;
--> [count(*) int]
--> 0
UPDATE seat SET draw = rand(), copy = draw;
--> OK, 60 affected
SELECT count(*), count(DISTINCT draw) FROM seat WHERE copy = draw;
--> [count(*) int | count(DISTINCT draw) int]
--> 60 | 60
