-- Triggers, writable views and MERGE.
CREATE TABLE item (id int PRIMARY KEY, name text, edits int DEFAULT 0);
--> CREATE TABLE
CREATE TABLE part (id int PRIMARY KEY, item int REFERENCES item ON DELETE CASCADE);
--> CREATE TABLE
CREATE TABLE trail (line text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail VALUES (concat_ws(' ', tg_name, tg_when, tg_op, tg_level, old, new, tg_argv[0])); RETURN coalesce(new, old); END $$;
--> CREATE FUNCTION
CREATE FUNCTION tidy() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN
  IF new.name = 'skip' THEN RETURN NULL; ELSIF new.name = 'bad' THEN RAISE check_violation; END IF;
  new.name := upper(new.name); new.edits := coalesce(old.edits + 1, 0);
  RETURN new;
  END $$;
--> CREATE FUNCTION
CREATE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail SELECT 'total ' || count(*) FROM was JOIN now USING (id); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER a BEFORE INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION tidy();
--> CREATE TRIGGER
CREATE TRIGGER b AFTER UPDATE OF name ON item FOR EACH ROW WHEN (old.name IS DISTINCT FROM new.name) EXECUTE FUNCTION note('x');
--> CREATE TRIGGER
CREATE TRIGGER c AFTER UPDATE ON item REFERENCING OLD TABLE AS was NEW TABLE AS now EXECUTE FUNCTION total();
--> CREATE TRIGGER
CREATE TRIGGER d AFTER DELETE ON part FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER e BEFORE TRUNCATE ON part EXECUTE FUNCTION note();
--> CREATE TRIGGER
INSERT INTO item VALUES (1, 'one'), (2, 'two'), (3, 'skip');
--> INSERT 0 2
COPY item (id, name) FROM STDIN;
4	four
5	skip
\.
--> COPY 1
INSERT INTO item VALUES (6, 'six'), (7, 'bad');
--> ERROR 23514: check_violation
UPDATE item SET name = 'two' WHERE id < 3;
--> UPDATE 2
INSERT INTO item VALUES (4, 'vier'), (8, 'acht') ON CONFLICT (id) DO UPDATE SET name = excluded.name || item.name;
--> INSERT 0 2
INSERT INTO item VALUES (9, 'a'), (9, 'b') ON CONFLICT (id) DO UPDATE SET name = 'c';
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO part VALUES (1, 1), (2, 2);
--> INSERT 0 2
DELETE FROM item WHERE id = 1 RETURNING *;
--> [id int4 | name text | edits int4]
--> 1 | TWO | 1
--> DELETE 1
TRUNCATE part;
--> TRUNCATE TABLE
ALTER TABLE item ALTER edits TYPE int USING edits + 10;
--> ALTER TABLE
UPDATE item SET name = 'still' WHERE id = 2;
--> UPDATE 1
ALTER TABLE item DISABLE TRIGGER a;
--> ALTER TABLE
INSERT INTO item VALUES (3, 'skip');
--> INSERT 0 1
ALTER TABLE item ENABLE TRIGGER a;
--> ALTER TABLE
SELECT * FROM item ORDER BY id;
--> [id int4 | name text | edits int4]
--> 2 | STILL | 12
--> 3 | skip | 0
--> 4 | VIERFOUR | 11
--> 8 | ACHT | 10
SELECT * FROM trail ORDER BY line;
--> [line text]
--> b AFTER UPDATE ROW (1,ONE,0) (1,TWO,1) x
--> b AFTER UPDATE ROW (2,TWO,11) (2,STILL,12) x
--> b AFTER UPDATE ROW (4,FOUR,0) (4,VIERFOUR,1) x
--> d AFTER DELETE ROW (1,1)
--> e BEFORE TRUNCATE STATEMENT
--> total 1
--> total 1
--> total 2
SELECT pg_get_triggerdef(oid, true) FROM pg_trigger WHERE tgname = 'c';
--> [pg_get_triggerdef text]
--> CREATE TRIGGER c AFTER UPDATE ON item REFERENCING OLD TABLE AS was NEW TABLE AS now FOR EACH STATEMENT EXECUTE FUNCTION total()
DROP FUNCTION tidy;
--> ERROR 2BP01: cannot drop function tidy() because other objects depend on it
DELETE FROM trail;
--> DELETE 8
CREATE CONSTRAINT TRIGGER later AFTER INSERT ON part INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
BEGIN;
--> BEGIN
INSERT INTO part VALUES (1, 2);
--> INSERT 0 1
SAVEPOINT s;
--> SAVEPOINT
INSERT INTO part VALUES (2, 2);
--> INSERT 0 1
ROLLBACK TO s;
--> ROLLBACK
SELECT count(*) FROM trail;
--> [count int8]
--> 0
COMMIT;
--> COMMIT
SELECT * FROM trail;
--> [line text]
--> later AFTER INSERT ROW (1,2)
CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN IF pg_trigger_depth() <= tg_argv[0]::int THEN UPDATE part SET item = 3 WHERE id = old.id; END IF; RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER again BEFORE UPDATE ON part FOR EACH ROW EXECUTE FUNCTION again(1);
--> CREATE TRIGGER
UPDATE part SET item = 4;
--> ERROR 27000: tuple to be updated was already modified by an operation triggered by the current command
CREATE OR REPLACE TRIGGER again AFTER UPDATE ON part FOR EACH ROW EXECUTE FUNCTION again(1000000);
--> CREATE TRIGGER
UPDATE part SET item = 4;
--> ERROR 54001: stack depth limit exceeded
SELECT * FROM part;
--> [id int4 | item int4]
--> 1 | 2
CREATE VIEW small AS SELECT name AS label, id FROM item WHERE id < 8 WITH CHECK OPTION;
--> CREATE VIEW
INSERT INTO small VALUES ('five', 5) RETURNING *;
--> [label text | id int4]
--> FIVE | 5
--> INSERT 0 1
INSERT INTO small VALUES ('nine', 9);
--> ERROR 44000: new row violates check option for view "small"
DELETE FROM small WHERE id > 4 RETURNING label;
--> [label text]
--> FIVE
--> DELETE 1
CREATE VIEW counts AS SELECT count(*) AS n FROM item;
--> CREATE VIEW
UPDATE counts SET n = 0;
--> ERROR 55000: cannot update view "counts"
CREATE TRIGGER i INSTEAD OF UPDATE ON counts FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE counts SET n = n + 1 RETURNING n;
--> [n int8]
--> 5
--> UPDATE 1
MERGE INTO item USING (VALUES (2, 'zwei'), (3, NULL), (10, 'zehn')) s (id, name) ON item.id = s.id
  WHEN MATCHED AND s.name IS NULL THEN DELETE WHEN MATCHED THEN UPDATE SET name = s.name WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.name);
--> MERGE 3
MERGE INTO item USING (VALUES (2), (2)) s (id) ON item.id = s.id WHEN MATCHED THEN UPDATE SET name = '';
--> ERROR 21000: MERGE command cannot affect row a second time
SELECT * FROM item ORDER BY id;
--> [id int4 | name text | edits int4]
--> 2 | ZWEI | 13
--> 4 | VIERFOUR | 11
--> 8 | ACHT | 10
--> 10 | ZEHN | 0
SELECT count(*) FROM item TABLESAMPLE bernoulli (100) LEFT JOIN part p TABLESAMPLE system (0) ON true WHERE p.id IS NULL;
--> [count int8]
--> 4
CREATE VIEW lines AS SELECT * FROM trail;
--> CREATE VIEW
ALTER TABLE trail RENAME line TO words;
--> ALTER TABLE
INSERT INTO lines VALUES ('new') RETURNING line;
--> [line text]
--> new
--> INSERT 0 1
DO $$ DECLARE r item; BEGIN r.id := 77; INSERT INTO item VALUES (r.*); END $$;
--> DO
CREATE OR REPLACE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN IF tg_level = 'ROW' THEN PERFORM new.late; END IF; ALTER TABLE trail ADD late int; RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER widen BEFORE INSERT ON trail EXECUTE FUNCTION total();
--> CREATE TRIGGER
CREATE TRIGGER look BEFORE INSERT ON trail FOR EACH ROW EXECUTE FUNCTION total();
--> CREATE TRIGGER
DO $$ BEGIN INSERT INTO trail VALUES ('x'); ASSERT false; EXCEPTION WHEN others THEN END $$;
--> DO
DROP TABLE part, item, trail CASCADE;
--> DROP TABLE
DROP FUNCTION note, tidy, total, again;
--> DROP FUNCTION
