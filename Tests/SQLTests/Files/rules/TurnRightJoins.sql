-- The sides change places.
SELECT s.id FROM author a RIGHT JOIN shelf s ON s.author = a.id;
--> without:
-->   one shard: SELECT r1.id FROM author AS r0 RIGHT JOIN shelf AS r1 ON (r1.author = r0.id)
--> with:
-->   one shard: SELECT r1.id FROM shelf AS r1 LEFT JOIN author AS r0 ON (r1.author = r0.id)
