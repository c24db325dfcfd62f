import type { ErrorName } from '@ottla/protocol'
import type { AuthorizedTopic } from '../../access/authorized.ts'
import type { ProduceResult } from '../../replica/replicas.ts'

/** One partition of a Produce request, on its way from the request to the response. */
export interface RequestedPartition {
  readonly name: string
  readonly topicId: string
  readonly index: number
  readonly topic: AuthorizedTopic | undefined
  /** Why there is no topic. */
  readonly absence: ErrorName | undefined
  records: Uint8Array | null
  result: ProduceResult | undefined
  /** Of the log, for records of a transaction that is verified. */
  guard?: number
  /** What a refusal says besides, where it has a text. */
  refusalText?: string
}
