-- dialect: mysql
-- A further MIN makes SQLite take `name` from the group's first row, instead of the row with the greatest `kind`.
SELECT name, max(kind) FROM item;
--> without:
-->   one shard: SELECT r0.name, max(r0.kind) FROM item AS r0
--> with:
-->   one shard: SELECT r0.name, max(r0.kind) FROM item AS r0 HAVING coalesce(min(?1), ?1)
