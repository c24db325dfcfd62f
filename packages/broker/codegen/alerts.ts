import { checked } from './query-check.ts'
import { GENERATED } from './table.ts'

interface Alert {
  readonly query: string
  /** How long the query must be true before the alert fires. */
  readonly during: string
  readonly severity: 'critical' | 'warning'
  readonly summary: string
  readonly steps: readonly string[]
}

const alerts: Readonly<Record<string, Alert>> = {
  OttlaNodeDown: {
    query: 'up == 0 and on (job, instance) max_over_time(kafka_server_broker_state[1d])',
    during: '2m',
    severity: 'critical',
    summary: 'A node does not respond to Prometheus.',
    steps: [
      'Request its `/health/live`. If the node responds, the fault is between Prometheus and the node.',
      'Read the last lines of its log, which say why it stopped, and start it again.',
    ],
  },
  OttlaNoActiveController: {
    query: 'sum by (job) (kafka_controller_active_controllers) < 1',
    during: '1m',
    severity: 'critical',
    summary: 'The cluster has no active controller. Metadata cannot change and no partition gets a new leader.',
    steps: [
      'Start the controllers that are down. A majority must be running and able to reach each other.',
      'If a majority of their disks is lost, follow [the recovery procedure for lost controllers](lost-controllers.md).',
    ],
  },
  OttlaOfflinePartitions: {
    query: 'max by (job) (kafka_controller_offline_partitions) > 0',
    during: '1m',
    severity: 'critical',
    summary: 'Partitions have no leader. Clients cannot read or write them.',
    steps: [
      'Find them with `ottla topics describe`, and start the brokers that hold their replicas.',
      'If those brokers are lost permanently, an [unclean election](lost-records.md#unclean-elections) brings the partitions back, but may lose records. Run it with `--dry-run` first.',
    ],
  },
  OttlaCommittedRecordsTruncated: {
    query: 'kafka_log_truncated_committed_bytes > 0 or increase(kafka_log_committed_truncations_total[1h]) > 0',
    during: '1m',
    severity: 'warning',
    summary: 'A replica has dropped committed records, because its leader lacks them or its log was damaged.',
    steps: [
      '[Export the records](lost-records.md#records-that-were-set-aside) on that broker before they expire.',
      'Delete the `.truncated` files when you no longer need them. That ends the alert.',
    ],
  },
  OttlaUnderMinIsr: {
    query: 'kafka_server_under_min_isr_partitions > 0',
    during: '2m',
    severity: 'critical',
    summary: 'Partitions reject acks=all writes because too few replicas are in sync.',
    steps: [
      'Find them with `kafka_cluster_partition_under_min_isr == 1`.',
      'Run `ottla cluster health`. If it names a faulty broker, follow [its runbook](#ottlacannotstepaside).',
      'Start the brokers that are down. If the missing replicas are running, check that they can reach the leader: their logs say `fetching from a leader failed`.',
      'Stop no healthy broker until the alert ends.',
    ],
  },
  OttlaSteppedAside: {
    query: 'kafka_server_stepped_aside > 0',
    during: '1m',
    severity: 'warning',
    summary: 'This broker is half broken, and the others have taken over its partitions.',
    steps: [
      'If the `fault` label is `writes-fail`, [make room on its disk](disks.md#making-room).',
      'If it is `metadata-storage`, add space. The broker learns of no changed retention or deleted topic until then.',
      'If it is `unreachable`, repair the route from the other brokers to its inter-broker listener, or the certificate of that listener.',
      'If it is `requests-fail`, repair its route to the other brokers, or the login that it uses for them.',
      'If it is `records-blocked`, look for a wrong MTU, or a proxy or firewall that drops large messages between the brokers.',
      'If it is `cut-off`, repair its route to the controllers.',
      'The broker [returns by itself](half-broken.md). Stop no other broker until then.',
    ],
  },
  OttlaCannotStepAside: {
    query: 'kafka_server_cannot_step_aside > 0',
    during: '1m',
    severity: 'critical',
    summary: 'This broker is half broken, but keeps its partitions, because no other broker can safely take over.',
    steps: [
      '`ottla cluster health` names the fault, and a partition that prevents the handover.',
      'Start the brokers that are down, and repair this one as for [OttlaSteppedAside](#ottlasteppedaside). That loses nothing.',
      'If the reason is records with acks=0 or acks=1, you can [let it set them aside and hand over](half-broken.md#records-that-only-the-leader-has).',
      'If you cannot wait, stop this broker. Its partitions without another complete replica go offline, and records that only it has, such as those written with acks=1, are lost.',
    ],
  },
  OttlaUnderReplicated: {
    query: 'kafka_server_under_replicated_partitions - kafka_server_reassigning_partitions > 0',
    during: '10m',
    severity: 'warning',
    summary: 'Replicas are out of sync, and no reassignment explains it.',
    steps: [
      'Look for a fenced broker in `kafka_controller_broker_registration_state`, and for a slow one in `kafka_server_replica_max_lag`.',
      'If the missing replica is running, check that it can reach the leader: its log says `fetching from a leader failed`.',
      'Check `ottla configs describe` for a replication throttle that a reassignment left behind.',
    ],
  },
  OttlaUncleanElection: {
    query: 'increase(kafka_controller_unclean_leader_elections_total[15m]) > 0',
    during: '0m',
    severity: 'critical',
    summary: 'An out-of-sync replica became leader. Acknowledged records may be lost.',
    steps: [
      'Start the former leader if you can, and [export the records that it sets aside](lost-records.md#records-that-were-set-aside).',
      'If it runs Apache Kafka, copy its log directory first, because it deletes them. `ottla dump-log` reads the copy.',
    ],
  },
  OttlaDiskFailed: {
    query: 'kafka_log_directory_offline > 0',
    during: '0m',
    severity: 'critical',
    summary: 'A log directory has failed, and its replicas are offline.',
    steps: [
      'Follow [the disk failure procedure](disks.md#when-a-disk-fails) for the directory in the `directory` label.',
    ],
  },
  OttlaDiskStalled: {
    query: 'kafka_log_stalled_directories > 0',
    during: '1m',
    severity: 'critical',
    summary: 'A log directory does not respond, and its partitions are not served by this broker.',
    steps: [
      'Find the directory in the log line `log directory does not respond`, and check its disk or mount.',
      'The broker [resumes by itself](disks.md#storage-that-can-hang) when the disk responds.',
    ],
  },
  OttlaReplicaDamaged: {
    query: 'kafka_server_damaged_replicas > 0',
    during: '10m',
    severity: 'warning',
    summary: 'A replica is damaged, and has not been copied from its leader yet.',
    steps: [
      'Find the file in the log line `log is damaged`, and check its disk.',
      'A large partition takes time to copy. If no other replica is intact, see [when bits flip](disks.md#when-bits-flip).',
    ],
  },
  OttlaCompactionAwaitsReplica: {
    query: 'kafka_log_cleaner_partitions_awaiting_replicas > 0',
    during: '30m',
    severity: 'warning',
    summary:
      'Compacted partitions keep all tombstones and transaction markers for a replica that is out of sync, so they keep growing.',
    steps: ['Start the missing broker, or reassign its partitions to other brokers.'],
  },
  OttlaHeapAlmostFull: {
    query: 'kafka_server_heap_used_ratio > 0.7',
    during: '10m',
    severity: 'warning',
    summary: 'The heap of a node is almost full. The process ends when it is full.',
    steps: [
      'Compare its partitions, offsets and producers with [their memory](sizing.md#memory-for-state), and delete unused groups and topics.',
      'Raise the limit with `NODE_OPTIONS=--max-old-space-size=MB`, or give `ottla node start` more memory or fewer brokers.',
    ],
  },
  OttlaDiskAlmostFull: {
    query: 'kafka_log_directory_usable_bytes / kafka_log_directory_total_bytes < 0.1',
    during: '5m',
    severity: 'warning',
    summary: 'A disk has less than 10% free space. Writes fail when it is full.',
    steps: [
      'Find the largest partitions with `topk(10, kafka_log_size_bytes)`.',
      'Add space, move partitions with `ottla partitions reassign`, or lower their retention, which deletes records.',
    ],
  },
  OttlaWritesFail: {
    query: 'rate(kafka_network_request_errors_total{request="Produce", error="KAFKA_STORAGE_ERROR"}[2m]) > 0',
    during: '1m',
    severity: 'critical',
    summary: 'A broker rejects writes because it cannot store them, usually because a disk is full.',
    steps: [
      '`ottla cluster health` names the log directory and the cause. The probes still pass, unless the broker has [stepped aside](half-broken.md).',
      'If the disk is full, [make room](disks.md#making-room). Writes resume without a restart.',
      'If the directory has failed, follow [the disk failure procedure](disks.md#when-a-disk-fails).',
    ],
  },
  OttlaWritesRejected: {
    query: 'sum by (job, topic) (rate(kafka_server_failed_produce_requests_total[5m])) > 0',
    during: '10m',
    severity: 'warning',
    summary: 'Writes to a topic keep failing, and no leader change explains it.',
    steps: [
      'Find the error with `rate(kafka_network_request_errors_total{request="Produce"}[5m])`, and look it up in [the list of errors](../reference/errors.md).',
      'If `ottla cluster health` finds nothing, check the log of the producer. Its records may be too large or invalid.',
    ],
  },
  OttlaTieredCopyFails: {
    query: 'rate(kafka_server_remote_copy_errors_total[10m]) > 0',
    during: '15m',
    severity: 'warning',
    summary: 'Segments cannot be copied to remote storage. They stay on the local disk, which fills up.',
    steps: [
      '`ottla tiered status` shows the last error of the store.',
      'Restore the credentials, the permissions or the network. Copying resumes by itself.',
    ],
  },
  OttlaClusterSnapshotFails: {
    query: 'kafka_log_remote_snapshot_unsaved_parts > 0',
    during: '30m',
    severity: 'warning',
    summary: 'The cluster snapshot cannot be saved. A restore would bring back older state.',
    steps: [
      'The broker logs `cannot save a part of the cluster snapshot` with the cause.',
      'Restore access to the store, or remove an [unsuitable topic](restore-cluster.md#settings) from `remote.log.snapshot.topics`.',
    ],
  },
  OttlaTieredRecordsNotCopied: {
    query: 'kafka_server_remote_overdue_age_ms > 1800000',
    during: '5m',
    severity: 'warning',
    summary: 'Records are not in remote storage half an hour after segment.ms has passed. A restore would lose them.',
    steps: [
      'Check `ottla tiered status` for errors. A restored topic copies nothing until it is taken over.',
      'An open transaction holds back its segment. Look for one with `ottla transactions find-hanging`.',
    ],
  },
  OttlaTieredCopyBehind: {
    query:
      'min_over_time(kafka_server_remote_copy_due_segments[30m]) > 0 and deriv(kafka_server_remote_copy_lag_bytes[30m]) > 0',
    during: '30m',
    severity: 'warning',
    summary: 'Segments close faster than they are copied to remote storage.',
    steps: [
      'Check `ottla tiered status` for errors, and the free space with `ottla log-dirs`.',
      'Compare `kafka_server_remote_copy_quota_bytes_per_second` with `remote.log.manager.copy.max.bytes.per.second`, and raise the limit if it is reached.',
    ],
  },
  OttlaTieredReadsFail: {
    query: 'rate(kafka_server_remote_fetch_errors_total[5m]) > 0',
    during: '10m',
    severity: 'critical',
    summary: 'Consumers cannot read records that are only in remote storage.',
    steps: [
      '`ottla tiered status` shows the last error of the store.',
      'If objects are missing, find them with `ottla tiered verify`, and look for a lifecycle rule that deletes them.',
    ],
  },
  OttlaTieredDeletesFail: {
    query: 'rate(kafka_server_remote_delete_errors_total[30m]) > 0',
    during: '1h',
    severity: 'warning',
    summary: 'Remote segments cannot be deleted, so the store keeps records beyond their retention.',
    steps: [
      '`ottla tiered status` shows the last error of the store. Check the permission to delete, and locks on the objects.',
    ],
  },
  OttlaTieredMetadataUnread: {
    query: 'kafka_log_remote_metadata_unread_partitions > 0',
    during: '10m',
    severity: 'critical',
    summary: 'A broker cannot read the list of remote segments, which copies and remote reads need.',
    steps: [
      'Find the partitions without a leader with `ottla topics describe __remote_log_metadata`, and start their brokers.',
    ],
  },
  OttlaBalancerBlocked: {
    query: 'ottla_balancer_blocked_partitions > 0',
    during: '15m',
    severity: 'warning',
    summary: 'Replicas cannot leave a drained or dead broker.',
    steps: [
      '`ottla cluster balancer` names the obstacle. Usually the cluster needs another broker, or more disk space, in the same rack.',
    ],
  },
  OttlaBalancerMovesTimeOut: {
    query: 'increase(ottla_balancer_moves_total{outcome="timed-out"}[1h]) > 0',
    during: '0m',
    severity: 'warning',
    summary: 'The balancer has cancelled a move that did not finish in time.',
    steps: [
      'Raise [the throttle](balancer.md#speed) above the rate at which producers write to the partition.',
      'Pause and resume the balancer to try again at once.',
    ],
  },
  OttlaBrokerDead: {
    query: 'ottla_balancer_dead_brokers > 0',
    during: '5m',
    severity: 'warning',
    summary: 'A broker has been down for so long that the balancer treats it as dead.',
    steps: ['`ottla cluster balancer` names it. Start it, or remove it with `ottla cluster decommission ID`.'],
  },
  OttlaBrokerDrained: {
    query: 'ottla_balancer_drained_brokers > 0 and ottla_balancer_moves_in_flight == 0',
    during: '1h',
    severity: 'warning',
    summary: 'A broker is running, but gets no replicas because it is drained.',
    steps: [
      '`ottla cluster balancer` names it. If it is back for good, as after scaling down and up, run `ottla cluster drain ID --cancel`.',
      'Otherwise remove it with `ottla cluster decommission ID`.',
    ],
  },
  OttlaBrokerOverloaded: {
    query: 'rate(kafka_server_request_handler_idle_seconds_total[5m]) < 0.1',
    during: '10m',
    severity: 'warning',
    summary: 'The event loop of a broker is busy for more than 90% of the time.',
    steps: [
      '`rate(kafka_network_request_local_time_ms_sum[5m])` shows which requests take the time.',
      'Limit the client that sends them with [a quota](quotas.md), or [run more brokers](sizing.md).',
    ],
  },
  OttlaRequestMemoryFull: {
    query: 'kafka_network_request_memory_used_bytes > 0.9 * kafka_network_request_memory_available_bytes',
    during: '5m',
    severity: 'warning',
    summary:
      'Requests and unsent responses use about half of the request memory. At the limit, the broker stops reading from clients.',
    steps: [
      'Look for a slow disk in `kafka_log_flush_time_ms`, and for slow readers in `kafka_network_response_send_time_ms`.',
      'Raise `queued.max.request.bytes` if the machine has the memory.',
    ],
  },
  OttlaMetadataErrors: {
    query:
      'increase(kafka_server_metadata_apply_errors_total[15m]) > 0 or increase(kafka_controller_metadata_errors_total[15m]) > 0',
    during: '0m',
    severity: 'warning',
    summary: 'A node failed to make or apply a metadata change.',
    steps: [
      'Find the error in its log and remove the cause.',
      'Restart the node, which then applies all metadata again.',
    ],
  },
  OttlaCompactionFails: {
    query: 'kafka_log_cleaner_uncleanable_partitions > 0',
    during: '15m',
    severity: 'warning',
    summary: 'Partitions cannot be compacted, and keep growing.',
    steps: ['The log of the broker names the partition and the error. Check the segments with `ottla dump-log`.'],
  },
  OttlaHangingTransaction: {
    query: 'kafka_server_partitions_with_late_transactions > 0',
    during: '5m',
    severity: 'warning',
    summary: 'A transaction is open beyond its timeout and blocks read_committed consumers.',
    steps: ['Find it with `ottla transactions find-hanging`, and end it with `ottla transactions abort`.'],
  },
  OttlaConsumerStalled: {
    query:
      'max by (job, consumergroup, topic) (kafka_consumergroup_stalled_seconds) > 300 and on (job, consumergroup) kafka_consumergroup_members > 0',
    during: '1m',
    severity: 'critical',
    summary: 'A group has members and unread records, but one of its offsets has not advanced for five minutes.',
    steps: [
      '`ottla groups describe GROUP` shows which member owns the partition. Check the log of that member for a record that it keeps retrying.',
      'Check `kafka_cluster_partition_last_stable_offset_lag` for an open transaction that blocks it.',
    ],
  },
  OttlaConsumerStopped: {
    query:
      'max by (job, consumergroup) (kafka_consumergroup_stalled_seconds) > 900 and on (job, consumergroup) kafka_consumergroup_members == 0',
    during: '1m',
    severity: 'warning',
    summary: 'A group has no members, and records have been waiting for 15 minutes.',
    steps: [
      'Start its application before retention deletes the records.',
      'If the group is no longer used, remove it with `ottla groups delete GROUP`.',
    ],
  },
  OttlaConsumerBehind: {
    query:
      'max by (job, consumergroup, topic) (kafka_consumergroup_lag_seconds and deriv(kafka_consumergroup_current_offset[5m]) > 0) > 600',
    during: '10m',
    severity: 'warning',
    summary: 'A group makes progress, but is more than ten minutes behind.',
    steps: [
      'Check with `ottla quotas why` whether a quota throttles it.',
      'Add members, up to the number of partitions. If only one partition is behind, look for a hot key.',
    ],
  },
  OttlaLinkFailed: {
    query: 'max by (job, link) (ottla_link_failed_topics) > 0',
    during: '1m',
    severity: 'critical',
    summary: 'A cluster link has stopped copying a topic.',
    steps: [
      '`ottla links describe LINK` names the topic and the cause. The records that were copied are still there.',
      'Decide whether the copy or the source has the records that you need, and [take over or copy again](links.md#a-failed-topic).',
    ],
  },
  OttlaLinkStalled: {
    query:
      'sum by (job, link) (ottla_link_stalled_partitions) > 0 or max by (job, link) (ottla_link_sync_problems) > 0',
    during: '5m',
    severity: 'warning',
    summary: 'A cluster link keeps retrying, so its copy is getting old.',
    steps: [
      "`ottla links describe LINK` prints the problems. Check the route to the source, and [the link's file and permissions](links.md#credentials).",
      "The link continues by itself, unless the source's retention has overtaken it by then.",
      'If the source is lost, run [`ottla links failover LINK`](links.md#failover).',
    ],
  },
  OttlaWorkStopped: {
    // A query that fails again after each restart works for a moment in between.
    query: 'max by (job, kind, name) (max_over_time(ottla_work_status{state="stopped"}[1m])) > 0',
    during: '2m',
    severity: 'critical',
    summary: 'A connector, task or query has stopped, and needs a person.',
    steps: [
      '[`ottla cluster health --services`](../status.md) prints the cause and the remedy.',
      'Fix the cause. Then run `ottla connect restart NAME` for a connector or task. A query restarts by itself.',
      'If it has stopped at a gap, repair the copy and [acknowledge the gap](../gaps.md) instead.',
    ],
  },
  OttlaWorkWaiting: {
    query: 'max by (job, kind, name) (max_over_time(ottla_work_status{state="waiting"}[1m])) > 0',
    during: '10m',
    severity: 'warning',
    summary: 'A connector, task or query has waited for ten minutes, so its results are getting old.',
    steps: [
      '[`ottla cluster health --services`](../status.md) says what it waits for, and since when.',
      "Bring that service back, or correct its address or password, before the input's retention ends. The work continues by itself.",
      'After a rejected login, the next attempt can be five minutes away. `ottla connect restart NAME` makes it at once.',
    ],
  },
  OttlaOpenGap: {
    query: 'max by (job, code) (ottla_open_gaps{code!="LINK_BROKEN"}) > 0',
    during: '1m',
    severity: 'warning',
    summary: 'A copy or a result may differ from its source.',
    steps: [
      '`ottla gaps` prints each gap with its cause and remedy. A Streams application logs its gaps.',
      'Follow the remedy, or accept the difference. Then run [`ottla gaps acknowledge ID`](../gaps.md).',
    ],
  },
  OttlaCertificateExpires: {
    query: 'min by (job, instance) (ottla_tls_certificate_remaining_seconds) < 30 * 86400',
    during: '10m',
    severity: 'warning',
    summary: "A server's TLS certificate, or its authority's, expires within 30 days. New connections then fail.",
    steps: [
      'The log of the server names the listener and the date.',
      'Replace its key store, for example with [`ottla cluster init --renew`](../deploy/cluster-init.md#renew-the-certificates). It needs no restart.',
    ],
  },
  OttlaClientThrottled: {
    query: 'rate(kafka_server_quota_throttle_time_ms_total[5m]) > 500',
    during: '15m',
    severity: 'warning',
    summary: 'A client is throttled for more than half of the time.',
    steps: ['`ottla quotas why --user USER --client ID` shows the quota. Raise it if the load is intended.'],
  },
}

/** Quotes a YAML string as the formatter does, which avoids escapes. */
function quoted(text: string): string {
  return text.includes('"') ? `'${text.replaceAll("'", "''")}'` : JSON.stringify(text)
}

/** Generates the Prometheus alert rules in `deploy/monitoring/alerts.yml`. */
export function alertRules(): string {
  const rules = Object.entries(alerts).flatMap(([name, { query, during, severity, summary }]) => [
    `      - alert: ${name}`,
    `        expr: ${quoted(checked(query))}`,
    `        for: ${during}`,
    `        labels: { severity: ${severity} }`,
    '        annotations:',
    `          summary: ${quoted(summary)}`,
    `          runbook: docs/broker/runbooks.md#${name.toLowerCase()}`,
  ])
  return [
    '# Generated from packages/broker/codegen/alerts.ts; do not edit.',
    'groups:',
    '  - name: ottla',
    '    rules:',
    ...rules,
    '',
  ].join('\n')
}

/** Generates `docs/broker/runbooks.md`. */
export function runbooksPage(): string {
  const sections = Object.entries(alerts).map(([name, { summary, steps }]) => {
    const list = steps.map((step, index) => `${index + 1}. ${step}`)
    return `## ${name}\n\n${summary}\n\n${list.join('\n')}\n`
  })
  const introduction =
    'What to do for each of [the alert rules](../../deploy/monitoring/alerts.yml). The rules expect one Prometheus job per cluster.\n'
  return [GENERATED, '# Runbooks\n', introduction, ...sections].join('\n')
}
