/// The relations of `pg_catalog` that later versions add or change.
/// Written by tools/catalog.
package enum CatalogChanges {
  package static let text = """
    16 pg_attribute | attrelid:oid attname:name atttypid:oid attlen:int2 attnum:int2 attcacheoff:int4 atttypmod:int4 \
    attndims:int2 attbyval:bool attalign:char attstorage:char attcompression:char attnotnull:bool atthasdef:bool \
    atthasmissing:bool attidentity:char attgenerated:char attisdropped:bool attislocal:bool attinhcount:int2 \
    attstattarget:int2 attcollation:oid attacl:_aclitem attoptions:_text attfdwoptions:_text attmissingval:anyarray
    16 pg_auth_members | oid:oid roleid:oid member:oid grantor:oid admin_option:bool inherit_option:bool \
    set_option:bool
    16 pg_collation | oid:oid collname:name collnamespace:oid collowner:oid collprovider:char \
    collisdeterministic:bool collencoding:int4 collcollate:text collctype:text colliculocale:text collicurules:text \
    collversion:text
    16 pg_constraint | oid:oid conname:name connamespace:oid contype:char condeferrable:bool condeferred:bool \
    convalidated:bool conrelid:oid contypid:oid conindid:oid conparentid:oid confrelid:oid confupdtype:char \
    confdeltype:char confmatchtype:char conislocal:bool coninhcount:int2 connoinherit:bool conkey:_int2 confkey:_int2 \
    conpfeqop:_oid conppeqop:_oid conffeqop:_oid confdelsetcols:_int2 conexclop:_oid conbin:pg_node_tree
    16 pg_database | oid:oid datname:name datdba:oid encoding:int4 datlocprovider:char datistemplate:bool \
    datallowconn:bool datconnlimit:int4 datfrozenxid:xid datminmxid:xid dattablespace:oid datcollate:text \
    datctype:text daticulocale:text daticurules:text datcollversion:text datacl:_aclitem
    16 pg_subscription | oid:oid subdbid:oid subskiplsn:pg_lsn subname:name subowner:oid subenabled:bool \
    subbinary:bool substream:char subtwophasestate:char subdisableonerr:bool subpasswordrequired:bool \
    subrunasowner:bool subconninfo:text subslotname:name subsynccommit:text subpublications:_text suborigin:text
    16 pg_hba_file_rules | rule_number:int4 file_name:text line_number:int4 type:text database:_text user_name:_text \
    address:text netmask:text auth_method:text options:_text error:text
    16 pg_ident_file_mappings | map_number:int4 file_name:text line_number:int4 map_name:text sys_name:text \
    pg_username:text error:text
    16 pg_prepared_statements | name:text statement:text prepare_time:timestamptz parameter_types:_regtype \
    result_types:_regtype from_sql:bool generic_plans:int8 custom_plans:int8
    16 pg_replication_slots | slot_name:name plugin:name slot_type:text datoid:oid database:name temporary:bool \
    active:bool active_pid:int4 xmin:xid catalog_xmin:xid restart_lsn:pg_lsn confirmed_flush_lsn:pg_lsn \
    wal_status:text safe_wal_size:int8 two_phase:bool conflicting:bool
    16 pg_stat_all_indexes | relid:oid indexrelid:oid schemaname:name relname:name indexrelname:name idx_scan:int8 \
    last_idx_scan:timestamptz idx_tup_read:int8 idx_tup_fetch:int8
    16 pg_stat_all_tables | relid:oid schemaname:name relname:name seq_scan:int8 last_seq_scan:timestamptz \
    seq_tup_read:int8 idx_scan:int8 last_idx_scan:timestamptz idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 \
    n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8 n_live_tup:int8 n_dead_tup:int8 n_mod_since_analyze:int8 \
    n_ins_since_vacuum:int8 last_vacuum:timestamptz last_autovacuum:timestamptz last_analyze:timestamptz \
    last_autoanalyze:timestamptz vacuum_count:int8 autovacuum_count:int8 analyze_count:int8 autoanalyze_count:int8
    16 pg_stat_database_conflicts | datid:oid datname:name confl_tablespace:int8 confl_lock:int8 confl_snapshot:int8 \
    confl_bufferpin:int8 confl_deadlock:int8 confl_active_logicalslot:int8
    16 pg_stat_gssapi | pid:int4 gss_authenticated:bool principal:text encrypted:bool credentials_delegated:bool
    16 pg_stat_io | backend_type:text object:text context:text reads:int8 read_time:float8 writes:int8 \
    write_time:float8 writebacks:int8 writeback_time:float8 extends:int8 extend_time:float8 op_bytes:int8 hits:int8 \
    evictions:int8 reuses:int8 fsyncs:int8 fsync_time:float8 stats_reset:timestamptz
    16 pg_stat_subscription | subid:oid subname:name pid:int4 leader_pid:int4 relid:oid received_lsn:pg_lsn \
    last_msg_send_time:timestamptz last_msg_receipt_time:timestamptz latest_end_lsn:pg_lsn \
    latest_end_time:timestamptz
    16 pg_stat_sys_indexes | relid:oid indexrelid:oid schemaname:name relname:name indexrelname:name idx_scan:int8 \
    last_idx_scan:timestamptz idx_tup_read:int8 idx_tup_fetch:int8
    16 pg_stat_sys_tables | relid:oid schemaname:name relname:name seq_scan:int8 last_seq_scan:timestamptz \
    seq_tup_read:int8 idx_scan:int8 last_idx_scan:timestamptz idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 \
    n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8 n_live_tup:int8 n_dead_tup:int8 n_mod_since_analyze:int8 \
    n_ins_since_vacuum:int8 last_vacuum:timestamptz last_autovacuum:timestamptz last_analyze:timestamptz \
    last_autoanalyze:timestamptz vacuum_count:int8 autovacuum_count:int8 analyze_count:int8 autoanalyze_count:int8
    16 pg_stat_user_indexes | relid:oid indexrelid:oid schemaname:name relname:name indexrelname:name idx_scan:int8 \
    last_idx_scan:timestamptz idx_tup_read:int8 idx_tup_fetch:int8
    16 pg_stat_user_tables | relid:oid schemaname:name relname:name seq_scan:int8 last_seq_scan:timestamptz \
    seq_tup_read:int8 idx_scan:int8 last_idx_scan:timestamptz idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 \
    n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8 n_live_tup:int8 n_dead_tup:int8 n_mod_since_analyze:int8 \
    n_ins_since_vacuum:int8 last_vacuum:timestamptz last_autovacuum:timestamptz last_analyze:timestamptz \
    last_autoanalyze:timestamptz vacuum_count:int8 autovacuum_count:int8 analyze_count:int8 autoanalyze_count:int8
    16 pg_stat_xact_all_tables | relid:oid schemaname:name relname:name seq_scan:int8 seq_tup_read:int8 idx_scan:int8 \
    idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8
    16 pg_stat_xact_sys_tables | relid:oid schemaname:name relname:name seq_scan:int8 seq_tup_read:int8 idx_scan:int8 \
    idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8
    16 pg_stat_xact_user_tables | relid:oid schemaname:name relname:name seq_scan:int8 seq_tup_read:int8 \
    idx_scan:int8 idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 n_tup_del:int8 n_tup_hot_upd:int8 \
    n_tup_newpage_upd:int8
    17 pg_attribute | attrelid:oid attname:name atttypid:oid attlen:int2 attnum:int2 attcacheoff:int4 atttypmod:int4 \
    attndims:int2 attbyval:bool attalign:char attstorage:char attcompression:char attnotnull:bool atthasdef:bool \
    atthasmissing:bool attidentity:char attgenerated:char attisdropped:bool attislocal:bool attinhcount:int2 \
    attcollation:oid attstattarget:int2 attacl:_aclitem attoptions:_text attfdwoptions:_text attmissingval:anyarray
    17 pg_collation | oid:oid collname:name collnamespace:oid collowner:oid collprovider:char \
    collisdeterministic:bool collencoding:int4 collcollate:text collctype:text colllocale:text collicurules:text \
    collversion:text
    17 pg_database | oid:oid datname:name datdba:oid encoding:int4 datlocprovider:char datistemplate:bool \
    datallowconn:bool dathasloginevt:bool datconnlimit:int4 datfrozenxid:xid datminmxid:xid dattablespace:oid \
    datcollate:text datctype:text datlocale:text daticurules:text datcollversion:text datacl:_aclitem
    17 pg_statistic_ext | oid:oid stxrelid:oid stxname:name stxnamespace:oid stxowner:oid stxkeys:int2vector \
    stxstattarget:int2 stxkind:_char stxexprs:pg_node_tree
    17 pg_subscription | oid:oid subdbid:oid subskiplsn:pg_lsn subname:name subowner:oid subenabled:bool \
    subbinary:bool substream:char subtwophasestate:char subdisableonerr:bool subpasswordrequired:bool \
    subrunasowner:bool subfailover:bool subconninfo:text subslotname:name subsynccommit:text subpublications:_text \
    suborigin:text
    17 pg_replication_slots | slot_name:name plugin:name slot_type:text datoid:oid database:name temporary:bool \
    active:bool active_pid:int4 xmin:xid catalog_xmin:xid restart_lsn:pg_lsn confirmed_flush_lsn:pg_lsn \
    wal_status:text safe_wal_size:int8 two_phase:bool inactive_since:timestamptz conflicting:bool \
    invalidation_reason:text failover:bool synced:bool
    17 pg_stat_bgwriter | buffers_clean:int8 maxwritten_clean:int8 buffers_alloc:int8 stats_reset:timestamptz
    17 pg_stat_checkpointer | num_timed:int8 num_requested:int8 restartpoints_timed:int8 restartpoints_req:int8 \
    restartpoints_done:int8 write_time:float8 sync_time:float8 buffers_written:int8 stats_reset:timestamptz
    17 pg_stat_progress_copy | pid:int4 datid:oid datname:name relid:oid command:text type:text bytes_processed:int8 \
    bytes_total:int8 tuples_processed:int8 tuples_excluded:int8 tuples_skipped:int8
    17 pg_stat_progress_vacuum | pid:int4 datid:oid datname:name relid:oid phase:text heap_blks_total:int8 \
    heap_blks_scanned:int8 heap_blks_vacuumed:int8 index_vacuum_count:int8 max_dead_tuple_bytes:int8 \
    dead_tuple_bytes:int8 num_dead_item_ids:int8 indexes_total:int8 indexes_processed:int8
    17 pg_stat_subscription | subid:oid subname:name worker_type:text pid:int4 leader_pid:int4 relid:oid \
    received_lsn:pg_lsn last_msg_send_time:timestamptz last_msg_receipt_time:timestamptz latest_end_lsn:pg_lsn \
    latest_end_time:timestamptz
    17 pg_stats | schemaname:name tablename:name attname:name inherited:bool null_frac:float4 avg_width:int4 \
    n_distinct:float4 most_common_vals:anyarray most_common_freqs:_float4 histogram_bounds:anyarray \
    correlation:float4 most_common_elems:anyarray most_common_elem_freqs:_float4 elem_count_histogram:_float4 \
    range_length_histogram:anyarray range_empty_frac:float4 range_bounds_histogram:anyarray
    17 pg_wait_events | type:text name:text description:text
    18 pg_attribute | attrelid:oid attname:name atttypid:oid attlen:int2 attnum:int2 atttypmod:int4 attndims:int2 \
    attbyval:bool attalign:char attstorage:char attcompression:char attnotnull:bool atthasdef:bool atthasmissing:bool \
    attidentity:char attgenerated:char attisdropped:bool attislocal:bool attinhcount:int2 attcollation:oid \
    attstattarget:int2 attacl:_aclitem attoptions:_text attfdwoptions:_text attmissingval:anyarray
    18 pg_class | oid:oid relname:name relnamespace:oid reltype:oid reloftype:oid relowner:oid relam:oid \
    relfilenode:oid reltablespace:oid relpages:int4 reltuples:float4 relallvisible:int4 relallfrozen:int4 \
    reltoastrelid:oid relhasindex:bool relisshared:bool relpersistence:char relkind:char relnatts:int2 relchecks:int2 \
    relhasrules:bool relhastriggers:bool relhassubclass:bool relrowsecurity:bool relforcerowsecurity:bool \
    relispopulated:bool relreplident:char relispartition:bool relrewrite:oid relfrozenxid:xid relminmxid:xid \
    relacl:_aclitem reloptions:_text relpartbound:pg_node_tree
    18 pg_constraint | oid:oid conname:name connamespace:oid contype:char condeferrable:bool condeferred:bool \
    conenforced:bool convalidated:bool conrelid:oid contypid:oid conindid:oid conparentid:oid confrelid:oid \
    confupdtype:char confdeltype:char confmatchtype:char conislocal:bool coninhcount:int2 connoinherit:bool \
    conperiod:bool conkey:_int2 confkey:_int2 conpfeqop:_oid conppeqop:_oid conffeqop:_oid confdelsetcols:_int2 \
    conexclop:_oid conbin:pg_node_tree
    18 pg_publication | oid:oid pubname:name pubowner:oid puballtables:bool pubinsert:bool pubupdate:bool \
    pubdelete:bool pubtruncate:bool pubviaroot:bool pubgencols:char
    18 pg_aios | pid:int4 io_id:int4 io_generation:int8 state:text operation:text off:int8 length:int8 target:text \
    handle_data_len:int2 raw_result:int4 result:text target_desc:text f_sync:bool f_localmem:bool f_buffered:bool
    18 pg_backend_memory_contexts | name:text ident:text type:text level:int4 path:_int4 total_bytes:int8 \
    total_nblocks:int8 free_bytes:int8 free_chunks:int8 used_bytes:int8
    18 pg_replication_slots | slot_name:name plugin:name slot_type:text datoid:oid database:name temporary:bool \
    active:bool active_pid:int4 xmin:xid catalog_xmin:xid restart_lsn:pg_lsn confirmed_flush_lsn:pg_lsn \
    wal_status:text safe_wal_size:int8 two_phase:bool two_phase_at:pg_lsn inactive_since:timestamptz conflicting:bool \
    invalidation_reason:text failover:bool synced:bool
    18 pg_shmem_allocations_numa | name:text numa_node:int4 size:int8
    18 pg_stat_all_tables | relid:oid schemaname:name relname:name seq_scan:int8 last_seq_scan:timestamptz \
    seq_tup_read:int8 idx_scan:int8 last_idx_scan:timestamptz idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 \
    n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8 n_live_tup:int8 n_dead_tup:int8 n_mod_since_analyze:int8 \
    n_ins_since_vacuum:int8 last_vacuum:timestamptz last_autovacuum:timestamptz last_analyze:timestamptz \
    last_autoanalyze:timestamptz vacuum_count:int8 autovacuum_count:int8 analyze_count:int8 autoanalyze_count:int8 \
    total_vacuum_time:float8 total_autovacuum_time:float8 total_analyze_time:float8 total_autoanalyze_time:float8
    18 pg_stat_checkpointer | num_timed:int8 num_requested:int8 num_done:int8 restartpoints_timed:int8 \
    restartpoints_req:int8 restartpoints_done:int8 write_time:float8 sync_time:float8 buffers_written:int8 \
    slru_written:int8 stats_reset:timestamptz
    18 pg_stat_database | datid:oid datname:name numbackends:int4 xact_commit:int8 xact_rollback:int8 blks_read:int8 \
    blks_hit:int8 tup_returned:int8 tup_fetched:int8 tup_inserted:int8 tup_updated:int8 tup_deleted:int8 \
    conflicts:int8 temp_files:int8 temp_bytes:int8 deadlocks:int8 checksum_failures:int8 \
    checksum_last_failure:timestamptz blk_read_time:float8 blk_write_time:float8 session_time:float8 \
    active_time:float8 idle_in_transaction_time:float8 sessions:int8 sessions_abandoned:int8 sessions_fatal:int8 \
    sessions_killed:int8 parallel_workers_to_launch:int8 parallel_workers_launched:int8 stats_reset:timestamptz
    18 pg_stat_io | backend_type:text object:text context:text reads:int8 read_bytes:numeric read_time:float8 \
    writes:int8 write_bytes:numeric write_time:float8 writebacks:int8 writeback_time:float8 extends:int8 \
    extend_bytes:numeric extend_time:float8 hits:int8 evictions:int8 reuses:int8 fsyncs:int8 fsync_time:float8 \
    stats_reset:timestamptz
    18 pg_stat_progress_analyze | pid:int4 datid:oid datname:name relid:oid phase:text sample_blks_total:int8 \
    sample_blks_scanned:int8 ext_stats_total:int8 ext_stats_computed:int8 child_tables_total:int8 \
    child_tables_done:int8 current_child_table_relid:oid delay_time:float8
    18 pg_stat_progress_vacuum | pid:int4 datid:oid datname:name relid:oid phase:text heap_blks_total:int8 \
    heap_blks_scanned:int8 heap_blks_vacuumed:int8 index_vacuum_count:int8 max_dead_tuple_bytes:int8 \
    dead_tuple_bytes:int8 num_dead_item_ids:int8 indexes_total:int8 indexes_processed:int8 delay_time:float8
    18 pg_stat_subscription_stats | subid:oid subname:name apply_error_count:int8 sync_error_count:int8 \
    confl_insert_exists:int8 confl_update_origin_differs:int8 confl_update_exists:int8 confl_update_missing:int8 \
    confl_delete_origin_differs:int8 confl_delete_missing:int8 confl_multiple_unique_conflicts:int8 \
    stats_reset:timestamptz
    18 pg_stat_sys_tables | relid:oid schemaname:name relname:name seq_scan:int8 last_seq_scan:timestamptz \
    seq_tup_read:int8 idx_scan:int8 last_idx_scan:timestamptz idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 \
    n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8 n_live_tup:int8 n_dead_tup:int8 n_mod_since_analyze:int8 \
    n_ins_since_vacuum:int8 last_vacuum:timestamptz last_autovacuum:timestamptz last_analyze:timestamptz \
    last_autoanalyze:timestamptz vacuum_count:int8 autovacuum_count:int8 analyze_count:int8 autoanalyze_count:int8 \
    total_vacuum_time:float8 total_autovacuum_time:float8 total_analyze_time:float8 total_autoanalyze_time:float8
    18 pg_stat_user_tables | relid:oid schemaname:name relname:name seq_scan:int8 last_seq_scan:timestamptz \
    seq_tup_read:int8 idx_scan:int8 last_idx_scan:timestamptz idx_tup_fetch:int8 n_tup_ins:int8 n_tup_upd:int8 \
    n_tup_del:int8 n_tup_hot_upd:int8 n_tup_newpage_upd:int8 n_live_tup:int8 n_dead_tup:int8 n_mod_since_analyze:int8 \
    n_ins_since_vacuum:int8 last_vacuum:timestamptz last_autovacuum:timestamptz last_analyze:timestamptz \
    last_autoanalyze:timestamptz vacuum_count:int8 autovacuum_count:int8 analyze_count:int8 autoanalyze_count:int8 \
    total_vacuum_time:float8 total_autovacuum_time:float8 total_analyze_time:float8 total_autoanalyze_time:float8
    18 pg_stat_wal | wal_records:int8 wal_fpi:int8 wal_bytes:numeric wal_buffers_full:int8 stats_reset:timestamptz
    """
}
