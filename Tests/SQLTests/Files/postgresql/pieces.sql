-- What a split table must go on doing. In the layout `pieces`, a table is split before the first statement that is no CREATE or INSERT.
CREATE TABLE account (id int PRIMARY KEY, email text UNIQUE, nick text, is_gone bool NOT NULL DEFAULT false, hits int NOT NULL DEFAULT 0);
--> CREATE TABLE
CREATE UNIQUE INDEX account_nick ON account (lower(nick)) WHERE NOT is_gone;
--> CREATE INDEX
-- unpartitioned: its key gets another type
CREATE TABLE letter (id int PRIMARY KEY, email text REFERENCES account (email) ON UPDATE CASCADE ON DELETE CASCADE,
  account int REFERENCES account ON UPDATE CASCADE ON DELETE CASCADE);
--> CREATE TABLE
-- unpartitioned: it gets a key later
CREATE TABLE journal (what text, n int);
--> CREATE TABLE
INSERT INTO account (id, email, nick) SELECT g, 'a' || g, 'Nick' || g FROM generate_series(1, 30) g;
--> INSERT 0 30
INSERT INTO letter SELECT g, 'a' || g, g FROM generate_series(1, 10) g;
--> INSERT 0 10
INSERT INTO journal SELECT 'old', g % 5 FROM generate_series(1, 20) g;
--> INSERT 0 20
SELECT count(*), sum(id), min(email), max(nick) FROM account;
--> [count int8 | sum int8 | min text | max text]
--> 30 | 465 | a1 | Nick9
SELECT id FROM account WHERE id IN (3, 4, 5, 99) OR email = 'a20' ORDER BY id DESC;
--> [id int4]
--> 20
--> 5
--> 4
--> 3
-- Unique indexes without the key hold across pieces.
INSERT INTO account (id, email) VALUES (31, 'a1');
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
INSERT INTO account (id, email) VALUES (32, 'a1');
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
INSERT INTO account (id, email) VALUES (33, 'a1');
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
INSERT INTO account (id, email) VALUES (34, 'a1');
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
INSERT INTO account (id, email) SELECT g, 'twice' FROM generate_series(31, 32) g;
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
INSERT INTO account (id, nick) VALUES (31, 'NICK2');
--> ERROR 23505: duplicate key value violates unique constraint "account_nick"
INSERT INTO account (id, nick) VALUES (31, 'NICK3');
--> ERROR 23505: duplicate key value violates unique constraint "account_nick"
INSERT INTO account (id, nick) VALUES (31, 'NICK4');
--> ERROR 23505: duplicate key value violates unique constraint "account_nick"
INSERT INTO account (id, nick, is_gone) SELECT 30 + g, 'NICK2', true FROM generate_series(1, 4) g;
--> INSERT 0 4
UPDATE account SET is_gone = false WHERE id = 31;
--> ERROR 23505: duplicate key value violates unique constraint "account_nick"
UPDATE account SET is_gone = false WHERE id = 32;
--> ERROR 23505: duplicate key value violates unique constraint "account_nick"
UPDATE account SET is_gone = false WHERE id = 33;
--> ERROR 23505: duplicate key value violates unique constraint "account_nick"
UPDATE account SET email = 'a11' WHERE id = 12;
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
UPDATE account SET email = 'a11' WHERE id = 13;
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
UPDATE account SET email = 'a11' WHERE id = 14;
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
COPY account (id, email) FROM STDIN;
40	a15
41	a16
42	a17
\.
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
-- Upserts.
INSERT INTO account (id, email) SELECT 100 + g, 'a' || g FROM generate_series(28, 33) g ON CONFLICT DO NOTHING RETURNING id;
--> [id int4]
--> 131
--> 132
--> 133
--> INSERT 0 3
INSERT INTO account (id, email) SELECT 200 + g, 'same' FROM generate_series(1, 6) g ON CONFLICT (email) DO NOTHING RETURNING id;
--> [id int4]
--> 201
--> INSERT 0 1
INSERT INTO account (id, email) SELECT 300 + g, 'a' || g FROM generate_series(1, 5) g
  ON CONFLICT (email) DO UPDATE SET hits = account.hits + 1 RETURNING id, hits;
--> [id int4 | hits int4]
--> 1 | 1
--> 2 | 1
--> 3 | 1
--> 4 | 1
--> 5 | 1
--> INSERT 0 5
INSERT INTO account (id, nick) SELECT 300 + g, 'nick' || g FROM generate_series(1, 5) g
  ON CONFLICT (lower(nick)) WHERE NOT is_gone DO UPDATE SET hits = account.hits + 1 RETURNING id, hits;
--> [id int4 | hits int4]
--> 1 | 2
--> 2 | 2
--> 3 | 2
--> 4 | 2
--> 5 | 2
--> INSERT 0 5
INSERT INTO account (id, email) SELECT 400 + g, 'a' || g FROM generate_series(21, 26) g
  ON CONFLICT (email) DO UPDATE SET id = excluded.id RETURNING id, email;
--> [id int4 | email text]
--> 421 | a21
--> 422 | a22
--> 423 | a23
--> 424 | a24
--> 425 | a25
--> 426 | a26
--> INSERT 0 6
INSERT INTO account (id, email) VALUES (501, 'a1'), (502, 'a1') ON CONFLICT (email) DO UPDATE SET hits = 9;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO account (id, email) VALUES (1, 'a2'), (3, 'a4'), (5, 'a6') ON CONFLICT (id) DO UPDATE SET email = excluded.email;
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
MERGE INTO account USING (VALUES (601, 'a1'), (602, 'a2'), (603, 'a3')) v (id, email) ON account.id = v.id
  WHEN NOT MATCHED THEN INSERT (id, email) VALUES (v.id, v.email);
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
-- A row that gets another key is updated, whatever its new piece.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO journal VALUES (TG_OP, 1); RETURN NULL; END$$;
--> CREATE FUNCTION
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON account FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE account SET id = id + 1000 WHERE id <= 6 RETURNING id, email;
--> [id int4 | email text]
--> 1001 | a1
--> 1002 | a2
--> 1003 | a3
--> 1004 | a4
--> 1005 | a5
--> 1006 | a6
--> UPDATE 6
DROP TRIGGER note ON account;
--> DROP TRIGGER
SELECT what, count(*), sum(n) FROM journal GROUP BY what;
--> [what text | count int8 | sum int8]
--> UPDATE | 6 | 6
--> old | 20 | 40
UPDATE account SET id = id + 1000, email = 'b' || id WHERE id BETWEEN 7 AND 9;
--> UPDATE 3
UPDATE account SET id = 15 WHERE id = 16;
--> ERROR 23505: duplicate key value violates unique constraint "account_pkey"
SELECT * FROM letter;
--> [id int4 | email text | account int4]
--> 1 | a1 | 1001
--> 10 | a10 | 10
--> 2 | a2 | 1002
--> 3 | a3 | 1003
--> 4 | a4 | 1004
--> 5 | a5 | 1005
--> 6 | a6 | 1006
--> 7 | b7 | 1007
--> 8 | b8 | 1008
--> 9 | b9 | 1009
-- Foreign keys find rows by either key.
INSERT INTO letter SELECT g, 'a' || g, g FROM generate_series(11, 16) g;
--> INSERT 0 6
INSERT INTO letter VALUES (20, 'nobody', NULL);
--> ERROR 23503: insert or update on table "letter" violates foreign key constraint "letter_email_fkey"
DELETE FROM account WHERE email IN ('a11', 'a12', 'a13');
--> DELETE 3
SELECT l.id, a.id FROM letter l JOIN account a USING (email);
--> [id int4 | id int4]
--> 1 | 1001
--> 10 | 10
--> 14 | 14
--> 15 | 15
--> 16 | 16
--> 2 | 1002
--> 3 | 1003
--> 4 | 1004
--> 5 | 1005
--> 6 | 1006
--> 7 | 1007
--> 8 | 1008
--> 9 | 1009
-- The second writer of a value waits for the first.
BEGIN;
--> BEGIN
INSERT INTO account (id, email) VALUES (701, 'first');
--> INSERT 0 1
DELETE FROM account WHERE id = 18;
--> DELETE 1
-- session: b
INSERT INTO account (id, email) SELECT g, CASE g WHEN 702 THEN 'first' END FROM generate_series(702, 703) g;
--> waits
-- session: c
INSERT INTO account (id, email) VALUES (704, 'a18');
--> waits
-- session: d
INSERT INTO account (id, email) VALUES (705, 'first') ON CONFLICT (email) DO UPDATE SET hits = 7 RETURNING id;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "account_email_key"
-- session: c
\answer
--> INSERT 0 1
-- session: d
\answer
--> [id int4]
--> 701
--> INSERT 0 1
-- session: main
-- Rows without a key, which then get one.
UPDATE journal SET n = n + 1 WHERE what = 'old';
--> UPDATE 20
DELETE FROM journal WHERE n < 4;
--> DELETE 18
INSERT INTO journal SELECT 'new', g FROM generate_series(6, 9) g RETURNING n;
--> [n int4]
--> 6
--> 7
--> 8
--> 9
--> INSERT 0 4
ALTER TABLE journal ADD PRIMARY KEY (n);
--> ERROR 23505: could not create unique index "journal_pkey"
DELETE FROM journal WHERE what = 'old';
--> DELETE 8
ALTER TABLE journal ADD PRIMARY KEY (n);
--> ALTER TABLE
INSERT INTO journal SELECT 'again' || g, 6 FROM generate_series(1, 1) g;
--> ERROR 23505: duplicate key value violates unique constraint "journal_pkey"
INSERT INTO journal VALUES ('again', 7);
--> ERROR 23505: duplicate key value violates unique constraint "journal_pkey"
INSERT INTO journal VALUES ('again', 8);
--> ERROR 23505: duplicate key value violates unique constraint "journal_pkey"
INSERT INTO journal SELECT 'up', g FROM generate_series(8, 11) g ON CONFLICT (n) DO UPDATE SET what = 'updated';
--> INSERT 0 4
UPDATE journal SET n = n + 100 WHERE n < 9;
--> UPDATE 3
SELECT * FROM journal WHERE n IN (9, 10, 106, 107, 108);
--> [what text | n int4]
--> new | 106
--> new | 107
--> up | 10
--> updated | 108
--> updated | 9
-- Definitions.
CREATE UNIQUE INDEX ON account (hits) WHERE id BETWEEN 1001 AND 1002;
--> ERROR 23505: could not create unique index "account_hits_idx"
ALTER TABLE account ADD COLUMN code int, DROP COLUMN nick;
--> ALTER TABLE
UPDATE account SET code = id;
--> UPDATE 36
CREATE UNIQUE INDEX ON account (code);
--> CREATE INDEX
UPDATE account SET code = 19 WHERE id = 14;
--> ERROR 23505: duplicate key value violates unique constraint "account_code_idx"
UPDATE account SET code = 19 WHERE id = 15;
--> ERROR 23505: duplicate key value violates unique constraint "account_code_idx"
UPDATE account SET code = 19 WHERE id = 17;
--> ERROR 23505: duplicate key value violates unique constraint "account_code_idx"
ALTER TABLE letter ALTER id TYPE bigint;
--> ALTER TABLE
SELECT email FROM letter WHERE id = 14;
--> [email text]
--> a14
BEGIN;
--> BEGIN
TRUNCATE letter;
--> TRUNCATE TABLE
INSERT INTO letter SELECT g, NULL, NULL FROM generate_series(1, 6) g;
--> INSERT 0 6
SELECT count(*) FROM letter;
--> [count int8]
--> 6
ROLLBACK;
--> ROLLBACK
SELECT count(*) FROM letter;
--> [count int8]
--> 13
ALTER TABLE letter DROP CONSTRAINT letter_pkey;
--> ALTER TABLE
INSERT INTO letter (id) VALUES (14), (14), (15);
--> INSERT 0 3
SELECT id, count(*) FROM letter WHERE id IN (14, 15) GROUP BY id;
--> [id int8 | count int8]
--> 14 | 3
--> 15 | 2
DROP TABLE letter, account;
--> DROP TABLE

-- Equal texts lie in different pieces if only one of two keys ignores letter case.
CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE TABLE tag (word text COLLATE caseless PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE mention (word text PRIMARY KEY);
--> CREATE TABLE
INSERT INTO tag SELECT 'Word' || n FROM generate_series(1, 30) n;
--> INSERT 0 30
INSERT INTO mention SELECT 'WORD' || n FROM generate_series(1, 30) n;
--> INSERT 0 30
SELECT count(*) FROM tag JOIN mention ON mention.word = tag.word;
--> [count int8]
--> 30
SELECT count(*) FROM mention WHERE NOT EXISTS (SELECT FROM tag WHERE tag.word = mention.word);
--> [count int8]
--> 0
SELECT count(*) FROM tag JOIN mention ON mention.word = tag.word WHERE tag.word IN ('word1', 'word2', 'word3');
--> [count int8]
--> 3
SELECT count(*) FROM mention a JOIN mention b ON a.word = lower(b.word) COLLATE caseless;
--> [count int8]
--> 30
-- A unique index compares the stored values, whatever its function would return now.
CREATE FUNCTION shifted(x int) RETURNS int LANGUAGE plpgsql IMMUTABLE
  AS $$BEGIN x := x + coalesce(current_setting('app.shift', true)::int, 0); RETURN x; END$$;
--> CREATE FUNCTION
-- unpartitioned: its unique indexes lack the partition key
CREATE TABLE locker (id int PRIMARY KEY, hall int, n int);
--> CREATE TABLE
SET app.shift = 0;
--> SET
INSERT INTO locker SELECT i, i, nullif(i, 6) FROM generate_series(1, 6) i;
--> INSERT 0 6
CREATE UNIQUE INDEX locker_n ON locker (shifted(n));
--> CREATE INDEX
SET app.shift = 100;
--> SET
INSERT INTO locker VALUES (7, 7, -99);
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
INSERT INTO locker VALUES (7, 7, -98);
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
INSERT INTO locker VALUES (7, 7, -97);
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
INSERT INTO locker VALUES (7, 7, -96), (8, 8, NULL) ON CONFLICT DO NOTHING;
--> INSERT 0 1
UPDATE locker SET n = -99 WHERE id = 3;
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
UPDATE locker SET n = -98 WHERE id = 3;
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
UPDATE locker SET id = 9, n = -99 WHERE id = 3;
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
UPDATE locker SET n = n - 102 WHERE hall = 4;
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
INSERT INTO locker VALUES (7, 7, 1), (9, 9, 2);
--> INSERT 0 2
REINDEX INDEX locker_n;
--> ERROR 23505: could not create unique index "locker_n"
-- A restore computes the index again, so it would refuse these rows too.
DELETE FROM locker WHERE id IN (7, 9);
--> DELETE 2
DROP INDEX locker_n;
--> DROP INDEX
INSERT INTO locker VALUES (7, 7, 1), (9, 9, 2);
--> INSERT 0 2
CREATE UNIQUE INDEX locker_n ON locker (hall, shifted(n)) NULLS NOT DISTINCT WHERE shifted(id) > 101;
--> CREATE INDEX
UPDATE locker SET hall = 2 WHERE id = 9;
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
UPDATE locker SET hall = 6 FROM (VALUES (8)) v (k) WHERE id = k;
--> ERROR 23505: duplicate key value violates unique constraint "locker_n"
UPDATE locker SET hall = 1 WHERE id = 7;
--> UPDATE 1
REINDEX INDEX locker_n;
--> REINDEX
SELECT * FROM locker;
--> [id int4 | hall int4 | n int4]
--> 1 | 1 | 1
--> 2 | 2 | 2
--> 3 | 3 | 3
--> 4 | 4 | 4
--> 5 | 5 | 5
--> 6 | 6 | NULL
--> 7 | 1 | 1
--> 8 | 8 | NULL
--> 9 | 9 | 2
-- A child is cut by its foreign key. Its primary key stays unique, and a waiter follows a row to another piece.
-- unpartitioned: the type of a partition key cannot change
CREATE TABLE crate (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE bottle (id int PRIMARY KEY, crate_id bigint REFERENCES crate ON DELETE CASCADE, n int);
--> CREATE TABLE
INSERT INTO crate SELECT generate_series(1, 9);
--> INSERT 0 9
INSERT INTO bottle SELECT g, nullif(g, 6), 0 FROM generate_series(1, 6) g;
--> INSERT 0 6
INSERT INTO bottle SELECT 1, g, 1 FROM generate_series(2, 9) g ON CONFLICT DO NOTHING;
--> INSERT 0 0
BEGIN;
--> BEGIN
UPDATE bottle SET crate_id = crate_id + 1;
--> UPDATE 6
-- session: b
UPDATE bottle SET n = n + 1;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> UPDATE 6
-- session: main
SELECT b.*, c.id FROM bottle b LEFT JOIN crate c ON c.id = b.crate_id ORDER BY b.id;
--> [id int4 | crate_id int8 | n int4 | id int4]
--> 1 | 2 | 1 | 2
--> 2 | 3 | 1 | 3
--> 3 | 4 | 1 | 4
--> 4 | 5 | 1 | 5
--> 5 | 6 | 1 | 6
--> 6 | NULL | 1 | NULL
SELECT id FROM bottle WHERE crate_id IS NULL;
--> [id int4]
--> 6
-- A split key can change its type, and be dropped.
ALTER TABLE bottle DROP crate_id;
--> ALTER TABLE
ALTER TABLE crate ALTER id TYPE text USING 'c' || id;
--> ALTER TABLE
SELECT count(*) FROM crate WHERE id IN ('c1', 'c2', 'c3');
--> [count int8]
--> 3
INSERT INTO crate SELECT 'c' || g FROM generate_series(1, 10) g ON CONFLICT DO NOTHING;
--> INSERT 0 1
SELECT count(*) FROM bottle WHERE id = 3;
--> [count int8]
--> 1
-- Upserts whose rows meet those of other pieces.
CREATE TABLE article (id int PRIMARY KEY, code varchar(9) UNIQUE, n int NOT NULL);
--> CREATE TABLE
INSERT INTO article SELECT g, 'c' || g, 0 FROM generate_series(1, 6) g;
--> INSERT 0 6
SELECT count(*) FROM article;
--> [count int8]
--> 6
INSERT INTO article SELECT 10 + g, 'c' || g, g FROM generate_series(3, 8) g ON CONFLICT (code) DO UPDATE SET n = excluded.n WHERE article.id <> 4 RETURNING *;
--> [id int4 | code varchar(9) | n int4]
--> 17 | c7 | 7
--> 18 | c8 | 8
--> 3 | c3 | 3
--> 5 | c5 | 5
--> 6 | c6 | 6
--> INSERT 0 5
INSERT INTO article SELECT 20 + g, 'c' || g, g FROM generate_series(1, 4) g ON CONFLICT (code) DO UPDATE SET id = excluded.id RETURNING *;
--> [id int4 | code varchar(9) | n int4]
--> 21 | c1 | 0
--> 22 | c2 | 0
--> 23 | c3 | 3
--> 24 | c4 | 0
--> INSERT 0 4
INSERT INTO article SELECT 30 + g, 'c' || 8 + g % 3, g FROM generate_series(1, 7) g ON CONFLICT DO NOTHING RETURNING *;
--> [id int4 | code varchar(9) | n int4]
--> 31 | c9 | 1
--> 32 | c10 | 2
--> INSERT 0 2
INSERT INTO article SELECT 40 + g, 'twice', g FROM generate_series(1, 4) g ON CONFLICT (code) DO UPDATE SET n = 1;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO article VALUES (50, 'c1', NULL) ON CONFLICT (code) DO NOTHING;
--> ERROR 23502: null value in column "n" of relation "article" violates not-null constraint
UPDATE article SET code = 'c1' WHERE id = 6;
--> ERROR 23505: duplicate key value violates unique constraint "article_code_key"
SELECT * FROM article WHERE id IN (21, 22, 23, 24, 31, 32) ORDER BY id;
--> [id int4 | code varchar(9) | n int4]
--> 21 | c1 | 0
--> 22 | c2 | 0
--> 23 | c3 | 3
--> 24 | c4 | 0
--> 31 | c9 | 1
--> 32 | c10 | 2

-- Reads by global indexes, which a split gives to unique keys.
CREATE TABLE badge (id int PRIMARY KEY, code text UNIQUE, door int, slot int, uses int, UNIQUE (door, slot));
--> CREATE TABLE
INSERT INTO badge SELECT g, 'b' || g, g / 2, nullif(g % 2, 0), 0 FROM generate_series(1, 12) g;
--> INSERT 0 12
SELECT id FROM badge WHERE code = 'b5';
--> [id int4]
--> 5
SELECT uses FROM badge WHERE code = 'b5' AND uses > 0;
--> [uses int4]
SELECT door FROM badge WHERE code = ANY ('{b3,NULL}');
--> [door int4]
--> 1
-- A row with NULL in the key has no entry.
SELECT id FROM badge WHERE door = 2;
--> [id int4]
--> 4
--> 5
SELECT b.door FROM badge a JOIN badge b USING (code) WHERE a.id = 7;
--> [door int4]
--> 3
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
UPDATE badge SET id = id + 100, code = 'new' WHERE code = 'b5';
--> UPDATE 1
UPDATE badge SET uses = uses + 1 WHERE code = 'new' RETURNING id, uses;
--> [id int4 | uses int4]
--> 105 | 1
--> UPDATE 1
SELECT id FROM badge WHERE code = 'b5' FOR UPDATE;
--> [id int4]
COMMIT;
--> COMMIT
DELETE FROM badge WHERE code = ANY ('{new}') RETURNING id;
--> [id int4]
--> 105
--> DELETE 1
-- A new serial column numbers the rows in the order of their keys.
-- unpartitioned: partitions are numbered one after another
CREATE TABLE numbered (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO numbered SELECT generate_series(1, 9);
--> INSERT 0 9
ALTER TABLE numbered ADD n serial;
--> ALTER TABLE
SELECT array_agg(n ORDER BY id) FROM numbered;
--> [array_agg int4[]]
--> {1,2,3,4,5,6,7,8,9}
