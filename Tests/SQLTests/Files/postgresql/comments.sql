-- COMMENT ON, and what shows it.
CREATE TABLE shelf (id int PRIMARY KEY, label text, CONSTRAINT positive CHECK (id > 0));
--> CREATE TABLE
CREATE INDEX shelf_label ON shelf (label);
--> CREATE INDEX
CREATE VIEW shelves AS SELECT id FROM shelf;
--> CREATE VIEW
CREATE SEQUENCE shelf_numbers;
--> CREATE SEQUENCE
CREATE SCHEMA cellar;
--> CREATE SCHEMA
COMMENT ON TABLE shelf IS 'where books stand';
--> COMMENT
COMMENT ON COLUMN shelf.label IS 'what stands on it';
--> COMMENT
COMMENT ON COLUMN public.shelf.id IS 'counted from the door';
--> COMMENT
COMMENT ON COLUMN shelves.id IS 'the same';
--> COMMENT
COMMENT ON VIEW shelves IS 'a view';
--> COMMENT
COMMENT ON INDEX shelf_label IS 'an index';
--> COMMENT
COMMENT ON SEQUENCE shelf_numbers IS 'a sequence';
--> COMMENT
COMMENT ON SCHEMA cellar IS 'below';
--> COMMENT
COMMENT ON CONSTRAINT positive ON shelf IS 'no shelf below the floor';
--> COMMENT
COMMENT ON CONSTRAINT shelf_pkey ON shelf IS 'the key';
--> COMMENT
SELECT c.relname, obj_description(c.oid, 'pg_class'), obj_description(c.oid) FROM pg_class c WHERE relname LIKE 'shel%' AND relname NOT LIKE '%part%' ORDER BY 1;
--> [relname name | obj_description text | obj_description text]
--> shelf | where books stand | where books stand
--> shelf_label | an index | an index
--> shelf_numbers | a sequence | a sequence
--> shelf_pkey | NULL | NULL
--> shelves | a view | a view
SELECT a.attname, col_description(a.attrelid, a.attnum) FROM pg_attribute a WHERE attrelid = 'shelf'::regclass AND attnum > 0 ORDER BY attnum;
--> [attname name | col_description text]
--> id | counted from the door
--> label | what stands on it
SELECT conname, obj_description(oid, 'pg_constraint') FROM pg_constraint WHERE conrelid = 'shelf'::regclass ORDER BY 1;
--> [conname name | obj_description text]
--> positive | no shelf below the floor
--> shelf_pkey | the key
SELECT c.relname, d.objsubid, d.description FROM pg_description d JOIN pg_class c ON c.oid = d.objoid AND d.classoid = 'pg_class'::regclass WHERE c.relname LIKE 'shel%' ORDER BY 1, 2;
--> [relname name | objsubid int4 | description text]
--> shelf | 0 | where books stand
--> shelf | 1 | counted from the door
--> shelf | 2 | what stands on it
--> shelf_label | 0 | an index
--> shelf_numbers | 0 | a sequence
--> shelves | 0 | a view
--> shelves | 1 | the same
SELECT obj_description('cellar'::regnamespace, 'pg_namespace'), obj_description('shelf'::regclass, 'pg_namespace');
--> [obj_description text | obj_description text]
--> below | NULL
COMMENT ON TABLE shelf IS NULL;
--> COMMENT
COMMENT ON COLUMN shelf.label IS '';
--> COMMENT
SELECT obj_description('shelf'::regclass), col_description('shelf'::regclass, 2);
--> [obj_description text | col_description text]
--> NULL | NULL
COMMENT ON TABLE nothing IS 'x';
--> ERROR 42P01: relation "nothing" does not exist
COMMENT ON VIEW shelf IS 'x';
--> ERROR 42809: "shelf" is not a view
COMMENT ON COLUMN shelf.nothing IS 'x';
--> ERROR 42703: column "nothing" of relation "shelf" does not exist
COMMENT ON CONSTRAINT nothing ON shelf IS 'x';
--> ERROR 42704: constraint "nothing" for table "shelf" does not exist
COMMENT ON SCHEMA nothing IS 'x';
--> ERROR 3F000: schema "nothing" does not exist
COMMENT ON ROLE nothing IS 'x';
--> ERROR 42704: role "nothing" does not exist
COMMENT ON DATABASE nothing IS 'x';
--> COMMENT
DROP SCHEMA cellar;
--> DROP SCHEMA
DROP SEQUENCE shelf_numbers;
--> DROP SEQUENCE
DROP VIEW shelves;
--> DROP VIEW
DROP TABLE shelf;
--> DROP TABLE
