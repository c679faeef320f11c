-- pg_shdepend names the roles of all kinds of objects.
CREATE TABLE stock (id int PRIMARY KEY, n int);
CREATE ROLE keeper SUPERUSER;
CREATE ROLE kept;
SET ROLE keeper;
CREATE PUBLICATION everything;
CREATE STATISTICS spread ON id, n FROM stock;
ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO kept;
SELECT rolname, classid::regclass::text, deptype FROM pg_shdepend JOIN pg_roles r ON r.oid = refobjid WHERE rolname LIKE 'ke%';
