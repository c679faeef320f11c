-- While a statement waits for a row, it holds no later one.
CREATE TABLE account (id int PRIMARY KEY, cents int);
--> CREATE TABLE
INSERT INTO account SELECT g, 0 FROM generate_series(1, 9) g;
--> INSERT 0 9
BEGIN;
--> BEGIN
SELECT id FROM account ORDER BY id LIMIT 1 FOR UPDATE;
--> [id int4]
--> 1
SELECT id FROM account WHERE id = 3 FOR UPDATE;
--> [id int4]
--> 3
-- session: query
SELECT id FROM account WHERE id > 1 ORDER BY id FOR UPDATE;
--> waits
-- session: main
SELECT id FROM account WHERE id > 3 FOR UPDATE NOWAIT;
--> [id int4]
--> 4
--> 5
--> 6
--> 7
--> 8
--> 9
COMMIT;
--> COMMIT
-- session: query
\answer
--> [id int4]
--> 2
--> 3
--> 4
--> 5
--> 6
--> 7
--> 8
--> 9
-- session: main
BEGIN;
--> BEGIN
SELECT id FROM account WHERE id = 3 FOR UPDATE;
--> [id int4]
--> 3
-- session: update
UPDATE account SET cents = cents + 1 WHERE id IN (2, 3, 4, 5, 6, 7, 8, 9);
--> waits
-- session: main
SELECT id FROM account WHERE id > 3 FOR UPDATE NOWAIT;
--> [id int4]
--> 4
--> 5
--> 6
--> 7
--> 8
--> 9
COMMIT;
--> COMMIT
-- session: update
\answer
--> UPDATE 8
-- session: main
BEGIN;
--> BEGIN
SELECT id FROM account WHERE id = 7 FOR UPDATE;
--> [id int4]
--> 7
-- session: upsert
INSERT INTO account SELECT g, 1 FROM generate_series(9, 1, -1) g ON CONFLICT (id) DO UPDATE SET cents = account.cents + 10;
--> waits
-- session: main
SELECT id FROM account WHERE id < 7 FOR UPDATE NOWAIT;
--> [id int4]
--> 1
--> 2
--> 3
--> 4
--> 5
--> 6
COMMIT;
--> COMMIT
-- session: upsert
\answer
--> INSERT 0 9
SELECT sum(cents) FROM account;
--> [sum int8]
--> 98
