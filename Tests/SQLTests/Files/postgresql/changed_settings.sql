-- WHERE sees a setting that a trigger has changed for an earlier row.
CREATE TABLE item (id int PRIMARY KEY, v int);
--> CREATE TABLE
CREATE TABLE origin (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO item SELECT g, 1 FROM generate_series(1, 6) g;
--> INSERT 0 6
INSERT INTO origin SELECT g, 1 FROM generate_series(11, 16) g;
--> INSERT 0 6
INSERT INTO item VALUES (7, 9);
--> INSERT 0 1
CREATE FUNCTION spend() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  PERFORM set_config('app.budget', (current_setting('app.budget')::int - 1)::text, false);
  RETURN coalesce(new, old); END $$;
--> CREATE FUNCTION
CREATE TRIGGER spend BEFORE INSERT OR UPDATE OR DELETE ON item FOR EACH ROW EXECUTE FUNCTION spend();
--> CREATE TRIGGER
SET app.budget = 2;
--> SET
UPDATE item SET v = 40 / (9 - v) WHERE v <= current_setting('app.budget')::int;
--> UPDATE 2
SELECT v, count(*) FROM item GROUP BY v;
--> [v int4 | count int8]
--> 1 | 4
--> 5 | 2
--> 9 | 1
SET app.budget = 2;
--> SET
DELETE FROM item WHERE v <= current_setting('app.budget')::int;
--> DELETE 2
SELECT v, count(*) FROM item GROUP BY v;
--> [v int4 | count int8]
--> 1 | 2
--> 5 | 2
--> 9 | 1
SET app.budget = 2;
--> SET
INSERT INTO item SELECT * FROM origin WHERE v <= current_setting('app.budget')::int;
--> INSERT 0 2
SELECT v, count(*) FROM item GROUP BY v;
--> [v int4 | count int8]
--> 1 | 4
--> 5 | 2
--> 9 | 1
SET app.budget = 2;
--> SET
UPDATE item SET v = 0 WHERE 1 <= current_setting('app.budget')::int;
--> UPDATE 7
SELECT v, count(*) FROM item GROUP BY v;
--> [v int4 | count int8]
--> 0 | 7
