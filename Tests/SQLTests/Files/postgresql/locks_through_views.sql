-- FOR UPDATE locks single rows through views, subqueries and policies.
CREATE TABLE job (id int PRIMARY KEY, kind int, owner text);
CREATE TABLE kind (name text, number int);
INSERT INTO job VALUES (1, 1, 'worker'), (2, 1, 'worker'), (3, 2, 'worker'), (4, 2, 'other');
INSERT INTO kind VALUES ('mail', 1), ('print', 2);
CREATE VIEW early AS SELECT kind, id + 100 AS ticket FROM job WHERE id < 4;
CREATE VIEW named AS SELECT ticket, name FROM early JOIN kind ON number = kind;
CREATE ROLE worker LOGIN PASSWORD 'abc';
GRANT ALL ON job TO worker;
BEGIN;
SELECT * FROM early WHERE ticket = 101 FOR UPDATE;
-- session: b
UPDATE job SET kind = kind WHERE id = 2;
SELECT ticket FROM early ORDER BY ticket LIMIT 1 FOR UPDATE SKIP LOCKED;
SELECT * FROM named ORDER BY ticket FOR SHARE SKIP LOCKED;
SELECT * FROM (SELECT id FROM job) j WHERE id = 1 FOR UPDATE NOWAIT;
SELECT * FROM named WHERE name = 'mail' FOR UPDATE;
-- session: main
UPDATE job SET kind = 2 WHERE id = 1;
COMMIT;
-- session: b
\answer
BEGIN;
SELECT * FROM named WHERE ticket = 102 FOR UPDATE;
-- session: main
UPDATE kind SET name = name WHERE number = 2;
UPDATE kind SET name = 'post' WHERE number = 1;
-- session: b
COMMIT;
-- session: main
\answer
ALTER TABLE job ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON job USING (owner = current_user);
-- session: first as worker
BEGIN;
SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
-- session: second as worker
SELECT id FROM job ORDER BY id FOR UPDATE SKIP LOCKED;
UPDATE job SET kind = 3 WHERE id = 2;
-- session: first
COMMIT;
