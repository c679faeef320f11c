-- Functions, procedures, triggers and events.
CREATE TABLE item (id int AUTO_INCREMENT PRIMARY KEY, name varchar(10) NOT NULL, price decimal(6,2), added date);
CREATE TABLE log (id int AUTO_INCREMENT PRIMARY KEY, what varchar(60));
DROP FUNCTION IF EXISTS nothing;
DROP PROCEDURE nothing;
CREATE FUNCTION Gross(net decimal(6,2), rate int) RETURNS decimal(6,2) DETERMINISTIC RETURN net * (100 + rate) / 100;
CREATE FUNCTION gross() RETURNS int RETURN 1;
SELECT gross(10, 19), GROSS('1.005', 0), gross(NULL, 1);
SELECT gross(1);
SELECT gross(9999, 100);
CREATE FUNCTION grade(n int) RETURNS varchar(6) NO SQL BEGIN
    DECLARE result, other varchar(6) DEFAULT 'none';
    IF (n > 90) THEN SET result = 'high'; ELSEIF n > 50 THEN SET result = IF(n > 70, 'good', 'fair');
    ELSE CASE n WHEN 1 THEN RETURN 'one'; WHEN 2 THEN SET Result = other; END CASE;
    END IF;
    RETURN result;
  END;
SELECT grade(95), grade(75), grade(1), grade(2), grade(95) = 'HIGH';
SELECT grade(3);
CREATE FUNCTION loops(n int) RETURNS text DETERMINISTIC BEGIN
    DECLARE i int DEFAULT 0; DECLARE s text DEFAULT '';
    a: LOOP SET i = i + 1; IF i > n THEN LEAVE a; END IF; IF i % 2 THEN ITERATE a; END IF; SET s = concat(s, i); END LOOP a;
    WHILE i DO SET i = i - 1, s = concat(s, '.'); END WHILE;
    REPEAT SET s = concat(s, repeat('!', 2)), i = i + 1; UNTIL i >= 2 END REPEAT;
    RETURN s;
  END;
SELECT loops(5);
CREATE FUNCTION broken() RETURNS int BEGIN END;
CREATE FUNCTION broken() RETURNS int BEGIN SELECT 1; RETURN 1; END;
CREATE FUNCTION broken() RETURNS int BEGIN COMMIT; RETURN 1; END;
CREATE PROCEDURE broken() RETURN 1;
CREATE PROCEDURE broken() LEAVE a;
CREATE PROCEDURE broken() OPEN c;
CREATE PROCEDURE broken() SELECT 1 INTO v;
CREATE PROCEDURE broken() BEGIN DECLARE a int; DECLARE a int; END;
CREATE PROCEDURE broken() SIGNAL SQLSTATE '00000';
CREATE TRIGGER broken AFTER INSERT ON item FOR EACH ROW SET NEW.name = '';
CREATE TRIGGER broken BEFORE INSERT ON item FOR EACH ROW SET NEW.name = OLD.name;
CREATE TRIGGER broken BEFORE INSERT ON item FOR EACH ROW SET NEW.nothing = 1;
-- Triggers.
CREATE TRIGGER checked BEFORE INSERT ON item FOR EACH ROW BEGIN
    IF NEW.price < 0 THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no', MYSQL_ERRNO = 5001; END IF;
    SET NEW.Name = coalesce(NEW.name, concat('id ', NEW.id)), new.added = '2020-01-02 03:04:05', @total = @total + NEW.price;
  END;
CREATE TRIGGER a_second BEFORE INSERT ON item FOR EACH ROW SET NEW.name = upper(NEW.name);
CREATE TRIGGER z_first BEFORE INSERT ON item FOR EACH ROW PRECEDES checked SET NEW.price = NEW.price + 0.004;
CREATE TRIGGER checked BEFORE UPDATE ON item FOR EACH ROW SET @a = 1;
CREATE TRIGGER added AFTER INSERT ON item FOR EACH ROW INSERT INTO log (what) VALUES (concat('added ', NEW.id, ' ', NEW.name));
CREATE TRIGGER changed AFTER UPDATE ON item FOR EACH ROW INSERT INTO log (what) SELECT concat(OLD.price, ' to ', NEW.price);
CREATE TRIGGER removed BEFORE DELETE ON item FOR EACH ROW INSERT INTO log SET what = concat('removed ', OLD.name);
INSERT INTO log VALUES (100, 'start');
SET @total = 0;
INSERT INTO item (name, price) VALUES ('bolt', 1.25), (NULL, 2.5);
SELECT last_insert_id(), @total;
INSERT INTO item (price) VALUES (3);
INSERT INTO item (name, price) VALUES ('good', 1), ('bad', -1);
UPDATE item SET price = gross(price, 100) WHERE id = 1;
REPLACE INTO item VALUES (2, 'nut', 1, NULL);
DELETE FROM item WHERE id = 3;
SELECT * FROM item;
SELECT what FROM log ORDER BY id;
SELECT trigger_name, event_manipulation, action_timing, action_order FROM information_schema.triggers WHERE trigger_schema = database();
-- Procedures.
CREATE PROCEDURE report(IN lowest decimal(6,2), OUT n int, INOUT note varchar(20)) READS SQL DATA COMMENT 'a report' BEGIN
    DECLARE top int DEFAULT 1;
    SELECT count(*) INTO n FROM item WHERE price >= lowest;
    SET note = concat(note, ':', n);
    SELECT id, name, lowest FROM item WHERE price >= lowest ORDER BY id LIMIT top;
  END;
SET @note = 'seen';
CALL report(1, @n, @note);
SELECT @n, @note;
CALL report(1, 2, @note);
CALL report(1);
CALL nothing;
CREATE PROCEDURE walk(OUT seen text) BEGIN
    DECLARE done bool DEFAULT FALSE; DECLARE name varchar(10);
    DECLARE c CURSOR FOR SELECT item.name FROM item ORDER BY id DESC;
    DECLARE CONTINUE HANDLER FOR NOT FOUND SET done = TRUE;
    SET seen = ''; OPEN c;
    rows_loop: LOOP FETCH c INTO name; IF done THEN LEAVE rows_loop; END IF; SET seen = concat(seen, name); END LOOP;
    CLOSE c;
    SET done = FALSE; SELECT id INTO name FROM item WHERE id < 0; SET seen = concat(seen, done);
  END;
CALL walk(@seen);
-- differs: SELECT … INTO counts as one affected row even if it finds none
SELECT @seen;
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL CHECK (balance >= 0));
INSERT INTO account VALUES (1, 10), (2, 10);
CREATE PROCEDURE transfer(amount int) BEGIN
    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
      GET DIAGNOSTICS CONDITION 1 @state = RETURNED_SQLSTATE, @number = MYSQL_ERRNO; ROLLBACK; RESIGNAL SET MYSQL_ERRNO = 5002;
    END;
    START TRANSACTION;
    UPDATE account SET balance = balance + amount WHERE id = 2;
    UPDATE account SET balance = balance - amount WHERE id = 1;
    COMMIT;
  END;
CALL transfer(4);
CALL transfer(40);
SELECT @state, @number, @@in_transaction, balance FROM account;
-- Without a transaction, what has run before an error stays.
CREATE PROCEDURE partly() BEGIN INSERT INTO account VALUES (3, 0); INSERT INTO account VALUES (4, 0), (1, 0); END;
CALL partly();
BEGIN;
DELETE FROM account WHERE id = 3;
CALL partly();
SELECT id FROM account;
ROLLBACK;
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
SET @path = '';
CALL handlers();
SELECT @path;
CREATE FUNCTION try_add(n int) RETURNS int MODIFIES SQL DATA BEGIN
    DECLARE EXIT HANDLER FOR 1062 RETURN -1;
    INSERT INTO account VALUES (n, 0);
    RETURN row_count();
  END;
SELECT try_add(1), try_add(7);
SELECT id FROM account;
CREATE PROCEDURE dynamic(name varchar(20), n int) BEGIN
    SET @text = concat('CREATE TABLE ', name, ' (a int PRIMARY KEY)');
    PREPARE s FROM @text; EXECUTE s; DEALLOCATE PREPARE s;
    EXECUTE IMMEDIATE concat('INSERT INTO ', name, ' VALUES (?)') USING n;
    CREATE TEMPORARY TABLE scratch SELECT n + 1 AS b;
    SET @b = (SELECT b FROM scratch) + try_add(8);
    DROP TEMPORARY TABLE scratch;
  END;
CALL dynamic('made', 5);
SELECT a, @b FROM made;
BEGIN NOT ATOMIC DECLARE i int DEFAULT 3; WHILE i > 0 DO INSERT INTO made VALUES (i); SET i = i - 1; END WHILE; END;
SELECT sum(a) FROM made WHERE gross(a, 0) < 3;
CREATE VIEW prices AS SELECT id, gross(price, 10) AS price FROM item;
SELECT * FROM prices;
SIGNAL SQLSTATE '45001' SET MESSAGE_TEXT = 'by hand';
ALTER PROCEDURE report SQL SECURITY INVOKER;
SELECT routine_name, routine_type, data_type, is_deterministic, sql_data_access, security_type, routine_comment
  FROM information_schema.routines WHERE routine_schema = database();
SELECT ordinal_position, parameter_mode, parameter_name, dtd_identifier FROM information_schema.parameters
  WHERE specific_schema = database() AND specific_name = 'gross';
-- The action of a foreign key fires no trigger.
CREATE TABLE part (id int PRIMARY KEY, account int, FOREIGN KEY (account) REFERENCES account (id) ON DELETE CASCADE);
CREATE TRIGGER part_removed AFTER DELETE ON part FOR EACH ROW SET @fired = 1;
INSERT INTO part VALUES (1, 7);
DELETE FROM account WHERE id = 7;
SELECT @fired, count(*) FROM part;
DROP TABLE part;
DROP TRIGGER part_removed;
DROP TRIGGER added;
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 02:00:00' COMMENT 'cleans' DO DELETE FROM log;
CREATE EVENT gone ON SCHEDULE AT '2001-01-01' DO DELETE FROM log;
ALTER EVENT nightly RENAME TO daily DISABLE;
SELECT event_name, event_type, interval_value, interval_field, status, event_definition FROM information_schema.events
  WHERE event_schema = database();
DROP EVENT nightly;
DROP EVENT daily;
