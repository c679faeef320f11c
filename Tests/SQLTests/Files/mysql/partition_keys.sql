-- Lists of several columns.
CREATE TABLE office (floor int, city varchar(9), UNIQUE (floor, city)) PARTITION BY LIST COLUMNS (floor, city)
  (PARTITION a VALUES IN ((1, 'Oslo'), (5, NULL)), PARTITION b VALUES IN ((1, 'Rome'), (NULL, 'Oslo')));
INSERT INTO office VALUES (1, 'OSLO'), (5, NULL), (1, 'rome'), (NULL, 'Oslo');
INSERT INTO office VALUES (5, 'Oslo');
SELECT * FROM office PARTITION (a);
SELECT * FROM office WHERE floor = 1 AND city = 'ROME';
SELECT * FROM office WHERE floor > 4 OR floor IS NULL;
ALTER TABLE office ADD PARTITION (PARTITION rest DEFAULT);
UPDATE office SET floor = 2 WHERE city = 'Rome';
SELECT * FROM office PARTITION (rest);
SHOW CREATE TABLE office;

-- Ranges of texts that ignore letter case.
CREATE TABLE word (w varchar(9), n int) PARTITION BY RANGE COLUMNS (w, n)
  (PARTITION low VALUES LESS THAN ('b', 5), PARTITION mid VALUES LESS THAN ('M', MAXVALUE), PARTITION top VALUES LESS THAN (MAXVALUE, 1));
INSERT INTO word VALUES ('Ä', 9), ('B', 4), ('B ', 5), ('c', 1), ('m', 7), ('Z', 1), (NULL, 1);
SELECT * FROM word PARTITION (mid);
SELECT * FROM word WHERE w >= 'C';
SELECT * FROM word WHERE w < 'a' COLLATE utf8mb4_bin;
SELECT * FROM word WHERE w > 'N' COLLATE utf8mb4_bin;
SELECT * FROM word WHERE w LIKE 'b%';

-- Subpartitions, and a hash of an expression.
CREATE TABLE visit (day int, who int, PRIMARY KEY (day, who)) PARTITION BY RANGE (day) SUBPARTITION BY HASH (who) SUBPARTITIONS 2
  (PARTITION early VALUES LESS THAN (10), PARTITION late VALUES LESS THAN (20));
INSERT INTO visit VALUES (1, 1), (1, 2), (11, 3), (16, 4);
RENAME TABLE visit TO stay;
ALTER TABLE stay REORGANIZE PARTITION late INTO (PARTITION mid VALUES LESS THAN (15), PARTITION late VALUES LESS THAN (30));
ALTER TABLE stay DROP PARTITION earlysp0;
ALTER TABLE stay DROP PARTITION early;
INSERT INTO stay VALUES (2, 5);
SELECT * FROM stay PARTITION (mid);
SELECT partition_name AS part, subpartition_name AS sub FROM information_schema.partitions WHERE table_schema = database() AND table_name = 'stay';
SHOW CREATE TABLE stay;
ALTER TABLE stay PARTITION BY LIST (who) SUBPARTITION BY HASH (day) (PARTITION p VALUES IN (3, 4, 5) (SUBPARTITION x, SUBPARTITION y));
SHOW CREATE TABLE stay;
ALTER TABLE stay PARTITION BY HASH (day DIV 2 + who % 3) PARTITIONS 2;
SELECT * FROM stay WHERE day = 16 AND who = 4;
