-- The unused columns of a subquery become NULL.
SELECT town FROM (SELECT town, max(born) FROM author GROUP BY town) t;
--> without:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.town, max(r0.born) FROM author AS r0 GROUP BY r0.town) AS r1
--> with:
-->   one shard: SELECT r1.c1 FROM (SELECT r0.town, NULL FROM author AS r0 GROUP BY r0.town) AS r1
-- EXISTS needs none.
SELECT id FROM author a WHERE EXISTS (SELECT * FROM shelf WHERE author = a.id);
--> without:
-->   one shard: SELECT r0.id FROM author AS r0 WHERE EXISTS (SELECT r1.id, r1.author, r1.size FROM shelf AS r1 WHERE (r1.author = r0.id))
--> with:
-->   one shard: SELECT r0.id FROM author AS r0 WHERE EXISTS (SELECT NULL, NULL, NULL FROM shelf AS r1 WHERE (r1.author = r0.id))
