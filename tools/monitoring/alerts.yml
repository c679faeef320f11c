# Alerts for a Kunlog cluster. `severity: page`: data or service is at stake now; `ticket`: it will be.
# Each is tried in alerts_test.yml. The labels node and role come from /targets of the meta nodes.
groups:
  - name: kunlog-nodes
    rules:
      - alert: KunlogNodeDown
        # Prometheus keeps the last list of a meta node that is gone, and so asks nodes that have left since.
        expr: |
          up{job="kunlog"} == 0 and on (node) label_replace(kunlog_meta_member_info, "node", "$1", "member", "(.*)")
            or up{job="kunlog"} == 0 unless on () kunlog_meta_member_info
        for: 30s
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} ({{ $labels.role }}) does not answer'
          action: Look at its log; kunlog cluster status shows what else is missing.
      - alert: KunlogNodeNotReady
        expr: kunlog_ready == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} lives, but does not serve'
          action: Its /readyz says why.
      - alert: KunlogManagerSeesNodeDown
        expr: kunlog_manager_nodes_down > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: The manager does not reach {{ $value }} nodes
          action: kunlog cluster status names them.
      - alert: KunlogLoopLag
        expr: histogram_quantile(0.99, sum by (node, le) (rate(kunlog_loop_lag_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The event loop of {{ $labels.node }} is held up for more than 100 ms
          action: The machine lacks processor time, or one request is too large; at 250 ms leaders are missed.
      - alert: KunlogLoopSaturated
        expr: rate(kunlog_loop_cpu_seconds_total[5m]) > 0.9
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The event loop of {{ $labels.node }} has no time left
          action: One process uses one core; add nodes of this role.
      - alert: KunlogFilesRunOut
        expr: process_open_fds{job="kunlog"} / process_max_fds{job="kunlog"} > 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} has used 80 % of the files that it may open'
          action: Raise its limit (ulimit -n), or find out who connects.
      - alert: KunlogRPCErrors
        expr: |
          sum by (node, service, method) (rate(kunlog_rpc_requests_total{code=~"UNKNOWN|INTERNAL|DATA_LOSS|UNAVAILABLE|RESOURCE_EXHAUSTED"}[5m]))
            / sum by (node, service, method) (rate(kunlog_rpc_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} fails {{ $value | humanizePercentage }} of the calls of {{ $labels.service }}/{{ $labels.method }}'
          action: Its log names the errors (label rpc).
      - alert: KunlogCertificateEnds
        expr: kunlog_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: 'A certificate of {{ $labels.node }} ({{ $labels.owner }}) ends in {{ $value | humanizeDuration }}'
          action: Renew it (kunlog cert renew, or kunlog cert node again); the next connection uses it, without a restart.
      - alert: KunlogCertificateEndsNow
        expr: kunlog_tls_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 5m
        labels: {severity: page}
        annotations:
          summary: 'A certificate of {{ $labels.node }} ({{ $labels.owner }}) ends in {{ $value | humanizeDuration }}'
          action: Renew it now (kunlog cert renew); without it the node is no member of anything.
      - alert: KunlogRefusals
        expr: increase(kunlog_access_refusals_total[10m]) > 20
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} has refused {{ $value | humanize }} calls or commands in 10 minutes for who asked'
          action: Its log says who and what (label access). A wrong certificate, an ended token, or somebody who tries.
      - alert: KunlogTLSHandshakesFail
        expr: rate(kunlog_tls_handshakes_total{result="failed"}[5m]) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} fails handshakes of TLS'
          action: A certificate has expired, or somebody calls who does not belong to the cluster.

  - name: kunlog-groups
    rules:
      - alert: KunlogNoLeader
        expr: max by (group) (kunlog_raft_is_leader) == 0
        for: 10s
        labels: {severity: page}
        annotations:
          summary: Nobody leads {{ $labels.group }}
          action: 'A majority of its members must live and reach each other: kunlog meta status, kunlog cluster status.'
      - alert: KunlogLeaderChanges
        expr: max by (group) (increase(kunlog_raft_leader_changes_total[10m])) > 3
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.group }} has changed its leader {{ $value | humanize }} times in 10 minutes'
          action: Slow disks (kunlog_log_sync_seconds), held-up loops (kunlog_loop_lag_seconds) or the network.
      - alert: KunlogReplicaDown
        expr: kunlog_raft_member_up == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: The leader of {{ $labels.group }} does not hear member {{ $labels.member }}
          action: Start it again; where its disk is lost, replace it (kunlog meta member replace).
      - alert: KunlogReplicaLags
        expr: kunlog_raft_member_lag_entries > 10000
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: Member {{ $labels.member }} of {{ $labels.group }} lacks {{ $value | humanize }} entries
          action: Its disk or its network is slower than the others'; without it the group can lose one member less.
      - alert: KunlogApplyLags
        expr: kunlog_raft_commit_index - kunlog_raft_applied_index > 10000
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} has not applied {{ $value | humanize }} committed entries of {{ $labels.group }}'
          action: Its engine does not keep up; look at its processor time.
      - alert: KunlogEntriesLost
        expr: kunlog_raft_promised_entries > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Damage has cost the log of {{ $labels.node }} {{ $value | humanize }} entries that nobody brings again
          action: Start the members that are down; they have them. Else restore the group from a backup.

  - name: kunlog-backups
    rules:
      - alert: KunlogBackupOld
        expr: min by (job, namespace) (kunlog_storage_backup_age_seconds) > 26 * 3600
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: The cluster has no backup from the last 26 hours
          action: Run kunlog backup create, and read the log of the job that should run it.
      - alert: KunlogArchiveStopped
        # The upper bound leaves out clusters that take only base backups.
        expr: min by (job, namespace) (kunlog_storage_backup_archive_age_seconds) > 1800 < 7 * 86400
        labels: {severity: ticket}
        annotations:
          summary: The logs were last archived {{ $value | humanizeDuration }} ago
          action: Start kunlog backup archive. After an hour, the shards may discard entries that it has not stored.

  - name: kunlog-disks
    rules:
      - alert: KunlogDiskFillsUp
        expr: kunlog_storage_disk_free_bytes < kunlog_storage_tablets_size_bytes
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: The disk of {{ $labels.node }} has no room for another snapshot
          action: Enlarge it, or move tables away (kunlog rebalance --plan). Without snapshots the log cannot be compacted.
      - alert: KunlogDiskFull
        expr: kunlog_log_disk_full == 1
        labels: {severity: page}
        annotations:
          summary: The disk of {{ $labels.node }} is full
          action: Free space; the node goes on by itself. It takes no entries meanwhile, and does not lead.
      - alert: KunlogDiskStalled
        expr: kunlog_log_sync_pending_seconds > 1 or increase(kunlog_log_disk_stalls_total[5m]) > 2
        labels: {severity: page}
        annotations:
          summary: The disk of {{ $labels.node }} hangs
          action: Look at the disk (dmesg, iostat); a stalled leader hands over by itself.
      - alert: KunlogDiskSlow
        expr: histogram_quantile(0.99, sum by (node, group, le) (rate(kunlog_log_sync_seconds_bucket[5m]))) > 0.05
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: fdatasync takes {{ $value | humanizeDuration }} on {{ $labels.node }}
          action: Every acknowledged write waits for it; give the log a disk of its own.
      - alert: KunlogLogNotCompacting
        expr: kunlog_raft_last_index - kunlog_snapshot_index > 1e6 and kunlog_log_size_bytes > 1e9
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: The log of {{ $labels.node }} ({{ $labels.group }}) grows without a snapshot
          action: Look for failed snapshots (kunlog_snapshots_total) and for what holds them in its log.
      - alert: KunlogSnapshotsFail
        expr: increase(kunlog_snapshots_total{result="failed"}[30m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} could not take a snapshot of {{ $labels.group }}'
          action: Its log says why; most often the disk is full.

  - name: kunlog-meta
    rules:
      - alert: KunlogSubscriberLags
        expr: kunlog_meta_subscriber_lag_records > 10000
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: A subscriber of {{ $labels.node }} lacks {{ $value | humanize }} records
          action: Which node is it? kunlog_metadata_index of each shows how far it is.
      - alert: KunlogMetadataLags
        expr: scalar(max(kunlog_meta_record_index)) - kunlog_metadata_index > 1000
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} knows the catalog as it was {{ $value | humanize }} records ago'
          action: Statements that need newer records wait there; restart it where it does not catch up.
      - alert: KunlogMetadataSilent
        expr: kunlog_metadata_silence_seconds > 10
        for: 30s
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} hears nothing of the metadata log'
          action: It cannot reach any meta node; look at the network and at its certificate.
      - alert: KunlogAppendsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(kunlog_meta_append_seconds_bucket[5m]))) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: Appends to the metadata log take {{ $value | humanizeDuration }}
          action: Disks (kunlog_log_sync_seconds) and loops (kunlog_loop_lag_seconds) of the meta nodes.
      - alert: KunlogAppendsFail
        expr: sum(rate(kunlog_meta_appends_total{result="failed"}[5m])) > 0.1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Appends to the metadata log fail
          action: kunlog meta status.
      - alert: KunlogClustersMixed
        expr: count(count by (cluster_id) (kunlog_meta_cluster_info)) > 1
        labels: {severity: ticket}
        annotations:
          summary: Nodes of {{ $value }} clusters are watched under one job
          action: Give each cluster a job of its own, or the rules add up what does not belong together.

  - name: kunlog-sql
    rules:
      - alert: KunlogStatementsFail
        expr: |
          sum by (node) (rate(kunlog_sql_statements_total{sqlstate_class=~"53|57|58|XX|08"}[5m]))
            / sum by (node) (rate(kunlog_sql_statements_total[5m])) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} fails {{ $value | humanizePercentage }} of its statements for reasons of its own'
          action: A shard without leader, a full disk or too little memory; the class of SQLSTATE tells.
      - alert: KunlogSessionsRunOut
        expr: kunlog_sql_sessions / kunlog_sql_maximum_sessions > 0.9
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.node }} has nearly as many sessions as it takes'
          action: Add a compute node, or use a pool of connections.
      - alert: KunlogShardSlow
        expr: histogram_quantile(0.99, sum by (shard, le) (rate(kunlog_storage_call_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Shard {{ $labels.shard }} takes {{ $value | humanizeDuration }} for a request
          action: Its leader's disk and loop, and statements that read much.
      - alert: KunlogTableSetAside
        expr: kunlog_storage_set_aside_tablets > 0
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} has set a table aside, because logged changes conflict with its rows'
          action: kunlog cluster status names it, and kunlog table recover brings it back.
      - alert: KunlogDamagedPages
        expr: increase(kunlog_storage_damaged_tablets_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} has found damaged pages in a table'
          action: It fetches the table from another replica by itself. Check its disk; see docs/guides/repair.md.
      - alert: KunlogAuditLosesLines
        expr: increase(kunlog_audit_lost_lines_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.node }} cannot write its access audit'
          action: Its log has the reason and the lines. Check its disk; see docs/guides/access-audit.md.
      - alert: KunlogReplicasDiffer
        expr: kunlog_manager_differing_tablets > 0
        labels: {severity: page}
        annotations:
          summary: The replicas of a tablet differ, and were not repaired
          action: kunlog shard verify shows what each holds; see docs/guides/repair.md.
