/** Decides whether and when a failed call is repeated, and whether and when a failed connector or task is restarted. */
import { isRetriableError } from '@ottla/client'
import { ConnectError, DataError, type FailureOptions, RetriableError } from '@ottla/connect-data'
import { AssertionError, backoffAfter, classifyFailure, type FailureClass, messageOf } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Properties } from '../config/config-def.ts'

const OUTAGE_BACKOFF = { backoffMs: 100, backoffMaxMs: 10_000 }
/** Six attempts in the first ten minutes, and then one every five minutes. */
const LOGIN_BACKOFF = { backoffMs: 10_000, backoffMaxMs: 300_000 }
const PERMANENT_DELAY_MS = 60_000

/**
 * Which logins of a task are meant: those of the connector's own code, or those of its converters and Kafka clients. An empty
 * poll proves the first kind, but only a delivered record proves the second.
 */
export type LoginScope = 'connector' | 'pipeline'

/** A failure as plain data, which can leave a task's thread. */
export interface Diagnosis extends Pick<FailureOptions, 'retryDelayMs' | 'retryLimit'> {
  /** A `final` failure is a gap, a bad record or the end of the user's retries. No setting restarts a task after it. */
  readonly kind: FailureClass | 'final'
  readonly reason: string
  readonly scope: LoginScope
}

const finalErrors = new WeakSet<object>()

/** Creates an error after which a task is never restarted, whatever its cause is. */
export function finalError(message: string, cause: unknown): ConnectError {
  const error = new ConnectError(message, { cause, failureClass: 'permanent' })
  finalErrors.add(error)
  return error
}

/** Adds the errors of Connect and of Kafka to those that `classifyFailure` knows. */
export function classify(error: unknown): FailureClass {
  return classifyFailure(error, (one) => {
    if (one instanceof DataError || one instanceof AssertionError) return 'permanent'
    if (one instanceof RetriableError) return classifyFailure(one.cause, classifyKafka) === 'login' ? 'login' : 'outage'
    return classifyKafka(one)
  })
}

function classifyKafka(error: object): FailureClass | undefined {
  if (error instanceof KafkaError && /AUTH\w+_FAILED$/.test(error.errorName)) return 'login'
  return isRetriableError(error) ? 'outage' : undefined
}

export function diagnose(error: unknown, scope: LoginScope = 'connector'): Diagnosis {
  const { retryDelayMs, retryLimit }: FailureOptions = error instanceof ConnectError ? error : {}
  const isFinal = error instanceof DataError || finalErrors.has(error as object)
  return { kind: isFinal ? 'final' : classify(error), reason: messageOf(error), scope, retryDelayMs, retryLimit }
}

/** Returns the delay after consecutive failures. A connector's own delay cannot make logins more frequent. */
export function delayAfter({ kind, retryDelayMs }: Diagnosis, failureCount: number): number {
  if (kind === 'login') return Math.max(retryDelayMs ?? 0, backoffAfter(failureCount, LOGIN_BACKOFF))
  return retryDelayMs ?? backoffAfter(failureCount, OUTAGE_BACKOFF)
}

export class OutagePolicy {
  readonly #connector: Properties
  readonly #restartsOn: string

  /** It never throws, because it also handles the failure that an invalid setting causes. */
  constructor(worker: Properties, connector: Properties) {
    this.#connector = connector
    this.#restartsOn = (connector['task.restart.on'] ?? worker['task.restart.on'] ?? 'outage').trim().toLowerCase()
  }

  /** Whether an outage outlasts the limit of a setting. That holds only for the setting's default. */
  outlasts(setting: string): boolean {
    return this.#restartsOn !== 'never' && this.#connector[setting] === undefined
  }

  /** Returns the delay before a failed `poll` or `put` is repeated, or throws the error that ends the task's run. */
  planRetry(error: unknown, failureCount: number, askedMs?: number): number {
    if (!(error instanceof RetriableError)) throw error
    const failure = diagnose(error)
    const limit = findExceededLimit(failure, failureCount)
    if (limit !== undefined && !this.outlasts(limit.setting))
      throw finalError(`${error.message}. The task has used all retries that ${limit.setting} allows`, error.cause)
    // A restart reads the password from its config provider again.
    if (limit !== undefined && failure.kind === 'login') throw error
    return delayAfter({ ...failure, retryDelayMs: askedMs ?? failure.retryDelayMs }, failureCount)
  }

  /** Returns when to restart after a failed run, or undefined to stay failed. `isWaiting` says that nobody has to act. */
  planRestart(
    failure: Diagnosis,
    { failureCount, hasLoggedIn }: { readonly failureCount: number; readonly hasLoggedIn: boolean },
  ): { readonly delayMs: number; readonly isWaiting: boolean } | undefined {
    const limit = findExceededLimit(failure, failureCount)
    if (this.#restartsOn === 'never' || failure.kind === 'final') return undefined
    if (limit !== undefined && !this.outlasts(limit.setting)) return undefined
    const delayMs = delayAfter(failure, failureCount)
    if (failure.kind === 'outage' || (failure.kind === 'login' && hasLoggedIn)) return { delayMs, isWaiting: true }
    if (this.#restartsOn !== 'failure') return undefined
    return { delayMs: Math.max(delayMs, PERMANENT_DELAY_MS), isWaiting: false }
  }
}

function findExceededLimit({ retryLimit }: Diagnosis, failureCount: number): Diagnosis['retryLimit'] {
  return retryLimit !== undefined && retryLimit.count >= 0 && failureCount > retryLimit.count ? retryLimit : undefined
}
