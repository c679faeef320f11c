-- Rows that do not fit work_mem: of cursors, of loops and of AFTER triggers.
CREATE TABLE entry (id int PRIMARY KEY, note text, n int);
--> CREATE TABLE
CREATE TABLE seen (id serial PRIMARY KEY, what text, old_id int, new_id int, total bigint);
--> CREATE TABLE
INSERT INTO entry SELECT g, repeat('n', 100) || g, 0 FROM generate_series(1, 5000) g;
--> INSERT 0 5000
SET work_mem = '64kB';
--> SET
BEGIN;
--> BEGIN
DECLARE c SCROLL CURSOR FOR SELECT id, right(note, 5) AS tail, note FROM entry ORDER BY id;
--> DECLARE CURSOR
MOVE FORWARD 3000 IN c;
--> MOVE 3000
FETCH BACKWARD 1200 FROM c;
--> [id int4 | tail text | note text]
--> (1200 rows, SHA-256 f96ee62a3e57f740)
--> FETCH 1200
FETCH RELATIVE 0 FROM c;
--> [id int4 | tail text | note text]
--> 1800 | n1800 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn1800
--> FETCH 1
FETCH LAST FROM c;
--> [id int4 | tail text | note text]
--> 5000 | n5000 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn5000
--> FETCH 1
FETCH ABSOLUTE 513 FROM c;
--> [id int4 | tail text | note text]
--> 513 | nn513 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn513
--> FETCH 1
FETCH FORWARD -2 FROM c;
--> [id int4 | tail text | note text]
--> 511 | nn511 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn511
--> 512 | nn512 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn512
--> FETCH 2
FETCH ABSOLUTE -4999 FROM c;
--> [id int4 | tail text | note text]
--> 2 | nnnn2 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn2
--> FETCH 1
MOVE FORWARD ALL IN c;
--> MOVE 4998
MOVE BACKWARD 1024 IN c;
--> MOVE 1024
FETCH BACKWARD ALL FROM c;
--> [id int4 | tail text | note text]
--> (3976 rows, SHA-256 e8de494912eb8134)
--> FETCH 3976
FETCH NEXT FROM c;
--> [id int4 | tail text | note text]
--> 1 | nnnn1 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn1
--> FETCH 1
DECLARE onward NO SCROLL CURSOR FOR SELECT id, note FROM entry ORDER BY id;
--> DECLARE CURSOR
MOVE 2047 IN onward;
--> MOVE 2047
FETCH 2 FROM onward;
--> [id int4 | note text]
--> 2048 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn2048
--> 2049 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn2049
--> FETCH 2
FETCH ABSOLUTE 4000 FROM onward;
--> [id int4 | note text]
--> 4000 | nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn4000
--> FETCH 1
FETCH ALL FROM onward;
--> [id int4 | note text]
--> (1000 rows, SHA-256 ba52ad79571c492a)
--> FETCH 1000
COMMIT;
--> COMMIT
-- A loop does not see its own changes, and its rows outlast a rolled back block and a commit.
CREATE PROCEDURE walk(last int, INOUT total bigint) LANGUAGE plpgsql AS $$
  DECLARE r record; previous int := 0;
  BEGIN
    FOR r IN SELECT id, note, n FROM entry ORDER BY id LOOP
      ASSERT r.id = previous + 1 AND r.note = repeat('n', 100) || r.id;
      previous := r.id;
      total := total + r.id + r.n;
      IF r.id % 1500 = 0 THEN
        BEGIN PERFORM 1 / (r.n - r.n); EXCEPTION WHEN division_by_zero THEN NULL; END;
        UPDATE entry SET n = n + 1 WHERE id = r.id + 1;
        COMMIT;
      END IF;
      EXIT WHEN r.id = last;
    END LOOP;
  END $$;
--> CREATE PROCEDURE
CALL walk(0, 0);
--> [total int8]
--> 12502500
--> CALL
CALL walk(3100, 0);
--> [total int8]
--> 4806552
--> CALL
CREATE FUNCTION ids() RETURNS SETOF int LANGUAGE sql AS 'SELECT id FROM entry WHERE id <= 2500 AND random() < 2';
--> CREATE FUNCTION
CREATE FUNCTION more_ids() RETURNS SETOF int LANGUAGE plpgsql AS 'BEGIN RETURN QUERY SELECT id FROM entry WHERE id <= 2500; END';
--> CREATE FUNCTION
SELECT count(*), sum(ids) FROM ids() UNION ALL SELECT count(*), sum(more_ids) FROM more_ids();
--> [count int8 | sum int8]
--> 2500 | 3126250
--> 2500 | 3126250
-- AFTER triggers run when all rows are written, and those of the statement last.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN
    INSERT INTO seen (what, old_id, new_id, total) SELECT TG_OP || ' ' || TG_LEVEL, OLD.id, NEW.id, sum(n) FROM entry;
    RETURN NULL;
  END $$;
--> CREATE FUNCTION
CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON entry FOR EACH STATEMENT EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER b AFTER UPDATE ON entry FOR EACH ROW WHEN (NEW.id % 1250 = 1 AND OLD.n < NEW.n) EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER c AFTER INSERT ON entry FOR EACH ROW WHEN (NEW.id % 2000 = 0) EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER d AFTER DELETE ON entry FOR EACH ROW WHEN (OLD.id % 3000 = 0) EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE entry SET n = n + 1;
--> UPDATE 5000
INSERT INTO entry SELECT id + 5000, note, 1 FROM entry;
--> INSERT 0 5000
DELETE FROM entry WHERE id > 10;
--> DELETE 9990
SELECT what, old_id, new_id, total FROM seen;
--> [what text | old_id int4 | new_id int4 | total int8]
--> DELETE ROW | 3000 | NULL | 10
--> DELETE ROW | 6000 | NULL | 10
--> DELETE ROW | 9000 | NULL | 10
--> DELETE STATEMENT | NULL | NULL | 10
--> INSERT ROW | NULL | 10000 | 10005
--> INSERT ROW | NULL | 6000 | 10005
--> INSERT ROW | NULL | 8000 | 10005
--> INSERT STATEMENT | NULL | NULL | 10005
--> UPDATE ROW | 1 | 1 | 5005
--> UPDATE ROW | 1251 | 1251 | 5005
--> UPDATE ROW | 2501 | 2501 | 5005
--> UPDATE ROW | 3751 | 3751 | 5005
--> UPDATE STATEMENT | NULL | NULL | 5005
SELECT what FROM seen ORDER BY id;
--> [what text]
--> UPDATE ROW
--> UPDATE ROW
--> UPDATE ROW
--> UPDATE ROW
--> UPDATE STATEMENT
--> INSERT ROW
--> INSERT ROW
--> INSERT ROW
--> INSERT STATEMENT
--> DELETE ROW
--> DELETE ROW
--> DELETE ROW
--> DELETE STATEMENT
UPDATE entry SET (note, n) = (SELECT 'x');
--> ERROR 42601: number of columns does not match number of values
