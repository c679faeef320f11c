-- Each branch returns only its first rows.
SELECT id FROM shelf UNION ALL SELECT id FROM book ORDER BY 1 LIMIT 5;
--> without:
-->   compute node: SELECT c1 FROM (SELECT r0.id FROM i0 AS r0 UNION ALL SELECT r1.id FROM i1 AS r1) ORDER BY 1 NULLS LAST LIMIT ?1
-->   input i0: SELECT r0.id FROM shelf AS r0
-->   input i1: SELECT r1.id FROM book AS r1
--> with:
-->   compute node: SELECT c1 FROM (SELECT r3.c1 FROM i0 AS r3 UNION ALL SELECT r4.c1 FROM i1 AS r4) ORDER BY 1 NULLS LAST LIMIT ?1
-->   input i0: SELECT r0.id FROM shelf AS r0 ORDER BY 1 LIMIT ?1
-->   input i1: SELECT r1.id FROM book AS r1 ORDER BY 1 LIMIT ?1
