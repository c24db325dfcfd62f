import type { Timer } from '@ottla/platform'
import type { Consumer as CoreConsumer } from '../../consumer/consumer.ts'
import { listOffsets } from '../../consumer/offsets/list-offsets.ts'
import { partitionKey, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { isOfReplacedTopic } from '../../position/position.ts'
import type { OffsetToSend } from '../../producer/transaction-requests.ts'
import { clusterView } from '../cluster/cluster-view.ts'
import type { CoreLink } from '../core-link.ts'
import { TIMER_MS_MAX } from '../retry.ts'
import { clampSetting } from '../setting-ranges.ts'
import type { ConsumerConfig, ConsumerRunConfig } from '../types/consumer.ts'
import type { TopicPartitions } from '../types/messages.ts'
import { assignorsOf } from './assigners.ts'
import { BatchRunner, type BatchRunnerOptions } from './batch-runner.ts'
import type { GroupReaders } from './group-readers.ts'
import type { Handling } from './handling.ts'
import { type BufferRecord, buffers } from './message.ts'
import { OffsetCommits } from './offset-commits.ts'

export interface ConsumerRunOptions
  extends Pick<
    BatchRunnerOptions,
    'retry' | 'clock' | 'random' | 'logger' | 'emitter' | 'events' | 'tracker' | 'controls' | 'rootLogger'
  > {
  readonly link: CoreLink
  readonly readers: GroupReaders
  readonly config: ConsumerConfig
  readonly settings: ConsumerRunConfig
  /** The subscribed topics, each with its `fromBeginning` flag. */
  readonly topics: ReadonlyMap<string, boolean>
  /** The positions at which the previous run has crashed, by `partitionKey`. */
  readonly crashedAt: Map<string, OffsetToSend>
}

/** A handler may make no progress for this long, or for a longer session or rebalance timeout. Then the consumer leaves. */
const SILENCE_MS_MAX = 300_000
/** How often to commit offsets that no handler sees, such as transaction markers. */
const IDLE_COMMIT_MS = 5_000
/**
 * The minimum timer interval. In KafkaJS an interval of 0 means "at every opportunity", but the core client uses
 * timers, which would then run in a busy loop.
 */
const INTERVAL_MS_MIN = 50
/**
 * A pattern that matches no topic. A KafkaJS consumer joins its group even without topics, but the core consumer does
 * so only if it subscribes to a pattern.
 */
const NO_TOPIC = /^$/
const LOOKUP_MS = 30_000
const LOOKUP_RETRY_MS = 1_000

/** One period in which a KafkaJS consumer is running, from joining its group to leaving it. */
export class ConsumerRun {
  readonly #options: ConsumerRunOptions
  readonly #core: CoreConsumer<BufferRecord>
  readonly #runner: BatchRunner
  #idleTimer: Timer | undefined
  #isStopped = false
  #onJoined: () => void = () => undefined
  /** Resolves after the first assignment, even an empty one. */
  readonly joined: Promise<void>

  constructor(options: ConsumerRunOptions) {
    this.#options = options
    this.joined = new Promise((resolve) => {
      this.#onJoined = resolve
    })
    this.#core = this.#makeCore()
    const { settings, clock, tracker } = options
    const { autoCommitInterval = null, autoCommitThreshold = null } = settings
    const commits = new OffsetCommits({ core: this.#core, tracker, clock, autoCommitInterval, autoCommitThreshold })
    this.#runner = new BatchRunner({
      ...options,
      core: this.#core,
      commits,
      tracing: options.link.client.cluster.tracing,
    })
  }

  /** Consumes until the consumer is stopped. Rejects with the error that crashes it. */
  async consume(): Promise<void> {
    const { partitionsConsumedConcurrently: concurrency = 1 } = this.#options.settings
    const { topics, settings, logger, readers, config } = this.#options
    if (topics.size === 0) logger.warn('consumer#run was called without a subscription that matches a topic')
    if (!settings.eachMessage && !settings.eachBatch) {
      logger.warn('consumer#run was called without eachMessage or eachBatch, so no message is consumed')
    }
    await this.#core.run({
      concurrency: clampSetting(concurrency ?? 1, 1),
      // With `eachMessage`, each message gets its own span instead of the batch.
      isTraced: !this.#options.settings.eachMessage,
      eachBatch: (batch) => {
        const handler = { groupId: config.groupId, reader: this.#core, topic: batch.topic, partition: batch.partition }
        return readers.track(handler, () => this.#runner.handle(batch))
      },
      busySince: () => this.#runner.busySince,
    })
  }

  /** Remembers the positions that a restart could skip: without a committed offset, it would start at the end. */
  noteCrash(): void {
    const { settings, tracker, topics, crashedAt } = this.#options
    for (const { topic, partition, resolved: offset } of tracker.entries) {
      if (settings.autoCommit !== false || topics.get(topic) === true) continue
      const fetchedTopicId = this.#core.findTopicId({ topic, partition }, offset)
      crashedAt.set(partitionKey({ topic, partition }), { topic, partition, offset, fetchedTopicId })
    }
  }

  async #resumeAfterCrash(partitions: readonly TopicPartition[]): Promise<void> {
    const { crashedAt, controls, link } = this.#options
    for (const one of await this.#core.committed(partitions)) crashedAt.delete(partitionKey(one))
    for (const one of partitions.flatMap((partition) => crashedAt.get(partitionKey(partition)) ?? [])) {
      if (!controls.seeks.get(one) && !isOfReplacedTopic(link.client.cluster, one)) controls.seeks.set(one, one.offset)
    }
    crashedAt.clear()
  }

  /** Resolves `joined` without an assignment, after a crash has been reported. */
  waitNoLonger(): void {
    this.#onJoined()
  }

  get core(): CoreConsumer<BufferRecord> {
    return this.#core
  }

  /** Waits for the current messages, commits, and leaves the group. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#idleTimer?.cancel()
    this.#runner.stop()
    await this.#core.close({ timeoutMs: TIMER_MS_MAX })
  }

  /** Applies the pending seek of a partition, if it is assigned. */
  applySeek(partition: TopicPartition): void {
    const { controls, tracker, logger } = this.#options
    const seek = controls.seeks.get(partition)
    if (seek === undefined || !this.#has(partition)) return
    this.#options.crashedAt.delete(partitionKey(partition))
    const warn = (error: Error) => logger.warn(`Could not seek: ${error.message}`, { ...partition, ...seek })
    for (const handling of this.#handlingsOf([partition])) {
      // Rewind the underlying `Consumer`, whose position is already after this batch. Otherwise, if it stops or
      // rebalances while the target offset of the seek is being looked up, it would commit unhandled messages.
      if (seek.offset < 0 && !handling.isSought && !handling.isLost) {
        this.#core.seek(partition, handling.nextOffset).catch(warn)
      }
      handling.seek()
    }
    tracker.forget([partition])
    if (seek.offset < 0) void this.#resolveSeek(partition, seek)
    else {
      controls.seeks.delete(partition)
      this.#core.seek(partition, seek.offset).catch(warn)
    }
    this.applyPauses([partition])
  }

  applyPauses(assigned: readonly TopicPartition[] = this.#core.assigned): void {
    const { paused, seeks } = this.#options.controls
    // No record may be delivered from the old position while the target of a seek is looked up.
    const isPaused = (one: TopicPartition) => paused.has(one.topic, one.partition) || seeks.get(one) !== undefined
    this.#core.pause(assigned.filter(isPaused))
    this.#core.resume(assigned.filter((one) => !isPaused(one)))
  }

  get paused(): TopicPartitions[] {
    return this.#options.controls.paused.among(this.#core.assigned)
  }

  #has({ topic, partition }: TopicPartition): boolean {
    return this.#core.assigned.some((one) => one.topic === topic && one.partition === partition)
  }

  /** Looks up the numeric offset for a pending seek to `EARLIEST` or `LATEST`, and then seeks to that offset. */
  async #resolveSeek(partition: TopicPartition, seek: { readonly offset: number }): Promise<void> {
    const { link, controls, config, clock, logger } = this.#options
    const isWanted = () => !this.#isStopped && controls.seeks.get(partition) === seek && this.#has(partition)
    const options = { timeoutMs: LOOKUP_MS, isCommittedOnly: config.readUncommitted !== true }
    while (isWanted()) {
      try {
        const found = await listOffsets(link.client.cluster, [{ ...partition, timestamp: seek.offset }], options)
        if (isWanted()) controls.seek(partition, found.get(partitionKey(partition))!.offset)
        return
      } catch (error) {
        if (!isWanted()) return
        logger.warn(`Could not look up the offset of a seek, retrying: ${(error as Error).message}`, { ...partition })
        await clock.sleep(LOOKUP_RETRY_MS)
      }
    }
  }

  /** KafkaJS reports its fetch loop even if there is nothing to fetch, and liveness probes rely on that. */
  #reportIdleFetches(): void {
    const { clock, config, controls, emitter, events, link } = this.#options
    const duration = clampSetting(config.maxWaitTimeInMs ?? 5_000, INTERVAL_MS_MIN)
    if (this.#isStopped) return
    this.#idleTimer = clock.setTimer(duration, () => {
      this.#reportIdleFetches()
      if (!link.isConnected) return
      if (!this.#core.assigned.every(({ topic, partition }) => controls.paused.has(topic, partition))) return
      for (const id of link.client.cluster.metadata.brokers.keys()) {
        emitter.emit(events.FETCH_START, { nodeId: String(id) })
        emitter.emit(events.FETCH, { numberOfBatches: 0, duration, nodeId: String(id) })
      }
    })
  }

  *#handlingsOf(places: readonly TopicPartition[]): Iterable<Handling> {
    for (const handling of this.#runner.active) {
      if (places.some(({ topic, partition }) => handling.topic === topic && handling.partition === partition)) {
        yield handling
      }
    }
  }

  #makeCore(): CoreConsumer<BufferRecord> {
    const { link, config, settings, topics, logger, tracker } = this.#options
    const {
      groupId,
      sessionTimeout = 30_000,
      rebalanceTimeout = 60_000,
      autoCommitInterval,
    } = {
      ...config,
      ...settings,
    }
    const isCommittedOnly = config.readUncommitted !== true
    const context = { cluster: clusterView(link, { isCommittedOnly }), groupId, logger }
    return link.client.consumer({
      groupId,
      key: buffers,
      value: buffers,
      topics: topics.size > 0 ? [...topics.keys()] : NO_TOPIC,
      offsetResetOf: (topic) => (topics.get(topic) === true ? 'earliest' : 'latest'),
      commitsEarliest: false,
      partitionAssignmentStrategy: assignorsOf(config.partitionAssigners, context),
      sessionTimeoutMs: clampSetting(sessionTimeout, 1),
      rebalanceTimeoutMs: clampSetting(rebalanceTimeout, 1),
      heartbeatIntervalMs: clampSetting(config.heartbeatInterval ?? 3_000, INTERVAL_MS_MIN),
      maxPollIntervalMs: clampSetting(Math.max(rebalanceTimeout, sessionTimeout), SILENCE_MS_MAX),
      maxPartitionFetchBytes: clampSetting(config.maxBytesPerPartition ?? 1_048_576, 1),
      fetchMinBytes: clampSetting(config.minBytes ?? 1),
      fetchMaxBytes: clampSetting(config.maxBytes ?? 10_485_760, 1),
      fetchMaxWaitMs: clampSetting(config.maxWaitTimeInMs ?? 5_000),
      isolationLevel: isCommittedOnly ? 'read_committed' : 'read_uncommitted',
      clientRack: config.rackId ?? '',
      allowAutoCreateTopics: config.allowAutoTopicCreation ?? true,
      enableAutoCommit: settings.autoCommit ?? true,
      autoCommitIntervalMs: clampSetting(autoCommitInterval ?? IDLE_COMMIT_MS, INTERVAL_MS_MIN),
      onAssigned: async (partitions) => {
        if (this.#options.crashedAt.size > 0) await this.#resumeAfterCrash(partitions)
        this.applyPauses(partitions)
        for (const partition of partitions) this.applySeek(partition)
        if (this.#idleTimer === undefined) this.#reportIdleFetches()
        this.#onJoined()
      },
      onLeaving: (partitions) => {
        for (const handling of this.#handlingsOf(partitions)) handling.leave()
      },
      onPositionLost: (lost) => {
        if (lost.truncatedTo === undefined) tracker.forget([lost])
      },
      onRevoked: async (partitions) => {
        // A handler that awaits `disconnect` leaves its batch unfinished, so the core consumer has committed none of it.
        const resolved = [...this.#handlingsOf(partitions)]
          .filter(({ entry }) => tracker.isCurrent(entry) && entry.resolved > entry.committed)
          .map(({ topic, partition, nextOffset: offset }) => ({ topic, partition, offset }))
        tracker.forget(partitions)
        if (settings.autoCommit !== false && resolved.length > 0) await this.#core.commit(resolved)
      },
      onLost: (partitions) => {
        for (const handling of this.#handlingsOf(partitions)) handling.isLost = true
        tracker.forget(partitions)
      },
    }) as CoreConsumer<BufferRecord>
  }
}
