import { assert, type Clock, type Logger } from '@ottla/platform'
import { coordinatorRecordType, type ErrorName } from '@ottla/protocol'
import type { CoordinatorRecord, Outcome, ReplayedRecord, Shard } from '../shard.ts'
import type { ShardTimers } from '../shard-timers.ts'
import {
  type Decision,
  decideBegin,
  decideEnd,
  type EndRequest,
  mayBegin,
  type ProducerIdAndEpoch,
} from './decisions.ts'
import type { DecidedEnd, TransactionEffects } from './markers.ts'
import { hasAll, listed, type TopicPartitions } from './partition-set.ts'
import {
  completed,
  EPOCH_MAX,
  EPOCH_RAISING_VERSION,
  fenced,
  NO_EPOCH,
  NO_PRODUCER_ID,
  newTransaction,
  type Transaction,
  UNLIMITED_TIMEOUT_MS,
  withAdded,
} from './transaction.ts'
import type { TransactionConfig } from './transaction-config.ts'
import {
  isTransactionKey,
  readTransaction,
  readTransactionalId,
  transactionRecord,
  transactionTombstone,
} from './transaction-records.ts'
import { isPrepared, nextState, statesById, type TransactionState } from './transaction-state.ts'

export interface TransactionShardOptions {
  readonly timers: ShardTimers<TransactionShard>
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => TransactionConfig
  readonly effects: TransactionEffects
}

export interface BeginRequest {
  readonly transactionalId: string
  /**
   * The transaction timeout, or 'unlimited' for two-phase commit (KIP-939). Without a timeout, only the producer or its
   * successor ends the transaction.
   */
  readonly timeoutMs: number | 'unlimited'
  readonly expected: ProducerIdAndEpoch | undefined
}

export interface AddRequest extends ProducerIdAndEpoch {
  readonly transactionalId: string
  readonly partitions: readonly TopicPartitions[]
  readonly clientVersion: number
}

export type ProducerAnswer =
  | { readonly kind: 'done'; readonly producerId: number; readonly producerEpoch: number }
  | { readonly kind: 'failed'; readonly errorName: ErrorName }
  /** The caller must allocate a producer id and retry with it. */
  | { readonly kind: 'needs producer id' }

export interface TransactionFilter {
  readonly states: readonly string[]
  readonly producerIds: readonly number[]
  /** Selects transactions that have been running for longer than this. A negative value selects all. */
  readonly durationMs: number
}

interface Entry {
  readonly transaction: Transaction
  /**
   * The number of uncommitted state transitions. As in Kafka, InitProducerId and EndTxn get CONCURRENT_TRANSACTIONS
   * until they are committed.
   */
  readonly pendingTransitions: number
  /** When an ongoing transaction times out, on the monotonic clock, because the wall clock can step. */
  readonly deadlineMs: number
}

const ABORT_TIMER = 'abort timed out'
const EXPIRY_TIMER = 'forget expired'

/**
 * The state machine for the transactions of one `__transaction_state` partition. Each method is an operation that
 * `PartitionRuntime` runs, except `isOpenFor` and `isCompleting`, which only read.
 */
export class TransactionShard implements Shard {
  readonly #entries = new Map<string, Entry>()
  /**
   * The full transaction state for each record that this shard wrote, keyed by the record's key buffer. It is kept
   * because the record does not hold all fields.
   */
  readonly #decided = new WeakMap<Uint8Array, Transaction>()
  readonly #timers: ShardTimers<TransactionShard>
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #config: () => TransactionConfig
  readonly #effects: TransactionEffects
  #isLoaded = false

  constructor({ timers, clock, logger, config, effects }: TransactionShardOptions) {
    this.#timers = timers
    this.#clock = clock
    this.#logger = logger
    this.#config = config
    this.#effects = effects
  }

  /** Adds this partition's transactional ids to a broker-wide count by state. */
  tally(states: Map<string, number>): void {
    for (const { transaction } of this.#entries.values()) {
      states.set(transaction.state, (states.get(transaction.state) ?? 0) + 1)
    }
  }

  // ---- producer requests ----

  /** Handles InitProducerId. `newProducerId` is used if the transactional id is new or its epochs are exhausted. */
  begin(request: BeginRequest, newProducerId: number | undefined): Outcome<ProducerAnswer> {
    const { transactionalId, expected } = request
    const { timeoutMaxMs, transactionVersion } = this.#config()
    if (transactionalId === '') return failed('INVALID_REQUEST')
    const isUnlimited = request.timeoutMs === 'unlimited'
    const timeoutMs = request.timeoutMs === 'unlimited' ? UNLIMITED_TIMEOUT_MS : request.timeoutMs
    if (!isUnlimited && (timeoutMs <= 0 || timeoutMs > timeoutMaxMs)) return failed('INVALID_TRANSACTION_TIMEOUT')
    const known = this.#entries.get(transactionalId)
    if (known === undefined && newProducerId === undefined) return answered({ kind: 'needs producer id' })
    if (known !== undefined && isBusy(known)) return failed('CONCURRENT_TRANSACTIONS')
    const before = known?.transaction ?? newTransaction(transactionalId, newProducerId!, timeoutMs)
    if (!mayBegin(before, expected)) return failed('PRODUCER_FENCED')
    const nowMs = this.#clock.now()
    if (before.state === 'Ongoing') {
      // Fence the old producer and abort its transaction first. The new producer retries, and then gets its own epoch.
      const to = fenced(before, transactionVersion, nowMs)
      return this.#step(to, { kind: 'failed', errorName: 'CONCURRENT_TRANSACTIONS' }, () => this.#writeMarkers(to))
    }
    return this.#outcomeOf(decideBegin(before, { timeoutMs, expected, newProducerId }, nowMs), before)
  }

  /**
   * Adds partitions to a transaction, for AddPartitionsToTxn and AddOffsetsToTxn or, with newer clients, implicitly for
   * Produce and TxnOffsetCommit.
   */
  addPartitions(request: AddRequest): Outcome<ErrorName> {
    const { transactionalId, producerId, producerEpoch, partitions, clientVersion } = request
    if (transactionalId === '') return answered('INVALID_REQUEST')
    const known = this.#entries.get(transactionalId)
    if (known === undefined) return answered('INVALID_PRODUCER_ID_MAPPING')
    const { transaction } = known
    // An uncommitted transition does not block this request: the new record follows it in the log, and the response
    // waits for both. The leaders of a transaction's partitions all add them at the same time.
    if (isPrepared(transaction.state)) return answered('CONCURRENT_TRANSACTIONS')
    const rejection = validateProducer(transaction, producerId, producerEpoch)
    if (rejection !== undefined) return answered(rejection)
    if (producerEpoch === EPOCH_MAX && transaction.state !== 'Ongoing') return answered('PRODUCER_FENCED')
    if (transaction.state === 'Ongoing' && hasAll(transaction.partitions, partitions)) return answered('NONE')
    const to = withAdded(transaction, partitions, clientVersion, this.#clock.now())
    return this.#step<ErrorName>(to, 'NONE', undefined, 'UNKNOWN_SERVER_ERROR')
  }

  /** Checks whether partitions belong to the producer's open transaction. Returns an error name for each. */
  verifyPartitions(request: Omit<AddRequest, 'clientVersion'>): Outcome<ErrorName[][]> {
    const { transactionalId, producerId, producerEpoch, partitions } = request
    const known = this.#entries.get(transactionalId)?.transaction
    const rejection = this.#validateVerification(transactionalId, known, producerId, producerEpoch)
    return answered(
      partitions.map(({ topic, partitions: asked }) => {
        const added = known?.partitions.get(topic)
        return asked.map(
          (partition) => rejection ?? (added?.has(partition) === true ? 'NONE' : 'TRANSACTION_ABORTABLE'),
        )
      }),
    )
  }

  /**
   * Handles EndTxn. It responds once the decision is committed; the markers follow, and the next transaction waits for
   * them.
   */
  end(request: EndRequest, newProducerId: number | undefined): Outcome<ProducerAnswer> {
    const { transactionalId, producerId, producerEpoch, clientVersion } = request
    if (transactionalId === '') return failed('INVALID_REQUEST')
    const known = this.#entries.get(transactionalId)
    if (known === undefined) return failed('INVALID_PRODUCER_ID_MAPPING')
    const { transaction } = known
    // With transaction version 2, a state transition in progress may be changing the epoch, so the epoch is validated
    // only after that transition has finished.
    const isOfOther =
      clientVersion < EPOCH_RAISING_VERSION && validateProducer(transaction, producerId, producerEpoch) !== undefined
    if (isBusy(known) && !isOfOther) return failed('CONCURRENT_TRANSACTIONS')
    return this.#outcomeOf(decideEnd(transaction, request, newProducerId, this.#clock.now()), transaction)
  }

  /** Whether the producer has an open transaction that includes these partitions, according to committed state. */
  isOpenFor(request: Omit<AddRequest, 'clientVersion'>): boolean {
    const { transactionalId, producerId, producerEpoch, partitions } = request
    const known = this.#entries.get(transactionalId)
    if (known === undefined || known.pendingTransitions > 0) return false
    const { transaction } = known
    if (transaction.state !== 'Ongoing') return false
    if (validateProducer(transaction, producerId, producerEpoch) !== undefined) return false
    return hasAll(transaction.partitions, partitions)
  }

  // ---- completion ----

  /** Whether the outcome of a transaction is decided, but its markers are not all written. */
  isCompleting(transactionalId: string): boolean {
    const known = this.#entries.get(transactionalId)
    return known !== undefined && isPrepared(known.transaction.state)
  }

  /** Completes a transaction after all its markers are written. */
  complete({ transactionalId, producerId, producerEpoch, result }: DecidedEnd): Outcome<void> {
    const known = this.#entries.get(transactionalId)
    const transaction = known?.transaction
    const state: TransactionState = result === 'COMMIT' ? 'PrepareCommit' : 'PrepareAbort'
    const isThatEnd =
      transaction?.state === state &&
      validateProducer(transaction, producerId, producerEpoch) === undefined &&
      known?.pendingTransitions === 0
    // An earlier call may already have completed the transaction.
    if (!isThatEnd) return answered(undefined)
    return this.#step(completed(transaction, this.#clock.now()), undefined)
  }

  // ---- timeouts ----

  /** Aborts the transactions that have timed out, and fences their producers. */
  abortTimedOut(): Outcome<void> {
    const nowMs = this.#clock.now()
    const { transactionVersion } = this.#config()
    const monotonicMs = this.#clock.monotonicMs()
    const aborted: Transaction[] = []
    for (const entry of this.#entries.values()) {
      const { transaction } = entry
      const { transactionalId, state, timeoutMs } = transaction
      if (isBusy(entry) || state !== 'Ongoing' || entry.deadlineMs >= monotonicMs) continue
      if (timeoutMs === UNLIMITED_TIMEOUT_MS) continue
      this.#logger.info({ transactionalId, timeoutMs }, 'transaction timed out; aborting it')
      aborted.push(fenced(transaction, transactionVersion, nowMs))
    }
    return {
      records: aborted.map((transaction) => this.#recordOf(transaction)),
      isDivisible: true,
      response: undefined,
      committed: () => {
        for (const transaction of aborted) {
          this.#settled(transaction.transactionalId)
          this.#writeMarkers(transaction)
        }
      },
    }
  }

  /** Deletes the transactional ids that have expired. */
  forgetExpired(): Outcome<void> {
    const nowMs = this.#clock.now()
    const { idExpirationMs } = this.#config()
    const records: CoordinatorRecord[] = []
    for (const entry of this.#entries.values()) {
      const { transactionalId, state, updateMs } = entry.transaction
      if (isBusy(entry) || state === 'Ongoing' || nowMs - updateMs <= idExpirationMs) continue
      nextState(state, 'expired')
      records.push(transactionTombstone(transactionalId))
    }
    return { records, isDivisible: true, response: undefined }
  }

  // ---- admin requests ----

  describe(transactionalId: string): Outcome<Transaction | undefined> {
    return answered(this.#entries.get(transactionalId)?.transaction)
  }

  list({ states, producerIds, durationMs }: TransactionFilter): Outcome<Transaction[]> {
    const nowMs = this.#clock.now()
    const wantedStates = new Set(states)
    const wantedIds = new Set(producerIds)
    const found: Transaction[] = []
    for (const { transaction } of this.#entries.values()) {
      if (wantedStates.size > 0 && !wantedStates.has(transaction.state)) continue
      if (wantedIds.size > 0 && !wantedIds.has(transaction.producerId)) continue
      if (durationMs >= 0 && nowMs - transaction.startMs <= durationMs) continue
      found.push(transaction)
    }
    return answered(found)
  }

  // ---- replay ----

  replay({ key, value }: ReplayedRecord): void {
    // A record of an unknown type comes from a newer release. It is skipped and stays in the log.
    if (!isTransactionKey(coordinatorRecordType(key))) return
    const decided = this.#decided.get(key)
    const transactionalId = decided?.transactionalId ?? readTransactionalId(key)
    if (value === null) {
      this.#entries.delete(transactionalId)
      return
    }
    const transaction = decided ?? readTransaction(transactionalId, value)
    const before = this.#entries.get(transactionalId)
    const pendingTransitions = this.#isLoaded ? (before?.pendingTransitions ?? 0) + 1 : 0
    this.#entries.set(transactionalId, {
      transaction,
      pendingTransitions,
      deadlineMs: this.#deadlineOf(transaction, before),
    })
  }

  #deadlineOf({ state, startMs, timeoutMs }: Transaction, before: Entry | undefined): number {
    if (state !== 'Ongoing') return 0
    if (this.#isLoaded && before?.transaction.state === 'Ongoing') return before.deadlineMs
    // The start is in the future if the previous coordinator's clock was ahead.
    return this.#clock.monotonicMs() + timeoutMs - Math.max(0, this.#clock.now() - startMs)
  }

  /** Does nothing, because this log has no transactional records. */
  replayTransactionEnd(): void {}

  loaded(): void {
    this.#isLoaded = true
    for (const { transaction } of this.#entries.values())
      if (isPrepared(transaction.state)) this.#writeMarkers(transaction)
    this.#repeat(
      ABORT_TIMER,
      () => this.#config().abortIntervalMs,
      (shard) => shard.abortTimedOut(),
    )
    this.#repeat(
      EXPIRY_TIMER,
      () => this.#config().expiryIntervalMs,
      (shard) => shard.forgetExpired(),
    )
  }

  unloaded(): void {
    this.#effects.abandon()
  }

  #repeat(name: string, intervalMs: () => number, operation: (shard: TransactionShard) => Outcome<void>): void {
    this.#timers.set(name, intervalMs(), (shard) => {
      this.#repeat(name, intervalMs, operation)
      return operation(shard)
    })
  }

  // ---- state transitions ----

  #outcomeOf(decision: Decision, before: Transaction): Outcome<ProducerAnswer> {
    switch (decision.kind) {
      case 'needs producer id':
        return answered(decision)
      case 'answer':
        return decision.errorName === 'NONE' ? answered(producerOf(before)) : failed(decision.errorName)
      case 'step': {
        const { to } = decision
        if (!isPrepared(to.state)) return this.#step<ProducerAnswer>(to, producerOf(to), undefined, tooLarge)
        // Respond with the id and epoch that the producer will have once the transaction completes.
        const after = producerOf(completed(to, to.updateMs))
        return this.#step<ProducerAnswer>(to, after, () => this.#writeMarkers(to), tooLarge)
      }
    }
  }

  #step<Response>(
    to: Transaction,
    response: Response,
    committed?: () => void,
    responseIfTooLarge?: Response,
  ): Outcome<Response> {
    return {
      records: [this.#recordOf(to)],
      response,
      committed: () => {
        this.#settled(to.transactionalId)
        committed?.()
      },
      ...(responseIfTooLarge === undefined ? {} : { insteadIfTooLarge: () => answered(responseIfTooLarge) }),
    }
  }

  #recordOf(transaction: Transaction): CoordinatorRecord {
    const { transactionalId, producerEpoch } = transaction
    const lastEpoch = this.#entries.get(transactionalId)?.transaction.producerEpoch ?? NO_EPOCH
    assert(producerEpoch >= lastEpoch || producerEpoch === 0, 'a producer epoch decreases only when it rolls over')
    const record = transactionRecord(transaction, this.#config().transactionVersion)
    this.#decided.set(record.key, transaction)
    return record
  }

  #settled(transactionalId: string): void {
    const entry = this.#entries.get(transactionalId)
    if (entry === undefined) return
    assert(entry.pendingTransitions > 0, 'each state transition of a transaction is committed once')
    this.#entries.set(transactionalId, { ...entry, pendingTransitions: entry.pendingTransitions - 1 })
  }

  #writeMarkers(transaction: Transaction): void {
    const { transactionalId, producerId, producerEpoch, state, partitions, clientVersion } = transaction
    const logged = this.#entries.get(transactionalId)
    const isCommitted = logged?.transaction.state === state && logged.pendingTransitions === 0
    assert(isPrepared(state) && isCommitted, 'markers are written only after the decision is committed')
    this.#effects.writeMarkers({
      transactionalId,
      producerId,
      producerEpoch,
      partitions: listed(partitions),
      result: state === 'PrepareCommit' ? 'COMMIT' : 'ABORT',
      raisesEpoch: clientVersion >= EPOCH_RAISING_VERSION,
    })
  }

  #validateVerification(
    transactionalId: string,
    transaction: Transaction | undefined,
    producerId: number,
    producerEpoch: number,
  ): ErrorName | undefined {
    if (transactionalId === '') return 'INVALID_REQUEST'
    if (transaction === undefined) return 'INVALID_PRODUCER_ID_MAPPING'
    const rejection = validateProducer(transaction, producerId, producerEpoch)
    return rejection ?? (isPrepared(transaction.state) ? 'CONCURRENT_TRANSACTIONS' : undefined)
  }
}

/** The producer id and epoch of an error response. */
export const NO_PRODUCER = { producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH } as const

/** Whether a string is the name of a transaction state. */
export function isState(name: string): name is TransactionState {
  return (statesById as readonly string[]).includes(name)
}

const tooLarge: ProducerAnswer = { kind: 'failed', errorName: 'UNKNOWN_SERVER_ERROR' }

function isBusy({ transaction, pendingTransitions }: Entry): boolean {
  return pendingTransitions > 0 || isPrepared(transaction.state)
}

function validateProducer(transaction: Transaction, producerId: number, producerEpoch: number): ErrorName | undefined {
  if (transaction.producerId !== producerId) return 'INVALID_PRODUCER_ID_MAPPING'
  return transaction.producerEpoch === producerEpoch ? undefined : 'PRODUCER_FENCED'
}

function producerOf({ producerId, producerEpoch }: Transaction): ProducerAnswer {
  return { kind: 'done', producerId, producerEpoch }
}

function answered<Response>(response: Response): Outcome<Response> {
  return { records: [], response }
}

function failed(errorName: ErrorName): Outcome<ProducerAnswer> {
  return answered<ProducerAnswer>({ kind: 'failed', errorName })
}
