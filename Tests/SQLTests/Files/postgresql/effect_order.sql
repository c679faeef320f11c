-- The order of a statement's effects, as triggers and functions see it.
CREATE TABLE trail (n serial, line text);
--> CREATE TABLE
CREATE TABLE item (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO item VALUES (1, 10), (2, 20), (3, 30);
--> INSERT 0 3
CREATE FUNCTION total() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT sum(v) FROM item); END $$;
--> CREATE FUNCTION
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (line) VALUES (tg_op || ' of ' || coalesce(new.id, old.id)); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON item FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
-- Writes in WITH that the main query does not read run after it, from the last to the first.
WITH a AS (INSERT INTO item VALUES (5, 5)), b AS (INSERT INTO item VALUES (6, 6) RETURNING id),
  c AS (INSERT INTO item SELECT id + 1, 7 FROM b), d AS (INSERT INTO item SELECT 8, count(*) FROM item) INSERT INTO item VALUES (9, 9);
--> INSERT 0 1
WITH gone AS (DELETE FROM item WHERE id = 9) SELECT total();
--> [total int4]
--> 90
WITH other AS (UPDATE item SET v = 1 WHERE id = 1) UPDATE item SET v = 2 WHERE id = 1;
--> UPDATE 1
WITH gone AS (DELETE FROM item WHERE id = 7) INSERT INTO item VALUES (7, 0) ON CONFLICT DO NOTHING;
--> INSERT 0 0
SELECT line FROM trail ORDER BY n;
--> [line text]
--> INSERT of 9
--> INSERT of 8
--> INSERT of 6
--> INSERT of 7
--> INSERT of 5
--> DELETE of 9
--> UPDATE of 1
--> DELETE of 7
SELECT * FROM item;
--> [id int4 | v int4]
--> 1 | 2
--> 2 | 20
--> 3 | 30
--> 5 | 5
--> 6 | 6
--> 8 | 3
DELETE FROM trail;
--> DELETE 8
-- MERGE follows its source. PostgreSQL does so unless it hashes the source.
SET enable_hashjoin = off;
--> SET
SET enable_mergejoin = off;
--> SET
MERGE INTO item USING (VALUES (4), (3), (8), (0), (1)) s (k) ON id = k
  WHEN MATCHED AND k = 8 THEN DELETE WHEN MATCHED THEN UPDATE SET v = 1 WHEN NOT MATCHED THEN INSERT VALUES (k, 1);
--> MERGE 5
MERGE INTO item USING (SELECT k FROM generate_series(-1, 2) k ORDER BY k DESC) s ON id = k
  WHEN MATCHED THEN UPDATE SET v = total() WHEN NOT MATCHED THEN INSERT VALUES (k, total());
--> MERGE 4
MERGE INTO item USING (VALUES (1), (2), (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET v = v WHEN NOT MATCHED THEN DO NOTHING;
--> ERROR 21000: MERGE command cannot affect row a second time
SELECT line FROM trail ORDER BY n;
--> [line text]
--> INSERT of 4
--> UPDATE of 3
--> DELETE of 8
--> INSERT of 0
--> UPDATE of 1
--> UPDATE of 2
--> UPDATE of 1
--> UPDATE of 0
--> INSERT of -1
SELECT * FROM item;
--> [id int4 | v int4]
--> -1 | 197
--> 0 | 99
--> 1 | 50
--> 2 | 35
--> 3 | 1
--> 4 | 1
--> 5 | 5
--> 6 | 6
DELETE FROM trail;
--> DELETE 9
-- Keys shift in MERGE and by triggers. The rows are inserted in an order that suits PostgreSQL.
CREATE TABLE place (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO place VALUES (4, 4), (3, 3), (2, 2), (1, 1);
--> INSERT 0 4
MERGE INTO place USING (VALUES (4), (3), (2), (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET id = id + 1;
--> MERGE 4
MERGE INTO place USING (VALUES (3), (2)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET id = id + 1;
--> ERROR 23505: duplicate key value violates unique constraint "place_pkey"
CREATE PUBLICATION new_places FOR TABLE place WITH (publish = 'insert');
--> CREATE PUBLICATION
UPDATE place SET id = id + 1;
--> UPDATE 4
DROP PUBLICATION new_places;
--> DROP PUBLICATION
CREATE FUNCTION shift() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.id := old.id + 1; RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER shift BEFORE UPDATE ON place FOR EACH ROW EXECUTE FUNCTION shift();
--> CREATE TRIGGER
UPDATE place SET v = -v;
--> UPDATE 4
SELECT * FROM place;
--> [id int4 | v int4]
--> 4 | -1
--> 5 | -2
--> 6 | -3
--> 7 | -4
-- Each row sees the settings that routines have changed for earlier rows.
CREATE TABLE tally (id int PRIMARY KEY, v int DEFAULT current_setting('app.n')::int);
--> CREATE TABLE
SET app.n = '0';
--> SET
CREATE FUNCTION bump() RETURNS int LANGUAGE plpgsql AS $$
  BEGIN PERFORM set_config('app.n', (current_setting('app.n')::int + 1)::text, false); RETURN 0; END $$;
--> CREATE FUNCTION
INSERT INTO tally VALUES (1 + bump(), current_setting('app.n')::int), (2 + bump(), current_setting('app.n')::int) RETURNING v;
--> [v int4]
--> 1
--> 2
--> INSERT 0 2
UPDATE tally SET v = bump() RETURNING current_setting('app.n');
--> [current_setting text]
--> 3
--> 4
--> UPDATE 2
CREATE FUNCTION bumped() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM bump(); RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER bumped BEFORE INSERT OR UPDATE ON tally FOR EACH ROW EXECUTE FUNCTION bumped();
--> CREATE TRIGGER
UPDATE tally SET v = current_setting('app.n')::int;
--> UPDATE 2
INSERT INTO tally SELECT id + 2, current_setting('app.n')::int FROM tally;
--> INSERT 0 2
INSERT INTO tally VALUES (5), (6);
--> INSERT 0 2
COPY tally (id) FROM STDIN;
7
8
\.
--> COPY 2
SELECT v FROM tally;
--> [v int4]
--> 10
--> 11
--> 4
--> 5
--> 6
--> 7
--> 8
--> 9
-- The AFTER triggers of a deleted row take turns with its cascade, by name.
CREATE TABLE box (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE toy (id int PRIMARY KEY, box int REFERENCES box ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO box SELECT generate_series(1, 5);
--> INSERT 0 5
INSERT INTO toy SELECT n, n / 2 FROM generate_series(2, 11) n;
--> INSERT 0 10
CREATE FUNCTION count_toys() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (line) SELECT tg_name || ' ' || count(*) FROM toy; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER "Early" AFTER DELETE ON box FOR EACH ROW EXECUTE FUNCTION count_toys();
--> CREATE TRIGGER
CREATE TRIGGER late AFTER DELETE ON box FOR EACH ROW EXECUTE FUNCTION count_toys();
--> CREATE TRIGGER
DELETE FROM box WHERE id <= 2;
--> DELETE 2
SELECT line FROM trail ORDER BY n;
--> [line text]
--> Early 10
--> late 8
--> Early 8
--> late 6
DROP FUNCTION count_toys CASCADE;
--> DROP FUNCTION
-- A STABLE trigger sees the start of the cascade if it fires before a row, and the start of the statement if it fires after.
SET app.seen = '';
--> SET
CREATE FUNCTION look() RETURNS trigger STABLE LANGUAGE plpgsql AS $$
  DECLARE seen text := concat(tg_when, ' ', (SELECT count(*) FROM box), '/', (SELECT count(*) FROM toy), ',');
  BEGIN PERFORM set_config('app.seen', current_setting('app.seen') || seen, false); RETURN old; END $$;
--> CREATE FUNCTION
CREATE TRIGGER look_before BEFORE DELETE ON toy FOR EACH ROW EXECUTE FUNCTION look();
--> CREATE TRIGGER
CREATE TRIGGER look_after AFTER DELETE ON toy FOR EACH ROW EXECUTE FUNCTION look();
--> CREATE TRIGGER
DELETE FROM box WHERE id <= 4;
--> DELETE 2
DELETE FROM box WHERE id = 5;
--> DELETE 1
SELECT current_setting('app.seen');
--> [current_setting text]
--> BEFORE 1/6,BEFORE 1/6,BEFORE 1/4,BEFORE 1/4,AFTER 3/6,AFTER 3/6,AFTER 3/6,AFTER 3/6,BEFORE 0/2,BEFORE 0/2,AFTER 1/2,AFTER 1/2,
