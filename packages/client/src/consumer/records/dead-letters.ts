import { type Logger, TransientError } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { describeFailure } from '../../describe-failure.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { Failure } from '../../user-code/call-schedule.ts'
import { DeadLetterLimitError, type FailurePolicy, isOutage } from '../../user-code/failure-policy.ts'
import type { HandlerWatch } from '../../user-code/handler-watch.ts'
import type { ConsumedRecord, RecordBytes } from './consumed-record.ts'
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
  /** The header with the topic in which the record first failed. */
  topic: 'x-original-topic',
  /** The header with the record's partition in that topic. */
  partition: 'x-original-partition',
  /** The header with the record's offset in that partition. */
  offset: 'x-original-offset',
  /** The header with the last error and its causes. */
  error: 'x-error',
  /** The header that counts how often the record was written to a retry topic or a dead letter topic. */
  failures: 'x-failures',
  /** The header with the time at which a record in a retry topic is due, in milliseconds since 1970. */
  due: 'x-due-ms',
} as const

/** The topic whose serdes read a retry record. It is set if the record was replayed, or has the origin of an earlier failure. */
export const RETRIED_TOPIC_HEADER = 'x-retried-topic'

/**
 * The tolerated clock skew: how far the clock of the member that wrote a retry record may be ahead of this member's.
 */
const CLOCK_SKEW_MS = 60_000

const RESEND_MS = 1_000
/** How often a record is written to a dead letter topic that its consumer also reads. */
const ROUNDS_MAX = 10
const encoder = new TextEncoder()

export interface DeadLettersOptions {
  readonly watch: HandlerWatch
  readonly send: SendRecord | undefined
  readonly logger?: Logger | undefined
}

/** A record that has had its attempts. */
export interface FailedRecord {
  readonly record: AnyRecord
  readonly bytes: RecordBytes
  readonly failure: Pick<Failure, 'kind' | 'error'>
  /** Replaces the consumer's way to write it. */
  readonly send?: SendRecord | undefined
}

type AnyRecord = ConsumedRecord<unknown, unknown>

/** Writes failed records to the retry topics and the dead letter topic of a policy. */
export class DeadLetters {
  readonly retryTopics: readonly string[]
  readonly #policy: FailurePolicy
  readonly #topic: string
  readonly #watch: HandlerWatch
  readonly #send: SendRecord
  readonly #logger: Logger | undefined

  constructor(topic: string, policy: FailurePolicy, options: DeadLettersOptions) {
    this.retryTopics = policy.retryTopics?.map(({ topic }) => topic) ?? []
    this.#watch = options.watch
    this.#policy = policy
    this.#topic = topic
    this.#logger = options.logger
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
    const delayMs = Number(headerAsString({ headers }, failureHeaders.due)) - this.#watch.clock.now()
    return delayMs > 0 && delayMs <= Number(retry.delayMs) + CLOCK_SKEW_MS ? delayMs : 0
  }

  /** Returns the retry topic that is next for a record. One that is known to be bad has none. */
  findNextRetry({ topic }: AnyRecord, { kind }: FailedRecord['failure']) {
    return kind === 'bad' ? undefined : this.#policy.retryTopics?.[this.retryTopics.indexOf(topic) + 1]
  }

  /** Writes a failed record to its next topic. Rejects at an outage that the policy waits for, and if `mustStop`. */
  async forward(failed: FailedRecord, mustStop: () => boolean): Promise<void> {
    const { record, failure } = failed
    const failureCount = countFailures(record)
    if (record.topic === this.#topic && failureCount >= ROUNDS_MAX * (this.retryTopics.length + 1)) {
      const fields = { ...locate(record), failureCount, error: failure.error }
      this.#logger?.warn(fields, 'leaving a record in the dead letter topic, because it fails every time it is read')
      return
    }
    for (;;) {
      try {
        return await this.#sendOn(failed)
      } catch (error) {
        const isMissing = error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
        if (isOutage(error, this.#policy) || isMissing || !isRetriableError(error) || mustStop()) throw error
        this.#logger?.warn({ error }, 'could not forward a failed record; trying again')
        await this.#watch.clock.sleep(RESEND_MS)
        if (mustStop()) throw error
      }
    }
  }

  /**
   * Retrying does not help with bytes that cannot be deserialized, so the record goes straight to the dead letter topic.
   * After a `TransientError`, it must be read again later.
   */
  async sendUndecodable(record: ConsumedRecord, error: unknown): Promise<void> {
    // A consumer that also reads the dead letter topic would write the record again and again.
    if (record.topic === this.#topic) throw error
    const { consecutiveDeadLettersMax: limit = Number.POSITIVE_INFINITY } = this.#policy
    if (this.#watch.undecodableCount >= limit) {
      const reached = new DeadLetterLimitError(limit, error)
      this.#watch.onDecided('dead-letter-limit', { error: reached })
      throw reached
    }
    const bytes = { key: record.key, value: record.value }
    await this.#sendOn({ record, bytes, failure: { kind: 'bad', error } }).catch((cause: unknown) => {
      throw isOutage(cause, this.#policy) ? new TransientError('the dead letter cannot be written', { cause }) : cause
    })
    this.#watch.undecodableCount += 1
  }

  async #sendOn({ record, bytes, failure, send = this.#send }: FailedRecord): Promise<void> {
    const { error } = failure
    const deadLetterTopic = this.#topic
    const next = this.findNextRetry(record, failure)
    const { headers } = record
    const added: Record<string, string> = {
      [failureHeaders.topic]: headerAsString({ headers }, failureHeaders.topic) ?? record.topic,
      [failureHeaders.partition]: headerAsString({ headers }, failureHeaders.partition) ?? String(record.partition),
      [failureHeaders.offset]: headerAsString({ headers }, failureHeaders.offset) ?? String(record.offset),
      [failureHeaders.error]: String(describeFailure(error)),
      [failureHeaders.failures]: String(countFailures(record) + 1),
      ...(next !== undefined && { [failureHeaders.due]: String(this.#watch.clock.now() + Number(next.delayMs)) }),
    }
    const isOwnTopic = this.retryTopics.includes(record.topic) || record.topic === deadLetterTopic
    const retried = (isOwnTopic ? originalTopicOf(headers) : undefined) ?? record.topic
    if (next !== undefined && retried !== added[failureHeaders.topic]) added[RETRIED_TOPIC_HEADER] = retried
    const ours: string[] = Object.values(failureHeaders)
    // A dead letter keeps this header, because it may be replayed into a retry topic.
    if (next !== undefined) ours.push(RETRIED_TOPIC_HEADER)
    const target = next?.topic ?? deadLetterTopic
    try {
      await send(target, {
        ...bytes,
        headers: [
          ...headers.filter(({ key }) => !ours.includes(key)),
          ...Object.entries(added).map(([key, text]) => ({ key, value: encoder.encode(text) })),
        ],
      })
    } catch (cause) {
      if (!(cause instanceof KafkaError) || cause.errorName !== 'TOPIC_AUTHORIZATION_FAILED') throw cause
      const text = `the consumer's user needs the permission Write on the topic ${target} to set aside the record at offset ${record.offset} of ${record.topic}-${record.partition}`
      throw new KafkaError(cause.errorName, text, { cause })
    }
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
