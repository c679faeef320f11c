SELECT size FROM shelf WHERE author = 7 AND id IN (SELECT id FROM shelf WHERE size > 5);
--> without:
-->   one shard: SELECT r0.size FROM shelf AS r0 WHERE (r0.id IN (SELECT r1.id FROM shelf AS r1 WHERE (r1.size > ?2))) AND likelihood((r0.author = ?1), 0.004)
--> with:
-->   one shard: SELECT r0.size FROM shelf AS r0 WHERE likelihood((r0.author = ?1), 0.004) AND (r0.size > ?2)
-- Other rows have the same author.
SELECT size FROM shelf WHERE id < 7 AND author IN (SELECT author FROM shelf WHERE size = 5);
--> unchanged:
-->   one shard: SELECT r0.size FROM shelf AS r0 WHERE (r0.author IN (SELECT r1.author FROM shelf AS r1 WHERE (r1.size = ?2))) AND (r0.id < ?1)
