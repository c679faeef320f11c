-- The seed belongs to the session, wherever the compute node calls random().
CREATE TABLE draw (round int, place int, value float8);
--> CREATE TABLE
SELECT setseed(0.5);
--> [setseed void]
--> ""
DO $$BEGIN FOR g IN 1..6 LOOP INSERT INTO draw VALUES (1, g, random()); END LOOP; END$$;
--> DO
SELECT setseed(0.5);
--> [setseed void]
--> ""
DO $$DECLARE v float8; BEGIN FOR g IN 1..6 LOOP v := random(); INSERT INTO draw VALUES (2, g, v); END LOOP; END$$;
--> DO
SELECT count(*), count(DISTINCT value), count(DISTINCT (place, value)) FROM draw;
--> [count int8 | count int8 | count int8]
--> 12 | 6 | 6
