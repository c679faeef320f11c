-- pg_shdepend names the roles of all kinds of objects.
CREATE TABLE stock (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE ROLE keeper SUPERUSER;
--> CREATE ROLE
CREATE ROLE kept;
--> CREATE ROLE
SET ROLE keeper;
--> SET
CREATE PUBLICATION everything;
--> CREATE PUBLICATION
CREATE STATISTICS spread ON id, n FROM stock;
--> CREATE STATISTICS
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO kept;
--> ALTER DEFAULT PRIVILEGES
SELECT rolname, classid::regclass::text, deptype FROM pg_shdepend JOIN pg_roles r ON r.oid = refobjid WHERE rolname LIKE 'ke%';
--> [rolname name | classid text | deptype "char"]
--> keeper | pg_default_acl | o
--> keeper | pg_publication | o
--> keeper | pg_statistic_ext | o
--> kept | pg_default_acl | a
