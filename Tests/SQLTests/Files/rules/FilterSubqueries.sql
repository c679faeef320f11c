-- The outer condition lets the subquery search an index.
SELECT n FROM (SELECT author, count(*) AS n FROM shelf GROUP BY 1) s WHERE author = 3;
--> without:
-->   one shard: SELECT r1.c2 FROM (SELECT r0.author, count(*) FROM shelf AS r0 GROUP BY r0.author) AS r1 WHERE (r1.c1 = ?1)
--> with:
-->   one shard: SELECT r1.c2 FROM (SELECT r0.author, count(*) FROM shelf AS r0 WHERE likelihood((r0.author = ?1), 0.004) GROUP BY r0.author) AS r1 WHERE (r1.c1 = ?1)
-- The branches of a union get the keys of the few rows that it is joined with.
SELECT u.id FROM (SELECT id FROM shelf UNION SELECT id FROM note) u JOIN author a ON a.born = u.id WHERE a.id = 3;
--> without:
-->   one shard: SELECT r3.c1 FROM (SELECT r0.id FROM shelf AS r0 UNION SELECT r1.id FROM note AS r1) AS r3 JOIN author AS r4 ON (r4.born = r3.c1) WHERE (r4.id = ?1)
--> with:
-->   one shard: SELECT r3.c1 FROM (SELECT r0.id FROM shelf AS r0 WHERE (r0.id IN (SELECT r4.born FROM author AS r4 WHERE (r4.id = ?1))) UNION SELECT r1.id FROM note AS r1 WHERE (r1.id IN (SELECT r4.born FROM author AS r4 WHERE (r4.id = ?1)))) AS r3 JOIN author AS r4 ON (r4.born = r3.c1) WHERE (r4.id = ?1)
