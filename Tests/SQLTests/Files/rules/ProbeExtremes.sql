-- Each aggregate becomes the first row of an index.
SELECT min(author), max(id) FROM shelf;
--> without:
-->   one shard: SELECT min(r0.author), max(r0.id) FROM shelf AS r0
--> with:
-->   one shard: SELECT (SELECT r0.author FROM shelf AS r0 WHERE (r0.author IS NOT NULL) ORDER BY 1 LIMIT ?1), (SELECT r0.id FROM shelf AS r0 ORDER BY 1 DESC LIMIT ?1)
