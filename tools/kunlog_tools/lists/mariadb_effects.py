"""What each of MariaDB's settings must change, or why it cannot matter. The values are SQL."""

import time

import mysql.connector

from kunlog_tools.compat.mysql import connect
from kunlog_tools.lives.steps import Step

from .trials import Effect


def other(sql: str) -> Step:
    """The statement in a second session."""
    return Step(sql, session=2)


def drops_slow_reader(port: int) -> bool:
    """Whether `net_write_timeout` ends a session that does not read its 64 MB of rows."""
    connection = connect(port)
    cursor = connection.cursor(raw=True)
    cursor.execute("SET net_write_timeout = 1")
    cursor.execute(f"SELECT repeat('a', 16000) FROM {', '.join(f'shop.abc a{number}' for number in range(12))}")
    time.sleep(6)
    try:
        cursor.fetchall()
    except mysql.connector.Error:
        return True
    connection.close()
    return False


WRITE = "UPDATE abc SET n = n WHERE id = 1"
NOTE = ["DROP TABLE IF EXISTS nothing", "SELECT @@warning_count"]
LINES = "SELECT count(*) FROM line"
JOIN = "SELECT count(*) FROM abc a, abc b, abc c WHERE a.n + b.n > c.n"
NEW_DATABASE = [
    "CREATE DATABASE new", "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = 'new'",
    "DROP DATABASE new"]
CHARACTER_SETS = ["latin1", "utf8mb4"]
COLLATIONS = ["utf8mb4_bin", "utf8mb4_general_ci"]
EFFECTS = {
    "autocommit": Effect([WRITE, "SELECT @@in_transaction", "ROLLBACK"]),
    "character_set_client": Effect(["SELECT char_length('ä')"], CHARACTER_SETS),
    "character_set_connection": Effect(["SELECT 'ä' = 'a'"], CHARACTER_SETS),
    "character_set_results": Effect(["SELECT 'ä' AS a"], CHARACTER_SETS),
    "character_set_server": Effect(NEW_DATABASE, CHARACTER_SETS),
    "collation_connection": Effect(
        ["SELECT 'a' = 'A'", "CREATE FUNCTION same() RETURNS int RETURN 'a' = 'A'", "SELECT same()", "DROP FUNCTION same"],
        COLLATIONS),
    "collation_server": Effect(NEW_DATABASE, COLLATIONS),
    "default_regex_flags": Effect([r"SELECT concat(id, '\n') REGEXP '1.' FROM abc WHERE id = 1"], ["''", "DOTALL"]),
    "default_week_format": Effect(
        ["SELECT week('2023-01-01' - INTERVAL id DAY), week('2023-01-01') FROM abc WHERE id = 1"], ["0", "1", "3"]),
    "div_precision_increment": Effect(["SELECT 1 / 3, id / 3 FROM abc WHERE id = 1"], ["2", "8"]),
    "foreign_key_checks": Effect(["INSERT INTO line VALUES (0)", "DELETE FROM line"]),
    "group_concat_max_len": Effect(["SELECT group_concat(id, 'abc' ORDER BY id) FROM abc"], ["6", "100"]),
    "innodb_lock_wait_timeout": Effect(
        [other("BEGIN"), other("SELECT n FROM shop.abc WHERE id = 1 FOR UPDATE"), WRITE, other("ROLLBACK")], ["1"]),
    "lc_time_names": Effect(["SELECT monthname('2024-05-01')"], ["en_US", "de_DE"]),
    "lock_wait_timeout": Effect([other("LOCK TABLES shop.abc WRITE"), WRITE, other("UNLOCK TABLES")], ["1"]),
    "max_join_size": Effect([JOIN, "SELECT @@sql_big_selects"], ["2", "1000"]),
    "max_sp_recursion_depth": Effect(
        ["CREATE PROCEDURE down(n int) IF n > 0 THEN CALL down(n - 1); END IF", "CALL down(2)", "DROP PROCEDURE down"],
        ["0", "1", "2"]),
    "max_statement_time": Effect(["SELECT sleep(2) FROM abc WHERE id = 1"], ["0", "1"]),
    "note_verbosity": Effect(NOTE, ["''", "basic"]),
    "sql_auto_is_null": Effect(
        ["INSERT INTO abc (n) VALUES (3)", "SELECT n FROM abc WHERE id IS NULL", "DELETE FROM abc WHERE n = 3"]),
    "sql_big_selects": Effect(["SET max_join_size = 2, sql_big_selects = @@sql_big_selects", JOIN, "SET max_join_size = DEFAULT"]),
    "sql_mode": Effect(["SELECT 1 || 0"], ["''", "ANSI"]),
    "sql_notes": Effect(NOTE),
    "sql_safe_updates": Effect(["UPDATE abc SET n = n", WRITE]),
    "sql_select_limit": Effect(["SELECT id FROM abc ORDER BY id"], ["1", "5"]),
    "time_zone": Effect(["SELECT from_unixtime(1), from_unixtime(id) FROM abc WHERE id = 1"], ["'+00:00'", "'+09:00'"]),
    "timestamp": Effect(["SELECT unix_timestamp(now()) + id FROM abc WHERE id = 1"], ["1000000000"]),
    "tx_isolation": Effect(
        ["BEGIN", LINES, other("INSERT INTO shop.line VALUES (1)"), LINES, "COMMIT", "DELETE FROM line"],
        ["'READ-COMMITTED'", "'REPEATABLE-READ'"]),
    "tx_read_only": Effect([WRITE]),
    "wait_timeout": Effect([other("DO sleep(3)"), "SELECT 1", "USE shop"], ["1"]),
    "wsrep_on": Effect(["SELECT @@wsrep_on"]),
    # Kunlog refuses these values.
    "character_set_filesystem": Effect(values=["latin1"]),
    "optimizer_trace": Effect(values=["'enabled=on'"])}
HARMLESS = {
    "optimizer_.*|join_.*|histogram_.*|eq_range_index_dive_limit|expensive_subquery_limit|in_predicate_conversion_threshold"
    "|max_(length_for_sort_data|rowid_filter_size|seeks_for_key)|use_stat_tables|big_tables|sql_buffer_result":
        "they only choose among MariaDB's plans",
    ".*_(buffer|buff|block|prealloc|table)_size|max_tmp_tables|query_cache_.*": "they tune MariaDB's memory",
    "aria_.*|myisam_.*|deadlock_.*|low_priority_updates|(default_)?storage_engine|innodb_(strict_mode|table_locks)":
        "they concern MariaDB's storage engines",
    "binlog_.*|sql_log_.*|log_.*|min_examined_row_limit|profiling_history_size": "they only concern MariaDB's logs and profiles",
    "net_(read_timeout|retry_count)|interactive_timeout": "they only tune how soon a dead connection is noticed",
    "lc_messages|sql_(warnings|quote_show_create)|progress_report_time|session_track_.*": "they only change notices and wording",
    "max_sort_length|unique_checks": "they permit a weaker guarantee, and Kunlog keeps the stronger one"}
