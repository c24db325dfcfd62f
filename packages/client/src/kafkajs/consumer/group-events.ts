import type { Clock } from '@ottla/platform'
import { errorNameOf } from '@ottla/protocol'
import {
  type FetchResponse,
  fetchApi,
  type HeartbeatRequest,
  type HeartbeatResponse,
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  type OffsetCommitRequest,
  type OffsetCommitResponse,
  offsetCommitApi,
  type SyncGroupResponse,
  syncGroupApi,
} from '@ottla/protocol/messages'
import type { Exchange, ExchangeObserver } from '../../connection/connection.ts'
import type { OffsetToCommit } from '../../consumer/consumer.ts'
import { decodeAssignment } from '../../consumer/group/consumer-protocol.ts'
import type { MetadataSnapshot } from '../../metadata-snapshot.ts'
import type { EventEmitter } from '../event-emitter.ts'
import type { Logger } from '../types/config.ts'
import type { ConsumerEvents } from '../types/events.ts'
import { type OffsetTracker, offsetsByTopic } from './offset-tracker.ts'

export interface GroupEventsOptions {
  readonly emitter: EventEmitter
  readonly events: ConsumerEvents
  readonly clock: Clock
  readonly logger: Logger
  readonly groupId: string
  readonly tracker: OffsetTracker
  /** Returns the cluster metadata, or `undefined` while the consumer is disconnected. */
  readonly metadata: () => MetadataSnapshot | undefined
  readonly topics: () => readonly string[]
}

const rebalancing: ReadonlySet<string> = new Set(['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION'])

/** Derives KafkaJS's group and fetch events from a consumer's requests and responses. */
export class GroupEvents implements ExchangeObserver {
  readonly #options: GroupEventsOptions
  #joinSinceMs: number | undefined
  #joined: JoinGroupResponse | undefined
  /** The last generation for which REBALANCING was emitted. */
  #reportedGeneration = -1
  readonly #manualCommits = new Set<readonly OffsetToCommit[]>()

  constructor(options: GroupEventsOptions) {
    this.#options = options
  }

  onSent(exchange: Exchange): void {
    const { emitter, events, clock } = this.#options
    if (exchange.api.key === joinGroupApi.key) this.#joinSinceMs ??= clock.monotonicMs()
    else if (exchange.api.key === fetchApi.key && emitter.has(events.FETCH_START)) {
      emitter.emit(events.FETCH_START, { nodeId: this.#nodeOf(exchange) })
    }
  }

  onAnswered(exchange: Exchange, response: unknown): void {
    const { api, request } = exchange
    if (api.key === fetchApi.key) this.#onFetched(exchange, response as FetchResponse)
    else if (api.key === heartbeatApi.key) {
      this.#onHeartbeat(request as HeartbeatRequest, response as HeartbeatResponse)
    } else if (api.key === offsetCommitApi.key) {
      this.#onCommitted(request as OffsetCommitRequest, response as OffsetCommitResponse)
    } else if (api.key === joinGroupApi.key) {
      if ((response as JoinGroupResponse).errorCode === 0) this.#joined = response as JoinGroupResponse
    } else if (api.key === syncGroupApi.key) this.#onSynced(response as SyncGroupResponse)
  }

  onTimedOut(): void {}

  /** KafkaJS reports the partitions of `commitOffsets` as numbers with their metadata, and those of automatic commits as strings. */
  async duringManualCommit(offsets: readonly OffsetToCommit[], commit: () => Promise<void>): Promise<void> {
    this.#manualCommits.add(offsets)
    try {
      await commit()
    } finally {
      this.#manualCommits.delete(offsets)
    }
  }

  #onFetched(exchange: Exchange, { responses }: FetchResponse): void {
    const { emitter, events, clock } = this.#options
    if (!emitter.has(events.FETCH)) return
    const withRecords = responses.flatMap(({ partitions }) => partitions.filter(({ records }) => records?.length))
    emitter.emit(events.FETCH, {
      numberOfBatches: withRecords.length,
      duration: Math.round(clock.monotonicMs() - exchange.sentMs),
      nodeId: this.#nodeOf(exchange),
    })
  }

  #onHeartbeat({ memberId, generationId }: HeartbeatRequest, { errorCode }: HeartbeatResponse): void {
    const { emitter, events, groupId } = this.#options
    if (errorCode !== 0) this.#onRejected(errorCode, memberId, generationId)
    else emitter.emit(events.HEARTBEAT, { groupId, memberId, groupGenerationId: generationId })
  }

  #onCommitted(request: OffsetCommitRequest, response: OffsetCommitResponse): void {
    const { emitter, events, groupId, tracker } = this.#options
    const { memberId, generationIdOrMemberEpoch: groupGenerationId } = request
    const rejected = new Set<string>()
    for (const { name, partitions } of response.topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        if (errorCode === 0) continue
        rejected.add(`${partitionIndex} ${name}`)
        this.#onRejected(errorCode, memberId, groupGenerationId)
      }
    }
    const committed = request.topics.flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partitionIndex: partition, committedOffset: offset }) =>
        rejected.has(`${partition} ${topic}`) ? [] : [{ topic, partition, offset }],
      ),
    )
    for (const one of committed) tracker.setCommitted(one, one.offset)
    if (committed.length === 0 || !emitter.has(events.COMMIT_OFFSETS)) return
    const manual = [...this.#manualCommits].flat()
    const topics = offsetsByTopic(committed).topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((one) => {
        const partition = Number(one.partition)
        const given = manual.find((each) => each.topic === topic && each.partition === partition)
        return String(given?.offset) === one.offset ? { ...one, partition, metadata: given?.metadata || null } : one
      }),
    }))
    emitter.emit(events.COMMIT_OFFSETS, { groupId, memberId, groupGenerationId, topics })
  }

  #onRejected(errorCode: number, memberId: string, generationId: number): void {
    const { emitter, events, groupId, logger } = this.#options
    if (generationId <= this.#reportedGeneration || !rebalancing.has(errorNameOf(errorCode))) return
    this.#reportedGeneration = generationId
    logger.info('The group is rebalancing, re-joining', { groupId, memberId })
    emitter.emit(events.REBALANCING, { groupId, memberId })
  }

  #onSynced({ errorCode, assignment }: SyncGroupResponse): void {
    const { emitter, events, groupId, logger, clock, topics } = this.#options
    const joined = this.#joined
    if (errorCode !== 0 || joined === undefined) return
    const { memberId, leader: leaderId, protocolName, generationId } = joined
    const { partitions: given } = decodeAssignment(assignment)
    const subscribed = topics()
    const isSubscribed = ({ topic }: { readonly topic: string }) => subscribed.includes(topic)
    const unsubscribed = given.filter((one) => !isSubscribed(one)).map(({ topic }) => topic)
    if (unsubscribed.length > 0) {
      emitter.emit(events.RECEIVED_UNSUBSCRIBED_TOPICS, {
        groupId,
        generationId,
        memberId,
        topicsSubscribed: [...subscribed],
        topicsNotSubscribed: unsubscribed,
        assignedTopics: given.map(({ topic }) => topic),
      })
    }
    const payload = {
      groupId,
      memberId,
      leaderId,
      isLeader: leaderId === memberId,
      groupProtocol: protocolName,
      memberAssignment: Object.fromEntries(
        given.filter(isSubscribed).map(({ topic, partitions }) => [topic, [...partitions].sort((a, b) => a - b)]),
      ),
      duration: Math.round(clock.monotonicMs() - (this.#joinSinceMs ?? clock.monotonicMs())),
    }
    this.#joinSinceMs = undefined
    logger.info('Consumer has joined the group', payload)
    emitter.emit(events.GROUP_JOIN, payload)
  }

  /** Returns a broker's node id as a string. KafkaJS's types declare a number, but its events contain a string. */
  #nodeOf({ host, port }: Exchange): string {
    for (const broker of this.#options.metadata()?.brokers.values() ?? []) {
      if (broker.host === host && broker.port === port) return String(broker.id)
    }
    return '-1'
  }
}
