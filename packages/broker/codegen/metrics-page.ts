import { balancerMetrics, controllerMetrics, quorumTrafficMetrics } from '@ottla/controller'
import { loaderMetrics } from '@ottla/metadata/log'
import { quotaMetrics } from '@ottla/metadata/quota'
import type { MetricDefinition } from '@ottla/platform'
import { certificateExpiryMetric } from '@ottla/security/internal/certificate-expiry'
import { flushMetrics, truncationMetrics } from '@ottla/storage'
import { auditMetrics } from '../src/audit/audit-metrics.ts'
import { authenticationMetrics } from '../src/authentication/authentication-metrics.ts'
import { shareMetrics } from '../src/coordinator/share-metrics.ts'
import { faultMetrics } from '../src/faults/broker-fault.ts'
import { listenerMetrics, requestPhaseMetrics } from '../src/instruments/request-metrics.ts'
import { absentMetrics } from '../src/jmx/absent-metrics.ts'
import { linkMetrics } from '../src/links/copy/link-metrics.ts'
import { linkSyncMetrics } from '../src/links/link-sync-metrics.ts'
import { brokerMetrics } from '../src/metrics.ts'
import { diskUsageMetrics } from '../src/monitoring/disk-usage.ts'
import { exporterMetrics } from '../src/monitoring/exporter-metrics.ts'
import { lagMetrics } from '../src/monitoring/lag-metrics.ts'
import { nodeMetrics, nodeStateMetric, processMetrics } from '../src/monitoring/node-metrics.ts'
import { partitionMetrics, replicaTotalMetrics } from '../src/monitoring/partition-metrics.ts'
import { topicMetrics, waitMetrics } from '../src/replica/topic-meter.ts'
import { telemetryMetrics } from '../src/telemetry/client-telemetry.ts'
import { tieringCounters, tieringGauges, tieringMetrics } from '../src/tiered/tiering-metrics.ts'
import { GENERATED, table } from './table.ts'

const SUBJECTS: Readonly<Record<keyof typeof brokerMetrics, string>> = {
  requests: 'Requests',
  sockets: 'Connections, memory and fetch sessions',
  quorum: 'Metadata quorum',
  metadata: 'Cluster',
  replication: 'Replication',
  coordinators: 'Groups and transactions',
  compaction: 'Compaction',
}

type Table = Readonly<Record<string, MetricDefinition>>

/** The metric definitions to list under each heading of `docs/reference/metrics.md`. */
const SECTIONS: Readonly<Record<string, readonly Table[]>> = {
  Topics: [topicMetrics],
  Partitions: [partitionMetrics, replicaTotalMetrics, waitMetrics],
  'Tiered storage (only if it is turned on)': [tieringCounters, tieringGauges, tieringMetrics],
  'Cluster links (only while one exists)': [linkMetrics, linkSyncMetrics],
  'Consumer group lag': [lagMetrics],
  'Names of the Kafka Exporter': [exporterMetrics],
  'Share groups': [shareMetrics],
  'Quotas and client telemetry': [quotaMetrics, telemetryMetrics],
  Listeners: [listenerMetrics, authenticationMetrics, { certificateExpiryMetric }],
  'Audit log': [auditMetrics],
  'Request phases and errors': [requestPhaseMetrics],
  ...Object.fromEntries(
    Object.entries(SUBJECTS).map(([subject, title]) => [title, [brokerMetrics[subject as keyof typeof brokerMetrics]]]),
  ),
  'Controller and metadata loading': [controllerMetrics, quorumTrafficMetrics, loaderMetrics],
  'Balancer (only while it runs)': [balancerMetrics],
  'Node and disks': [
    { nodeStateMetric },
    nodeMetrics,
    diskUsageMetrics,
    faultMetrics,
    flushMetrics,
    truncationMetrics,
    processMetrics,
  ],
}

export const allMetrics = definitionsOf(Object.values(SECTIONS).flat())

const INTRODUCTION = `The metrics of a broker, as Prometheus reads them. Where Kafka reports a rate, Ottla reports a total. Where Kafka reports
percentiles, Ottla reports a histogram (\`_bucket\`, \`_sum\`, \`_count\`). The last column is the name of the equivalent
MBean in Kafka.`

/** `docs/reference/metrics.md`: every metric with its description, labels and Kafka name. */
export function metricsPage(): string {
  const sections = Object.entries(SECTIONS).map(([title, tables]) => {
    const rows = definitionsOf(tables).map(({ name, kind, unit, labels, text, kafkaName }) => [
      `\`${name}\``,
      text,
      kind,
      unit,
      labels.map((label) => `\`${label}\``).join(', '),
      kafkaName === undefined ? '' : `\`${kafkaName}\``,
    ])
    return `## ${title}\n\n${table(['name', 'description', 'kind', 'unit', 'labels', 'in Kafka'], rows)}`
  })
  return `${[GENERATED, '# Metrics', '', INTRODUCTION, '', [...sections, absentSection()].join('\n\n')].join('\n')}\n`
}

function absentSection(): string {
  const rows = absentMetrics.map(({ names, reason }) => [names.map((name) => `\`${name}\``).join(', '), reason])
  return `## Kafka metrics that Ottla does not have\n\n${table(['type/name or attribute', 'reason'], rows)}`
}

function definitionsOf(tables: readonly Table[]): MetricDefinition[] {
  return tables.flatMap((metrics) => Object.values(metrics))
}
