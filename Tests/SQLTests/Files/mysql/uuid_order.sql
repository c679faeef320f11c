-- UUIDs of versions 1 to 5 sort by their last group first.
CREATE TABLE ticket (u uuid PRIMARY KEY, n int, other uuid, word varchar(36));
--> OK
INSERT INTO ticket (u, n) VALUES ('90000000-0000-1000-8000-100000000000', 1), ('20000000-0000-7000-8000-900000000000', 2),
  ('70000000-0000-4000-8000-300000000000', 3), ('40000000-0000-4000-0000-000000000000', 4), ('10000000-0000-5000-8000-500000000000', 5);
--> OK, 5 affected
UPDATE ticket SET other = '70000000-0000-4000-8000-300000000000', word = if(n = 1, 'none', replace(u, '-', '')) WHERE n < 5;
--> OK, 4 affected
SELECT n FROM ticket ORDER BY u;
--> [n int]
--> 1
--> 2
--> 3
--> 4
--> 5
SELECT n FROM ticket WHERE u > '90000000-0000-1000-8000-100000000000' ORDER BY u LIMIT 2;
--> [n int]
--> 2
--> 3
SELECT n FROM ticket LIMIT 2;
--> [n int]
--> 1
--> 2
CREATE TABLE job (u uuid PRIMARY KEY, n int, state varchar(5), KEY (state));
--> OK
INSERT INTO job SELECT u, n, 'new' FROM ticket;
--> OK, 5 affected
SELECT n FROM job LIMIT 2;
--> [n int]
--> 1
--> 2
SELECT n FROM job WHERE state = 'new' LIMIT 2;
--> [n int]
--> 1
--> 2
SELECT u FROM ticket GROUP BY u LIMIT 2;
--> [u text]
--> 20000000-0000-7000-8000-900000000000
--> 90000000-0000-1000-8000-100000000000
SELECT n FROM ticket WHERE u BETWEEN '70000000-0000-4000-8000-300000000000' AND '10000000-0000-5000-8000-500000000000';
--> [n int]
--> 3
--> 4
--> 5
SELECT n, u < other AS l, (u, n) > (other, 0) AS r, u = word AS w, u > '' AS e, least(u, other) AS m, coalesce(word, u) AS c FROM ticket;
--> [n int | l int | r int | w int | e | m text | c text]
--> 1 | 1 | 0 | NULL | NULL | 90000000-0000-1000-8000-100000000000 | 90000000-0000-1000-8000-100000000000
--> 2 | 1 | 0 | 1 | NULL | 20000000-0000-7000-8000-900000000000 | 20000000-0000-7000-8000-900000000000
--> 3 | 0 | 1 | 1 | NULL | 70000000-0000-4000-8000-300000000000 | 70000000-0000-4000-8000-300000000000
--> 4 | 0 | 1 | 1 | NULL | 70000000-0000-4000-8000-300000000000 | 40000000-0000-4000-0000-000000000000
--> 5 | NULL | NULL | NULL | NULL | NULL | 10000000-0000-5000-8000-500000000000
SELECT min(u), max(u), group_concat(n ORDER BY u DESC) AS g FROM ticket;
--> [min(u) text | max(u) text | g text]
--> 90000000-0000-1000-8000-100000000000 | 10000000-0000-5000-8000-500000000000 | 5,4,3,2,1
SELECT n, rank() OVER (ORDER BY u) AS r, max(u) OVER (ORDER BY n) AS m FROM ticket;
--> [n int | r int | m text]
--> 1 | 1 | 90000000-0000-1000-8000-100000000000
--> 2 | 2 | 20000000-0000-7000-8000-900000000000
--> 3 | 3 | 70000000-0000-4000-8000-300000000000
--> 4 | 4 | 40000000-0000-4000-0000-000000000000
--> 5 | 5 | 10000000-0000-5000-8000-500000000000
SELECT DISTINCT u FROM (SELECT * FROM ticket) t ORDER BY 1 DESC;
--> [u text]
--> 10000000-0000-5000-8000-500000000000
--> 40000000-0000-4000-0000-000000000000
--> 70000000-0000-4000-8000-300000000000
--> 20000000-0000-7000-8000-900000000000
--> 90000000-0000-1000-8000-100000000000
WITH t AS (SELECT * FROM ticket) SELECT u FROM t UNION SELECT other FROM t ORDER BY u LIMIT 3;
--> [u text]
--> NULL
--> 90000000-0000-1000-8000-100000000000
--> 20000000-0000-7000-8000-900000000000
SELECT n FROM ticket WHERE u > ALL (SELECT u FROM ticket WHERE n < 3);
--> [n int]
--> 3
--> 4
--> 5
SELECT n FROM ticket WHERE u IN (SELECT word FROM ticket);
--> [n int]
--> 2
--> 3
--> 4
SELECT n FROM ticket WHERE u = x'70000000000040008000300000000000';
--> [n int]
--> 3
SET @last = (SELECT u FROM ticket WHERE n = 3);
--> OK
SELECT n FROM ticket WHERE u > @last;
--> [n int]
--> 4
--> 5
DELETE FROM ticket ORDER BY u LIMIT 1;
--> OK, 1 affected
SELECT n FROM ticket ORDER BY u LIMIT 1 FOR UPDATE;
--> [n int]
--> 2
-- unpartitioned: its key changes
CREATE TABLE pair (k int, a uuid, b uuid, PRIMARY KEY (k, a), UNIQUE (b), CHECK (a < b));
--> OK
INSERT INTO pair VALUES (1, '90000000-0000-1000-8000-100000000000', '70000000-0000-4000-8000-300000000000');
--> OK, 1 affected
INSERT INTO pair VALUES (2, '70000000-0000-4000-8000-300000000000', '90000000-0000-1000-8000-100000000000');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`pair`
ALTER TABLE pair DROP CONSTRAINT CONSTRAINT_1, RENAME COLUMN a TO c;
--> OK
ALTER TABLE pair MODIFY b char(36);
--> OK
ALTER TABLE pair DROP PRIMARY KEY, DROP k, ADD PRIMARY KEY (c);
--> OK
ALTER TABLE pair MODIFY b uuid;
--> OK
SHOW CREATE TABLE pair;
--> [Table text | Create Table text]
--> pair | "CREATE TABLE `pair` (\n  `c` uuid NOT NULL,\n  `b` uuid DEFAULT NULL,\n  PRIMARY KEY (`c`),\n  UNIQUE KEY `b` (`b`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
SELECT * FROM pair ORDER BY b;
--> [c text | b text]
--> 90000000-0000-1000-8000-100000000000 | 70000000-0000-4000-8000-300000000000
-- Pages without ORDER BY skip no rows.
SELECT t.n FROM ticket t JOIN job j ON j.u = t.u WHERE t.u > '90000000-0000-1000-8000-100000000000' LIMIT 2;
--> [n int]
--> 2
--> 3
SELECT t.n FROM ticket t JOIN job j ON j.u = t.u WHERE t.u > '70000000-0000-4000-8000-300000000000' LIMIT 1;
--> [n int]
--> 4
SELECT hex(u) AS h, hex(CAST(u AS binary)) AS b, CAST(word AS uuid) < CAST('10000000-0000-5000-8000-500000000000' AS uuid) AS l FROM ticket WHERE n = 3;
--> [h text | b text | l int]
--> 70000000000040008000300000000000 | 70000000000040008000300000000000 | 1
CREATE FUNCTION later(a uuid, b uuid) RETURNS uuid RETURN if(a > b, a, b);
--> OK
SELECT n, later(u, other) AS l FROM ticket WHERE n < 5 ORDER BY l, n;
--> [n int | l text]
--> 2 | 70000000-0000-4000-8000-300000000000
--> 3 | 70000000-0000-4000-8000-300000000000
--> 4 | 40000000-0000-4000-0000-000000000000
-- Older columns store other bytes for the same UUID.
CREATE TABLE older (u uuid PRIMARY KEY /*!999023 BYTEWISE */, FOREIGN KEY (u) REFERENCES job (u) ON UPDATE CASCADE ON DELETE CASCADE);
--> OK
CREATE TABLE newer (n int PRIMARY KEY, u uuid DEFAULT '90000000-0000-1000-8000-100000000000', FOREIGN KEY (u) REFERENCES older (u) ON UPDATE CASCADE);
--> OK
INSERT INTO older SELECT u FROM job WHERE n < 4;
--> OK, 3 affected
INSERT INTO older VALUES ('10000000-0000-5000-8000-500000000000');
--> OK, 1 affected
INSERT INTO older VALUES ('10000000-0000-5000-8000-600000000000');
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`older`, CONSTRAINT `older_ibfk_1` FOREIGN KE
INSERT INTO newer VALUES (1, DEFAULT), (3, '70000000-0000-4000-8000-300000000000');
--> OK, 2 affected
INSERT INTO newer VALUES (6, '10000000-0000-5000-8000-600000000000');
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`newer`, CONSTRAINT `newer_ibfk_1` FOREIGN KE
UPDATE job SET u = '80000000-0000-4000-8000-300000000000' WHERE n = 3;
--> OK, 1 affected
DELETE FROM job WHERE n = 1;
--> ERROR 1451 23000: Cannot delete or update a parent row: a foreign key constraint fails (`compat`.`newer`, CONSTRAINT `newer_ibfk_1` FOREIG
DELETE FROM job WHERE n = 5;
--> OK, 1 affected
SELECT u, n FROM older LEFT JOIN newer USING (u);
--> [u text | n int]
--> 20000000-0000-7000-8000-900000000000 | NULL
--> 80000000-0000-4000-8000-300000000000 | 3
--> 90000000-0000-1000-8000-100000000000 | 1
SELECT n FROM job WHERE u NOT IN (SELECT u FROM older);
--> [n int]
--> 4
SELECT u FROM older UNION SELECT u FROM newer;
--> [u text]
--> 20000000-0000-7000-8000-900000000000
--> 80000000-0000-4000-8000-300000000000
--> 90000000-0000-1000-8000-100000000000
-- A binary column holds the 16 bytes.
CREATE TABLE packed (n int PRIMARY KEY, b varbinary(40), u uuid);
--> OK
INSERT INTO packed SELECT n, u, unhex(hex(u)) FROM job WHERE n = 1;
--> OK, 1 affected
SELECT hex(b), u, CAST(b AS uuid) AS c, ifnull(b, u) AS i FROM packed;
--> [hex(b) text | u text | c text | i text]
--> 90000000000010008000100000000000 | 90000000-0000-1000-8000-100000000000 | 90000000-0000-1000-8000-100000000000 | 90000000-0000-1000-8000-100000000000
ALTER TABLE packed MODIFY b uuid, MODIFY u binary(16);
--> OK
SELECT b, hex(u) FROM packed;
--> [b text | hex(u) text]
--> 90000000-0000-1000-8000-100000000000 | 90000000000010008000100000000000
