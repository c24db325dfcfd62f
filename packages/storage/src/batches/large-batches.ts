import { DecompressionError, type MaybePromise } from '@ottla/protocol/compression'
import { Slots } from '../concurrency/slots.ts'

/** A batch whose records take no more than this is decompressed whenever a caller needs them. */
export const AT_ONCE_BYTES_MAX = 16 * 1024 * 1024

/** Of larger ones only one is there as a whole at any time: a few kilobytes from each of many clients can stand for them. */
const turn = new Slots(1)

/** Does what needs the records of a large batch as a whole, after all who came before. */
export function inTurn<T>(work: () => MaybePromise<T>): Promise<T> {
  return turn.run(async () => work())
}

/**
 * Does `work`, which decompresses batches up to the limit that it is given and else throws a `DecompressionError`: at once
 * where they are small, and in turn up to `limitBytes` where they are not.
 */
export function withinLimit<T>(limitBytes: number, work: (limitBytes: number) => MaybePromise<T>): MaybePromise<T> {
  const again = (error: unknown): Promise<T> => {
    if (!isTooLarge(error) || limitBytes <= AT_ONCE_BYTES_MAX) throw error
    return inTurn(() => work(limitBytes))
  }
  try {
    const result = work(Math.min(limitBytes, AT_ONCE_BYTES_MAX))
    return result instanceof Promise ? result.catch(again) : result
  } catch (error) {
    return again(error)
  }
}

export function isTooLarge(error: unknown): boolean {
  return error instanceof DecompressionError && error.kind === 'too-large'
}
