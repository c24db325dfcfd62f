# Generated from packages/broker/codegen/alerts.ts; do not edit.
groups:
  - name: ottla
    rules:
      - alert: OttlaNodeDown
        expr: "up == 0 and on (job, instance) max_over_time(kafka_server_broker_state[1d])"
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "A node does not respond to Prometheus."
          runbook: docs/broker/runbooks.md#ottlanodedown
      - alert: OttlaNoActiveController
        expr: "sum by (job) (kafka_controller_active_controllers) < 1"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has no active controller. Metadata cannot change and no partition gets a new leader."
          runbook: docs/broker/runbooks.md#ottlanoactivecontroller
      - alert: OttlaOfflinePartitions
        expr: "max by (job) (kafka_controller_offline_partitions) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Partitions have no leader. Clients cannot read or write them."
          runbook: docs/broker/runbooks.md#ottlaofflinepartitions
      - alert: OttlaCommittedRecordsTruncated
        expr: "kafka_log_truncated_committed_bytes > 0 or increase(kafka_log_committed_truncations_total[1h]) > 0"
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A replica has dropped committed records, because its leader lacks them or its log was damaged."
          runbook: docs/broker/runbooks.md#ottlacommittedrecordstruncated
      - alert: OttlaUnderMinIsr
        expr: "kafka_server_under_min_isr_partitions > 0"
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Partitions reject acks=all writes because too few replicas are in sync."
          runbook: docs/broker/runbooks.md#ottlaunderminisr
      - alert: OttlaSteppedAside
        expr: "kafka_server_stepped_aside > 0"
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "This broker is half broken, and the others have taken over its partitions."
          runbook: docs/broker/runbooks.md#ottlasteppedaside
      - alert: OttlaCannotStepAside
        expr: "kafka_server_cannot_step_aside > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "This broker is half broken, but keeps its partitions, because no other broker can safely take over."
          runbook: docs/broker/runbooks.md#ottlacannotstepaside
      - alert: OttlaUnderReplicated
        expr: "kafka_server_under_replicated_partitions - kafka_server_reassigning_partitions > 0"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Replicas are out of sync, and no reassignment explains it."
          runbook: docs/broker/runbooks.md#ottlaunderreplicated
      - alert: OttlaUncleanElection
        expr: "increase(kafka_controller_unclean_leader_elections_total[15m]) > 0"
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "An out-of-sync replica became leader. Acknowledged records may be lost."
          runbook: docs/broker/runbooks.md#ottlauncleanelection
      - alert: OttlaDiskFailed
        expr: "kafka_log_directory_offline > 0"
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "A log directory has failed, and its replicas are offline."
          runbook: docs/broker/runbooks.md#ottladiskfailed
      - alert: OttlaDiskStalled
        expr: "kafka_log_stalled_directories > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A log directory does not respond, and its partitions are not served by this broker."
          runbook: docs/broker/runbooks.md#ottladiskstalled
      - alert: OttlaReplicaDamaged
        expr: "kafka_server_damaged_replicas > 0"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A replica is damaged, and has not been copied from its leader yet."
          runbook: docs/broker/runbooks.md#ottlareplicadamaged
      - alert: OttlaCompactionAwaitsReplica
        expr: "kafka_log_cleaner_partitions_awaiting_replicas > 0"
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Compacted partitions keep all tombstones and transaction markers for a replica that is out of sync, so they keep growing."
          runbook: docs/broker/runbooks.md#ottlacompactionawaitsreplica
      - alert: OttlaHeapAlmostFull
        expr: "kafka_server_heap_used_ratio > 0.7"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The heap of a node is almost full. The process ends when it is full."
          runbook: docs/broker/runbooks.md#ottlaheapalmostfull
      - alert: OttlaDiskAlmostFull
        expr: "kafka_log_directory_usable_bytes / kafka_log_directory_total_bytes < 0.1"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A disk has less than 10% free space. Writes fail when it is full."
          runbook: docs/broker/runbooks.md#ottladiskalmostfull
      - alert: OttlaWritesFail
        expr: 'rate(kafka_network_request_errors_total{request="Produce", error="KAFKA_STORAGE_ERROR"}[2m]) > 0'
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A broker rejects writes because it cannot store them, usually because a disk is full."
          runbook: docs/broker/runbooks.md#ottlawritesfail
      - alert: OttlaWritesRejected
        expr: "sum by (job, topic) (rate(kafka_server_failed_produce_requests_total[5m])) > 0"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Writes to a topic keep failing, and no leader change explains it."
          runbook: docs/broker/runbooks.md#ottlawritesrejected
      - alert: OttlaTieredCopyFails
        expr: "rate(kafka_server_remote_copy_errors_total[10m]) > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Segments cannot be copied to remote storage. They stay on the local disk, which fills up."
          runbook: docs/broker/runbooks.md#ottlatieredcopyfails
      - alert: OttlaClusterSnapshotFails
        expr: "kafka_log_remote_snapshot_unsaved_parts > 0"
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The cluster snapshot cannot be saved. A restore would bring back older state."
          runbook: docs/broker/runbooks.md#ottlaclustersnapshotfails
      - alert: OttlaTieredRecordsNotCopied
        expr: "kafka_server_remote_overdue_age_ms > 1800000"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Records are not in remote storage half an hour after segment.ms has passed. A restore would lose them."
          runbook: docs/broker/runbooks.md#ottlatieredrecordsnotcopied
      - alert: OttlaTieredCopyBehind
        expr: "min_over_time(kafka_server_remote_copy_due_segments[30m]) > 0 and deriv(kafka_server_remote_copy_lag_bytes[30m]) > 0"
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Segments close faster than they are copied to remote storage."
          runbook: docs/broker/runbooks.md#ottlatieredcopybehind
      - alert: OttlaTieredReadsFail
        expr: "rate(kafka_server_remote_fetch_errors_total[5m]) > 0"
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Consumers cannot read records that are only in remote storage."
          runbook: docs/broker/runbooks.md#ottlatieredreadsfail
      - alert: OttlaTieredDeletesFail
        expr: "rate(kafka_server_remote_delete_errors_total[30m]) > 0"
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Remote segments cannot be deleted, so the store keeps records beyond their retention."
          runbook: docs/broker/runbooks.md#ottlatiereddeletesfail
      - alert: OttlaTieredMetadataUnread
        expr: "kafka_log_remote_metadata_unread_partitions > 0"
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "A broker cannot read the list of remote segments, which copies and remote reads need."
          runbook: docs/broker/runbooks.md#ottlatieredmetadataunread
      - alert: OttlaBalancerBlocked
        expr: "ottla_balancer_blocked_partitions > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Replicas cannot leave a drained or dead broker."
          runbook: docs/broker/runbooks.md#ottlabalancerblocked
      - alert: OttlaBalancerMovesTimeOut
        expr: 'increase(ottla_balancer_moves_total{outcome="timed-out"}[1h]) > 0'
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "The balancer has cancelled a move that did not finish in time."
          runbook: docs/broker/runbooks.md#ottlabalancermovestimeout
      - alert: OttlaBrokerDead
        expr: "ottla_balancer_dead_brokers > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A broker has been down for so long that the balancer treats it as dead."
          runbook: docs/broker/runbooks.md#ottlabrokerdead
      - alert: OttlaBrokerDrained
        expr: "ottla_balancer_drained_brokers > 0 and ottla_balancer_moves_in_flight == 0"
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A broker is running, but gets no replicas because it is drained."
          runbook: docs/broker/runbooks.md#ottlabrokerdrained
      - alert: OttlaBrokerOverloaded
        expr: "rate(kafka_server_request_handler_idle_seconds_total[5m]) < 0.1"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The event loop of a broker is busy for more than 90% of the time."
          runbook: docs/broker/runbooks.md#ottlabrokeroverloaded
      - alert: OttlaRequestMemoryFull
        expr: "kafka_network_request_memory_used_bytes > 0.9 * kafka_network_request_memory_available_bytes"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Requests and unsent responses use about half of the request memory. At the limit, the broker stops reading from clients."
          runbook: docs/broker/runbooks.md#ottlarequestmemoryfull
      - alert: OttlaMetadataErrors
        expr: "increase(kafka_server_metadata_apply_errors_total[15m]) > 0 or increase(kafka_controller_metadata_errors_total[15m]) > 0"
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "A node failed to make or apply a metadata change."
          runbook: docs/broker/runbooks.md#ottlametadataerrors
      - alert: OttlaCompactionFails
        expr: "kafka_log_cleaner_uncleanable_partitions > 0"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Partitions cannot be compacted, and keep growing."
          runbook: docs/broker/runbooks.md#ottlacompactionfails
      - alert: OttlaHangingTransaction
        expr: "kafka_server_partitions_with_late_transactions > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A transaction is open beyond its timeout and blocks read_committed consumers."
          runbook: docs/broker/runbooks.md#ottlahangingtransaction
      - alert: OttlaConsumerStalled
        expr: "max by (job, consumergroup, topic) (kafka_consumergroup_stalled_seconds) > 300 and on (job, consumergroup) kafka_consumergroup_members > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A group has members and unread records, but one of its offsets has not advanced for five minutes."
          runbook: docs/broker/runbooks.md#ottlaconsumerstalled
      - alert: OttlaConsumerStopped
        expr: "max by (job, consumergroup) (kafka_consumergroup_stalled_seconds) > 900 and on (job, consumergroup) kafka_consumergroup_members == 0"
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A group has no members, and records have been waiting for 15 minutes."
          runbook: docs/broker/runbooks.md#ottlaconsumerstopped
      - alert: OttlaConsumerBehind
        expr: "max by (job, consumergroup, topic) (kafka_consumergroup_lag_seconds and deriv(kafka_consumergroup_current_offset[5m]) > 0) > 600"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A group makes progress, but is more than ten minutes behind."
          runbook: docs/broker/runbooks.md#ottlaconsumerbehind
      - alert: OttlaLinkFailed
        expr: "max by (job, link) (ottla_link_failed_topics) > 0"
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A cluster link has stopped copying a topic."
          runbook: docs/broker/runbooks.md#ottlalinkfailed
      - alert: OttlaLinkStalled
        expr: "sum by (job, link) (ottla_link_stalled_partitions) > 0 or max by (job, link) (ottla_link_sync_problems) > 0"
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A cluster link keeps retrying, so its copy is getting old."
          runbook: docs/broker/runbooks.md#ottlalinkstalled
      - alert: OttlaWorkStopped
        expr: 'max by (job, kind, name) (max_over_time(ottla_work_status{state="stopped"}[1m])) > 0'
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "A connector, task or query has stopped, and needs a person."
          runbook: docs/broker/runbooks.md#ottlaworkstopped
      - alert: OttlaWorkWaiting
        expr: 'max by (job, kind, name) (max_over_time(ottla_work_status{state="waiting"}[1m])) > 0'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A connector, task or query has waited for ten minutes, so its results are getting old."
          runbook: docs/broker/runbooks.md#ottlaworkwaiting
      - alert: OttlaOpenGap
        expr: 'max by (job, code) (ottla_open_gaps{code!="LINK_BROKEN"}) > 0'
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A copy or a result may differ from its source."
          runbook: docs/broker/runbooks.md#ottlaopengap
      - alert: OttlaCertificateExpires
        expr: "min by (job, instance) (ottla_tls_certificate_remaining_seconds) < 30 * 86400"
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A server's TLS certificate, or its authority's, expires within 30 days. New connections then fail."
          runbook: docs/broker/runbooks.md#ottlacertificateexpires
      - alert: OttlaClientThrottled
        expr: "rate(kafka_server_quota_throttle_time_ms_total[5m]) > 500"
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A client is throttled for more than half of the time."
          runbook: docs/broker/runbooks.md#ottlaclientthrottled
