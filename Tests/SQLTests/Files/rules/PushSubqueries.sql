-- The shard runs the whole subquery, with its HAVING.
SELECT town FROM author JOIN (SELECT author FROM book GROUP BY 1 HAVING count(*) > 3) b ON b.author = id;
--> without:
-->   compute node: SELECT r0.town FROM i0 AS r0 JOIN (SELECT r3.c1 FROM i1 AS r3 GROUP BY r3.c1 HAVING (pg_combine_count(r3.c2) > ?1)) AS r2 ON (r2.c1 = r0.id)
-->   input i0: SELECT r0.id, r0.town FROM author AS r0
-->   input i1: SELECT r1.author, count(*) FROM book AS r1 GROUP BY r1.author
--> with:
-->   compute node: SELECT r0.town FROM i0 AS r0 JOIN (SELECT r3.c1 FROM i1 AS r3) AS r2 ON (r2.c1 = r0.id)
-->   input i0: SELECT r0.id, r0.town FROM author AS r0
-->   input i1: SELECT r1.author FROM book AS r1 GROUP BY r1.author HAVING (count(*) > ?1)
