-- The actions of foreign keys and the AFTER triggers alternate row by row, in the order of their names.
-- unpartitioned: a row that moves to another partition fires other triggers
CREATE TABLE parent (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE child (n int PRIMARY KEY, id int REFERENCES parent ON UPDATE CASCADE ON DELETE CASCADE);
--> CREATE TABLE
CREATE TABLE holder (id int REFERENCES parent);
--> CREATE TABLE
CREATE TABLE journal (name text, event text, total bigint);
--> CREATE TABLE
INSERT INTO parent VALUES (1), (2), (3);
--> INSERT 0 3
INSERT INTO child VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO journal SELECT tg_name, tg_op, count(*) FROM child WHERE id > 10;
  IF tg_name = 'late' THEN DELETE FROM holder; END IF;
  RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER "Early" AFTER UPDATE OR DELETE ON parent FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER late AFTER UPDATE OR DELETE ON parent FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE parent SET id = id + 10;
--> UPDATE 3
SELECT * FROM child;
--> [n int4 | id int4]
--> 1 | 11
--> 2 | 12
--> 3 | 13
-- The trigger comes too late to resolve these violations.
INSERT INTO holder VALUES (11);
--> INSERT 0 1
UPDATE parent SET id = 21 WHERE id = 11;
--> ERROR 23503: update or delete on table "parent" violates foreign key constraint "holder_id_fkey" on table "holder"
DELETE FROM parent WHERE id = 11;
--> ERROR 23503: update or delete on table "parent" violates foreign key constraint "holder_id_fkey" on table "holder"
DELETE FROM parent WHERE id > 11;
--> DELETE 2
SELECT * FROM journal;
--> [name text | event text | total int8]
--> Early | DELETE | 2
--> Early | DELETE | 3
--> Early | UPDATE | 0
--> Early | UPDATE | 1
--> Early | UPDATE | 2
--> late | DELETE | 1
--> late | DELETE | 2
--> late | UPDATE | 1
--> late | UPDATE | 2
--> late | UPDATE | 3
