-- On one shard, each group is aggregated once.
SELECT id FROM book b WHERE pages > (SELECT avg(pages) FROM book WHERE sold = b.sold);
--> without:
-->   one shard: SELECT r0.id FROM book AS r0 WHERE (pg_int_to_numeric(r0.pages) COLLATE PG_NUMERIC > (SELECT pg_avg_numeric(r1.pages) FROM book AS r1 WHERE (r1.sold = r0.sold)))
--> with:
-->   one shard: SELECT r0.id FROM book AS r0 JOIN (SELECT r1.sold, pg_avg_numeric(r1.pages) FROM book AS r1 GROUP BY r1.sold) AS r2 ON (r2.c1 = r0.sold) WHERE (pg_int_to_numeric(r0.pages) COLLATE PG_NUMERIC > r2.c2)
-- Across shards, EXISTS fetches one row for each group.
SELECT id FROM author a WHERE NOT EXISTS (SELECT FROM book WHERE author = a.id AND pages > 3);
--> without:
-->   compute node: SELECT r0.id FROM i1 AS r0 WHERE (NOT EXISTS (SELECT 1 FROM i0 AS r1 WHERE (r1.author = r0.id)))
-->   input i0: SELECT r1.author FROM book AS r1 WHERE (r1.pages > ?1)
-->   input i1: SELECT r0.id FROM author AS r0
--> with:
-->   compute node: SELECT r0.id FROM i0 AS r0 LEFT JOIN (SELECT r3.c1 FROM i1 AS r3) AS r2 ON (r2.c1 = r0.id) WHERE (NOT (r2.c1 IS NOT NULL))
-->   input i0: SELECT r0.id FROM author AS r0
-->   input i1: SELECT r1.author FROM book AS r1 WHERE (r1.pages > ?1) GROUP BY r1.author
