-- The runs of a write in a routine's loop travel together. Nothing in the routine may notice that.
CREATE TABLE owner (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE item (id int PRIMARY KEY, owner int REFERENCES owner, n int CHECK (n < 5000));
--> CREATE TABLE
CREATE TABLE note (id int PRIMARY KEY, n bigint, said text);
--> CREATE TABLE
CREATE SEQUENCE numbers;
--> CREATE SEQUENCE
INSERT INTO owner VALUES (1);
--> INSERT 0 1
DO $$ BEGIN FOR i IN 1..600 LOOP INSERT INTO item VALUES (i, 1, i); END LOOP; END $$;
--> DO
SELECT count(*), sum(n) FROM item;
--> [count int8 | sum int8]
--> 600 | 180300
-- The same row several times, and rows that do not exist.
DO $$ BEGIN
  FOR i IN 1..30 LOOP UPDATE item SET n = n * 2 % 4001 + i WHERE id = i % 3 + 1; END LOOP;
  FOR i IN 591..610 LOOP DELETE FROM item WHERE id = i; END LOOP;
  END $$;
--> DO
SELECT id, n FROM item WHERE id < 4 OR id > 589;
--> [id int4 | n int4]
--> 1 | 3131
--> 2 | 2109
--> 3 | 155
--> 590 | 590
-- Queries and functions see the earlier runs.
CREATE FUNCTION notes() RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM note); END $$;
--> CREATE FUNCTION
CREATE FUNCTION seen() RETURNS SETOF bigint LANGUAGE plpgsql AS $$ BEGIN
  FOR i IN 1..16 LOOP
    INSERT INTO note VALUES (i, nextval('numbers'));
    IF i = 4 THEN RETURN NEXT (SELECT count(*) FROM note); END IF;
    IF i = 8 THEN RETURN NEXT notes(); END IF;
    IF i = 12 THEN RETURN NEXT currval('numbers'); END IF;
  END LOOP;
  RETURN NEXT nextval('numbers');
  END $$;
--> CREATE FUNCTION
SELECT * FROM seen() WITH ORDINALITY ORDER BY 2;
--> [seen int8 | ordinality int8]
--> 4 | 1
--> 8 | 2
--> 12 | 3
--> 17 | 4
SELECT count(*) FROM note WHERE n = id;
--> [count int8]
--> 16
-- A run has the settings of its own moment.
DO $$ BEGIN FOR i IN 21..26 LOOP
  IF i % 3 = 0 THEN PERFORM set_config('my.word', 'from ' || i, true); END IF;
  INSERT INTO note VALUES (i, 0, current_setting('my.word'));
  END LOOP; END $$;
--> DO
SELECT id, said FROM note WHERE id > 20;
--> [id int4 | said text]
--> 21 | from 21
--> 22 | from 21
--> 23 | from 21
--> 24 | from 24
--> 25 | from 24
--> 26 | from 24
-- Counts of rows.
CREATE FUNCTION counted() RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text = ''; rows int; BEGIN
  FOR i IN 587..593 LOOP
    UPDATE item SET n = 0 WHERE id = i;
    GET DIAGNOSTICS rows = ROW_COUNT;
    result = result || rows;
  END LOOP;
  RETURN result;
  END $$;
--> CREATE FUNCTION
CREATE FUNCTION first_missing() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
  FOR i IN 585..600 LOOP UPDATE item SET n = 1 WHERE id = i; IF NOT FOUND THEN RETURN i; END IF; END LOOP;
  END $$;
--> CREATE FUNCTION
SELECT counted(), first_missing();
--> [counted text | first_missing int4]
--> 1111000 | 591
-- The first error wins, and names its own line.
CREATE FUNCTION fill(bad int, owner int, n int) RETURNS void LANGUAGE plpgsql AS $$ DECLARE x int; BEGIN
  FOR i IN 701..720 LOOP
    INSERT INTO item VALUES (CASE i WHEN 705 THEN bad ELSE i END, CASE i WHEN 707 THEN owner END, CASE i WHEN 709 THEN n END);
    x = 1 / (715 - i);
  END LOOP;
  END $$;
--> CREATE FUNCTION
SELECT fill(1, 9, 9000);
--> ERROR 23505: duplicate key value violates unique constraint "item_pkey"
SELECT fill(705, 9, 9000);
--> ERROR 23503: insert or update on table "item" violates foreign key constraint "item_owner_fkey"
SELECT fill(705, 1, 9000);
--> ERROR 23514: new row for relation "item" violates check constraint "item_n_check"
SELECT fill(705, 1, 1);
--> ERROR 22012: division by zero
CREATE FUNCTION place() RETURNS text LANGUAGE plpgsql AS $$ DECLARE context text; BEGIN
  PERFORM fill(1, 1, 1);
  EXCEPTION WHEN unique_violation THEN
  GET STACKED DIAGNOSTICS context = PG_EXCEPTION_CONTEXT;
  RETURN substring(context FROM 'line \d+ at [A-Za-z ]+');
  END $$;
--> CREATE FUNCTION
SELECT place();
--> [place text]
--> line 3 at SQL statement
SELECT count(*) FROM item WHERE id > 700;
--> [count int8]
--> 0
-- A handler sees the variables as they were at the error, and does not catch that of an earlier run.
CREATE FUNCTION stopped_at() RETURNS int LANGUAGE plpgsql AS $$ DECLARE k int = 610; BEGIN
  WHILE k > 580 LOOP INSERT INTO item VALUES (k); k = k - 1; END LOOP;
  EXCEPTION WHEN unique_violation THEN RETURN k;
  END $$;
--> CREATE FUNCTION
SELECT stopped_at();
--> [stopped_at int4]
--> 590
DO $$ BEGIN
  FOR i IN REVERSE 600..590 LOOP INSERT INTO item VALUES (i); END LOOP;
  BEGIN PERFORM 1; EXCEPTION WHEN OTHERS THEN NULL; END;
  END $$;
--> ERROR 23505: duplicate key value violates unique constraint "item_pkey"
-- COMMIT in a procedure.
CREATE PROCEDURE load() LANGUAGE plpgsql AS $$ BEGIN
  FOR i IN 801..830 LOOP
    INSERT INTO item VALUES (i);
    IF i = 810 THEN COMMIT; ELSIF i = 820 THEN ROLLBACK; END IF;
  END LOOP;
  END $$;
--> CREATE PROCEDURE
CALL load();
--> CALL
SELECT count(*), sum(id) FROM item WHERE id > 590;
--> [count int8 | sum int8]
--> 20 | 16310
-- A trigger that appears between two runs.
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.said = 'loud'; RETURN new; END $$;
--> CREATE FUNCTION
DO $$ BEGIN FOR i IN 31..38 LOOP
  INSERT INTO note VALUES (i, 0, 'quiet');
  IF i = 34 THEN CREATE TRIGGER shout BEFORE INSERT ON note FOR EACH ROW EXECUTE FUNCTION shout(); END IF;
  END LOOP; END $$;
--> DO
SELECT said, min(id), max(id) FROM note WHERE id > 30 GROUP BY 1;
--> [said text | min int4 | max int4]
--> loud | 35 | 38
--> quiet | 31 | 34
-- An error keeps its names when it leaves a function.
CREATE FUNCTION names() RETURNS text LANGUAGE plpgsql AS $$ DECLARE rule text; BEGIN
  PERFORM fill(705, 1, 9000);
  EXCEPTION WHEN check_violation THEN
  GET STACKED DIAGNOSTICS rule = CONSTRAINT_NAME;
  RETURN rule;
  END $$;
--> CREATE FUNCTION
SELECT names();
--> [names text]
--> item_n_check
