-- dialect: mysql
-- The pieces are merged in the order in which one table would be scanned.
SELECT name FROM visit;
--> without:
-->   each partition: SELECT r0.name FROM visit AS r0
--> with:
-->   each partition: SELECT r0.name, r0.id FROM visit AS r0 ORDER BY 2
-- The keys of the tables complete the order, so that all pages agree on it.
SELECT v.id, i.id FROM visit v JOIN item i ON i.parent = v.page ORDER BY v.id LIMIT 5 OFFSET 5;
--> without:
-->   compute node: SELECT r0.id, r1.id FROM i0 AS r0 JOIN i1 AS r1 ON (r1.parent = r0.page) ORDER BY 1 LIMIT ?1 OFFSET ?1
-->   input i0: SELECT r0.id, r0.page FROM visit AS r0
-->   input i1: SELECT r1.id, r1.parent FROM item AS r1
--> with:
-->   compute node: SELECT r0.id, r1.id FROM i0 AS r0 JOIN i1 AS r1 ON (r1.parent = r0.page) ORDER BY 1, r1.kind, 2 LIMIT ?1 OFFSET ?1
-->   input i0: SELECT r0.id, r0.page FROM visit AS r0
-->   input i1: SELECT r1.id, r1.parent, r1.kind FROM item AS r1
-- DISTINCT over a join is not sorted by the first row of each group, so that it can stop at its LIMIT.
SELECT DISTINCT i.id FROM item i JOIN visit v ON v.id = i.id LIMIT 5;
--> without:
-->   compute node: SELECT DISTINCT r0.id FROM i0 AS r0 JOIN i1 AS r1 ON (r1.id = r0.id) LIMIT ?1
-->   input i0: SELECT r0.id FROM item AS r0
-->   input i1: SELECT r1.id FROM visit AS r1
--> with:
-->   compute node: SELECT DISTINCT r0.id FROM i0 AS r0 JOIN i1 AS r1 ON (r1.id = r0.id) ORDER BY 1 LIMIT ?1
-->   input i0: SELECT r0.id FROM item AS r0
-->   input i1: SELECT r1.id FROM visit AS r1
