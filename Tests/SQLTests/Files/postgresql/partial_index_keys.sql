-- The keys of a partial index are not computed for rows outside it.
-- unpartitioned: the unique index lacks the partition key
CREATE TABLE share (id int PRIMARY KEY, parts int, name text);
--> CREATE TABLE
INSERT INTO share VALUES (1, 0, 'a'), (2, 4, 'a'), (3, 4, 'b'), (4, 4, NULL), (5, 4, NULL);
--> INSERT 0 5
CREATE UNIQUE INDEX ON share ((100 / parts)) WHERE parts <> 0;
--> ERROR 23505: could not create unique index "share_expr_idx"
CREATE UNIQUE INDEX ON share ((100 / parts), name) NULLS NOT DISTINCT WHERE parts <> 0;
--> ERROR 23505: could not create unique index "share_expr_name_idx"
CREATE UNIQUE INDEX ON share ((100 / parts), name) WHERE parts <> 0;
--> CREATE INDEX
ALTER TABLE share ALTER name TYPE varchar(5);
--> ALTER TABLE
-- unpartitioned: it gets an exclusion constraint
CREATE TABLE booking (id int PRIMARY KEY, low int, high int);
--> CREATE TABLE
INSERT INTO booking VALUES (1, 9, 1), (2, 1, 3);
--> INSERT 0 2
ALTER TABLE booking ADD EXCLUDE USING gist (int4range(low, high) WITH &&) WHERE (low <= high);
--> ALTER TABLE
INSERT INTO booking VALUES (3, 8, 2), (4, 3, 5);
--> INSERT 0 2
INSERT INTO booking VALUES (5, 2, 4);
--> ERROR 23P01: conflicting key value violates exclusion constraint "booking_int4range_excl"
INSERT INTO booking VALUES (5, 2, 4), (6, 7, 0) ON CONFLICT DO NOTHING;
--> INSERT 0 1
SELECT * FROM booking;
--> [id int4 | low int4 | high int4]
--> 1 | 9 | 1
--> 2 | 1 | 3
--> 3 | 8 | 2
--> 4 | 3 | 5
--> 6 | 7 | 0
DELETE FROM share WHERE id > 2;
--> DELETE 3
CREATE UNIQUE INDEX ON share ((100 / parts)) NULLS NOT DISTINCT WHERE parts <> 0;
--> CREATE INDEX
INSERT INTO share VALUES (6, 4, 'c'), (7, 0, 'c') ON CONFLICT ((100 / parts)) WHERE parts <> 0 DO UPDATE SET name = 'd' RETURNING *;
--> [id int4 | parts int4 | name varchar(5)]
--> 2 | 4 | d
--> 7 | 0 | c
--> INSERT 0 2
-- Also in the transaction that adds the constraint.
BEGIN;
--> BEGIN
-- unpartitioned: it gets an exclusion constraint
CREATE TABLE lease (id int PRIMARY KEY, low int, high int);
--> CREATE TABLE
ALTER TABLE lease ADD EXCLUDE USING gist (int4range(low, high) WITH &&) WHERE (low <= high);
--> ALTER TABLE
INSERT INTO lease VALUES (1, 9, 1), (2, 1, 3), (3, 3, 5);
--> INSERT 0 3
COMMIT;
--> COMMIT
