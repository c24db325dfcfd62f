import type { BrokerConfig } from '@ottla/broker-config'
import type {
  AddRequest,
  BeginRequest,
  EndRequest,
  Operation,
  ProducerAnswer,
  TransactionConfig,
  TransactionShard,
} from '@ottla/coordinator'
import { type MetadataImage, transactionVersionOf } from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import type { CoordinatorHost } from './coordinator-host.ts'
import type { ProducerIds } from './producer-ids.ts'
import type { TransactionMarkers } from './transaction-markers.ts'

/**
 * Whether a write adds its partition to the transaction (transaction version 2) or only verifies that the client has
 * added it.
 */
export type Admittance = 'add' | 'verify'

export interface AdmissionRequest extends Omit<AddRequest, 'clientVersion'> {
  readonly admittance: Admittance
}

export interface TransactionAdmission {
  /**
   * Checks that a producer may write to the partitions as part of its transaction. Resolves to an error code per topic
   * and partition, or returns `undefined` synchronously if all partitions are already in the transaction. The
   * transaction may end before the caller gets the result, so the append must also be guarded: see
   * `Replicas.beginVerification`.
   */
  admit(request: AdmissionRequest): Promise<ErrorName[][]> | undefined
}

/** The transaction version from which a write adds its partition to the transaction implicitly. */
const ADDING_VERSION = 2

/**
 * Runs transaction operations that take several steps. Each step runs on the `TransactionShard` that holds the state of
 * the transactional id.
 */
export class TransactionCoordinator implements TransactionAdmission {
  readonly markers: TransactionMarkers
  readonly host: CoordinatorHost<TransactionShard>
  readonly #clock: Clock
  readonly #config: () => BrokerConfig

  constructor(options: {
    host: CoordinatorHost<TransactionShard>
    markers: TransactionMarkers
    clock: Clock
    config: () => BrokerConfig
  }) {
    this.markers = options.markers
    this.host = options.host
    this.#clock = options.clock
    this.#config = options.config
  }

  begin(request: BeginRequest, producerIds: ProducerIds): Promise<ProducerAnswer> {
    return this.#withProducerId(request.transactionalId, producerIds, (shard, id) => shard.begin(request, id))
  }

  end(request: EndRequest, producerIds: ProducerIds): Promise<ProducerAnswer> {
    return this.#withProducerId(request.transactionalId, producerIds, (shard, id) => shard.end(request, id))
  }

  admit(request: AdmissionRequest): Promise<ErrorName[][]> | undefined {
    const runtime = this.host.runtimeIfLed(request.transactionalId)
    const isOpen = runtime?.peek((shard) => shard.isOpenFor(request)) === true
    return isOpen ? undefined : this.#admitLater(request)
  }

  async #admitLater(request: AdmissionRequest): Promise<ErrorName[][]> {
    const { transactionalId, partitions, admittance } = request
    try {
      if (admittance === 'verify')
        return await this.host.run(transactionalId, (shard) => shard.verifyPartitions(request))
      const adding = { ...request, clientVersion: ADDING_VERSION }
      const add = async () => {
        const errorName = await this.host.run(transactionalId, (shard) => shard.addPartitions(adding))
        return partitions.map(({ partitions: asked }) => asked.map(() => errorName))
      }
      return await retryWhileConcurrent(add, this.#clock, this.#config())
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return partitions.map(({ partitions: asked }) => asked.map(() => error.errorName))
    }
  }

  async #withProducerId(
    transactionalId: string,
    producerIds: ProducerIds,
    operation: (
      shard: TransactionShard,
      producerId: number | undefined,
    ) => ReturnType<Operation<TransactionShard, ProducerAnswer>>,
  ): Promise<ProducerAnswer> {
    const answer = await this.host.run(transactionalId, (shard) => operation(shard, undefined))
    if (answer.kind !== 'needs producer id') return answer
    const producerId = await producerIds.next()
    return this.host.run(transactionalId, (shard) => operation(shard, producerId))
  }
}

/**
 * Retries on CONCURRENT_TRANSACTIONS, which means that the previous transaction is still completing. A short wait on
 * the broker saves the producer its own, longer backoff.
 */
export async function retryWhileConcurrent(
  add: () => Promise<ErrorName[][]>,
  clock: Clock,
  { addPartitionsToTxnRetryBackoffMs, addPartitionsToTxnRetryBackoffMaxMs }: BrokerConfig,
): Promise<ErrorName[][]> {
  const deadlineMs = clock.monotonicMs() + addPartitionsToTxnRetryBackoffMaxMs
  for (;;) {
    const outcomes = await add()
    const isConcurrent = outcomes.some((topic) => topic.includes('CONCURRENT_TRANSACTIONS'))
    if (!isConcurrent || clock.monotonicMs() >= deadlineMs) return outcomes
    await clock.sleep(addPartitionsToTxnRetryBackoffMs)
  }
}

export function transactionConfigOf(config: BrokerConfig, image: MetadataImage): TransactionConfig {
  return {
    timeoutMaxMs: config.transactionMaxTimeoutMs,
    idExpirationMs: config.transactionalIdExpirationMs,
    abortIntervalMs: config.transactionAbortTimedOutTransactionCleanupIntervalMs,
    expiryIntervalMs: config.transactionRemoveExpiredTransactionCleanupIntervalMs,
    transactionVersion: transactionVersionOf(image.features),
  }
}
