-- Settings that have no effect in Kunlog are checked, kept and shown as in PostgreSQL.
SELECT current_setting('join_collapse_limit'), current_setting('max_prepared_transactions');
--> [current_setting text | current_setting text]
--> 8 | 0
SET enable_partitionwise_join = true;
--> SET
SET force_parallel_mode = 1;
--> SET
SET min_parallel_index_scan_size = 3;
--> SET
SET effective_cache_size = '2048kB';
--> SET
SET cursor_tuple_fraction = 0.5;
--> SET
SELECT name, setting, unit, vartype, current_setting(name) FROM pg_settings WHERE name IN ('enable_partitionwise_join',
  'force_parallel_mode', 'min_parallel_index_scan_size', 'effective_cache_size', 'cursor_tuple_fraction', 'geqo_effort');
--> [name text | setting text | unit text | vartype text | current_setting text]
--> cursor_tuple_fraction | 0.5 | NULL | real | 0.5
--> effective_cache_size | 256 | 8kB | integer | 2MB
--> enable_partitionwise_join | on | NULL | bool | on
--> force_parallel_mode | on | NULL | enum | on
--> geqo_effort | 5 | NULL | integer | 5
--> min_parallel_index_scan_size | 3 | 8kB | integer | 24kB
RESET ALL;
--> RESET
SHOW effective_cache_size;
--> [effective_cache_size text]
--> 4GB
--> SHOW
SET join_collapse_limit = 0;
--> ERROR 22023: 0 is outside the valid range for parameter "join_collapse_limit" (1 .. 2147483647)
SET fsync = off;
--> ERROR 55P02: parameter "fsync" cannot be changed now
SET array_nulls = true;
--> SET
SET password_encryption = 'scram-sha-256';
--> SET
SET DateStyle = 'German';
--> SET
SELECT current_setting('DateStyle');
--> [current_setting text]
--> German, DMY
SET array_nulls = off;
--> SET
-- differs: a setting that would change results accepts only its default
--< ERROR 0A000: value "off" of parameter "array_nulls" is not supported
