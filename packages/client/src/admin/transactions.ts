import { KafkaError } from '@ottla/protocol'
import {
  describeProducersApi,
  describeTransactionsApi,
  initProducerIdApi,
  listTransactionsApi,
  writeTxnMarkersApi,
} from '@ottla/protocol/messages'
import { coordinatorOf } from '../coordinator.ts'
import { describeCode } from '../errors.ts'
import { retryingAtLeader } from '../retry.ts'
import type { Router } from '../routing.ts'
import { askEach, atCoordinators } from './requests/ask-each.ts'
import { fetchBrokerIds, retryOutage } from './requests/retry-outage.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'

/** A transactional id as `admin.transactions.list` returns it. */
export interface ListedTransaction {
  /** The `transactional.id` of the producer. */
  readonly transactionalId: string
  /** The id of the broker that coordinates the transaction. */
  readonly coordinatorId: number
  /** The id that the broker has given the producer. */
  readonly producerId: number
  /** The state of the transaction, such as `Ongoing` or `CompleteCommit`. */
  readonly state: string
}

/** The filter of `admin.transactions.list`. */
export interface TransactionsFilter {
  /** Asks only these brokers, each for what it coordinates. Defaults to all brokers. */
  readonly brokerIds?: readonly number[]
  /** Only transactions in one of these states, such as `Ongoing`. */
  readonly states?: readonly string[]
  /** Only the transactions of these producer ids. */
  readonly producerIds?: readonly number[]
  /** Only transactions that have been running for longer than this. Requires KIP-994. */
  readonly durationMs?: number
  /** An RE2 regular expression that must match the entire transactional id. Requires KIP-1152. */
  readonly pattern?: string
}

/** The state of a transactional id, with the partitions of its open transaction. */
export interface TransactionDescription extends ListedTransaction {
  /** The producer's epoch. A higher epoch fences the lower ones. */
  readonly producerEpoch: number
  /** The producer's `transaction.timeout.ms`. */
  readonly timeoutMs: number
  /** The start time of the open transaction; `undefined` if there is none. */
  readonly startMs: number | undefined
  /** The partitions of the open transaction. */
  readonly partitions: readonly {
    /** The name of the topic. */
    readonly topic: string
    /** The number of the partition, counted from 0. */
    readonly partition: number
  }[]
}

/** A producer's state in one partition's log. */
export interface PartitionProducer {
  /** The id that the broker has given the producer. */
  readonly producerId: number
  /** The producer's epoch. A higher epoch fences the lower ones. */
  readonly producerEpoch: number
  /** The coordinator epoch of the last transaction marker, or -1 before the first marker. */
  readonly coordinatorEpoch: number
  /** The sequence number of the producer's last record in the partition. */
  readonly lastSequence: number
  /** The timestamp of the producer's last write to the partition, in milliseconds since 1970. */
  readonly lastTimestampMs: number
  /** The first offset of the open transaction; `undefined` if there is none. */
  readonly transactionStartOffset: number | undefined
}

/** Identifies a partition by topic name and partition number. */
export interface PartitionName {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
}

/** A transaction that is open in a partition but unknown to its coordinator. */
export interface HangingTransaction extends PartitionName, PartitionProducer {
  readonly transactionStartOffset: number
}

/** Inspects transactions, and finds and aborts hanging ones (KIP-664). Available as `client.admin.transactions`. */
export class TransactionAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Lists the transactional ids of all coordinators. */
  async list(filter: TransactionsFilter = {}): Promise<ListedTransaction[]> {
    const { states = [], producerIds = [], durationMs, pattern } = filter
    const asked = (filter.brokerIds ?? (await fetchBrokerIds(this.#router))).map((brokerId) =>
      this.#router.retrying(async () => {
        const connection = await this.#router.connectionTo(brokerId)
        const response = await connection.send(listTransactionsApi, {
          stateFilters: [...states],
          producerIdFilters: [...producerIds],
          ...(durationMs !== undefined && { durationFilter: durationMs }),
          ...(pattern !== undefined && { transactionalIdPattern: pattern }),
        })
        throwIfFailed(response.errorCode, null, `transactions of broker ${brokerId}`)
        return response.transactionStates.map(({ transactionalId, producerId, transactionState: state }) => ({
          transactionalId,
          coordinatorId: brokerId,
          producerId,
          state,
        }))
      }),
    )
    return (await Promise.all(asked)).flat()
  }

  /** Describes a transactional id. Throws TRANSACTIONAL_ID_NOT_FOUND if it does not exist. */
  describe(transactionalId: string): Promise<TransactionDescription> {
    return this.#router.retrying(async () => {
      const { brokerId, connection } = await coordinatorOf(this.#router, 'transaction', transactionalId)
      const response = await connection.send(describeTransactionsApi, { transactionalIds: [transactionalId] })
      const [found] = response.transactionStates
      throwIfFailed(found?.errorCode ?? -1, null, `transactional id ${transactionalId}`)
      const { producerId, producerEpoch, transactionState: state, transactionTimeoutMs, topics } = found!
      const startMs = found!.transactionStartTimeMs
      return {
        transactionalId,
        coordinatorId: brokerId,
        producerId,
        producerEpoch,
        state,
        timeoutMs: transactionTimeoutMs,
        startMs: startMs < 0 ? undefined : startMs,
        partitions: topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))),
      }
    })
  }

  /** Returns the active producers of a partition, as its leader or the replica on `brokerId` knows them. */
  async producers({ topic, partition }: PartitionName, brokerId?: number): Promise<PartitionProducer[]> {
    await this.#requirePartition(topic, partition)
    return retryingAtLeader(this.#router, topic, async () => {
      const leader = await this.#router.leaderOf(topic, partition)
      const connection = brokerId === undefined ? leader : await this.#router.connectionTo(brokerId)
      const response = await connection.send(describeProducersApi, {
        topics: [{ name: topic, partitionIndexes: [partition] }],
      })
      const found = response.topics[0]?.partitions[0]
      throwIfFailed(found?.errorCode ?? -1, found?.errorMessage, `${topic}-${partition}`)
      return found!.activeProducers.map((one) => ({
        producerId: one.producerId,
        producerEpoch: one.producerEpoch,
        coordinatorEpoch: one.coordinatorEpoch,
        lastSequence: one.lastSequence,
        lastTimestampMs: one.lastTimestamp,
        transactionStartOffset: one.currentTxnStartOffset < 0 ? undefined : one.currentTxnStartOffset,
      }))
    })
  }

  /** Fails fast on an unknown partition: it is more often a mistake than a topic that is being created. */
  async #requirePartition(topic: string, partition: number): Promise<void> {
    await retryOutage(this.#router, async () => {
      await this.#router.topic(topic, { fresh: true })
      await this.#router.leaderOf(topic, partition)
    })
  }

  /** Aborts a transaction in one partition, bypassing the coordinator. Use this only for hanging transactions. */
  async abort(
    { topic, partition }: PartitionName,
    producer: Pick<PartitionProducer, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>,
  ): Promise<void> {
    const { producerId, producerEpoch, coordinatorEpoch } = producer
    await this.#requirePartition(topic, partition)
    return retryingAtLeader(this.#router, topic, async () => {
      const connection = await this.#router.leaderOf(topic, partition)
      const marker = {
        producerId,
        producerEpoch,
        coordinatorEpoch,
        transactionResult: false,
        topics: [{ name: topic, partitionIndexes: [partition] }],
      }
      const response = await connection.send(writeTxnMarkersApi, { markers: [marker] })
      const found = response.markers[0]?.topics[0]?.partitions[0]
      throwIfFailed(found?.errorCode ?? -1, null, `marker for producer ${producerId} in ${topic}-${partition}`)
    })
  }

  /**
   * Fences the current producers of these transactional ids and aborts their open transactions. Returns each id's new
   * producer epoch.
   */
  async fence(
    transactionalIds: readonly string[],
  ): Promise<Outcome<{ transactionalId: string }, { producerId: number; producerEpoch: number }>[]> {
    const fenced = await askEach<string, { producerId: number; producerEpoch: number }>(
      this.#router,
      transactionalIds,
      {
        place: atCoordinators(this.#router, 'transaction', (transactionalId) => transactionalId),
        ask: (connection, asked) =>
          Promise.all(
            asked.map(async (transactionalId) => {
              // No transaction is started, so the timeout does not matter.
              const request = { transactionalId, transactionTimeoutMs: 1 }
              const { errorCode, producerId, producerEpoch } = await connection.send(initProducerIdApi, request)
              const error = describeCode(errorCode, `transactional id ${transactionalId}`)
              return error ?? { producerId, producerEpoch }
            }),
          ),
      },
    )
    return outcomesOf(
      transactionalIds.map((transactionalId) => ({ transactionalId })),
      fenced,
    )
  }

  /**
   * Finds hanging transactions: those that are open in one of these partitions, have been idle for longer than
   * `transactionTimeoutMaxMs`, and are unknown to every coordinator. They would never complete without `abort`.
   */
  async hanging(
    partitions: readonly PartitionName[],
    transactionTimeoutMaxMs: number,
    brokerId?: number,
  ): Promise<HangingTransaction[]> {
    const suspects: HangingTransaction[] = []
    const nowMs = this.#router.clock.now()
    for (const name of partitions) {
      for (const producer of await this.producers(name, brokerId)) {
        const { transactionStartOffset, lastTimestampMs } = producer
        if (transactionStartOffset === undefined || nowMs - lastTimestampMs <= transactionTimeoutMaxMs) continue
        suspects.push({ ...name, ...producer, transactionStartOffset })
      }
    }
    if (suspects.length === 0) return []
    const producerIds = [...new Set(suspects.map(({ producerId }) => producerId))]
    const ids = new Map((await this.list({ producerIds })).map((found) => [found.producerId, found.transactionalId]))
    const hanging: HangingTransaction[] = []
    for (const suspect of suspects) {
      const transactionalId = ids.get(suspect.producerId)
      if (transactionalId === undefined || !(await this.#isIn(transactionalId, suspect))) hanging.push(suspect)
    }
    return hanging
  }

  async #isIn(transactionalId: string, { topic, partition, producerId }: HangingTransaction): Promise<boolean> {
    try {
      const found = await this.describe(transactionalId)
      const isPartOf = found.partitions.some((one) => one.topic === topic && one.partition === partition)
      return found.producerId === producerId && isPartOf
    } catch (error) {
      // The transactional id expired after it was listed.
      if (error instanceof KafkaError && error.errorName === 'TRANSACTIONAL_ID_NOT_FOUND') return false
      throw error
    }
  }
}
