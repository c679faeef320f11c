-- Two short searches find the keys of the first rows.
SELECT id FROM book ORDER BY sold, pages LIMIT 5;
--> without:
-->   one shard: SELECT r0.id FROM book AS r0 ORDER BY r0.sold NULLS LAST, r0.pages NULLS LAST LIMIT ?1
--> with:
-->   one shard: SELECT r0.id FROM book AS r0 WHERE (r0.id IN (SELECT c1 FROM (SELECT r0.id FROM book AS r0 ORDER BY r0.sold NULLS LAST LIMIT ?1) UNION ALL SELECT c1 FROM (SELECT r0.id FROM book AS r0 WHERE (r0.sold IS (SELECT r0.sold FROM book AS r0 ORDER BY 1 NULLS LAST LIMIT ?2 OFFSET ?1)) ORDER BY r0.pages NULLS LAST, 1 LIMIT ?1))) ORDER BY r0.sold NULLS LAST, r0.pages NULLS LAST, 1 LIMIT ?1
-- For many rows, it is cheaper to read the index once. Ties keep the order of the first page.
SELECT id FROM book ORDER BY sold, pages LIMIT 5 OFFSET 1000;
--> without:
-->   one shard: SELECT r0.id FROM book AS r0 ORDER BY r0.sold NULLS LAST, r0.pages NULLS LAST LIMIT ?1 OFFSET ?2
--> with:
-->   one shard: SELECT r0.id FROM book AS r0 ORDER BY r0.sold NULLS LAST, r0.pages NULLS LAST, 1 LIMIT ?1 OFFSET ?2
