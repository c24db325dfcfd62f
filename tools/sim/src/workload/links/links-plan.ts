import type { SeededRandom } from '@ottla/platform/simulated'
import { type ClusterPlan, drawClusterPlan } from '../cluster/cluster-plan.ts'

export interface LinksPlan {
  readonly source: ClusterPlan
  readonly target: ClusterPlan
  /** How long the source takes writes, and compacts them, before the link is created. */
  readonly headStartMs: number
  readonly throttleBytesPerSecond: number
  readonly move: 'promote' | 'failover'
  /** The time from the start of the faults until the operator begins the move. */
  readonly moveAfterMs: number
  /** Whether the topics are moved one at a time. */
  readonly isStepwise: boolean
  /** Whether the network between the clusters stays cut during a failover. */
  readonly isSourceLost: boolean
  /** Whether a broker of the target is killed as soon as it has a promotion marker. */
  readonly killsAtMarker: boolean
}

/** Larger clusters make a run slower without adding cases for the link. */
const NODES_MAX = 5

export function drawLinksPlan(random: SeededRandom): LinksPlan {
  const move = random.pick(['promote', 'failover'] as const)
  const target = drawSide(random.fork('target'), ['newest'])
  const killsAtMarker = random.chance(0.4)
  // A killed broker counts as a second replica that has lost data, which no cluster can tolerate.
  const turns = target.turns.map(({ loss, faults }) => ({ loss: killsAtMarker ? undefined : loss, faults }))
  return {
    source: drawSide(random.fork('source'), ['newest', 'newest', '3.9']),
    target: { ...target, turns },
    headStartMs: random.pick([0, 1_000, 5_000]),
    throttleBytesPerSecond: random.pick([0, 0, 0, 3_000]),
    move,
    moveAfterMs: random.integer(8_000 * turns.length),
    isStepwise: random.chance(0.3),
    isSourceLost: move === 'failover' && random.chance(0.6),
    killsAtMarker,
  }
}

function drawSide(random: SeededRandom, releases: readonly ClusterPlan['release'][]): ClusterPlan {
  for (let attempt = 0; ; attempt += 1) {
    const plan = drawClusterPlan(random.fork(`attempt ${attempt}`), releases)
    if (new Set([...plan.brokerIds, ...plan.controllerIds]).size > NODES_MAX) continue
    const settings = {
      ...plan.settings,
      'default.replication.factor': String(plan.replicationFactor),
      'cluster.link.sync.interval.ms': random.pick(['1000', '5000']),
    }
    // Without eligible leader replicas, a data loss can truncate the source, and the link then rightly fails.
    const turns = plan.turns.map(({ loss, faults }) => ({ loss: plan.release === '3.9' ? undefined : loss, faults }))
    return { ...plan, settings, turns, work: undefined, healthCheck: undefined, idlePartitionCount: 1 }
  }
}
