-- Each branch of the union gets a copy of the join, and with it the LIMIT.
SELECT u.id, town FROM (SELECT id, author FROM visit UNION ALL SELECT id, born FROM author) u JOIN author a ON a.id = u.author
  ORDER BY u.id LIMIT 5;
--> without:
-->   compute node: SELECT r3.c1, r4.town FROM (SELECT r0.id, r0.author FROM i0 AS r0 UNION ALL SELECT r1.id, r1.born FROM i1 AS r1) AS r3 CROSS JOIN i2 AS r4 WHERE (r4.id = r3.c2) ORDER BY 1 NULLS LAST LIMIT ?1
-->   input i0: SELECT r0.id, r0.author FROM visit AS r0
-->   input i1: SELECT r1.id, r1.born FROM author AS r1
-->   input i2: SELECT r4.id, r4.town FROM author AS r4
--> with:
-->   compute node: SELECT r10.c1, r10.c2 FROM (SELECT c1, c2 FROM (SELECT r0.id, r6.town FROM i0 AS r0 JOIN i1 AS r6 ON (r6.id = r0.author) ORDER BY 1 LIMIT ?1) UNION ALL SELECT r11.c1, r11.c2 FROM i2 AS r11) AS r10 ORDER BY 1 NULLS LAST LIMIT ?1
-->   input i0: SELECT r0.id, r0.author FROM visit AS r0
-->   input i1: SELECT r6.id, r6.town FROM author AS r6
-->   input i2: SELECT r1.id, r8.town FROM author AS r1 CROSS JOIN author AS r8 WHERE (r8.id = r1.born) ORDER BY 1 LIMIT ?1
