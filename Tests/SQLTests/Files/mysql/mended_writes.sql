-- The rows before one whose value fails still advance AUTO_INCREMENT.
CREATE TABLE counted (id int AUTO_INCREMENT PRIMARY KEY, small tinyint);
--> OK
INSERT INTO counted VALUES (1, 1), (2, 1), (3, 100);
--> OK, 3 affected, id 3
UPDATE counted SET id = id + 100, small = small * 2;
--> ERROR 1264 22003: Out of range value for column 'small' at row 3
INSERT INTO counted (small) VALUES (0);
--> OK, 1 affected, id 103
SELECT * FROM counted;
--> [id int | small int]
--> 1 | 1
--> 103 | 0
--> 2 | 1
--> 3 | 100
SET @n = 1000;
--> OK
UPDATE counted SET id = (@n := @n + 1), small = small * 2;
--> ERROR 1264 22003: Out of range value for column 'small' at row 3
INSERT INTO counted (small) VALUES (@n - 1000);
--> OK, 1 affected, id 1003
UPDATE counted SET id = id + 2000 + floor(rand()), small = small * 2;
--> ERROR 1264 22003: Out of range value for column 'small' at row 3
INSERT INTO counted (small) VALUES (0);
--> OK, 1 affected, id 2003
-- A join fails before it writes a row.
CREATE TABLE partner (id int PRIMARY KEY, seen int);
--> OK
INSERT INTO partner VALUES (1, 0), (2, 0), (3, 0);
--> OK, 3 affected
UPDATE counted c STRAIGHT_JOIN partner p ON p.id = c.small % 97 SET c.id = c.id + 4000, c.small = c.small * 2;
--> ERROR 1264 22003: Out of range value for column 'small' at row 3
INSERT INTO counted (small) VALUES (0);
--> OK, 1 affected, id 2004
SELECT * FROM counted;
--> [id int | small int]
--> 1 | 1
--> 1003 | 3
--> 103 | 0
--> 2 | 1
--> 2003 | 0
--> 2004 | 0
--> 3 | 100

-- ON DUPLICATE KEY UPDATE reads the columns of the SELECT.
CREATE TABLE total (shop int PRIMARY KEY, amount int);
--> OK
CREATE TABLE sale (id int PRIMARY KEY, shop int, price int, size enum('s', 'm'));
--> OK
INSERT INTO total VALUES (1, 0);
--> OK, 1 affected
INSERT INTO sale VALUES (1, 1, 5, 's'), (2, 1, 6, 'm'), (3, 2, 7, 'm');
--> OK, 3 affected
INSERT INTO total SELECT * FROM (SELECT shop, sum(price) AS s FROM sale GROUP BY shop) g ON DUPLICATE KEY UPDATE amount = g.s;
--> OK, 3 affected
INSERT INTO total SELECT shop, 1 FROM sale WHERE id > 0 ON DUPLICATE KEY UPDATE amount = amount + 100 * price + sale.size + VALUES(amount);
--> OK, 6 affected
INSERT INTO total SELECT shop, sum(price) FROM sale GROUP BY shop ON DUPLICATE KEY UPDATE amount = price;
--> ERROR 1054 42S22: Unknown column 'price' in 'UPDATE'
SELECT * FROM total;
--> [shop int | amount int]
--> 1 | 1116
--> 2 | 710

-- The next partition takes the range of a dropped one.
CREATE TABLE log (n int) PARTITION BY RANGE (n) (PARTITION a VALUES LESS THAN (10), PARTITION b VALUES LESS THAN (20),
  PARTITION c VALUES LESS THAN (30), PARTITION d VALUES LESS THAN (40), PARTITION e VALUES LESS THAN (50));
--> OK
INSERT INTO log VALUES (1), (11), (21), (31);
--> OK, 4 affected
ALTER TABLE log DROP PARTITION a, c, e;
--> OK
INSERT INTO log VALUES (5), (25);
--> OK, 2 affected
INSERT INTO log VALUES (45);
--> ERROR 1526 HY000: Table has no partition for value 45
SELECT * FROM log PARTITION (b);
--> [n int]
--> 11
--> 5
SELECT * FROM log WHERE n = 25;
--> [n int]
--> 25

-- Only a condition that an index can serve is safe.
SET sql_safe_updates = 1;
--> OK
UPDATE sale SET price = id WHERE shop = 1;
--> ERROR 1175 HY000: You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column
DELETE FROM sale WHERE id = 1 OR shop = 1;
--> ERROR 1175 HY000: You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column
DELETE FROM sale WHERE id + 0 = 1;
--> ERROR 1175 HY000: You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column
DELETE FROM sale WHERE id = id;
--> ERROR 1175 HY000: You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column
DELETE FROM sale WHERE (id IN (7, 8) OR id > 9) AND shop = 1;
--> OK
SET sql_safe_updates = 0;
--> OK

CREATE TABLE plain (id int, n int, KEY (n));
--> OK
INSERT INTO plain VALUES (1, 0);
--> OK, 1 affected
ALTER TABLE plain MODIFY n int AUTO_INCREMENT;
--> OK
-- differs: existing zeros get no generated values, so it is refused
--< ERROR 1235 42000: generating AUTO_INCREMENT values for the zeros in column 'n' is not supported. Update these rows first, or add NO_AUTO_V

-- What drivers and tools send.
SET character_set_server = 'utf8mb4', auto_increment_increment = 1;
--> OK
SELECT {fn ucase('a')} AS s, {d '2020-01-02'} < {ts '2020-01-02 11:00:00'} AS earlier;
--> [s text | earlier int]
--> A | 1
SELECT t.shop, s.id FROM {oj total t LEFT OUTER JOIN sale s ON s.id = t.shop + 2};
--> [shop int | id int]
--> 1 | 3
--> 2 | NULL
SELECT privilege_type FROM information_schema.user_privileges WHERE grantee LIKE '''abc''%' AND privilege_type = 'SELECT' LIMIT 1;
--> [privilege_type text]
--> SELECT
