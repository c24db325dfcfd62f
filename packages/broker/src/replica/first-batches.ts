import { boundedName, type Clock, RecentMap } from '@ottla/platform'
import { type ErrorName, ZERO_UUID } from '@ottla/protocol'
import { BATCH_HEADER_BYTES, BatchView } from '@ottla/protocol/record'

/** One partition of a Produce request. */
interface ProducedPartition {
  readonly name: string
  readonly topicId: string
  readonly index: number
  readonly records: Uint8Array | null
  readonly result: { readonly errorName: ErrorName } | undefined
  firstBatchKey?: string | undefined
  startsAtZero?: boolean
}

/** Longer than a request stays in flight. */
const KEPT_MS = 60_000
const BATCHES_MAX = 100_000
/** The errors whose cause can end between two requests of a connection. */
const TRANSIENT_ERRORS: readonly ErrorName[] = [
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'KAFKA_STORAGE_ERROR',
]

/**
 * Remembers the idempotent producers whose first batch for a partition was rejected before it reached the log. A log
 * accepts any sequence from an unknown producer, so it would store the second batch and then reject the first's retry.
 */
export class FirstBatches {
  readonly #clock: Clock
  readonly #rejectedUntilMs = new RecentMap<number>({ sizeMax: BATCHES_MAX, idleMsMax: KEPT_MS })
  /** While this is false, later batches need no lookup. */
  #hasRejections = false
  #lastUntilMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Sets a partition's `firstBatchKey` or `startsAtZero`, before its records are appended. */
  inspect(partition: ProducedPartition): void {
    const { records, name, topicId, index } = partition
    if (records === null || records.length < BATCH_HEADER_BYTES) return
    const { producerId, producerEpoch, baseSequence } = new BatchView(records)
    if (producerId < 0 || (baseSequence !== 0 && !this.#hasRejections)) return
    const key = `${producerId} ${producerEpoch} ${index} ${topicId === ZERO_UUID ? boundedName(name) : topicId}`
    if (baseSequence === 0) {
      partition.firstBatchKey = key
      return
    }
    const nowMs = this.#clock.monotonicMs()
    partition.startsAtZero = nowMs < (this.#rejectedUntilMs.get(key, nowMs) ?? 0)
    this.#hasRejections = nowMs < this.#lastUntilMs
  }

  /** Records the result of a partition, if it has one and its batch was a producer's first. */
  noteResult({ firstBatchKey, result }: ProducedPartition): void {
    if (firstBatchKey === undefined || result === undefined) return
    const nowMs = this.#clock.monotonicMs()
    if (TRANSIENT_ERRORS.includes(result.errorName)) {
      this.#hasRejections = true
      this.#lastUntilMs = this.#rejectedUntilMs.set(firstBatchKey, nowMs + KEPT_MS, nowMs)
    } else if (this.#rejectedUntilMs.get(firstBatchKey, nowMs) !== undefined) {
      this.#rejectedUntilMs.set(firstBatchKey, 0, nowMs)
    }
  }
}
