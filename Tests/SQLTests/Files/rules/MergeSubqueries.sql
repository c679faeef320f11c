-- The subquery becomes a part of the query, so that the partitions can aggregate.
SELECT sum(twice) FROM (SELECT author * 2 AS twice FROM sale WHERE author > 1) s;
--> without:
-->   compute node: SELECT pg_sum_int(r1.c1) FROM (SELECT pg_int4_mul(r0.author, ?1) FROM i0 AS r0) AS r1
-->   input i0: SELECT r0.author FROM sale AS r0 WHERE (r0.author > ?1)
--> with:
-->   compute node: SELECT pg_sum_int(r2.c1) FROM i0 AS r2
-->   input i0: SELECT pg_sum_int(pg_int4_mul(r0.author, ?1)) FROM sale AS r0 WHERE (r0.author > ?2)
-- So does an entry of WITH that is named once, also on one shard.
WITH large AS (SELECT id FROM shelf WHERE size > 5) SELECT id FROM large WHERE id = 7;
--> without:
-->   one shard: WITH q0(c1) AS (SELECT r0.id FROM shelf AS r0 WHERE ((r0.size > ?1) AND (r0.id = ?2))) SELECT r1.c1 FROM q0 AS r1 WHERE (r1.c1 = ?2)
--> with:
-->   one shard: SELECT r0.id FROM shelf AS r0 WHERE ((r0.size > ?1) AND (r0.id = ?2))
