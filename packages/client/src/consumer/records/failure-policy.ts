import { classifyFailure, TransientError } from '@ottla/platform'
import type { DefaultsName, DefaultsTables } from '@ottla/platform/internal/defaults'
import { applyDefaults } from '../../config/other-defaults.ts'
import { rejectUnknownOptions } from '../../config/unknown-options.ts'
import { ClientError, isRejectedLogin, isRetriableError } from '../../errors.ts'

/** What `run` does with a record whose handler throws. */
export interface FailurePolicy {
  /** How many times to call the handler before moving the record to another topic. Defaults to 1. */
  readonly attempts?: number | undefined
  /** The backoff before the second attempt, doubled for each further one. Defaults to 100. */
  readonly backoffMs?: number | undefined
  /**
   * Topics through which a failed record is retried without blocking its partition. Each failure moves it to the next
   * topic. `run` consumes these topics too.
   */
  readonly retryTopics?: readonly RetryTopic[] | undefined
  /**
   * The topic that receives a record after all retries fail. Without it, `run` rejects and the record stays
   * unprocessed.
   */
  readonly deadLetterTopic?: string | undefined
  /**
   * Whether a call that fails because of an outage is repeated until it succeeds, while the consumer stays in its group.
   * It is on with the safe defaults, `eachRecords`, `producer` or `isTransient`.
   */
  readonly waitsForOutages?: boolean | undefined
  /** Recognizes further outages, besides those of `isTransientFailure` and the client's own retriable errors. */
  readonly isTransient?: ((error: unknown) => boolean) | undefined
  /**
   * After this many dead letters without a success, the next failing record is retried instead, and the consumer is `stuck`.
   * It is 25 with the safe defaults, `eachRecords` or `producer`, and otherwise `Infinity`.
   */
  readonly consecutiveDeadLettersMax?: number | undefined
}

/** A topic in which failed records wait for a retry. */
export interface RetryTopic {
  readonly topic: string
  /** How long a record waits in this topic before it is retried. */
  readonly delayMs: number
}

const DEAD_LETTERS_MAX = 25

/** Other defaults for `onFailure`. */
export const runDefaults: DefaultsTables = {
  'safe-v1': {
    waitsForOutages: { value: true, risk: 'During an outage, good records become dead letters, or `run` ends.' },
    consecutiveDeadLettersMax: {
      value: DEAD_LETTERS_MAX,
      risk: 'A fault of the application, such as a missing table, can move a whole topic to the dead letter topic.',
    },
  },
}

/** The reason why a failed record is retried instead of becoming one more dead letter. */
export class DeadLetterLimitError extends TransientError {
  constructor(limit: number, cause: unknown) {
    super(
      `${limit} consecutive records became dead letters (consecutiveDeadLettersMax). Fix the cause, or call consumer.resume() or restart to allow as many again`,
      { cause },
    )
    this.name = 'DeadLetterLimitError'
  }
}

/** Adds the defaults to a policy. Returns undefined if every error ends the run. */
export function completePolicy(
  given: FailurePolicy | undefined,
  { defaults, hasBatches }: { readonly defaults: DefaultsName | undefined; readonly hasBatches: boolean },
): FailurePolicy | undefined {
  const policy = applyDefaults(runDefaults, defaults, given || {})
  const {
    waitsForOutages = hasBatches || policy.isTransient !== undefined,
    consecutiveDeadLettersMax = hasBatches ? DEAD_LETTERS_MAX : undefined,
  } = policy
  return given || waitsForOutages ? { ...policy, waitsForOutages, consecutiveDeadLettersMax } : undefined
}

/** Whether an error says nothing about the record, by the policy's own test or by the built-in one. */
export function isOutage(error: unknown, { isTransient }: FailurePolicy): boolean {
  const classifyOwn = (one: object) => (isRetriableError(one) || isRejectedLogin(one) ? 'outage' : undefined)
  return classifyFailure(error, classifyOwn) !== 'permanent' || Boolean(isTransient?.(error))
}

const policyNames: readonly (keyof FailurePolicy)[] = [
  'attempts',
  'backoffMs',
  'retryTopics',
  'deadLetterTopic',
  'waitsForOutages',
  'isTransient',
  'consecutiveDeadLettersMax',
]

/** Throws a `ClientError` if the policy is invalid. */
export function checkPolicy(policy: FailurePolicy): void {
  const { attempts = 1, retryTopics = [], deadLetterTopic } = policy
  rejectUnknownOptions('onFailure', policy, policyNames)
  for (const retryTopic of retryTopics) {
    if (typeof retryTopic?.topic !== 'string' || !(retryTopic.delayMs >= 0)) {
      const text = `retryTopics has ${JSON.stringify(retryTopic)}: expected { topic, delayMs }`
      throw new ClientError('invalid-argument', text)
    }
  }
  if (!Number.isInteger(attempts) || attempts < 1) {
    throw new ClientError('invalid-argument', `attempts=${attempts}: expected an integer of at least 1`)
  }
  if (new Set(retryTopics.map(({ topic }) => topic)).size < retryTopics.length) {
    throw new ClientError('invalid-argument', 'a retry topic is named twice: records would never leave it')
  }
  if (retryTopics.length > 0 && deadLetterTopic === undefined) {
    throw new ClientError(
      'invalid-argument',
      'retryTopics need a deadLetterTopic for records that fail in the last retry topic',
    )
  }
  const { waitsForOutages = false, isTransient, consecutiveDeadLettersMax: limit = 1 } = policy
  if (typeof waitsForOutages !== 'boolean')
    throw new ClientError('invalid-argument', `waitsForOutages=${JSON.stringify(waitsForOutages)}: expected a boolean`)
  if (isTransient !== undefined && (typeof isTransient !== 'function' || !waitsForOutages))
    throw new ClientError('invalid-argument', 'isTransient must be a function, and waitsForOutages must not be false')
  if (!(Number.isInteger(limit) && limit >= 1) && limit !== Number.POSITIVE_INFINITY)
    throw new ClientError(
      'invalid-argument',
      `consecutiveDeadLettersMax=${limit}: expected an integer of at least 1, or Infinity`,
    )
}
