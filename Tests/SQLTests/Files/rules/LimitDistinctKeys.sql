-- Only the rows of the first keys are numbered.
SELECT DISTINCT ON (author) author, pages FROM book ORDER BY author, pages LIMIT 5;
--> without:
-->   one shard: SELECT c1, c2 FROM (SELECT r0.author, r0.pages, r0.author AS k1, r0.pages AS k2, row_number() OVER (PARTITION BY r0.author ORDER BY r0.author, r0.pages NULLS LAST) AS n FROM book AS r0) WHERE n = 1 ORDER BY k1, k2 NULLS LAST LIMIT ?1
--> with:
-->   one shard: SELECT c1, c2 FROM (SELECT r0.author, r0.pages, r0.author AS k1, r0.pages AS k2, row_number() OVER (PARTITION BY r0.author ORDER BY r0.author, r0.pages NULLS LAST) AS n FROM book AS r0 WHERE (r0.author IN (SELECT DISTINCT r0.author FROM book AS r0 WHERE 1 ORDER BY 1 LIMIT ?1))) WHERE n = 1 ORDER BY k1, k2 NULLS LAST LIMIT ?1
