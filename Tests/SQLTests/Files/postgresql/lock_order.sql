-- While a statement waits for a row, it holds no later one.
CREATE TABLE account (id int PRIMARY KEY, cents int);
INSERT INTO account SELECT g, 0 FROM generate_series(1, 9) g;
BEGIN;
SELECT id FROM account ORDER BY id LIMIT 1 FOR UPDATE;
SELECT id FROM account WHERE id = 3 FOR UPDATE;
-- session: query
SELECT id FROM account WHERE id > 1 ORDER BY id FOR UPDATE;
-- session: main
SELECT id FROM account WHERE id > 3 FOR UPDATE NOWAIT;
COMMIT;
-- session: query
\answer
-- session: main
BEGIN;
SELECT id FROM account WHERE id = 3 FOR UPDATE;
-- session: update
UPDATE account SET cents = cents + 1 WHERE id IN (2, 3, 4, 5, 6, 7, 8, 9);
-- session: main
SELECT id FROM account WHERE id > 3 FOR UPDATE NOWAIT;
COMMIT;
-- session: update
\answer
-- session: main
BEGIN;
SELECT id FROM account WHERE id = 7 FOR UPDATE;
-- session: upsert
INSERT INTO account SELECT g, 1 FROM generate_series(9, 1, -1) g ON CONFLICT (id) DO UPDATE SET cents = account.cents + 10;
-- session: main
SELECT id FROM account WHERE id < 7 FOR UPDATE NOWAIT;
COMMIT;
-- session: upsert
\answer
SELECT sum(cents) FROM account;
