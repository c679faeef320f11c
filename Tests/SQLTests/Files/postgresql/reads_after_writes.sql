-- A routine's query that shares a request with the writes before it.
CREATE TABLE purse (id int PRIMARY KEY, balance int NOT NULL CHECK (balance < 1000));
--> CREATE TABLE
CREATE TABLE entry (id serial PRIMARY KEY, amount int);
--> CREATE TABLE
INSERT INTO purse SELECT g, g FROM generate_series(1, 9) g;
--> INSERT 0 9
-- It sees them, also if they find no row.
DO $$DECLARE v int; BEGIN FOR g IN 1..11 LOOP
  SELECT balance INTO v FROM purse WHERE id = g;
  UPDATE purse SET balance = balance + v WHERE id = g + 1;
  END LOOP; END$$;
--> DO
SELECT * FROM purse ORDER BY id;
--> [id int4 | balance int4]
--> 1 | 1
--> 2 | 3
--> 3 | 6
--> 4 | 10
--> 5 | 15
--> 6 | 21
--> 7 | 28
--> 8 | 36
--> 9 | 45
DO $$DECLARE v int; BEGIN FOR g IN 1..6 LOOP
  SELECT coalesce(sum(amount), 1) INTO v FROM entry;
  INSERT INTO entry (amount) VALUES (v);
  END LOOP; END$$;
--> DO
SELECT * FROM entry ORDER BY id;
--> [id int4 | amount int4]
--> 1 | 1
--> 2 | 1
--> 3 | 2
--> 4 | 4
--> 5 | 8
--> 6 | 16
DO $$BEGIN FOR g IN 1..9 LOOP
  DELETE FROM purse WHERE id = g;
  IF NOT EXISTS (SELECT FROM purse WHERE id < 6) THEN RAISE 'none left after %', g; END IF;
  END LOOP; END$$;
--> ERROR P0001: none left after 5
-- The write's error comes first, and each error stays the same.
DO $$DECLARE v int; BEGIN FOR g IN 1..9 LOOP
  UPDATE purse SET balance = g * 200 WHERE id = g;
  SELECT balance / (5 - id) INTO v FROM purse WHERE id = g;
  END LOOP; END$$;
--> ERROR 23514: new row for relation "purse" violates check constraint "purse_balance_check"
DO $$DECLARE v int; BEGIN FOR g IN 1..9 LOOP
  UPDATE purse SET balance = g WHERE id = g;
  SELECT balance / (5 - id) INTO v FROM purse WHERE id = g;
  END LOOP; END$$;
--> ERROR 22012: division by zero
DO $$DECLARE v int; BEGIN FOR g IN 1..9 LOOP
  UPDATE purse SET balance = 0 WHERE id = g;
  SELECT id INTO STRICT v FROM purse WHERE balance = 0 AND id IN (g, 30 - 5 * g);
  END LOOP; END$$;
--> DO
-- A block undoes only its own writes.
DO $$DECLARE v int; BEGIN FOR g IN 1..6 LOOP
  UPDATE purse SET balance = -g WHERE id = g;
  BEGIN SELECT balance / (4 - id) INTO v FROM purse WHERE id = g; EXCEPTION WHEN division_by_zero THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT * FROM purse ORDER BY id;
--> [id int4 | balance int4]
--> 1 | -1
--> 2 | -2
--> 3 | -3
--> 4 | -4
--> 5 | -5
--> 6 | -6
--> 7 | 0
--> 8 | 0
--> 9 | 0
-- A trigger sees what it has written for the row before.
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$DECLARE v int; BEGIN
  SELECT balance INTO v FROM purse WHERE id = 9;
  UPDATE purse SET balance = v + NEW.amount WHERE id = 9;
  RETURN NULL; END$$;
--> CREATE FUNCTION
CREATE TRIGGER book AFTER INSERT ON entry FOR EACH ROW EXECUTE FUNCTION book();
--> CREATE TRIGGER
INSERT INTO entry (amount) SELECT g FROM generate_series(1, 10) g;
--> INSERT 0 10
SELECT balance FROM purse WHERE id = 9;
--> [balance int4]
--> 55
