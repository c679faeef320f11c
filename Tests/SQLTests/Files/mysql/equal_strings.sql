CREATE TABLE code (id int PRIMARY KEY, p varchar(9), n int, UNIQUE KEY short (p(3)));
--> OK
INSERT INTO code VALUES (1, 'abcd', 0);
--> OK, 1 affected
INSERT INTO code VALUES (2, 'ABCe', 0);
--> ERROR 1062 23000: Duplicate entry 'ABC' for key 'short'
INSERT INTO code VALUES (2, 'ABCe', 0) ON DUPLICATE KEY UPDATE n = 1;
--> OK, 2 affected
SELECT * FROM code WHERE p = 'abcd';
--> [id int | p text | n int]
--> 1 | abcd | 1
REPLACE INTO code VALUES (3, 'abcf', 0);
--> OK, 2 affected
ALTER TABLE code RENAME KEY short TO brief;
--> OK
SHOW CREATE TABLE code;
--> [Table text | Create Table text]
--> code | "CREATE TABLE `code` (\n  `id` int(11) NOT NULL,\n  `p` varchar(9) DEFAULT NULL,\n  `n` int(11) DEFAULT NULL,\n  PRIMARY KEY (`id`),\n  UNIQUE KEY `brief` (`p`(3))\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
ALTER TABLE code DROP KEY brief;
--> OK
INSERT INTO code VALUES (4, 'abcg', 0);
--> OK, 1 affected
ALTER TABLE code ADD UNIQUE (p(3));
--> ERROR 1062 23000: Duplicate entry 'abc' for key 'p'
SELECT 'a' AS s UNION SELECT 'b' UNION SELECT 'A' ORDER BY 1;
--> [s text]
--> a
--> b
(SELECT 'a' AS s UNION ALL SELECT 'A') EXCEPT SELECT 'b';
--> [s text]
--> a
WITH RECURSIVE z (s, k) AS (SELECT 'first', 3 UNION SELECT DISTINCT p, k + 1 FROM z JOIN code ON id = k) SELECT * FROM z ORDER BY k;
--> [s text | k int]
--> first | 3
--> abcf | 4
--> abcg | 5
CREATE TABLE slug (p varchar(9), n int, PRIMARY KEY (p(3)));
--> OK
INSERT INTO slug VALUES ('abcd', 0), ('xyz', 0);
--> OK, 2 affected
INSERT INTO slug VALUES ('ABCe', 0);
--> ERROR 1062 23000: Duplicate entry 'ABC' for key 'PRIMARY'
UPDATE slug SET p = 'abcx' WHERE p = 'xyz';
--> ERROR 1062 23000: Duplicate entry 'abc' for key 'PRIMARY'
INSERT INTO slug VALUES ('abce', 0) ON DUPLICATE KEY UPDATE n = 1;
--> OK, 2 affected
REPLACE INTO slug VALUES ('xyzz', 2);
--> OK, 2 affected
SELECT * FROM slug ORDER BY p;
--> [p text | n int]
--> abcd | 1
--> xyzz | 2
RENAME TABLE slug TO stub;
--> OK
CREATE TABLE slug LIKE stub;
--> OK
INSERT INTO slug VALUES ('abcd', 0), ('abce', 0);
--> ERROR 1062 23000: Duplicate entry 'abc' for key 'PRIMARY'
SHOW CREATE TABLE stub;
--> [Table text | Create Table text]
--> stub | "CREATE TABLE `stub` (\n  `p` varchar(9) NOT NULL,\n  `n` int(11) DEFAULT NULL,\n  PRIMARY KEY (`p`(3))\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
ALTER TABLE stub DROP PRIMARY KEY;
--> OK
INSERT INTO stub VALUES ('abce', 3);
--> OK, 1 affected
ALTER TABLE stub ADD PRIMARY KEY (p(3));
--> ERROR 1062 23000: Duplicate entry 'abcd' for key 'PRIMARY'
ALTER TABLE stub ADD PRIMARY KEY (n, p(2));
--> OK
INSERT INTO stub VALUES ('abz', 3);
--> ERROR 1062 23000: Duplicate entry '3-ab' for key 'PRIMARY'
SELECT constraint_name AS c FROM information_schema.table_constraints WHERE table_schema = database() AND table_name = 'stub';
--> [c text]
--> PRIMARY
ALTER TABLE slug MODIFY p int;
--> OK
INSERT INTO slug VALUES (1234, 0), (1235, 0);
--> OK, 2 affected
SHOW CREATE TABLE slug;
--> [Table text | Create Table text]
--> slug | "CREATE TABLE `slug` (\n  `p` int(11) NOT NULL,\n  `n` int(11) DEFAULT NULL,\n  PRIMARY KEY (`p`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
