import type { MetadataImage } from '@ottla/metadata'
import { type BrokerFault, describeFault } from '../faults/broker-fault.ts'
import { NodeState } from './node-metrics.ts'

export interface Health {
  readonly isReady: boolean
  /** Why the node is not ready. */
  readonly reasons: readonly string[]
}

export interface NodeFacts {
  readonly state: number
  /** Undefined on a controller-only node. */
  readonly brokerId: number | undefined
  readonly image: MetadataImage
  readonly knowsController: boolean
  /** The reason, if the metadata log cannot be written or a log directory hangs. */
  readonly storageFailure?: string | undefined
  readonly fault?: BrokerFault | undefined
}

/**
 * Computes readiness. A broker is ready while it is unfenced, even without a controller, because it still serves its
 * partitions. A controller-only node is ready while it knows the quorum leader. No node is ready while it cannot store
 * metadata, or has stepped aside.
 */
export function healthOf({ state, brokerId, image, knowsController, storageFailure, fault }: NodeFacts): Health {
  const reasons: string[] = []
  if (state !== NodeState.RUNNING) reasons.push('the node is stopping')
  if (storageFailure !== undefined) reasons.push(storageFailure)
  else if (fault !== undefined && fault.obstacle === undefined) reasons.push(`the broker ${describeFault(fault)}`)
  if (brokerId === undefined && !knowsController) reasons.push('the quorum has no known leader')
  if (brokerId !== undefined && image.brokers.get(brokerId)?.isFenced !== false) reasons.push('the broker is fenced')
  return { isReady: reasons.length === 0, reasons }
}

const NAMED_PARTITIONS_MAX = 3

/**
 * Computes whether a node is in sync: it is ready, has the committed metadata, and is in the ISR of its partitions. The
 * result does not depend on other nodes' replicas, so when a node is lost, the remaining nodes still count as in sync.
 */
export function syncHealthOf(facts: NodeFacts, isLogCaughtUp: boolean): Health {
  const reasons = [...healthOf(facts).reasons]
  if (!isLogCaughtUp) reasons.push('the metadata log has not caught up with a leader of the quorum')
  const lagging = facts.brokerId === undefined ? [] : findLaggingPartitions(facts.image, facts.brokerId)
  if (lagging.length > 0) {
    const rest = lagging.length > NAMED_PARTITIONS_MAX ? ` and ${lagging.length - NAMED_PARTITIONS_MAX} more` : ''
    reasons.push(`the broker is not in the ISR of ${lagging.slice(0, NAMED_PARTITIONS_MAX).join(', ')}${rest}`)
  }
  return { isReady: reasons.length === 0, reasons }
}

function findLaggingPartitions(image: MetadataImage, brokerId: number): string[] {
  const lagging: string[] = []
  for (const { name, partitions } of image.topicsByName.values()) {
    for (const [index, { leader, replicas, isr, addingReplicas }] of partitions.entries()) {
      // Skip a leaderless partition, which has no leader to catch up with. Also skip a replica that a reassignment is
      // still adding, because no data depends on it yet.
      if (leader === -1 || addingReplicas.includes(brokerId)) continue
      if (replicas.includes(brokerId) && !isr.includes(brokerId)) lagging.push(`${name}-${index}`)
    }
  }
  return lagging
}
