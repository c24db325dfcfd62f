import type { SeededRandom } from '@ottla/platform/simulated'

export type TablesPlan = ReturnType<typeof drawTablesPlan>

export const TOPIC = 'orders'
export const TABLE = 'default.orders'
export const ORPHAN_AGE_MS = 3_000

const faultKinds = [
  'close',
  'kill',
  'freeze',
  'cut',
  'reset connections',
  'kill broker',
  'kill at step',
  'kill at step',
  'freeze at step',
  'freeze at step',
  'store outage',
  'catalog outage',
] as const

export function drawTablesPlan(random: SeededRandom) {
  const workerCount = 1 + random.integer(3)
  const isRouted = random.chance(0.15)
  return {
    workerCount,
    isUpsert: random.chance(0.5),
    /** Whether the records name their table. Gaps are then only logged, so the input has none. */
    isRouted,
    /** Whether the last worker runs a second connector with the same topic and table. */
    hasRival: random.chance(0.3),
    partitionCount: 1 + random.integer(4),
    keyCount: random.pick([5, 40, 300]),
    retentionChance: isRouted ? 0 : random.pick([0, 0.05]),
    recreationChance: isRouted ? 0 : random.pick([0, 0, 0.03]),
    rewriteChance: random.pick([0, 0.15]),
    /** The share of requests that fail, lose their response, arrive late or arrive twice. */
    requestFaultChance: random.pick([0, 0.02, 0.08]),
    latencyMsMax: random.pick([2, 40]),
    settings: {
      'tasks.max': String(1 + random.integer(2)),
      'iceberg.control.commit.interval-ms': random.pick(['300', '1000', '3000']),
      'iceberg.tables.default-partition-by': random.pick(['', 'bucket(id, 2)', 'day(_kafka.timestamp)']),
      'tables.buffer.bytes': random.pick(['500', '8000', '1000000']),
      'tables.snapshot.count.max': random.pick(['2', '6']),
      'consumer.override.max.poll.records': random.pick(['7', '500']),
      ...random.pick<Record<string, string>>([
        {},
        { 'consumer.override.group.protocol': 'consumer' },
        {
          'consumer.override.partition.assignment.strategy':
            'org.apache.kafka.clients.consumer.CooperativeStickyAssignor',
        },
      ]),
    },
    faults: Array.from({ length: 4 + random.integer(8) }, () => ({
      kind: random.pick(faultKinds),
      instance: random.integer(workerCount),
      afterMs: random.integer(4_000),
      lengthMs: random.pick([50, 2_000, 15_000]),
    })),
  }
}
