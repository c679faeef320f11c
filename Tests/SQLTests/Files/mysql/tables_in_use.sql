-- A trigger or function cannot change a table that a calling statement uses.
CREATE TABLE journal (id int);
CREATE TABLE item (id int PRIMARY KEY, v int);
CREATE VIEW entries AS SELECT id FROM journal;
CREATE FUNCTION noted(x int) RETURNS int BEGIN INSERT INTO journal VALUES (x); RETURN x; END;
CREATE TRIGGER added AFTER INSERT ON item FOR EACH ROW SET @last = noted(NEW.id);
INSERT INTO item VALUES (1, 1);
INSERT INTO item VALUES (2, (SELECT max(id) FROM journal));
INSERT INTO item SELECT id + 2, 0 FROM entries;
UPDATE item SET v = noted(v) WHERE id IN (SELECT id FROM journal);
UPDATE journal SET id = noted(2);
SELECT noted(id) FROM journal;
-- These are allowed.
UPDATE journal SET id = noted(2) WHERE id < 0;
SELECT noted(id) FROM item;
CREATE PROCEDURE note(x int) INSERT INTO journal VALUES (x);
CALL note((SELECT max(id) + 1 FROM journal));
CREATE FUNCTION after_reading() RETURNS int BEGIN
  DECLARE x int;
  DECLARE highest CURSOR FOR SELECT max(id) FROM journal;
  OPEN highest;
  FETCH highest INTO x;
  IF EXISTS (SELECT 1 FROM journal) THEN CALL note((SELECT max(id) + 5 FROM journal)); END IF;
  RETURN noted(x + 1);
  END;
SELECT after_reading();
SELECT * FROM journal;
SELECT * FROM item;
