-- An UPDATE that leaves a reference as it is neither checks nor locks the parent.
CREATE TABLE invoice (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE product (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE line (id int PRIMARY KEY, invoice int REFERENCES invoice, product int REFERENCES product, amount int);
--> CREATE TABLE
INSERT INTO invoice VALUES (1), (2);
--> INSERT 0 2
INSERT INTO product VALUES (1), (2);
--> INSERT 0 2
INSERT INTO line VALUES (1, 1, 1, 0), (2, 1, 1, 0), (3, NULL, 2, 0);
--> INSERT 0 3
-- session: holder
BEGIN;
--> BEGIN
SELECT * FROM invoice WHERE id = 1 FOR UPDATE;
--> [id int4]
--> 1
-- session: main
SET lock_timeout = '2s';
--> SET
UPDATE line SET invoice = 1, product = 1, amount = 1 WHERE id = 1 RETURNING *;
--> [id int4 | invoice int4 | product int4 | amount int4]
--> 1 | 1 | 1 | 1
--> UPDATE 1
UPDATE line SET invoice = 1, product = 2, amount = 2 WHERE id = 1 RETURNING *;
--> [id int4 | invoice int4 | product int4 | amount int4]
--> 1 | 1 | 2 | 2
--> UPDATE 1
UPDATE line SET invoice = invoice, amount = amount + 1;
--> UPDATE 3
UPDATE line SET invoice = 1 WHERE id = 3;
--> waits
-- session: holder
COMMIT;
--> COMMIT
-- session: main
\answer
--> UPDATE 1
UPDATE line SET invoice = 3, amount = 9 WHERE id = 1;
--> ERROR 23503: insert or update on table "line" violates foreign key constraint "line_invoice_fkey"
BEGIN;
--> BEGIN
UPDATE line SET invoice = CASE id WHEN 3 THEN 2 ELSE invoice END, amount = amount + 10;
--> UPDATE 3
UPDATE line SET invoice = NULL, amount = amount + 100 WHERE id = 2;
--> UPDATE 1
COMMIT;
--> COMMIT
SELECT * FROM line;
--> [id int4 | invoice int4 | product int4 | amount int4]
--> 1 | 1 | 2 | 13
--> 2 | NULL | 1 | 111
--> 3 | 2 | 2 | 11
-- A trigger may change any column.
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.amount = OLD.amount + 1; RETURN NEW; END $$;
--> CREATE FUNCTION
CREATE TRIGGER touch BEFORE UPDATE ON line FOR EACH ROW EXECUTE FUNCTION touch();
--> CREATE TRIGGER
-- session: holder
BEGIN;
--> BEGIN
SELECT * FROM invoice FOR UPDATE;
--> [id int4]
--> 1
--> 2
-- session: main
UPDATE line SET amount = 0 RETURNING *;
--> [id int4 | invoice int4 | product int4 | amount int4]
--> 1 | 1 | 2 | 14
--> 2 | NULL | 1 | 112
--> 3 | 2 | 2 | 12
--> UPDATE 3
-- session: holder
COMMIT;
--> COMMIT
-- session: main
UPDATE line SET product = 7 WHERE id = 1;
--> ERROR 23503: insert or update on table "line" violates foreign key constraint "line_product_fkey"
-- An orphan stays one until its reference changes.
CREATE TABLE note (id int PRIMARY KEY, invoice int, body text);
--> CREATE TABLE
INSERT INTO note VALUES (1, 8, 'a');
--> INSERT 0 1
ALTER TABLE note ADD FOREIGN KEY (invoice) REFERENCES invoice NOT VALID;
--> ALTER TABLE
UPDATE note SET invoice = 8, body = 'b' WHERE id = 1;
--> UPDATE 1
UPDATE note SET invoice = 9, body = 'c' WHERE id = 1;
--> ERROR 23503: insert or update on table "note" violates foreign key constraint "note_invoice_fkey"
SELECT * FROM note;
--> [id int4 | invoice int4 | body text]
--> 1 | 8 | b
-- A deferred check of an insert survives an update that keeps the reference.
CREATE TABLE memo (id int PRIMARY KEY, invoice int REFERENCES invoice INITIALLY DEFERRED, body text);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO memo VALUES (1, 8, 'a');
--> INSERT 0 1
UPDATE memo SET invoice = 8, body = 'b' WHERE id = 1;
--> UPDATE 1
COMMIT;
--> ERROR 23503: insert or update on table "memo" violates foreign key constraint "memo_invoice_fkey"
-- The name of a key's index counts before that of its constraint.
ALTER TABLE memo ADD CONSTRAINT memo_key UNIQUE (id, body);
--> ALTER TABLE
ALTER TABLE memo ADD CONSTRAINT memo_key UNIQUE (id, body);
--> ERROR 42P07: relation "memo_key" already exists
ALTER TABLE memo ADD CONSTRAINT memo_invoice_fkey UNIQUE (id, body);
--> ERROR 42710: constraint "memo_invoice_fkey" for relation "memo" already exists
