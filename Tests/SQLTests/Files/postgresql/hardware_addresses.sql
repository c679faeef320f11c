-- The casts between macaddr and macaddr8 are implicit in both directions, so no operator takes one of each.
CREATE TABLE device (id int PRIMARY KEY, address macaddr8 CHECK (address <> '08:00:2b:01:02:03:04:05'));
--> CREATE TABLE
ALTER TABLE device ALTER address TYPE macaddr;
--> ERROR 42725: operator is not unique: macaddr <> macaddr8
SELECT '08:00:2b:01:02:03'::macaddr = '08:00:2b:01:02:03'::macaddr8;
--> ERROR 42725: operator is not unique: macaddr = macaddr8
SELECT coalesce(NULL::macaddr, '08:00:2b:01:02:03'::macaddr8);
--> [coalesce macaddr]
--> 08:00:2b:01:02:03
SELECT trunc('08:00:2b:01:02:03'::macaddr8);
--> [trunc type 774]
--> 08:00:2b:00:00:00:00:00
