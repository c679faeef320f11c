-- A restart draws no numbers from a sequence that no row gets.
CREATE TABLE seat (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO seat VALUES (5, 0), (6, 0), (7, 0);
--> INSERT 0 3
CREATE SEQUENCE round;
--> CREATE SEQUENCE
-- session: b
BEGIN;
--> BEGIN
UPDATE seat SET n = -1 WHERE id = 7;
--> UPDATE 1
-- session: main
UPDATE seat SET n = nextval('round') WHERE n >= 0;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> UPDATE 2
SELECT n FROM seat;
--> [n int4]
--> -1
--> 1
--> 2
