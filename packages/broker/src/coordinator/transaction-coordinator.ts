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

/** Later clients leave it to what they write to add a partition to their transaction. */
export type Admittance = 'add' | 'verify'

export interface AdmissionRequest extends Omit<AddRequest, 'clientVersion'> {
  readonly admittance: Admittance
}

export interface TransactionAdmission {
  /**
   * Whether a producer may write to partitions as part of its transaction: an error for each topic and partition, or
   * `undefined` at once where all of them belong to it. The transaction may end before the caller has the answer, so the
   * logs have to guard what is written: see `Replicas.beginVerification`.
   */
  admit(request: AdmissionRequest): Promise<ErrorName[][]> | undefined
}

/** Transaction version of the clients that leave adding to their writes. */
const ADDING_VERSION = 2

/** What takes more of transactions than one operation on the shard that keeps them. */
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

/** The previous transaction may still be completing. A short wait here saves the producer its own, longer backoff. */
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
