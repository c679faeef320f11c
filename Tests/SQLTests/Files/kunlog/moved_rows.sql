-- A statement that waits in one partition does not miss a row that goes from a later partition to an earlier one.
CREATE TABLE job (id int, state int, n int) PARTITION BY LIST (state);
--> CREATE TABLE
CREATE TABLE job_1 PARTITION OF job FOR VALUES IN (1) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE job_2 PARTITION OF job FOR VALUES IN (2) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE job_3 PARTITION OF job FOR VALUES IN (3) WITH (shard = 2);
--> CREATE TABLE
INSERT INTO job VALUES (1, 2, 0), (2, 3, 0), (3, 3, 0), (4, 3, 0);
--> INSERT 0 4
BEGIN;
--> BEGIN
UPDATE job SET n = 1 WHERE id = 1;
--> UPDATE 1
-- session: b
UPDATE job SET n = n + 10 WHERE id IN (1, 2);
--> waits
-- session: mover
UPDATE job SET state = 1 WHERE state = 3 AND id = 2;
--> UPDATE 1
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 40001: tuple to be locked was already moved to another partition due to concurrent update
SELECT * FROM job ORDER BY id;
--> [id int4 | state int4 | n int4]
--> 1 | 2 | 1
--> 2 | 1 | 0
--> 3 | 3 | 0
--> 4 | 3 | 0
-- Rows that it would not have found may move.
-- session: main
BEGIN;
--> BEGIN
UPDATE job SET n = 2 WHERE id = 1;
--> UPDATE 1
-- session: b
UPDATE job SET n = n + 10 WHERE id IN (1, 3);
--> waits
-- session: mover
UPDATE job SET state = 1 WHERE state = 3 AND id = 4;
--> UPDATE 1
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> UPDATE 2
SELECT * FROM job ORDER BY id;
--> [id int4 | state int4 | n int4]
--> 1 | 2 | 12
--> 2 | 1 | 0
--> 3 | 3 | 10
--> 4 | 1 | 0
-- The same holds for a query that locks rows.
-- session: main
CREATE TABLE job_4 PARTITION OF job FOR VALUES IN (4) WITH (shard = 1);
--> CREATE TABLE
UPDATE job SET state = 4 WHERE id = 3;
--> UPDATE 1
BEGIN;
--> BEGIN
UPDATE job SET n = 3 WHERE id = 1;
--> UPDATE 1
-- session: b
SELECT id FROM job WHERE id IN (1, 3) FOR UPDATE;
--> waits
-- session: mover
UPDATE job SET state = 1 WHERE state = 4 AND id = 3;
--> UPDATE 1
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 40001: tuple to be locked was already moved to another partition due to concurrent update
