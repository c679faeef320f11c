-- The keys of a partial index are not computed for rows outside it.
-- unpartitioned: the unique index lacks the partition key
CREATE TABLE share (id int PRIMARY KEY, parts int, name text);
INSERT INTO share VALUES (1, 0, 'a'), (2, 4, 'a'), (3, 4, 'b'), (4, 4, NULL), (5, 4, NULL);
CREATE UNIQUE INDEX ON share ((100 / parts)) WHERE parts <> 0;
CREATE UNIQUE INDEX ON share ((100 / parts), name) NULLS NOT DISTINCT WHERE parts <> 0;
CREATE UNIQUE INDEX ON share ((100 / parts), name) WHERE parts <> 0;
ALTER TABLE share ALTER name TYPE varchar(5);
-- unpartitioned: it gets an exclusion constraint
CREATE TABLE booking (id int PRIMARY KEY, low int, high int);
INSERT INTO booking VALUES (1, 9, 1), (2, 1, 3);
ALTER TABLE booking ADD EXCLUDE USING gist (int4range(low, high) WITH &&) WHERE (low <= high);
INSERT INTO booking VALUES (3, 8, 2), (4, 3, 5);
INSERT INTO booking VALUES (5, 2, 4);
INSERT INTO booking VALUES (5, 2, 4), (6, 7, 0) ON CONFLICT DO NOTHING;
SELECT * FROM booking;
DELETE FROM share WHERE id > 2;
CREATE UNIQUE INDEX ON share ((100 / parts)) NULLS NOT DISTINCT WHERE parts <> 0;
INSERT INTO share VALUES (6, 4, 'c'), (7, 0, 'c') ON CONFLICT ((100 / parts)) WHERE parts <> 0 DO UPDATE SET name = 'd' RETURNING *;
