import { gauge, type MetricSeries } from '@ottla/platform'
import type { ReadMetrics } from '../instruments/read-metric.ts'
import type { PartitionLag } from '../lag/group-lag.ts'
import type { LagWatch } from '../lag/lag-watch.ts'

const LABELS = ['consumergroup', 'topic', 'partition']

/**
 * Consumer lag metrics, which Kafka's brokers do not have. They use kafka_exporter's names and labels where possible,
 * so that its dashboards work.
 */
export const lagMetrics: ReadMetrics<LagWatch> = {
  offset: {
    ...gauge('kafka_consumergroup_current_offset', LABELS, 'Offset that the group has committed.'),
    read: each(({ committedOffset }) => committedOffset),
  },
  records: {
    ...gauge('kafka_consumergroup_lag', LABELS, 'Offsets between the committed offset and the high watermark.'),
    read: each(({ records }) => records),
  },
  seconds: {
    ...gauge('kafka_consumergroup_lag_seconds', LABELS, 'Age of the oldest record that the group has not committed.'),
    read: each(({ seconds }) => seconds),
  },
  stalled: {
    ...gauge(
      'kafka_consumergroup_stalled_seconds',
      LABELS,
      'How long the committed offset has not advanced while records were waiting.',
    ),
    read: each(({ stalledSeconds }) => stalledSeconds),
  },
  members: {
    ...gauge('kafka_consumergroup_members', ['consumergroup'], 'Members of the group.'),
    read: ({ forMetrics }) =>
      forMetrics.groups.map(({ groupId, memberCount }) => ({ labels: { consumergroup: groupId }, value: memberCount })),
  },
  omitted: {
    ...gauge(
      'kafka_consumergroup_lag_omitted_series',
      [],
      'Pairs of a group and a topic that have no lag series, because of metrics.group.lag.series.max.',
    ),
    read: ({ forMetrics }) => forMetrics.omittedCount,
  },
  unanswered: {
    ...gauge(
      'kafka_consumergroup_lag_unanswered_partitions',
      [],
      'Partitions whose leader returned no end offset in the last measurement. Their lag is stale or missing.',
    ),
    read: ({ forMetrics }) => forMetrics.unansweredCount,
  },
}

function each(read: (lag: PartitionLag) => number): (source: LagWatch) => MetricSeries[] {
  return ({ forMetrics }) =>
    forMetrics.partitions.map((lag) => ({
      labels: { consumergroup: lag.groupId, topic: lag.topic, partition: String(lag.partition) },
      value: read(lag),
    }))
}
