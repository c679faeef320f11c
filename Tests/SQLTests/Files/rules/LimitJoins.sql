-- Only `book` is on another shard.
SELECT s.id, EXISTS (SELECT FROM book WHERE book.id = s.id) FROM shelf s JOIN author a ON a.id = s.author WHERE born = 7
  ORDER BY size LIMIT 5;
--> without:
-->   compute node: SELECT r0.id, EXISTS (SELECT 1 FROM i0 AS r2 WHERE (r2.id = r0.id)) FROM i1 AS r0 JOIN i2 AS r1 ON (r1.id = r0.author) ORDER BY r0.size NULLS LAST, 1 LIMIT ?1
-->   input i0: SELECT r2.id FROM book AS r2
-->   input i1: SELECT r0.id, r0.author, r0.size FROM shelf AS r0
-->   input i2: SELECT r1.id FROM author AS r1 WHERE (r1.born = ?1)
--> with:
-->   compute node: SELECT r3.c2, EXISTS (SELECT 1 FROM i0 AS r2 WHERE (r2.id = r3.c2)) FROM (SELECT r4.c1, r4.c2 FROM i1 AS r4) AS r3 ORDER BY r3.c1 NULLS LAST, 1
-->   input i0: SELECT r2.id FROM book AS r2
-->   input i1: SELECT r0.size, r0.id FROM shelf AS r0 JOIN author AS r1 ON (r1.id = r0.author) WHERE (r1.born = ?1) ORDER BY 1 NULLS LAST, 2 LIMIT ?2
