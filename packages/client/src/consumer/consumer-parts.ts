import type { Cluster } from '../cluster.ts'
import { isWithoutEffect } from '../config/client-settings.ts'
import { type ConfigOf, type OptionsOf, parseSettings } from '../config/parse-settings.ts'
import { ClientError } from '../errors.ts'
import { bytes, type Deserializer } from '../serde/index.ts'
import { Assignment, type RebalanceHandlers } from './assignment.ts'
import type { Assignor } from './assignors/index.ts'
import { consumerSettings } from './consumer-settings.ts'
import { FailedRecords, type SendRecord } from './failed-records.ts'
import { Fetcher, fetcherSettings } from './fetch/fetcher.ts'
import { RecordSource } from './fetch/record-source.ts'
import { retryLater } from './fetch/retry-later.ts'
import { ClassicConsumer } from './group/classic-consumer.ts'
import { ConsumerGroupMember } from './group/consumer-group-member.ts'
import { coordinatorLink } from './group/coordinator-link.ts'
import type { CoordinatorLink } from './group/group-protocol.ts'
import type { Membership } from './group/membership.ts'
import { StandaloneConsumer } from './group/standalone-consumer.ts'
import { warnOfIneffectiveSettings } from './ineffective-settings.ts'
import { OffsetCommitter } from './offsets/offset-committer.ts'
import { type OffsetReset, type OffsetResetText, parseOffsetReset } from './offsets/offset-reset.ts'
import { PositionFinder } from './offsets/position-finder.ts'
import { RecordDecoder, type UndecodableRecords } from './record-decoder.ts'
import { Subscription } from './subscription.ts'
import { TopicLookup } from './topic-lookup.ts'
import { readSelection, type TopicDeserializers, type TopicSelection } from './topics.ts'

/**
 * The options of `client.consumer`: Kafka's consumer settings, in camelCase or under their dotted names, and the
 * options below.
 */
export interface ConsumerOptions<K = Uint8Array, V = Uint8Array>
  extends OptionsOf<typeof consumerSettings>,
    RebalanceHandlers {
  /** The topics to subscribe to: typed topics, names or a pattern. */
  readonly topics?: TopicSelection | undefined
  /** The key deserializer for topics given by name or pattern. Defaults to raw bytes. */
  readonly key?: Deserializer<K> | undefined
  /** The value deserializer for topics given by name or pattern. Defaults to raw bytes. */
  readonly value?: Deserializer<V> | undefined
  /**
   * What happens to records that cannot be deserialized. By default, reading stops there. `{ deadLetterTopic }` writes them to
   * that topic unchanged, with the `failureHeaders`.
   */
  readonly undecodable?: UndecodableRecords | { readonly deadLetterTopic: string } | undefined
  /** Chooses the offset reset policy per topic, overriding `auto.offset.reset`. */
  readonly offsetResetOf?: ((topic: string) => OffsetResetText) | undefined
  /** How long a classic group waits for this member during a rebalance. Defaults to `max.poll.interval.ms`. */
  readonly rebalanceTimeoutMs?: number | undefined
  /** Aborting it ends loops and `run` after the current record. */
  readonly signal?: AbortSignal | undefined
}

const ownOptions = [
  ...['topics', 'key', 'value', 'undecodable', 'signal', 'onAssigned', 'onLeaving', 'onRevoked', 'onLost'],
  ...['offsetResetOf', 'rebalanceTimeoutMs'],
]

export interface ConsumerParts {
  readonly config: ConfigOf<typeof consumerSettings>
  readonly assignment: Assignment
  // biome-ignore lint/suspicious/noExplicitAny: each topic has its own record type
  readonly source: RecordSource<any, any>
  readonly fetcher: Fetcher
  readonly finder: PositionFinder
  readonly group: { readonly link: CoordinatorLink; readonly groupId: string } | undefined
  readonly committer: OffsetCommitter | undefined
  /** Returns the consumer's group membership, or `undefined` while partitions are assigned manually. */
  membership(): Membership | undefined
  subscribe(topics: TopicSelection): void
  /** Requests metadata for the topics subscribed by name, which auto-creates missing ones if that is allowed. */
  lookUpTopics(): void
  /** Adds retry topics to the subscription. */
  readAlso(topics: readonly string[]): void
  /** Sets or clears the dead letter topic for undecodable records. The option `undecodable` takes precedence. */
  deadLetterUndecodable(topic: string | undefined): void
  /** Whether the application has subscribed to topics or assigned partitions, even if none. */
  hasInput(): boolean
  assignByHand(): Promise<void>
  stop(): void
}

let consumerCount = 0

/** Builds a consumer's components from its options. Throws one `ClientError` that lists all invalid options. */
export function consumerParts<K, V>(
  cluster: Cluster,
  options: ConsumerOptions<K, V>,
  events: {
    readonly onData: () => void
    readonly onFailed: (error: unknown) => void
    readonly send: SendRecord | undefined
  },
): ConsumerParts {
  const config = parseSettings(consumerSettings, options, {
    owner: 'consumer',
    others: ownOptions,
    withoutEffect: isWithoutEffect,
  })
  warnOfIneffectiveSettings(cluster.logger, options, config)
  consumerCount += 1
  const name = String(consumerCount)
  const { groupId } = config
  const { onFailed, onData } = events
  const isCommittedOnly = config.isolationLevel === 'read_committed'
  const link = groupId === undefined ? undefined : coordinatorLink(cluster, groupId, name)
  const group = link === undefined || groupId === undefined ? undefined : { link, groupId }
  let subscription: Subscription | undefined
  let deserializers: ReadonlyMap<string, TopicDeserializers> = new Map()
  let membership: Membership | undefined
  let stopKeepingFresh: (() => void) | undefined

  let isAssignedByHand = false

  const deadLettersIn = (deadLetterTopic: string): UndecodableRecords => {
    const failed = new FailedRecords({ deadLetterTopic }, { clock: cluster.clock, send: events.send })
    return (record, error) => failed.sendUndecodable(record, error)
  }
  const chosen = readUndecodable(options.undecodable, deadLettersIn)
  let undecodable = chosen ?? 'stop'
  const decoders = new Map<string, RecordDecoder<unknown, unknown>>()
  const common = { key: options.key ?? bytes(), value: options.value ?? bytes() }
  /** The retry topics of `run`. Their records are deserialized as records of their original topic. */
  const retryTopics = new Set<string>()
  const decoderOf = (topic: string): RecordDecoder<unknown, unknown> => {
    let decoder = decoders.get(topic)
    if (decoder === undefined) {
      const { key, value } = deserializers.get(topic) ?? common
      decoder = new RecordDecoder<unknown, unknown>(topic, {
        key,
        value,
        undecodable,
        ...(retryTopics.has(topic) && { decoderOf }),
      })
      decoders.set(topic, decoder)
    }
    return decoder
  }

  const finder = new PositionFinder({
    cluster,
    group,
    isCommittedOnly,
    onFailed,
    timeoutMs: config.defaultApiTimeoutMs,
    resetOf: (topic) => {
      // Records in a retry topic are already committed in their original topic, so starting later would lose them.
      const reset = retryTopics.has(topic) ? 'earliest' : (options.offsetResetOf?.(topic) ?? config.autoOffsetReset)
      return parseOffsetReset(reset) as OffsetReset
    },
    partitions: () => assignment.partitions,
    onFound: () => fetcher.pump(),
  })
  const fetcher = new Fetcher({
    ...fetcherSettings(config),
    cluster,
    onFailed,
    purpose: `fetch:${name}`,
    onData: onData,
    onLostPosition: (partition, truncatedTo) => finder.reset(partition, truncatedTo),
  })
  const source = new RecordSource<unknown, unknown>({
    decoderOf,
    turnRecords: config.maxPollRecords,
    onRoom: () => fetcher.pump(),
    onUnavailable: (partition, error) => retryLater(cluster, partition, error),
  })
  const committer =
    group === undefined
      ? undefined
      : new OffsetCommitter({
          cluster,
          ...group,
          timeoutMs: config.defaultApiTimeoutMs,
          membership: () => membership,
          assigned: (partition) => (assignment.has(partition) ? assignment.get(partition) : undefined),
        })
  const assignment: Assignment = new Assignment({
    cluster,
    config,
    handlers: options,
    fetcher,
    source,
    finder,
    committer,
  })

  const subscribedNames = () => (membership === undefined ? [] : (subscription?.names ?? []))
  const lookup = new TopicLookup({
    cluster,
    topics: () => [...subscribedNames(), ...assignment.partitions.map(({ topic }) => topic)],
    allowAutoTopicCreation: config.allowAutoCreateTopics,
    onRejected: onFailed,
  })

  const join = (): Membership => {
    const shared = { cluster, owner: assignment, onFailed, subscription: () => subscription as Subscription }
    if (group === undefined) return new StandaloneConsumer(shared)
    const rackId = config.clientRack === '' ? null : config.clientRack
    const member = { ...shared, ...group, rackId, groupInstanceId: config.groupInstanceId, logger: cluster.logger }
    if (config.groupProtocol === 'consumer') {
      return new ConsumerGroupMember({
        ...member,
        sessionTimeoutMs: config.sessionTimeoutMs,
        rebalanceTimeoutMs: config.maxPollIntervalMs,
        remoteAssignor: config.groupRemoteAssignor,
      })
    }
    return new ClassicConsumer({
      ...member,
      sessionTimeoutMs: config.sessionTimeoutMs,
      rebalanceTimeoutMs: options.rebalanceTimeoutMs ?? config.maxPollIntervalMs,
      heartbeatIntervalMs: config.heartbeatIntervalMs,
      assignors: config.partitionAssignmentStrategy as readonly Assignor[],
    })
  }

  const subscribe = (topics: TopicSelection): void => {
    const selection = readSelection(topics)
    if (Array.isArray(selection.wanted) && selection.wanted.length === 0) {
      throw new ClientError('invalid-argument', 'there are no topics to subscribe to')
    }
    if (membership === undefined && assignment.partitions.length > 0) {
      throw new ClientError(
        'invalid-state',
        'cannot subscribe while partitions are assigned manually: call assign([]) first',
      )
    }
    deserializers = new Map([...deserializers, ...selection.deserializers])
    decoders.clear()
    subscription = new Subscription(selection.wanted, { excludesInternal: config.excludeInternalTopics })
    if (retryTopics.size > 0) subscription = subscription.with([...retryTopics])
    membership ??= join()
    stopKeepingFresh ??= cluster.keepFresh(() => (subscription as Subscription).wantedMetadata, config.metadataMaxAgeMs)
  }
  if (options.topics !== undefined) subscribe(options.topics)

  return {
    config,
    assignment,
    source,
    fetcher,
    finder,
    group,
    committer,
    subscribe,
    membership: () => membership,
    lookUpTopics: () => lookup.start(subscribedNames()),
    readAlso(topics) {
      source.keepsBytes = true
      const isNew = topics.some((topic) => !retryTopics.has(topic))
      if (!isNew) return
      if (subscription === undefined) {
        throw new ClientError('invalid-state', 'retryTopics require a consumer that subscribes to topics')
      }
      for (const topic of topics) retryTopics.add(topic)
      decoders.clear()
      subscription = subscription.with(topics)
      membership?.resubscribe()
    },
    deadLetterUndecodable(topic) {
      const next = chosen ?? (topic === undefined ? 'stop' : deadLettersIn(topic))
      if (next === undecodable) return
      undecodable = next
      decoders.clear()
      // A partly read batch still uses the previous decoder, so fetch it again.
      for (const partition of assignment.partitions) if (partition.reading !== undefined) partition.rewind()
      fetcher.pump()
    },
    hasInput: () => subscription !== undefined || isAssignedByHand,
    async assignByHand() {
      isAssignedByHand = true
      const before = membership
      membership = undefined
      if (before === undefined) return
      await assignment.revoke(assignment.partitions)
      await before.leave('partitions are assigned by hand from now on')
    },
    stop() {
      stopKeepingFresh?.()
      lookup.stop()
      link?.close()
    },
  }
}

function readUndecodable(
  given: ConsumerOptions['undecodable'],
  deadLettersIn: (topic: string) => UndecodableRecords,
): UndecodableRecords | undefined {
  if (given === undefined || given === 'stop' || given === 'skip' || typeof given === 'function') return given
  if (typeof given?.deadLetterTopic === 'string') return deadLettersIn(given.deadLetterTopic)
  const expected = "'stop', 'skip', a function or { deadLetterTopic }"
  throw new ClientError('invalid-config', `undecodable=${JSON.stringify(given)}: expected ${expected}`)
}
