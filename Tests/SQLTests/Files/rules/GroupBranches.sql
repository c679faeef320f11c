-- Each branch of a union aggregates its own rows.
SELECT kind, count(*) FROM (SELECT 's' AS kind FROM shelf UNION ALL SELECT 'b' FROM book) u GROUP BY 1;
--> without:
-->   compute node: SELECT r3.c1, count(*) FROM (SELECT ?1 FROM i0 AS r0 UNION ALL SELECT ?2 FROM i1 AS r1) AS r3 GROUP BY r3.c1
-->   input i0: SELECT r0.id FROM shelf AS r0
-->   input i1: SELECT r1.id FROM book AS r1
--> with:
-->   compute node: SELECT r5.c1, pg_combine_count(r5.c2) FROM (SELECT c1, c2 FROM (SELECT r6.c1, r6.c2 FROM i0 AS r6 LIMIT ?1) UNION ALL SELECT c1, c2 FROM (SELECT r7.c1, r7.c2 FROM i1 AS r7 LIMIT ?1)) AS r5 GROUP BY r5.c1
-->   input i0: SELECT ?1, count(*) FROM shelf AS r0 HAVING (count(*) > 0)
-->   input i1: SELECT ?1, count(*) FROM book AS r1 HAVING (count(*) > 0)
-- On one shard, only for min and max.
SELECT min(id), max(id) FROM (SELECT id FROM shelf UNION ALL SELECT id FROM author) u;
--> without:
-->   one shard: SELECT min(r3.c1), max(r3.c1) FROM (SELECT r0.id FROM shelf AS r0 UNION ALL SELECT r1.id FROM author AS r1) AS r3
--> with:
-->   one shard: SELECT min(r5.c1), max(r5.c2) FROM (SELECT (SELECT r0.id FROM shelf AS r0 ORDER BY 1 LIMIT ?1), (SELECT r0.id FROM shelf AS r0 ORDER BY 1 DESC LIMIT ?1) UNION ALL SELECT (SELECT r1.id FROM author AS r1 ORDER BY 1 LIMIT ?1), (SELECT r1.id FROM author AS r1 ORDER BY 1 DESC LIMIT ?1)) AS r5
