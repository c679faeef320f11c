-- The key makes the rows distinct, so the partitions can apply the LIMIT.
SELECT DISTINCT id, author FROM sale ORDER BY author LIMIT 5;
--> without:
-->   compute node: SELECT r1.c1, r1.c2 FROM i0 AS r1 GROUP BY r1.c1, r1.c2 ORDER BY 2 NULLS LAST, 1 LIMIT ?1
-->   input i0: SELECT r0.id, r0.author FROM sale AS r0 GROUP BY r0.id, r0.author ORDER BY 2 NULLS LAST, 1 LIMIT ?1
--> with:
-->   each partition: SELECT r0.id, r0.author FROM sale AS r0 ORDER BY 2 NULLS LAST LIMIT ?1
