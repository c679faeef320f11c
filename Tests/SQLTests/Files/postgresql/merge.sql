-- MERGE: its branches, sources, triggers, keys and privileges.
CREATE TABLE stock (id int PRIMARY KEY, amount int NOT NULL DEFAULT 0 CHECK (amount >= 0), note text DEFAULT 'new');
--> CREATE TABLE
CREATE TABLE delivery (id int, change int);
--> CREATE TABLE
INSERT INTO stock VALUES (1, 10, 'a'), (2, 20, 'b'), (3, 30, 'c');
--> INSERT 0 3
INSERT INTO delivery VALUES (1, 5), (2, -20), (4, 7), (5, -1);
--> INSERT 0 4
MERGE INTO stock s USING delivery d ON s.id = d.id
  WHEN MATCHED AND s.amount + d.change = 0 THEN DELETE
  WHEN MATCHED THEN UPDATE SET amount = s.amount + d.change
  WHEN NOT MATCHED AND d.change > 0 THEN INSERT (id, amount) VALUES (d.id, d.change)
  WHEN NOT MATCHED THEN DO NOTHING;
--> MERGE 3
SELECT * FROM stock ORDER BY id;
--> [id int4 | amount int4 | note text]
--> 1 | 15 | a
--> 3 | 30 | c
--> 4 | 7 | new
MERGE INTO stock USING (VALUES (3, 'x'), (6, 'y')) v (id, note) ON stock.id = v.id
  WHEN MATCHED THEN UPDATE SET (amount, note) = (DEFAULT, v.note)
  WHEN NOT MATCHED THEN INSERT VALUES (v.id, DEFAULT, upper(v.note));
--> MERGE 2
WITH sums AS (SELECT id, sum(change) AS change FROM delivery GROUP BY id)
  MERGE INTO stock USING sums ON stock.id = sums.id
  WHEN MATCHED THEN UPDATE SET amount = amount + (SELECT count(*) FROM delivery WHERE change > 0);
--> MERGE 2
SELECT * FROM stock ORDER BY id;
--> [id int4 | amount int4 | note text]
--> 1 | 17 | a
--> 3 | 0 | x
--> 4 | 9 | new
--> 6 | 0 | Y
-- A statement that fails changes nothing.
MERGE INTO stock USING (VALUES (1), (1)) v (id) ON stock.id = v.id WHEN MATCHED THEN UPDATE SET amount = 0;
--> ERROR 21000: MERGE command cannot affect row a second time
MERGE INTO stock USING (VALUES (8), (8)) v (id) ON stock.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id);
--> ERROR 23505: duplicate key value violates unique constraint "stock_pkey"
MERGE INTO stock USING (VALUES (1), (9)) v (id) ON stock.id = v.id
  WHEN MATCHED THEN UPDATE SET amount = -1 WHEN NOT MATCHED THEN INSERT VALUES (v.id);
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
MERGE INTO stock USING (VALUES (9)) v (id) ON stock.id = v.id WHEN NOT MATCHED THEN INSERT DEFAULT VALUES;
--> ERROR 23502: null value in column "id" of relation "stock" violates not-null constraint
MERGE INTO stock USING delivery d ON stock.id = d.id WHEN MATCHED THEN DELETE WHEN MATCHED THEN DO NOTHING;
--> ERROR 42601: unreachable WHEN clause specified after unconditional WHEN clause
MERGE INTO stock USING delivery d ON stock.id = d.id WHEN NOT MATCHED THEN INSERT VALUES (stock.id);
--> ERROR 42P01: invalid reference to FROM-clause entry for table "stock"
MERGE INTO stock USING delivery d ON stock.id = d.id WHEN MATCHED THEN UPDATE SET missing = 1;
--> ERROR 42703: column "missing" of relation "stock" does not exist
BEGIN;
--> BEGIN
MERGE INTO stock USING stock other ON stock.id = other.id + 1 WHEN MATCHED THEN DELETE;
--> MERGE 1
SELECT id FROM stock ORDER BY id;
--> [id int4]
--> 1
--> 3
--> 6
ROLLBACK;
--> ROLLBACK
SELECT * FROM stock ORDER BY id;
--> [id int4 | amount int4 | note text]
--> 1 | 17 | a
--> 3 | 0 | x
--> 4 | 9 | new
--> 6 | 0 | Y
PREPARE add (int, int) AS MERGE INTO stock USING (SELECT $1 AS id) v ON stock.id = v.id
  WHEN MATCHED THEN UPDATE SET amount = amount + $2 WHEN NOT MATCHED THEN INSERT VALUES (v.id, $2);
--> PREPARE
EXECUTE add(7, 2);
--> MERGE 1
EXECUTE add(7, 3);
--> MERGE 1
SELECT * FROM stock WHERE id = 7;
--> [id int4 | amount int4 | note text]
--> 7 | 5 | new
CREATE TABLE trail (line text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail VALUES (concat_ws(' ', tg_op, tg_level, old.id, new.id)); RETURN coalesce(new, old); END $$;
--> CREATE FUNCTION
CREATE TRIGGER each_row BEFORE INSERT OR UPDATE OR DELETE ON stock FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER each_statement AFTER INSERT OR UPDATE OR DELETE ON stock EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TABLE shelf (id int PRIMARY KEY, stock int REFERENCES stock ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO shelf VALUES (1, 1), (2, 3);
--> INSERT 0 2
MERGE INTO stock USING (VALUES (1), (3), (10)) v (id) ON stock.id = v.id
  WHEN MATCHED AND v.id = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET note = 'seen' WHEN NOT MATCHED THEN INSERT VALUES (v.id);
--> MERGE 3
SELECT * FROM trail;
--> [line text]
--> DELETE ROW 1
--> DELETE STATEMENT
--> INSERT ROW 10
--> INSERT STATEMENT
--> UPDATE ROW 3 3
--> UPDATE STATEMENT
SELECT * FROM shelf;
--> [id int4 | stock int4]
--> 2 | 3
MERGE INTO shelf USING (VALUES (3, 99)) v (id, stock) ON shelf.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.stock);
--> ERROR 23503: insert or update on table "shelf" violates foreign key constraint "shelf_stock_fkey"
CREATE ROLE clerk LOGIN PASSWORD 'abc';
--> CREATE ROLE
GRANT SELECT, UPDATE ON shelf TO clerk;
--> GRANT
-- session: clerk as clerk
MERGE INTO shelf USING (VALUES (2)) v (id) ON shelf.id = v.id WHEN MATCHED THEN UPDATE SET stock = NULL;
--> MERGE 1
MERGE INTO shelf USING (VALUES (2)) v (id) ON shelf.id = v.id WHEN MATCHED THEN DELETE;
--> ERROR 42501: permission denied for table shelf
MERGE INTO shelf USING delivery d ON shelf.id = d.id WHEN MATCHED THEN UPDATE SET stock = NULL;
--> ERROR 42501: permission denied for table delivery
