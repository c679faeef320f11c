-- Strict mode where a plan may skip rows: a bad value gives a warning. Lot 2 is the bad one.
CREATE TABLE lot (id int PRIMARY KEY, size int, code varchar(9), shelf int);
--> OK
INSERT INTO lot VALUES (1, 2, '2', 1), (2, 0, 'x', 2), (3, 5, '3', 1);
--> OK, 3 affected
CREATE TABLE sale (id int PRIMARY KEY, amount int);
--> OK
INSERT INTO sale VALUES (1, 1), (2, 7), (3, 0);
--> OK, 3 affected
CREATE TABLE result (n decimal(9, 2));
--> OK
CREATE VIEW small AS SELECT id, shelf FROM lot WHERE 10 / size > 1;
--> OK
CREATE VIEW sums AS SELECT shelf, sum(10 / size) AS part, count(*) AS n FROM lot GROUP BY shelf;
--> OK
CREATE TABLE visit (id int PRIMARY KEY, day varchar(10));
--> OK
INSERT INTO visit VALUES (1, '2024-01-02'), (2, 'soon');
--> OK, 2 affected
CREATE VIEW coded AS SELECT id FROM lot WHERE code = 7;
--> OK
CREATE PROCEDURE assign() BEGIN
    DECLARE r int;
    DECLARE CONTINUE HANDLER FOR SQLWARNING SET @handled = 1;
    SET r = EXISTS (SELECT 1 FROM lot WHERE code = 7);
    DELETE FROM result WHERE n < 0;
  END;
--> OK
-- No warning behind a guard, or for a row that is not read.
INSERT INTO result SELECT EXISTS (SELECT 1 FROM lot WHERE size <> 0 AND 1 / size > 7);
--> OK, 1 affected
SHOW WARNINGS;
--> [Level | Code | Message]
INSERT INTO result SELECT 7 IN (SELECT size <> 0 AND 1 / size FROM lot);
--> OK, 1 affected
SHOW WARNINGS;
--> [Level | Code | Message]
INSERT INTO result SELECT 7 IN (SELECT nullif(size, 0) / size FROM lot);
--> OK, 1 affected
SHOW WARNINGS;
--> [Level | Code | Message]
INSERT INTO result SELECT id FROM small WHERE id = 1;
--> OK, 1 affected
SHOW WARNINGS;
--> [Level | Code | Message]
INSERT INTO result SELECT 6 / id FROM lot GROUP BY 6 / id HAVING sum(1 / id) > 0 LIMIT 9;
--> OK, 3 affected
SHOW WARNINGS;
--> [Level | Code | Message]
-- Each of these reads the bad row.
INSERT INTO result SELECT id FROM sale WHERE id IN (SELECT id FROM lot WHERE 1 / size > 7);
--> ERROR 1365 22012: Division by 0
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1365 | Division by 0
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1365 | Division by 0
INSERT INTO result SELECT id FROM lot WHERE 1 / (size - size) > 0 ORDER BY id LIMIT 2;
--> ERROR 1365 22012: Division by 0
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1365 | Division by 0
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1365 | Division by 0
INSERT INTO result SELECT part FROM sums JOIN sale ON sale.id = shelf WHERE part > 99;
--> ERROR 1365 22012: Division by 0
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1365 | Division by 0
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1365 | Division by 0
INSERT INTO result SELECT id FROM coded WHERE id > 0;
--> ERROR 1292 22007: Truncated incorrect DECIMAL value: 'x'
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1292 | Truncated incorrect DECIMAL value: 'x'
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1292 | Truncated incorrect DECIMAL value: 'x'
UPDATE sale JOIN small USING (id) SET amount = 3 WHERE id = 2;
--> ERROR 1365 22012: Division by 0
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1365 | Division by 0
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1365 | Division by 0
UPDATE small SET shelf = 3 WHERE id = 2;
--> ERROR 1365 22012: Division by 0
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1365 | Division by 0
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1365 | Division by 0
UPDATE visit SET day = NULL WHERE year(day) = 1999;
--> ERROR 1292 22007: Incorrect datetime value: 'soon' for column `compat`.`visit`.`day` at row 2
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1292 | Incorrect datetime value: 'soon' for column `compat`.`visit`.`day` at row 2
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1292 | Incorrect datetime value: 'soon'
UPDATE visit SET day = NULL WHERE to_days(day) = 1999;
--> ERROR 1292 22007: Incorrect datetime value: 'soon' for column `compat`.`visit`.`day` at row 2
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1292 | Incorrect datetime value: 'soon' for column `compat`.`visit`.`day` at row 2
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1292 | Incorrect datetime value: 'soon'
CALL assign();
--> ERROR 1292 22007: Truncated incorrect DECIMAL value: 'x'
-- differs: only a warning
--< OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Error | 1292 | Truncated incorrect DECIMAL value: 'x'
--> Note | 4094 | At line 5 in compat.assign
-- differs: only a warning
--< [Level text | Code int | Message text]
--< Warning | 1292 | Truncated incorrect DECIMAL value: 'x'
SELECT @handled IS NULL AS unhandled;
--> [unhandled int]
--> 1
