-- No index serves the condition, so the join begins with the table that is cheaper to scan.
SELECT size FROM shelf s JOIN author a ON a.id = s.author WHERE town = 'town1';
--> without:
-->   one shard: SELECT r0.size FROM shelf AS r0 JOIN author AS r1 ON (r1.id = r0.author) WHERE (r1.town = ?1)
--> with:
-->   one shard: SELECT r0.size FROM author AS r1 CROSS JOIN shelf AS r0 WHERE (r1.id = r0.author) AND (r1.town = ?1)
