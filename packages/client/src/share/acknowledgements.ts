import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'

/** The protocol codes of acknowledgements. A gap is an acquired offset without a record for the application. */
export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const
/** The type of a share group acknowledgement. */
export type AcknowledgeType = keyof typeof acknowledgeTypes

/** Consecutive offsets that are acknowledged in the same way. */
export interface AcknowledgedRange {
  /** The first offset of the range. */
  readonly firstOffset: number
  /** The last offset of the range, inclusive. */
  readonly lastOffset: number
  /** How the records were acknowledged. */
  readonly type: AcknowledgeType
  /**
   * The error to store with the records in the dead letter topic, if they are not delivered again after this
   * acknowledgement.
   */
  readonly failure?: string
  /** Set on a release of records that have not failed. Their delivery count stays as it was before this delivery. */
  readonly isUncounted?: true
}

/** What only Ottla's broker accepts with an acknowledgement. */
export type Details = Pick<AcknowledgedRange, 'failure' | 'isUncounted'>

/** The broker's result for one partition's acknowledgements. */
export interface AcknowledgementOutcome extends TopicPartition {
  /** The offsets that this outcome is for. */
  readonly ranges: readonly AcknowledgedRange[]
  /** `undefined` if the broker has applied the acknowledgements. Otherwise the records may be delivered again. */
  readonly error: unknown
}

/** Collects acknowledged offsets as ranges, so that consecutive accepted records need only one entry. */
export class RangeList {
  #ranges: (AcknowledgedRange & { lastOffset: number })[] = []

  get isEmpty(): boolean {
    return this.#ranges.length === 0
  }

  add(firstOffset: number, lastOffset: number, type: AcknowledgeType, details?: Details): void {
    const last = this.#ranges[this.#ranges.length - 1]
    const isAlike =
      last?.type === type && last.failure === details?.failure && last.isUncounted === details?.isUncounted
    if (isAlike && last.lastOffset + 1 === firstOffset) last.lastOffset = lastOffset
    else this.#ranges.push({ ...details, firstOffset, lastOffset, type })
  }

  /** Returns the ranges and empties the list. */
  take(): AcknowledgedRange[] {
    const ranges = this.#ranges
    this.#ranges = []
    return ranges
  }
}

/** Sorts ranges in ascending order, as brokers require, and merges adjacent ones. */
export function sortedRanges(ranges: readonly AcknowledgedRange[]): AcknowledgedRange[] {
  const list = new RangeList()
  for (const range of ranges.toSorted((a, b) => a.firstOffset - b.firstOffset)) {
    list.add(range.firstOffset, range.lastOffset, range.type, range)
  }
  return list.take()
}
