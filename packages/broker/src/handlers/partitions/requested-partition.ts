import type { ErrorName } from '@ottla/protocol'
import type { Precheck } from '@ottla/storage'
import type { AuthorizedTopic } from '../../access/authorized.ts'
import type { ProduceResult } from '../../replica/replicas.ts'

/** The state of one partition while a Produce request is being handled. */
export interface RequestedPartition {
  readonly name: string
  readonly topicId: string
  readonly index: number
  readonly topic: AuthorizedTopic | undefined
  /** The error if the topic is unknown or unauthorized. */
  readonly topicError: ErrorName | undefined
  records: Uint8Array | null
  result: ProduceResult | undefined
  /** The log's verification guard, for transactional records. */
  guard?: number
  /** The error message for the response, if there is one. */
  rejectionText?: string
  /** Set by `FirstBatches`. */
  firstBatchKey?: string | undefined
  startsAtZero?: boolean
  precheck?: Precheck | undefined
}
