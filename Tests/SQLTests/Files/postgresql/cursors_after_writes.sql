-- A cursor whose rows are still on their way within the transaction, when other statements come.
CREATE TABLE job (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE other (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO job SELECT g, 0 FROM generate_series(1, 400) g;
--> INSERT 0 400
BEGIN;
--> BEGIN
UPDATE job SET n = 1 WHERE id IN (1, 399);
--> UPDATE 2
DECLARE c CURSOR FOR SELECT id, n, repeat('x', 9000 + id) AS wide FROM job ORDER BY id;
--> DECLARE CURSOR
FETCH c;
--> [id int4 | n int4 | wide text]
--> 1 | 1 | (9001 bytes, SHA-256 13acc4a74b42a501)
--> FETCH 1
UPDATE job SET n = 2 WHERE id > 398;
--> UPDATE 2
MOVE 397 IN c;
--> MOVE 397
FETCH ALL c;
--> [id int4 | n int4 | wide text]
--> 399 | 1 | (9399 bytes, SHA-256 555a571811986553)
--> 400 | 0 | (9400 bytes, SHA-256 81afb5ec6ca8a0d2)
--> FETCH 2
CLOSE c;
--> CLOSE CURSOR
DECLARE c CURSOR FOR SELECT id, n, repeat('x', 9000 + id) AS wide FROM job ORDER BY id;
--> DECLARE CURSOR
FETCH c;
--> [id int4 | n int4 | wide text]
--> 1 | 1 | (9001 bytes, SHA-256 13acc4a74b42a501)
--> FETCH 1
CLOSE c;
--> CLOSE CURSOR
UPDATE job SET n = 3 WHERE id = 2;
--> UPDATE 1
INSERT INTO other VALUES (1);
--> INSERT 0 1
DECLARE c CURSOR FOR SELECT id, n, repeat('x', 9000 + id) AS wide FROM job ORDER BY id;
--> DECLARE CURSOR
DECLARE d CURSOR FOR SELECT id, repeat('y', 9000 + id) AS wide FROM job WHERE id > 1 ORDER BY id;
--> DECLARE CURSOR
FETCH d;
--> [id int4 | wide text]
--> 2 | (9002 bytes, SHA-256 0f37bd432a65ba29)
--> FETCH 1
FETCH c;
--> [id int4 | n int4 | wide text]
--> 1 | 1 | (9001 bytes, SHA-256 13acc4a74b42a501)
--> FETCH 1
FETCH d;
--> [id int4 | wide text]
--> 3 | (9003 bytes, SHA-256 85ca883b078a9cbf)
--> FETCH 1
COMMIT;
--> COMMIT
SELECT * FROM job WHERE n > 0;
--> [id int4 | n int4]
--> 1 | 1
--> 2 | 3
--> 399 | 2
--> 400 | 2
-- It outlasts another statement's error.
BEGIN;
--> BEGIN
UPDATE job SET n = 4 WHERE id = 3;
--> UPDATE 1
DECLARE c CURSOR FOR SELECT id, n, repeat('x', 9000 + id) AS wide FROM job ORDER BY id;
--> DECLARE CURSOR
FETCH c;
--> [id int4 | n int4 | wide text]
--> 1 | 1 | (9001 bytes, SHA-256 13acc4a74b42a501)
--> FETCH 1
SAVEPOINT t;
--> SAVEPOINT
SELECT * FROM missing;
--> ERROR 42P01: relation "missing" does not exist
ROLLBACK TO t;
--> ROLLBACK
MOVE 397 IN c;
--> MOVE 397
FETCH c;
--> [id int4 | n int4 | wide text]
--> 399 | 2 | (9399 bytes, SHA-256 555a571811986553)
--> FETCH 1
COMMIT;
--> COMMIT
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
UPDATE job SET n = 5 WHERE id = 4;
--> UPDATE 1
DECLARE c CURSOR FOR SELECT id, n, repeat('x', 9000 + id) AS wide FROM job ORDER BY id;
--> DECLARE CURSOR
FETCH c;
--> [id int4 | n int4 | wide text]
--> 1 | 1 | (9001 bytes, SHA-256 13acc4a74b42a501)
--> FETCH 1
COMMIT;
--> COMMIT
BEGIN;
--> BEGIN
UPDATE job SET n = 6 WHERE id = 5;
--> UPDATE 1
DECLARE c CURSOR FOR SELECT id, n, repeat('x', 9000 + id) AS wide FROM job ORDER BY id;
--> DECLARE CURSOR
SELECT * FROM missing;
--> ERROR 42P01: relation "missing" does not exist
ROLLBACK;
--> ROLLBACK
SELECT * FROM job WHERE n > 0;
--> [id int4 | n int4]
--> 1 | 1
--> 2 | 3
--> 3 | 4
--> 399 | 2
--> 4 | 5
--> 400 | 2
-- The message's end commits.
UPDATE job SET n = 7 WHERE id = 6\; DECLARE c CURSOR FOR SELECT id, repeat('x', 9000 + id) AS wide FROM job ORDER BY id\; MOVE 3 IN c;
--> UPDATE 1
--> DECLARE CURSOR
--> MOVE 3
SELECT n FROM job WHERE id = 6;
--> [n int4]
--> 7
