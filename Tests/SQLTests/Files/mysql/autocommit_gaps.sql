-- In autocommit too, a statement that writes after a locking read waits for an uncommitted row that the read would find.
CREATE TABLE seat (id int PRIMARY KEY, number int);
--> OK
CREATE TABLE request (id int PRIMARY KEY);
--> OK
CREATE TRIGGER assign AFTER INSERT ON request FOR EACH ROW BEGIN
    DECLARE taken int; SELECT count(*) INTO taken FROM seat WHERE number = 7 FOR UPDATE;
    IF taken = 0 THEN INSERT INTO seat VALUES (NEW.id, 7); END IF;
  END;
--> OK
CREATE FUNCTION book(new_id int) RETURNS int BEGIN
    UPDATE seat SET number = 8 WHERE number = 7;
    IF row_count() = 0 THEN INSERT INTO seat VALUES (new_id, 7); END IF;
    RETURN 1;
  END;
--> OK
SET innodb_lock_wait_timeout = 1;
--> OK
-- session: b
BEGIN;
--> OK
INSERT INTO seat VALUES (3, 7);
--> OK, 1 affected
-- session: main
INSERT INTO seat SELECT 4, 7 FROM dual WHERE NOT EXISTS (SELECT 1 FROM seat WHERE number = 7 FOR UPDATE);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO seat SELECT 5, coalesce(max(number), 0) + 1 FROM seat WHERE id > 0 LOCK IN SHARE MODE;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO request VALUES (6);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
SELECT book(7);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
COMMIT;
--> OK
-- session: main
INSERT INTO request VALUES (8);
--> OK, 1 affected
SELECT * FROM seat;
--> [id int | number int]
--> 3 | 7
