CREATE TABLE item (id int PRIMARY KEY);
--> OK
INSERT INTO item VALUES (1);
--> OK, 1 affected

-- An empty SELECT INTO is both NOT FOUND and SQLWARNING, and the first handler wins. FETCH is only NOT FOUND.
CREATE FUNCTION classes() RETURNS text BEGIN
  DECLARE seen, x text DEFAULT '';
  DECLARE nothing CURSOR FOR SELECT id FROM item WHERE id = 0;
  DECLARE CONTINUE HANDLER FOR SQLWARNING SET seen = concat(seen, 'w');
  DECLARE CONTINUE HANDLER FOR NOT FOUND SET seen = concat(seen, 'n');
  SELECT id INTO x FROM item WHERE id = 0;
  OPEN nothing;
  FETCH nothing INTO x;
  BEGIN
    DECLARE CONTINUE HANDLER FOR NOT FOUND SET seen = concat(seen, 'N');
    DECLARE CONTINUE HANDLER FOR SQLWARNING SET seen = concat(seen, 'W');
    SELECT id INTO x FROM item WHERE id = 0;
  END;
  RETURN seen;
  END;
--> OK
SELECT classes() AS seen;
--> [seen text]
--> wnN

-- CALL has the unhandled warnings of the procedure's last statement.
CREATE PROCEDURE warning(kind int) CASE kind
  WHEN 1 THEN SELECT id INTO @x FROM item WHERE id = 0;
  WHEN 2 THEN SELECT id INTO @x FROM item WHERE id = 0; SELECT id INTO @x FROM item;
  WHEN 3 THEN SIGNAL SQLSTATE '01000';
  WHEN 4 THEN INSERT IGNORE INTO item VALUES (1);
  ELSE BEGIN DECLARE CONTINUE HANDLER FOR SQLWARNING BEGIN END; INSERT IGNORE INTO item VALUES (1); END;
  END CASE;
--> OK
CREATE PROCEDURE passing(kind int) CALL warning(kind);
--> OK
CREATE PROCEDURE handling() FOR kind IN 1..5 DO BEGIN
  DECLARE CONTINUE HANDLER FOR SQLWARNING SET @seen = concat(@seen, kind);
  CALL passing(kind);
  END; END FOR;
--> OK
CREATE FUNCTION handled() RETURNS text BEGIN CALL handling(); RETURN @seen; END;
--> OK
SET @seen = '';
--> OK
CALL handling();
--> OK, 1 affected
SELECT handled() AS seen;
--> [seen text]
--> 134134

-- That includes warnings about values from tables.
CREATE TABLE word (id int PRIMARY KEY, t text);
--> OK
INSERT INTO word VALUES (1, '1x'), (2, '2');
--> OK, 2 affected
CREATE PROCEDURE reading(kind int) IF kind < 3 THEN SELECT t + 1 INTO @x FROM word WHERE id = kind;
  ELSE SET @x = (SELECT t + 1 FROM word WHERE id = kind - 2);
  END IF;
--> OK
CREATE PROCEDURE watching() FOR kind IN 1..4 DO BEGIN
  DECLARE CONTINUE HANDLER FOR SQLWARNING SET @seen = concat(@seen, kind);
  CALL reading(kind);
  END; END FOR;
--> OK
SET @seen = '';
--> OK
CALL reading(1);
--> OK, 1 affected
CALL watching();
--> OK, 2 affected
SELECT @seen AS seen;
--> [seen text]
--> 13

-- A function's handler runs once for the rows that INSERT IGNORE skips.
CREATE FUNCTION skipping() RETURNS int BEGIN
  DECLARE runs int DEFAULT 0;
  DECLARE CONTINUE HANDLER FOR 1062 SET runs = runs + 1;
  INSERT IGNORE INTO item VALUES (1), (1), (2);
  INSERT IGNORE INTO item VALUES (3);
  RETURN runs;
  END;
--> OK
SELECT skipping() AS runs;
--> [runs int]
--> 1
