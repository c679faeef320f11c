-- AFTER triggers fire in the source's order, although MERGE batches its writes.
CREATE TABLE t (id int PRIMARY KEY, v int);
INSERT INTO t SELECT i, 0 FROM generate_series(1, 6) i;
CREATE TABLE seen (n serial PRIMARY KEY, event text, id int);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN INSERT INTO seen (event, id) VALUES (tg_op, coalesce(new.id, old.id)); RETURN coalesce(new, old); END';
CREATE TRIGGER later AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note();
MERGE INTO t USING (SELECT i FROM generate_series(1, 9000) i ORDER BY i DESC) s ON t.id + 1 = s.i
  WHEN MATCHED THEN UPDATE SET v = i;
MERGE INTO t USING (SELECT i FROM generate_series(1, 9000) i WHERE i < 13 ORDER BY i % 6, i) s ON t.id = s.i
  WHEN MATCHED AND i % 2 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET v = i WHEN NOT MATCHED THEN INSERT VALUES (i, 0);
SELECT * FROM seen ORDER BY n;
CREATE TRIGGER earlier BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note();
MERGE INTO t USING (SELECT i FROM generate_series(1, 9000) i WHERE i < 13 ORDER BY i % 6, i) s ON t.id = s.i
  WHEN MATCHED AND i % 2 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET v = i WHEN NOT MATCHED THEN INSERT VALUES (i, 0);
SELECT * FROM seen ORDER BY n;
