-- MERGE: its branches, sources, triggers, keys and privileges.
CREATE TABLE stock (id int PRIMARY KEY, amount int NOT NULL DEFAULT 0 CHECK (amount >= 0), note text DEFAULT 'new');
CREATE TABLE delivery (id int, change int);
INSERT INTO stock VALUES (1, 10, 'a'), (2, 20, 'b'), (3, 30, 'c');
INSERT INTO delivery VALUES (1, 5), (2, -20), (4, 7), (5, -1);
MERGE INTO stock s USING delivery d ON s.id = d.id
  WHEN MATCHED AND s.amount + d.change = 0 THEN DELETE
  WHEN MATCHED THEN UPDATE SET amount = s.amount + d.change
  WHEN NOT MATCHED AND d.change > 0 THEN INSERT (id, amount) VALUES (d.id, d.change)
  WHEN NOT MATCHED THEN DO NOTHING;
SELECT * FROM stock ORDER BY id;
MERGE INTO stock USING (VALUES (3, 'x'), (6, 'y')) v (id, note) ON stock.id = v.id
  WHEN MATCHED THEN UPDATE SET (amount, note) = (DEFAULT, v.note)
  WHEN NOT MATCHED THEN INSERT VALUES (v.id, DEFAULT, upper(v.note));
WITH sums AS (SELECT id, sum(change) AS change FROM delivery GROUP BY id)
  MERGE INTO stock USING sums ON stock.id = sums.id
  WHEN MATCHED THEN UPDATE SET amount = amount + (SELECT count(*) FROM delivery WHERE change > 0);
SELECT * FROM stock ORDER BY id;
-- A statement that fails changes nothing.
MERGE INTO stock USING (VALUES (1), (1)) v (id) ON stock.id = v.id WHEN MATCHED THEN UPDATE SET amount = 0;
MERGE INTO stock USING (VALUES (8), (8)) v (id) ON stock.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id);
MERGE INTO stock USING (VALUES (1), (9)) v (id) ON stock.id = v.id
  WHEN MATCHED THEN UPDATE SET amount = -1 WHEN NOT MATCHED THEN INSERT VALUES (v.id);
MERGE INTO stock USING (VALUES (9)) v (id) ON stock.id = v.id WHEN NOT MATCHED THEN INSERT DEFAULT VALUES;
MERGE INTO stock USING delivery d ON stock.id = d.id WHEN MATCHED THEN DELETE WHEN MATCHED THEN DO NOTHING;
MERGE INTO stock USING delivery d ON stock.id = d.id WHEN NOT MATCHED THEN INSERT VALUES (stock.id);
MERGE INTO stock USING delivery d ON stock.id = d.id WHEN MATCHED THEN UPDATE SET missing = 1;
BEGIN;
MERGE INTO stock USING stock other ON stock.id = other.id + 1 WHEN MATCHED THEN DELETE;
SELECT id FROM stock ORDER BY id;
ROLLBACK;
SELECT * FROM stock ORDER BY id;
PREPARE add (int, int) AS MERGE INTO stock USING (SELECT $1 AS id) v ON stock.id = v.id
  WHEN MATCHED THEN UPDATE SET amount = amount + $2 WHEN NOT MATCHED THEN INSERT VALUES (v.id, $2);
EXECUTE add(7, 2);
EXECUTE add(7, 3);
SELECT * FROM stock WHERE id = 7;
CREATE TABLE trail (line text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail VALUES (concat_ws(' ', tg_op, tg_level, old.id, new.id)); RETURN coalesce(new, old); END $$;
CREATE TRIGGER each_row BEFORE INSERT OR UPDATE OR DELETE ON stock FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER each_statement AFTER INSERT OR UPDATE OR DELETE ON stock EXECUTE FUNCTION note();
CREATE TABLE shelf (id int PRIMARY KEY, stock int REFERENCES stock ON DELETE CASCADE);
INSERT INTO shelf VALUES (1, 1), (2, 3);
MERGE INTO stock USING (VALUES (1), (3), (10)) v (id) ON stock.id = v.id
  WHEN MATCHED AND v.id = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET note = 'seen' WHEN NOT MATCHED THEN INSERT VALUES (v.id);
SELECT * FROM trail;
SELECT * FROM shelf;
MERGE INTO shelf USING (VALUES (3, 99)) v (id, stock) ON shelf.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.stock);
CREATE ROLE clerk LOGIN PASSWORD 'abc';
GRANT SELECT, UPDATE ON shelf TO clerk;
-- session: clerk as clerk
MERGE INTO shelf USING (VALUES (2)) v (id) ON shelf.id = v.id WHEN MATCHED THEN UPDATE SET stock = NULL;
MERGE INTO shelf USING (VALUES (2)) v (id) ON shelf.id = v.id WHEN MATCHED THEN DELETE;
MERGE INTO shelf USING delivery d ON shelf.id = d.id WHEN MATCHED THEN UPDATE SET stock = NULL;
