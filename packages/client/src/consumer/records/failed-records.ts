import { backoffAfter, type Clock, type Logger } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { rejectUnknownOptions } from '../../config/unknown-options.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { ConsumedRecord, RecordBytes } from './consumed-record.ts'
import { headerAsString } from './record-strings.ts'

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
}

/** A topic in which failed records wait for a retry. */
export interface RetryTopic {
  readonly topic: string
  /** How long a record waits in this topic before it is retried. */
  readonly delayMs: number
}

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

/** The topic whose serdes read a retry record. It is only set if the record came with the origin of an earlier failure. */
const RETRIED_TOPIC_HEADER = 'x-retried-topic'

/**
 * The tolerated clock skew: how far the clock of the member that wrote a retry record may be ahead of this member's.
 */
const CLOCK_SKEW_MS = 60_000

/** The maximum length of the error header. */
const ERROR_CHARACTERS_MAX = 1_000
const BACKOFF_MS = 100
const RESEND_MS = 1_000
/** How often a record is written to a dead letter topic that its consumer also reads. */
const ROUNDS_MAX = 10
/** The part of `max.poll.interval.ms` that a record's attempts may use. The rest is for forwarding it. */
const ATTEMPTS_SHARE = 0.8
const encoder = new TextEncoder()

interface FailedRecordsOptions {
  readonly clock: Clock
  readonly send: SendRecord | undefined
  readonly logger?: Logger | undefined
  readonly handlingMsMax?: number | undefined
}

/** The state of the `run` that is handling a record. */
interface RunState {
  readonly isLost: () => boolean
  readonly hasRunFailed: () => boolean
  readonly isEnding: () => boolean
}

/** Retries failed handlers, and forwards records that still fail to retry or dead letter topics. */
export class FailedRecords {
  readonly #policy: FailurePolicy
  readonly #clock: Clock
  readonly #send: SendRecord
  readonly #logger: Logger | undefined
  readonly #attemptsMsMax: number

  /** Throws a `ClientError` if the policy is invalid. */
  constructor(policy: FailurePolicy, options: FailedRecordsOptions) {
    const { attempts = 1, retryTopics = [], deadLetterTopic } = policy
    rejectUnknownOptions('onFailure', policy, ['attempts', 'backoffMs', 'retryTopics', 'deadLetterTopic'])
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

  get retryTopics(): readonly string[] {
    return (this.#policy.retryTopics ?? []).map(({ topic }) => topic)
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
   * Resolves when the record is processed or forwarded, or when its partition is lost: the next owner then receives the
   * record, so it is neither retried nor forwarded. Rejects with the handler's error if there is no topic to forward it
   * to, or if `run` has failed.
   */
  async handle(
    record: ConsumedRecord<unknown, unknown>,
    bytes: RecordBytes,
    call: () => unknown,
    state: RunState,
  ): Promise<void> {
    const { attempts = 1, backoffMs = BACKOFF_MS } = this.#policy
    const firstMs = this.#clock.monotonicMs()
    for (let failureCount = 1, startMs = firstMs; ; failureCount += 1, startMs = this.#clock.monotonicMs()) {
      try {
        await call()
        return
      } catch (error) {
        if (state.isLost()) return
        if (failureCount >= attempts) return this.#forward(record, bytes, error, state)
        const delayMs = backoffAfter(failureCount, { backoffMs, backoffMaxMs: Math.max(60_000, backoffMs) })
        const nowMs = this.#clock.monotonicMs()
        // The member would lose the partition, and every next owner would start at the first attempt again.
        if (nowMs + delayMs + (nowMs - startMs) > firstMs + this.#attemptsMsMax) {
          const { topic, partition, offset } = record
          const fields = { topic, partition, offset, failureCount, attempts }
          this.#logger?.warn(
            fields,
            'forwarding a failed record early: more attempts would exceed max.poll.interval.ms',
          )
          return this.#forward(record, bytes, error, state)
        }
        await this.#clock.sleep(delayMs)
        if (state.isLost()) return
        if (state.hasRunFailed()) throw error
      }
    }
  }

  /** Retrying does not help with bytes that cannot be deserialized, so the record goes straight to the dead letter topic. */
  async sendUndecodable(record: ConsumedRecord, error: unknown): Promise<void> {
    // A consumer that also reads the dead letter topic would write the record again and again.
    if (record.topic === this.#policy.deadLetterTopic) throw error
    await this.#sendOn(record, { key: record.key, value: record.value }, error)
  }

  /** Writes a failed record to the next topic, and keeps trying during an outage. */
  async #forward(
    record: ConsumedRecord<unknown, unknown>,
    bytes: RecordBytes,
    cause: unknown,
    state: RunState,
  ): Promise<void> {
    if (this.#policy.deadLetterTopic === undefined) throw cause
    if (record.topic === this.#policy.deadLetterTopic) {
      const failureCount = countFailures(record)
      if (failureCount >= ROUNDS_MAX * (this.retryTopics.length + 1)) {
        const { topic, partition, offset } = record
        const fields = { topic, partition, offset, failureCount, error: cause }
        this.#logger?.warn(fields, 'leaving a record in the dead letter topic, because it fails every time it is read')
        return
      }
    }
    while (!state.isLost()) {
      try {
        return await this.#sendOn(record, bytes, cause)
      } catch (error) {
        if (state.isLost()) return
        const isMissing = error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
        if (isMissing || !isRetriableError(error) || state.hasRunFailed() || state.isEnding()) throw error
        this.#logger?.warn({ error }, 'could not forward a failed record; trying again')
        await this.#clock.sleep(RESEND_MS)
      }
    }
  }

  async #sendOn(record: ConsumedRecord<unknown, unknown>, bytes: RecordBytes, error: unknown): Promise<void> {
    const { retryTopics = [], deadLetterTopic } = this.#policy
    if (deadLetterTopic === undefined) throw error
    const here = retryTopics.findIndex(({ topic }) => topic === record.topic)
    const next = retryTopics[here + 1]
    const { headers } = record
    const added: Record<string, string> = {
      [failureHeaders.topic]: headerAsString({ headers }, failureHeaders.topic) ?? record.topic,
      [failureHeaders.partition]: headerAsString({ headers }, failureHeaders.partition) ?? String(record.partition),
      [failureHeaders.offset]: headerAsString({ headers }, failureHeaders.offset) ?? String(record.offset),
      [failureHeaders.error]: String(error).slice(0, ERROR_CHARACTERS_MAX),
      [failureHeaders.failures]: String(countFailures(record) + 1),
      ...(next !== undefined && { [failureHeaders.due]: String(this.#clock.now() + Number(next.delayMs)) }),
    }
    const isOwnTopic = here >= 0 || record.topic === deadLetterTopic
    const retried = (isOwnTopic ? originalTopicOf(headers) : undefined) ?? record.topic
    if (next !== undefined && retried !== added[failureHeaders.topic]) added[RETRIED_TOPIC_HEADER] = retried
    const ours: readonly string[] = [...Object.values(failureHeaders), RETRIED_TOPIC_HEADER]
    await this.#send(next?.topic ?? deadLetterTopic, {
      ...bytes,
      headers: [
        ...headers.filter(({ key }) => !ours.includes(key)),
        ...Object.entries(added).map(([key, text]) => ({ key, value: encoder.encode(text) })),
      ],
    })
  }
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
