-- PARTITION BY, REORGANIZE, COALESCE and REMOVE PARTITIONING keep rows, counters, triggers and views.
-- unpartitioned: the file does that
CREATE TABLE sale (id int AUTO_INCREMENT, day date NOT NULL, amount int CHECK (amount > 0), twice int AS (amount * 2) STORED, PRIMARY KEY (id, day), KEY (amount));
--> OK
CREATE TABLE fired (id int);
--> OK
INSERT INTO sale (id, day, amount) VALUES (1, '2019-05-01', 1), (2, '2020-05-01', 2), (3, '2021-05-01', 3), (4, '2022-05-01', 4);
--> OK, 4 affected, id 4
CREATE TRIGGER note AFTER INSERT ON sale FOR EACH ROW INSERT INTO fired VALUES (NEW.amount);
--> OK
CREATE VIEW large AS SELECT id FROM sale WHERE amount > 2;
--> OK
ALTER TABLE sale REMOVE PARTITIONING;
--> ERROR 1505 HY000: Partition management on a not partitioned table is not possible
ALTER TABLE sale PARTITION BY HASH (amount) PARTITIONS 2;
--> ERROR 1503 HY000: A PRIMARY KEY must include all columns in the table's partitioning function
ALTER TABLE sale PARTITION BY RANGE (YEAR(day)) (PARTITION old VALUES LESS THAN (2020));
--> ERROR 1526 HY000: Table has no partition for value 2020
ALTER TABLE sale PARTITION BY RANGE (YEAR(day)) (PARTITION old VALUES LESS THAN (2021), PARTITION rest VALUES LESS THAN MAXVALUE);
--> OK
SELECT * FROM sale PARTITION (old);
--> [id int | day date | amount int | twice int]
--> 1 | 2019-05-01 | 1 | 2
--> 2 | 2020-05-01 | 2 | 4
INSERT INTO sale (day, amount) VALUES ('2023-01-01', 5);
--> OK, 1 affected, id 5
INSERT INTO sale (day, amount) VALUES ('2023-01-01', 0);
--> ERROR 4025 23000: CONSTRAINT `sale.amount` failed for `compat`.`sale`
SELECT count(DISTINCT id) AS ids, sum(twice) AS total FROM sale;
--> [ids int | total decimal]
--> 5 | 30
SELECT count(*) AS n FROM large;
--> [n int]
--> 3
ALTER TABLE sale REORGANIZE PARTITION rest INTO (PARTITION y21 VALUES LESS THAN (2022), PARTITION rest VALUES LESS THAN MAXVALUE);
--> OK
ALTER TABLE sale REORGANIZE PARTITION old INTO (PARTITION y19 VALUES LESS THAN (2020), PARTITION y20 VALUES LESS THAN (2021));
--> OK
SELECT partition_name FROM information_schema.partitions WHERE table_schema = database() AND table_name = 'sale' ORDER BY partition_ordinal_position;
--> [partition_name text]
--> y19
--> y20
--> y21
--> rest
SELECT id FROM sale PARTITION (y20);
--> [id int]
--> 2
ALTER TABLE sale REORGANIZE PARTITION y19, y21 INTO (PARTITION x VALUES LESS THAN (2022));
--> ERROR 1519 HY000: When reorganizing a set of partitions they must be in consecutive order
ALTER TABLE sale REORGANIZE PARTITION y19 INTO (PARTITION x VALUES LESS THAN (2019));
--> ERROR 1520 HY000: Reorganize of range partitions cannot change total ranges except for last partition where it can extend the range
ALTER TABLE sale REORGANIZE PARTITION none INTO (PARTITION x VALUES LESS THAN (2019));
--> ERROR 1507 HY000: Wrong partition name or partition list
ALTER TABLE sale COALESCE PARTITION 1;
--> ERROR 1509 HY000: COALESCE PARTITION can only be used on HASH/KEY partitions
ALTER TABLE sale REORGANIZE PARTITION y20, y21 INTO (PARTITION middle VALUES LESS THAN (2022));
--> OK
SELECT id FROM sale PARTITION (middle);
--> [id int]
--> 2
--> 3
ALTER TABLE sale ADD COLUMN note text PARTITION BY HASH (id) PARTITIONS 3;
--> OK
ALTER TABLE sale ADD PARTITION PARTITIONS 2;
--> OK
ALTER TABLE sale COALESCE PARTITION 3;
--> OK
ALTER TABLE sale COALESCE PARTITION 2;
--> ERROR 1508 HY000: Cannot remove all partitions, use DROP TABLE instead
ALTER TABLE sale ADD PARTITION (PARTITION more);
--> OK
SELECT partition_name FROM information_schema.partitions WHERE table_schema = database() AND table_name = 'sale' ORDER BY partition_ordinal_position;
--> [partition_name text]
--> p0
--> p1
--> more
SELECT amount FROM sale WHERE id = 3;
--> [amount int]
--> 3
ALTER TABLE sale REMOVE PARTITIONING;
--> OK
INSERT INTO sale (day, amount) VALUES ('2023-01-01', 6) RETURNING id > 5 AS above;
--> [above int]
--> 1
SELECT day, amount, twice FROM sale;
--> [day date | amount int | twice int]
--> 2019-05-01 | 1 | 2
--> 2020-05-01 | 2 | 4
--> 2021-05-01 | 3 | 6
--> 2022-05-01 | 4 | 8
--> 2023-01-01 | 5 | 10
--> 2023-01-01 | 6 | 12
SELECT * FROM fired;
--> [id int]
--> 5
--> 6
SELECT count(*) AS n FROM large;
--> [n int]
--> 4
SELECT table_name FROM information_schema.tables WHERE table_schema = database();
--> [table_name text]
--> fired
--> large
--> sale
CREATE TABLE listed (k int, v int) PARTITION BY LIST (k) (PARTITION a VALUES IN (1, 2), PARTITION b VALUES IN (3));
--> OK
INSERT INTO listed VALUES (1, 1), (2, 2), (3, 3);
--> OK, 3 affected
ALTER TABLE listed REORGANIZE PARTITION a, b INTO (PARTITION odd VALUES IN (1, 3), PARTITION even VALUES IN (2, 4));
--> OK
SELECT * FROM listed PARTITION (odd);
--> [k int | v int]
--> 1 | 1
--> 3 | 3
-- NULL is the lowest key of a range, and writes can name a partition.
CREATE TABLE reading (id int AUTO_INCREMENT, n int, v int DEFAULT 7, UNIQUE (id, n)) PARTITION BY RANGE (n)
  (PARTITION a VALUES LESS THAN (10), PARTITION b VALUES LESS THAN (20));
--> OK
CREATE TRIGGER doubling BEFORE INSERT ON reading FOR EACH ROW SET NEW.v = NEW.v * 2;
--> OK
INSERT INTO reading PARTITION (a) (n) VALUES (NULL), (5);
--> OK, 2 affected, id 1
INSERT INTO reading PARTITION (b) VALUES (3, 15, 1), (4, NULL, 1);
--> ERROR 1748 HY000: Found a row not matching the given partition set
REPLACE INTO reading PARTITION (b) VALUES (3, 15, 1), (4, 16, 1);
--> OK, 2 affected, id 4
INSERT INTO reading PARTITION (b) VALUES (3, 15, 4) ON DUPLICATE KEY UPDATE v = reading.v + VALUES(v);
--> OK, 2 affected, id 3
UPDATE reading SET n = NULL WHERE n = 16;
--> OK, 1 affected
SELECT * FROM reading WHERE n IS NULL;
--> [id int | n | v int]
--> 1 | NULL | 14
--> 4 | NULL | 2
ALTER TABLE reading REORGANIZE PARTITION a INTO (PARTITION a0 VALUES LESS THAN (0), PARTITION a1 VALUES LESS THAN (10));
--> OK
DELETE FROM reading PARTITION (a0) WHERE reading.id > 1;
--> OK, 1 affected
SELECT * FROM reading;
--> [id int | n int | v int]
--> 1 | NULL | 14
--> 2 | 5 | 14
--> 3 | 15 | 10
ALTER TABLE reading DROP PARTITION a0;
--> OK
INSERT INTO reading VALUES (9, NULL, 0);
--> OK, 1 affected, id 9
SELECT * FROM reading PARTITION (a1);
--> [id int | n int | v int]
--> 2 | 5 | 14
--> 9 | NULL | 0
CREATE TABLE cell (x int, y int) PARTITION BY RANGE COLUMNS (x, y)
  (PARTITION a VALUES LESS THAN (1, 5), PARTITION b VALUES LESS THAN (MAXVALUE, MAXVALUE));
--> OK
INSERT INTO cell VALUES (NULL, 9), (1, NULL), (2, NULL), (NULL, NULL);
--> OK, 4 affected
SELECT * FROM cell PARTITION (b);
--> [x int | y]
--> 2 | NULL
SELECT * FROM cell WHERE x IS NULL;
--> [x | y int]
--> NULL | 9
--> NULL | NULL
SELECT * FROM cell WHERE x = 2 AND y IS NULL;
--> [x int | y]
--> 2 | NULL
