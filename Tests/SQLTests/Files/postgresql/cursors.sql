-- DECLARE, FETCH, MOVE and CLOSE.
CREATE TABLE steps (n int PRIMARY KEY, word text);
--> CREATE TABLE
INSERT INTO steps SELECT i, 'step ' || i FROM generate_series(1, 10) i;
--> INSERT 0 10
BEGIN;
--> BEGIN
DECLARE c SCROLL CURSOR FOR SELECT * FROM steps ORDER BY n;
--> DECLARE CURSOR
FETCH c;
--> [n int4 | word text]
--> 1 | step 1
--> FETCH 1
FETCH 2 FROM c;
--> [n int4 | word text]
--> 2 | step 2
--> 3 | step 3
--> FETCH 2
FETCH FORWARD 2 IN c;
--> [n int4 | word text]
--> 4 | step 4
--> 5 | step 5
--> FETCH 2
FETCH PRIOR FROM c;
--> [n int4 | word text]
--> 4 | step 4
--> FETCH 1
FETCH BACKWARD 2 FROM c;
--> [n int4 | word text]
--> 2 | step 2
--> 3 | step 3
--> FETCH 2
FETCH RELATIVE 3 FROM c;
--> [n int4 | word text]
--> 5 | step 5
--> FETCH 1
FETCH RELATIVE 0 FROM c;
--> [n int4 | word text]
--> 5 | step 5
--> FETCH 1
FETCH 0 FROM c;
--> [n int4 | word text]
--> 5 | step 5
--> FETCH 1
FETCH ABSOLUTE 3 FROM c;
--> [n int4 | word text]
--> 3 | step 3
--> FETCH 1
FETCH ABSOLUTE -2 FROM c;
--> [n int4 | word text]
--> 9 | step 9
--> FETCH 1
FETCH ALL FROM c;
--> [n int4 | word text]
--> 10 | step 10
--> FETCH 1
FETCH NEXT FROM c;
--> [n int4 | word text]
--> FETCH 0
FETCH PRIOR FROM c;
--> [n int4 | word text]
--> 10 | step 10
--> FETCH 1
FETCH LAST FROM c;
--> [n int4 | word text]
--> 10 | step 10
--> FETCH 1
FETCH FIRST FROM c;
--> [n int4 | word text]
--> 1 | step 1
--> FETCH 1
FETCH ABSOLUTE 0 FROM c;
--> [n int4 | word text]
--> FETCH 0
FETCH ABSOLUTE 11 FROM c;
--> [n int4 | word text]
--> FETCH 0
FETCH BACKWARD ALL FROM c;
--> [n int4 | word text]
--> 1 | step 1
--> 10 | step 10
--> 2 | step 2
--> 3 | step 3
--> 4 | step 4
--> 5 | step 5
--> 6 | step 6
--> 7 | step 7
--> 8 | step 8
--> 9 | step 9
--> FETCH 10
MOVE 4 FROM c;
--> MOVE 4
FETCH c;
--> [n int4 | word text]
--> 5 | step 5
--> FETCH 1
MOVE ALL IN c;
--> MOVE 5
MOVE BACKWARD 3 IN c;
--> MOVE 3
FETCH c;
--> [n int4 | word text]
--> 9 | step 9
--> FETCH 1
SELECT name, is_holdable, is_binary, is_scrollable FROM pg_cursors;
--> [name text | is_holdable bool | is_binary bool | is_scrollable bool]
--> c | f | f | t
DECLARE c CURSOR FOR SELECT 1;
--> ERROR 42P03: cursor "c" already exists
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
DECLARE c NO SCROLL CURSOR FOR SELECT n FROM steps ORDER BY n;
--> DECLARE CURSOR
FETCH 3 FROM c;
--> [n int4]
--> 1
--> 2
--> 3
--> FETCH 3
UPDATE steps SET n = n + 100 WHERE n = 5;
--> UPDATE 1
FETCH 3 FROM c;
--> [n int4]
--> 4
--> 5
--> 6
--> FETCH 3
CLOSE c;
--> CLOSE CURSOR
FETCH c;
--> ERROR 34000: cursor "c" does not exist
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
DECLARE lasting CURSOR WITH HOLD FOR SELECT n FROM steps ORDER BY n;
--> DECLARE CURSOR
DECLARE short CURSOR FOR SELECT n FROM steps ORDER BY n;
--> DECLARE CURSOR
FETCH lasting;
--> [n int4]
--> 1
--> FETCH 1
COMMIT;
--> COMMIT
FETCH lasting;
--> [n int4]
--> 2
--> FETCH 1
FETCH short;
--> ERROR 34000: cursor "short" does not exist
CLOSE lasting;
--> CLOSE CURSOR
DECLARE alone CURSOR WITH HOLD FOR SELECT n, word FROM steps WHERE n > 7 ORDER BY n;
--> DECLARE CURSOR
FETCH ALL alone;
--> [n int4 | word text]
--> 10 | step 10
--> 8 | step 8
--> 9 | step 9
--> FETCH 3
CLOSE ALL;
--> CLOSE CURSOR ALL
FETCH alone;
--> ERROR 34000: cursor "alone" does not exist
CLOSE alone;
--> ERROR 34000: cursor "alone" does not exist
BEGIN;
--> BEGIN
SAVEPOINT s;
--> SAVEPOINT
DECLARE inner_one CURSOR FOR SELECT 1;
--> DECLARE CURSOR
ROLLBACK TO s;
--> ROLLBACK
FETCH inner_one;
--> ERROR 34000: cursor "inner_one" does not exist
ROLLBACK;
--> ROLLBACK
DROP TABLE steps;
--> DROP TABLE
