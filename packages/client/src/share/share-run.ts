import { rejectUnknownOptions } from '../config/unknown-options.ts'
import type { CloseWait } from '../consumer/callbacks/close-wait.ts'
import { isPromise } from '../consumer/records/record-decoder.ts'
import { ClientError } from '../errors.ts'
import type { Delivery } from './delivery.ts'

/** The handler and options of a share consumer's `run`. */
export interface ShareRunOptions<R, B> {
  /** The handler for single records. Set either this or `eachBatch`. */
  readonly eachRecord?: ((record: R) => unknown) | undefined
  /** The handler for the records of a partition that were acquired together. Set either this or `eachRecord`. */
  readonly eachBatch?: ((batch: B) => unknown) | undefined
  /** The maximum number of concurrent handler calls. Defaults to 1. */
  readonly concurrency?: number | undefined
  /**
   * What to do with the unacknowledged records of a handler that throws; `run` then continues. `release` waits for the
   * consumer's `retry` backoff. Without this option, the records are released in the same way, but `run` rejects with
   * the error.
   */
  readonly onFailure?: ShareFailurePolicy | undefined
}

type FailureVerdict = 'release' | 'reject'

/** Whether to release or reject the records of a failed handler, or a function that decides. */
export type ShareFailurePolicy =
  FailureVerdict | ((error: unknown, first: FailedDelivery) => FailureVerdict | Promise<FailureVerdict>)

/** The record whose handler failed, or the first record of such a batch. */
export interface FailedDelivery {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly deliveryCount: number
}

/**
 * A record or batch that was passed to the application. It consists of the records of a `Delivery` from the index
 * `start` up to but excluding `end`.
 */
export interface Handed<Item> {
  readonly item: Item
  readonly delivery: Delivery
  readonly start: number
  readonly end: number
}

/** The consumer operations that `runShareHandlers` needs. */
export interface ShareRunReader<Item> {
  /**
   * Returns the next item, or `undefined` when the consumer ends or `isStopped` is true. Returns a promise only if it
   * has to wait.
   */
  next(isStopped: () => boolean): Handed<Item> | Promise<Handed<Item> | undefined>
  handle(item: Item): unknown
  /** Called when a handler has succeeded. */
  finish(handed: Handed<Item>): void
  onFailure(error: unknown, first: FailedDelivery, verdict: FailureVerdict): void
  /** Makes a pending `next` try again. */
  wake(): void
  readonly closeWait: CloseWait
}

export function checkRunOptions<R, B>(options: ShareRunOptions<R, B>) {
  const { eachRecord, eachBatch, concurrency = 1, onFailure } = options
  rejectUnknownOptions('run', options, ['eachRecord', 'eachBatch', 'concurrency', 'onFailure'])
  if ((eachRecord === undefined) === (eachBatch === undefined)) {
    throw new ClientError('invalid-argument', 'run needs exactly one of eachRecord and eachBatch')
  }
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw new ClientError('invalid-argument', `concurrency=${concurrency}: expected an integer of at least 1`)
  }
  if (onFailure !== undefined && typeof onFailure !== 'function') checkVerdict(onFailure)
}

function checkVerdict(verdict: unknown, cause?: unknown): asserts verdict is FailureVerdict {
  if (verdict === 'release' || verdict === 'reject') return
  const text = `onFailure returned ${JSON.stringify(verdict)}: expected 'release' or 'reject'`
  throw new ClientError('invalid-argument', text, { cause })
}

/** Calls the handler until the consumer ends. Rejects with the first unhandled error once the other calls are done. */
export async function runShareHandlers<Item>(
  reader: ShareRunReader<Item>,
  { concurrency = 1, onFailure }: Pick<ShareRunOptions<never, never>, 'concurrency' | 'onFailure'>,
): Promise<void> {
  let failure: { readonly error: unknown } | undefined
  let activeCount = 0
  let onRoom: () => void = () => undefined
  const room = () =>
    new Promise<void>((resolve) => {
      onRoom = resolve
    })
  const isStopped = () => failure !== undefined
  reader.closeWait.watchHandlers(() => activeCount)

  async function recover({ delivery, start, end }: Handed<Item>, error: unknown): Promise<void> {
    try {
      if (onFailure === undefined) throw error
      const first = delivery.records[start]!
      const verdict = typeof onFailure === 'function' ? await onFailure(error, first) : onFailure
      checkVerdict(verdict, error)
      delivery.settleRange(start, end, verdict, { error })
      reader.onFailure(error, first, verdict)
    } catch (fatal) {
      // Release with backoff, so that an application that restarts `run` in a loop does not use up the attempts
      // immediately.
      delivery.settleRange(start, end, 'release', { error })
      failure ??= { error: fatal }
      reader.wake()
    }
  }

  function call(handed: Handed<Item>): Promise<unknown> | undefined {
    try {
      const result = reader.handle(handed.item)
      if (isPromise(result)) {
        return reader.closeWait.ownCaller.awaitHandler(
          result,
          () => reader.finish(handed),
          (error: unknown) => recover(handed, error),
        )
      }
      reader.finish(handed)
      return undefined
    } catch (error) {
      return recover(handed, error)
    }
  }

  const onDone = () => {
    activeCount -= 1
    reader.closeWait.onHandlerEnded()
    onRoom()
  }

  try {
    while (!isStopped()) {
      const next = reader.next(isStopped)
      const handed = isPromise(next) ? await next : next
      if (handed === undefined) break
      const calling = call(handed)
      if (calling === undefined) continue
      activeCount += 1
      void calling.then(onDone)
      while (activeCount >= concurrency) await room()
    }
  } catch (error) {
    failure ??= { error }
  }
  while (activeCount > 0) await room()
  if (failure !== undefined) throw failure.error
}
