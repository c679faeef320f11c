-- A publication cannot have both a schema and a column list.
-- unpartitioned: a column list would need publish_via_partition_root
CREATE TABLE item (id int PRIMARY KEY, v int);
--> CREATE TABLE
CREATE PUBLICATION items FOR TABLE item (id), TABLES IN SCHEMA public;
--> ERROR 22023: cannot use column list for relation "public.item" in publication "items"
CREATE PUBLICATION items FOR TABLE item (id);
--> CREATE PUBLICATION
ALTER PUBLICATION items ADD TABLES IN SCHEMA public;
--> ERROR 22023: cannot add schema to publication "items"
ALTER PUBLICATION items SET TABLES IN SCHEMA public;
--> ALTER PUBLICATION
ALTER PUBLICATION items ADD TABLE item (id);
--> ERROR 22023: cannot use column list for relation "public.item" in publication "items"
ALTER PUBLICATION items ADD TABLE item;
--> ALTER PUBLICATION
ALTER PUBLICATION items SET TABLE item (id);
--> ALTER PUBLICATION
DROP PUBLICATION items;
--> DROP PUBLICATION
