# Alert rules for Prometheus. One job is one cluster; the first rule names the job.
# Each runbook is a section of the manual, which comes with the archive and the Debian package.
groups:
  - name: ringtail
    rules:
      - alert: RingtailNodeUnreachable
        expr: up{job="ringtail"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: "Look at the process, and at the user and certificate of Prometheus."
          runbook: "docs/troubleshooting.md#a-node-is-down"
      - alert: RingtailMemberDown
        expr: min by (job, peer, id) (ringtail_peer_up) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.peer }} is down"
          description: "Start it. If it is lost for good, ringtail status says whether it can be removed."
          runbook: "docs/troubleshooting.md#a-node-is-down"
      - alert: RingtailServiceDown
        expr: ringtail_partitions_unwritable / ringtail_partitions > 0 or ringtail_partitions_unreadable / ringtail_partitions > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Clients of {{ $labels.instance }} cannot use {{ $value | humanizePercentage }} of the keys"
          description: "ringtail status says why, and what to do."
          runbook: "docs/troubleshooting.md#noreplicas-and-timeout"
      - alert: RingtailPartitionsLeaderless
        expr: ringtail_partitions_leaderless > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds no leader for {{ $value }} shards"
          description: "Their keys cannot be written. Look for nodes that are down, cut off or out of disk."
          runbook: "docs/troubleshooting.md#noreplicas-and-timeout"
      - alert: RingtailNotReady
        expr: ringtail_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot serve all commands"
          description: "ringtail status says why. After a start, its log says what it waits for."
          runbook: "docs/troubleshooting.md#clusterdown-and-notready"
      - alert: RingtailWritesRefused
        expr: ringtail_writes_refused == 1
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes"
          description: "Its disk is full or has failed. Its log says which."
          runbook: "docs/troubleshooting.md#misconf-and-full-disks"
      - alert: RingtailIndexerStopped
        expr: ringtail_search_indexer_stopped == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot keep its search indexes up to date"
          description: "ringtail status says why. Its disk may be full."
          runbook: "docs/troubleshooting.md#the-indexer-has-stopped"
      - alert: RingtailWritesFail
        expr: rate(ringtail_failed_writes_total[2m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Writes of the clients of {{ $labels.instance }} fail"
          description: "Look for nodes that are down, slow or out of disk with ringtail status."
          runbook: "docs/troubleshooting.md#noreplicas-and-timeout"
      - alert: RingtailReadsFail
        expr: rate(ringtail_failed_reads_total[2m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Reads of the clients of {{ $labels.instance }} fail"
          description: "Look for nodes that are down or slow with ringtail status."
          runbook: "docs/troubleshooting.md#noreplicas-and-timeout"
      - alert: RingtailMemberSlow
        expr: min by (job, peer) (ringtail_peer_ping_seconds) > 0.025
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "All nodes wait for {{ $labels.peer }}"
          description: "Look at its network and CPU. Raise the bound if it is alone in its data center."
          runbook: "docs/troubleshooting.md#commands-are-slow"
      - alert: RingtailDiskFilling
        expr: ringtail_disk_free_bytes / ringtail_disk_size_bytes < 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk free"
          description: "Add a node or a larger disk. Compaction needs the room."
          runbook: "docs/troubleshooting.md#misconf-and-full-disks"
      - alert: RingtailDiskSlow
        expr: ringtail_log_sync_lag_seconds > 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} syncs its log late"
          description: "Look for other programs that use the disk."
          runbook: "docs/troubleshooting.md#commands-are-slow"
      - alert: RingtailBusy
        expr: ringtail_event_loop_busy_ratio > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is busy"
          description: "Spread the clients, add a node, or raise io-threads if cores are idle."
          runbook: "docs/troubleshooting.md#commands-are-slow"
      - alert: RingtailManyClients
        expr: ringtail_clients / ringtail_clients_limit > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is near maxclients"
          description: "Look for leaked connections with CLIENT LIST."
          runbook: "docs/troubleshooting.md#clients-are-refused"
      - alert: RingtailHintsLost
        expr: increase(ringtail_hints_dropped_total[10m]) + increase(ringtail_hints_refused_total[10m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not keep all writes for another node"
          description: "Run RT.REPAIR at the node that was away."
          runbook: "docs/troubleshooting.md#replicas-are-behind"
      - alert: RingtailRepairLate
        expr: ringtail_repair_age_seconds > 3600 and ringtail_members > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not compared its replicas for an hour"
          description: "Start all nodes, and look at repair-rate and repair-interval."
          runbook: "docs/troubleshooting.md#replicas-are-behind"
      - alert: RingtailBackupOverdue
        expr: min by (job) (ringtail_last_backup_age_seconds) and min by (job) (ringtail_last_backup_overdue) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old"
          description: "Look at the output of ringtail backup. If backups are meant to be rarer, raise backup-age-max."
          runbook: "docs/troubleshooting.md#backups-are-overdue"
      - alert: RingtailTransferStuck
        expr: max by (job) (ringtail_partitions_moving) > 0 and sum by (job) (rate(ringtail_transfer_sent_bytes_total[5m])) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Partitions are under way, but no data move"
          description: "RT.TRANSFERS shows which node is behind."
          runbook: "docs/troubleshooting.md#data-do-not-move"
      - alert: RingtailClockDiffers
        expr: abs(ringtail_clock_ahead_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from those of the others"
          description: "Run NTP on all nodes."
          runbook: "docs/troubleshooting.md#clocks-differ"
      - alert: RingtailCacheOverfull
        expr: sum by (job, keyspace) (ringtail_cache_bytes) > 1.5 * max by (job, keyspace) (ringtail_cache_limit_bytes)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Cache {{ $labels.keyspace }} is far above its maxmemory"
          description: "Writes outrun eviction, or a volatile policy finds too few keys with an expiry."
          runbook: "docs/troubleshooting.md#oom-and-memory"
