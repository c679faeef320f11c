-- GRANT, REVOKE, memberships and SET ROLE.
CREATE ROLE keeper;
--> CREATE ROLE
CREATE ROLE readers;
--> CREATE ROLE
CREATE ROLE app IN ROLE readers;
--> CREATE ROLE
CREATE ROLE guest;
--> CREATE ROLE
CREATE SCHEMA shop AUTHORIZATION keeper;
--> CREATE SCHEMA
GRANT USAGE ON SCHEMA shop TO readers;
--> GRANT
SET search_path = shop;
--> SET
SET ROLE keeper;
--> SET
CREATE TABLE staff (id int PRIMARY KEY, name text, pay int, twice int GENERATED ALWAYS AS (pay * 2) STORED);
--> CREATE TABLE
CREATE TABLE visit (id int GENERATED ALWAYS AS IDENTITY, n serial, who int REFERENCES staff);
--> CREATE TABLE
INSERT INTO staff VALUES (1, 'ada', 10), (2, 'bob', 20);
--> INSERT 0 2
CREATE VIEW names AS SELECT id, name FROM staff;
--> CREATE VIEW
CREATE VIEW total AS SELECT sum(pay), (SELECT count(*) FROM names) FROM staff;
--> CREATE VIEW
GRANT SELECT ON names, total TO readers;
--> GRANT
PREPARE pays AS SELECT pay FROM staff WHERE id = 1;
--> PREPARE
EXECUTE pays;
--> [pay int4]
--> 10
-- A role that may read two views.
SET SESSION AUTHORIZATION app;
--> SET
SELECT current_user, session_user, * FROM names, total;
--> [current_user name | session_user name | id int4 | name text | sum int8 | count int8]
--> app | app | 1 | ada | 30 | 2
--> app | app | 2 | bob | 30 | 2
EXECUTE pays;
--> ERROR 42501: permission denied for table staff
SELECT pay FROM staff WHERE id = 1;
--> ERROR 42501: permission denied for table staff
SELECT count(*) FROM staff;
--> ERROR 42501: permission denied for table staff
SELECT * FROM names JOIN staff USING (id);
--> ERROR 42501: permission denied for table staff
SELECT * FROM names WHERE id IN (SELECT id FROM staff);
--> ERROR 42501: permission denied for table staff
WITH s AS (DELETE FROM staff RETURNING *) SELECT * FROM s;
--> ERROR 42501: permission denied for table staff
SELECT * FROM names FOR UPDATE;
--> ERROR 42501: permission denied for view names
EXPLAIN SELECT * FROM staff;
--> ERROR 42501: permission denied for table staff
COPY (SELECT * FROM staff) TO STDOUT;
--> ERROR 42501: permission denied for table staff
DECLARE c CURSOR WITH HOLD FOR SELECT * FROM staff;
--> ERROR 42501: permission denied for table staff
CREATE TEMP TABLE copied AS SELECT * FROM staff;
--> ERROR 42501: permission denied for table staff
INSERT INTO staff VALUES (3);
--> ERROR 42501: permission denied for table staff
UPDATE staff SET pay = 0;
--> ERROR 42501: permission denied for table staff
DELETE FROM staff;
--> ERROR 42501: permission denied for table staff
TRUNCATE visit;
--> ERROR 42501: permission denied for table visit
SELECT nextval('visit_n_seq');
--> ERROR 42501: permission denied for sequence visit_n_seq
SELECT setval('visit_n_seq', 5);
--> ERROR 42501: permission denied for sequence visit_n_seq
SELECT last_value FROM visit_n_seq;
--> ERROR 42501: permission denied for sequence visit_n_seq
CREATE VIEW mine AS SELECT 1;
--> ERROR 42501: permission denied for schema shop
CREATE TYPE mood AS ENUM ('ok');
--> ERROR 42501: permission denied for schema shop
ALTER TABLE staff ADD x int;
--> ERROR 42501: must be owner of table staff
DROP VIEW names;
--> ERROR 42501: must be owner of view names
GRANT SELECT ON staff TO app;
--> ERROR 42501: permission denied for table staff
GRANT SELECT ON names TO guest;
--> GRANT
GRANT keeper TO app;
--> ERROR 42501: must have admin option on role "keeper"
GRANT readers TO guest;
--> ERROR 42501: must have admin option on role "readers"
ALTER DEFAULT PRIVILEGES FOR ROLE keeper GRANT SELECT ON TABLES TO app;
--> ERROR 42501: must be member of role "keeper"
SET ROLE keeper;
--> ERROR 42501: permission denied to set role "keeper"
SELECT set_config('role', 'keeper', false);
--> ERROR 42501: permission denied to set role "keeper"
SET ROLE nobody;
--> ERROR 22023: role "nobody" does not exist
SET ROLE readers;
--> SET
SELECT current_user, session_user, current_setting('role') FROM names WHERE id = 1 AND session_user <> current_user;
--> [current_user name | session_user name | current_setting text]
--> readers | app | readers
SET SESSION AUTHORIZATION guest;
--> SET
SELECT * FROM shop.names;
--> ERROR 42501: permission denied for schema shop
RESET SESSION AUTHORIZATION;
--> RESET
SELECT has_table_privilege('guest', 'names', 'select'), has_table_privilege('app', 'names', 'insert, SELECT'), has_schema_privilege('app', 'shop', 'create'), has_sequence_privilege('app', 'visit_n_seq', 'usage'), pg_has_role('app', 'readers', 'member'), pg_has_role('readers', 'app', 'usage');
--> [has_table_privilege bool | has_table_privilege bool | has_schema_privilege bool | has_sequence_privilege bool | pg_has_role bool | pg_has_role bool]
--> f | t | f | f | t | f
-- Columns, and writing without reading.
GRANT SELECT (id, name), UPDATE (pay) ON staff TO app;
--> GRANT
GRANT INSERT, DELETE ON visit TO app WITH GRANT OPTION;
--> GRANT
SET ROLE app;
--> SET
SELECT count(*), min(name) FROM staff;
--> [count int8 | min text]
--> 2 | ada
SELECT * FROM staff;
--> ERROR 42501: permission denied for table staff
SELECT s FROM staff s;
--> ERROR 42501: permission denied for table staff
SELECT to_json(s.*) FROM staff s;
--> ERROR 42501: permission denied for table staff
SELECT id FROM staff ORDER BY pay;
--> ERROR 42501: permission denied for table staff
SELECT count(*) FROM staff GROUP BY pay;
--> ERROR 42501: permission denied for table staff
SELECT 1 FROM staff NATURAL JOIN (SELECT 10 AS pay) p;
--> ERROR 42501: permission denied for table staff
SELECT j.c FROM (staff CROSS JOIN total) AS j (a, b, c);
--> ERROR 42501: permission denied for table staff
SELECT (SELECT s.pay) FROM staff s;
--> ERROR 42501: permission denied for table staff
UPDATE staff SET pay = 11 WHERE id = 1;
--> UPDATE 1
UPDATE staff SET pay = pay + 1;
--> ERROR 42501: permission denied for table staff
UPDATE staff SET name = 'x';
--> ERROR 42501: permission denied for table staff
UPDATE staff SET pay = 1 RETURNING twice;
--> ERROR 42501: permission denied for table staff
INSERT INTO visit (n, who) VALUES (1, 1);
--> INSERT 0 1
INSERT INTO visit (who) VALUES (1);
--> ERROR 42501: permission denied for sequence visit_n_seq
INSERT INTO visit (n) VALUES (1) RETURNING id;
--> ERROR 42501: permission denied for table visit
DELETE FROM visit WHERE n = 1;
--> ERROR 42501: permission denied for table visit
DELETE FROM visit;
--> DELETE 1
SELECT has_column_privilege('staff', 'pay', 'select'), has_column_privilege('staff', 'pay', 'update'), has_any_column_privilege('staff', 'select'), has_table_privilege('visit', 'insert with grant option');
--> [has_column_privilege bool | has_column_privilege bool | has_any_column_privilege bool | has_table_privilege bool]
--> f | t | t | t
RESET ROLE;
--> RESET
SELECT relname, relacl::text FROM pg_class WHERE relname IN ('staff', 'visit', 'names');
--> [relname name | relacl text]
--> names | {keeper=arwdDxt/keeper,readers=r/keeper}
--> staff | NULL
--> visit | {keeper=arwdDxt/keeper,app=a*d*/keeper}
SELECT attname, attacl::text FROM pg_attribute WHERE attrelid = 'staff'::regclass AND attnum > 0;
--> [attname name | attacl text]
--> id | {app=r/keeper}
--> name | {app=r/keeper}
--> pay | {app=w/keeper}
--> twice | NULL
SELECT nspacl::text FROM pg_namespace WHERE nspname = 'shop';
--> [nspacl text]
--> {keeper=UC/keeper,readers=U/keeper}
SELECT grantee::text, privilege_type::text, is_grantable::text FROM information_schema.table_privileges WHERE table_name = 'visit';
--> [grantee text | privilege_type text | is_grantable text]
--> app | DELETE | YES
--> app | INSERT | YES
--> keeper | DELETE | YES
--> keeper | INSERT | YES
--> keeper | REFERENCES | YES
--> keeper | SELECT | YES
--> keeper | TRIGGER | YES
--> keeper | TRUNCATE | YES
--> keeper | UPDATE | YES
SELECT roleid::regrole::text, admin_option FROM pg_auth_members WHERE member = 'app'::regrole;
--> [roleid text | admin_option bool]
--> readers | f
REVOKE ALL ON ALL TABLES IN SCHEMA shop FROM app;
--> REVOKE
SELECT has_any_column_privilege('app', 'staff', 'select');
--> [has_any_column_privilege bool]
--> f
GRANT USAGE ON staff TO app;
--> ERROR 0LP01: invalid privilege type USAGE for table
GRANT DELETE (id) ON staff TO app;
--> ERROR 0LP01: invalid privilege type DELETE for column
GRANT SELECT (missing) ON staff TO app;
--> ERROR 42703: column "missing" of relation "staff" does not exist
GRANT SELECT ON staff TO nobody;
--> ERROR 42704: role "nobody" does not exist
GRANT app TO readers;
--> ERROR 0LP01: role "app" is a member of role "readers"
-- A view has no more than its owner.
ALTER VIEW names OWNER TO guest;
--> ALTER VIEW
SET ROLE app;
--> SET
SELECT * FROM names;
--> ERROR 42501: permission denied for table staff
RESET ROLE;
--> RESET
-- Transactions and defaults.
ALTER DEFAULT PRIVILEGES FOR ROLE keeper IN SCHEMA shop GRANT SELECT, UPDATE ON TABLES TO readers;
--> ALTER DEFAULT PRIVILEGES
ALTER DEFAULT PRIVILEGES FOR ROLE keeper GRANT USAGE ON SEQUENCES TO readers;
--> ALTER DEFAULT PRIVILEGES
SELECT defaclobjtype, defaclacl::text FROM pg_default_acl;
--> [defaclobjtype "char" | defaclacl text]
--> S | {keeper=rwU/keeper,readers=U/keeper}
--> r | {readers=rw/keeper}
BEGIN;
--> BEGIN
SET LOCAL ROLE keeper;
--> SET
CREATE TABLE later (id serial);
--> CREATE TABLE
REVOKE UPDATE ON later FROM readers;
--> REVOKE
GRANT INSERT ON later TO app;
--> GRANT
COMMIT;
--> COMMIT
BEGIN;
--> BEGIN
GRANT DELETE ON later TO app;
--> GRANT
SET ROLE guest;
--> SET
ROLLBACK;
--> ROLLBACK
SELECT current_user = session_user, relname, relacl::text FROM pg_class WHERE relname IN ('later', 'later_id_seq');
--> [?column? bool | relname name | relacl text]
--> t | later | {keeper=arwdDxt/keeper,readers=r/keeper,app=a/keeper}
--> t | later_id_seq | {keeper=rwU/keeper,readers=U/keeper}
SET ROLE app;
--> SET
INSERT INTO later DEFAULT VALUES RETURNING id;
--> [id int4]
--> 1
--> INSERT 0 1
RESET ALL;
--> RESET
SELECT current_user;
--> [current_user name]
--> app
DISCARD ALL;
--> DISCARD ALL
REVOKE readers FROM app;
--> REVOKE ROLE
SELECT current_user = session_user, has_table_privilege('app', 'shop.total', 'select');
--> [?column? bool | has_table_privilege bool]
--> t | f
DROP ROLE readers;
--> ERROR 2BP01: role "readers" cannot be dropped because some objects depend on it
DROP OWNED BY readers, app;
--> DROP OWNED
DROP ROLE readers, app;
--> DROP ROLE
DROP SCHEMA shop CASCADE;
--> DROP SCHEMA
DROP ROLE keeper, guest;
--> DROP ROLE
