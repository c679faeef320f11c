-- An equality leads to each subquery from an earlier one.
WITH n AS (SELECT author, count(*) AS n FROM shelf GROUP BY 1)
  SELECT a.n FROM n a, n b, n c WHERE a.author = c.n AND c.author = b.n;
--> without:
-->   one shard: WITH q0(c1, c2) AS (SELECT r0.author, count(*) FROM shelf AS r0 GROUP BY r0.author) SELECT r1.c2 FROM q0 AS r1, q0 AS r2, q0 AS r3 WHERE ((r1.c1 = r3.c2) AND (r3.c1 = r2.c2))
--> with:
-->   one shard: WITH q0(c1, c2) AS (SELECT r0.author, count(*) FROM shelf AS r0 GROUP BY r0.author) SELECT r1.c2 FROM q0 AS r1 CROSS JOIN (SELECT c1, CAST(c2 AS INTEGER) FROM q0 LIMIT -1) AS r3 CROSS JOIN (SELECT c1, CAST(c2 AS INTEGER) FROM q0 LIMIT -1) AS r2 WHERE ((r1.c1 = r3.c2) AND (r3.c1 = r2.c2))
