import { KafkaError } from '@ottla/protocol'
import { looksAhead, type ShareGroupConfig } from '../coordinator/share-group-config.ts'
import type { ShareHost, ShareService } from '../coordinator/share-host.ts'
import { shareMetrics } from '../coordinator/share-metrics.ts'
import type { PartitionId } from '../replica/replicas.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import type { AcquireOptions } from './deliveries.ts'
import { ShareContext } from './share-context.ts'
import { type FetchOutcomes, ShareFetch } from './share-fetch.ts'
import { ShareGroupAdmin } from './share-group-admin.ts'
import { NO_LOCKS, SharePartition } from './share-partition.ts'
import { partitionKey, type ShareSession, ShareSessions } from './share-sessions.ts'

export interface FetchFromQueues extends Pick<AcquireOptions, 'maxRecords' | 'isStrict'> {
  readonly maxBytes: number
  readonly minBytes: number
  readonly maxWaitMs: number
  readonly connectionId: number
}

interface Group {
  readonly config: () => ShareGroupConfig
  readonly partitions: Map<string, SharePartition>
}

/**
 * The share group service of a broker: the share sessions, and the share partitions that it leads. A group's partitions
 * stay in memory while it has a session here or unsaved changes.
 */
export class Queues implements ShareService {
  readonly sessions: ShareSessions
  readonly admin: ShareGroupAdmin
  readonly #context: ShareContext
  readonly #groups = new Map<string, Group>()
  /** The running fetches, by connection id. */
  readonly #fetches = new Map<number, Set<ShareFetch>>()
  #servedCount = 0
  #isStopped = false

  /** Returns the broker's service, creating it on first use. */
  static of(host: ShareHost): Queues {
    host.service ??= new Queues(host)
    return host.service as Queues
  }

  private constructor(host: ShareHost) {
    const { config, metrics } = host.parts
    this.#context = new ShareContext(host)
    this.sessions = new ShareSessions(config().groupShareMaxShareSessions)
    this.admin = new ShareGroupAdmin(this.#context)
    metrics.observe(shareMetrics.sessions, () => this.sessions.count)
    metrics.observe(shareMetrics.sessionPartitions, () => this.sessions.partitionCount)
    metrics.observeAll?.(shareMetrics.inFlight, () => this.#series(({ lockedCount }) => lockedCount))
    metrics.observeAll?.(shareMetrics.delayed, () => this.#series(({ delayedCount }) => delayedCount))
  }

  configOf(groupId: string): ShareGroupConfig {
    return (this.#groups.get(groupId)?.config ?? this.#context.configOf(groupId))()
  }

  /** Opens a session, or throws a `KafkaError`. If it replaces an earlier session, the member keeps its locks. */
  openSession(groupId: string, memberId: string, connectionId: number): ShareSession {
    const session = this.sessions.open(groupId, memberId, connectionId)
    for (const partition of this.#groups.get(groupId)?.partitions.values() ?? []) partition.verify()
    return session
  }

  /** Closes a session and releases the member's records. */
  closeSession(session: ShareSession): void {
    if (session.isClosed) return
    this.sessions.close(session)
    for (const partition of [...(this.#groups.get(session.groupId)?.partitions.values() ?? [])]) {
      partition.releaseMember(session.memberId)
      this.#closeIfUnused(partition)
    }
  }

  /**
   * Returns a share partition, and starts loading it if necessary. Throws a `KafkaError` if this broker does not lead
   * the partition.
   */
  partitionOf({ groupId }: ShareSession, id: PartitionId): SharePartition {
    const key = partitionKey(id)
    const known = this.#groups.get(groupId)?.partitions.get(key)
    if (known !== undefined) return known
    const partition = this.#led(id)
    const group = this.#groups.get(groupId) ?? { config: this.#context.configOf(groupId), partitions: new Map() }
    const made: SharePartition = new SharePartition({
      groupId,
      partition,
      context: this.#context,
      config: group.config,
      onIdle: () => this.#closeIfUnused(made),
      onClosed: () => {
        group.partitions.delete(key)
        if (group.partitions.size === 0) this.#groups.delete(groupId)
      },
    })
    this.#groups.set(groupId, group)
    group.partitions.set(key, made)
    return made
  }

  /** Applies acknowledgements (see `SharePartition`). Throws a `KafkaError` if they are invalid. */
  acknowledge(
    { groupId, memberId, caller }: ShareSession,
    id: PartitionId,
    acknowledgements: readonly Acknowledgement[],
  ): Promise<KafkaError | undefined> {
    const partition = this.#groups.get(groupId)?.partitions.get(partitionKey(id))
    if (partition !== undefined) {
      partition.lastCaller = caller
      return partition.acknowledge(memberId, acknowledgements)
    }
    this.#led(id)
    throw new KafkaError('INVALID_RECORD_STATE', NO_LOCKS)
  }

  async fetch(session: ShareSession, all: readonly SharePartition[], asked: FetchFromQueues): Promise<FetchOutcomes> {
    const { connectionId, maxWaitMs, maxRecords, maxBytes, isStrict } = asked
    // Each request starts at a different partition, so that a busy one does not starve the rest.
    const turn = session.epoch % Math.max(1, all.length)
    const partitions = [...all.slice(turn), ...all.slice(0, turn)]
    for (const partition of all) partition.lastCaller = session.caller
    const fetch = new ShareFetch({
      clock: this.#context.parts.clock,
      partitions,
      maxWaitMs,
      servedTurn: session.servedTurn,
      limits: { memberId: session.memberId, maxRecords, maxBytes, isStrict },
      isSessionClosed: () => session.isClosed,
    })
    const running = this.#fetches.get(connectionId) ?? new Set()
    this.#fetches.set(connectionId, running.add(fetch))
    try {
      // With delays or priorities, the bytes in the log say nothing about which records are due, so `minBytes` is
      // ignored.
      const wantsBytes = asked.minBytes > 1 && !looksAhead(this.configOf(session.groupId))
      if (wantsBytes && maxWaitMs > 0) await this.#awaitBytes(session, partitions, asked)
      const outcomes = await fetch.run()
      if (outcomes.size > 0) session.servedTurn = ++this.#servedCount
      return outcomes
    } finally {
      if (running.delete(fetch) && running.size === 0) this.#fetches.delete(connectionId)
    }
  }

  endWaits(connectionId: number): void {
    for (const fetch of this.#fetches.get(connectionId) ?? []) fetch.end()
  }

  connectionClosed(connectionId: number): void {
    for (const session of this.sessions.ofConnection(connectionId)) this.closeSession(session)
  }

  stop(): void {
    this.#isStopped = true
    this.#context.states.stop()
    for (const partition of [...this.#partitions()]) partition.close()
  }

  /** Waits for `minBytes`, like a consumer that fetches from the next available offsets. */
  async #awaitBytes(session: ShareSession, all: readonly SharePartition[], asked: FetchFromQueues): Promise<void> {
    const { replicas } = this.#context.parts
    const { maxWaitMs, connectionId: ownerId } = asked
    const minBytes = Math.min(asked.minBytes, asked.maxBytes)
    const partitions = all.flatMap(({ id, nextOffset: fetchOffset }) =>
      fetchOffset === undefined
        ? []
        : [{ ...id, fetchOffset, currentLeaderEpoch: -1, lastFetchedEpoch: -1, maxBytes: minBytes }],
    )
    const isolation = this.configOf(session.groupId).isReadCommitted ? 'read-committed' : 'read-uncommitted'
    const reader = { kind: 'consumer', isolation } as const
    replicas.release(await replicas.fetch({ maxWaitMs, minBytes, maxBytes: minBytes, reader, ownerId, partitions }))
  }

  #led({ topicId, partition: number }: PartitionId) {
    const partition = this.#isStopped ? undefined : this.#context.parts.replicas.get(topicId, number)
    const rejection = partition?.requestError()
    if (partition === undefined || rejection !== undefined) throw new KafkaError(rejection ?? 'NOT_LEADER_OR_FOLLOWER')
    return partition
  }

  #closeIfUnused(partition: SharePartition): void {
    if (partition.isIdle && !this.sessions.hasGroup(partition.id.groupId)) partition.close()
  }

  *#partitions(): Generator<SharePartition> {
    for (const { partitions } of this.#groups.values()) yield* partitions.values()
  }

  #series(read: (partition: SharePartition) => number) {
    return Array.from(this.#partitions(), (each) => ({
      labels: { group: each.id.groupId, topic: each.partition.topic, partition: String(each.id.partition) },
      value: read(each),
    }))
  }
}
