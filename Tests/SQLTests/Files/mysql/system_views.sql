-- Variables that only tune MariaDB, and the views of variables, status and sessions.
SET sort_buffer_size = 1048576, optimizer_search_depth = 0, lc_time_names = 'en_US', profiling = 0, check_constraint_checks = ON;
--> OK
SELECT variable_name, variable_value FROM information_schema.session_variables WHERE variable_name = 'sort_buffer_size';
--> [variable_name text | variable_value text]
--> SORT_BUFFER_SIZE | 1048576
SELECT variable_value FROM information_schema.global_variables WHERE variable_name = 'sort_buffer_size';
--> [variable_value text]
--> 2097152
SELECT count(*) FROM information_schema.global_status WHERE variable_name = 'Threads_connected' AND variable_value > 0;
--> [count(*) int]
--> 1
SELECT user FROM information_schema.processlist WHERE id = connection_id();
--> [user text]
--> abc
SELECT character_set_name FROM information_schema.collation_character_set_applicability WHERE collation_name = 'utf8mb4_bin';
--> [character_set_name text]
--> utf8mb4
SET have_geometry = 1;
--> ERROR 1238 HY000: Variable 'have_geometry' is a read only variable
SELECT ntile(0) OVER (ORDER BY n) FROM (SELECT 1 AS n) t;
--> ERROR 4024 HY000: Argument of NTILE must be greater than 0
SELECT @@global.max_connections = @@max_connections AS same, @@wsrep_on, @@gtid_slave_pos;
--> [same int | @@wsrep_on int | @@gtid_slave_pos text]
--> 1 | 0 | ""
SELECT session_value, global_value, read_only FROM information_schema.system_variables WHERE variable_name = 'sort_buffer_size';
--> [session_value text | global_value text | read_only text]
--> 1048576 | 2097152 | NO
SET @n = 1, @price = 1.50, @name = 'bolt';
--> OK
SELECT variable_name, variable_value, variable_type FROM information_schema.user_variables;
--> [variable_name text | variable_value text | variable_type text]
--> n | 1 | INT
--> name | bolt | VARCHAR
--> price | 1.50 | DECIMAL
SHOW TABLES FROM information_schema LIKE 'INNODB_TRX';
--> [Tables_in_information_schema (INNODB_TRX) text]
--> INNODB_TRX
SHOW PROFILES;
--> [Query_ID | Duration | Query]
-- Transactions and statistics.
CREATE TABLE part (id int PRIMARY KEY, kind int, KEY (kind));
--> OK
BEGIN;
--> OK
INSERT INTO part VALUES (1, 1), (2, 1), (3, 1), (4, 1), (5, 1), (6, 1);
--> OK, 6 affected
SELECT trx_state, trx_started <= now() AS begun FROM information_schema.innodb_trx WHERE trx_mysql_thread_id = connection_id();
--> [trx_state text | begun int]
--> RUNNING | 1
COMMIT;
--> OK
ANALYZE TABLE part;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.part | analyze | status | OK
SELECT n_rows FROM mysql.innodb_table_stats WHERE database_name = database() AND table_name = 'part';
--> [n_rows int]
--> 6
SELECT cardinality FROM information_schema.statistics WHERE table_schema = database() AND index_name = 'PRIMARY';
--> [cardinality int]
--> 6
-- Routines.
CREATE PROCEDURE price(IN code varchar(9), OUT amount decimal(6,2)) READS SQL DATA SET amount = 1;
--> OK
SELECT parameter_name, character_octet_length, numeric_precision, numeric_scale, character_set_name
  FROM information_schema.parameters WHERE specific_schema = database();
--> [parameter_name text | character_octet_length int | numeric_precision int | numeric_scale int | character_set_name text]
--> amount | NULL | 6 | 2 | NULL
--> code | 36 | NULL | NULL | utf8mb4
SELECT name, type, sql_data_access, CAST(param_list AS char(99)) AS list FROM mysql.proc WHERE db = database();
--> [name text | type text | sql_data_access text | list text]
--> price | PROCEDURE | READS_SQL_DATA | IN code varchar(9), OUT amount decimal(6,2)
-- Grant tables.
CREATE USER clerk IDENTIFIED BY 'abc';
--> OK
GRANT DELETE ON *.* TO clerk;
--> OK
GRANT INSERT, CREATE TEMPORARY TABLES ON compat.* TO clerk;
--> OK
GRANT SELECT, UPDATE (kind) ON part TO clerk WITH GRANT OPTION;
--> OK
GRANT EXECUTE ON PROCEDURE price TO clerk;
--> OK
SELECT Select_priv, Delete_priv, Grant_priv, Super_priv FROM mysql.user WHERE User = 'clerk';
--> [Select_priv text | Delete_priv text | Grant_priv text | Super_priv text]
--> N | Y | N | N
SELECT Select_priv, Insert_priv, Create_tmp_table_priv FROM mysql.db WHERE User = 'clerk';
--> [Select_priv text | Insert_priv text | Create_tmp_table_priv text]
--> N | Y | Y
SELECT Table_name, Table_priv, Column_priv FROM mysql.tables_priv WHERE User = 'clerk';
--> [Table_name text | Table_priv text | Column_priv text]
--> part | Select,Grant | Update
SELECT Column_name, Column_priv FROM mysql.columns_priv WHERE User = 'clerk';
--> [Column_name text | Column_priv text]
--> kind | Update
SELECT Routine_name, Routine_type, Proc_priv FROM mysql.procs_priv WHERE User = 'clerk';
--> [Routine_name text | Routine_type text | Proc_priv text]
--> price | PROCEDURE | Execute
-- session: clerk as clerk
SELECT User FROM mysql.db;
--> ERROR 1142 42000: SELECT command denied to user 'clerk'@'localhost' for table `mysql`.`db`
