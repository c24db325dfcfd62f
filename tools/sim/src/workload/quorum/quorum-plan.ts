import type { SeededRandom } from '@ottla/platform/simulated'
import { DEFAULT_RAFT_CONFIG, type RaftConfig } from '@ottla/raft'

/** A fault of the nodes or the network. */
export type QuorumTrouble =
  | 'kill'
  | 'power'
  | 'all-power'
  | 'freeze'
  | 'leap'
  | 'cut'
  | 'one-way'
  | 'split'
  | 'loss'
  | 'resign'
  | 'full-disk'
  | 'new-disk'

export interface QuorumPlan {
  readonly voterCount: number
  /** Whether the voter set is stored in the log and can change (KIP-853). */
  readonly isDynamic: boolean
  readonly observerCount: number
  readonly config: RaftConfig
  readonly transitMs: readonly [number, number]
  readonly diskMs: readonly [number, number]
  /** Nodes that behave like Kafka 3.9. */
  readonly oldNodeIds: readonly number[]
  readonly clockRates: readonly number[]
  readonly appendEveryMs: readonly [number, number]
  /** The range of intervals between voter changes. */
  readonly changeEveryMs: readonly [number, number]
  readonly snapshotEveryMs: readonly [number, number]
  readonly restlessMs: number
  readonly troubles: readonly QuorumTrouble[]
  readonly troubleEveryMs: readonly [number, number]
}

const ALL_TROUBLES: readonly QuorumTrouble[] = [
  'kill',
  'power',
  'power',
  'all-power',
  'freeze',
  'leap',
  'cut',
  'one-way',
  'split',
  'loss',
  'resign',
  'full-disk',
  'new-disk',
]

export function drawQuorumPlan(random: SeededRandom): QuorumPlan {
  const voterCount = random.pick([1, 2, 3, 3, 3, 4, 5, 5])
  const observerCount = random.integer(4)
  const isDynamic = random.chance(0.5)
  const isSlow = random.chance(0.2)
  return {
    voterCount,
    isDynamic,
    observerCount,
    config: {
      ...DEFAULT_RAFT_CONFIG,
      fetchMaxBytes: random.pick([1, 500, 1_048_576]),
      autoJoin: random.chance(0.3),
      fetchSnapshotMaxBytes: random.pick([50, 1_048_576]),
    },
    transitMs: isSlow ? [1, 150] : [0.1, random.pick([1, 5, 30])],
    diskMs: isSlow ? [1, 100] : [0.05, random.pick([0.5, 5, 20])],
    oldNodeIds: random.chance(0.2) ? [1 + random.integer(voterCount)] : [],
    clockRates: Array.from({ length: voterCount + observerCount }, () => random.between([0.98, 1.02])),
    appendEveryMs: random.pick([[1, 50] as const, [20, 400] as const, [500, 3000] as const]),
    changeEveryMs: random.pick([[100, 1500] as const, [1000, 6000] as const]),
    snapshotEveryMs: random.pick([[100, 2000] as const, [2000, 8000] as const, [100_000, 200_000] as const]),
    restlessMs: random.between([5000, 40_000]),
    troubles: random.shuffled(ALL_TROUBLES).slice(0, random.integer(ALL_TROUBLES.length + 1)),
    troubleEveryMs: random.pick([[50, 1000] as const, [500, 5000] as const, [3000, 12_000] as const]),
  }
}
