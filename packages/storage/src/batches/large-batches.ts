import { DecompressionError, type MaybePromise } from '@ottla/protocol/compression'
import { Slots } from '../concurrency/slots.ts'

/** Batches that decompress to at most this size are decompressed without queueing. */
export const AT_ONCE_BYTES_MAX = 16 * 1024 * 1024

/**
 * Allows only one batch above `AT_ONCE_BYTES_MAX` to be fully decompressed at a time. Otherwise many clients could
 * exhaust memory by sending a few kilobytes of compressed data each.
 */
const turn = new Slots(1)

/** Queues work that needs a large batch fully decompressed, so that only one such task runs at a time. */
export function inTurn<T>(work: () => MaybePromise<T>): Promise<T> {
  return turn.run(async () => work())
}

/**
 * Runs `work`, which receives a size limit, decompresses data, and throws a `DecompressionError` if the output exceeds
 * the limit. The first attempt runs immediately with a small limit. If the data is larger, `work` is queued and retried
 * with `limitBytes`.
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
