SET @a = 1, @B := 'text', @c = 1.50, @d = NULL, @`e f` = x'ff';
--> OK
SELECT @a, @b, @c, @d, @`e f`, @unset, @a + @c, @b = 'TEXT';
--> [@a int | @b text | @c decimal | @d | @`e f` bytes | @unset | @a + @c decimal | @b = 'TEXT' int]
--> 1 | text | 1.50 | NULL | "\xff" | NULL | 2.50000000000000000000000000000000000000 | 1
SELECT @a := @a + 1, @a;
--> [@a := @a + 1 int | @a int]
--> 2 | 2
-- unpartitioned: variables number its rows in the order of the key
CREATE TABLE t (id int PRIMARY KEY, name varchar(9));
--> OK
INSERT INTO t VALUES (@a, @b), (5, 'five'), (7, 'seven');
--> OK, 3 affected
SET @n = 0;
--> OK
SELECT @n := @n + 1 AS place, id FROM t;
--> [place int | id int]
--> 1 | 2
--> 2 | 5
--> 3 | 7
SELECT CONCAT(@r := @r + 1), id FROM t, (SELECT @r := 10) start;
--> [CONCAT(@r := @r + 1) text | id int]
--> 11 | 2
--> 12 | 5
--> 13 | 7
SET @n = 0;
--> OK
SELECT @n := @n + 1 AS place, id FROM t ORDER BY name;
--> [place int | id int]
--> 1 | 5
--> 2 | 7
--> 3 | 2
SELECT id, name INTO @i, @s FROM t WHERE id = 5;
--> OK, 1 affected
SELECT id FROM t INTO @j;
--> ERROR 1172 42000: Result consisted of more than one row
SET @most = (SELECT MAX(id) FROM t);
--> OK
DO @x := 3;
--> OK
SELECT @i, @s, @most, @x;
--> [@i int | @s text | @most int | @x int]
--> 5 | five | 7 | 3
PREPARE q FROM 'SELECT name, ? FROM t WHERE id > ? ORDER BY id LIMIT ?';
--> OK
EXECUTE q USING @s, @a, 1;
--> [name text | ? text]
--> five | five
EXECUTE q USING @s;
--> ERROR 1210 HY000: Incorrect arguments to EXECUTE
DEALLOCATE PREPARE q;
--> OK
EXECUTE q;
--> ERROR 1243 HY000: Unknown prepared statement handler (q) given to EXECUTE
SET @sql = CONCAT('DELETE FROM t WHERE id = ', 7);
--> OK
EXECUTE IMMEDIATE @sql;
--> OK, 1 affected
PREPARE q FROM 'SELECT nope FROM t';
--> ERROR 1054 42S22: Unknown column 'nope' in 'SELECT'
SELECT DATABASE(), CURRENT_USER(), CONNECTION_ID() > 0, VERSION() LIKE '10.11%';
--> [DATABASE() text | CURRENT_USER() text | CONNECTION_ID() > 0 int | VERSION() LIKE '10.11%' int]
--> compat | abc@% | 1 | 1
SELECT @@autocommit, @@session.sql_mode, @@global.lower_case_table_names, @@tx_isolation, @@default_storage_engine, @@auto_increment_increment;
--> [@@autocommit int | @@session.sql_mode text | @@global.lower_case_table_names int | @@tx_isolation text | @@default_storage_engine text | @@auto_increment_increment int]
--> 1 | STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION | 0 | REPEATABLE-READ | InnoDB | 1
SET NAMES 'utf8mb4' COLLATE 'utf8mb4_unicode_ci';
--> OK
SHOW VARIABLES LIKE 'collation_conn%';
--> [Variable_name text | Value text]
--> collation_connection | utf8mb4_unicode_ci
SHOW SESSION VARIABLES WHERE Variable_name IN ('autocommit');
--> [Variable_name text | Value text]
--> autocommit | ON
SET NAMES klingon;
--> ERROR 1115 42000: Unknown character set: 'klingon'
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
--> OK
SET @old = @@sql_mode, sql_mode = 'ansi', @@local.foreign_key_checks = OFF;
--> OK
SELECT "name" || '!', @@sql_mode, @@foreign_key_checks, @@tx_isolation FROM "t";
--> ["\"name\" || '!'" text | @@sql_mode text | @@foreign_key_checks int | @@tx_isolation text]
--> five! | REAL_AS_FLOAT,PIPES_AS_CONCAT,ANSI_QUOTES,IGNORE_SPACE,ANSI | 0 | REPEATABLE-READ
--> text! | REAL_AS_FLOAT,PIPES_AS_CONCAT,ANSI_QUOTES,IGNORE_SPACE,ANSI | 0 | REPEATABLE-READ
SET sql_mode = 'NO_BACKSLASH_ESCAPES';
--> OK
SELECT 'a\', 'b\n';
--> [a\ text | b\n text]
--> a\ | b\n
SET sql_mode = @old, foreign_key_checks = DEFAULT;
--> OK
SELECT @@sql_mode, @@foreign_key_checks;
--> [@@sql_mode text | @@foreign_key_checks int]
--> STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION | 1
SET sql_mode = 'nonsense';
--> ERROR 1231 42000: Variable 'sql_mode' can't be set to the value of 'nonsense'
SET autocommit = 5;
--> ERROR 1231 42000: Variable 'autocommit' can't be set to the value of '5'
SET no_such = 1;
--> ERROR 1193 HY000: Unknown system variable 'no_such'
SELECT @@no_such;
--> ERROR 1193 HY000: Unknown system variable 'no_such'
SHOW ERRORS;
--> [Level text | Code int | Message text]
--> Error | 1193 | Unknown system variable 'no_such'
SET version = 'x';
--> ERROR 1238 HY000: Variable 'version' is a read only variable
SET STATEMENT max_statement_time = 0.2 FOR SELECT id FROM t WHERE SLEEP(5);
--> ERROR 1969 70100: Query execution was interrupted (max_statement_time exceeded)
SET sql_select_limit = 1;
--> OK
SELECT id FROM t ORDER BY id;
--> [id int]
--> 2
SET sql_select_limit = DEFAULT;
--> OK
SELECT GET_LOCK('a', 0), IS_FREE_LOCK('a'), IS_FREE_LOCK('b');
--> [GET_LOCK('a', 0) int | IS_FREE_LOCK('a') int | IS_FREE_LOCK('b') int]
--> 1 | 0 | 1
SELECT RELEASE_LOCK('a'), RELEASE_LOCK('a');
--> [RELEASE_LOCK('a') int | RELEASE_LOCK('a')]
--> 1 | NULL
KILL 999999;
--> ERROR 1094 HY000: Unknown thread id: 999999
FLUSH PRIVILEGES;
--> OK
/* nothing */;
--> OK
CREATE USER 'eva'@'%' IDENTIFIED BY 'secret';
--> OK
CREATE USER eva;
--> ERROR 1396 HY000: Operation CREATE USER failed for 'eva'@'%'
SELECT User, Host FROM mysql.user WHERE user = 'eva';
--> [User text | Host text]
--> eva | %
ALTER USER eva IDENTIFIED BY 'other';
--> OK
GRANT SELECT ON compat.t TO eva;
--> OK
DROP USER eva;
--> OK
CREATE USER eva@localhost;
--> OK
SELECT @@warning_count AS n;
--> [n int]
--> 0
-- differs: a warning says that the host is ignored
--< [n int]
--< 1
DROP USER eva@localhost;
--> OK
EXPLAIN FORMAT=TREE SELECT * FROM t;
--> ERROR 1791 HY000: Unknown EXPLAIN/ANALYZE format name: 'TREE'
-- differs: EXPLAIN
--< [QUERY PLAN text]
--< Remote Query on shard 1  (tier 1: whole statement)  (cost=0.00..20.00 rows=1000 width=36)
--< "  Remote SQL: SELECT r0.\"id\" AS c1, r0.\"name\" AS c2 FROM \"t1\" AS r0"
--< "  ->  Seq Scan on t  (cost=0.00..20.00 rows=1000 width=36)"
-- differs in pieces: the plan reads each piece
--< [QUERY PLAN text]
--< Merge Append  (tier 2: merged on the compute node)  (cost=0.00..20.00 rows=1000 width=36)
--< "  Partitions: 3 of 3 of t"
--< "  ->  Remote Scan on t  (shard 1)  (cost=0.00..6.66 rows=333 width=36)"
--< "        Remote SQL: SELECT r0.\"id\" AS c1, r0.\"name\" AS c2 FROM \"t2\" AS r0 ORDER BY 1"
--< "        ->  Seq Scan on t  (cost=0.00..6.66 rows=333 width=36)"
--< "  ->  Remote Scan on t  (shard 1)  (cost=0.00..6.66 rows=333 width=36)"
--< "        Remote SQL: SELECT r0.\"id\" AS c1, r0.\"name\" AS c2 FROM \"t3\" AS r0 ORDER BY 1"
--< "  ->  Remote Scan on t  (shard 2)  (cost=0.00..6.66 rows=333 width=36)"
--< "        Remote SQL: SELECT r0.\"id\" AS c1, r0.\"name\" AS c2 FROM \"t4\" AS r0 ORDER BY 1"
SET GLOBAL max_connections = 100;
--> OK
-- differs: not supported
--< ERROR 1235 42000: SET GLOBAL is not supported
XA RECOVER;
--> [formatID | gtrid_length | bqual_length | data]
-- differs: not supported
--< ERROR 1235 42000: XA is not supported
