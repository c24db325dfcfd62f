import type { MetadataImage } from '@ottla/metadata'
import { NodeState } from './node-metrics.ts'

export interface Health {
  readonly isReady: boolean
  /** Why the node is not ready. */
  readonly reasons: readonly string[]
}

export interface NodeFacts {
  readonly state: number
  /** Undefined on a controller alone. */
  readonly brokerId: number | undefined
  readonly image: MetadataImage
  readonly knowsController: boolean
  /** Why the metadata log cannot be stored, if so. */
  readonly storageFailure?: string | undefined
}

/**
 * A broker is ready while clients are sent to it. It stays ready without a controller, because it still serves its partitions then.
 * A controller alone is ready while it knows the leader of the quorum. No node is ready while it cannot store metadata.
 */
export function healthOf({ state, brokerId, image, knowsController, storageFailure }: NodeFacts): Health {
  const reasons: string[] = []
  if (state !== NodeState.RUNNING) reasons.push('the node is stopping')
  if (storageFailure !== undefined) reasons.push(storageFailure)
  if (brokerId === undefined && !knowsController) reasons.push('the quorum has no known leader')
  if (brokerId !== undefined && image.brokers.get(brokerId)?.isFenced !== false) reasons.push('the broker is fenced')
  return { isReady: reasons.length === 0, reasons }
}
