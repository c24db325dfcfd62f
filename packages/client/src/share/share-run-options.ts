import type { DefaultsName } from '@ottla/platform/internal/defaults'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import { type CallContext, checkTimeout } from '../user-code/call-context.ts'
import { type CompletePolicy, completePolicy, type FailurePolicy } from '../user-code/failure-policy.ts'

/** The handler and options of a share consumer's `run`. */
export interface ShareRunOptions<R, B> {
  /** The handler for single records. Set either this or `eachBatch`. */
  readonly eachRecord?: ((record: R, context: CallContext) => unknown) | undefined
  /** The handler for the records of a partition that were acquired together. Set either this or `eachRecord`. */
  readonly eachBatch?: ((batch: B, context: CallContext) => unknown) | undefined
  /** The maximum number of concurrent handler calls. Defaults to 1. */
  readonly concurrency?: number | undefined
  /**
   * How long one call may take, in milliseconds. Its signal then aborts, and the call counts as failed even if it goes on.
   * There is no limit by default.
   */
  readonly timeoutMs?: number | undefined
  /**
   * What happens to the unacknowledged records of a handler that fails; `run` then continues. `retry` releases them after the
   * consumer's backoff, like `record.retry`; `release` is its older name. An object has the options of a consumer's `run`. It
   * retries in the same way, unless it has its own `attempts`, `backoffMs` or `deadLetterTopic`. Without this option, the records are released in the same way, but `run` rejects with the error.
   */
  readonly onFailure?: ShareFailurePolicy | Omit<FailurePolicy, 'retryTopics'> | undefined
}

export type FailureVerdict = 'retry' | 'release' | 'reject'

/** Whether to retry or reject the records of a failed handler, or a function that decides. */
export type ShareFailurePolicy =
  FailureVerdict | ((error: unknown, first: FailedDelivery) => FailureVerdict | Promise<FailureVerdict>)

/** The record whose handler failed, or the first record of such a batch. */
export interface FailedDelivery {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The position of the record in its partition. */
  readonly offset: number
  /** How often the record has been delivered, including this time. */
  readonly deliveryCount: number
}

/**
 * Checks the options. In the result, `onFailure` is an object only if the worker counts the attempts itself.
 *
 * @param backoffMs The consumer's first backoff, which also paces the calls of a held record.
 */
export function parseRunOptions<R, B>(
  options: ShareRunOptions<R, B>,
  defaults: DefaultsName | undefined,
  backoffMs: number,
): { readonly options: ShareRunOptions<R, B>; readonly policy: CompletePolicy } {
  const { eachRecord, eachBatch, concurrency = 1, onFailure } = options
  rejectUnknownOptions('run', options, ['eachRecord', 'eachBatch', 'concurrency', 'onFailure', 'timeoutMs'])
  checkTimeout(options.timeoutMs)
  if ((eachRecord === undefined) === (eachBatch === undefined)) {
    throw new ClientError('invalid-argument', 'run needs exactly one of eachRecord and eachBatch')
  }
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw new ClientError('invalid-argument', `concurrency=${concurrency}: expected an integer of at least 1`)
  }
  if (typeof onFailure === 'object' && onFailure !== null) {
    if ('retryTopics' in onFailure)
      throw new ClientError('invalid-argument', 'a share consumer has no retryTopics: set attempts and backoffMs')
    const hasOwnAttempts = (onFailure.attempts ?? onFailure.backoffMs ?? onFailure.deadLetterTopic) !== undefined
    const policy = completePolicy(hasOwnAttempts ? onFailure : { ...onFailure, attempts: 1, backoffMs }, {
      defaults,
      hasBatches: true,
    })!
    return hasOwnAttempts
      ? { options, policy }
      : { options: { ...options, onFailure: 'retry' }, policy: limitIfWeighed(policy, onFailure) }
  }
  if (onFailure !== undefined && typeof onFailure !== 'function') checkVerdict(onFailure)
  // Each delivery is one attempt, and the group limits those.
  return {
    options,
    policy: limitIfWeighed(completePolicy({ attempts: 1, backoffMs }, { defaults, hasBatches: false })!, {}),
  }
}

/** Without evidence, every retry would count as a dead letter, so only a limit that the user has set applies. */
function limitIfWeighed(policy: CompletePolicy, given: FailurePolicy): CompletePolicy {
  const { consecutiveDeadLettersMax = Number.POSITIVE_INFINITY } = given
  return policy.needsEvidence ? policy : { ...policy, consecutiveDeadLettersMax }
}

export function checkVerdict(verdict: unknown, cause?: unknown): asserts verdict is FailureVerdict {
  if (verdict === 'retry' || verdict === 'release' || verdict === 'reject') return
  const text = `onFailure returned ${JSON.stringify(verdict)}: expected 'retry' or 'reject'`
  throw new ClientError('invalid-argument', text, { cause })
}
