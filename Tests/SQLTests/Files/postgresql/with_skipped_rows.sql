-- An UPDATE checks the new values of a row that WITH has changed, and only then skips it.
CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL CHECK (v > 0), g int GENERATED ALWAYS AS (v * 2) STORED CHECK (g < 100));
--> CREATE TABLE
INSERT INTO t VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
WITH w AS (DELETE FROM t WHERE id = 1 RETURNING id) UPDATE t SET v = NULL WHERE id IN (SELECT id FROM w);
--> ERROR 23502: null value in column "v" of relation "t" violates not-null constraint
WITH w AS (DELETE FROM t WHERE id = 1 RETURNING id) UPDATE t SET v = 50 FROM w WHERE w.id = t.id;
--> ERROR 23514: new row for relation "t" violates check constraint "t_g_check"
WITH w AS (DELETE FROM t WHERE id = 1 RETURNING id) UPDATE t SET v = 1 / (v - 1) WHERE id IN (SELECT id FROM w);
--> ERROR 22012: division by zero
WITH w AS (UPDATE t SET v = 9 WHERE id = 1 RETURNING id) UPDATE t SET v = v - 1 WHERE id IN (SELECT id FROM w);
--> ERROR 23514: new row for relation "t" violates check constraint "t_v_check"
WITH w AS (DELETE FROM t WHERE id = 3 RETURNING id) UPDATE t SET v = v - 1 WHERE id > (SELECT count(*) FROM w);
--> UPDATE 1
-- With a BEFORE trigger, it skips the row first.
CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER same BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION same();
--> CREATE TRIGGER
WITH w AS (DELETE FROM t WHERE id = 1 RETURNING id) UPDATE t SET v = NULL WHERE id IN (SELECT id FROM w);
--> UPDATE 0
SELECT * FROM t;
--> [id int4 | v int4 | g int4]
--> 2 | 1 | 2
