-- A FOR loop computes its rows in advance only if its body cannot tell.
CREATE TABLE t (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO t SELECT i, 0 FROM generate_series(1, 6) i;
--> INSERT 0 6
CREATE TABLE seen (n bigint);
--> CREATE TABLE
CREATE SEQUENCE s;
--> CREATE SEQUENCE
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id; END LOOP; END $$;
--> DO
SELECT * FROM t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 1
--> 3 | 1
--> 4 | 1
--> 5 | 1
--> 6 | 1
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id + 1; END LOOP; END $$;
--> DO
SELECT * FROM t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 2
--> 3 | 1
--> 4 | 2
--> 5 | 1
--> 6 | 2
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id OR id = 4; END LOOP; END $$;
--> DO
SELECT * FROM t;
--> [id int4 | v int4]
--> 1 | 2
--> 2 | 3
--> 3 | 2
--> 4 | 7
--> 5 | 2
--> 6 | 3
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  r.id := r.id + 1; UPDATE t SET v = v + 1 WHERE id = r.id; END LOOP; END $$;
--> DO
SELECT * FROM t;
--> [id int4 | v int4]
--> 1 | 2
--> 2 | 4
--> 3 | 2
--> 4 | 8
--> 5 | 2
--> 6 | 4
DO $$ DECLARE r record; BEGIN FOR r IN SELECT id + 1 AS id FROM t ORDER BY 1 FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id; END LOOP; END $$;
--> DO
SELECT * FROM t;
--> [id int4 | v int4]
--> 1 | 2
--> 2 | 5
--> 3 | 2
--> 4 | 9
--> 5 | 2
--> 6 | 5
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nextval('s') AS n FROM t LOOP
  INSERT INTO seen VALUES (r.n); END LOOP; END $$;
--> DO
SELECT sum(n), currval('s') FROM seen;
--> [sum numeric | currval int8]
--> 21 | 6
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nextval('s') AS n FROM t LOOP
  INSERT INTO seen VALUES (currval('s')); END LOOP; END $$;
--> DO
SELECT sum(n), currval('s') FROM seen;
--> [sum numeric | currval int8]
--> 78 | 12
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nextval('s') AS n FROM t LOOP
  INSERT INTO seen VALUES (r.n); EXIT; END LOOP; END $$;
--> DO
SELECT sum(n), currval('s') FROM seen;
--> [sum numeric | currval int8]
--> 91 | 13
CREATE FUNCTION drop_next() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM t WHERE id = new.id + 1; RETURN NULL; END';
--> CREATE FUNCTION
CREATE TRIGGER drop_next AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION drop_next();
--> CREATE TRIGGER
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id; INSERT INTO seen VALUES (-r.id); END LOOP; END $$;
--> DO
SELECT * FROM seen WHERE n < 0;
--> [n int8]
--> -1
--> -3
--> -5
-- Scalar variables and %ROWTYPE also name the loop's own row, unless they hold another column or a rounded key.
CREATE TABLE lap (id numeric PRIMARY KEY, next numeric, v int DEFAULT 0);
--> CREATE TABLE
INSERT INTO lap VALUES (0.6, 1), (1, 2), (2, 0.6);
--> INSERT 0 3
DO $$ DECLARE k numeric; BEGIN
  FOR k IN SELECT id FROM lap ORDER BY id FOR UPDATE LOOP UPDATE lap SET v = v + 1 WHERE id = k; END LOOP; END $$;
--> DO
DO $$ DECLARE r lap%ROWTYPE; BEGIN
  FOR r IN SELECT * FROM lap ORDER BY id FOR UPDATE LOOP UPDATE lap SET v = v + 10 WHERE id = r.id; END LOOP; END $$;
--> DO
DO $$ DECLARE k int; BEGIN
  FOR k IN SELECT id FROM lap ORDER BY id FOR UPDATE LOOP UPDATE lap SET v = v + 100 WHERE id = k; END LOOP; END $$;
--> DO
DO $$ DECLARE k numeric; n numeric; BEGIN
  FOR k, n IN SELECT id, next FROM lap ORDER BY id FOR UPDATE LOOP UPDATE lap SET v = v + 1000 WHERE id = n; END LOOP; END $$;
--> DO
DO $$ DECLARE r lap%ROWTYPE; BEGIN
  FOR r IN SELECT next, id, v FROM lap ORDER BY id FOR UPDATE LOOP UPDATE lap SET v = v + 10000 WHERE id = r.id; END LOOP; END $$;
--> DO
SELECT id, v FROM lap ORDER BY id;
--> [id numeric | v int4]
--> 0.6 | 11011
--> 1 | 11111
--> 2 | 111
