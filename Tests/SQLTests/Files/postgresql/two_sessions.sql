-- What a second session sees, and what it waits for.
CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
--> CREATE TABLE
CREATE TABLE payment (id int PRIMARY KEY, account int REFERENCES account);
--> CREATE TABLE
INSERT INTO account VALUES (1, 100), (2, 100), (3, 100);
--> INSERT 0 3
BEGIN;
--> BEGIN
UPDATE account SET balance = balance - 10 WHERE id = 1;
--> UPDATE 1
INSERT INTO payment VALUES (1, 1);
--> INSERT 0 1
-- session: b
SELECT sum(balance), (SELECT count(*) FROM payment) FROM account;
--> [sum int8 | count int8]
--> 300 | 0
UPDATE account SET balance = balance + 1 WHERE id = 2;
--> UPDATE 1
SELECT id FROM account WHERE id = 1 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "account"
SELECT id FROM account ORDER BY id FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 2
--> 3
UPDATE account SET balance = balance * 2 WHERE id = 1 RETURNING balance;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [balance int4]
--> 180
--> UPDATE 1
-- The second insert of a key waits for the outcome of the first.
BEGIN;
--> BEGIN
INSERT INTO account VALUES (4, 1);
--> INSERT 0 1
-- session: main
INSERT INTO account VALUES (4, 2);
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> ERROR 23505: duplicate key value violates unique constraint "account_pkey"
BEGIN;
--> BEGIN
INSERT INTO account VALUES (5, 1);
--> INSERT 0 1
-- session: b
INSERT INTO account VALUES (5, 2) ON CONFLICT (id) DO UPDATE SET balance = account.balance + 10 RETURNING balance;
--> waits
-- session: main
ROLLBACK;
--> ROLLBACK
-- session: b
\answer
--> [balance int4]
--> 2
--> INSERT 0 1
-- A row that refers to a key keeps it, and leaves its other columns free.
BEGIN;
--> BEGIN
INSERT INTO payment VALUES (2, 3);
--> INSERT 0 1
-- session: main
UPDATE account SET balance = 7 WHERE id = 3;
--> UPDATE 1
DELETE FROM account WHERE id = 3;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> ERROR 23503: update or delete on table "account" violates foreign key constraint "payment_account_fkey" on table "payment"
BEGIN;
--> BEGIN
SELECT id FROM account WHERE id = 2 FOR SHARE;
--> [id int4]
--> 2
-- session: b
SELECT id FROM account WHERE id = 2 FOR SHARE NOWAIT;
--> [id int4]
--> 2
SET lock_timeout = '50ms';
--> SET
DELETE FROM account WHERE id = 2;
--> ERROR 55P03: canceling statement due to lock timeout
RESET lock_timeout;
--> RESET
-- session: main
COMMIT;
--> COMMIT
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT balance FROM account WHERE id = 2;
--> [balance int4]
--> 101
-- session: b
UPDATE account SET balance = 0 WHERE id = 2;
--> UPDATE 1
-- session: main
SELECT balance FROM account WHERE id = 2;
--> [balance int4]
--> 101
UPDATE account SET balance = 1 WHERE id = 2;
--> ERROR 40001: could not serialize access due to concurrent update
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
LOCK TABLE account IN EXCLUSIVE MODE;
--> LOCK TABLE
CREATE TABLE unseen (id int);
--> CREATE TABLE
-- session: b
SELECT count(*) FROM account;
--> [count int8]
--> 5
SELECT * FROM unseen;
--> ERROR 42P01: relation "unseen" does not exist
SET lock_timeout = '50ms';
--> SET
INSERT INTO account VALUES (6, 6);
--> ERROR 55P03: canceling statement due to lock timeout
-- session: main
COMMIT;
--> COMMIT
-- session: b
RESET lock_timeout;
--> RESET
INSERT INTO account VALUES (6, 6);
--> INSERT 0 1
SELECT * FROM unseen;
--> [id int4]
SELECT * FROM account ORDER BY id;
--> [id int4 | balance int4]
--> 1 | 180
--> 2 | 0
--> 3 | 7
--> 4 | 1
--> 5 | 2
--> 6 | 6
