-- The order of a statement's effects, as triggers and functions see it.
CREATE TABLE trail (n serial, line text);
CREATE TABLE item (id int PRIMARY KEY, v int);
INSERT INTO item VALUES (1, 10), (2, 20), (3, 30);
CREATE FUNCTION total() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT sum(v) FROM item); END $$;
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (line) VALUES (tg_op || ' ' || coalesce(new.id, old.id)); RETURN NULL; END $$;
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON item FOR EACH ROW EXECUTE FUNCTION note();
-- Writes in WITH that the main query does not read run after it, from the last to the first.
WITH a AS (INSERT INTO item VALUES (5, 5)), b AS (INSERT INTO item VALUES (6, 6) RETURNING id),
  c AS (INSERT INTO item SELECT id + 1, 7 FROM b), d AS (INSERT INTO item SELECT 8, count(*) FROM item) INSERT INTO item VALUES (9, 9);
WITH gone AS (DELETE FROM item WHERE id = 9) SELECT total();
WITH other AS (UPDATE item SET v = 1 WHERE id = 1) UPDATE item SET v = 2 WHERE id = 1;
WITH gone AS (DELETE FROM item WHERE id = 7) INSERT INTO item VALUES (7, 0) ON CONFLICT DO NOTHING;
WITH gone AS (DELETE FROM item WHERE id = 6) INSERT INTO item VALUES (6, 0);
SELECT line FROM trail ORDER BY n;
SELECT * FROM item;
DELETE FROM trail;
-- MERGE follows its source. PostgreSQL does so unless it hashes the source.
SET enable_hashjoin = off;
SET enable_mergejoin = off;
MERGE INTO item USING (VALUES (4), (3), (8), (0), (1)) s (k) ON id = k
  WHEN MATCHED AND k = 8 THEN DELETE WHEN MATCHED THEN UPDATE SET v = 1 WHEN NOT MATCHED THEN INSERT VALUES (k, 1);
MERGE INTO item USING (SELECT k FROM generate_series(-1, 2) k ORDER BY k DESC) s ON id = k
  WHEN MATCHED THEN UPDATE SET v = total() WHEN NOT MATCHED THEN INSERT VALUES (k, total());
MERGE INTO item USING (VALUES (1), (2), (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET v = v WHEN NOT MATCHED THEN DO NOTHING;
SELECT line FROM trail ORDER BY n;
SELECT * FROM item;
DELETE FROM trail;
-- Keys shift in MERGE and by triggers. The rows are inserted in an order that suits PostgreSQL.
CREATE TABLE place (id int PRIMARY KEY, v int);
INSERT INTO place VALUES (4, 4), (3, 3), (2, 2), (1, 1);
MERGE INTO place USING (VALUES (4), (3), (2), (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET id = id + 1;
MERGE INTO place USING (VALUES (3), (2)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET id = id + 1;
CREATE PUBLICATION new_places FOR TABLE place WITH (publish = 'insert');
UPDATE place SET id = id + 1;
DROP PUBLICATION new_places;
CREATE FUNCTION shift() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.id := old.id + 1; RETURN new; END $$;
CREATE TRIGGER shift BEFORE UPDATE ON place FOR EACH ROW EXECUTE FUNCTION shift();
UPDATE place SET v = -v;
SELECT * FROM place;
-- Each row sees the settings that routines have changed for earlier rows.
CREATE TABLE tally (id int PRIMARY KEY, v int DEFAULT current_setting('app.n')::int);
SET app.n = '0';
CREATE FUNCTION bump() RETURNS int LANGUAGE plpgsql AS $$
  BEGIN PERFORM set_config('app.n', (current_setting('app.n')::int + 1)::text, false); RETURN 0; END $$;
INSERT INTO tally VALUES (1 + bump(), current_setting('app.n')::int), (2 + bump(), current_setting('app.n')::int) RETURNING v;
UPDATE tally SET v = bump() RETURNING current_setting('app.n');
CREATE FUNCTION bumped() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM bump(); RETURN new; END $$;
CREATE TRIGGER bumped BEFORE INSERT OR UPDATE ON tally FOR EACH ROW EXECUTE FUNCTION bumped();
UPDATE tally SET v = current_setting('app.n')::int;
INSERT INTO tally SELECT id + 2, current_setting('app.n')::int FROM tally;
INSERT INTO tally VALUES (5), (6);
COPY tally (id) FROM STDIN;
7
8
\.
SELECT v FROM tally;
-- The AFTER triggers of a deleted row take turns with its cascade, by name.
CREATE TABLE box (id int PRIMARY KEY);
CREATE TABLE toy (id int PRIMARY KEY, box int REFERENCES box ON DELETE CASCADE);
INSERT INTO box SELECT generate_series(1, 5);
INSERT INTO toy SELECT n, n / 2 FROM generate_series(2, 11) n;
CREATE FUNCTION count_toys() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (line) SELECT tg_name || ' ' || count(*) FROM toy; RETURN NULL; END $$;
CREATE TRIGGER "Early" AFTER DELETE ON box FOR EACH ROW EXECUTE FUNCTION count_toys();
CREATE TRIGGER late AFTER DELETE ON box FOR EACH ROW EXECUTE FUNCTION count_toys();
DELETE FROM box WHERE id <= 2;
SELECT line FROM trail ORDER BY n;
DROP FUNCTION count_toys CASCADE;
-- A STABLE trigger sees the start of the cascade if it fires before a row, and the start of the statement if it fires after.
SET app.seen = '';
CREATE FUNCTION look() RETURNS trigger STABLE LANGUAGE plpgsql AS $$
  DECLARE seen text := concat(tg_when, ' ', (SELECT count(*) FROM box), '/', (SELECT count(*) FROM toy), ',');
  BEGIN PERFORM set_config('app.seen', current_setting('app.seen') || seen, false); RETURN old; END $$;
CREATE TRIGGER look_before BEFORE DELETE ON toy FOR EACH ROW EXECUTE FUNCTION look();
CREATE TRIGGER look_after AFTER DELETE ON toy FOR EACH ROW EXECUTE FUNCTION look();
DELETE FROM box WHERE id <= 4;
DELETE FROM box WHERE id = 5;
SELECT current_setting('app.seen');
