"""What each of PostgreSQL's settings must change, or why it cannot matter."""

from .trials import Effect

# The reference may lack a locale. Kunlog must then refuse it, or the statements that depend on it.
LOCALES = ["C", "de_DE.UTF-8"]
WRITE = "UPDATE abc SET n = n WHERE false"
EFFECTS = {
    "application_name": Effect(["SELECT application_name FROM pg_stat_activity WHERE pid = pg_backend_pid()"], ["a", "b"]),
    "array_nulls": Effect(["SELECT '{NULL}'::text[]"]),
    "backslash_quote": Effect([r"SELECT E'\''", r"SELECT E'\\'"]),
    "bytea_output": Effect(["SELECT 'a'::bytea, id::text::bytea::text FROM abc WHERE id = 1"]),
    "check_function_bodies": Effect(["CREATE OR REPLACE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT x'"]),
    "client_encoding": Effect(["SELECT pg_client_encoding()"], ["UTF8", "LATIN1"]),
    "DateStyle": Effect(
        ["SELECT date '01/02/03', (date '2024-02-03' + id)::text FROM abc WHERE id = 1"], ["ISO, YMD", "German", "SQL"]),
    "default_text_search_config": Effect(["SELECT to_tsvector('cats ' || id) FROM abc WHERE id = 1"], ["simple", "english"]),
    "default_transaction_isolation": Effect(["SHOW transaction_isolation"]),
    "default_transaction_read_only": Effect([WRITE]),
    "extra_float_digits": Effect(["SELECT pi(), (pi() * id)::text FROM abc WHERE id = 1"], ["-3", "0", "3"]),
    "IntervalStyle": Effect(["SELECT interval '-1 2:03:04', (interval '1 month 1 day' * id)::text FROM abc WHERE id = 1"]),
    "lc_monetary": Effect(["SELECT 1::money", "SELECT '1,50'::money > 2::money", "SELECT to_char(1, 'L9')"], LOCALES),
    "lc_numeric": Effect(["SELECT to_char(id, '9D9') FROM abc WHERE id = 1", "SELECT to_number('1,5', '9D9')"], LOCALES),
    "lc_time": Effect(["SELECT to_char(date '2024-05-01' + id, 'TMMonth') FROM abc WHERE id = 1"], LOCALES),
    "plpgsql.check_asserts": Effect(["DO 'BEGIN ASSERT false; END'"]),
    "plpgsql.extra_errors": Effect(["DO 'DECLARE a int; BEGIN SELECT id INTO a FROM abc; END'"], ["none", "all"]),
    "plpgsql.variable_conflict": Effect(["DO 'DECLARE id int = 0; BEGIN PERFORM 1 / id FROM abc; END'"]),
    "quote_all_identifiers": Effect([
        "SELECT quote_ident('a' || id), format('%I', 'a' || id), 'abc'::regclass, format_type(25, -1) FROM abc WHERE id = 1",
        "SELECT pg_get_indexdef(conindid), pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'abc_pkey'"]),
    "row_security": Effect(["SET LOCAL ROLE readers; SELECT * FROM secured"]),
    "search_path": Effect(["SELECT count(*) FROM abc"], ["public", "pg_catalog"]),
    "session_replication_role": Effect(["INSERT INTO line_item VALUES (0)"]),
    "standard_conforming_strings": Effect([r"SELECT '\n'", r"DO $$BEGIN ASSERT length('\n') = 2; END$$"]),
    "statement_timeout": Effect(["SELECT pg_sleep(2)"], ["0", "1s"]),
    "TimeZone": Effect(["SELECT to_timestamp(0), to_timestamp(id)::text FROM abc WHERE id = 1"], ["UTC", "Asia/Tokyo"]),
    "timezone_abbreviations": Effect(["SELECT extract(epoch FROM timestamptz '2024-01-01 IST')"], ["Default", "India"]),
    "transaction_isolation": Effect(
        ["SET LOCAL transaction_isolation = serializable; SHOW transaction_isolation"], ["read committed"]),
    "transaction_read_only": Effect([f"SET LOCAL transaction_read_only = on; {WRITE}"]),
    "transform_null_equals": Effect(["SELECT 1 = NULL"]),
    "xmloption": Effect(["SELECT id::text::xml FROM abc WHERE id = 1", "SELECT '<a/><b/>'::xml", "SELECT ' <a>b<c/></a>'::xml"]),
    # Kunlog refuses these values.
    **dict.fromkeys(
        ["local_preload_libraries", "session_preload_libraries", "log_min_duration_sample", "log_temp_files", "temp_file_limit"],
        Effect(values=["100"]))}
HARMLESS = {
    "enable_.*|geqo.*|jit.*|.*_cost|.*parallel.*|.*_collapse_limit|constraint_exclusion|cursor_tuple_fraction|plan_cache_mode"
    "|default_statistics_target|effective_cache_size|recursive_worktable_factor|synchronize_seqscans":
        "they only choose among PostgreSQL's plans",
    "vacuum_.*|wal_.*|commit_.*|backend_flush_after|.*_io_concurrency|default_(table_access_method|tablespace|toast_compression)"
    "|temp_(buffers|tablespaces)|gin_pending_list_limit|.*_work_mem|hash_mem_multiplier|max_stack_depth":
        "they tune PostgreSQL's storage and memory",
    "tcp_.*|client_connection_check_interval": "they only tune how soon a dead connection is noticed",
    "debug_pretty_print|log_error_verbosity|log_statement_stats|update_process_title|compute_query_id|track_(activities|counts)"
    "|stats_fetch_consistency": "they only concern PostgreSQL's logs and statistics",
    "lc_messages|escape_string_warning|plpgsql.(extra_warnings|print_strict_params)": "they only change warnings and wording",
    "synchronous_commit|gin_fuzzy_search_limit": "they permit a weaker guarantee, and Kunlog keeps the stronger one",
    "lo_compat_privileges|xmlbinary": "Kunlog refuses the functions that read them"}
