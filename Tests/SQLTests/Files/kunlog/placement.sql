-- Where tables go: named shards, table groups, mirror tables and classes.
CREATE TABLE near (id int PRIMARY KEY, code text) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE far (id int PRIMARY KEY, code text) WITH (shard = 2);
--> CREATE TABLE
CREATE TABLE nowhere (id int) WITH (shard = 9);
--> ERROR 42704: shard 9 does not exist
CREATE TABLE currency (code text PRIMARY KEY, rate numeric) WITH (shard = all);
--> CREATE TABLE
CREATE TABLE keyless (code text) WITH (shard = all);
--> ERROR 0A000: mirror tables without a primary key are not supported
CREATE TABLE orders (customer int PRIMARY KEY) PARTITION BY HASH (customer) WITH (tablegroup = sales);
--> CREATE TABLE
CREATE TABLE orders_0 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE orders_1 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE invoices (customer int PRIMARY KEY) PARTITION BY HASH (customer) WITH (tablegroup = sales);
--> CREATE TABLE
CREATE TABLE invoices_1 PARTITION OF invoices FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE invoices_0 PARTITION OF invoices FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
SELECT relname, relshardid FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' ORDER BY 1;
--> [relname name | relshardid int4]
--> currency | -1
--> far | 2
--> invoices_0 | 1
--> invoices_1 | 2
--> near | 1
--> orders_0 | 1
--> orders_1 | 2
SELECT * FROM kunlog.table_groups;
--> [table_group text | partition_bound text | table_name text | tablet int8 | shard int4]
--> sales | FOR VALUES WITH (modulus 2, remainder 0) | public.invoices_0 | 7 | 1
--> sales | FOR VALUES WITH (modulus 2, remainder 0) | public.orders_0 | 4 | 1
--> sales | FOR VALUES WITH (modulus 2, remainder 1) | public.invoices_1 | 6 | 2
--> sales | FOR VALUES WITH (modulus 2, remainder 1) | public.orders_1 | 5 | 2
CREATE TABLE archive (id int) WITH (shard_class = cold);
--> ERROR 55000: there is no shard of class cold to place table "archive" on
CREATE TABLE events (at date) PARTITION BY RANGE (at) WITH (cold_after = '90 days');
--> CREATE TABLE
ALTER TABLE events SET (cold_after = '1 year');
--> ALTER TABLE
SELECT reloptions FROM pg_class WHERE relname = 'events';
--> [reloptions text[]]
--> {"cold_after=1 year"}
ALTER TABLE events RESET (cold_after);
--> ALTER TABLE
ALTER TABLE near SET (cold_after = '1 year');
--> ERROR 42P17: cannot set "cold_after" for table "near": its partitions are no ranges of time
INSERT INTO currency VALUES ('EUR', 1), ('USD', 0.9);
--> INSERT 0 2
INSERT INTO near VALUES (1, 'EUR');
--> INSERT 0 1
INSERT INTO far VALUES (1, 'USD');
--> INSERT 0 1
UPDATE currency SET rate = rate * 2;
--> UPDATE 2
SELECT rate FROM near JOIN currency USING (code) UNION ALL SELECT rate FROM far JOIN currency USING (code);
--> [rate numeric]
--> 1.8
--> 2
SET kunlog.snapshot = 'cluster';
--> SET
SELECT near.code, far.code FROM near JOIN far USING (id);
--> [code text | code text]
--> EUR | USD
SELECT count(*) FROM kunlog.migrations;
--> [count int8]
--> 0
