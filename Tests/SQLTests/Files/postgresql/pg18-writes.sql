-- MERGE with RETURNING and BY SOURCE; OLD and NEW in RETURNING.
CREATE TABLE stock (id int PRIMARY KEY, amount int NOT NULL);
--> CREATE TABLE
CREATE TABLE counted (id int PRIMARY KEY, amount int);
--> CREATE TABLE
INSERT INTO stock VALUES (1, 10), (2, 20), (3, 30), (5, 50) RETURNING old.id, new.amount, old IS NULL;
--> [id int4 | amount int4 | ?column? bool]
--> NULL | 10 | t
--> NULL | 20 | t
--> NULL | 30 | t
--> NULL | 50 | t
--> INSERT 0 4
INSERT INTO counted VALUES (1, 11), (2, 0), (4, 40);
--> INSERT 0 3
UPDATE stock SET amount = amount + 1 WHERE id < 3 RETURNING id, old.amount, new.amount, new.amount - old.amount;
--> [id int4 | amount int4 | amount int4 | ?column? int4]
--> 1 | 10 | 11 | 1
--> 2 | 20 | 21 | 1
--> UPDATE 2
UPDATE stock SET amount = amount - 1 WHERE id < 3 RETURNING WITH (OLD AS o, NEW AS n) o.*, n.*;
--> [id int4 | amount int4 | id int4 | amount int4]
--> 1 | 11 | 1 | 10
--> 2 | 21 | 2 | 20
--> UPDATE 2
UPDATE stock s SET amount = c.amount FROM counted c WHERE c.id = s.id AND c.id = 1 RETURNING old.amount, c.amount;
--> [amount int4 | amount int4]
--> 10 | 11
--> UPDATE 1
UPDATE stock SET id = 6 WHERE id = 5 RETURNING old.id, new.id;
--> [id int4 | id int4]
--> 5 | 6
--> UPDATE 1
INSERT INTO stock VALUES (1, 1), (7, 70) ON CONFLICT (id) DO UPDATE SET amount = stock.amount + excluded.amount
  RETURNING id, old.amount, new.amount;
--> [id int4 | amount int4 | amount int4]
--> 1 | 11 | 12
--> 7 | NULL | 70
--> INSERT 0 2
DELETE FROM stock WHERE id = 7 RETURNING old.amount, new.amount, amount;
--> [amount int4 | amount int4 | amount int4]
--> 70 | NULL | 70
--> DELETE 1
MERGE INTO stock s USING counted c ON s.id = c.id
  WHEN MATCHED AND c.amount = 0 THEN DELETE
  WHEN MATCHED THEN UPDATE SET amount = c.amount
  WHEN NOT MATCHED BY TARGET THEN INSERT VALUES (c.id, c.amount)
  WHEN NOT MATCHED BY SOURCE AND s.id = 3 THEN UPDATE SET amount = -1
  WHEN NOT MATCHED BY SOURCE THEN DELETE
  RETURNING merge_action(), s.id, s.amount, c.amount, old.amount, new.amount;
--> [merge_action text | id int4 | amount int4 | amount int4 | amount int4 | amount int4]
--> DELETE | 2 | 20 | 0 | 20 | NULL
--> DELETE | 6 | 50 | NULL | 50 | NULL
--> INSERT | 4 | 40 | 40 | NULL | 40
--> UPDATE | 1 | 11 | 11 | 12 | 11
--> UPDATE | 3 | -1 | NULL | 30 | -1
--> MERGE 5
SELECT * FROM stock;
--> [id int4 | amount int4]
--> 1 | 11
--> 3 | -1
--> 4 | 40
MERGE INTO stock s USING counted c ON s.id = c.id WHEN NOT MATCHED THEN INSERT VALUES (c.id, c.amount) RETURNING *;
--> [id int4 | amount int4 | id int4 | amount int4]
--> 2 | 0 | 2 | 0
--> MERGE 1
WITH merged AS (MERGE INTO stock s USING (VALUES (1), (9)) v (id) ON s.id = v.id WHEN MATCHED THEN UPDATE SET amount = 0
  WHEN NOT MATCHED THEN INSERT VALUES (v.id, 0) RETURNING merge_action() AS action) SELECT action, count(*) FROM merged GROUP BY 1;
--> [action text | count int8]
--> INSERT | 1
--> UPDATE | 1
MERGE INTO stock s USING (SELECT 1 AS id WHERE false) c ON s.id = c.id WHEN NOT MATCHED BY SOURCE AND s.amount = 0 THEN DELETE;
--> MERGE 3
MERGE INTO stock s USING counted c ON s.id = c.id WHEN NOT MATCHED BY SOURCE THEN UPDATE SET amount = c.amount;
--> ERROR 42P01: invalid reference to FROM-clause entry for table "c"
SELECT * FROM stock;
--> [id int4 | amount int4]
--> 3 | -1
--> 4 | 40
SELECT merge_action();
--> ERROR 42601: MERGE_ACTION() can only be used in the RETURNING list of a MERGE command
-- A trigger's change is in NEW, and a routine's variables come first.
CREATE FUNCTION doubled() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN NEW.amount := NEW.amount * 2; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER doubled BEFORE UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION doubled();
--> CREATE TRIGGER
UPDATE stock SET amount = 4 WHERE id = 4 RETURNING old.amount, new.amount;
--> [amount int4 | amount int4]
--> 40 | 8
--> UPDATE 1
CREATE FUNCTION take(wanted int) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE action text;
  BEGIN
    MERGE INTO stock USING (SELECT wanted AS id) w ON stock.id = w.id WHEN MATCHED THEN DELETE RETURNING merge_action() INTO action;
    RETURN action;
  END $$;
--> CREATE FUNCTION
SELECT take(4), take(44);
--> [take text | take text]
--> DELETE | NULL
-- Each inserted row keeps its own source row.
CREATE TABLE badge (id int PRIMARY KEY, code text UNIQUE);
--> CREATE TABLE
MERGE INTO badge USING generate_series(1, 50) n ON id = n WHEN NOT MATCHED THEN INSERT VALUES (n, 'c' || n) RETURNING id - n, id;
--> [?column? int4 | id int4]
--> 0 | 1
--> 0 | 10
--> 0 | 11
--> 0 | 12
--> 0 | 13
--> 0 | 14
--> 0 | 15
--> 0 | 16
--> 0 | 17
--> 0 | 18
--> 0 | 19
--> 0 | 2
--> 0 | 20
--> 0 | 21
--> 0 | 22
--> 0 | 23
--> 0 | 24
--> 0 | 25
--> 0 | 26
--> 0 | 27
--> 0 | 28
--> 0 | 29
--> 0 | 3
--> 0 | 30
--> 0 | 31
--> 0 | 32
--> 0 | 33
--> 0 | 34
--> 0 | 35
--> 0 | 36
--> 0 | 37
--> 0 | 38
--> 0 | 39
--> 0 | 4
--> 0 | 40
--> 0 | 41
--> 0 | 42
--> 0 | 43
--> 0 | 44
--> 0 | 45
--> 0 | 46
--> 0 | 47
--> 0 | 48
--> 0 | 49
--> 0 | 5
--> 0 | 50
--> 0 | 6
--> 0 | 7
--> 0 | 8
--> 0 | 9
--> MERGE 50
MERGE INTO badge USING (SELECT * FROM counted WHERE id = 1) c ON badge.id = c.id WHEN NOT MATCHED BY SOURCE AND badge.id = 2 THEN DELETE
  RETURNING c IS NULL, to_jsonb(c), c.id IS NULL;
--> [?column? bool | to_jsonb jsonb | ?column? bool]
--> t | NULL | t
--> MERGE 1
UPDATE counted SET amount = 1 WHERE id = 1 RETURNING old.amount, tableoid > 0;
--> [amount int4 | ?column? bool]
--> 11 | t
--> UPDATE 1
-- Virtual columns and named NOT NULL constraints.
CREATE TABLE box (id int PRIMARY KEY, side int CONSTRAINT side_is_known NOT NULL, area int GENERATED ALWAYS AS (side * side) VIRTUAL,
  label text, edge int GENERATED ALWAYS AS (side * 4), CONSTRAINT labelled NOT NULL label);
--> CREATE TABLE
INSERT INTO box (id, side, label) VALUES (1, 3, 'a') RETURNING *;
--> [id int4 | side int4 | area int4 | label text | edge int4]
--> 1 | 3 | 9 | a | 12
--> INSERT 0 1
UPDATE box SET side = 4 RETURNING old.area, new.area;
--> [area int4 | area int4]
--> 9 | 16
--> UPDATE 1
INSERT INTO box (id, side) VALUES (2, 3);
--> ERROR 23502: null value in column "label" of relation "box" violates not-null constraint
SELECT attname, attgenerated <> '', attnotnull FROM pg_attribute WHERE attrelid = 'box'::regclass AND attnum > 0;
--> [attname name | ?column? bool | attnotnull bool]
--> area | t | f
--> edge | t | f
--> id | f | t
--> label | f | t
--> side | f | t
ALTER TABLE box DROP CONSTRAINT labelled;
--> ALTER TABLE
INSERT INTO box (id, side) VALUES (2, 3);
--> INSERT 0 1
ALTER TABLE box ADD CONSTRAINT labelled NOT NULL label;
--> ERROR 23502: column "label" of relation "box" contains null values
ALTER TABLE box RENAME CONSTRAINT side_is_known TO sided;
--> ALTER TABLE
ALTER TABLE box DROP CONSTRAINT sided;
--> ALTER TABLE
INSERT INTO box (id) VALUES (3) RETURNING *;
--> [id int4 | side int4 | area int4 | label text | edge int4]
--> 3 | NULL | NULL | NULL | NULL
--> INSERT 0 1
DELETE FROM box;
--> DELETE 3
ALTER TABLE box ADD CONSTRAINT box_label_not_null NOT NULL label;
--> ALTER TABLE
ALTER TABLE box DROP CONSTRAINT box_label_not_null;
--> ALTER TABLE
-- MAINTAIN.
CREATE ROLE keeper;
--> CREATE ROLE
GRANT MAINTAIN ON box TO keeper;
--> GRANT
SET ROLE keeper;
--> SET
BEGIN;
--> BEGIN
LOCK box;
--> LOCK TABLE
SELECT * FROM box;
--> ERROR 42501: permission denied for table box
ROLLBACK;
--> ROLLBACK
