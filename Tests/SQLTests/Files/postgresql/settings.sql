-- SET … FROM CURRENT, SET TRANSACTION SNAPSHOT, and the types that the catalog names.
BEGIN;
--> BEGIN
SET LOCAL work_mem = '5MB';
--> SET
SET work_mem FROM CURRENT;
--> SET
COMMIT;
--> COMMIT
SHOW work_mem;
--> [work_mem text]
--> 5MB
--> SHOW
SET colour FROM CURRENT;
--> ERROR 42704: unrecognized configuration parameter "colour"
SET server_version FROM CURRENT;
--> ERROR 55P02: parameter "server_version" cannot be changed
SET role FROM CURRENT;
--> SET
SET search_path = "$user", public;
--> SET
CREATE FUNCTION pinned() RETURNS int LANGUAGE sql SET search_path FROM CURRENT SET work_mem FROM CURRENT AS 'SELECT 1';
--> CREATE FUNCTION
SELECT proconfig FROM pg_proc WHERE proname = 'pinned';
--> [proconfig text[]]
--> {"search_path=\"$user\", public",work_mem=5MB}
DROP FUNCTION pinned;
--> DROP FUNCTION
RESET ALL;
--> RESET
BEGIN;
--> BEGIN
SET TRANSACTION SNAPSHOT 'x';
--> ERROR 0A000: a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ
ROLLBACK;
--> ROLLBACK
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SET TRANSACTION SNAPSHOT 'x';
--> ERROR 22023: invalid snapshot identifier: "x"
ROLLBACK;
--> ROLLBACK
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SELECT 1;
--> [?column? int4]
--> 1
SET TRANSACTION SNAPSHOT 'x';
--> ERROR 25001: SET TRANSACTION SNAPSHOT must be called before any query
ROLLBACK;
--> ROLLBACK
SELECT count(*) FROM pg_proc WHERE prorettype NOT IN (SELECT oid FROM pg_type);
--> [count int8]
--> 0
SELECT count(*) FROM (SELECT unnest(proargtypes) AS type FROM pg_proc) a WHERE type NOT IN (SELECT oid FROM pg_type);
--> [count int8]
--> 0
SELECT count(*) FROM (SELECT unnest(ARRAY[oprleft, oprright, oprresult]) AS type FROM pg_operator) o WHERE type <> 0 AND type NOT IN (SELECT oid FROM pg_type);
--> [count int8]
--> 0
SELECT count(*) FROM pg_attribute WHERE NOT attisdropped AND atttypid NOT IN (SELECT oid FROM pg_type);
--> [count int8]
--> 0
SELECT count(*) FROM pg_opclass WHERE opcintype <> 0 AND opcintype NOT IN (SELECT oid FROM pg_type);
--> [count int8]
--> 0
