-- WHERE drops the padded rows, so the join is an inner one.
SELECT a.id FROM author a LEFT JOIN shelf s ON s.author = a.id WHERE size > 3;
--> without:
-->   one shard: SELECT r0.id FROM author AS r0 LEFT JOIN shelf AS r1 ON (r1.author = r0.id) WHERE (r1.size > ?1)
--> with:
-->   one shard: SELECT r0.id FROM shelf AS r1 CROSS JOIN author AS r0 WHERE (r1.author = r0.id) AND (r1.size > ?1)
-- This condition keeps them.
SELECT a.id FROM author a LEFT JOIN shelf s ON s.author = a.id WHERE size IS NULL;
--> unchanged:
-->   one shard: SELECT r0.id FROM author AS r0 LEFT JOIN shelf AS r1 ON (r1.author = r0.id) WHERE (r1.size IS NULL)
