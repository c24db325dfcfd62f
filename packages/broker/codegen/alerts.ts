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
    summary: 'A replica has dropped committed records, because its leader does not have them.',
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
      'Start the missing brokers, and stop no other broker until the alert ends.',
    ],
  },
  OttlaUnderReplicated: {
    query: 'kafka_server_under_replicated_partitions - kafka_server_reassigning_partitions > 0',
    during: '10m',
    severity: 'warning',
    summary: 'Replicas are out of sync, and no reassignment explains it.',
    steps: [
      'Look for a fenced broker in `kafka_controller_broker_registration_state`, and for a slow one in `kafka_server_replica_max_lag`.',
      'Check `ottla configs describe` for a replication throttle that a reassignment left behind.',
    ],
  },
  OttlaUncleanElection: {
    query: 'increase(kafka_controller_unclean_leader_elections_total[15m]) > 0',
    during: '0m',
    severity: 'critical',
    summary: 'An out-of-sync replica became leader. Acknowledged records may be lost.',
    steps: [
      'Copy the log directory of the former leader before you start it. It will truncate the records that the new leader lacks.',
      'Read the lost records from the copy with `ottla dump-log`.',
    ],
  },
  OttlaDiskFailed: {
    query: 'kafka_log_directory_offline > 0',
    during: '0m',
    severity: 'critical',
    summary: 'A log directory has failed, and its replicas are offline.',
    steps: ['Follow [the disk failure procedure](disk-failure.md) for the directory in the `directory` label.'],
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
  OttlaClientThrottled: {
    query: 'rate(kafka_server_quota_throttle_time_ms_total[5m]) > 500',
    during: '15m',
    severity: 'warning',
    summary: 'A client is throttled for more than half of the time.',
    steps: ['`ottla quotas why --user USER --client ID` shows the quota. Raise it if the load is intended.'],
  },
}

/**
 * Generates the Prometheus alert rules in `deploy/monitoring/alerts.yml`. Strings are quoted as JSON, which is valid
 * YAML.
 */
export function alertRules(): string {
  const rules = Object.entries(alerts).flatMap(([name, { query, during, severity, summary }]) => [
    `      - alert: ${name}`,
    `        expr: ${JSON.stringify(checked(query))}`,
    `        for: ${during}`,
    `        labels: { severity: ${severity} }`,
    '        annotations:',
    `          summary: ${JSON.stringify(summary)}`,
    `          runbook: docs/operate/runbooks.md#${name.toLowerCase()}`,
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

/** Generates `docs/operate/runbooks.md`. */
export function runbooksPage(): string {
  const sections = Object.entries(alerts).map(([name, { summary, steps }]) => {
    const list = steps.map((step, index) => `${index + 1}. ${step}`)
    return `## ${name}\n\n${summary}\n\n${list.join('\n')}\n`
  })
  const introduction =
    'What to do for each of [the alert rules](../../deploy/monitoring/alerts.yml). The rules expect one Prometheus job per cluster.\n'
  return [GENERATED, '# Runbooks\n', introduction, ...sections].join('\n')
}
