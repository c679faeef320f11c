SELECT max(id) FROM guarded;
--> without:
-->   one shard: SELECT max(r1.c1) FROM (SELECT r0.id, NULL FROM shelf AS r0 WHERE (r0.size > ?1) LIMIT -1 OFFSET ?2) AS r1
--> with:
-->   one shard: SELECT (SELECT r0.id FROM shelf AS r0 WHERE (r0.size > ?1) ORDER BY 1 DESC LIMIT ?2)
-- The division could tell that a hidden row has the size 3.
SELECT max(id) FROM guarded WHERE 1 / (size - 3) = 0;
--> unchanged:
-->   one shard: SELECT max(r1.c1) FROM (SELECT r0.id, r0.size FROM shelf AS r0 WHERE (r0.size > ?1) LIMIT -1 OFFSET ?2) AS r1 WHERE (pg_int4_div(?3, pg_int4_sub(r1.c2, ?4)) = ?2)
SELECT id FROM guarded WHERE id IN (SELECT author FROM shelf) ORDER BY id LIMIT 3;
--> without:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.id, NULL FROM shelf AS r0 WHERE (r0.size > ?1) LIMIT -1 OFFSET ?2) AS r1 WHERE (r1.c1 IN (SELECT r2.author FROM shelf AS r2)) ORDER BY 1 NULLS LAST LIMIT ?3
--> with:
-->   one shard: SELECT r0.id FROM shelf AS r0 WHERE (r0.id IN (SELECT r2.author FROM shelf AS r2)) AND (r0.size > ?1) ORDER BY 1 LIMIT ?2
