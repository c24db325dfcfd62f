import type { Controller } from '@ottla/controller'
import type { MetadataPublisher } from '@ottla/metadata'
import type { ReadableMetadataLog } from '@ottla/metadata/log'

/** Where a broker finds its cluster: in its own process, or at the end of a connection. */
export interface Cluster {
  /** The active one. */
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  /** This node's copy of the metadata log. */
  readonly log: ReadableMetadataLog
  /** Whether this node knows the leader of the quorum. */
  readonly knowsController: boolean
  /** Whether this node's copy of the metadata log has caught up with the leader's. */
  readonly isLogCaughtUp: boolean
  /** No metadata is committed without this node, so its image is never stale. */
  readonly isOnlyVoter: boolean
}
