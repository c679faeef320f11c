-- The actions of foreign keys and the AFTER triggers alternate row by row, in the order of their names.
-- unpartitioned: a row that moves to another partition fires other triggers
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (n int PRIMARY KEY, id int REFERENCES parent ON UPDATE CASCADE ON DELETE CASCADE);
CREATE TABLE holder (id int REFERENCES parent);
CREATE TABLE journal (name text, event text, total bigint);
INSERT INTO parent VALUES (1), (2), (3);
INSERT INTO child VALUES (1, 1), (2, 2), (3, 3);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO journal SELECT tg_name, tg_op, count(*) FROM child WHERE id > 10;
  IF tg_name = 'late' THEN DELETE FROM holder; END IF;
  RETURN NULL; END $$;
CREATE TRIGGER "Early" AFTER UPDATE OR DELETE ON parent FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER late AFTER UPDATE OR DELETE ON parent FOR EACH ROW EXECUTE FUNCTION note();
UPDATE parent SET id = id + 10;
SELECT * FROM child;
-- The trigger comes too late to resolve these violations.
INSERT INTO holder VALUES (11);
UPDATE parent SET id = 21 WHERE id = 11;
DELETE FROM parent WHERE id = 11;
DELETE FROM parent WHERE id > 11;
SELECT * FROM journal;
