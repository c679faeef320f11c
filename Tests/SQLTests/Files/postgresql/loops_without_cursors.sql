-- A FOR loop computes its rows in advance only if its body cannot tell.
CREATE TABLE t (id int PRIMARY KEY, v int);
INSERT INTO t SELECT i, 0 FROM generate_series(1, 6) i;
CREATE TABLE seen (n bigint);
CREATE SEQUENCE s;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id; END LOOP; END $$;
SELECT * FROM t;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id + 1; END LOOP; END $$;
SELECT * FROM t;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id OR id = 4; END LOOP; END $$;
SELECT * FROM t;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  r.id := r.id + 1; UPDATE t SET v = v + 1 WHERE id = r.id; END LOOP; END $$;
SELECT * FROM t;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT id + 1 AS id FROM t ORDER BY 1 FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id; END LOOP; END $$;
SELECT * FROM t;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nextval('s') AS n FROM t LOOP
  INSERT INTO seen VALUES (r.n); END LOOP; END $$;
SELECT sum(n), currval('s') FROM seen;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nextval('s') AS n FROM t LOOP
  INSERT INTO seen VALUES (currval('s')); END LOOP; END $$;
SELECT sum(n), currval('s') FROM seen;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT nextval('s') AS n FROM t LOOP
  INSERT INTO seen VALUES (r.n); EXIT; END LOOP; END $$;
SELECT sum(n), currval('s') FROM seen;
CREATE FUNCTION drop_next() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM t WHERE id = new.id + 1; RETURN NULL; END';
CREATE TRIGGER drop_next AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION drop_next();
DO $$ DECLARE r record; BEGIN FOR r IN SELECT * FROM t ORDER BY id FOR UPDATE LOOP
  UPDATE t SET v = v + 1 WHERE id = r.id; INSERT INTO seen VALUES (-r.id); END LOOP; END $$;
SELECT * FROM seen WHERE n < 0;
