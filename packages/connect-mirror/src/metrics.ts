/** MirrorMaker's metrics, named after their types and attributes in Kafka's JMX domain `kafka.connect.mirror`. */
import type { TaskContext } from '@ottla/connect'
import type { MetricDefinition, MetricLabels } from '@ottla/platform'

/** Tracks the latest, minimum, maximum and mean of a series of durations. */
export class Timing {
  last = 0
  min = Infinity
  max = -Infinity
  sum = 0
  count = 0

  record(ms: number): void {
    this.last = ms
    if (ms < this.min) this.min = ms
    if (ms > this.max) this.max = ms
    this.sum += ms
    this.count += 1
  }
}

interface Labelled {
  readonly labels: MetricLabels
}

export interface PartitionMeasures extends Labelled {
  recordCount: number
  byteCount: number
  readonly age: Timing
  readonly latency: Timing
}

export interface GroupMeasures extends Labelled {
  readonly latency: Timing
}

type Row<Subject> = readonly [attribute: string, text: string, read: (subject: Subject) => number | undefined]
type Table<Subject> = readonly { readonly definition: MetricDefinition; readonly read: Row<Subject>[2] }[]

function table<Subject>(type: string, labels: readonly string[], rows: readonly Row<Subject>[]): Table<Subject> {
  return rows.map(([attribute, text, read]) => ({
    read,
    definition: {
      name: `kafka_connect_mirror_${type.toLowerCase()}_connector_${attribute.replaceAll('-', '_')}`,
      kind: attribute.endsWith('-count') ? 'counter' : 'gauge',
      unit: attribute.includes('-ms') ? 'ms' : attribute.startsWith('byte') ? 'bytes' : 'count',
      labels,
      text,
      kafkaName: `kafka.connect.mirror:type=Mirror${type}Connector,name=${attribute}`,
    },
  }))
}

function timingRows<Subject>(attribute: string, what: string, timingOf: (subject: Subject) => Timing): Row<Subject>[] {
  const reading = (read: (timing: Timing) => number) => (subject: Subject) =>
    timingOf(subject).count === 0 ? undefined : read(timingOf(subject))
  return [
    [attribute, `The latest ${what}.`, reading(({ last }) => last)],
    [`${attribute}-min`, `The shortest ${what}.`, reading(({ min }) => min)],
    [`${attribute}-max`, `The longest ${what}.`, reading(({ max }) => max)],
    [`${attribute}-avg`, `The average ${what}.`, reading(({ sum, count }) => sum / count)],
  ]
}

const PARTITION_LABELS = ['source', 'target', 'topic', 'partition']

export const partitionMetrics = table<PartitionMeasures>('Source', PARTITION_LABELS, [
  ['record-count', 'Records that were written to the target.', ({ recordCount }) => recordCount],
  ['byte-count', 'Bytes of keys and values that were read.', ({ byteCount }) => byteCount],
  ...timingRows<PartitionMeasures>(
    'record-age-ms',
    "time from a record's timestamp until it was read",
    ({ age }) => age,
  ),
  ...timingRows<PartitionMeasures>(
    'replication-latency-ms',
    "time from a record's timestamp until the target acknowledged it",
    ({ latency }) => latency,
  ),
])

export const groupMetrics = table<GroupMeasures>(
  'Checkpoint',
  [...PARTITION_LABELS, 'group'],
  timingRows('checkpoint-latency-ms', 'time until the target acknowledged a checkpoint', ({ latency }) => latency),
)

/** Registers a task's metric series, and returns a function that unregisters them. */
export function publish<Subject extends Labelled>(
  { platform, connectorName, taskId, properties }: TaskContext,
  metrics: Table<Subject>,
  subjects: () => Iterable<Subject>,
): () => void {
  // Include the cluster aliases, because a dedicated MirrorMaker uses the same connector names in every flow.
  const source = JSON.stringify([
    properties['source.cluster.alias'],
    properties['target.cluster.alias'],
    connectorName,
    taskId,
  ])
  const observe = (current: typeof subjects) => {
    for (const { definition, read } of metrics) {
      const series = (subject: Subject) => {
        const value = read(subject)
        return value === undefined ? [] : [{ labels: subject.labels, value }]
      }
      platform.metrics.observeAll?.(definition, () => [...current()].flatMap(series), source)
    }
  }
  observe(subjects)
  return () => observe(() => [])
}
