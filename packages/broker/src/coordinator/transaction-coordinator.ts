import type { BrokerConfig } from '@ottla/broker-config'
import type {
  AddRequest,
  BeginRequest,
  DecidedEnd,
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
  /** The requests that wait for the markers of a transactional id's previous transaction. */
  readonly #completionWaits = new Map<string, { readonly ended: Promise<void>; end(): void }>()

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

  /**
   * Adds partitions to a transaction. A producer begins its next transaction as soon as EndTxn responds, while the markers
   * of the previous one are still in flight. The request then waits for them, instead of failing with
   * CONCURRENT_TRANSACTIONS and being retried after a backoff. It waits no longer than that backoff.
   */
  async add(request: AddRequest): Promise<ErrorName> {
    const { transactionalId } = request
    const runtime = this.host.runtimeOf(transactionalId)
    if (runtime.peek((shard) => shard.isCompleting(transactionalId))) await this.#untilCompleted(transactionalId)
    return runtime.run((shard) => shard.addPartitions(request))
  }

  /** Completes a transaction of a `__transaction_state` partition, after all its markers are written. */
  complete(partition: number, end: DecidedEnd): Promise<void> {
    const written = this.host.runtimeAt(partition).run((shard) => shard.complete(end))
    // The waiting requests continue before the completion is committed, so that their records share its append.
    this.#completionWaits.get(end.transactionalId)?.end()
    return written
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
        const errorName = await this.add(adding)
        return partitions.map(({ partitions: asked }) => asked.map(() => errorName))
      }
      return await retryWhileConcurrent(add, this.#clock, this.#config())
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return partitions.map(({ partitions: asked }) => asked.map(() => error.errorName))
    }
  }

  #untilCompleted(transactionalId: string): Promise<void> {
    const known = this.#completionWaits.get(transactionalId)
    if (known !== undefined) return known.ended
    let end!: () => void
    const ended = new Promise<void>((resolve) => {
      const timer = this.#clock.setTimer(this.#config().addPartitionsToTxnRetryBackoffMs, () => end())
      end = () => {
        timer.cancel()
        this.#completionWaits.delete(transactionalId)
        resolve()
      }
    })
    this.#completionWaits.set(transactionalId, { ended, end })
    return ended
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
