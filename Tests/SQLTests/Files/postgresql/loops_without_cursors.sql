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
