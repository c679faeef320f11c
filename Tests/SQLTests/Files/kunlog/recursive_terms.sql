-- SQLite runs a recursive term for one row at a time, so terms that need a whole step are refused.
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT DISTINCT ON (n) n + 1 FROM r WHERE n < 3) SELECT n FROM r;
--> ERROR 0A000: DISTINCT ON, or DISTINCT over this type, is not supported in the recursive term of "r"
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3 GROUP BY n) SELECT n FROM r;
--> ERROR 0A000: GROUP BY or a window function is not supported in the recursive term of "r"
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL (SELECT n + 1 FROM r WHERE n < 3 ORDER BY 1 LIMIT 1)) SELECT n FROM r;
--> ERROR 0A000: WITH, ORDER BY, LIMIT or OFFSET is not supported in the recursive term of "r"
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT * FROM (SELECT DISTINCT n + 1 FROM r WHERE n < 3) x) SELECT n FROM r;
--> ERROR 0A000: a self-reference in a subquery is not supported in the recursive term of "r"
