-- Constraints that compute nodes check: NULLS NOT DISTINCT, EXCLUDE, and foreign keys of single partitions.
CREATE TABLE price (id int PRIMARY KEY, item text, shop int, amount int, UNIQUE NULLS NOT DISTINCT (item, shop));
--> CREATE TABLE
INSERT INTO price VALUES (1, 'tea', NULL, 3), (2, 'tea', 1, 4), (3, NULL, NULL, 5);
--> INSERT 0 3
INSERT INTO price VALUES (4, 'tea', NULL, 6);
--> ERROR 23505: duplicate key value violates unique constraint "price_item_shop_key"
INSERT INTO price VALUES (4, 'tea', 1, 6);
--> ERROR 23505: duplicate key value violates unique constraint "price_item_shop_key"
INSERT INTO price VALUES (4, 'rye', NULL, 6), (5, 'rye', NULL, 7);
--> ERROR 23505: duplicate key value violates unique constraint "price_item_shop_key"
UPDATE price SET shop = NULL WHERE id = 2;
--> ERROR 23505: duplicate key value violates unique constraint "price_item_shop_key"
INSERT INTO price VALUES (4, 'tea', NULL, 6), (5, 'rye', NULL, 7), (6, 'rye', NULL, 8) ON CONFLICT DO NOTHING RETURNING id;
--> [id int4]
--> 5
--> INSERT 0 1
INSERT INTO price VALUES (7, 'tea', NULL, 9), (8, 'tea', 1, 10), (9, 'oat', NULL, 1)
  ON CONFLICT (item, shop) DO UPDATE SET amount = excluded.amount RETURNING id, amount;
--> [id int4 | amount int4]
--> 1 | 9
--> 2 | 10
--> 9 | 1
--> INSERT 0 3
COPY price FROM STDIN;
10	\N	\N	1
\.
--> ERROR 23505: duplicate key value violates unique constraint "price_item_shop_key"
SELECT * FROM price ORDER BY id;
--> [id int4 | item text | shop int4 | amount int4]
--> 1 | tea | NULL | 9
--> 2 | tea | 1 | 10
--> 3 | NULL | NULL | 5
--> 5 | rye | NULL | 7
--> 9 | oat | NULL | 1
SELECT pg_get_constraintdef(oid), pg_get_indexdef(conindid) LIKE '%NULLS NOT DISTINCT' FROM pg_constraint WHERE conname = 'price_item_shop_key';
--> [pg_get_constraintdef text | ?column? bool]
--> UNIQUE NULLS NOT DISTINCT (item, shop) | t
-- unpartitioned: a unique index over an expression
CREATE TABLE tag (name text, is_live bool);
--> CREATE TABLE
INSERT INTO tag VALUES (NULL, false), (NULL, false), (NULL, true);
--> INSERT 0 3
CREATE UNIQUE INDEX ON tag (name) NULLS NOT DISTINCT;
--> ERROR 23505: could not create unique index "tag_name_idx"
ALTER TABLE tag ADD UNIQUE NULLS NOT DISTINCT (name);
--> ERROR 23505: could not create unique index "tag_name_key"
CREATE UNIQUE INDEX live_tag ON tag (lower(name)) NULLS NOT DISTINCT WITH (fillfactor = 80) WHERE is_live;
--> CREATE INDEX
INSERT INTO tag VALUES (NULL, false) ON CONFLICT DO NOTHING;
--> INSERT 0 1
INSERT INTO tag VALUES (NULL, true);
--> ERROR 23505: duplicate key value violates unique constraint "live_tag"
SELECT count(*), (SELECT reloptions FROM pg_class WHERE relname = 'live_tag') FROM tag;
--> [count int8 | reloptions text[]]
--> 4 | {fillfactor=80}
CREATE TABLE stock (day int, item text, UNIQUE NULLS NOT DISTINCT (day, item)) PARTITION BY LIST (day);
--> CREATE TABLE
CREATE TABLE stock_1 PARTITION OF stock FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE stock_rest PARTITION OF stock DEFAULT;
--> CREATE TABLE
INSERT INTO stock VALUES (1, NULL), (2, NULL), (NULL, NULL);
--> INSERT 0 3
INSERT INTO stock VALUES (NULL, NULL);
--> ERROR 23505: duplicate key value violates unique constraint "stock_rest_day_item_key"
INSERT INTO stock_1 VALUES (1, NULL);
--> ERROR 23505: duplicate key value violates unique constraint "stock_1_day_item_key"
UPDATE stock SET day = 1 WHERE day = 2;
--> ERROR 23505: duplicate key value violates unique constraint "stock_1_day_item_key"
-- EXCLUDE
CREATE EXTENSION IF NOT EXISTS btree_gist;
--> CREATE EXTENSION
CREATE TABLE booking (id int PRIMARY KEY, room int, during int4range, is_cancelled bool DEFAULT false,
  EXCLUDE USING gist (room WITH =, during WITH &&) WHERE (NOT is_cancelled));
--> CREATE TABLE
INSERT INTO booking VALUES (1, 1, '[1,5)'), (2, 1, '[5,9)'), (3, 2, '[1,9)'), (4, 1, 'empty'), (5, 1, 'empty'), (6, NULL, '[1,9)'), (7, NULL, '[1,9)');
--> INSERT 0 7
INSERT INTO booking VALUES (8, 1, '[4,5)');
--> ERROR 23P01: conflicting key value violates exclusion constraint "booking_room_during_excl"
INSERT INTO booking VALUES (8, 3, '[1,3)'), (9, 3, '[1,3)');
--> ERROR 23P01: conflicting key value violates exclusion constraint "booking_room_during_excl"
INSERT INTO booking VALUES (8, 1, '[4,6)', true);
--> INSERT 0 1
UPDATE booking SET is_cancelled = false WHERE id = 8;
--> ERROR 23P01: conflicting key value violates exclusion constraint "booking_room_during_excl"
UPDATE booking SET during = '[0,5)' WHERE id = 1;
--> UPDATE 1
UPDATE booking SET room = 2 WHERE id = 1;
--> ERROR 23P01: conflicting key value violates exclusion constraint "booking_room_during_excl"
INSERT INTO booking VALUES (9, 1, '[2,3)'), (10, 4, '[2,3)'), (11, 4, '[2,4)') ON CONFLICT DO NOTHING RETURNING id;
--> [id int4]
--> 10
--> INSERT 0 1
SELECT conname, contype, conkey, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'booking'::regclass ORDER BY 1;
--> [conname name | contype "char" | conkey int2[] | pg_get_constraintdef text]
--> booking_pkey | p | {1} | PRIMARY KEY (id)
--> booking_room_during_excl | x | {2,3} | EXCLUDE USING gist (room WITH =, during WITH &&) WHERE ((NOT is_cancelled))
DROP INDEX booking_room_during_excl;
--> ERROR 2BP01: cannot drop index booking_room_during_excl because constraint booking_room_during_excl on table booking requires it
ALTER TABLE booking RENAME is_cancelled TO is_off;
--> ALTER TABLE
ALTER TABLE booking RENAME CONSTRAINT booking_room_during_excl TO apart;
--> ALTER TABLE
INSERT INTO booking VALUES (12, 1, '[4,5)');
--> ERROR 23P01: conflicting key value violates exclusion constraint "apart"
ALTER TABLE booking DROP CONSTRAINT apart;
--> ALTER TABLE
INSERT INTO booking VALUES (12, 1, '[4,5)');
--> INSERT 0 1
ALTER TABLE booking ADD EXCLUDE USING gist (room WITH =, during WITH &&);
--> ERROR 23P01: could not create exclusion constraint "booking_room_during_excl"
ALTER TABLE booking ADD EXCLUDE USING gist (during WITH @>);
--> ERROR 42809: operator @>(anyrange,anyrange) is not commutative
ALTER TABLE booking ADD EXCLUDE USING gin (room WITH =);
--> ERROR 0A000: access method "gin" does not support exclusion constraints
CREATE TABLE shift (first int, last int, CONSTRAINT one_at_once EXCLUDE USING gist (int4range(first, last) WITH &&) DEFERRABLE INITIALLY DEFERRED);
--> CREATE TABLE
INSERT INTO shift VALUES (1, 3), (3, 6);
--> INSERT 0 2
BEGIN;
--> BEGIN
UPDATE shift SET last = 4 WHERE first = 1;
--> UPDATE 1
UPDATE shift SET first = 4 WHERE first = 3;
--> UPDATE 1
COMMIT;
--> COMMIT
INSERT INTO shift VALUES (1, 4);
--> ERROR 23P01: conflicting key value violates exclusion constraint "one_at_once"
BEGIN;
--> BEGIN
INSERT INTO shift VALUES (5, 7);
--> INSERT 0 1
SET CONSTRAINTS one_at_once IMMEDIATE;
--> ERROR 23P01: conflicting key value violates exclusion constraint "one_at_once"
ROLLBACK;
--> ROLLBACK
CREATE TABLE later (LIKE shift INCLUDING ALL);
--> CREATE TABLE
INSERT INTO later VALUES (1, 3), (2, 4);
--> ERROR 23P01: conflicting key value violates exclusion constraint "later_int4range_excl"
CREATE TABLE cage (number int, animal text, EXCLUDE USING gist (number WITH =, animal WITH <>));
--> CREATE TABLE
INSERT INTO cage VALUES (1, 'zebra'), (1, 'zebra');
--> INSERT 0 2
INSERT INTO cage VALUES (1, 'lion');
--> ERROR 23P01: conflicting key value violates exclusion constraint "cage_number_animal_excl"
CREATE TABLE spread (room int, EXCLUDE (room WITH =)) PARTITION BY HASH (room);
--> ERROR 0A000: exclusion constraints are not supported on partitioned tables
-- Foreign keys of a partition.
CREATE TABLE customer (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE payment (month int, note text, customer int) PARTITION BY LIST (month);
--> CREATE TABLE
CREATE TABLE payment_1 PARTITION OF payment FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE payment_2 PARTITION OF payment FOR VALUES IN (2);
--> CREATE TABLE
CREATE TABLE payment_3 (month int, note text, customer int REFERENCES customer);
--> CREATE TABLE
ALTER TABLE payment ATTACH PARTITION payment_3 FOR VALUES IN (3);
--> ALTER TABLE
ALTER TABLE payment_1 ADD FOREIGN KEY (customer) REFERENCES customer ON DELETE CASCADE;
--> ALTER TABLE
ALTER TABLE payment DROP note;
--> ALTER TABLE
INSERT INTO customer VALUES (1), (2);
--> INSERT 0 2
INSERT INTO payment VALUES (1, 1), (2, 1), (2, 9);
--> INSERT 0 3
INSERT INTO payment VALUES (1, 9);
--> ERROR 23503: insert or update on table "payment_1" violates foreign key constraint "payment_1_customer_fkey"
INSERT INTO payment VALUES (3, 9);
--> ERROR 23503: insert or update on table "payment_3" violates foreign key constraint "payment_3_customer_fkey"
UPDATE payment SET month = 1 WHERE customer = 9;
--> ERROR 23503: insert or update on table "payment_1" violates foreign key constraint "payment_1_customer_fkey"
UPDATE payment SET customer = 8;
--> ERROR 23503: insert or update on table "payment_1" violates foreign key constraint "payment_1_customer_fkey"
DELETE FROM customer WHERE id = 1;
--> DELETE 1
SELECT * FROM payment ORDER BY 1, 2;
--> [month int4 | customer int4]
--> 2 | 1
--> 2 | 9
ALTER TABLE payment_1 DISABLE TRIGGER ALL;
--> ALTER TABLE
INSERT INTO payment_1 VALUES (1, 7);
--> INSERT 0 1
ALTER TABLE payment_1 ENABLE TRIGGER ALL;
--> ALTER TABLE
INSERT INTO payment_1 VALUES (1, 6);
--> ERROR 23503: insert or update on table "payment_1" violates foreign key constraint "payment_1_customer_fkey"
DROP TABLE customer;
--> ERROR 2BP01: cannot drop table customer because other objects depend on it
DROP TABLE payment;
--> DROP TABLE
DROP TABLE customer;
--> DROP TABLE

-- A new exclusion constraint compares each range with its neighbour.
-- unpartitioned: partitioned tables have no exclusion constraints
CREATE TABLE stay (room numeric, nights numrange);
--> CREATE TABLE
INSERT INTO stay SELECT g % 2, numrange(g, g + 2) FROM generate_series(-20, 2000) g;
--> INSERT 0 2021
INSERT INTO stay VALUES (0, 'empty'), (0, 'empty'), (0, NULL), (NULL, '(,)'), (NULL, '(,)'), (0, '(,-20)'), (0, '[2002,2002]');
--> INSERT 0 7
ALTER TABLE stay ADD CONSTRAINT free EXCLUDE USING gist (room WITH =, nights WITH &&);
--> ALTER TABLE
ALTER TABLE stay DROP CONSTRAINT free;
--> ALTER TABLE
ALTER TABLE stay ADD EXCLUDE USING gist (nights WITH &&) WHERE (room IS NOT NULL);
--> ERROR 23P01: could not create exclusion constraint "stay_nights_excl"
INSERT INTO stay VALUES (0.0, '(9.5,9.75]');
--> INSERT 0 1
ALTER TABLE stay ADD EXCLUDE USING gist (nights WITH &&, room WITH =);
--> ERROR 23P01: could not create exclusion constraint "stay_nights_room_excl"
