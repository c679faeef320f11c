-- Triggers, writable views and MERGE.
CREATE TABLE item (id int PRIMARY KEY, name text, edits int DEFAULT 0);
CREATE TABLE part (id int PRIMARY KEY, item int REFERENCES item ON DELETE CASCADE);
CREATE TABLE trail (line text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO trail VALUES (concat_ws(' ', tg_name, tg_when, tg_op, tg_level, old, new, tg_argv[0])); RETURN coalesce(new, old); END $$;
CREATE FUNCTION tidy() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF new.name = 'skip' THEN RETURN NULL; ELSIF new.name = 'bad' THEN RAISE check_violation; END IF;
  new.name := upper(new.name); new.edits := coalesce(old.edits + 1, 0);
  RETURN new;
END $$;
CREATE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO trail SELECT 'total ' || count(*) FROM was JOIN now USING (id); RETURN NULL; END $$;
CREATE TRIGGER a BEFORE INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION tidy();
CREATE TRIGGER b AFTER UPDATE OF name ON item FOR EACH ROW WHEN (old.name IS DISTINCT FROM new.name) EXECUTE FUNCTION note('x');
CREATE TRIGGER c AFTER UPDATE ON item REFERENCING OLD TABLE AS was NEW TABLE AS now EXECUTE FUNCTION total();
CREATE TRIGGER d AFTER DELETE ON part FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER e BEFORE TRUNCATE ON part EXECUTE FUNCTION note();
INSERT INTO item VALUES (1, 'one'), (2, 'two'), (3, 'skip');
COPY item (id, name) FROM STDIN;
4	four
5	skip
\.
INSERT INTO item VALUES (6, 'six'), (7, 'bad');
UPDATE item SET name = 'two' WHERE id < 3;
INSERT INTO item VALUES (4, 'vier'), (8, 'acht') ON CONFLICT (id) DO UPDATE SET name = excluded.name || item.name;
INSERT INTO item VALUES (9, 'a'), (9, 'b') ON CONFLICT (id) DO UPDATE SET name = 'c';
INSERT INTO part VALUES (1, 1), (2, 2);
DELETE FROM item WHERE id = 1 RETURNING *;
TRUNCATE part;
ALTER TABLE item ALTER edits TYPE int USING edits + 10;
UPDATE item SET name = 'still' WHERE id = 2;
ALTER TABLE item DISABLE TRIGGER a;
INSERT INTO item VALUES (3, 'skip');
ALTER TABLE item ENABLE TRIGGER a;
SELECT * FROM item ORDER BY id;
SELECT * FROM trail ORDER BY line;
SELECT pg_get_triggerdef(oid, true) FROM pg_trigger WHERE tgname = 'c';
DROP FUNCTION tidy;
DELETE FROM trail;
CREATE CONSTRAINT TRIGGER later AFTER INSERT ON part INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
BEGIN;
INSERT INTO part VALUES (1, 2);
SAVEPOINT s;
INSERT INTO part VALUES (2, 2);
ROLLBACK TO s;
SELECT count(*) FROM trail;
COMMIT;
SELECT * FROM trail;
CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF pg_trigger_depth() <= tg_argv[0]::int THEN UPDATE part SET item = 3 WHERE id = old.id; END IF; RETURN new; END $$;
CREATE TRIGGER again BEFORE UPDATE ON part FOR EACH ROW EXECUTE FUNCTION again(1);
UPDATE part SET item = 4;
CREATE OR REPLACE TRIGGER again AFTER UPDATE ON part FOR EACH ROW EXECUTE FUNCTION again(1000000);
UPDATE part SET item = 4;
SELECT * FROM part;
CREATE VIEW small AS SELECT name AS label, id FROM item WHERE id < 8 WITH CHECK OPTION;
INSERT INTO small VALUES ('five', 5) RETURNING *;
INSERT INTO small VALUES ('nine', 9);
DELETE FROM small WHERE id > 4 RETURNING label;
CREATE VIEW counts AS SELECT count(*) AS n FROM item;
UPDATE counts SET n = 0;
CREATE TRIGGER i INSTEAD OF UPDATE ON counts FOR EACH ROW EXECUTE FUNCTION note();
UPDATE counts SET n = n + 1 RETURNING n;
MERGE INTO item USING (VALUES (2, 'zwei'), (3, NULL), (10, 'zehn')) s (id, name) ON item.id = s.id
  WHEN MATCHED AND s.name IS NULL THEN DELETE WHEN MATCHED THEN UPDATE SET name = s.name WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.name);
MERGE INTO item USING (VALUES (2), (2)) s (id) ON item.id = s.id WHEN MATCHED THEN UPDATE SET name = '';
SELECT * FROM item ORDER BY id;
SELECT count(*) FROM item TABLESAMPLE bernoulli (100) LEFT JOIN part p TABLESAMPLE system (0) ON true WHERE p.id IS NULL;
CREATE VIEW lines AS SELECT * FROM trail;
ALTER TABLE trail RENAME line TO words;
INSERT INTO lines VALUES ('new') RETURNING line;
DO $$ DECLARE r item; BEGIN r.id := 77; INSERT INTO item VALUES (r.*); END $$;
CREATE OR REPLACE FUNCTION total() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF tg_level = 'ROW' THEN PERFORM new.late; END IF; ALTER TABLE trail ADD late int; RETURN new; END $$;
CREATE TRIGGER widen BEFORE INSERT ON trail EXECUTE FUNCTION total();
CREATE TRIGGER look BEFORE INSERT ON trail FOR EACH ROW EXECUTE FUNCTION total();
DO $$ BEGIN INSERT INTO trail VALUES ('x'); ASSERT false; EXCEPTION WHEN others THEN END $$;
DROP TABLE part, item, trail CASCADE;
DROP FUNCTION note, tidy, total, again;
