import type { Clock } from '@ottla/platform'
import { KafkaError, type Uuid } from '@ottla/protocol'
import type { CoordinatorRecord, Outcome } from '../../shard.ts'
import { NO_PARTITIONS, type TopicPartitions } from '../consumer/partitions.ts'
import type { TopicView } from '../topic-view.ts'
import { allPartitions, filtered, unionOf, without } from './partition-sets.ts'
import type { ShareConfig } from './share-config.ts'
import { ShareGroup } from './share-group.ts'
import { type StatePartitions, shareEpochRecord, statePartitionsRecord } from './share-records.ts'

export interface ShareGroupStatesOptions {
  /** All groups of the shard, of every type. */
  readonly groups: ReadonlyMap<string, object>
  /** Finds a share group. Throws if the id belongs to a group of another type. */
  readonly find: (groupId: string) => ShareGroup | undefined
  readonly clock: Clock
  readonly config: () => ShareConfig
  readonly topics: () => TopicView
}

/** The partitions for which the share coordinator must create state. */
export interface Initialization {
  readonly stateEpoch: number
  readonly partitions: TopicPartitions
  /**
   * The subset of `partitions` that were added to a topic that the group already consumes. They start at offset 0,
   * because `share.auto.offset.reset` would skip records written before the group noticed them (KAFKA-20742).
   */
  readonly added?: TopicPartitions
}

/** The changes that the share coordinator made for an admin request. */
export interface StateChanges {
  readonly initialized?: TopicPartitions
  readonly deleted?: readonly Uuid[]
}

/**
 * Tracks the partitions for which the share coordinator has state of a share group. Each change has three steps: the
 * group records its intent, the broker calls the share coordinator, and the group records the result. A crash therefore
 * never leaves orphaned state.
 *
 * After `beginAltering` or `beginDeleting`, the caller must call `endChange`.
 */
export class ShareGroupStates {
  readonly #options: ShareGroupStatesOptions

  constructor(options: ShareGroupStatesOptions) {
    this.#options = options
  }

  /** Whether a share group with this id exists and has partition state. */
  hasState(groupId: string): boolean {
    const group = this.#options.groups.get(groupId)
    return group instanceof ShareGroup && group.hasState
  }

  initializedOf(groupId: string): Outcome<TopicPartitions> {
    const group = this.#options.groups.get(groupId)
    return { records: [], response: group instanceof ShareGroup ? group.statePartitions.initialized : NO_PARTITIONS }
  }

  /** Whether the group has ever had a member. */
  wasJoined(groupId: string): Outcome<boolean> {
    const group = this.#options.groups.get(groupId)
    return { records: [], response: group instanceof ShareGroup && group.assignmentEpoch > 0 }
  }

  /** Starts initializing the subscribed partitions that have no state, as part of a heartbeat. Appends to `records`. */
  beginInitializing(
    group: ShareGroup,
    subscribed: TopicPartitions,
    stateEpoch: number,
    records: CoordinatorRecord[],
  ): Initialization | undefined {
    const { clock, config } = this.#options
    const { initializing, initialized } = group.statePartitions
    const missing = without(subscribed, initialized)
    const isRetryDue = clock.monotonicMs() - group.initializingSinceMs >= config().initializeRetryIntervalMs
    const partitions = isRetryDue ? missing : without(missing, initializing)
    if (partitions.size === 0 || group.stateChangeCount > 0) return undefined
    records.push(this.#initializingRecord(group, partitions))
    const isAdded = (topicId: Uuid, partition: number) =>
      initialized.has(topicId) || initializing.get(topicId)?.has(partition) === false
    return { stateEpoch, partitions, added: filtered(partitions, isAdded) }
  }

  /** Records that the broker is about to send an initialization request to the share coordinator. */
  noteAsked(groupId: string): void {
    const group = this.#options.groups.get(groupId)
    if (group instanceof ShareGroup) group.initializingSinceMs = this.#options.clock.monotonicMs()
  }

  initialized(groupId: string, partitions: TopicPartitions): Outcome<void> {
    const group = this.#options.find(groupId)
    return {
      records: group === undefined ? [] : [this.#doneRecord(group, { initialized: partitions })],
      response: undefined,
    }
  }

  /**
   * Starts altering a group's offsets, and creates the group if needed. Responds with the new state epoch, which fences
   * pending writes of partition leaders. It is above `storedEpoch`, the highest state epoch of the partitions.
   */
  beginAltering(groupId: string, partitions: TopicPartitions, storedEpoch = 0): Outcome<number> {
    const group = this.#options.find(groupId) ?? new ShareGroup(groupId)
    checkEmpty(group)
    const epoch = Math.max(group.epoch, storedEpoch) + 1
    const missing = without(partitions, group.statePartitions.initialized)
    const records = [shareEpochRecord(groupId, epoch, group.metadataHash), this.#initializingRecord(group, missing)]
    return { records, response: epoch, committed: () => this.#countChange(groupId, 1) }
  }

  /** Starts deleting the state of the given topics, or of all. Responds with the partitions to delete. */
  beginDeleting(groupId: string, topicIds: ReadonlySet<Uuid> | 'all'): Outcome<TopicPartitions> {
    const group = this.#options.find(groupId)
    if (group === undefined) throw new KafkaError('GROUP_ID_NOT_FOUND', `Group ${groupId} not found.`)
    checkEmpty(group)
    const { initializing, initialized, deleting } = group.statePartitions
    const topics = this.#options.topics()
    const toDelete = new Map<Uuid, ReadonlySet<number>>()
    for (const topicId of [...initialized.keys(), ...initializing.keys(), ...deleting]) {
      if (topicIds !== 'all' && !topicIds.has(topicId)) continue
      toDelete.set(topicId, allPartitions(topics.byName(topics.nameOf(topicId) ?? '')?.partitionCount ?? 0))
    }
    const isKept = (topicId: Uuid) => !toDelete.has(topicId)
    const record = this.#record(group, {
      initializing: filtered(initializing, isKept),
      initialized: filtered(initialized, isKept),
      deleting: new Set([...deleting, ...toDelete.keys()]),
    })
    return { records: [record], response: toDelete, committed: () => this.#countChange(groupId, 1) }
  }

  endChange(groupId: string, changes: StateChanges): Outcome<void> {
    this.#countChange(groupId, -1)
    const group = this.#options.find(groupId)
    return { records: group === undefined ? [] : [this.#doneRecord(group, changes)], response: undefined }
  }

  /**
   * Adjusts the count of running admin changes. It is clamped at 0, because a change may have begun before the shard
   * was reloaded.
   */
  #countChange(groupId: string, step: number): void {
    const group = this.#options.groups.get(groupId)
    if (group instanceof ShareGroup) group.stateChangeCount = Math.max(0, group.stateChangeCount + step)
  }

  #initializingRecord(group: ShareGroup, partitions: TopicPartitions): CoordinatorRecord {
    const { initializing, initialized, deleting } = group.statePartitions
    return this.#record(group, {
      initializing: unionOf([initializing, partitions]),
      initialized,
      deleting: new Set([...deleting].filter((topicId) => !partitions.has(topicId))),
    })
  }

  /** Builds the record for a completed change. A partition that was deleted during its initialization stays deleted. */
  #doneRecord(group: ShareGroup, { initialized: done = NO_PARTITIONS, deleted = [] }: StateChanges): CoordinatorRecord {
    const { initializing, initialized, deleting } = group.statePartitions
    const left = without(initializing, done)
    return this.#record(group, {
      initializing: left,
      initialized: unionOf([initialized, without(initializing, left)]),
      deleting: new Set([...deleting].filter((topicId) => !deleted.includes(topicId))),
    })
  }

  #record({ groupId }: ShareGroup, partitions: StatePartitions): CoordinatorRecord {
    const topics = this.#options.topics()
    return statePartitionsRecord(groupId, partitions, (topicId) => topics.nameOf(topicId))
  }
}

function checkEmpty(group: ShareGroup): void {
  if (!group.isEmpty) throw new KafkaError('NON_EMPTY_GROUP')
}
