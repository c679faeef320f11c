-- Publications leave unlogged tables out.
-- unpartitioned: partitions have a persistence of their own
CREATE UNLOGGED TABLE scratch (n int);
--> CREATE TABLE
CREATE UNLOGGED TABLE scratch_copy AS SELECT 1 AS n;
--> SELECT 1
CREATE INDEX scratch_n ON scratch (n);
--> CREATE INDEX
SELECT relname, relpersistence FROM pg_class WHERE oid IN ('scratch'::regclass, 'scratch_copy'::regclass, 'scratch_n'::regclass) ORDER BY 1;
--> [relname name | relpersistence "char"]
--> scratch | u
--> scratch_copy | u
--> scratch_n | u
CREATE PUBLICATION scratches FOR TABLE scratch;
--> ERROR 22023: cannot add relation "scratch" to publication
ALTER TABLE scratch SET LOGGED;
--> ALTER TABLE
CREATE PUBLICATION scratches FOR TABLE scratch;
--> CREATE PUBLICATION
ALTER TABLE scratch SET UNLOGGED;
--> ERROR 55000: cannot change table "scratch" to unlogged because it is part of a publication
DROP PUBLICATION scratches;
--> DROP PUBLICATION
ALTER TABLE scratch SET UNLOGGED;
--> ALTER TABLE
SELECT relpersistence FROM pg_class WHERE oid = 'scratch'::regclass;
--> [relpersistence "char"]
--> u
