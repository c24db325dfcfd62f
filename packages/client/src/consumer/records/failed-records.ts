import { backoffAfter, type Clock, type Logger, OUTAGE_BACKOFF, TransientError } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { describeFailure } from '../../describe-failure.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import { createHealth } from '../../health.ts'
import type { ConsumedRecord, RecordBytes } from './consumed-record.ts'
import { checkPolicy, DeadLetterLimitError, type FailurePolicy, isOutage } from './failure-policy.ts'
import type { HandlerWatch } from './handler-watch.ts'
import { headerAsString } from './record-strings.ts'

/** Writes a raw record and resolves when it is acknowledged. */
export type SendRecord = (
  topic: string,
  record: RecordBytes & { readonly headers: readonly RecordHeader[] },
) => Promise<unknown>

/**
 * The header names of records in retry and dead letter topics: the record's origin, its last error, its failure count
 * and the time of its next attempt.
 */
export const failureHeaders = {
  topic: 'x-original-topic',
  partition: 'x-original-partition',
  offset: 'x-original-offset',
  error: 'x-error',
  failures: 'x-failures',
  due: 'x-due-ms',
} as const

/** The topic whose serdes read a retry record. It is set if the record was replayed, or has the origin of an earlier failure. */
export const RETRIED_TOPIC_HEADER = 'x-retried-topic'

/**
 * The tolerated clock skew: how far the clock of the member that wrote a retry record may be ahead of this member's.
 */
const CLOCK_SKEW_MS = 60_000

const BACKOFF_MS = 100
const RESEND_MS = 1_000
/** How often a record is written to a dead letter topic that its consumer also reads. */
const ROUNDS_MAX = 10
/** The part of `max.poll.interval.ms` that a record's attempts may use. The rest is for forwarding it. */
const ATTEMPTS_SHARE = 0.8
const encoder = new TextEncoder()

export interface FailedRecordsOptions {
  readonly watch: HandlerWatch
  readonly clock: Clock
  readonly send: SendRecord | undefined
  readonly logger?: Logger | undefined
  readonly handlingMsMax?: number | undefined
}

/** The state of the `run` that is handling a record. */
export interface RunState {
  readonly isLost: () => boolean
  readonly hasRunFailed: () => boolean
  readonly isEnding: () => boolean
  /** Waits without using up `max.poll.interval.ms`. Resolves with false if a rebalance, a seek or a stop ends the wait. */
  readonly wait: (delayMs: number) => Promise<boolean>
  /** Replaces the consumer's way to forward the record. */
  readonly send?: SendRecord | undefined
}

export interface FailedCall {
  readonly error: unknown
  readonly sinceMs: number
}

/** A `finished` record is processed or forwarded. An `interrupted` one is neither, and must not be committed. */
type Outcome = 'finished' | 'interrupted'
type AnyRecord = ConsumedRecord<unknown, unknown>

/** Waits for outages, retries failed handlers, and forwards records that still fail to retry or dead letter topics. */
export class FailedRecords {
  readonly retryTopics: readonly string[]
  readonly #policy: FailurePolicy
  readonly #watch: HandlerWatch
  readonly #clock: Clock
  readonly #send: SendRecord
  readonly #logger: Logger | undefined
  readonly #attemptsMsMax: number

  /** Throws a `ClientError` if the policy is invalid. */
  constructor(policy: FailurePolicy, options: FailedRecordsOptions) {
    checkPolicy(policy)
    const { retryTopics = [], deadLetterTopic } = policy
    this.retryTopics = retryTopics.map(({ topic }) => topic)
    this.#watch = options.watch
    this.#policy = policy
    this.#clock = options.clock
    this.#logger = options.logger
    const limitMs = deadLetterTopic === undefined ? undefined : options.handlingMsMax
    this.#attemptsMsMax = (limitMs ?? Number.POSITIVE_INFINITY) * ATTEMPTS_SHARE
    this.#send =
      options.send ??
      (() => {
        throw new ClientError('invalid-state', 'this consumer cannot write to other topics')
      })
  }

  /**
   * Returns the time until a retry record is due. Any producer can write the header, so an implausible delay is
   * ignored.
   */
  delayOf({ topic, headers }: ConsumedRecord<unknown, unknown>): number {
    const retry = this.#policy.retryTopics?.find((each) => each.topic === topic)
    if (retry === undefined) return 0
    const delayMs = Number(headerAsString({ headers }, failureHeaders.due)) - this.#clock.now()
    return delayMs > 0 && delayMs <= Number(retry.delayMs) + CLOCK_SKEW_MS ? delayMs : 0
  }

  /**
   * Calls the handler of one record until it succeeds, or forwards the record. `first` is an attempt that the caller has
   * made. The record of a lost partition is left to the next owner. Rejects with the handler's error if there is no topic
   * to forward it to, or if `run` has failed.
   */
  async handle(
    record: AnyRecord,
    readBytes: () => RecordBytes,
    call: () => unknown,
    state: RunState,
    first?: FailedCall,
  ): Promise<Outcome> {
    let failure = first ?? (await this.#attempt(call))
    let busySinceMs = failure?.sinceMs ?? 0
    let failureCount = 0
    let waitCount = 0
    try {
      for (; failure !== undefined; failure = await this.#attempt(call)) {
        if (state.isLost()) return 'interrupted'
        let { error } = failure
        if (!this.#mustWaitFor(error)) {
          const delayMs = this.#findBackoff(record, failure, ++failureCount, busySinceMs)
          if (delayMs !== undefined) {
            await this.#clock.sleep(delayMs)
            if (state.isLost()) return 'interrupted'
            if (state.hasRunFailed()) throw error
            continue
          }
          if (this.#policy.deadLetterTopic === undefined) throw error
          const limit = this.#findNextRetry(record) === undefined ? this.#checkLimit('failed', error) : undefined
          if (limit === undefined) return await this.#forward(record, readBytes(), error, state)
          error = limit
        }
        if (!(await this.#wait(error, ++waitCount, state, record))) return 'interrupted'
        busySinceMs = this.#clock.monotonicMs()
      }
      return 'finished'
    } finally {
      this.#watch.obstacles.delete(state)
    }
  }

  /** Calls the handler of several records until no outage prevents it. If it has `failed`, the caller must split them. */
  async handleMany(call: () => unknown, state: RunState): Promise<Outcome | 'failed'> {
    try {
      for (let waitCount = 1; ; waitCount += 1) {
        const failure = await this.#attempt(call)
        if (failure === undefined) return 'finished'
        const { error } = failure
        if (!this.#mustWaitFor(error)) {
          this.#watch.log('warn', { error }, 'a batch failed; splitting it to find the record that causes this')
          return 'failed'
        }
        if (!(await this.#wait(error, waitCount, state))) return 'interrupted'
      }
    } finally {
      this.#watch.obstacles.delete(state)
    }
  }

  /**
   * Retrying does not help with bytes that cannot be deserialized, so the record goes straight to the dead letter topic.
   * After a `TransientError`, it must be read again later.
   */
  async sendUndecodable(record: ConsumedRecord, error: unknown): Promise<void> {
    // A consumer that also reads the dead letter topic would write the record again and again.
    if (record.topic === this.#policy.deadLetterTopic) throw error
    const limit = this.#checkLimit('undecodable', error)
    if (limit !== undefined) throw limit
    await this.#sendOn(record, { key: record.key, value: record.value }, error).catch((cause: unknown) => {
      throw this.#mustWaitFor(cause) ? new TransientError('the dead letter cannot be written', { cause }) : cause
    })
    this.#watch.consecutive.undecodable += 1
  }

  async #attempt(call: () => unknown): Promise<FailedCall | undefined> {
    const sinceMs = this.#clock.monotonicMs()
    try {
      await call()
    } catch (error) {
      this.#watch.onFailed(sinceMs)
      return { error, sinceMs }
    }
    this.#watch.onSucceeded(sinceMs)
    return undefined
  }

  #mustWaitFor(error: unknown): boolean {
    return this.#policy.waitsForOutages === true && isOutage(error, this.#policy)
  }

  #checkLimit(kind: keyof HandlerWatch['consecutive'], cause: unknown): DeadLetterLimitError | undefined {
    const { consecutiveDeadLettersMax: limit = Number.POSITIVE_INFINITY } = this.#policy
    if (this.#watch.consecutive[kind] < limit) return undefined
    const error = new DeadLetterLimitError(limit, cause)
    this.#watch.log('error', { error }, 'stopped at a failing record, because too many before it became dead letters')
    return error
  }

  #wait(error: unknown, waitCount: number, state: RunState, record?: AnyRecord): Promise<boolean> {
    const reason = error instanceof DeadLetterLimitError ? 'dead-letter-limit' : 'outage'
    const subject = record === undefined ? 'a batch' : `${record.topic}-${record.partition} at offset ${record.offset}`
    this.#watch.onWaiting(state, createHealth(reason, `retrying ${subject} after ${describeFailure(error)}`))
    if (reason === 'outage' && !state.hasRunFailed())
      this.#watch.log('warn', { ...(record && locate(record)), waitCount, error }, 'waiting for an outage to end')
    return state.wait(backoffAfter(waitCount, OUTAGE_BACKOFF))
  }

  /** Returns the delay before a record's next attempt, or undefined if it has had its last. */
  #findBackoff(
    record: AnyRecord,
    { error, sinceMs }: FailedCall,
    failureCount: number,
    busySinceMs: number,
  ): number | undefined {
    const { attempts = 1, backoffMs = BACKOFF_MS } = this.#policy
    if (failureCount >= attempts) return undefined
    const fields = { ...locate(record), failureCount, attempts }
    const delayMs = backoffAfter(failureCount, { backoffMs, backoffMaxMs: Math.max(60_000, backoffMs) })
    const nowMs = this.#clock.monotonicMs()
    // The member would lose the partition, and every next owner would start at the first attempt again.
    if (nowMs + delayMs + (nowMs - sinceMs) > busySinceMs + this.#attemptsMsMax) {
      this.#logger?.warn(fields, 'forwarding a failed record early: more attempts would exceed max.poll.interval.ms')
      return undefined
    }
    this.#watch.log('warn', { ...fields, error }, 'a handler failed; trying the record again')
    return delayMs
  }

  #findNextRetry({ topic }: AnyRecord) {
    return this.#policy.retryTopics?.[this.retryTopics.indexOf(topic) + 1]
  }

  /** Writes a failed record to the next topic, and keeps trying during an outage. */
  async #forward(record: AnyRecord, bytes: RecordBytes, cause: unknown, state: RunState): Promise<Outcome> {
    if (record.topic === this.#policy.deadLetterTopic) {
      const failureCount = countFailures(record)
      if (failureCount >= ROUNDS_MAX * (this.retryTopics.length + 1)) {
        const fields = { ...locate(record), failureCount, error: cause }
        this.#logger?.warn(fields, 'leaving a record in the dead letter topic, because it fails every time it is read')
        return 'finished'
      }
    }
    // It counts before it is written, so that concurrent handlers keep to the limit.
    if (this.#findNextRetry(record) === undefined) this.#watch.consecutive.failed += 1
    for (let waitCount = 1; !state.isLost(); waitCount += 1) {
      try {
        await this.#sendOn(record, bytes, cause, state.send)
        return 'finished'
      } catch (error) {
        if (state.isLost()) break
        if (this.#mustWaitFor(error)) {
          if (await this.#wait(error, waitCount, state, record)) continue
          break
        }
        const isMissing = error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
        if (isMissing || !isRetriableError(error) || state.hasRunFailed() || state.isEnding()) throw error
        this.#logger?.warn({ error }, 'could not forward a failed record; trying again')
        await this.#clock.sleep(RESEND_MS)
      }
    }
    return 'interrupted'
  }

  async #sendOn(record: AnyRecord, bytes: RecordBytes, error: unknown, send = this.#send): Promise<void> {
    const { deadLetterTopic } = this.#policy
    if (deadLetterTopic === undefined) throw error
    const next = this.#findNextRetry(record)
    const { headers } = record
    const added: Record<string, string> = {
      [failureHeaders.topic]: headerAsString({ headers }, failureHeaders.topic) ?? record.topic,
      [failureHeaders.partition]: headerAsString({ headers }, failureHeaders.partition) ?? String(record.partition),
      [failureHeaders.offset]: headerAsString({ headers }, failureHeaders.offset) ?? String(record.offset),
      [failureHeaders.error]: String(describeFailure(error)),
      [failureHeaders.failures]: String(countFailures(record) + 1),
      ...(next !== undefined && { [failureHeaders.due]: String(this.#clock.now() + Number(next.delayMs)) }),
    }
    const isOwnTopic = this.retryTopics.includes(record.topic) || record.topic === deadLetterTopic
    const retried = (isOwnTopic ? originalTopicOf(headers) : undefined) ?? record.topic
    if (next !== undefined && retried !== added[failureHeaders.topic]) added[RETRIED_TOPIC_HEADER] = retried
    const ours: string[] = Object.values(failureHeaders)
    // A dead letter keeps this header, because it may be replayed into a retry topic.
    if (next !== undefined) ours.push(RETRIED_TOPIC_HEADER)
    await send(next?.topic ?? deadLetterTopic, {
      ...bytes,
      headers: [
        ...headers.filter(({ key }) => !ours.includes(key)),
        ...Object.entries(added).map(([key, text]) => ({ key, value: encoder.encode(text) })),
      ],
    })
    this.#watch.onForwarded({ ...locate(record), error }, next === undefined)
  }
}

function locate({ topic, partition, offset }: AnyRecord) {
  return { topic, partition, offset }
}

/** Any producer can write the header, so an implausible count is ignored. */
function countFailures(record: Pick<ConsumedRecord, 'headers'>): number {
  const count = Number(headerAsString(record, failureHeaders.failures))
  return Number.isInteger(count) && count > 0 ? count : 0
}

/** Returns the topic from which a failed record has entered the retry topics. */
export function originalTopicOf(headers: readonly RecordHeader[]): string | undefined {
  return (
    headerAsString({ headers }, RETRIED_TOPIC_HEADER) ?? headerAsString({ headers }, failureHeaders.topic) ?? undefined
  )
}
