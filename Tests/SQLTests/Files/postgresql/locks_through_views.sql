-- FOR UPDATE locks single rows through views, subqueries and policies.
CREATE TABLE job (id int PRIMARY KEY, kind int, owner text);
--> CREATE TABLE
CREATE TABLE kind (name text, number int);
--> CREATE TABLE
INSERT INTO job VALUES (1, 1, 'worker'), (2, 1, 'worker'), (3, 2, 'worker'), (4, 2, 'other');
--> INSERT 0 4
INSERT INTO kind VALUES ('mail', 1), ('print', 2);
--> INSERT 0 2
CREATE VIEW early AS SELECT kind, id + 100 AS ticket FROM job WHERE id < 4;
--> CREATE VIEW
CREATE VIEW named AS SELECT ticket, name FROM early JOIN kind ON number = kind;
--> CREATE VIEW
CREATE ROLE worker LOGIN PASSWORD 'abc';
--> CREATE ROLE
GRANT ALL ON job TO worker;
--> GRANT
BEGIN;
--> BEGIN
SELECT * FROM early WHERE ticket = 101 FOR UPDATE;
--> [kind int4 | ticket int4]
--> 1 | 101
-- session: b
UPDATE job SET kind = kind WHERE id = 2;
--> UPDATE 1
SELECT ticket FROM early ORDER BY ticket LIMIT 1 FOR UPDATE SKIP LOCKED;
--> [ticket int4]
--> 102
SELECT * FROM named ORDER BY ticket FOR SHARE SKIP LOCKED;
--> [ticket int4 | name text]
--> 102 | mail
--> 103 | print
SELECT * FROM (SELECT id FROM job) j WHERE id = 1 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "job"
SELECT * FROM named WHERE name = 'mail' FOR UPDATE;
--> waits
-- session: main
UPDATE job SET kind = 2 WHERE id = 1;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: b
\answer
--> [ticket int4 | name text]
--> 102 | mail
BEGIN;
--> BEGIN
SELECT * FROM named WHERE ticket = 102 FOR UPDATE;
--> [ticket int4 | name text]
--> 102 | mail
-- session: main
UPDATE kind SET name = name WHERE number = 2;
--> UPDATE 1
UPDATE kind SET name = 'post' WHERE number = 1;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> UPDATE 1
ALTER TABLE job ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY own ON job USING (owner = current_user);
--> CREATE POLICY
-- session: first as worker
BEGIN;
--> BEGIN
SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 1
-- session: second as worker
SELECT id FROM job ORDER BY id FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 2
--> 3
UPDATE job SET kind = 3 WHERE id = 2;
--> UPDATE 1
-- session: first
COMMIT;
--> COMMIT
