import { rejectUnknownOptions } from '../config/unknown-options.ts'
import type { CloseWait } from '../consumer/close-wait.ts'
import { isPromise } from '../consumer/record-decoder.ts'
import { ClientError } from '../errors.ts'
import type { Delivery } from './delivery.ts'

export interface ShareRunOptions<R, B> {
  /** One of the two: for each record, */
  readonly eachRecord?: ((record: R) => unknown) | undefined
  /** or for the records of a partition that were acquired together. */
  readonly eachBatch?: ((batch: B) => unknown) | undefined
  /** How many calls may be under way at once; 1 where it is left out. */
  readonly concurrency?: number | undefined
  /**
   * What becomes of the unacknowledged records of a call that fails; `run` then goes on. `release` waits for the consumer's
   * `retry` backoff. Without it they are released in the same way, but `run` ends with the error.
   */
  readonly onFailure?: ShareFailurePolicy | undefined
}

type FailureVerdict = 'release' | 'reject'

export type ShareFailurePolicy =
  | FailureVerdict
  | ((error: unknown, first: FailedDelivery) => FailureVerdict | Promise<FailureVerdict>)

/** The record whose handler failed, or the first record of such a batch. */
export interface FailedDelivery {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly deliveryCount: number
}

/** A record or a batch as it was handed to the program: the records of a delivery from `start` to before `end`. */
export interface Handed<Item> {
  readonly item: Item
  readonly delivery: Delivery
  readonly start: number
  readonly end: number
}

/** What running handlers needs of its consumer. */
export interface ShareRunReader<Item> {
  /** The next item; `undefined` when the consumer ends or `isStopped` says so. A promise only where it has to wait. */
  next(isStopped: () => boolean): Handed<Item> | Promise<Handed<Item> | undefined>
  handle(item: Item): unknown
  /** The handler has returned. */
  finish(handed: Handed<Item>): void
  onFailure(error: unknown, first: FailedDelivery, verdict: FailureVerdict): void
  /** Makes a waiting `next` look again. */
  wake(): void
  readonly closeWait: CloseWait
}

export function checkRunOptions<R, B>(options: ShareRunOptions<R, B>) {
  const { eachRecord, eachBatch, concurrency = 1, onFailure } = options
  rejectUnknownOptions('run', options, ['eachRecord', 'eachBatch', 'concurrency', 'onFailure'])
  if ((eachRecord === undefined) === (eachBatch === undefined)) {
    throw new ClientError('invalid-argument', 'run takes one of eachRecord and eachBatch')
  }
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw new ClientError('invalid-argument', `concurrency=${concurrency}: expected a whole number of at least 1`)
  }
  if (onFailure !== undefined && typeof onFailure !== 'function') checkVerdict(onFailure)
}

function checkVerdict(verdict: unknown, cause?: unknown): asserts verdict is FailureVerdict {
  if (verdict === 'release' || verdict === 'reject') return
  const text = `onFailure gave ${JSON.stringify(verdict)}: expected 'release' or 'reject'`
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
      // An application that calls `run` again in a loop must not use up the attempts at once.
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
