-- SELECT INTO reads only the rows that it needs.
CREATE TABLE step (id int PRIMARY KEY, part int);
--> CREATE TABLE
INSERT INTO step SELECT g, g / 3 FROM generate_series(1, 30) g;
--> INSERT 0 30
CREATE FUNCTION first_part() RETURNS int LANGUAGE plpgsql AS $$DECLARE v int; BEGIN
  SELECT part INTO v FROM step WHERE id > 8 ORDER BY id; RETURN v; END$$;
--> CREATE FUNCTION
SELECT first_part();
--> [first_part int4]
--> 3
DO $$DECLARE v int; BEGIN SELECT id INTO STRICT v FROM step WHERE part = 2; END$$;
--> ERROR P0003: query returned more than one row
DO $$DECLARE v int; BEGIN SELECT id INTO STRICT v FROM step WHERE part = 10; END$$;
--> DO
DO $$DECLARE v int; BEGIN SELECT id INTO STRICT v FROM step WHERE part = 2 LIMIT 1; END$$;
--> DO
DO $$DECLARE v int; BEGIN SELECT id INTO STRICT v FROM step WHERE part > 1 ORDER BY part FETCH FIRST ROW WITH TIES; END$$;
--> ERROR P0003: query returned more than one row
DO $$DECLARE v int; BEGIN SELECT id INTO STRICT v FROM step LIMIT 0; END$$;
--> ERROR P0002: query returned no rows
DO $$DECLARE v int; BEGIN SELECT 100 / (5 - g) INTO v FROM generate_series(1, 9) g; END$$;
--> DO
DO $$DECLARE v int; BEGIN LOOP
  SELECT id INTO v FROM step WHERE id < 20 ORDER BY id; EXIT WHEN v IS NULL;
  DELETE FROM step WHERE id = v;
  END LOOP; END$$;
--> DO
SELECT min(id) FROM step;
--> [min int4]
--> 20
