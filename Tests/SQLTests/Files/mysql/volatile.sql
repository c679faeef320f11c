CREATE TABLE seat (id int PRIMARY KEY, draw double, copy double);
INSERT INTO seat (id) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 60) SELECT i FROM n;
SELECT count(*) FROM seat WHERE floor(rand() * 2) BETWEEN 0.4 AND 0.6;
SELECT count(*) FROM seat WHERE CASE floor(rand() * 2) WHEN 0 THEN 1 WHEN 1 THEN 1 END IS NULL;
SELECT count(*) FROM seat WHERE elt(1 + floor(rand() * 2), 'a', 'b') IS NULL;
SELECT count(*) FROM (SELECT uuid() AS token FROM seat LIMIT 100) fresh WHERE token <> token;
UPDATE seat SET draw = rand(), copy = draw;
SELECT count(*), count(DISTINCT draw) FROM seat WHERE copy = draw;
