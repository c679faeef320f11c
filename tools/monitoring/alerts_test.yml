# Each alert of alerts.yml, tried: it is silent at first, then fires, alone. And a healthy cluster, where none does.
#   promtool test rules tools/monitoring/alerts_test.yml
rule_files:
  - alerts.yml

evaluation_interval: 10s

tests:
  - name: a healthy cluster, whose leader changes once
    interval: 10s
    input_series:
      - series: 'up{job="kunlog",node="meta-1",role="meta"}'
        values: '1x130'
      - series: 'kunlog_ready{node="meta-1"}'
        values: '1x130'
      - series: 'kunlog_manager_nodes_down{node="manager-1"}'
        values: '0x130'
      - series: 'kunlog_loop_lag_seconds_bucket{node="meta-1",le="0.001"}'
        values: '0+100x130'
      - series: 'kunlog_loop_lag_seconds_bucket{node="meta-1",le="+Inf"}'
        values: '0+100x130'
      - series: 'kunlog_loop_cpu_seconds_total{node="meta-1"}'
        values: '0+2x130'
      - series: 'process_open_fds{job="kunlog",node="meta-1"}'
        values: '90x130'
      - series: 'process_max_fds{job="kunlog",node="meta-1"}'
        values: '1024x130'
      - series: 'kunlog_rpc_requests_total{node="meta-1",service="S",method="M",code="OK"}'
        values: '0+90x130'
      - series: 'kunlog_raft_is_leader{group="metadata",node="meta-1"}'
        values: '1x60 0x70'
      - series: 'kunlog_raft_is_leader{group="metadata",node="meta-2"}'
        values: '0x60 1x70'
      - series: 'kunlog_raft_leader_changes_total{group="metadata",node="meta-1"}'
        values: '1x60 2x70'
      - series: 'kunlog_raft_member_up{group="metadata",node="meta-1",member="3"}'
        values: '1x130'
      - series: 'kunlog_raft_member_lag_entries{group="metadata",node="meta-1",member="3"}'
        values: '5x130'
      - series: 'kunlog_raft_commit_index{group="metadata",node="meta-1"}'
        values: '0+1000x130'
      - series: 'kunlog_raft_applied_index{group="metadata",node="meta-1"}'
        values: '0+1000x130'
      - series: 'kunlog_raft_last_index{group="metadata",node="meta-1"}'
        values: '0+1000x130'
      - series: 'kunlog_snapshot_index{group="metadata",node="meta-1"}'
        values: '0x130'
      - series: 'kunlog_log_size_bytes{group="metadata",node="meta-1"}'
        values: '64000000x130'
      - series: 'kunlog_raft_promised_entries{group="metadata",node="meta-1"}'
        values: '0x130'
      - series: 'kunlog_log_disk_full{group="metadata",node="meta-1"}'
        values: '0x130'
      - series: 'kunlog_log_sync_pending_seconds{group="metadata",node="meta-1"}'
        values: '0.001x130'
      - series: 'kunlog_log_disk_stalls_total{group="metadata",node="meta-1"}'
        values: '0x60 1x70'
      - series: 'kunlog_log_sync_seconds_bucket{group="metadata",node="meta-1",le="0.001"}'
        values: '0+100x130'
      - series: 'kunlog_log_sync_seconds_bucket{group="metadata",node="meta-1",le="+Inf"}'
        values: '0+100x130'
      - series: 'kunlog_snapshots_total{group="metadata",node="meta-1",result="ok"}'
        values: '0+1x130'
      - series: 'kunlog_snapshots_total{group="metadata",node="meta-1",result="failed"}'
        values: '0x130'
      - series: 'kunlog_meta_subscriber_lag_records{node="meta-1"}'
        values: '3x130'
      - series: 'kunlog_meta_record_index{node="meta-1"}'
        values: '0+1000x130'
      - series: 'kunlog_metadata_index{node="compute-1"}'
        values: '0+1000x130'
      - series: 'kunlog_metadata_silence_seconds{node="compute-1"}'
        values: '0.9x130'
      - series: 'kunlog_meta_appends_total{node="meta-1",result="appended"}'
        values: '0+1000x130'
      - series: 'kunlog_meta_cluster_info{node="meta-1",cluster_id="a"}'
        values: '1x130'
      - series: 'kunlog_sql_statements_total{node="compute-1",kind="insert",sqlstate_class="00"}'
        values: '0+90x130'
      - series: 'kunlog_sql_statements_total{node="compute-1",kind="insert",sqlstate_class="23"}'
        values: '0+10x130'
      - series: 'kunlog_sql_sessions{node="compute-1"}'
        values: '20x130'
      - series: 'kunlog_sql_maximum_sessions{node="compute-1"}'
        values: '200x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: KunlogNodeDown
    interval: 10s
    input_series:
      - series: 'up{job="kunlog",node="meta-2",role="meta"}'
        values: '1x6 0x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogNodeDown"}'
            value: 1

  - name: KunlogNodeNotReady
    interval: 10s
    input_series:
      - series: 'kunlog_ready{node="compute-1"}'
        values: '1x3 0x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogNodeNotReady"}'
            value: 1

  - name: KunlogManagerSeesNodeDown
    interval: 10s
    input_series:
      - series: 'kunlog_manager_nodes_down{node="manager-1"}'
        values: '0x3 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogManagerSeesNodeDown"}'
            value: 1

  - name: KunlogLoopLag
    interval: 10s
    input_series:
      - series: 'kunlog_loop_lag_seconds_bucket{node="meta-1",le="0.1"}'
        values: '0+10x90'
      - series: 'kunlog_loop_lag_seconds_bucket{node="meta-1",le="0.5"}'
        values: '0+20x90'
      - series: 'kunlog_loop_lag_seconds_bucket{node="meta-1",le="+Inf"}'
        values: '0+20x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="KunlogLoopLag"}'
            value: 1

  - name: KunlogLoopSaturated
    interval: 10s
    input_series:
      - series: 'kunlog_loop_cpu_seconds_total{node="meta-1"}'
        values: '0+9.8x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="KunlogLoopSaturated"}'
            value: 1

  - name: KunlogFilesRunOut
    interval: 10s
    input_series:
      - series: 'process_open_fds{job="kunlog",node="compute-1"}'
        values: '900x60'
      - series: 'process_max_fds{job="kunlog",node="compute-1"}'
        values: '1024x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="KunlogFilesRunOut"}'
            value: 1

  - name: KunlogRPCErrors
    interval: 10s
    input_series:
      - series: 'kunlog_rpc_requests_total{node="meta-1",service="S",method="M",code="OK"}'
        values: '0+90x90'
      - series: 'kunlog_rpc_requests_total{node="meta-1",service="S",method="M",code="INTERNAL"}'
        values: '0+10x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="KunlogRPCErrors"}'
            value: 1

  - name: KunlogCertificateEnds
    interval: 10s
    input_series:
      # Ten minutes more than two weeks.
      - series: 'kunlog_tls_certificate_expiry_timestamp_seconds{node="meta-1",owner="own"}'
        values: '1210200x130'
      - series: 'kunlog_tls_certificate_expiry_timestamp_seconds{node="meta-1",owner="authority"}'
        values: '86400000x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - labels: '{alertname="KunlogCertificateEnds"}'
            value: 1

  - name: KunlogCertificateEndsNow
    interval: 10s
    input_series:
      # Ten minutes more than two days: the earlier alert goes on.
      - series: 'kunlog_tls_certificate_expiry_timestamp_seconds{node="meta-1",owner="own"}'
        values: '173400x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="KunlogCertificateEndsNow"})
        eval_time: 14m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname="KunlogCertificateEndsNow"})
        eval_time: 16m
        exp_samples:
          - labels: '{alertname="KunlogCertificateEndsNow"}'
            value: 1

  - name: KunlogRefusals
    interval: 10s
    input_series:
      - series: 'kunlog_access_refusals_total{node="meta-1"}'
        values: '0x60 0+1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - labels: '{alertname="KunlogRefusals"}'
            value: 1

  - name: KunlogTLSHandshakesFail
    interval: 10s
    input_series:
      - series: 'kunlog_tls_handshakes_total{node="meta-1",result="failed"}'
        values: '0+20x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="KunlogTLSHandshakesFail"}'
            value: 1

  - name: KunlogNoLeader
    interval: 10s
    input_series:
      - series: 'kunlog_raft_is_leader{group="metadata",node="meta-1"}'
        values: '1x6 0x30'
      - series: 'kunlog_raft_is_leader{group="metadata",node="meta-2"}'
        values: '0x36'
      - series: 'kunlog_raft_is_leader{group="shard-1",node="storage-1-1"}'
        values: '1x36'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="KunlogNoLeader"}'
            value: 1

  - name: KunlogLeaderChanges
    interval: 10s
    input_series:
      - series: 'kunlog_raft_leader_changes_total{group="shard-1",node="storage-1-2"}'
        values: '1x6 2x6 3x6 5x6 6x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="KunlogLeaderChanges"}'
            value: 1

  - name: KunlogReplicaDown
    interval: 10s
    input_series:
      - series: 'kunlog_raft_member_up{group="metadata",node="meta-1",member="3"}'
        values: '1x6 0x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogReplicaDown"}'
            value: 1

  - name: KunlogReplicaLags
    interval: 10s
    input_series:
      - series: 'kunlog_raft_member_lag_entries{group="metadata",node="meta-1",member="3"}'
        values: '20000x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogReplicaLags"}'
            value: 1

  - name: KunlogApplyLags
    interval: 10s
    input_series:
      - series: 'kunlog_raft_commit_index{group="shard-2",node="storage-2-1"}'
        values: '50000x30'
      - series: 'kunlog_raft_applied_index{group="shard-2",node="storage-2-1"}'
        values: '100x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogApplyLags"}'
            value: 1

  - name: KunlogEntriesLost
    interval: 10s
    input_series:
      - series: 'kunlog_raft_promised_entries{group="metadata",node="meta-1"}'
        values: '5x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="KunlogEntriesLost"}'
            value: 1

  - name: a node that has left is not down, one that belongs to the cluster is
    interval: 10s
    input_series:
      - series: 'up{job="kunlog",node="meta-1",role="meta"}'
        values: '0x30'
      - series: 'up{job="kunlog",node="meta-2",role="meta"}'
        values: '0x30'
      - series: 'kunlog_meta_member_info{node="meta-3",member="meta-2"}'
        values: '1x30'
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogNodeDown",node="meta-2"}'
            value: 1

  - name: KunlogDiskFillsUp
    interval: 1m
    input_series:
      - series: 'kunlog_storage_disk_free_bytes{node="storage-1-1"}'
        values: '900x20 400x30'
      - series: 'kunlog_storage_tablets_size_bytes{node="storage-1-1"}'
        values: '500x50'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - labels: '{alertname="KunlogDiskFillsUp"}'
            value: 1

  - name: KunlogDiskFull
    interval: 10s
    input_series:
      - series: 'kunlog_log_disk_full{group="metadata",node="meta-1"}'
        values: '0x6 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="KunlogDiskFull"}'
            value: 1

  - name: KunlogDiskStalled
    interval: 10s
    input_series:
      - series: 'kunlog_log_sync_pending_seconds{group="metadata",node="meta-1"}'
        values: '0x6 5x30'
      - series: 'kunlog_log_disk_stalls_total{group="metadata",node="storage-1-1"}'
        values: '0x6 0+1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogDiskStalled"}'
            value: 2

  - name: KunlogDiskSlow
    interval: 10s
    input_series:
      - series: 'kunlog_log_sync_seconds_bucket{group="metadata",node="meta-1",le="0.05"}'
        values: '0+10x130'
      - series: 'kunlog_log_sync_seconds_bucket{group="metadata",node="meta-1",le="0.1"}'
        values: '0+20x130'
      - series: 'kunlog_log_sync_seconds_bucket{group="metadata",node="meta-1",le="+Inf"}'
        values: '0+20x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="KunlogDiskSlow"}'
            value: 1

  - name: KunlogLogNotCompacting
    interval: 10s
    input_series:
      - series: 'kunlog_raft_last_index{group="metadata",node="meta-1"}'
        values: '3000000x130'
      - series: 'kunlog_snapshot_index{group="metadata",node="meta-1"}'
        values: '100x130'
      - series: 'kunlog_log_size_bytes{group="metadata",node="meta-1"}'
        values: '2000000000x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="KunlogLogNotCompacting"}'
            value: 1

  - name: KunlogSnapshotsFail
    interval: 10s
    input_series:
      - series: 'kunlog_snapshots_total{group="metadata",node="meta-1",result="failed"}'
        values: '0x6 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogSnapshotsFail"}'
            value: 1

  - name: KunlogSubscriberLags
    interval: 10s
    input_series:
      - series: 'kunlog_meta_subscriber_lag_records{node="meta-1"}'
        values: '20000x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogSubscriberLags"}'
            value: 1

  - name: KunlogMetadataLags
    interval: 10s
    input_series:
      - series: 'kunlog_meta_record_index{node="meta-1"}'
        values: '5000x30'
      - series: 'kunlog_metadata_index{node="compute-1"}'
        values: '100x30'
      - series: 'kunlog_metadata_index{node="compute-2"}'
        values: '4990x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogMetadataLags"}'
            value: 1

  - name: KunlogMetadataSilent
    interval: 10s
    input_series:
      - series: 'kunlog_metadata_silence_seconds{node="compute-1"}'
        values: '0x3 20x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="KunlogMetadataSilent"}'
            value: 1

  - name: KunlogAppendsSlow
    interval: 10s
    input_series:
      - series: 'kunlog_meta_append_seconds_bucket{node="meta-1",le="1"}'
        values: '0+10x90'
      - series: 'kunlog_meta_append_seconds_bucket{node="meta-1",le="2"}'
        values: '0+20x90'
      - series: 'kunlog_meta_append_seconds_bucket{node="meta-1",le="+Inf"}'
        values: '0+20x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="KunlogAppendsSlow"}'
            value: 1

  - name: KunlogAppendsFail
    interval: 10s
    input_series:
      - series: 'kunlog_meta_appends_total{node="meta-1",result="failed"}'
        values: '0+5x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="KunlogAppendsFail"}'
            value: 1

  - name: KunlogClustersMixed
    interval: 10s
    input_series:
      - series: 'kunlog_meta_cluster_info{node="meta-1",cluster_id="a"}'
        values: '1x30'
      - series: 'kunlog_meta_cluster_info{node="meta-2",cluster_id="b"}'
        values: '_x6 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="KunlogClustersMixed"}'
            value: 1

  - name: KunlogStatementsFail
    interval: 10s
    input_series:
      - series: 'kunlog_sql_statements_total{node="compute-1",kind="insert",sqlstate_class="00"}'
        values: '0+90x90'
      - series: 'kunlog_sql_statements_total{node="compute-1",kind="insert",sqlstate_class="58"}'
        values: '0+10x90'
      - series: 'kunlog_sql_statements_total{node="compute-2",kind="insert",sqlstate_class="23"}'
        values: '0+10x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="KunlogStatementsFail"}'
            value: 1

  - name: KunlogSessionsRunOut
    interval: 10s
    input_series:
      - series: 'kunlog_sql_sessions{node="compute-1"}'
        values: '195x30'
      - series: 'kunlog_sql_maximum_sessions{node="compute-1"}'
        values: '200x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogSessionsRunOut"}'
            value: 1

  - name: KunlogShardSlow
    interval: 10s
    input_series:
      - series: 'kunlog_storage_call_seconds_bucket{node="compute-1",shard="1",le="1"}'
        values: '0+10x130'
      - series: 'kunlog_storage_call_seconds_bucket{node="compute-1",shard="1",le="2"}'
        values: '0+20x130'
      - series: 'kunlog_storage_call_seconds_bucket{node="compute-1",shard="1",le="+Inf"}'
        values: '0+20x130'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="KunlogShardSlow"}'
            value: 1

  - name: KunlogTableSetAside
    interval: 10s
    input_series:
      - series: 'kunlog_storage_set_aside_tablets{node="storage-1-1"}'
        values: '0x12 1x12'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogTableSetAside"}'
            value: 1

  - name: KunlogDamagedPages
    interval: 10s
    input_series:
      - series: 'kunlog_storage_damaged_tablets_total{node="storage-1-1"}'
        values: '0x12 1x12'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogDamagedPages"}'
            value: 1

  - name: KunlogAuditLosesLines
    interval: 10s
    input_series:
      - series: 'kunlog_audit_lost_lines_total{node="compute-1"}'
        values: '0x12 1x12'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogAuditLosesLines"}'
            value: 1

  - name: KunlogReplicasDiffer
    interval: 10s
    input_series:
      - series: 'kunlog_manager_differing_tablets{node="manager-1"}'
        values: '0x12 1x12'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{alertname="KunlogReplicasDiffer"}'
            value: 1

  - name: KunlogBackupOld
    interval: 1m
    input_series:
      - series: 'kunlog_storage_backup_age_seconds{node="storage-1a"}'
        values: '93000+60x80'
      - series: 'kunlog_storage_backup_archive_age_seconds{node="storage-1a"}'
        values: '700000+60x80'
      - series: 'kunlog_storage_backup_age_seconds{node="storage-1b"}'
        values: '200000+60x80'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - labels: '{alertname="KunlogBackupOld"}'
            value: 1

  - name: KunlogArchiveStopped
    interval: 1m
    input_series:
      - series: 'kunlog_storage_backup_age_seconds{node="storage-1a"}'
        values: '9000+60x10'
      - series: 'kunlog_storage_backup_archive_age_seconds{node="storage-1a"}'
        values: '1600+60x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="KunlogArchiveStopped"}'
            value: 1
