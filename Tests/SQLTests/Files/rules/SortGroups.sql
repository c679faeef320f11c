-- dialect: mysql
-- The index would give the groups in another order than GROUP BY.
SELECT kind, parent, count(*) FROM item GROUP BY kind, parent;
--> without:
-->   one shard: SELECT r0.kind, r0.parent, count(*) FROM item AS r0 GROUP BY r0.kind, r0.parent
--> with:
-->   one shard: SELECT r0.kind, r0.parent, count(*) FROM item AS r0 GROUP BY r0.kind, r0.parent ORDER BY 1, 2
