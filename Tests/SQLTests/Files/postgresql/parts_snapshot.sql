-- Under READ COMMITTED, the UPDATE and DELETE of a WITH statement find only rows that its other parts see.
CREATE TABLE item (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE archive (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO item VALUES (1, 10), (2, 20);
--> INSERT 0 2

-- A row that comes while the copy waits is not deleted.
BEGIN;
--> BEGIN
INSERT INTO archive VALUES (1, 0);
--> INSERT 0 1
-- session: b
WITH copied AS (INSERT INTO archive SELECT * FROM item RETURNING id) DELETE FROM item WHERE (SELECT count(*) FROM copied) > 0;
--> waits
-- session: c
INSERT INTO item VALUES (3, 30);
--> INSERT 0 1
-- session: main
ROLLBACK;
--> ROLLBACK
-- session: b
\answer
--> DELETE 2
SELECT 'item', * FROM item UNION ALL SELECT 'archive', * FROM archive;
--> [?column? text | id int4 | n int4]
--> archive | 1 | 10
--> archive | 2 | 20
--> item | 3 | 30

-- Nor is it lost if the DELETE itself waits.
-- session: main
BEGIN;
--> BEGIN
UPDATE item SET n = n WHERE id = 3;
--> UPDATE 1
INSERT INTO item VALUES (4, 40);
--> INSERT 0 1
-- session: b
WITH copied AS (INSERT INTO archive SELECT * FROM item), gone AS (DELETE FROM item RETURNING id) SELECT min(id) FROM gone;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [min int4]
--> 3
SELECT * FROM item UNION ALL SELECT * FROM archive;
--> [id int4 | n int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 4 | 40

-- A row that another transaction has changed is updated from its newest version.
-- session: main
INSERT INTO item VALUES (5, 50);
--> INSERT 0 1
BEGIN;
--> BEGIN
UPDATE item SET n = n + 1 WHERE id = 5;
--> UPDATE 1
-- session: b
WITH taken AS (UPDATE archive SET n = n - 5 WHERE id = 1) UPDATE item SET n = n + 5 WHERE id = 5 RETURNING n;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [n int4]
--> 56
--> UPDATE 1
SELECT n FROM archive WHERE id = 1;
--> [n int4]
--> 5
