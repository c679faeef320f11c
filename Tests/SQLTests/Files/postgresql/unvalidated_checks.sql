-- Every UPDATE of a row tests a NOT VALID check, whichever columns it assigns.
CREATE TABLE stock (id int PRIMARY KEY, amount int, note text);
--> CREATE TABLE
INSERT INTO stock VALUES (1, -1, 'bad'), (2, 1, 'good');
--> INSERT 0 2
ALTER TABLE stock ADD CHECK (amount > 0) NOT VALID;
--> ALTER TABLE
UPDATE stock SET note = 'seen' WHERE id = 1;
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
UPDATE stock SET note = 'seen' WHERE id = 2;
--> UPDATE 1
UPDATE stock SET note = given.note FROM (VALUES (1, 'joined')) given (id, note) WHERE stock.id = given.id;
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
INSERT INTO stock VALUES (1, 1, 'again') ON CONFLICT (id) DO UPDATE SET note = excluded.note;
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
MERGE INTO stock USING (VALUES (1)) given (id) ON stock.id = given.id WHEN MATCHED THEN UPDATE SET note = 'merged';
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
-- A reference to the row and a new column are no updates.
CREATE TABLE sale (id int PRIMARY KEY, stock int REFERENCES stock);
--> CREATE TABLE
INSERT INTO sale VALUES (1, 1);
--> INSERT 0 1
ALTER TABLE stock ADD chance float8 DEFAULT random();
--> ALTER TABLE
UPDATE stock SET amount = 3 WHERE id = 1;
--> UPDATE 1
-- A check without columns freezes the rows.
ALTER TABLE stock ADD CONSTRAINT frozen CHECK (false) NOT VALID;
--> ALTER TABLE
UPDATE stock SET note = 'thawed';
--> ERROR 23514: new row for relation "stock" violates check constraint "frozen"
SELECT id, amount, note FROM stock;
--> [id int4 | amount int4 | note text]
--> 1 | 3 | bad
--> 2 | 1 | seen
-- A column's name in a string is not the column.
ALTER TABLE sale ADD CONSTRAINT quoted CHECK (length('"stock"') = 0) NOT VALID;
--> ALTER TABLE
UPDATE sale SET stock = 2;
--> ERROR 23514: new row for relation "sale" violates check constraint "quoted"
