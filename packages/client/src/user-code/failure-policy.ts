import { classifyFailure, TransientError } from '@ottla/platform'
import type { DefaultsName, DefaultsTables } from '@ottla/platform/internal/defaults'
import { findRetryAfterMs, isBadRecord, isTimeout } from '@ottla/platform/internal/failure-details'
import { applyDefaults } from '../config/other-defaults.ts'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError, isRejectedLogin, isRetriableError } from '../errors.ts'
import { CallTimeoutError } from './call-context.ts'
import type { Failure } from './call-schedule.ts'

/** What `run` does with a record whose handler throws. */
export interface FailurePolicy {
  /** How many failures a record may cost before it moves to another topic. Defaults to 1, and to 5 with `needsEvidence`. */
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
  /**
   * Whether an unknown error costs an attempt only if the record fails both before and after another one has succeeded.
   * Meanwhile the record is held, and those with other keys pass it. It is on with the defaults `safe-v2`.
   */
  readonly needsEvidence?: boolean | undefined
  /** Recognizes further outages, besides those of `isTransientFailure` and the client's own retriable errors. */
  readonly isTransient?: ((error: unknown) => boolean) | undefined
  /**
   * After this many dead letters without a success, the next failing record is retried instead, and the consumer is `stopped`.
   * It is 25 with the safe defaults, `eachRecords` or `producer`, and otherwise `Infinity`.
   */
  readonly consecutiveDeadLettersMax?: number | undefined
}

/** A topic in which failed records wait for a retry. */
export interface RetryTopic {
  /** The name of the retry topic. */
  readonly topic: string
  /** How long a record waits in this topic before it is retried. */
  readonly delayMs: number
}

const DEAD_LETTERS_MAX = 25
/** A record must then fail ten times in a row. If a service fails one call in five, one good record in ten million does. */
const ATTEMPTS_WITH_EVIDENCE = 5
const BACKOFF_MS = 100

/** Other defaults for `onFailure`. */
export const runDefaults: DefaultsTables = {
  'safe-v1': {
    waitsForOutages: { value: true, risk: 'During an outage, good records become dead letters, or `run` ends.' },
    consecutiveDeadLettersMax: {
      value: DEAD_LETTERS_MAX,
      risk: 'A fault of the application, such as a missing table, can move a whole topic to the dead letter topic.',
    },
  },
  'safe-v2': {
    needsEvidence: {
      value: true,
      risk: 'An outage whose error is unknown makes dead letters of good records, or ends `run`.',
    },
  },
}

/** A policy with all its defaults. */
export type CompletePolicy = FailurePolicy & {
  readonly attempts: number
  readonly backoffMs: number
  readonly waitsForOutages: boolean
  readonly needsEvidence: boolean
  readonly consecutiveDeadLettersMax: number
}

const LIMIT_REMEDY = 'Fix the cause, or call consumer.resume() or restart to allow as many again'

/** The reason why a failed record is retried instead of becoming one more dead letter. */
export class DeadLetterLimitError extends TransientError {
  constructor(limit: number, cause: unknown) {
    super(`${limit} consecutive records became dead letters (consecutiveDeadLettersMax). ${LIMIT_REMEDY}`, { cause })
    this.name = 'DeadLetterLimitError'
  }
}

/** Adds the defaults to a policy, and checks it. Returns undefined if every error ends the run. */
export function completePolicy(
  given: FailurePolicy | undefined,
  { defaults, hasBatches }: { readonly defaults: DefaultsName | undefined; readonly hasBatches: boolean },
): CompletePolicy | undefined {
  if (given && typeof given !== 'object')
    throw new ClientError(
      'invalid-argument',
      "onFailure: expected an object such as { deadLetterTopic: 'orders-dead' }",
    )
  const policy = applyDefaults(runDefaults, defaults, given || {})
  // Evidence is a way to wait for an outage, so the table's value yields to an explicit choice not to wait.
  const needsEvidence = (given?.waitsForOutages === false ? given.needsEvidence : policy.needsEvidence) ?? false
  const {
    attempts = needsEvidence ? ATTEMPTS_WITH_EVIDENCE : 1,
    backoffMs = BACKOFF_MS,
    waitsForOutages = hasBatches || needsEvidence || policy.isTransient !== undefined,
    consecutiveDeadLettersMax = hasBatches || needsEvidence ? DEAD_LETTERS_MAX : Number.POSITIVE_INFINITY,
  } = policy
  const complete = { ...policy, attempts, backoffMs, waitsForOutages, needsEvidence, consecutiveDeadLettersMax }
  checkPolicy(complete)
  return given || waitsForOutages ? complete : undefined
}

/** Whether an error says nothing about the record and is waited for, by the policy's own test or by the built-in one. */
export function isOutage(error: unknown, { waitsForOutages, isTransient }: FailurePolicy): boolean {
  if (waitsForOutages !== true) return false
  const classifyOwn = (one: object) => (isRetriableError(one) || isRejectedLogin(one) ? 'outage' : undefined)
  return classifyFailure(error, classifyOwn) !== 'permanent' || Boolean(isTransient?.(error))
}

/** @param nowMs The time since the epoch, for a `Retry-After` with a date. */
export function judgeFailure(error: unknown, policy: FailurePolicy, nowMs: number): Failure {
  if (isBadRecord(error)) return { kind: 'bad', error, isTimeout: false, retryAfterMs: 0 }
  // The user has set this limit for one record, so other records can show that the record is at fault.
  if (error instanceof CallTimeoutError && policy.needsEvidence)
    return { kind: 'unknown', error, isTimeout: true, retryAfterMs: 0 }
  if (!isOutage(error, policy)) return { kind: 'unknown', error, isTimeout: false, retryAfterMs: 0 }
  return { kind: 'outage', error, isTimeout: isTimeout(error), retryAfterMs: findRetryAfterMs(error, nowMs) }
}

const policyNames: readonly (keyof FailurePolicy)[] = [
  'attempts',
  'backoffMs',
  'retryTopics',
  'deadLetterTopic',
  'waitsForOutages',
  'needsEvidence',
  'isTransient',
  'consecutiveDeadLettersMax',
]

function checkPolicy(policy: CompletePolicy): void {
  const { attempts, retryTopics = [], deadLetterTopic } = policy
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
  const { waitsForOutages, needsEvidence, isTransient, consecutiveDeadLettersMax: limit } = policy
  if (typeof waitsForOutages !== 'boolean')
    throw new ClientError('invalid-argument', `waitsForOutages=${JSON.stringify(waitsForOutages)}: expected a boolean`)
  if (typeof needsEvidence !== 'boolean' || (needsEvidence && !waitsForOutages))
    throw new ClientError('invalid-argument', 'needsEvidence must be a boolean, and waitsForOutages must not be false')
  if (needsEvidence && !(policy.backoffMs >= 0 && policy.backoffMs < Number.POSITIVE_INFINITY))
    throw new ClientError('invalid-argument', `backoffMs=${policy.backoffMs}: expected a number of at least 0`)
  if (isTransient !== undefined && (typeof isTransient !== 'function' || !waitsForOutages))
    throw new ClientError('invalid-argument', 'isTransient must be a function, and waitsForOutages must not be false')
  if (!(Number.isInteger(limit) && limit >= 1) && limit !== Number.POSITIVE_INFINITY)
    throw new ClientError(
      'invalid-argument',
      `consecutiveDeadLettersMax=${limit}: expected an integer of at least 1, or Infinity`,
    )
}
