SELECT EXISTS (SELECT FROM sale WHERE author = 7);
--> without:
-->   compute node: SELECT EXISTS (SELECT 1 FROM json_each(pg_lookup(0)) AS r0)
-->   lookup l0: SELECT r0.author FROM sale AS r0 WHERE (r0.author = ?1)
--> with:
-->   compute node: SELECT EXISTS (SELECT r1.c1 FROM i0 AS r1 LIMIT ?1)
-->   input i0: SELECT NULL FROM sale AS r0 WHERE (r0.author = ?1) LIMIT ?2
