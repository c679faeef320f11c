-- Each grouping set reads the table by itself, with the conditions that hold for it.
SELECT id, page, count(*) FROM visit GROUP BY GROUPING SETS ((id), (page)) HAVING id IS NULL OR id < 3 LIMIT 5;
--> without:
-->   compute node: SELECT r1.c1, r1.c2, r1.c3 FROM (SELECT r2.c1, r2.c2, r2.c3 FROM i0 AS r2 UNION ALL SELECT NULL, r3.c1, pg_combine_count(r3.c2) FROM i1 AS r3 GROUP BY r3.c1) AS r1 WHERE ((r1.c1 IS NULL) OR (r1.c1 < ?1)) LIMIT ?2
-->   input i0: SELECT r0.id, NULL, count(*) FROM visit AS r0 GROUP BY r0.id
-->   input i1: SELECT r0.page, count(*) FROM visit AS r0 GROUP BY r0.page
--> with:
-->   compute node: SELECT r1.c1, r1.c2, r1.c3 FROM (SELECT r4.c1, r4.c2, r4.c3 FROM i0 AS r4 UNION ALL SELECT NULL, r5.c1, pg_combine_count(r5.c2) FROM i1 AS r5 GROUP BY r5.c1) AS r1 WHERE ((r1.c1 IS NULL) OR (r1.c1 < ?1)) LIMIT ?2
-->   input i0: SELECT r2.id, NULL, count(*) FROM visit AS r2 WHERE ((r2.id IS NULL) OR (r2.id < ?1)) GROUP BY r2.id
-->   input i1: SELECT r3.page, count(*) FROM visit AS r3 WHERE ((NULL IS NULL) OR (NULL < ?1)) GROUP BY r3.page
