-- Shards work side by side, but a statement that waits for one holds no rows of the others.
CREATE TABLE seat (id int PRIMARY KEY, taken int) PARTITION BY LIST (id);
--> CREATE TABLE
CREATE TABLE seat_1 PARTITION OF seat FOR VALUES IN (1) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE seat_2 PARTITION OF seat FOR VALUES IN (2) WITH (shard = 2);
--> CREATE TABLE
INSERT INTO seat VALUES (1, 0), (2, 0);
--> INSERT 0 2
BEGIN;
--> BEGIN
UPDATE seat SET taken = 1 WHERE id = 1;
--> UPDATE 1
-- session: b
UPDATE seat SET taken = taken + 10;
--> waits
-- session: main
UPDATE seat SET taken = 1 WHERE id = 2;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: b
\answer
--> UPDATE 2
-- session: main
BEGIN;
--> BEGIN
UPDATE seat SET taken = taken + 1 WHERE id = 1;
--> UPDATE 1
-- session: c
BEGIN;
--> BEGIN
UPDATE seat SET taken = taken WHERE taken < 0;
--> UPDATE 0
INSERT INTO seat VALUES (1, 100), (2, 100) ON CONFLICT (id) DO UPDATE SET taken = seat.taken + excluded.taken;
--> waits
-- session: main
UPDATE seat SET taken = taken + 1 WHERE id = 2;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: c
\answer
--> INSERT 0 2
COMMIT;
--> COMMIT
SELECT * FROM seat;
--> [id int4 | taken int4]
--> 1 | 112
--> 2 | 112
