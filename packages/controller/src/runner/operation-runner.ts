import type { BrokerConfig } from '@ottla/broker-config'
import { MetadataError } from '@ottla/metadata'
import { METADATA_BATCH_BYTES_MAX, type MetadataLoader, type MetadataQuorum } from '@ottla/metadata/log'
import { AssertionError, type Clock, type Logger, type Metrics, type Random } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { AclIndex } from '../operations/acl-index.ts'
import type { ControllerState, Operation } from '../operations/operation.ts'
import { type ControllerMeter, controllerMeter, countElections } from './controller-metrics.ts'
import { EffectiveConfig } from './effective-config.ts'
import { OperationGroup } from './operation-group.ts'
import { OperationQueue, type QueuedOperation } from './operation-queue.ts'

export interface OperationRunnerOptions {
  readonly quorum: Pick<MetadataQuorum, 'nextOffset' | 'append'>
  readonly loader: Pick<MetadataLoader, 'image' | 'prepare' | 'whenPublished'>
  /** Runs before all others in each epoch. */
  readonly activate: Operation<void>
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
}

export interface RunOptions {
  /** On the monotonic clock. */
  readonly deadlineMs?: number | undefined
  /** What the caller hears where it is unknown yet whether the records will be in the log; by default the reason itself. */
  readonly whenUnknown?: ((reason: KafkaError) => KafkaError) | undefined
}

/**
 * Runs operations while this node leads the quorum, one after another, each on the state that all earlier ones have made:
 *
 *   1. Everything that waits is a group. Each operation of it runs; its records become one batch and are
 *      applied to the group's image, so that the next one sees them.
 *   2. The batches of the group are one append. Operations that arrive meanwhile are the next group, so the
 *      pace of the quorum decides how many share an fsync.
 *   3. The loader publishes what is committed, in a stage of its own that does not hold up the next append.
 *   4. Only then the callers are answered; those too whose operation only read, or failed: what they saw may
 *      have been made by an earlier operation of the same group.
 *
 * Each group begins with the committed image, so there is nothing to undo where an append is not committed.
 */
export class OperationRunner {
  readonly #aclIndex = new AclIndex()
  readonly #options: OperationRunnerOptions
  readonly #config: EffectiveConfig
  readonly #meter: ControllerMeter
  readonly #queue = new OperationQueue()
  /** Undefined while this node does not lead. */
  #epoch: number | undefined
  #activatedEpoch: number | undefined
  /** What callers hear while it does not. */
  #refusal = new KafkaError('NOT_CONTROLLER')
  #running: Promise<void> | undefined
  #answering: Promise<void> = Promise.resolve()
  #isStopped = false

  constructor(options: OperationRunnerOptions) {
    this.#options = options
    this.#meter = controllerMeter(options.metrics)
    this.#config = new EffectiveConfig(options.config)
  }

  becameLeader(epoch: number): void {
    this.#epoch = epoch
  }

  resigned(reason: KafkaError): void {
    this.#epoch = undefined
    this.#refusal = reason
  }

  /** Answers once everything that the operation saw and made is committed and published. */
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

  /** Lets what waits be done, and takes nothing new. */
  async stop(): Promise<void> {
    this.#isStopped = true
    while (this.#running !== undefined) await this.#running
    await this.#answering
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
      // A turn of the microtask queue first: what the same event brings in becomes one group.
      await undefined
      while (this.#queue.length > 0) await this.#runGroup(this.#queue.take())
    } finally {
      this.#running = undefined
    }
  }

  async #runGroup(operations: readonly QueuedOperation[]): Promise<void> {
    const epoch = this.#epoch
    if (epoch === undefined) {
      this.#refuse(operations, this.#refusal)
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
      logger.error({ error, epoch }, 'an operation made invalid metadata records; its group is refused')
      this.#meter.metadataErrors.add(1)
      this.#refuse(operations, new KafkaError('UNKNOWN_SERVER_ERROR', undefined, { cause: error }))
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
    const published = loader.whenPublished()
    this.#answering = this.#answering.then(() => published).then(() => group.end(end))
  }

  /** After the answers of earlier groups, which may still be on their way. */
  #refuse(operations: readonly QueuedOperation[], reason: KafkaError): void {
    this.#answering = this.#answering.then(() => {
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

  /** Throws `MetadataError` where the group is spoilt by it, and anything else where only this operation has failed. */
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
      config: this.#config.in(image),
      configIn: (other) => this.#config.in(other),
    }
  }
}

function sameReason(reason: KafkaError): KafkaError {
  return reason
}
