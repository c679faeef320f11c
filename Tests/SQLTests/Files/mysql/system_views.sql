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
