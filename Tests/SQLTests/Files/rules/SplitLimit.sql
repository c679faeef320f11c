-- Each partition applies the LIMIT of the subquery.
SELECT count(*) FROM (SELECT id FROM sale ORDER BY author LIMIT 5) s;
--> without:
-->   compute node: SELECT count(*) FROM (SELECT NULL FROM json_each(pg_lookup(0)) AS r0 ORDER BY pg_lookup_value(r0.value + 1) NULLS LAST, pg_lookup_value(r0.value + 0) LIMIT ?1) AS r1
-->   lookup l0: SELECT r0.id, r0.author FROM sale AS r0 ORDER BY 2 NULLS LAST, 1
--> with:
-->   compute node: SELECT count(*) FROM (SELECT r2.c1 FROM i0 AS r2 ORDER BY r2.c2 NULLS LAST, r2.c3 LIMIT ?1) AS r1
-->   input i0: SELECT NULL, r0.author, r0.id FROM sale AS r0 ORDER BY 2 NULLS LAST, 3 LIMIT ?1
