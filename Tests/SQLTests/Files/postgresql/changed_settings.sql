-- WHERE sees a setting that a trigger has changed for an earlier row.
CREATE TABLE item (id int PRIMARY KEY, v int);
CREATE TABLE origin (id int PRIMARY KEY, v int);
INSERT INTO item SELECT g, 1 FROM generate_series(1, 6) g;
INSERT INTO origin SELECT g, 1 FROM generate_series(11, 16) g;
INSERT INTO item VALUES (7, 9);
CREATE FUNCTION spend() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  PERFORM set_config('app.budget', (current_setting('app.budget')::int - 1)::text, false);
  RETURN coalesce(new, old); END $$;
CREATE TRIGGER spend BEFORE INSERT OR UPDATE OR DELETE ON item FOR EACH ROW EXECUTE FUNCTION spend();
SET app.budget = 2;
UPDATE item SET v = 40 / (9 - v) WHERE v <= current_setting('app.budget')::int;
SELECT v, count(*) FROM item GROUP BY v;
SET app.budget = 2;
DELETE FROM item WHERE v <= current_setting('app.budget')::int;
SELECT v, count(*) FROM item GROUP BY v;
SET app.budget = 2;
INSERT INTO item SELECT * FROM origin WHERE v <= current_setting('app.budget')::int;
SELECT v, count(*) FROM item GROUP BY v;
SET app.budget = 2;
UPDATE item SET v = 0 WHERE 1 <= current_setting('app.budget')::int;
SELECT v, count(*) FROM item GROUP BY v;
