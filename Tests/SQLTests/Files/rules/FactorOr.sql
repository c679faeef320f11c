-- The equality that both branches have leaves the OR, and can then join the tables.
SELECT a.id FROM author a, book b WHERE a.id = b.author AND born = 1 OR a.id = b.author AND pages = 2;
--> without:
-->   compute node: SELECT r0.id FROM i0 AS r0 JOIN json_each(pg_lookup(0, r0.id, (r0.born = ?1))) AS r1 WHERE (((r0.id = pg_lookup_value(r1.value + 0)) AND (r0.born = ?1)) OR ((r0.id = pg_lookup_value(r1.value + 0)) AND (pg_lookup_value(r1.value + 1) = ?2)))
-->   input i0: SELECT r0.id, r0.born FROM author AS r0
-->   lookup l0: SELECT r1.author, r1.pages FROM book AS r1 WHERE (((?1 = r1.author) AND ?2) OR ((?1 = r1.author) AND (r1.pages = ?3)))
--> with:
-->   compute node: SELECT r0.id FROM i0 AS r0, i1 AS r1 WHERE ((r0.id = r1.author) AND ((r0.born = ?1) OR (r1.pages = ?2)))
-->   input i0: SELECT r0.id, r0.born FROM author AS r0
-->   input i1: SELECT r1.author, r1.pages FROM book AS r1
-- The filter is required, so the join becomes an inner one.
SELECT s.id FROM shelf s LEFT JOIN author a ON a.id = s.author WHERE 7 IS NULL OR born = 7;
--> without:
-->   one shard: SELECT r0.id FROM shelf AS r0 LEFT JOIN author AS r1 ON (r1.id = r0.author) WHERE ((?1 IS NULL) OR (r1.born = ?1))
--> with:
-->   one shard: SELECT r0.id FROM author AS r1 CROSS JOIN shelf AS r0 WHERE (r1.id = r0.author) AND (r1.born = ?1)
