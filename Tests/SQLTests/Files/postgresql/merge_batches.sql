-- AFTER triggers fire in the source's order, although MERGE batches its writes.
CREATE TABLE t (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO t SELECT i, 0 FROM generate_series(1, 6) i;
--> INSERT 0 6
CREATE TABLE seen (n serial PRIMARY KEY, event text, id int);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN INSERT INTO seen (event, id) VALUES (tg_op, coalesce(new.id, old.id)); RETURN coalesce(new, old); END';
--> CREATE FUNCTION
CREATE TRIGGER later AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
MERGE INTO t USING (SELECT i FROM generate_series(1, 9000) i ORDER BY i DESC) s ON t.id + 1 = s.i
  WHEN MATCHED THEN UPDATE SET v = i;
--> MERGE 6
MERGE INTO t USING (SELECT i FROM generate_series(1, 9000) i WHERE i < 13 ORDER BY i % 6, i) s ON t.id = s.i
  WHEN MATCHED AND i % 2 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET v = i WHEN NOT MATCHED THEN INSERT VALUES (i, 0);
--> MERGE 12
SELECT * FROM seen ORDER BY n;
--> [n int4 | event text | id int4]
--> 1 | UPDATE | 6
--> 2 | UPDATE | 5
--> 3 | UPDATE | 4
--> 4 | UPDATE | 3
--> 5 | UPDATE | 2
--> 6 | UPDATE | 1
--> 7 | DELETE | 6
--> 8 | INSERT | 12
--> 9 | UPDATE | 1
--> 10 | INSERT | 7
--> 11 | DELETE | 2
--> 12 | INSERT | 8
--> 13 | UPDATE | 3
--> 14 | INSERT | 9
--> 15 | DELETE | 4
--> 16 | INSERT | 10
--> 17 | UPDATE | 5
--> 18 | INSERT | 11
CREATE TRIGGER earlier BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
MERGE INTO t USING (SELECT i FROM generate_series(1, 9000) i WHERE i < 13 ORDER BY i % 6, i) s ON t.id = s.i
  WHEN MATCHED AND i % 2 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET v = i WHEN NOT MATCHED THEN INSERT VALUES (i, 0);
--> MERGE 12
SELECT * FROM seen ORDER BY n;
--> [n int4 | event text | id int4]
--> 1 | UPDATE | 6
--> 2 | UPDATE | 5
--> 3 | UPDATE | 4
--> 4 | UPDATE | 3
--> 5 | UPDATE | 2
--> 6 | UPDATE | 1
--> 7 | DELETE | 6
--> 8 | INSERT | 12
--> 9 | UPDATE | 1
--> 10 | INSERT | 7
--> 11 | DELETE | 2
--> 12 | INSERT | 8
--> 13 | UPDATE | 3
--> 14 | INSERT | 9
--> 15 | DELETE | 4
--> 16 | INSERT | 10
--> 17 | UPDATE | 5
--> 18 | INSERT | 11
--> 19 | INSERT | 6
--> 20 | DELETE | 12
--> 21 | UPDATE | 1
--> 22 | UPDATE | 7
--> 23 | INSERT | 2
--> 24 | DELETE | 8
--> 25 | UPDATE | 3
--> 26 | UPDATE | 9
--> 27 | INSERT | 4
--> 28 | DELETE | 10
--> 29 | UPDATE | 5
--> 30 | UPDATE | 11
--> 31 | INSERT | 6
--> 32 | DELETE | 12
--> 33 | UPDATE | 1
--> 34 | UPDATE | 7
--> 35 | INSERT | 2
--> 36 | DELETE | 8
--> 37 | UPDATE | 3
--> 38 | UPDATE | 9
--> 39 | INSERT | 4
--> 40 | DELETE | 10
--> 41 | UPDATE | 5
--> 42 | UPDATE | 11
