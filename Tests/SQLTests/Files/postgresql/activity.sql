-- What sessions see of each other, and settings that are stored for roles and databases.
CREATE TABLE job (id int PRIMARY KEY, state text);
--> CREATE TABLE
INSERT INTO job VALUES (1, 'new');
--> INSERT 0 1
SET application_name = 'holder';
--> SET
BEGIN;
--> BEGIN
-- unwrapped: another session reads its text
UPDATE job SET state = 'taken' WHERE id = 1;
--> UPDATE 1
-- session: waiter
SET application_name = 'waiter';
--> SET
-- Outside of a block, a cancel gives 08007 if a busy shard does not confirm it in time.
BEGIN;
--> BEGIN
UPDATE job SET state = 'mine' WHERE id = 1;
--> waits
-- session: watcher
SELECT application_name, usename, state, wait_event_type, query FROM pg_stat_activity WHERE application_name IN ('holder', 'waiter');
--> [application_name text | usename name | state text | wait_event_type text | query text]
--> holder | abc | idle in transaction | Client | UPDATE job SET state = 'taken' WHERE id = 1
--> waiter | abc | active | Lock | UPDATE job SET state = 'mine' WHERE id = 1
SELECT waiting.application_name, holding.application_name FROM pg_stat_activity waiting
  JOIN pg_stat_activity holding ON holding.pid = ANY (pg_blocking_pids(waiting.pid));
--> [application_name text | application_name text]
--> waiter | holder
SELECT DISTINCT application_name FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE NOT granted;
--> [application_name text]
--> waiter
SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'waiter';
--> [pg_cancel_backend bool]
--> t
-- session: waiter
\answer
--> ERROR 57014: canceling statement due to user request
ROLLBACK;
--> ROLLBACK
-- session: main
COMMIT;
--> COMMIT
SELECT datname, numbackends > 0 FROM pg_stat_database WHERE datname = current_database();
--> [datname name | ?column? bool]
--> postgres | t
SELECT count(*) > 0 FROM pg_stat_user_tables WHERE relname LIKE 'job%';
--> [?column? bool]
--> t
SELECT pg_total_relation_size('job') >= 0, pg_database_size(current_database()) > 0;
--> [?column? bool | ?column? bool]
--> t | t
SET statement_timeout = '1min';
--> SET
SELECT name, setting, unit FROM pg_settings WHERE name = 'statement_timeout';
--> [name text | setting text | unit text]
--> statement_timeout | 60000 | ms
CREATE ROLE reader LOGIN PASSWORD 'abc';
--> CREATE ROLE
ALTER ROLE reader SET search_path = reports, public;
--> ALTER ROLE
ALTER ROLE reader SET DateStyle = 'German';
--> ALTER ROLE
ALTER DATABASE postgres SET lock_timeout = '7s';
--> ALTER DATABASE
ALTER ROLE reader IN DATABASE postgres SET lock_timeout = '9s';
--> ALTER ROLE
-- differs: not supported
--< ERROR 0A000: a role's setting IN DATABASE is not supported
ALTER ROLE reader SET no_such_setting = 1;
--> ERROR 42704: unrecognized configuration parameter "no_such_setting"
SELECT unnest(rolconfig) FROM pg_roles WHERE rolname = 'reader';
--> [unnest text]
--> DateStyle=German
--> search_path=reports, public
-- session: reader as reader
SELECT current_setting('search_path'), current_setting('lock_timeout'), date '2020-01-02';
--> [current_setting text | current_setting text | date date]
--> reports, public | 7s | 02.01.2020
SELECT query FROM pg_stat_activity WHERE application_name = 'holder';
--> [query text]
--> <insufficient privilege>
SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder';
--> ERROR 42501: must be a superuser to cancel superuser query
-- session: main
ALTER ROLE reader RESET ALL;
--> ALTER ROLE
-- session: later as reader
SELECT current_setting('search_path'), current_setting('lock_timeout');
--> [current_setting text | current_setting text]
--> "\"$user\", public" | 7s
-- session: main
LISTEN news;
--> LISTEN
BEGIN;
--> BEGIN
LISTEN sport;
--> LISTEN
NOTIFY news, 'first';
--> NOTIFY
SELECT pg_notify('sport', 'second');
--> [pg_notify void]
--> ""
COMMIT;
--> COMMIT
SELECT pg_listening_channels();
--> [pg_listening_channels text]
--> news
--> sport
-- differs: not supported
--< ERROR 42883: function pg_listening_channels() does not exist
UNLISTEN *;
--> UNLISTEN
SELECT pg_notify('', 'nameless');
--> ERROR 22023: channel name cannot be empty
-- What monitoring agents read.
SELECT name, vartype, unit FROM pg_settings WHERE name IN ('max_connections', 'shared_buffers', 'TimeZone', 'jit', 'bytea_output');
--> [name text | vartype text | unit text]
--> TimeZone | string | NULL
--> bytea_output | enum | NULL
--> jit | bool | NULL
--> max_connections | integer | NULL
--> shared_buffers | integer | 8kB
SELECT archived_count, buffers_clean >= 0 FROM pg_stat_archiver, pg_stat_bgwriter;
--> [archived_count int8 | ?column? bool]
--> 0 | t
SELECT pg_database_size('no such database');
--> ERROR 3D000: database "no such database" does not exist
