-- The casts between macaddr and macaddr8 are implicit in both directions, so no operator takes one of each.
CREATE TABLE device (id int PRIMARY KEY, address macaddr8 CHECK (address <> '08:00:2b:01:02:03:04:05'));
ALTER TABLE device ALTER address TYPE macaddr;
SELECT '08:00:2b:01:02:03'::macaddr = '08:00:2b:01:02:03'::macaddr8;
SELECT coalesce(NULL::macaddr, '08:00:2b:01:02:03'::macaddr8);
SELECT trunc('08:00:2b:01:02:03'::macaddr8);
