-- Functions, procedures, triggers and events.
CREATE TABLE item (id int AUTO_INCREMENT PRIMARY KEY, name varchar(10) NOT NULL, price decimal(6,2), added date);
--> OK
CREATE TABLE log (id int AUTO_INCREMENT PRIMARY KEY, what varchar(60));
--> OK
DROP FUNCTION IF EXISTS nothing;
--> OK
DROP PROCEDURE nothing;
--> ERROR 1305 42000: PROCEDURE compat.nothing does not exist
CREATE FUNCTION Gross(net decimal(6,2), rate int) RETURNS decimal(6,2) DETERMINISTIC RETURN net * (100 + rate) / 100;
--> OK
CREATE FUNCTION gross() RETURNS int RETURN 1;
--> ERROR 1304 42000: FUNCTION gross already exists
SELECT gross(10, 19), GROSS('1.005', 0), gross(NULL, 1);
--> [gross(10, 19) decimal | GROSS('1.005', 0) decimal | gross(NULL, 1)]
--> 11.90 | 1.01 | NULL
SELECT gross(1);
--> ERROR 1318 42000: Incorrect number of arguments for FUNCTION compat.gross; expected 2, got 1
SELECT gross(9999, 100);
--> ERROR 1264 22003: Out of range value for column 'gross(9999, 100)' at row 0
CREATE FUNCTION grade(n int) RETURNS varchar(6) NO SQL BEGIN
    DECLARE result, other varchar(6) DEFAULT 'none';
    IF (n > 90) THEN SET result = 'high'; ELSEIF n > 50 THEN SET result = IF(n > 70, 'good', 'fair');
    ELSE CASE n WHEN 1 THEN RETURN 'one'; WHEN 2 THEN SET Result = other; END CASE;
    END IF;
    RETURN result;
  END;
--> OK
SELECT grade(95), grade(75), grade(1), grade(2), grade(95) = 'HIGH';
--> [grade(95) text | grade(75) text | grade(1) text | grade(2) text | grade(95) = 'HIGH' int]
--> high | good | one | none | 1
SELECT grade(3);
--> ERROR 1339 20000: Case not found for CASE statement
CREATE FUNCTION loops(n int) RETURNS text DETERMINISTIC BEGIN
    DECLARE i int DEFAULT 0; DECLARE s text DEFAULT '';
    a: LOOP SET i = i + 1; IF i > n THEN LEAVE a; END IF; IF i % 2 THEN ITERATE a; END IF; SET s = concat(s, i); END LOOP a;
    WHILE i DO SET i = i - 1, s = concat(s, '.'); END WHILE;
    REPEAT SET s = concat(s, repeat('!', 2)), i = i + 1; UNTIL i >= 2 END REPEAT;
    RETURN s;
  END;
--> OK
SELECT loops(5);
--> [loops(5) text]
--> 24......!!!!
CREATE FUNCTION broken() RETURNS int BEGIN END;
--> ERROR 1320 42000: No RETURN found in FUNCTION compat.broken
CREATE FUNCTION broken() RETURNS int BEGIN SELECT 1; RETURN 1; END;
--> ERROR 1415 0A000: Not allowed to return a result set from a function
CREATE FUNCTION broken() RETURNS int BEGIN COMMIT; RETURN 1; END;
--> ERROR 1422 HY000: Explicit or implicit commit is not allowed in stored function or trigger
CREATE PROCEDURE broken() RETURN 1;
--> ERROR 1313 42000: RETURN is only allowed in a FUNCTION
CREATE PROCEDURE broken() LEAVE a;
--> ERROR 1308 42000: LEAVE with no matching label: a
CREATE PROCEDURE broken() OPEN c;
--> ERROR 1324 42000: Undefined CURSOR: c
CREATE PROCEDURE broken() SELECT 1 INTO v;
--> ERROR 1327 42000: Undeclared variable: v
CREATE PROCEDURE broken() BEGIN DECLARE a int; DECLARE a int; END;
--> ERROR 1331 42000: Duplicate variable: a
CREATE PROCEDURE broken() SIGNAL SQLSTATE '00000';
--> ERROR 1407 42000: Bad SQLSTATE: '00000'
CREATE TRIGGER broken AFTER INSERT ON item FOR EACH ROW SET NEW.name = '';
--> ERROR 1362 HY000: Updating of NEW row is not allowed in after trigger
CREATE TRIGGER broken BEFORE INSERT ON item FOR EACH ROW SET NEW.name = OLD.name;
--> ERROR 1363 HY000: There is no OLD row in on INSERT trigger
CREATE TRIGGER broken BEFORE INSERT ON item FOR EACH ROW SET NEW.nothing = 1;
--> ERROR 1054 42S22: Unknown column 'nothing' in 'NEW'
-- Triggers.
CREATE TRIGGER checked BEFORE INSERT ON item FOR EACH ROW BEGIN
    IF NEW.price < 0 THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no', MYSQL_ERRNO = 30001; END IF;
    SET NEW.Name = coalesce(NEW.name, concat('id ', NEW.id)), new.added = '2020-01-02 03:04:05', @total = @total + NEW.price;
  END;
--> OK
CREATE TRIGGER a_second BEFORE INSERT ON item FOR EACH ROW SET NEW.name = upper(NEW.name);
--> OK
CREATE TRIGGER z_first BEFORE INSERT ON item FOR EACH ROW PRECEDES checked SET NEW.price = NEW.price + 0.004;
--> OK
CREATE TRIGGER checked BEFORE UPDATE ON item FOR EACH ROW SET @a = 1;
--> ERROR 1359 HY000: Trigger 'compat.checked' already exists
CREATE TRIGGER added AFTER INSERT ON item FOR EACH ROW INSERT INTO log (what) VALUES (concat('added ', NEW.id, ' ', NEW.name));
--> OK
CREATE TRIGGER changed AFTER UPDATE ON item FOR EACH ROW INSERT INTO log (what) SELECT concat(OLD.price, ' to ', NEW.price);
--> OK
CREATE TRIGGER removed BEFORE DELETE ON item FOR EACH ROW INSERT INTO log SET what = concat('removed ', OLD.name);
--> OK
INSERT INTO log VALUES (100, 'start');
--> OK, 1 affected, id 100
SET @total = 0;
--> OK
INSERT INTO item (name, price) VALUES ('bolt', 1.25), (NULL, 2.5);
--> OK, 2 affected, id 1
SELECT last_insert_id(), @total;
--> [last_insert_id() int | @total decimal]
--> 1 | 3.75
INSERT INTO item (price) VALUES (3);
--> OK, 1 affected, id 3
INSERT INTO item (name, price) VALUES ('good', 1), ('bad', -1);
--> ERROR 30001 45000: no
UPDATE item SET price = gross(price, 100) WHERE id = 1;
--> OK, 1 affected
REPLACE INTO item VALUES (2, 'nut', 1, NULL);
--> OK, 2 affected, id 2
DELETE FROM item WHERE id = 3;
--> OK, 1 affected
SELECT * FROM item;
--> [id int | name text | price decimal | added date]
--> 1 | BOLT | 2.50 | 2020-01-02
--> 2 | NUT | 1.00 | 2020-01-02
SELECT what FROM log ORDER BY id;
--> [what text]
--> start
--> added 1 BOLT
--> added 2 ID 0
--> added 3 ID 0
--> 1.25 to 2.50
--> removed ID 0
--> added 2 NUT
--> removed ID 0
SELECT trigger_name, event_manipulation, action_timing, action_order FROM information_schema.triggers WHERE trigger_schema = database();
--> [trigger_name text | event_manipulation text | action_timing text | action_order int]
--> a_second | INSERT | BEFORE | 3
--> added | INSERT | AFTER | 1
--> changed | UPDATE | AFTER | 1
--> checked | INSERT | BEFORE | 2
--> removed | DELETE | BEFORE | 1
--> z_first | INSERT | BEFORE | 1
-- Procedures.
CREATE PROCEDURE report(IN lowest decimal(6,2), OUT n int, INOUT note varchar(20)) READS SQL DATA COMMENT 'a report' BEGIN
    DECLARE top int DEFAULT 1;
    SELECT count(*) INTO n FROM item WHERE price >= lowest;
    SET note = concat(note, ':', n);
    SELECT id, name, lowest FROM item WHERE price >= lowest ORDER BY id LIMIT top;
  END;
--> OK
SET @note = 'seen';
--> OK
CALL report(1, @n, @note);
--> [id int | name text | lowest decimal]
--> 1 | BOLT | 1.00
--> OK, 1 affected
SELECT @n, @note;
--> [@n int | @note text]
--> 2 | seen:2
CALL report(1, 2, @note);
--> ERROR 1414 42000: OUT or INOUT argument 2 for routine compat.report is not a variable or NEW pseudo-variable in BEFORE trigger
CALL report(1);
--> ERROR 1318 42000: Incorrect number of arguments for PROCEDURE compat.report; expected 3, got 1
CALL nothing;
--> ERROR 1305 42000: PROCEDURE compat.nothing does not exist
CREATE PROCEDURE walk(OUT seen text) BEGIN
    DECLARE done bool DEFAULT FALSE; DECLARE name varchar(10);
    DECLARE c CURSOR FOR SELECT item.name FROM item ORDER BY id DESC;
    DECLARE CONTINUE HANDLER FOR NOT FOUND SET done = TRUE;
    SET seen = ''; OPEN c;
    rows_loop: LOOP FETCH c INTO name; IF done THEN LEAVE rows_loop; END IF; SET seen = concat(seen, name); END LOOP;
    CLOSE c;
    SET done = FALSE; SELECT id INTO name FROM item WHERE id < 0; SET seen = concat(seen, done);
  END;
--> OK
CALL walk(@seen);
--> OK
SELECT @seen;
--> [@seen text]
--> NUTBOLT1
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL CHECK (balance >= 0));
--> OK
INSERT INTO account VALUES (1, 10), (2, 10);
--> OK, 2 affected
CREATE PROCEDURE transfer(amount int) BEGIN
    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
      GET DIAGNOSTICS CONDITION 1 @state = RETURNED_SQLSTATE, @number = MYSQL_ERRNO; ROLLBACK; RESIGNAL SET MYSQL_ERRNO = 30002;
    END;
    START TRANSACTION;
    UPDATE account SET balance = balance + amount WHERE id = 2;
    UPDATE account SET balance = balance - amount WHERE id = 1;
    COMMIT;
  END;
--> OK
CALL transfer(4);
--> OK, 2 affected
CALL transfer(40);
--> ERROR 30002 23000: CONSTRAINT `account.balance` failed for `compat`.`account`
SELECT @state, @number, @@in_transaction, balance FROM account;
--> [@state text | @number int | @@in_transaction int | balance int]
--> 23000 | 4025 | 0 | 14
--> 23000 | 4025 | 0 | 6
-- Without a transaction, what has run before an error stays.
CREATE PROCEDURE partly() BEGIN INSERT INTO account VALUES (3, 0); INSERT INTO account VALUES (4, 0), (1, 0); END;
--> OK
CALL partly();
--> ERROR 1062 23000: Duplicate entry '1' for key 'PRIMARY'
BEGIN;
--> OK
DELETE FROM account WHERE id = 3;
--> OK, 1 affected
CALL partly();
--> ERROR 1062 23000: Duplicate entry '1' for key 'PRIMARY'
SELECT id FROM account;
--> [id int]
--> 1
--> 2
--> 3
ROLLBACK;
--> OK
CREATE PROCEDURE handlers() BEGIN
    DECLARE twice CONDITION FOR 1062;
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET @path = concat(@path, ' outer');
    DECLARE CONTINUE HANDLER FOR SQLWARNING SET @path = concat(@path, ' warning');
    BEGIN
      DECLARE EXIT HANDLER FOR SQLSTATE '23000' SET @path = concat(@path, ' state');
      DECLARE CONTINUE HANDLER FOR twice BEGIN SET @path = concat(@path, ' number'); SELECT 1 FROM nowhere; END;
      INSERT INTO account VALUES (1, 0);
      SIGNAL SQLSTATE '01000';
      INSERT INTO account VALUES (9, NULL);
      SET @path = 'not reached';
    END;
    CALL partly();
    SET @path = concat(@path, ' end');
  END;
--> OK
SET @path = '';
--> OK
CALL handlers();
--> OK
SELECT @path;
--> [@path text]
--> " number outer warning state outer end"
CREATE FUNCTION try_add(n int) RETURNS int MODIFIES SQL DATA BEGIN
    DECLARE EXIT HANDLER FOR 1062 RETURN -1;
    INSERT INTO account VALUES (n, 0);
    RETURN row_count();
  END;
--> OK
SELECT try_add(1), try_add(7);
--> [try_add(1) int | try_add(7) int]
--> -1 | 1
SELECT id FROM account;
--> [id int]
--> 1
--> 2
--> 3
--> 7
CREATE PROCEDURE dynamic(name varchar(20), n int) BEGIN
    SET @text = concat('CREATE TABLE ', name, ' (a int PRIMARY KEY)');
    PREPARE s FROM @text; EXECUTE s; DEALLOCATE PREPARE s;
    EXECUTE IMMEDIATE concat('INSERT INTO ', name, ' VALUES (?)') USING n;
    CREATE TEMPORARY TABLE scratch SELECT n + 1 AS b;
    SET @b = (SELECT b FROM scratch) + try_add(8);
    DROP TEMPORARY TABLE scratch;
  END;
--> OK
CALL dynamic('made', 5);
--> OK, 3 affected
SELECT a, @b FROM made;
--> [a int | @b int]
--> 5 | 7
BEGIN NOT ATOMIC DECLARE i int DEFAULT 3; WHILE i > 0 DO INSERT INTO made VALUES (i); SET i = i - 1; END WHILE; END;
--> OK, 3 affected
SELECT sum(a) FROM made WHERE gross(a, 0) < 3;
--> [sum(a) decimal]
--> 3
CREATE VIEW prices AS SELECT id, gross(price, 10) AS price FROM item;
--> OK
SELECT * FROM prices;
--> [id int | price decimal]
--> 1 | 2.75
--> 2 | 1.10
SIGNAL SQLSTATE '45001' SET MESSAGE_TEXT = 'by hand';
--> ERROR 1644 45001: by hand
ALTER PROCEDURE report SQL SECURITY INVOKER;
--> OK
SELECT routine_name, routine_type, data_type, is_deterministic, sql_data_access, security_type, routine_comment
  FROM information_schema.routines WHERE routine_schema = database();
--> [routine_name text | routine_type text | data_type text | is_deterministic text | sql_data_access text | security_type text | routine_comment text]
--> Gross | FUNCTION | decimal | YES | CONTAINS SQL | DEFINER | ""
--> dynamic | PROCEDURE | "" | NO | CONTAINS SQL | DEFINER | ""
--> grade | FUNCTION | varchar | NO | NO SQL | DEFINER | ""
--> handlers | PROCEDURE | "" | NO | CONTAINS SQL | DEFINER | ""
--> loops | FUNCTION | text | YES | CONTAINS SQL | DEFINER | ""
--> partly | PROCEDURE | "" | NO | CONTAINS SQL | DEFINER | ""
--> report | PROCEDURE | "" | NO | READS SQL DATA | INVOKER | a report
--> transfer | PROCEDURE | "" | NO | CONTAINS SQL | DEFINER | ""
--> try_add | FUNCTION | int | NO | MODIFIES SQL DATA | DEFINER | ""
--> walk | PROCEDURE | "" | NO | CONTAINS SQL | DEFINER | ""
SELECT ordinal_position, parameter_mode, parameter_name, dtd_identifier FROM information_schema.parameters
  WHERE specific_schema = database() AND specific_name = 'gross';
--> [ordinal_position int | parameter_mode text | parameter_name text | dtd_identifier text]
--> 0 | NULL | NULL | decimal(6,2)
--> 1 | IN | net | decimal(6,2)
--> 2 | IN | rate | int(11)
-- The action of a foreign key fires no trigger.
CREATE TABLE part (id int PRIMARY KEY, account int, FOREIGN KEY (account) REFERENCES account (id) ON DELETE CASCADE);
--> OK
CREATE TRIGGER part_removed AFTER DELETE ON part FOR EACH ROW SET @fired = 1;
--> OK
INSERT INTO part VALUES (1, 7);
--> OK, 1 affected
DELETE FROM account WHERE id = 7;
--> OK, 1 affected
SELECT @fired, count(*) FROM part;
--> [@fired | count(*) int]
--> NULL | 0
DROP TABLE part;
--> OK
DROP TRIGGER part_removed;
--> ERROR 1360 HY000: Trigger does not exist
DROP TRIGGER added;
--> OK
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 02:00:00' COMMENT 'cleans' DO DELETE FROM log;
--> OK
CREATE EVENT gone ON SCHEDULE AT '2001-01-01' DO DELETE FROM log;
--> OK
ALTER EVENT nightly RENAME TO daily DISABLE;
--> OK
SELECT event_name, event_type, interval_value, interval_field, status, event_definition FROM information_schema.events
  WHERE event_schema = database();
--> [event_name text | event_type text | interval_value text | interval_field text | status text | event_definition text]
--> daily | RECURRING | 1 | DAY | DISABLED | DELETE FROM log
DROP EVENT nightly;
--> ERROR 1539 HY000: Unknown event 'nightly'
DROP EVENT daily;
--> OK

-- A handler finds NULL in a local variable whose assignment has failed.
CREATE FUNCTION failing() RETURNS int BEGIN SIGNAL SQLSTATE '45000'; RETURN 1; END;
--> OK
CREATE PROCEDURE assigning() BEGIN
    DECLARE a, b, c tinyint DEFAULT 9; DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
    SET a = failing(); SET b = 1000; SELECT 1000 INTO c;
    SET @assigned = concat_ws(',', ifnull(a, '-'), ifnull(b, '-'), ifnull(c, '-'));
  END;
--> OK
CALL assigning();
--> OK
SELECT CAST(@assigned AS char) AS assigned;
--> [assigned text]
--> -,-,-
