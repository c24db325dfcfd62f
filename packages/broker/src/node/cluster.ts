import type { Controller } from '@ottla/controller'
import type { MetadataPublisher } from '@ottla/metadata'
import type { ReadableMetadataLog } from '@ottla/metadata/log'

/** A broker's access to the controller and the metadata, whether the controller is in the same process or remote. */
export interface Cluster {
  /** The active controller. */
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  /** This node's copy of the metadata log. */
  readonly log: ReadableMetadataLog
  /** Whether this node knows the leader of the quorum. */
  readonly knowsController: boolean
  /** Whether this node's copy of the metadata log has caught up with the leader's. */
  readonly isLogCaughtUp: boolean
  /** Whether this node is the only voter. No metadata can then be committed without it, so its image is never stale. */
  readonly isOnlyVoter: boolean
}
