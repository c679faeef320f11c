-- Under READ COMMITTED, the UPDATE and DELETE of a WITH statement find only rows that its other parts see.
CREATE TABLE item (id int PRIMARY KEY, n int);
CREATE TABLE archive (id int PRIMARY KEY, n int);
INSERT INTO item VALUES (1, 10), (2, 20);

-- A row that comes while the copy waits is not deleted.
BEGIN;
INSERT INTO archive VALUES (1, 0);
-- session: b
WITH copied AS (INSERT INTO archive SELECT * FROM item RETURNING id) DELETE FROM item WHERE (SELECT count(*) FROM copied) > 0;
-- session: c
INSERT INTO item VALUES (3, 30);
-- session: main
ROLLBACK;
-- session: b
\answer
SELECT 'item', * FROM item UNION ALL SELECT 'archive', * FROM archive;

-- Nor is it lost if the DELETE itself waits.
-- session: main
BEGIN;
UPDATE item SET n = n WHERE id = 3;
INSERT INTO item VALUES (4, 40);
-- session: b
WITH copied AS (INSERT INTO archive SELECT * FROM item), gone AS (DELETE FROM item RETURNING id) SELECT min(id) FROM gone;
-- session: main
COMMIT;
-- session: b
\answer
SELECT * FROM item UNION ALL SELECT * FROM archive;

-- A row that another transaction has changed is updated from its newest version.
-- session: main
INSERT INTO item VALUES (5, 50);
BEGIN;
UPDATE item SET n = n + 1 WHERE id = 5;
-- session: b
WITH taken AS (UPDATE archive SET n = n - 5 WHERE id = 1) UPDATE item SET n = n + 5 WHERE id = 5 RETURNING n;
-- session: main
COMMIT;
-- session: b
\answer
SELECT n FROM archive WHERE id = 1;
