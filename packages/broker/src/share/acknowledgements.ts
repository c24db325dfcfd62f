import { DecodeError, extensionIn, KafkaError, type UnknownTag } from '@ottla/protocol'
import { deliveryFailure } from '@ottla/protocol/records'

export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const

/** An acknowledgement batch as sent in a request, with one type for all offsets or one type per offset. */
export interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly acknowledgeTypes: readonly number[]
  readonly unknownTags?: readonly UnknownTag[] | undefined
}

export interface Acknowledgement {
  readonly first: number
  readonly last: number
  readonly type: number
  /** The consumer's error message, which Ottla's client sends for inclusion in dead letters. */
  readonly failure?: string
  /** Whether a release leaves the delivery count as it was before, because the records have not failed. */
  readonly isUncounted?: boolean
}

const FAILURE_LENGTH_MAX = 1_000
const FAILURE_TAGS_MAX = 16

/** Converts batches to ascending ranges of one type each. Throws INVALID_REQUEST for a malformed batch. */
export function acknowledgementsOf(batches: readonly AcknowledgementBatch[], mayRenew: boolean): Acknowledgement[] {
  const ranges: Acknowledgement[] = []
  for (const batch of batches) {
    const { firstOffset, lastOffset, acknowledgeTypes: types } = batch
    const reject = (problem: string) =>
      new KafkaError('INVALID_REQUEST', `The acknowledgement of offsets ${firstOffset} to ${lastOffset} ${problem}.`)
    if (firstOffset > lastOffset || !Number.isSafeInteger(lastOffset)) throw reject('is not a valid range')
    if (firstOffset <= (ranges.at(-1)?.last ?? -1)) throw reject('is out of order')
    if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1) throw reject(`has ${types.length} types`)
    const details = readDetails(batch, reject)
    let first = firstOffset
    for (let index = 0; index < types.length; index += 1) {
      const type = types[index]!
      if (types[index + 1] === type) continue
      if (type < AcknowledgeType.GAP || type > AcknowledgeType.RENEW) throw reject(`has the unknown type ${type}`)
      if (type === AcknowledgeType.RENEW && !mayRenew) throw reject('renews records, but IsRenewAck is not set')
      const last = index === types.length - 1 ? lastOffset : firstOffset + index
      ranges.push({ first, last, type, ...details })
      first = last + 1
    }
  }
  return ranges
}

function readDetails(batch: AcknowledgementBatch, reject: (problem: string) => KafkaError) {
  try {
    const { message, isUncounted } = extensionIn(deliveryFailure, batch, FAILURE_TAGS_MAX) ?? {}
    if (isUncounted) return { isUncounted }
    // Copy the string, because a slice would keep the whole original in memory until the dead letter is written.
    return message ? { failure: Buffer.from(message.slice(0, FAILURE_LENGTH_MAX)).toString() } : undefined
  } catch (error) {
    throw error instanceof DecodeError ? reject('has an error text that cannot be read') : error
  }
}
