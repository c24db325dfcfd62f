import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage, MetadataRecord } from '@ottla/metadata'
import type { Random } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { ReplicaLogs } from './replicas/replica-logs.ts'
import type { AclIndex } from './security/acl-index.ts'

/**
 * The state that a controller operation may read. An operation is a function of this state and its request, and makes
 * changes only through the records that it returns.
 */
export interface ControllerState {
  /** The image with the records of all earlier operations applied, whether or not they are committed. */
  readonly image: MetadataImage
  /** The offset that this operation's first record will get. */
  readonly nextOffset: number
  readonly random: Random
  /** The index of ACLs by content, which is cached across operations. */
  readonly aclIndex: AclIndex
  /** The brokers' reports of their logs. Without them, an unclean election takes the first live replica. */
  readonly replicaLogs?: ReplicaLogs
  /** Whether this node's file system ignores case. The brokers are assumed to have the same kind. */
  readonly ignoresCase?: boolean | undefined
  /** This node's config with the dynamic settings of `image` applied. */
  readonly config: BrokerConfig
  /** Returns this node's config for another image, such as the one that an operation is about to produce. */
  configIn(image: MetadataImage): BrokerConfig
}

export interface Outcome<Response> {
  /** The records to append as one atomic batch. */
  readonly records: readonly MetadataRecord[]
  /** The response, which is sent once these records and all earlier ones are committed and published. */
  readonly response: Response
}

export type Operation<Response> = (state: ControllerState) => Outcome<Response>

/** The most records that one client request may produce. More would delay other requests and fill the log. */
export const RECORDS_PER_REQUEST_MAX = 10_000

/**
 * Builds the outcome of a client request. Enforces the record limit, and drops the records of a validate-only request.
 */
export function requestOutcome<Response>(
  records: readonly MetadataRecord[],
  response: Response,
  options: { readonly validateOnly: boolean } = { validateOnly: false },
): Outcome<Response> {
  if (records.length > RECORDS_PER_REQUEST_MAX) {
    throw new KafkaError(
      'POLICY_VIOLATION',
      `the request would write ${records.length} metadata records, and the limit is ${RECORDS_PER_REQUEST_MAX}`,
    )
  }
  return { records: options.validateOnly ? [] : records, response }
}
