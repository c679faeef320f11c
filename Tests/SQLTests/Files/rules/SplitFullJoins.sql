-- The join has no index, so it becomes a left join and the rows without a partner.
SELECT a.id, s.id FROM author a FULL JOIN shelf s ON s.size = a.id;
--> without:
-->   one shard: SELECT r0.id, r1.id FROM author AS r0 FULL JOIN (SELECT r1.id AS id, r1.size AS size FROM shelf AS r1 LIMIT -1) AS r1 ON (r1.size = r0.id)
--> with:
-->   one shard: SELECT r2.c1, r2.c2 FROM (SELECT r0.id, r1.id, r1.size FROM author AS r0 LEFT JOIN (SELECT r1.id AS id, r1.size AS size FROM shelf AS r1 LIMIT -1) AS r1 ON (r1.size = r0.id) UNION ALL SELECT NULL, r1.id, r1.size FROM (SELECT r1.id AS id, r1.size AS size FROM shelf AS r1 LIMIT -1) AS r1 WHERE (CASE WHEN (r1.size IN (SELECT r0.id FROM author AS r0)) THEN ?1 ELSE ?2 END)) AS r2
