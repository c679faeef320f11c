-- What a second session sees, and what it waits for.
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
CREATE TABLE payment (id int PRIMARY KEY, account int REFERENCES account);
INSERT INTO account VALUES (1, 100), (2, 100), (3, 100);
BEGIN;
UPDATE account SET balance = balance - 10 WHERE id = 1;
INSERT INTO payment VALUES (1, 1);
-- session: b
SELECT sum(balance), (SELECT count(*) FROM payment) FROM account;
UPDATE account SET balance = balance + 1 WHERE id = 2;
SELECT id FROM account WHERE id = 1 FOR UPDATE NOWAIT;
SELECT id FROM account ORDER BY id FOR UPDATE SKIP LOCKED;
UPDATE account SET balance = balance * 2 WHERE id = 1 RETURNING balance;
-- session: main
COMMIT;
-- session: b
\answer
-- The second insert of a key waits for the outcome of the first.
BEGIN;
INSERT INTO account VALUES (4, 1);
-- session: main
INSERT INTO account VALUES (4, 2);
-- session: b
COMMIT;
-- session: main
\answer
BEGIN;
INSERT INTO account VALUES (5, 1);
-- session: b
INSERT INTO account VALUES (5, 2) ON CONFLICT (id) DO UPDATE SET balance = account.balance + 10 RETURNING balance;
-- session: main
ROLLBACK;
-- session: b
\answer
-- A row that refers to a key keeps it, and leaves its other columns free.
BEGIN;
INSERT INTO payment VALUES (2, 3);
-- session: main
UPDATE account SET balance = 7 WHERE id = 3;
DELETE FROM account WHERE id = 3;
-- session: b
COMMIT;
-- session: main
\answer
BEGIN;
SELECT id FROM account WHERE id = 2 FOR SHARE;
-- session: b
SELECT id FROM account WHERE id = 2 FOR SHARE NOWAIT;
SET lock_timeout = '50ms';
DELETE FROM account WHERE id = 2;
RESET lock_timeout;
-- session: main
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT balance FROM account WHERE id = 2;
-- session: b
UPDATE account SET balance = 0 WHERE id = 2;
-- session: main
SELECT balance FROM account WHERE id = 2;
UPDATE account SET balance = 1 WHERE id = 2;
ROLLBACK;
BEGIN;
LOCK TABLE account IN EXCLUSIVE MODE;
CREATE TABLE unseen (id int);
-- session: b
SELECT count(*) FROM account;
SELECT * FROM unseen;
INSERT INTO account VALUES (6, 6);
-- session: main
COMMIT;
-- session: b
\answer
SELECT * FROM unseen;
SELECT * FROM account ORDER BY id;
