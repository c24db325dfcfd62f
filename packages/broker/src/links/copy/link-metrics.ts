import { counter, gauge, type MetricSeries } from '@ottla/platform'
import { type ReadMetrics, sumOf } from '../../instruments/read-metric.ts'
import type { LinkedPartitionStatus } from '../link-contract.ts'

/** One link, as this broker sees it. */
export interface LinkReading {
  readonly link: string
  readonly partitions: readonly LinkedPartitionStatus[]
  readonly failedTopicCount: number
  readonly warnedTopicCount: number
  readonly copiedBytes: number
}

const LABELS = ['link']

export const linkMetrics: ReadMetrics<() => readonly LinkReading[]> = {
  partitions: {
    ...gauge('ottla_link_partitions', LABELS, 'Linked partitions that this broker leads.'),
    read: each(({ partitions }) => partitions.length),
  },
  lag: {
    ...gauge(
      'ottla_link_lag_records',
      LABELS,
      "Offsets by which this broker's partitions trail the source's last known end.",
    ),
    read: each(({ partitions }) => sumOf(partitions, (one) => Math.max(0, one.sourceEndOffset - one.copiedOffset))),
  },
  stalled: {
    ...gauge('ottla_link_stalled_partitions', LABELS, 'Linked partitions for which this broker is retrying an error.'),
    read: each(({ partitions }) => sumOf(partitions, ({ problem }) => problem !== null)),
  },
  failed: {
    ...gauge('ottla_link_failed_topics', LABELS, 'Topics whose copy has failed. All brokers report the same number.'),
    read: each(({ failedTopicCount }) => failedTopicCount),
  },
  gaps: {
    ...gauge('ottla_open_gaps', ['code'], 'The gaps of linked topics that nobody has acknowledged.'),
    read: (links) =>
      [
        { labels: { code: 'LINK_BROKEN' }, value: sumOf(links(), (link) => link.failedTopicCount) },
        { labels: { code: 'LINK_UNVERIFIED' }, value: sumOf(links(), (link) => link.warnedTopicCount) },
      ].filter(({ value }) => value > 0),
  },
  bytes: {
    ...counter(
      'ottla_link_copied_bytes_total',
      LABELS,
      'Bytes of records that this broker has copied from the source.',
    ),
    read: each(({ copiedBytes }) => copiedBytes),
  },
}

function each(read: (link: LinkReading) => number): (links: () => readonly LinkReading[]) => MetricSeries[] {
  return (links) => links().map((reading) => ({ labels: { link: reading.link }, value: read(reading) }))
}
