import type { Controller } from '../controller/index.ts'
import type { MetadataPublisher } from '../metadata/index.ts'
import type { ReadableMetadataLog } from '../metadata/replay.ts'

/** Where a broker finds its cluster: in its own process, or at the end of a connection. */
export interface Cluster {
  /** The active one. */
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  /** This node's copy of the metadata log. */
  readonly log: ReadableMetadataLog
  /** Whether this node knows the leader of the quorum. */
  readonly knowsController: boolean
  /** No metadata is committed without this node, so its image is never stale. */
  readonly isOnlyVoter: boolean
}
