import type { DecidedEnd, TopicPartitions, TransactionEffects } from '@ottla/coordinator'
import type { MetadataImage } from '@ottla/metadata'
import type { Clock, Logger, Timer } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { TransactionMarkers } from './transaction-markers.ts'

/** How long a partition that could not take its marker is left alone. */
const RETRY_MS = 100
/** A coordinator that was replaced while it was cut off learns of that within this time, once it reaches other brokers again. */
const REPLACED_WITHIN_MS = 60_000

export interface TransactionMarkerSenderOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly markers: Pick<TransactionMarkers, 'write'>
  readonly image: () => MetadataImage
  readonly coordinatorEpoch: number
  /** Takes it to the shard that all markers are written. */
  readonly complete: (end: DecidedEnd) => Promise<void>
}

/** Sends the markers of the transactions of one shard, for one life of it, and again until every partition has its own. */
export class TransactionMarkerSender implements TransactionEffects {
  readonly #options: TransactionMarkerSenderOptions
  readonly #refusalTimers = new Set<Timer>()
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
    for (const timer of this.#refusalTimers) timer.cancel()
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
        this.#reportRefusal(end, fencing)
        return
      }
      left = this.#withoutDone(left, outcomes)
      if (left.length === 0) break
      logger.debug({ transactionalId, partitions: left }, 'partitions could not take a marker yet')
      await clock.sleep(RETRY_MS)
      if (this.#isAbandoned) return
    }
    await complete(end)
  }

  /**
   * A later coordinator has ended the transaction, which is normal after a failover. Only a refused coordinator that stays in
   * charge needs an operator: its transactional id cannot begin another transaction.
   */
  #reportRefusal({ transactionalId, producerId, producerEpoch }: DecidedEnd, errorName: ErrorName): void {
    const { clock, logger, coordinatorEpoch } = this.#options
    const facts = { transactionalId, producerId, producerEpoch, coordinatorEpoch, errorName }
    logger.info(facts, 'transaction markers are refused: the partition has seen a later epoch')
    const timer = clock.setTimer(REPLACED_WITHIN_MS, () => {
      this.#refusalTimers.delete(timer)
      logger.error(facts, 'a transaction cannot end: its markers were refused, and no other coordinator has taken over')
    })
    this.#refusalTimers.add(timer)
  }

  #withoutDone(topics: readonly TopicPartitions[], outcomes: readonly (readonly ErrorName[])[]): TopicPartitions[] {
    const { topicsByName } = this.#options.image()
    const left: TopicPartitions[] = []
    for (const [index, { topic, partitions }] of topics.entries()) {
      const known = topicsByName.get(topic)
      const undone = partitions.filter((partition, place) => {
        // What was deleted needs no end.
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
