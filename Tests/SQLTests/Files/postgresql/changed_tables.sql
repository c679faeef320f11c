-- A statement joins the RETURNING rows of a write with the former rows of the same table.
CREATE TABLE sale (id int PRIMARY KEY, buyer int NOT NULL, total int);
--> CREATE TABLE
CREATE TABLE buyer (id int PRIMARY KEY, spent int);
--> CREATE TABLE
CREATE TABLE note (id int PRIMARY KEY, total int);
--> CREATE TABLE
CREATE INDEX ON sale (buyer);
--> CREATE INDEX
INSERT INTO sale SELECT g, g % 4, g * 10 FROM generate_series(1, 12) g;
--> INSERT 0 12
INSERT INTO buyer SELECT g, 0 FROM generate_series(0, 3) g;
--> INSERT 0 4
CREATE VIEW sales AS SELECT * FROM sale;
--> CREATE VIEW
WITH w AS (UPDATE sale SET total = 0 WHERE id = 1 RETURNING buyer) SELECT s.* FROM sale s JOIN w USING (buyer);
--> [id int4 | buyer int4 | total int4]
--> 1 | 1 | 10
--> 5 | 1 | 50
--> 9 | 1 | 90
WITH w AS (UPDATE sale SET buyer = 2 WHERE id = 5 RETURNING buyer) SELECT s.* FROM sales s JOIN w USING (buyer);
--> [id int4 | buyer int4 | total int4]
--> 10 | 2 | 100
--> 2 | 2 | 20
--> 6 | 2 | 60
WITH w AS (UPDATE sale SET id = 50 WHERE id = 5 RETURNING buyer) SELECT id FROM sale WHERE buyer IN (SELECT buyer FROM w);
--> [id int4]
--> 10
--> 2
--> 5
--> 6
WITH w AS (DELETE FROM sale WHERE id = 50 RETURNING buyer) SELECT buyer, (SELECT count(*) FROM sale WHERE buyer = w.buyer) FROM w;
--> [buyer int4 | count int8]
--> 2 | 4
WITH w AS (INSERT INTO sale VALUES (13, 1, 130) RETURNING id) SELECT id FROM w UNION ALL SELECT id FROM sale WHERE buyer = 1;
--> [id int4]
--> 1
--> 13
--> 9
-- Earlier statements of the transaction stay visible, and later ones see everything.
BEGIN;
--> BEGIN
UPDATE sale SET total = 1 WHERE id = 3;
--> UPDATE 1
WITH w AS (UPDATE sale SET total = 2 WHERE buyer = 3 RETURNING *) SELECT s.id, s.total, w.total FROM sale s JOIN w USING (id);
--> [id int4 | total int4 | total int4]
--> 11 | 110 | 2
--> 3 | 1 | 2
--> 7 | 70 | 2
SELECT * FROM sale WHERE buyer = 3;
--> [id int4 | buyer int4 | total int4]
--> 11 | 3 | 2
--> 3 | 3 | 2
--> 7 | 3 | 2
COMMIT;
--> COMMIT
-- Writes to other tables.
WITH w AS (UPDATE sale SET total = 5 WHERE id = 4 RETURNING buyer) INSERT INTO note SELECT id, total FROM sale JOIN w USING (buyer) RETURNING *;
--> [id int4 | total int4]
--> 12 | 120
--> 4 | 40
--> 8 | 80
--> INSERT 0 3
WITH w AS (INSERT INTO sale VALUES (14, 2, 1000) RETURNING buyer)
  UPDATE buyer b SET spent = (SELECT sum(total) FROM sale WHERE buyer = b.id) FROM w WHERE b.id = w.buyer RETURNING b.*;
--> [id int4 | spent int4]
--> 2 | 180
--> UPDATE 1
WITH w AS (DELETE FROM sale WHERE id = 8 RETURNING buyer)
  DELETE FROM note WHERE id IN (SELECT id FROM sale JOIN w USING (buyer) WHERE total > 50) RETURNING *;
--> [id int4 | total int4]
--> 12 | 120
--> 8 | 80
--> DELETE 2
WITH w AS (UPDATE sale SET total = 7 WHERE id = 2 RETURNING id) SELECT b.id, s.total FROM w JOIN sale s USING (id) JOIN buyer b ON b.id = s.buyer
  FOR UPDATE OF b;
--> [id int4 | total int4]
--> 2 | 20
WITH w AS (UPDATE sale SET total = 8 WHERE id = 4 RETURNING id) INSERT INTO note SELECT id, 0 FROM w
  ON CONFLICT (id) DO UPDATE SET total = (SELECT total FROM sale WHERE id = excluded.id)
  WHERE EXISTS (SELECT FROM sale WHERE id = note.id AND total = 5) RETURNING *;
--> [id int4 | total int4]
--> 4 | 5
--> INSERT 0 1
WITH w AS (UPDATE sale SET total = 9 WHERE id = 4 RETURNING id) MERGE INTO note n USING (SELECT s.* FROM sale s JOIN w USING (id)) s ON n.id = s.id
  WHEN MATCHED THEN UPDATE SET total = s.total;
--> MERGE 1
SELECT * FROM note;
--> [id int4 | total int4]
--> 4 | 8
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
WITH w AS (UPDATE sale SET total = 11 WHERE id = 6 RETURNING id), locked AS (SELECT count(*) FROM w)
  UPDATE buyer b SET spent = s.total FROM sale s WHERE s.id = 6 AND b.id = s.buyer AND EXISTS (SELECT FROM locked) RETURNING b.*;
--> [id int4 | spent int4]
--> 2 | 60
--> UPDATE 1
COMMIT;
--> COMMIT
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
WITH w AS (UPDATE sale SET total = 12 WHERE id = 6 RETURNING id) SELECT total FROM sale JOIN w USING (id);
--> [total int4]
--> 11
COMMIT;
--> COMMIT
-- A trigger of the first write changes the table too.
CREATE FUNCTION clear() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN DELETE FROM sale WHERE id = 10; RETURN NEW; END$$;
--> CREATE FUNCTION
CREATE TRIGGER clear BEFORE INSERT ON sale FOR EACH ROW EXECUTE FUNCTION clear();
--> CREATE TRIGGER
WITH w AS (INSERT INTO sale VALUES (15, 2, 1) RETURNING buyer)
  UPDATE buyer b SET spent = (SELECT count(*) FROM sale WHERE buyer = b.id) FROM w WHERE b.id = w.buyer RETURNING b.*;
--> [id int4 | spent int4]
--> 2 | 4
--> UPDATE 1
DROP TRIGGER clear ON sale;
--> DROP TRIGGER
-- A second write to the same table.
WITH w AS (UPDATE sale SET buyer = 0 WHERE id = 3 RETURNING id)
  DELETE FROM sale WHERE id IN (SELECT s.id FROM w JOIN sale old USING (id) JOIN sale s ON s.buyer = old.buyer) RETURNING id;
--> [id int4]
--> 11
--> 7
--> DELETE 2
WITH w AS (UPDATE sale SET total = 99 WHERE id = 9 RETURNING buyer)
  UPDATE sale s SET total = (SELECT max(total) FROM sale WHERE buyer = s.buyer) FROM w WHERE s.buyer = w.buyer RETURNING s.*;
--> [id int4 | buyer int4 | total int4]
--> 1 | 1 | 130
--> 13 | 1 | 130
--> UPDATE 2
SELECT * FROM sale;
--> [id int4 | buyer int4 | total int4]
--> 1 | 1 | 130
--> 12 | 0 | 120
--> 13 | 1 | 130
--> 14 | 2 | 1000
--> 15 | 2 | 1
--> 2 | 2 | 7
--> 3 | 0 | 2
--> 4 | 0 | 9
--> 6 | 2 | 12
--> 9 | 1 | 99
-- The former rows are those from before the write has waited.
BEGIN;
--> BEGIN
INSERT INTO note VALUES (70, 1), (71, 1);
--> INSERT 0 2
-- session: b
WITH w AS (INSERT INTO note VALUES (70, 2) ON CONFLICT (id) DO UPDATE SET total = 2 RETURNING id)
  SELECT w.id, n.id FROM w LEFT JOIN note n ON n.id >= w.id;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [id int4 | id int4]
--> 70 | NULL
-- session: main
BEGIN;
--> BEGIN
UPDATE note SET total = 3 WHERE id >= 70;
--> UPDATE 2
-- session: b
WITH w AS (UPDATE note SET total = total + 1 WHERE id = 70 RETURNING *) SELECT w.total, n.total FROM w JOIN note n ON n.id >= w.id;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
-- unwrapped: with small batches, the statement may read all rows as they are after the wait
\answer
--> [total int4 | total int4]
--> 4 | 1
--> 4 | 2
