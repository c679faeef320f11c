-- A SIGNAL keeps its number and SQLSTATE on its way out of functions and triggers.
CREATE TABLE parent (id int PRIMARY KEY, size tinyint);
--> OK
CREATE TABLE child (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES parent (id));
--> OK
INSERT INTO parent VALUES (1, 1);
--> OK, 1 affected
INSERT INTO child VALUES (1);
--> OK, 1 affected
CREATE FUNCTION fail(kind int) RETURNS int BEGIN
    IF kind = 1 THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'plain'; END IF;
    IF kind = 2 THEN SIGNAL SQLSTATE '45002' SET MYSQL_ERRNO = 30002; END IF;
    IF kind = 3 THEN SIGNAL SQLSTATE '02000'; END IF;
    IF kind = 4 THEN SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 30004; END IF;
    IF kind = 5 THEN SIGNAL SQLSTATE '57000'; END IF;
    IF kind = 6 THEN SIGNAL SQLSTATE '23505'; END IF;
    RETURN 0;
  END;
--> OK
SELECT fail(1);
--> ERROR 1644 45000: plain
SELECT fail(id + 1) FROM parent;
--> ERROR 30002 45002: Unhandled user-defined exception condition
SET @n = fail(3);
--> ERROR 1643 02000: Unhandled user-defined not found condition
UPDATE parent SET size = fail(2);
--> ERROR 30002 45002: Unhandled user-defined exception condition
DELETE FROM child WHERE fail(id);
--> ERROR 1644 45000: plain
INSERT INTO parent VALUES (2, fail(6));
--> ERROR 1644 23505: Unhandled user-defined exception condition
CREATE TRIGGER checked BEFORE INSERT ON parent FOR EACH ROW SET NEW.size = fail(NEW.size);
--> OK
INSERT INTO parent VALUES (2, 2);
--> ERROR 30002 45002: Unhandled user-defined exception condition
INSERT IGNORE INTO parent VALUES (2, 1);
--> ERROR 1644 45000: plain

-- A signal of class 40 is no conflict: the transaction goes on.
BEGIN;
--> OK
INSERT INTO parent VALUES (3, 0);
--> OK, 1 affected
INSERT INTO parent VALUES (4, 4);
--> ERROR 30004 40001: Unhandled user-defined exception condition
COMMIT;
--> OK
SELECT id FROM parent;
--> [id int]
--> 1
--> 3

-- Handlers in functions see the numbers of signals and of other errors.
CREATE FUNCTION caught(kind int) RETURNS int BEGIN
    DECLARE number int;
    DECLARE EXIT HANDLER FOR 30002 RETURN -1;
    DECLARE EXIT HANDLER FOR SQLEXCEPTION, NOT FOUND BEGIN GET DIAGNOSTICS CONDITION 1 number = MYSQL_ERRNO; RETURN number; END;
    IF kind = 7 THEN DELETE FROM parent; END IF;
    IF kind = 8 THEN UPDATE parent SET size = 1000; END IF;
    SET number = fail(kind);
    RETURN 0;
  END;
--> OK
SELECT caught(1) a, caught(2) b, caught(3) c, caught(4) d, caught(5) e, caught(7) f, caught(8) g;
--> [a int | b int | c int | d int | e int | f int | g int]
--> 1644 | -1 | 1643 | 30004 | 1644 | 1451 | 1264
CREATE FUNCTION again() RETURNS int BEGIN
    DECLARE EXIT HANDLER FOR SQLSTATE '45002' RESIGNAL SET MESSAGE_TEXT = 'again';
    RETURN fail(2);
  END;
--> OK
SELECT again();
--> ERROR 30002 45002: again
