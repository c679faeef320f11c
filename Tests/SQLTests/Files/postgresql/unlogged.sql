-- Publications leave unlogged tables out.
-- unpartitioned: partitions have a persistence of their own
CREATE UNLOGGED TABLE scratch (n int);
CREATE UNLOGGED TABLE scratch_copy AS SELECT 1 AS n;
CREATE INDEX scratch_n ON scratch (n);
SELECT relname, relpersistence FROM pg_class WHERE oid IN ('scratch'::regclass, 'scratch_copy'::regclass, 'scratch_n'::regclass) ORDER BY 1;
CREATE PUBLICATION scratches FOR TABLE scratch;
ALTER TABLE scratch SET LOGGED;
CREATE PUBLICATION scratches FOR TABLE scratch;
ALTER TABLE scratch SET UNLOGGED;
DROP PUBLICATION scratches;
ALTER TABLE scratch SET UNLOGGED;
SELECT relpersistence FROM pg_class WHERE oid = 'scratch'::regclass;
