-- Writes in WITH keep PostgreSQL's order wherever the result could depend on it.
CREATE TABLE trail (n serial, line text);
--> CREATE TABLE
CREATE TABLE item (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO item VALUES (1, 10), (2, 20), (3, 30);
--> INSERT 0 3
WITH gone AS (DELETE FROM item WHERE id = 3), a AS (INSERT INTO trail (line) VALUES ('a')), b AS (INSERT INTO trail (line) VALUES ('b'))
  INSERT INTO item VALUES (4, 40);
--> INSERT 0 1
WITH a AS (INSERT INTO trail (line) SELECT v FROM item WHERE id = 1 FOR UPDATE) INSERT INTO item VALUES (5, 50);
--> INSERT 0 1
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (line) VALUES (tg_op || ' of ' || coalesce(new.id, old.id)); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER note AFTER INSERT OR DELETE ON item FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
WITH gone AS (DELETE FROM item WHERE id > 4) INSERT INTO item VALUES (6, 60);
--> INSERT 0 1
SELECT * FROM trail;
--> [n int4 | line text]
--> 1 | b
--> 2 | a
--> 3 | 10
--> 4 | INSERT of 6
--> 5 | DELETE of 5
WITH gone AS (DELETE FROM item WHERE id = 1) INSERT INTO item VALUES (2, 0);
--> ERROR 23505: duplicate key value violates unique constraint "item_pkey"
WITH gone AS (DELETE FROM item WHERE id = 1) INSERT INTO item VALUES (1, 10);
--> ERROR 23505: duplicate key value violates unique constraint "item_pkey"
-- differs: after a duplicate key, the DELETE runs first
--< INSERT 0 1
SELECT * FROM item;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 4 | 40
--> 6 | 60
-- A queue's worker takes one job and finishes another.
WITH taken AS (UPDATE item SET v = -1 WHERE id = (SELECT id FROM item ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED))
  DELETE FROM item WHERE id = 6;
--> DELETE 1
WITH a AS (INSERT INTO trail (line) SELECT v FROM item WHERE id = 1 FOR UPDATE) UPDATE item SET v = 0 WHERE id = 2;
--> UPDATE 1
-- The new rows exceed work_mem.
CREATE TABLE page (id serial PRIMARY KEY, body text);
--> CREATE TABLE
CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.body := repeat('x', 20000); RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER fill BEFORE INSERT ON page FOR EACH ROW EXECUTE FUNCTION fill();
--> CREATE TRIGGER
INSERT INTO page DEFAULT VALUES;
--> INSERT 0 1
SET work_mem = '1MB';
--> SET
WITH gone AS (DELETE FROM page) INSERT INTO page (body) SELECT '' FROM generate_series(1, 60);
--> INSERT 0 60
RESET work_mem;
--> RESET
SELECT min(id), max(id) FROM page;
--> [min int4 | max int4]
--> 2 | 61
