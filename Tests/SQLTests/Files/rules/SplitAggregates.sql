-- Each partition computes a part of the aggregate.
SELECT author, count(*) FROM sale GROUP BY 1;
--> without:
-->   compute node: SELECT r0.author, count(*) FROM i0 AS r0 GROUP BY r0.author
-->   input i0: SELECT r0.author FROM sale AS r0
--> with:
-->   compute node: SELECT r1.c1, pg_combine_count(r1.c2) FROM i0 AS r1 GROUP BY r1.c1
-->   input i0: SELECT r0.author, count(*) FROM sale AS r0 GROUP BY r0.author
-- One table is grouped below the join.
SELECT town, sum(pages) FROM author a JOIN book b ON a.id = b.author GROUP BY 1;
--> without:
-->   compute node: SELECT r0.town, pg_sum_int(r1.pages) FROM i0 AS r0 JOIN i1 AS r1 ON (r0.id = r1.author) GROUP BY r0.town
-->   input i0: SELECT r0.id, r0.town FROM author AS r0
-->   input i1: SELECT r1.author, r1.pages FROM book AS r1
--> with:
-->   compute node: SELECT r0.town, pg_sum_int(r3.c2) FROM i0 AS r0 JOIN i1 AS r3 ON (r0.id = r3.c1) GROUP BY r0.town
-->   input i0: SELECT r0.id, r0.town FROM author AS r0
-->   input i1: SELECT r1.author, pg_sum_int(r1.pages) FROM book AS r1 GROUP BY r1.author
