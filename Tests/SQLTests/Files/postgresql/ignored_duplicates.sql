-- Blocks that ignore unique_violation of one INSERT run in batches.
CREATE TABLE tag (id int PRIMARY KEY, name text NOT NULL DEFAULT 'old', CHECK (id <> 20));
--> CREATE TABLE
INSERT INTO tag (id) VALUES (2), (5);
--> INSERT 0 2
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO tag VALUES (g, 'n' || g); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO tag VALUES (10 + g / 2, 'n' || g); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT * FROM tag;
--> [id int4 | name text]
--> 1 | n1
--> 10 | n1
--> 11 | n2
--> 12 | n4
--> 13 | n6
--> 2 | old
--> 3 | n3
--> 4 | n4
--> 5 | old
--> 6 | n6
-- Other errors pass.
DO $$BEGIN FOR g IN 17..22 LOOP
  BEGIN INSERT INTO tag VALUES (g, 'x'); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> ERROR 23514: new row for relation "tag" violates check constraint "tag_id_check"
DO $$BEGIN FOR g IN 3..8 LOOP
  BEGIN INSERT INTO tag VALUES (g, nullif('x' || g, 'x5')); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> ERROR 23502: null value in column "name" of relation "tag" violates not-null constraint
DO $$BEGIN FOR g IN 17..22 LOOP
  BEGIN INSERT INTO tag VALUES (g, 'x'); EXCEPTION WHEN unique_violation OR check_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT * FROM tag;
--> [id int4 | name text]
--> 1 | n1
--> 10 | n1
--> 11 | n2
--> 12 | n4
--> 13 | n6
--> 17 | x
--> 18 | x
--> 19 | x
--> 2 | old
--> 21 | x
--> 22 | x
--> 3 | n3
--> 4 | n4
--> 5 | old
--> 6 | n6
-- Later statements see the rows, and a caller's handler undoes them.
CREATE FUNCTION fill(first int) RETURNS bigint LANGUAGE plpgsql AS $$BEGIN
  FOR g IN first..first + 4 LOOP BEGIN INSERT INTO tag VALUES (g); EXCEPTION WHEN unique_violation THEN END; END LOOP;
  RETURN (SELECT count(*) FROM tag); END$$;
--> CREATE FUNCTION
SELECT fill(5);
--> [fill int8]
--> 18
DO $$BEGIN PERFORM fill(30); RAISE 'no'; EXCEPTION WHEN raise_exception THEN PERFORM fill(40); END$$;
--> DO
SELECT id FROM tag;
--> [id int4]
--> 1
--> 10
--> 11
--> 12
--> 13
--> 17
--> 18
--> 19
--> 2
--> 21
--> 22
--> 3
--> 4
--> 40
--> 41
--> 42
--> 43
--> 44
--> 5
--> 6
--> 7
--> 8
--> 9
-- What the values of a skipped row have done is undone.
DO $$BEGIN FOR g IN 1..3 LOOP
  BEGIN INSERT INTO tag VALUES (50, set_config('my.last', g::text, false)); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT current_setting('my.last');
--> [current_setting text]
--> 1
-- A skipped row uses up a value of a sequence.
-- unpartitioned: it has a second unique key
CREATE TABLE word (id serial PRIMARY KEY, word text UNIQUE);
--> CREATE TABLE
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO word (word) VALUES ('w' || g % 4); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
INSERT INTO word (word) VALUES ('last');
--> INSERT 0 1
SELECT * FROM word;
--> [id int4 | word text]
--> 1 | w1
--> 2 | w2
--> 3 | w3
--> 4 | w0
--> 7 | last
-- ON CONFLICT would skip these rows too, or refuse these tables.
-- unpartitioned: it has an exclusion constraint
CREATE TABLE stay (id int PRIMARY KEY, days int4range, EXCLUDE USING gist (days WITH &&));
--> CREATE TABLE
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO stay VALUES (g, int4range(g / 2, g / 2 + 1)); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> ERROR 23P01: conflicting key value violates exclusion constraint "stay_days_excl"
-- unpartitioned: its key is deferrable
CREATE TABLE seat (id int PRIMARY KEY DEFERRABLE);
--> CREATE TABLE
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO seat VALUES (g / 2); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT * FROM seat;
--> [id int4]
--> 0
--> 1
--> 2
--> 3
CREATE TABLE copy (id int);
--> CREATE TABLE
CREATE TABLE ruled (id int PRIMARY KEY);
--> CREATE TABLE
CREATE RULE also AS ON INSERT TO ruled DO ALSO INSERT INTO copy VALUES (NEW.id);
--> CREATE RULE
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO ruled VALUES (g / 2); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT * FROM copy;
--> [id int4]
--> 0
--> 1
--> 2
--> 3
-- What a trigger has done for a skipped row is undone.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO copy VALUES (-NEW.id); RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER note BEFORE INSERT ON tag FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
DO $$BEGIN FOR g IN 12..16 LOOP
  BEGIN INSERT INTO tag VALUES (g); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
SELECT * FROM copy;
--> [id int4]
--> -14
--> -15
--> -16
--> 0
--> 1
--> 2
--> 3
CREATE TABLE child (id int PRIMARY KEY, tag_id int REFERENCES tag);
--> CREATE TABLE
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO child VALUES (g / 2, g); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
DO $$BEGIN FOR g IN 2..5 LOOP
  BEGIN INSERT INTO child VALUES (g, 200); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> ERROR 23503: insert or update on table "child" violates foreign key constraint "child_tag_id_fkey"
SELECT * FROM child;
--> [id int4 | tag_id int4]
--> 0 | 1
--> 1 | 2
--> 2 | 4
--> 3 | 6
-- In a trigger, the runs of several rows go together.
CREATE TABLE seen (id int PRIMARY KEY);
--> CREATE TABLE
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN BEGIN INSERT INTO seen VALUES (NEW.id % 3); EXCEPTION WHEN unique_violation THEN NULL; END; RETURN NULL; END';
--> CREATE FUNCTION
CREATE TRIGGER see AFTER INSERT ON copy FOR EACH ROW EXECUTE FUNCTION see();
--> CREATE TRIGGER
INSERT INTO copy SELECT generate_series(1, 8);
--> INSERT 0 8
SELECT * FROM seen;
--> [id int4]
--> 0
--> 1
--> 2
-- A row that a snapshot does not show is a duplicate like any other.
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT count(*) FROM seen;
--> [count int8]
--> 3
-- session: b
INSERT INTO seen VALUES (5);
--> INSERT 0 1
-- session: main
DO $$BEGIN FOR g IN 1..6 LOOP
  BEGIN INSERT INTO seen VALUES (g); EXCEPTION WHEN unique_violation THEN NULL; END;
  END LOOP; END$$;
--> DO
COMMIT;
--> COMMIT
SELECT * FROM seen;
--> [id int4]
--> 0
--> 1
--> 2
--> 3
--> 4
--> 5
--> 6
