import type { DecidedEnd, TopicPartitions, TransactionEffects } from '@ottla/coordinator'
import type { MetadataImage } from '@ottla/metadata'
import type { Clock, Logger, Timer } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { TransactionMarkers } from './transaction-markers.ts'

/** The backoff before a failed marker write is retried. */
const RETRY_MS = 100
/**
 * How long this coordinator waits to learn that it has been replaced, after a partition rejected its transaction marker
 * as fenced. A coordinator that was replaced during a network partition finds out within this time, once it can reach
 * other brokers again.
 */
const REPLACED_WITHIN_MS = 60_000

export interface TransactionMarkerSenderOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly markers: Pick<TransactionMarkers, 'write'>
  readonly image: () => MetadataImage
  readonly coordinatorEpoch: number
  /** Tells the transaction coordinator that all markers of a transaction have been written. */
  readonly complete: (end: DecidedEnd) => Promise<void>
}

/**
 * Sends the transaction markers for one partition of `__transaction_state` during one coordinator epoch. Retries until
 * every partition in the transaction has its marker.
 */
export class TransactionMarkerSender implements TransactionEffects {
  readonly #options: TransactionMarkerSenderOptions
  readonly #rejectionTimers = new Set<Timer>()
  #isAbandoned = false

  constructor(options: TransactionMarkerSenderOptions) {
    this.#options = options
  }

  writeMarkers(end: DecidedEnd): void {
    this.#send(end).catch((error: unknown) => {
      if (this.#isAbandoned) return
      const { logger } = this.#options
      const { transactionalId } = end
      if (error instanceof KafkaError)
        logger.warn({ transactionalId, error }, 'transaction markers are not written yet; retrying')
      else logger.error({ transactionalId, error }, 'writing transaction markers failed')
    })
  }

  abandon(): void {
    this.#isAbandoned = true
    for (const timer of this.#rejectionTimers) timer.cancel()
  }

  async #send(end: DecidedEnd): Promise<void> {
    const { clock, logger, markers, coordinatorEpoch, complete } = this.#options
    const { transactionalId, producerId, producerEpoch, result, raisesEpoch } = end
    const marker = { producerId, producerEpoch, result, raisesEpoch, coordinatorEpoch }
    let left = end.partitions
    while (left.length > 0) {
      const outcomes = await markers.write(marker, left)
      if (this.#isAbandoned) return
      const fencing = outcomes.flat().find(isFencing)
      if (fencing !== undefined) {
        this.#reportRejection(end, fencing)
        return
      }
      left = this.#withoutDone(left, outcomes)
      if (left.length === 0) break
      logger.debug({ transactionalId, partitions: left }, 'some partitions did not accept a transaction marker yet')
      await clock.sleep(RETRY_MS)
      if (this.#isAbandoned) return
    }
    await complete(end)
  }

  /**
   * Logs that a partition rejected a transaction marker because it has seen a newer epoch. Normally, a newer
   * coordinator has completed the transaction after a failover. If this coordinator is not replaced in time, an error
   * is logged too: the transactional id then cannot begin another transaction, and an operator must step in.
   */
  #reportRejection({ transactionalId, producerId, producerEpoch }: DecidedEnd, errorName: ErrorName): void {
    const { clock, logger, coordinatorEpoch } = this.#options
    const facts = { transactionalId, producerId, producerEpoch, coordinatorEpoch, errorName }
    logger.info(facts, 'transaction markers were rejected: the partition has seen a newer epoch')
    const timer = clock.setTimer(REPLACED_WITHIN_MS, () => {
      this.#rejectionTimers.delete(timer)
      logger.error(
        facts,
        'a transaction cannot end: its markers were rejected, and no other coordinator has taken over',
      )
    })
    this.#rejectionTimers.add(timer)
  }

  #withoutDone(topics: readonly TopicPartitions[], outcomes: readonly (readonly ErrorName[])[]): TopicPartitions[] {
    const { topicsByName } = this.#options.image()
    const left: TopicPartitions[] = []
    for (const [index, { topic, partitions }] of topics.entries()) {
      const known = topicsByName.get(topic)
      const undone = partitions.filter((partition, place) => {
        // A deleted partition needs no marker.
        return outcomes[index]![place] !== 'NONE' && known?.partitions[partition] !== undefined
      })
      if (undone.length > 0) left.push({ topic, partitions: undone })
    }
    return left
  }
}

function isFencing(errorName: ErrorName): boolean {
  return errorName === 'INVALID_PRODUCER_EPOCH' || errorName === 'TRANSACTION_COORDINATOR_FENCED'
}
