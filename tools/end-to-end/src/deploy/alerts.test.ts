// @module-tag end-to-end
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { isInstalled, runTool } from './run-tool.ts'

/** A series as its first value and its increase per minute, in a healthy cluster and during the incident. */
type Series = readonly [name: string, healthy: string, incident: string]

const RULES = join(workspaceFolder(), 'deploy/monitoring/alerts.yml')
const MINUTES = 90
const GROUP = 'consumergroup="billing"'
const PARTITION = `${GROUP},topic="orders",partition="0"`
const level = (name: string, healthy = 0, incident = 1): Series => [name, `${healthy}+0`, `${incident}+0`]
const rises = (name: string, perMinute = 1): Series => [name, '7+0', `7+${perMinute}`]
const stalled = level(`kafka_consumergroup_stalled_seconds{${PARTITION}}`, 0, 1000)

const incidents: Readonly<Record<string, readonly Series[]>> = {
  NodeDown: [level('up', 1, 0), level('kafka_server_broker_state', 3, 3)],
  NoActiveController: [level('kafka_controller_active_controllers', 1, 0)],
  OfflinePartitions: [level('kafka_controller_offline_partitions')],
  CommittedRecordsTruncated: [
    level('kafka_log_truncated_committed_bytes'),
    rises('kafka_log_committed_truncations_total'),
  ],
  UnderMinIsr: [level('kafka_server_under_min_isr_partitions')],
  SteppedAside: [level('kafka_server_stepped_aside{fault="unreachable"}')],
  CannotStepAside: [level('kafka_server_cannot_step_aside{fault="writes-fail"}')],
  UnderReplicated: [
    level('kafka_server_under_replicated_partitions', 2, 3),
    level('kafka_server_reassigning_partitions', 2, 2),
  ],
  UncleanElection: [rises('kafka_controller_unclean_leader_elections_total')],
  DiskFailed: [level('kafka_log_directory_offline')],
  DiskStalled: [level('kafka_log_stalled_directories')],
  ReplicaDamaged: [level('kafka_server_damaged_replicas')],
  CompactionAwaitsReplica: [level('kafka_log_cleaner_partitions_awaiting_replicas')],
  HeapAlmostFull: [level('kafka_server_heap_used_ratio', 0.5, 0.8)],
  DiskAlmostFull: [
    level('kafka_log_directory_usable_bytes', 20, 5),
    level('kafka_log_directory_total_bytes', 100, 100),
  ],
  WritesFail: [rises('kafka_network_request_errors_total{request="Produce",error="KAFKA_STORAGE_ERROR"}')],
  WritesRejected: [rises('kafka_server_failed_produce_requests_total{topic="orders"}')],
  TieredCopyFails: [rises('kafka_server_remote_copy_errors_total')],
  ClusterSnapshotFails: [level('kafka_log_remote_snapshot_unsaved_parts')],
  TieredRecordsNotCopied: [level('kafka_server_remote_overdue_age_ms', 60_000, 2_000_000)],
  TieredCopyBehind: [level('kafka_server_remote_copy_due_segments', 1, 1), rises('kafka_server_remote_copy_lag_bytes')],
  TieredReadsFail: [rises('kafka_server_remote_fetch_errors_total')],
  TieredDeletesFail: [rises('kafka_server_remote_delete_errors_total')],
  TieredMetadataUnread: [level('kafka_log_remote_metadata_unread_partitions')],
  BalancerBlocked: [level('ottla_balancer_blocked_partitions')],
  BalancerMovesTimeOut: [rises('ottla_balancer_moves_total{outcome="timed-out"}')],
  BrokerDead: [level('ottla_balancer_dead_brokers')],
  BrokerDrained: [level('ottla_balancer_drained_brokers', 1, 1), level('ottla_balancer_moves_in_flight', 5, 0)],
  BrokerOverloaded: [['kafka_server_request_handler_idle_seconds_total', '0+30', '0+3']],
  RequestMemoryFull: [
    level('kafka_network_request_memory_used_bytes', 10, 60),
    level('kafka_network_request_memory_available_bytes', 90, 40),
  ],
  MetadataErrors: [rises('kafka_server_metadata_apply_errors_total'), rises('kafka_controller_metadata_errors_total')],
  CompactionFails: [level('kafka_log_cleaner_uncleanable_partitions')],
  HangingTransaction: [level('kafka_server_partitions_with_late_transactions')],
  ConsumerStalled: [stalled, level(`kafka_consumergroup_members{${GROUP}}`, 2, 2)],
  ConsumerStopped: [stalled, level(`kafka_consumergroup_members{${GROUP}}`, 0, 0)],
  ConsumerBehind: [
    level(`kafka_consumergroup_lag_seconds{${PARTITION}}`, 5, 700),
    [`kafka_consumergroup_current_offset{${PARTITION}}`, '0+9', '0+9'],
  ],
  LinkFailed: [level('ottla_link_failed_topics')],
  LinkStalled: [level('ottla_link_stalled_partitions'), level('ottla_link_sync_problems')],
  WorkStopped: [level('ottla_work_status{state="stopped"}'), level('ottla_work_status{state="paused"}', 1, 1)],
  WorkWaiting: [level('ottla_work_status{state="waiting"}'), level('ottla_work_status{state="working"}', 1, 1)],
  OpenGap: [level('ottla_open_gaps{code="READER_OVERTAKEN"}')],
  CertificateExpires: [level('ottla_tls_certificate_remaining_seconds', 31 * 86_400, 29 * 86_400)],
  ClientThrottled: [rises('kafka_server_quota_throttle_time_ms_total', 45_000)],
}

test.skipIf(!isInstalled('promtool'))(
  'each alert fires in its incident, alone, and not otherwise (needs promtool)',
  async () => {
    const { groups } = parse(readFileSync(RULES, 'utf8')) as { groups: { rules: { alert: string }[] }[] }
    const names = groups.flatMap(({ rules }) => rules.map(({ alert }) => alert))
    expect(Object.keys(incidents).map((name) => `Ottla${name}`)).toEqual(names)
    const tests = Object.entries(incidents).flatMap(([name, all]) =>
      [false, true].map((isIncident) => ({
        interval: '1m',
        input_series: all.map(([series, healthy, incident]) => ({
          series,
          values: `${isIncident ? incident : healthy}x${MINUTES}`,
        })),
        promql_expr_test: [
          {
            expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
            eval_time: `${MINUTES}m`,
            exp_samples: isIncident ? [{ labels: `{alertname="Ottla${name}"}`, value: 1 }] : [],
          },
        ],
      })),
    )
    const folder = mkdtempSync(join(tmpdir(), 'ottla-alerts-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'tests.yml'), JSON.stringify({ rule_files: [RULES], evaluation_interval: '10m', tests }))
    expect(await runTool('promtool', ['test', 'rules', join(folder, 'tests.yml')])).toContain('SUCCESS')
  },
)
