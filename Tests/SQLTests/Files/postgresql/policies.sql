-- Row security, and functions with the rights of their owner.
CREATE ROLE tenant;
--> CREATE ROLE
CREATE ROLE landlord;
--> CREATE ROLE
CREATE SCHEMA house AUTHORIZATION landlord;
--> CREATE SCHEMA
GRANT USAGE ON SCHEMA house TO tenant;
--> GRANT
SET search_path = house;
--> SET
SET ROLE landlord;
--> SET
CREATE TABLE letter (id int PRIMARY KEY, owner text DEFAULT current_user, body text);
--> CREATE TABLE
CREATE TABLE reply (id int PRIMARY KEY, letter int REFERENCES letter);
--> CREATE TABLE
INSERT INTO letter VALUES (1, 'tenant', '1'), (2, 'landlord', 'secret');
--> INSERT 0 2
GRANT ALL ON letter, reply TO tenant;
--> GRANT
ALTER TABLE letter ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY own ON letter USING (owner = current_user);
--> CREATE POLICY
CREATE POLICY small ON letter AS RESTRICTIVE FOR INSERT TO tenant WITH CHECK (id < 100);
--> CREATE POLICY
CREATE FUNCTION letters(n int) RETURNS text LANGUAGE sql SECURITY DEFINER SET search_path = house AS 'SELECT current_user::text || count(*) / n FROM letter';
--> CREATE FUNCTION
CREATE FUNCTION closed() RETURNS int RETURN 1;
--> CREATE FUNCTION
REVOKE ALL ON FUNCTION closed FROM PUBLIC;
--> REVOKE
CREATE VIEW mine WITH (security_invoker) AS SELECT id FROM letter;
--> CREATE VIEW
GRANT SELECT ON mine TO tenant;
--> GRANT
PREPARE all_letters AS SELECT count(*) FROM letter;
--> PREPARE
EXECUTE all_letters;
--> [count int8]
--> 2
SET ROLE tenant;
--> SET
EXECUTE all_letters;
--> [count int8]
--> 1
SELECT * FROM letter WHERE body::int > 0;
--> [id int4 | owner text | body text]
--> 1 | tenant | 1
SELECT * FROM mine;
--> [id int4]
--> 1
COPY (TABLE letter) TO STDOUT;
--> "1\x09tenant\x091"
--> COPY 1
UPDATE letter SET body = '2' WHERE body::int > 0 RETURNING id;
--> [id int4]
--> 1
--> UPDATE 1
UPDATE letter SET owner = 'landlord';
--> ERROR 42501: new row violates row-level security policy for table "letter"
DELETE FROM letter WHERE id = 2;
--> DELETE 0
WITH gone AS (DELETE FROM letter WHERE id = 2 RETURNING body) SELECT * FROM gone;
--> [body text]
INSERT INTO letter (id) VALUES (3) RETURNING owner;
--> [owner text]
--> tenant
--> INSERT 0 1
INSERT INTO letter (id) VALUES (100);
--> ERROR 42501: new row violates row-level security policy "small" for table "letter"
INSERT INTO letter VALUES (4, 'landlord');
--> ERROR 42501: new row violates row-level security policy for table "letter"
INSERT INTO letter (id) VALUES (2) ON CONFLICT (id) DO UPDATE SET body = letter.body::int;
--> ERROR 42501: new row violates row-level security policy (USING expression) for table "letter"
INSERT INTO reply VALUES (1, 2);
--> INSERT 0 1
UPDATE reply SET id = (SELECT count(*) FROM letter) RETURNING id;
--> [id int4]
--> 2
--> UPDATE 1
SELECT id FROM letter ORDER BY id FOR UPDATE;
--> [id int4]
--> 1
--> 3
CREATE TEMP TABLE copied AS SELECT body FROM letter;
--> SELECT 2
ALTER TABLE copied ALTER body TYPE varchar USING (SELECT max(body) FROM letter);
--> ERROR 0A000: cannot use subquery in transform expression
SELECT * FROM copied ORDER BY 1;
--> [body text]
--> 2
--> NULL
DISCARD TEMP;
--> DISCARD TEMP
SELECT letters(1), current_user;
--> [letters text | current_user name]
--> landlord3 | tenant
SELECT letters(0);
--> ERROR 22012: division by zero
DO $$ BEGIN PERFORM letters(0); EXCEPTION WHEN division_by_zero THEN ASSERT current_user = 'tenant'; END $$;
--> DO
SELECT current_user, has_function_privilege('closed()', 'execute'), row_security_active('letter');
--> [current_user name | has_function_privilege bool | row_security_active bool]
--> tenant | f | t
SELECT closed();
--> ERROR 42501: permission denied for function closed
DROP POLICY own ON letter;
--> ERROR 42501: must be owner of relation letter
SET row_security = off;
--> SET
SELECT * FROM letter;
--> ERROR 42501: query would be affected by row-level security policy for table "letter"
RESET row_security;
--> RESET
SET ROLE landlord;
--> SET
ALTER TABLE letter FORCE ROW LEVEL SECURITY;
--> ALTER TABLE
ALTER TABLE letter ALTER body TYPE varchar(9) USING body || '!';
--> ALTER TABLE
SELECT id FROM letter;
--> [id int4]
--> 2
RESET ROLE;
--> RESET
SELECT * FROM letter ORDER BY id;
--> [id int4 | owner text | body varchar(9)]
--> 1 | tenant | 2!
--> 2 | landlord | secret!
--> 3 | tenant | NULL
SELECT policyname, permissive, roles, cmd FROM pg_policies ORDER BY 1;
--> [policyname name | permissive text | roles name[] | cmd text]
--> own | PERMISSIVE | {public} | ALL
--> small | RESTRICTIVE | {tenant} | INSERT
CREATE VIEW lengths AS SELECT length(body) FROM letter;
--> CREATE VIEW
CREATE FUNCTION length(varchar) RETURNS int RETURN -1;
--> CREATE FUNCTION
SELECT * FROM lengths ORDER BY 1;
--> [length int4]
--> 2
--> 7
--> NULL
DROP SCHEMA house CASCADE;
--> DROP SCHEMA
DROP ROLE tenant, landlord;
--> DROP ROLE
