SET @a = 1, @B := 'text', @c = 1.50, @d = NULL, @`e f` = x'ff'
SELECT @a, @b, @c, @d, @`e f`, @unset, @a + @c, @b = 'TEXT' -- differs: digits
SELECT @a := @a + 1, @a
CREATE TABLE t (id int PRIMARY KEY, name varchar(9))
INSERT INTO t VALUES (@a, @b), (5, 'five'), (7, 'seven')
SET @n = 0
SELECT @n := @n + 1 AS place, id FROM t
SELECT CONCAT(@r := @r + 1), id FROM t, (SELECT @r := 10) start
SET @n = 0
SELECT @n := @n + 1 AS place, id FROM t ORDER BY name
SELECT id, name INTO @i, @s FROM t WHERE id = 5
SELECT id FROM t INTO @j
SET @most = (SELECT MAX(id) FROM t)
DO @x := 3
SELECT @i, @s, @most, @x
PREPARE q FROM 'SELECT name, ? FROM t WHERE id > ? ORDER BY id LIMIT ?'
EXECUTE q USING @s, @a, 1
EXECUTE q USING @s
DEALLOCATE PREPARE q
EXECUTE q
SET @sql = CONCAT('DELETE FROM t WHERE id = ', 7)
EXECUTE IMMEDIATE @sql
PREPARE q FROM 'SELECT nope FROM t'
SELECT DATABASE(), CURRENT_USER(), CONNECTION_ID() > 0, VERSION() LIKE '10.11%'
SELECT @@autocommit, @@session.sql_mode, @@global.lower_case_table_names, @@tx_isolation, @@default_storage_engine, @@auto_increment_increment
SET NAMES 'utf8mb4' COLLATE 'utf8mb4_unicode_ci'
SHOW VARIABLES LIKE 'collation_conn%'
SHOW SESSION VARIABLES WHERE Variable_name IN ('autocommit')
SET NAMES klingon
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ
SET @old = @@sql_mode, sql_mode = 'ansi', @@local.foreign_key_checks = OFF
SELECT "name" || '!', @@sql_mode, @@foreign_key_checks, @@tx_isolation FROM "t"
SET sql_mode = 'NO_BACKSLASH_ESCAPES'
SELECT 'a\', 'b\n'
SET sql_mode = @old, foreign_key_checks = DEFAULT
SELECT @@sql_mode, @@foreign_key_checks
SET sql_mode = 'nonsense'
SET autocommit = 5
SET no_such = 1
SELECT @@no_such
SHOW ERRORS
SET version = 'x'
SET STATEMENT max_statement_time = 0.2 FOR SELECT id FROM t WHERE SLEEP(5)
SET sql_select_limit = 1
SELECT id FROM t ORDER BY id
SET sql_select_limit = DEFAULT
SELECT GET_LOCK('a', 0), IS_FREE_LOCK('a'), IS_FREE_LOCK('b')
SELECT RELEASE_LOCK('a'), RELEASE_LOCK('a')
KILL 999999
FLUSH PRIVILEGES
/* nothing */
CREATE USER 'eva'@'%' IDENTIFIED BY 'secret'
CREATE USER eva
SELECT User, Host FROM mysql.user WHERE user = 'eva'
ALTER USER eva IDENTIFIED BY 'other'
GRANT SELECT ON compat.t TO eva
DROP USER eva
EXPLAIN SELECT * FROM t -- differs: EXPLAIN
SET GLOBAL max_connections = 100 -- differs: not supported
XA RECOVER -- differs: not supported
