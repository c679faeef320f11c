SELECT id FROM (SELECT id, row_number() OVER (ORDER BY author) AS n FROM shelf) s WHERE n BETWEEN 6 AND 10;
--> without:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.id, row_number() OVER (ORDER BY r0.author NULLS LAST) FROM shelf AS r0) AS r1 WHERE ((r1.c2 >= ?1) AND (r1.c2 <= ?2))
--> with:
-->   one shard: SELECT r1.c1 FROM (SELECT r2.c1, row_number() OVER (ORDER BY r2.c2 NULLS LAST) FROM (SELECT r0.id, r0.author FROM shelf AS r0 ORDER BY 2 NULLS LAST LIMIT ?1) AS r2) AS r1 WHERE ((r1.c2 >= ?2) AND (r1.c2 <= ?1))
-- The count needs all rows.
SELECT total FROM (SELECT count(*) OVER () AS total, row_number() OVER (ORDER BY author) AS n FROM shelf) s WHERE n = 1;
--> unchanged:
-->   one shard: SELECT r1.c1 FROM (SELECT count(*) OVER (), row_number() OVER (ORDER BY r0.author NULLS LAST) FROM shelf AS r0) AS r1 WHERE (r1.c2 = ?1)
