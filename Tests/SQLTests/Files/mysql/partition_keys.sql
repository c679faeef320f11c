-- Lists of several columns.
CREATE TABLE office (floor int, city varchar(9), UNIQUE (floor, city)) PARTITION BY LIST COLUMNS (floor, city)
  (PARTITION a VALUES IN ((1, 'Oslo'), (5, NULL)), PARTITION b VALUES IN ((1, 'Rome'), (NULL, 'Oslo')));
--> OK
INSERT INTO office VALUES (1, 'OSLO'), (5, NULL), (1, 'rome'), (NULL, 'Oslo');
--> OK, 4 affected
INSERT INTO office VALUES (5, 'Oslo');
--> ERROR 1526 HY000: Table has no partition for value from column_list
SELECT * FROM office PARTITION (a);
--> [floor int | city text]
--> 1 | OSLO
--> 5 | NULL
SELECT * FROM office WHERE floor = 1 AND city = 'ROME';
--> [floor int | city text]
--> 1 | rome
SELECT * FROM office WHERE floor > 4 OR floor IS NULL;
--> [floor int | city text]
--> 5 | NULL
--> NULL | Oslo
ALTER TABLE office ADD PARTITION (PARTITION again VALUES IN ((1, 'oslo')));
--> ERROR 1495 HY000: Multiple definition of same constant in list partitioning
ALTER TABLE office ADD PARTITION (PARTITION rest DEFAULT);
--> OK
UPDATE office SET floor = 2 WHERE city = 'Rome';
--> OK, 1 affected
SELECT * FROM office PARTITION (rest);
--> [floor int | city text]
--> 2 | rome
SHOW CREATE TABLE office;
--> [Table text | Create Table text]
--> office | "CREATE TABLE `office` (\n  `floor` int(11) DEFAULT NULL,\n  `city` varchar(9) DEFAULT NULL,\n  UNIQUE KEY `floor` (`floor`,`city`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY LIST  COLUMNS(`floor`,`city`)\n(PARTITION `a` VALUES IN ((1,'Oslo'),(5,NULL)) ENGINE = InnoDB,\n PARTITION `b` VALUES IN ((1,'Rome'),(NULL,'Oslo')) ENGINE = InnoDB,\n PARTITION `rest` DEFAULT ENGINE = InnoDB)"

-- Ranges of texts that ignore letter case.
CREATE TABLE word (w varchar(9), n int) PARTITION BY RANGE COLUMNS (w, n)
  (PARTITION low VALUES LESS THAN ('b', 5), PARTITION mid VALUES LESS THAN ('M', MAXVALUE), PARTITION top VALUES LESS THAN (MAXVALUE, 1));
--> OK
INSERT INTO word VALUES ('Ä', 9), ('B', 4), ('B ', 5), ('c', 1), ('m', 7), ('Z', 1), (NULL, 1);
--> OK, 7 affected
SELECT * FROM word PARTITION (mid);
--> [w text | n int]
--> "B " | 5
--> c | 1
--> m | 7
SELECT * FROM word WHERE w >= 'C';
--> [w text | n int]
--> Z | 1
--> c | 1
--> m | 7
SELECT * FROM word WHERE w < 'a' COLLATE utf8mb4_bin;
--> [w text | n int]
--> "B " | 5
--> B | 4
--> Z | 1
SELECT * FROM word WHERE w > 'N' COLLATE utf8mb4_bin;
--> [w text | n int]
--> Z | 1
--> c | 1
--> m | 7
--> Ä | 9
SELECT * FROM word WHERE w LIKE 'b%';
--> [w text | n int]
--> "B " | 5
--> B | 4

-- Subpartitions, and a hash of an expression.
CREATE TABLE visit (day int, who int, PRIMARY KEY (day, who)) PARTITION BY RANGE (day) SUBPARTITION BY HASH (who) SUBPARTITIONS 2
  (PARTITION early VALUES LESS THAN (10), PARTITION late VALUES LESS THAN (20));
--> OK
INSERT INTO visit VALUES (1, 1), (1, 2), (11, 3), (16, 4);
--> OK, 4 affected
RENAME TABLE visit TO stay;
--> OK
ALTER TABLE stay REORGANIZE PARTITION late INTO (PARTITION mid VALUES LESS THAN (15), PARTITION late VALUES LESS THAN (30));
--> OK
ALTER TABLE stay DROP PARTITION earlysp0;
--> ERROR 1507 HY000: Wrong partition name or partition list
ALTER TABLE stay DROP PARTITION early;
--> OK
INSERT INTO stay VALUES (2, 5);
--> OK, 1 affected
SELECT * FROM stay PARTITION (mid);
--> [day int | who int]
--> 11 | 3
--> 2 | 5
SELECT partition_name AS part, subpartition_name AS sub FROM information_schema.partitions WHERE table_schema = database() AND table_name = 'stay';
--> [part text | sub text]
--> late | latesp0
--> late | latesp1
--> mid | midsp0
--> mid | midsp1
SHOW CREATE TABLE stay;
--> [Table text | Create Table text]
--> stay | "CREATE TABLE `stay` (\n  `day` int(11) NOT NULL,\n  `who` int(11) NOT NULL,\n  PRIMARY KEY (`day`,`who`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY RANGE (`day`)\nSUBPARTITION BY HASH (`who`)\nSUBPARTITIONS 2\n(PARTITION `mid` VALUES LESS THAN (15) ENGINE = InnoDB,\n PARTITION `late` VALUES LESS THAN (30) ENGINE = InnoDB)"
ALTER TABLE stay PARTITION BY LIST (who) SUBPARTITION BY HASH (day) (PARTITION p VALUES IN (3, 4, 5) (SUBPARTITION x, SUBPARTITION y));
--> OK
SHOW CREATE TABLE stay;
--> [Table text | Create Table text]
--> stay | "CREATE TABLE `stay` (\n  `day` int(11) NOT NULL,\n  `who` int(11) NOT NULL,\n  PRIMARY KEY (`day`,`who`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY LIST (`who`)\nSUBPARTITION BY HASH (`day`)\n(PARTITION `p` VALUES IN (3,4,5)\n (SUBPARTITION `x` ENGINE = InnoDB,\n  SUBPARTITION `y` ENGINE = InnoDB))"
ALTER TABLE stay PARTITION BY HASH (day DIV 2 + who % 3) PARTITIONS 2;
--> OK
SELECT * FROM stay WHERE day = 16 AND who = 4;
--> [day int | who int]
--> 16 | 4
-- Hash partitions have other rows than in MariaDB, but together they have all.
CREATE TABLE ring (id int PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2;
--> OK
INSERT INTO ring VALUES (1), (2), (3), (4);
--> OK, 4 affected
CREATE VIEW halves AS SELECT id FROM ring PARTITION (p0) UNION ALL SELECT id FROM ring PARTITION (p1);
--> OK
SELECT sum(id) AS n FROM halves;
--> [n decimal]
--> 10
CREATE PROCEDURE clear_ring() BEGIN
  DECLARE EXIT HANDLER FOR SQLWARNING BEGIN END;
  DELETE FROM ring PARTITION (p0);
  DELETE FROM ring PARTITION (p1);
  END;
--> OK
CALL clear_ring();
--> OK, 4 affected
SELECT count(*) AS n FROM ring PARTITION (p1);
--> [n int]
--> 0
SELECT @@warning_count AS hashed;
--> [hashed int]
--> 0
-- differs: a warning says that the partition has other rows
--< [hashed int]
--< 1
ALTER TABLE ring TRUNCATE PARTITION p1;
--> OK
SELECT @@warning_count AS hashed;
--> [hashed int]
--> 0
-- differs: a warning says that the partition has other rows
--< [hashed int]
--< 1
