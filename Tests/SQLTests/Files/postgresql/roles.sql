-- Grantors, NOINHERIT, predefined roles, privileges on types, default privileges, and retiring a role.
CREATE ROLE maker;
--> CREATE ROLE
CREATE ROLE first;
--> CREATE ROLE
CREATE ROLE second;
--> CREATE ROLE
CREATE ROLE third;
--> CREATE ROLE
CREATE SCHEMA works AUTHORIZATION maker;
--> CREATE SCHEMA
GRANT USAGE, CREATE ON SCHEMA works TO PUBLIC;
--> GRANT
SET search_path = works;
--> SET
SET ROLE maker;
--> SET
CREATE TABLE part (id serial PRIMARY KEY, name text, cost int);
--> CREATE TABLE
INSERT INTO part (name, cost) VALUES ('nut', 1);
--> INSERT 0 1
-- What was passed on goes with the grant option.
GRANT SELECT, UPDATE ON part TO third WITH GRANT OPTION;
--> GRANT
SET ROLE third;
--> SET
GRANT SELECT, UPDATE, DELETE ON part TO second WITH GRANT OPTION;
--> GRANT
SET ROLE second;
--> SET
GRANT SELECT, UPDATE ON part TO first;
--> GRANT
SELECT relacl::text FROM pg_class WHERE relname = 'part';
--> [relacl text]
--> {maker=arwdDxt/maker,third=r*w*/maker,second=r*w*/third,first=rw/second}
SELECT grantor::text, grantee::text, privilege_type::text FROM information_schema.table_privileges WHERE table_name = 'part';
--> [grantor text | grantee text | privilege_type text]
--> second | first | SELECT
--> second | first | UPDATE
--> third | second | SELECT
--> third | second | UPDATE
REVOKE UPDATE ON part FROM first;
--> REVOKE
REVOKE SELECT ON part FROM third;
--> REVOKE
SET ROLE first;
--> SET
REVOKE SELECT ON part FROM second;
--> REVOKE
SET ROLE maker;
--> SET
REVOKE SELECT ON part FROM first;
--> REVOKE
SELECT has_table_privilege('first', 'part', 'select'), has_table_privilege('first', 'part', 'update'), has_table_privilege('third', 'part', 'select');
--> [has_table_privilege bool | has_table_privilege bool | has_table_privilege bool]
--> t | f | t
REVOKE SELECT ON part FROM third;
--> ERROR 2BP01: dependent privileges exist
REVOKE GRANT OPTION FOR SELECT ON part FROM third CASCADE;
--> REVOKE
SELECT relacl::text FROM pg_class WHERE relname = 'part';
--> [relacl text]
--> {maker=arwdDxt/maker,third=rw*/maker,second=w*/third}
SELECT has_table_privilege('first', 'part', 'select');
--> [has_table_privilege bool]
--> f
GRANT UPDATE ON part TO second;
--> GRANT
REVOKE ALL ON part FROM third CASCADE;
--> REVOKE
SELECT relacl::text FROM pg_class WHERE relname = 'part';
--> [relacl text]
--> {maker=arwdDxt/maker,second=w/maker}
-- information_schema shows what a role may use.
GRANT SELECT (name) ON part TO first;
--> GRANT
SET ROLE first;
--> SET
SELECT table_name::text, column_name::text FROM information_schema.columns WHERE table_schema = 'works';
--> [table_name text | column_name text]
--> part | name
SELECT grantee::text, column_name::text, privilege_type::text FROM information_schema.column_privileges WHERE table_schema = 'works';
--> [grantee text | column_name text | privilege_type text]
--> first | name | SELECT
SET ROLE third;
--> SET
SELECT count(*) FROM information_schema.tables WHERE table_schema = 'works';
--> [count int8]
--> 0
SELECT count(*) FROM information_schema.sequences WHERE sequence_schema = 'works';
--> [count int8]
--> 0
RESET ROLE;
--> RESET
-- NOINHERIT: only after SET ROLE.
CREATE ROLE gate NOINHERIT IN ROLE maker;
--> CREATE ROLE
GRANT gate TO third;
--> GRANT ROLE
SELECT rolinherit, pg_has_role('gate', 'maker', 'member'), pg_has_role('gate', 'maker', 'usage'), has_table_privilege('third', 'part', 'select') FROM pg_roles WHERE rolname = 'gate';
--> [rolinherit bool | pg_has_role bool | pg_has_role bool | has_table_privilege bool]
--> f | t | f | f
SET SESSION AUTHORIZATION gate;
--> SET
SELECT name FROM part;
--> ERROR 42501: permission denied for table part
DROP TABLE part;
--> ERROR 42501: must be owner of table part
ALTER ROLE gate INHERIT;
--> ERROR 42501: permission denied
SET ROLE maker;
--> SET
SELECT name FROM part;
--> [name text]
--> nut
RESET SESSION AUTHORIZATION;
--> RESET
ALTER ROLE gate INHERIT;
--> ALTER ROLE
SELECT has_table_privilege('third', 'part', 'select');
--> [has_table_privilege bool]
--> t
DROP ROLE gate;
--> DROP ROLE
-- Predefined roles.
GRANT pg_read_all_data, pg_monitor TO third;
--> GRANT ROLE
SET ROLE third;
--> SET
SELECT name, (SELECT last_value > 0 FROM part_id_seq) FROM part;
--> [name text | ?column? bool]
--> nut | t
DELETE FROM part;
--> ERROR 42501: permission denied for table part
SELECT pg_has_role('pg_read_all_stats', 'usage'), pg_has_role('pg_signal_backend', 'member'), has_table_privilege('part', 'select with grant option');
--> [pg_has_role bool | pg_has_role bool | has_table_privilege bool]
--> t | f | f
RESET ROLE;
--> RESET
REVOKE pg_read_all_data FROM third;
--> REVOKE ROLE
GRANT pg_write_all_data TO third;
--> GRANT ROLE
SET ROLE third;
--> SET
UPDATE part SET cost = 2;
--> UPDATE 1
SELECT cost FROM part;
--> ERROR 42501: permission denied for table part
TRUNCATE part;
--> ERROR 42501: permission denied for table part
RESET ROLE;
--> RESET
SELECT roleid::regrole::text FROM pg_auth_members WHERE member = 'third'::regrole;
--> [roleid text]
--> pg_monitor
--> pg_write_all_data
REVOKE pg_write_all_data FROM third;
--> REVOKE ROLE
GRANT SELECT ON part TO pg_monitor;
--> GRANT
SELECT has_table_privilege('third', 'part', 'select');
--> [has_table_privilege bool]
--> t
ALTER ROLE pg_monitor LOGIN;
--> ERROR 42939: role name "pg_monitor" is reserved
DROP ROLE pg_monitor;
--> ERROR 2BP01: cannot drop role pg_monitor because it is required by the database system
-- Types and functions, now and by default.
SET ROLE maker;
--> SET
CREATE TYPE finish AS ENUM ('raw');
--> CREATE TYPE
CREATE FUNCTION open_one() RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
CREATE FUNCTION shut_one() RETURNS int LANGUAGE sql AS 'SELECT 2';
--> CREATE FUNCTION
REVOKE EXECUTE ON FUNCTION shut_one FROM PUBLIC;
--> REVOKE
REVOKE USAGE ON TYPE finish FROM PUBLIC;
--> REVOKE
GRANT USAGE ON TYPE finish TO second;
--> GRANT
GRANT SELECT ON TYPE finish TO second;
--> ERROR 0LP01: invalid privilege type SELECT for type
GRANT USAGE ON TYPE nothing TO second;
--> ERROR 42704: type "nothing" does not exist
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
--> ALTER DEFAULT PRIVILEGES
ALTER DEFAULT PRIVILEGES IN SCHEMA works GRANT EXECUTE ON FUNCTIONS TO second;
--> ALTER DEFAULT PRIVILEGES
ALTER DEFAULT PRIVILEGES GRANT USAGE ON TYPES TO first WITH GRANT OPTION;
--> ALTER DEFAULT PRIVILEGES
ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO first;
--> ALTER DEFAULT PRIVILEGES
ALTER DEFAULT PRIVILEGES IN SCHEMA works GRANT USAGE ON SCHEMAS TO first;
--> ERROR 0LP01: cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS
CREATE FUNCTION later_one() RETURNS int LANGUAGE sql AS 'SELECT 3';
--> CREATE FUNCTION
CREATE DOMAIN weight AS int;
--> CREATE DOMAIN
SELECT defaclobjtype, defaclnamespace = 0, defaclacl::text FROM pg_default_acl;
--> [defaclobjtype "char" | ?column? bool | defaclacl text]
--> T | t | {=U/maker,maker=U/maker,first=U*/maker}
--> f | f | {second=X/maker}
--> f | t | {maker=X/maker}
--> n | t | {maker=UC/maker,first=U/maker}
SELECT proname, (SELECT string_agg(item::text, ' ' ORDER BY item::text COLLATE "C") FROM unnest(proacl) item) FROM pg_proc WHERE proname LIKE '%\_one';
--> [proname name | string_agg text]
--> later_one | maker=X/maker second=X/maker
--> open_one | NULL
--> shut_one | maker=X/maker
SELECT typname, typacl::text FROM pg_type WHERE typname IN ('finish', 'weight');
--> [typname name | typacl text]
--> finish | {maker=U/maker,second=U/maker}
--> weight | {=U/maker,maker=U/maker,first=U*/maker}
SELECT routine_name::text, grantee::text FROM information_schema.routine_privileges WHERE routine_schema = 'works';
--> [routine_name text | grantee text]
--> later_one | maker
--> later_one | second
--> open_one | PUBLIC
--> open_one | maker
--> shut_one | maker
ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON FUNCTIONS TO PUBLIC;
--> ALTER DEFAULT PRIVILEGES
SELECT count(*) FROM pg_default_acl WHERE defaclobjtype = 'f';
--> [count int8]
--> 1
SET ROLE first;
--> SET
SELECT open_one(), 'raw'::finish, has_type_privilege('finish', 'usage'), has_type_privilege('second', 'finish[]', 'usage'), has_type_privilege('int4', 'usage');
--> [open_one int4 | finish user-defined | has_type_privilege bool | has_type_privilege bool | has_type_privilege bool]
--> 1 | raw | f | t | t
SELECT shut_one();
--> ERROR 42501: permission denied for function shut_one
SELECT later_one();
--> ERROR 42501: permission denied for function later_one
CREATE TABLE coat (kinds finish[]);
--> ERROR 42501: permission denied for type finish
CREATE FUNCTION paint(finish) RETURNS int LANGUAGE sql AS 'SELECT 1';
--> ERROR 42501: permission denied for type finish
CREATE TABLE coat (grams weight);
--> CREATE TABLE
ALTER TABLE coat ADD kind finish;
--> ERROR 42501: permission denied for type finish
CREATE TYPE own AS ENUM ('a');
--> CREATE TYPE
ALTER TYPE own OWNER TO maker;
--> ERROR 42501: must be member of role "maker"
ALTER TYPE own OWNER TO CURRENT_USER;
--> ALTER TYPE
SET ROLE second;
--> SET
SELECT later_one();
--> [later_one int4]
--> 3
RESET ROLE;
--> RESET
CREATE SCHEMA annex AUTHORIZATION maker;
--> CREATE SCHEMA
SELECT nspacl::text FROM pg_namespace WHERE nspname = 'annex';
--> [nspacl text]
--> {maker=UC/maker,first=U/maker}
-- Retiring a role.
CREATE POLICY alone ON part TO first USING (true);
--> CREATE POLICY
CREATE POLICY together ON part TO first, second USING (true);
--> CREATE POLICY
SET ROLE first;
--> SET
CREATE VIEW coats AS SELECT * FROM coat;
--> CREATE VIEW
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN new; END';
--> CREATE FUNCTION
CREATE TRIGGER touched BEFORE INSERT ON coat FOR EACH ROW EXECUTE FUNCTION touch();
--> CREATE TRIGGER
REASSIGN OWNED BY first TO second;
--> ERROR 42501: permission denied to reassign objects
DROP OWNED BY second;
--> ERROR 42501: permission denied to drop objects
RESET ROLE;
--> RESET
CREATE VIEW all_coats AS SELECT * FROM coats;
--> CREATE VIEW
DROP OWNED BY first;
--> ERROR 2BP01: cannot drop desired object(s) because other objects depend on them
DROP VIEW all_coats;
--> DROP VIEW
BEGIN;
--> BEGIN
REASSIGN OWNED BY first TO second;
--> REASSIGN OWNED
SELECT relname, relowner::regrole::text FROM pg_class WHERE relname IN ('coat', 'coats', 'ticket');
--> [relname name | relowner text]
--> coat | second
--> coats | second
--> ticket | second
SELECT (SELECT proowner::regrole::text FROM pg_proc WHERE proname = 'touch'), typowner::regrole::text FROM pg_type WHERE typname = 'own';
--> [proowner text | typowner text]
--> second | second
ROLLBACK;
--> ROLLBACK
DROP OWNED BY first;
--> DROP OWNED
SELECT polname, cardinality(polroles) FROM pg_policy;
--> [polname name | cardinality int4]
--> together | 1
SELECT count(*) FROM pg_class WHERE relname IN ('coat', 'coats', 'ticket');
--> [count int8]
--> 0
DROP ROLE first;
--> DROP ROLE
CREATE DATABASE depot OWNER second;
--> CREATE DATABASE
ALTER DATABASE depot OWNER TO third;
--> ALTER DATABASE
ALTER DATABASE depot RENAME TO store;
--> ALTER DATABASE
ALTER DATABASE depot OWNER TO third;
--> ERROR 3D000: database "depot" does not exist
REASSIGN OWNED BY third TO maker;
--> REASSIGN OWNED
SELECT datdba::regrole::text FROM pg_database WHERE datname = 'store';
--> [datdba text]
--> maker
DROP DATABASE store;
--> DROP DATABASE
CREATE VIEW parts AS SELECT * FROM part;
--> CREATE VIEW
DROP OWNED BY maker;
--> ERROR 2BP01: cannot drop desired object(s) because other objects depend on them
DROP OWNED BY maker CASCADE;
--> DROP OWNED
DROP OWNED BY second, third;
--> DROP OWNED
SELECT count(*) FROM pg_namespace WHERE nspname IN ('works', 'annex');
--> [count int8]
--> 0
DROP ROLE maker, second, third;
--> DROP ROLE

-- CREATEROLE is not enough to take over a role with REPLICATION.
CREATE ROLE feeder REPLICATION;
--> CREATE ROLE
CREATE ROLE registrar CREATEROLE IN ROLE feeder;
--> CREATE ROLE
SET SESSION AUTHORIZATION registrar;
--> SET
ALTER ROLE feeder LOGIN;
--> ERROR 42501: must be superuser to alter replication roles or change replication attribute
ALTER ROLE feeder PASSWORD 'known';
--> ERROR 42501: must be superuser to alter replication roles or change replication attribute
ALTER ROLE feeder VALID UNTIL 'infinity';
--> ERROR 42501: must be superuser to alter replication roles or change replication attribute
SET ROLE feeder;
--> SET
ALTER ROLE feeder PASSWORD 'known';
--> ERROR 42501: must be superuser to alter replication roles or change replication attribute
RESET SESSION AUTHORIZATION;
--> RESET
ALTER ROLE feeder LOGIN;
--> ALTER ROLE
DROP ROLE feeder, registrar;
--> DROP ROLE
