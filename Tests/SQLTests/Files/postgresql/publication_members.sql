-- A publication cannot have both a schema and a column list.
-- unpartitioned: a column list would need publish_via_partition_root
CREATE TABLE item (id int PRIMARY KEY, v int);
CREATE PUBLICATION items FOR TABLE item (id), TABLES IN SCHEMA public;
CREATE PUBLICATION items FOR TABLE item (id);
ALTER PUBLICATION items ADD TABLES IN SCHEMA public;
ALTER PUBLICATION items SET TABLES IN SCHEMA public;
ALTER PUBLICATION items ADD TABLE item (id);
ALTER PUBLICATION items ADD TABLE item;
ALTER PUBLICATION items SET TABLE item (id);
DROP PUBLICATION items;
