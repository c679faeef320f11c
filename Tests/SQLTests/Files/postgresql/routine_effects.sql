-- What a routine reads and changes is found in its statements, also in the constant parts of dynamic SQL.
CREATE TABLE item (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO item SELECT g, 0 FROM generate_series(1, 3) g;
--> INSERT 0 3
-- An entry of WITH hides a table only after its own definition.
CREATE FUNCTION written() RETURNS bigint LANGUAGE plpgsql AS $$
  BEGIN RETURN (WITH item AS (SELECT * FROM item) SELECT count(*) FROM item WHERE v > 0); END $$;
--> CREATE FUNCTION
UPDATE item SET v = 1 + written();
--> UPDATE 3
SELECT v FROM item ORDER BY v;
--> [v int4]
--> 1
--> 2
--> 3
-- The text of this call is computed.
CREATE FUNCTION hidden() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
  DECLARE query text := 'SELECT ' || 'writ' || 'ten()'; n bigint;
  BEGIN EXECUTE query INTO n; RETURN n; END $$;
--> CREATE FUNCTION
UPDATE item SET v = 0;
--> UPDATE 3
UPDATE item SET v = 1 + hidden();
--> UPDATE 3
SELECT v FROM item ORDER BY v;
--> [v int4]
--> 1
--> 2
--> 3
CREATE FUNCTION stop() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN EXECUTE format('SET LOCAL app.limit_v = %L', 0); RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER stop BEFORE UPDATE ON item FOR EACH ROW EXECUTE FUNCTION stop();
--> CREATE TRIGGER
BEGIN;
--> BEGIN
SET LOCAL app.limit_v = '9';
--> SET
UPDATE item SET v = 100 WHERE v < current_setting('app.limit_v')::int;
--> UPDATE 1
COMMIT;
--> COMMIT
DROP TRIGGER stop ON item;
--> DROP TRIGGER
-- An aggregate has the effects of its functions, and no others.
CREATE FUNCTION plus(int, int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1 + $2';
--> CREATE FUNCTION
CREATE AGGREGATE total(int) (sfunc = plus, stype = int, initcond = '0');
--> CREATE AGGREGATE
CREATE FUNCTION add_written(int, int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN $1 + written(); END $$;
--> CREATE FUNCTION
CREATE AGGREGATE seen(int) (sfunc = add_written, stype = int, initcond = '0');
--> CREATE AGGREGATE
BEGIN;
--> BEGIN
DECLARE totals CURSOR FOR SELECT total(id) FROM item;
--> DECLARE CURSOR
SET LOCAL application_name = 'other';
--> SET
FETCH totals;
--> [total int4]
--> 6
--> FETCH 1
COMMIT;
--> COMMIT
UPDATE item SET v = 0;
--> UPDATE 3
UPDATE item SET v = 1 + (SELECT seen(g) FROM generate_series(item.id, item.id) g);
--> UPDATE 3
SELECT v FROM item ORDER BY v;
--> [v int4]
--> 1
--> 2
--> 3
-- A computed part of dynamic SQL may call anything.
CREATE FUNCTION partly() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
  DECLARE n bigint; BEGIN EXECUTE format('SELECT %s', 'written()') INTO n; RETURN n; END $$;
--> CREATE FUNCTION
UPDATE item SET v = 0;
--> UPDATE 3
UPDATE item SET v = 1 + partly();
--> UPDATE 3
SELECT v FROM item ORDER BY v;
--> [v int4]
--> 1
--> 2
--> 3
-- A computed name may be that of any function.
CREATE FUNCTION by_name(what text) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
  DECLARE n bigint; BEGIN EXECUTE format('SELECT %I()', what) INTO n; RETURN n; END $$;
--> CREATE FUNCTION
UPDATE item SET v = 0;
--> UPDATE 3
UPDATE item SET v = 1 + by_name('written');
--> UPDATE 3
SELECT v FROM item ORDER BY v;
--> [v int4]
--> 1
--> 2
--> 3
-- A block with EXCEPTION undoes every kind of effect, also one that follows steps without any, or comes from an inner block.
CREATE FUNCTION clear() RETURNS int LANGUAGE plpgsql AS $$ BEGIN UPDATE item SET v = -1; RETURN 0; END $$;
--> CREATE FUNCTION
CREATE FUNCTION undone(kind int) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE n int := 0; t text;
  BEGIN
    PERFORM set_config('app.step', 'before', true);
    BEGIN
      n := n + 1;
      BEGIN
        IF kind = 1 THEN n := n + clear();
        ELSIF kind = 2 THEN t := set_config('app.step', 'inside', true);
        ELSIF kind = 3 THEN DELETE FROM item;
        ELSIF kind = 4 THEN n := 'x' || n;
        END IF;
      EXCEPTION WHEN invalid_text_representation THEN UPDATE item SET v = 9;
      END;
      n := 1 / (n - n);
    EXCEPTION WHEN division_by_zero THEN NULL;
    END;
    RETURN concat_ws(' ', n, current_setting('app.step'), (SELECT sum(v) FROM item));
  END $$;
--> CREATE FUNCTION
SELECT undone(g) FROM generate_series(0, 4) g;
--> [undone text]
--> 1 before 6
--> 1 before 6
--> 1 before 6
--> 1 before 6
--> 1 before 6
