-- The second branch cannot pass the condition, so its table is not fetched.
SELECT id FROM (SELECT id, size FROM shelf UNION ALL SELECT id, NULL::int FROM book) u WHERE size = 3;
--> without:
-->   compute node: SELECT r3.c1 FROM (SELECT r0.id, r0.size FROM i0 AS r0 UNION ALL SELECT r1.id, NULL FROM i1 AS r1) AS r3 WHERE (r3.c2 = ?1)
-->   input i0: SELECT r0.id, r0.size FROM shelf AS r0 WHERE (r0.size = ?1)
-->   input i1: SELECT r1.id FROM book AS r1 WHERE (NULL = ?1)
--> with:
-->   each partition: SELECT r3.c1 FROM (SELECT r0.id, r0.size FROM shelf AS r0) AS r3 WHERE (r3.c2 = ?1)
