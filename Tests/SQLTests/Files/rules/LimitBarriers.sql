-- ORDER BY and LIMIT pass into a subquery that is computed by itself.
SELECT id FROM (SELECT id FROM shelf WHERE size > 5 OFFSET 0) s ORDER BY id LIMIT 5;
--> without:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.id FROM shelf AS r0 WHERE (r0.size > ?1) LIMIT -1 OFFSET ?2) AS r1 ORDER BY 1 NULLS LAST LIMIT ?1
--> with:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.id FROM shelf AS r0 WHERE (r0.size > ?1) ORDER BY 1 LIMIT ?1 OFFSET ?2) AS r1 ORDER BY 1 NULLS LAST LIMIT ?1
-- Not if the outer query drops rows by a condition that may fail.
SELECT id FROM guarded WHERE 100 / size > 1 ORDER BY id LIMIT 5;
--> unchanged:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.id, r0.size FROM shelf AS r0 WHERE (r0.size > ?1) LIMIT -1 OFFSET ?2) AS r1 WHERE (pg_int4_div(?3, r1.c2) > ?4) ORDER BY 1 NULLS LAST LIMIT ?1
SELECT * FROM (SELECT author, count(*) FROM shelf GROUP BY author) s WHERE author > 7 ORDER BY author LIMIT 5;
--> without:
-->   one shard: SELECT r1.c1, r1.c2 FROM (SELECT r0.author, count(*) FROM shelf AS r0 WHERE (r0.author > ?1) GROUP BY r0.author) AS r1 WHERE (r1.c1 > ?1) ORDER BY 1 NULLS LAST LIMIT ?2
--> with:
-->   one shard: SELECT r1.c1, r1.c2 FROM (SELECT r0.author, count(*) FROM shelf AS r0 WHERE (r0.author > ?1) GROUP BY r0.author ORDER BY 1 NULLS LAST LIMIT ?2) AS r1 WHERE (r1.c1 > ?1) ORDER BY 1 NULLS LAST LIMIT ?2
