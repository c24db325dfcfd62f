import type { BrokerConfig } from '@ottla/broker-config'
import { MetadataError, type MetadataImage } from '@ottla/metadata'
import { METADATA_BATCH_BYTES_MAX, type MetadataLoader, type MetadataQuorum } from '@ottla/metadata/log'
import { AssertionError, type Clock, endsWithin, type Logger, type Metrics, minOf, type Random } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { ControllerState, Operation } from '../operations/operation.ts'
import { ReplicaLogs } from '../operations/replicas/replica-logs.ts'
import { AclIndex } from '../operations/security/acl-index.ts'
import { type ControllerMeter, controllerMeter, countElections } from './controller-metrics.ts'
import { EffectiveConfig } from './effective-config.ts'
import { OperationGroup } from './operation-group.ts'
import { OperationQueue, type QueuedOperation } from './operation-queue.ts'

export interface OperationRunnerOptions {
  readonly quorum: Pick<MetadataQuorum, 'nextOffset' | 'append'>
  readonly loader: Pick<MetadataLoader, 'image' | 'prepare' | 'whenPublished'>
  /** The operation that runs first in each leader epoch. */
  readonly activate: Operation<void>
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
  readonly ignoresCase?: boolean | undefined
}

const PUBLISH_WAIT_SHARE = 0.75
const PUBLISH_WAIT_MS_MIN = 1_000

export interface RunOptions {
  /** The deadline on the monotonic clock. */
  readonly deadlineMs?: number | undefined
  /**
   * Chooses the error for the caller when it is unknown whether the records were committed. By default, `reason` is
   * returned unchanged.
   */
  readonly whenUnknown?: ((reason: KafkaError) => KafkaError) | undefined
}

/**
 * Runs controller operations one at a time while this node leads the quorum. Each sees the changes of all earlier ones.
 *
 *   1. All queued operations form a group. Each one runs, and its records become one batch. They are applied to the
 *      group's metadata image, so that the next operation sees them.
 *   2. The group's batches are appended together. Operations that arrive meanwhile form the next group, so the commit
 *      latency determines how many operations share an fsync.
 *   3. `MetadataLoader` publishes the committed records, without delaying the next append.
 *   4. Only then are the responses sent. This includes operations that only read or that failed, because they may
 *      have seen changes of an earlier operation in the same group. If publishing takes most of the time until a
 *      deadline, the responses no longer wait for it.
 *
 * Each group starts from the committed image, so nothing must be rolled back if an append fails.
 */
export class OperationRunner {
  readonly #aclIndex = new AclIndex()
  #replicaLogs = new ReplicaLogs()
  readonly #options: OperationRunnerOptions
  readonly #config: EffectiveConfig
  readonly #meter: ControllerMeter
  readonly #queue = new OperationQueue()
  /** The current leader epoch, or undefined while this node is not the leader. */
  #epoch: number | undefined
  #activatedEpoch: number | undefined
  /** The error for callers while this node is not the leader. */
  #notLeaderError = new KafkaError('NOT_CONTROLLER')
  #running: Promise<void> | undefined
  #responding: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(options: OperationRunnerOptions) {
    this.#options = options
    this.#meter = controllerMeter(options.metrics)
    this.#config = new EffectiveConfig(options.config)
  }

  becameLeader(epoch: number): void {
    this.#replicaLogs = new ReplicaLogs()
    this.#epoch = epoch
  }

  resigned(reason: KafkaError): void {
    this.#epoch = undefined
    this.#notLeaderError = reason
  }

  /** Queues an operation. Resolves once all records that it read or wrote are committed and published. */
  run<Response>(name: string, operation: Operation<Response>, options: RunOptions = {}): Promise<Response> {
    return new Promise<Response>((resolve, reject) => {
      if (this.#isStopped) {
        reject(new KafkaError('NOT_CONTROLLER', 'the controller is stopped'))
        return
      }
      const { deadlineMs, whenUnknown = sameReason } = options
      const answers = { resolve: resolve as (response: unknown) => void, reject }
      this.#queue.push({ name, run: this.#timed(operation), deadlineMs, whenUnknown, ...answers })
      this.#running ??= this.#runAll()
    })
  }

  /** Returns this node's config with the dynamic settings of `image` applied. */
  configIn(image: MetadataImage): BrokerConfig {
    return this.#config.in(image)
  }

  /** Finishes the queued operations and rejects new ones. */
  async stop(): Promise<void> {
    this.#isStopped = true
    while (this.#running !== undefined) await this.#running
    await this.#responding
  }

  #timed<Response>(operation: Operation<Response>): Operation<Response> {
    const { clock } = this.#options
    const queuedMs = clock.monotonicMs()
    return (state) => {
      const startedMs = clock.monotonicMs()
      this.#meter.started.add(1)
      this.#meter.queueTimeMs.record(startedMs - queuedMs)
      const outcome = operation(state)
      this.#meter.processingTimeMs.record(clock.monotonicMs() - startedMs)
      this.#meter.appendedRecords.add(outcome.records.length)
      return outcome
    }
  }

  async #runAll(): Promise<void> {
    try {
      // Yield for one microtask, so that the operations that one event submits are appended to the log together.
      await undefined
      while (this.#queue.length > 0) await this.#runGroup(this.#queue.take())
    } finally {
      this.#running = undefined
    }
  }

  async #runGroup(operations: readonly QueuedOperation[]): Promise<void> {
    const epoch = this.#epoch
    if (epoch === undefined) {
      this.#rejectAll(operations, this.#notLeaderError)
      return
    }
    const { quorum, loader, clock, logger } = this.#options
    const baseOffset = quorum.nextOffset
    const group = new OperationGroup(loader.image, { offset: baseOffset - 1, epoch, timestampMs: clock.now() })
    try {
      if (this.#activatedEpoch !== epoch) this.#run(this.#options.activate, group)
      this.#runOperations(operations, group)
    } catch (error) {
      if (error instanceof AssertionError) throw error
      logger.error({ error, epoch }, 'an operation produced invalid metadata records; its group is rejected')
      this.#meter.metadataErrors.add(1)
      this.#rejectAll(operations, new KafkaError('UNKNOWN_SERVER_ERROR', undefined, { cause: error }))
      return
    }
    const { prepared } = group
    loader.prepare(prepared)
    const appendedMs = clock.monotonicMs()
    const end = await quorum.append({ epoch, baseOffset, batches: prepared.batches })
    if (end.kind === 'committed') this.#activatedEpoch = epoch
    if (end.kind === 'committed' && prepared.batches.length > 0) {
      this.#meter.commitLatencyMs.record(clock.monotonicMs() - appendedMs)
      countElections(this.#meter, prepared.image, prepared.delta)
    }
    // Publishing creates this node's own logs. For thousands of them, callers must not time out on a committed change.
    const deadlineMs = minOf(operations.map(({ deadlineMs }) => deadlineMs ?? Number.POSITIVE_INFINITY))
    const waitMs = Math.max((deadlineMs - clock.monotonicMs()) * PUBLISH_WAIT_SHARE, PUBLISH_WAIT_MS_MIN)
    const published = Number.isFinite(waitMs)
      ? endsWithin(clock, waitMs, loader.whenPublished())
      : loader.whenPublished()
    this.#responding = this.#responding.then((): Promise<unknown> => published).then(() => group.end(end))
  }

  /** Rejects operations, but only after earlier operations have received their responses. */
  #rejectAll(operations: readonly QueuedOperation[], reason: KafkaError): void {
    this.#responding = this.#responding.then(() => {
      for (const operation of operations) operation.reject(reason)
    })
  }

  #runOperations(operations: readonly QueuedOperation[], group: OperationGroup): void {
    const { clock, logger } = this.#options
    for (const [index, operation] of operations.entries()) {
      if (group.sizeBytes >= METADATA_BATCH_BYTES_MAX) {
        this.#queue.putBack(operations.slice(index))
        return
      }
      const { name, deadlineMs, resolve, reject } = operation
      if (deadlineMs !== undefined && clock.monotonicMs() >= deadlineMs) {
        this.#meter.timedOut.add(1)
        const late = new KafkaError('REQUEST_TIMED_OUT', `${name} timed out in the queue`)
        group.begun({ operation, hasRecords: false, answer: () => reject(late) })
        continue
      }
      try {
        const { response, recordCount } = this.#run(operation.run, group)
        group.begun({ operation, hasRecords: recordCount > 0, answer: () => resolve(response) })
      } catch (error) {
        if (error instanceof AssertionError || error instanceof MetadataError) throw error
        if (!(error instanceof KafkaError)) {
          logger.error({ error, operation: name }, 'a controller operation failed unexpectedly')
          this.#meter.metadataErrors.add(1)
        }
        group.begun({ operation, hasRecords: false, answer: () => reject(error) })
      }
    }
  }

  /**
   * Runs one controller operation. A `MetadataError` fails all operations that were to be appended together with it;
   * any other error fails only this operation.
   */
  #run<Response>(operation: Operation<Response>, group: OperationGroup): { response: Response; recordCount: number } {
    const { records, response } = operation(this.#stateOf(group))
    if (records.length > 0) group.add(records, this.#options.clock.now())
    return { response, recordCount: records.length }
  }

  #stateOf({ image }: OperationGroup): ControllerState {
    return {
      image,
      nextOffset: image.offset + 1,
      random: this.#options.random,
      aclIndex: this.#aclIndex,
      replicaLogs: this.#replicaLogs,
      ignoresCase: this.#options.ignoresCase,
      config: this.#config.in(image),
      configIn: (other) => this.#config.in(other),
    }
  }
}

function sameReason(reason: KafkaError): KafkaError {
  return reason
}
