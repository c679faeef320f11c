-- A statement's subqueries and STABLE functions do not see what the statement, its triggers or its functions have written.
CREATE TABLE t (id int PRIMARY KEY, v int, w int);
--> CREATE TABLE
CREATE FUNCTION peek(x int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN PERFORM FROM t; RETURN x; END $$;
--> CREATE FUNCTION
CREATE FUNCTION pure(x int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN x; END $$;
--> CREATE FUNCTION
CREATE FUNCTION total() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT coalesce(sum(v), 0) FROM t); END $$;
--> CREATE FUNCTION
INSERT INTO t VALUES (1, peek(1), total()), (2, peek(2), total()), (3, peek(3), total()) RETURNING *;
--> [id int4 | v int4 | w int4]
--> 1 | 1 | 0
--> 2 | 2 | 0
--> 3 | 3 | 0
--> INSERT 0 3
UPDATE t SET v = peek(v) + 1 WHERE id = 1 RETURNING v;
--> [v int4]
--> 2
--> UPDATE 1
UPDATE t SET (v, w) = (SELECT pure(t.id), 2) RETURNING *;
--> [id int4 | v int4 | w int4]
--> 1 | 1 | 2
--> 2 | 2 | 2
--> 3 | 3 | 2
--> UPDATE 3
UPDATE t SET (v, w) = (SELECT peek(t.id), 3) RETURNING *;
--> [id int4 | v int4 | w int4]
--> 1 | 1 | 3
--> 2 | 2 | 3
--> 3 | 3 | 3
--> UPDATE 3
UPDATE t SET v = (SELECT peek(o.v) FROM t o WHERE o.id = 4 - t.id) RETURNING *;
--> [id int4 | v int4 | w int4]
--> 1 | 3 | 3
--> 2 | 2 | 3
--> 3 | 1 | 3
--> UPDATE 3
UPDATE t SET v = peek(v), w = CASE WHEN peek(id) > 5 THEN (SELECT id FROM t) ELSE total() END RETURNING *;
--> [id int4 | v int4 | w int4]
--> 1 | 3 | 6
--> 2 | 2 | 6
--> 3 | 1 | 6
--> UPDATE 3
UPDATE t SET v = v + 10 RETURNING id, v, (SELECT v FROM t o WHERE o.id = t.id) AS before, total();
--> [id int4 | v int4 | before int4 | total int4]
--> 1 | 13 | 3 | 6
--> 2 | 12 | 2 | 6
--> 3 | 11 | 1 | 6
--> UPDATE 3
INSERT INTO t VALUES (4, 1, 0) RETURNING (SELECT count(*) FROM t);
--> [count int8]
--> 3
--> INSERT 0 1
DELETE FROM t WHERE id = 4 RETURNING (SELECT count(*) FROM t), total();
--> [count int8 | total int4]
--> 4 | 37
--> DELETE 1
INSERT INTO t VALUES (1, 0, 0), (2, 0, 0) ON CONFLICT (id) DO UPDATE SET v = (SELECT sum(v) FROM t) + excluded.id + t.v RETURNING *;
--> [id int4 | v int4 | w int4]
--> 1 | 50 | 6
--> 2 | 50 | 6
--> INSERT 0 2
WITH u AS (UPDATE t SET v = id RETURNING id) SELECT id, total() FROM u;
--> [id int4 | total int4]
--> 1 | 111
--> 2 | 111
--> 3 | 111
ALTER TABLE t ALTER v SET DEFAULT peek(1), ALTER w SET DEFAULT total();
--> ALTER TABLE
COPY t (id) FROM STDIN;
5
6
\.
--> COPY 2
SELECT * FROM t;
--> [id int4 | v int4 | w int4]
--> 1 | 1 | 6
--> 2 | 2 | 6
--> 3 | 3 | 6
--> 5 | 1 | 6
--> 6 | 1 | 6
-- They do see the transaction's earlier statements, under each isolation level.
BEGIN;
--> BEGIN
UPDATE t SET v = 100 WHERE id = 1;
--> UPDATE 1
UPDATE t SET v = peek(v + 1), w = total() + peek(0) RETURNING *, (SELECT sum(v) FROM t);
--> [id int4 | v int4 | w int4 | sum int8]
--> 1 | 101 | 107 | 107
--> 2 | 3 | 107 | 107
--> 3 | 4 | 107 | 107
--> 5 | 2 | 107 | 107
--> 6 | 2 | 107 | 107
--> UPDATE 5
SAVEPOINT s;
--> SAVEPOINT
DELETE FROM t WHERE id > 3 RETURNING id, total();
--> [id int4 | total int4]
--> 5 | 112
--> 6 | 112
--> DELETE 2
ROLLBACK TO s;
--> ROLLBACK
UPDATE t SET v = 0 WHERE id = 5 RETURNING total();
--> [total int4]
--> 112
--> UPDATE 1
SELECT total();
--> [total int4]
--> 110
COMMIT;
--> COMMIT
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
UPDATE t SET v = 7 WHERE id = 1;
--> UPDATE 1
UPDATE t SET v = 8 WHERE id = 1 RETURNING (SELECT v FROM t WHERE id = 1);
--> [v int4]
--> 7
--> UPDATE 1
-- session: other
INSERT INTO t VALUES (9, 9, 9);
--> INSERT 0 1
-- session: main
COMMIT;
--> COMMIT
-- A shard gets the definition of an earlier ALTER only with the statement.
BEGIN;
--> BEGIN
ALTER TABLE t ADD z int;
--> ALTER TABLE
UPDATE t SET v = total() + peek(0) RETURNING id, v;
--> [id int4 | v int4]
--> 1 | 26
--> 2 | 26
--> 3 | 26
--> 5 | 26
--> 6 | 26
--> 9 | 26
--> UPDATE 6
ROLLBACK;
--> ROLLBACK
-- One snapshot for all subqueries, although the statement waits and searches again.
CREATE TABLE other (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO other VALUES (2, 2);
--> INSERT 0 1
-- session: other
BEGIN;
--> BEGIN
UPDATE t SET v = 100 WHERE id = 2;
--> UPDATE 1
UPDATE other SET v = v + 100;
--> UPDATE 1
-- session: main
INSERT INTO t VALUES (1, 0, 0), (2, 0, 0), (3, 0, 0) ON CONFLICT (id) DO UPDATE SET v = (SELECT sum(v) FROM other) RETURNING id, v;
--> waits
-- session: other
COMMIT;
--> COMMIT
-- session: main
\answer
--> [id int4 | v int4]
--> 1 | 2
--> 2 | 2
--> 3 | 2
--> INSERT 0 3
-- session: other
BEGIN;
--> BEGIN
UPDATE t SET v = 100 WHERE id = 2;
--> UPDATE 1
UPDATE other SET v = v + 100;
--> UPDATE 1
-- session: main
WITH a AS MATERIALIZED (SELECT sum(v) AS first FROM other),
  w AS (UPDATE t SET v = t.v + 1 FROM other, a WHERE other.id = t.id RETURNING t.v)
  SELECT first, (SELECT sum(v) FROM other) AS second, w.v FROM a, w;
--> waits
-- session: other
COMMIT;
--> COMMIT
-- session: main
\answer
--> [first int8 | second int8 | v int4]
--> 102 | 102 | 101
-- differs: after the wait, the whole statement runs again on a later snapshot
--< [first int8 | second int8 | v int4]
--< 202 | 202 | 101
-- The second run leaves no trace of the first: one row, with the first number.
CREATE TABLE trail (id serial PRIMARY KEY, seen bigint);
--> CREATE TABLE
-- session: other
BEGIN;
--> BEGIN
UPDATE t SET v = 100 WHERE id = 2;
--> UPDATE 1
-- session: main
WITH a AS (INSERT INTO trail (seen) SELECT sum(v) FROM other RETURNING id)
  UPDATE t SET v = t.v + a.id FROM other, a WHERE other.id = t.id RETURNING t.v;
--> waits
-- session: other
COMMIT;
--> COMMIT
-- session: main
\answer
--> [v int4]
--> 101
--> UPDATE 1
SELECT id, seen, nextval('trail_id_seq') FROM trail;
--> [id int4 | seen int8 | nextval int8]
--> 1 | 202 | 2
-- More rows than one slice.
CREATE TABLE many (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO many SELECT n, 1 FROM generate_series(1, 4500) n;
--> INSERT 0 4500
WITH u AS (UPDATE many SET v = 2 RETURNING (SELECT sum(v) FROM many) AS seen) SELECT DISTINCT seen FROM u;
--> [seen int8]
--> 4500
-- What a BEFORE trigger writes.
CREATE TABLE source (n int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE target (n int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO source VALUES (1);
--> INSERT 0 1
CREATE FUNCTION feed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO source VALUES (99); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER feed BEFORE INSERT ON target FOR EACH STATEMENT EXECUTE FUNCTION feed();
--> CREATE TRIGGER
INSERT INTO target SELECT * FROM source RETURNING *;
--> [n int4]
--> 1
--> INSERT 0 1
-- WHEN of a BEFORE trigger sees the earlier rows.
CREATE TABLE seat (n int PRIMARY KEY, is_first boolean);
--> CREATE TABLE
CREATE FUNCTION taken() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM seat); END $$;
--> CREATE FUNCTION
CREATE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.is_first = true; RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER mark BEFORE INSERT ON seat FOR EACH ROW WHEN (taken() = 0) EXECUTE FUNCTION mark();
--> CREATE TRIGGER
INSERT INTO seat VALUES (1), (2) RETURNING *;
--> [n int4 | is_first bool]
--> 1 | t
--> 2 | NULL
--> INSERT 0 2
-- A function that is computed once reads a shard to which the query sends a request too.
CREATE TABLE drawn (v int);
--> CREATE TABLE
CREATE TABLE urn (id int PRIMARY KEY);
--> CREATE TABLE
CREATE FUNCTION drawn_count() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM drawn); END';
--> CREATE FUNCTION
INSERT INTO urn SELECT generate_series(1, 8);
--> INSERT 0 8
BEGIN;
--> BEGIN
INSERT INTO drawn SELECT generate_series(1, 8);
--> INSERT 0 8
UPDATE urn SET id = id;
--> UPDATE 8
INSERT INTO drawn SELECT drawn_count() + id FROM urn ORDER BY id DESC;
--> INSERT 0 8
SELECT drawn_count() + id AS v FROM urn ORDER BY id DESC LIMIT 2;
--> [v int4]
--> 24
--> 23
COMMIT;
--> COMMIT
-- A statement does not see what its BEFORE STATEMENT triggers write.
CREATE TABLE chore (id int PRIMARY KEY, done bool);
--> CREATE TABLE
CREATE TABLE wanted (id int PRIMARY KEY);
--> CREATE TABLE
CREATE FUNCTION add_chore() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN INSERT INTO chore SELECT max(id) + 1, false FROM chore; INSERT INTO wanted SELECT max(id) + 1 FROM wanted; RETURN NULL; END';
--> CREATE FUNCTION
INSERT INTO chore VALUES (1, false), (2, false);
--> INSERT 0 2
INSERT INTO wanted VALUES (1);
--> INSERT 0 1
CREATE TRIGGER more BEFORE UPDATE OR DELETE ON chore EXECUTE FUNCTION add_chore();
--> CREATE TRIGGER
UPDATE chore SET done = true;
--> UPDATE 2
DELETE FROM chore WHERE id IN (SELECT id FROM wanted);
--> DELETE 2
MERGE INTO chore USING wanted ON chore.id = wanted.id WHEN MATCHED THEN UPDATE SET done = NULL;
--> MERGE 1
SELECT * FROM chore;
--> [id int4 | done bool]
--> 3 | NULL
--> 4 | f
--> 5 | f
-- It does see the settings and sequences as they leave them.
SET app.chore = 0;
--> SET
CREATE SEQUENCE round;
--> CREATE SEQUENCE
CREATE FUNCTION next_round() RETURNS trigger LANGUAGE plpgsql AS
  $$BEGIN PERFORM nextval('round'); EXECUTE 'SET LOCAL app.chore = 4'; RETURN NULL; END$$;
--> CREATE FUNCTION
CREATE TRIGGER round BEFORE UPDATE ON chore EXECUTE FUNCTION next_round();
--> CREATE TRIGGER
UPDATE chore SET id = id + 100 * currval('round') WHERE id >= current_setting('app.chore')::int;
--> UPDATE 2
SELECT * FROM chore;
--> [id int4 | done bool]
--> 104 | f
--> 105 | f
--> 3 | NULL
--> 6 | f
-- An upsert's first row frees the value that its last row takes.
CREATE TABLE badge (id int PRIMARY KEY, number int UNIQUE);
--> CREATE TABLE
INSERT INTO badge VALUES (1, 1);
--> INSERT 0 1
INSERT INTO badge VALUES (1, 0), (2, 2), (3, 3), (4, 4), (5, 5), (6, 6), (7, 7), (10, 1)
  ON CONFLICT (id) DO UPDATE SET number = (SELECT min(id) + 100 FROM wanted);
--> INSERT 0 8
SELECT * FROM badge;
--> [id int4 | number int4]
--> 1 | 101
--> 10 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4
--> 5 | 5
--> 6 | 6
--> 7 | 7
