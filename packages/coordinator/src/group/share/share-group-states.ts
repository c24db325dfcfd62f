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
  /** The groups of the shard, of every type. */
  readonly groups: ReadonlyMap<string, object>
  /** Throws where the id belongs to a group of another type. */
  readonly find: (groupId: string) => ShareGroup | undefined
  readonly clock: Clock
  readonly config: () => ShareConfig
  readonly topics: () => TopicView
}

/** Partitions whose state the share coordinator is to create. */
export interface Initialization {
  readonly stateEpoch: number
  readonly partitions: TopicPartitions
  /**
   * Those of `partitions` that were added to a topic that the group already reads. They start at offset 0, because
   * `share.auto.offset.reset` would skip what was written before the group noticed them (KAFKA-20742).
   */
  readonly added?: TopicPartitions
}

/** What the share coordinator has done for an administrator. */
export interface StateChanges {
  readonly initialized?: TopicPartitions
  readonly deleted?: readonly Uuid[]
}

/**
 * For which partitions the share coordinator has state of a group. Every change takes three steps: the group notes its intent,
 * the broker asks the share coordinator, and the group notes the result. So a crash never leaves state that no group knows of.
 *
 * After `beginAltering` and `beginDeleting` the caller must call `endChange`.
 */
export class ShareGroupStates {
  readonly #options: ShareGroupStatesOptions

  constructor(options: ShareGroupStatesOptions) {
    this.#options = options
  }

  /** Whether there is a share group of this id that has state. */
  hasState(groupId: string): boolean {
    const group = this.#options.groups.get(groupId)
    return group instanceof ShareGroup && group.hasState
  }

  initializedOf(groupId: string): Outcome<TopicPartitions> {
    const group = this.#options.groups.get(groupId)
    return { records: [], response: group instanceof ShareGroup ? group.statePartitions.initialized : NO_PARTITIONS }
  }

  /** Part of a heartbeat: adds to `records`. */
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

  /** The broker is about to ask the share coordinator. */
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

  /** Creates the group where there is none. Answers with the state epoch, which fences what leaders still write. */
  beginAltering(groupId: string, partitions: TopicPartitions): Outcome<number> {
    const group = this.#options.find(groupId) ?? new ShareGroup(groupId)
    checkEmpty(group)
    const epoch = group.epoch + 1
    const missing = without(partitions, group.statePartitions.initialized)
    const records = [shareEpochRecord(groupId, epoch, group.metadataHash), this.#initializingRecord(group, missing)]
    return { records, response: epoch, committed: () => this.#countChange(groupId, 1) }
  }

  /** Answers with the partitions whose state is to be deleted: of these topics, or of all. */
  beginDeleting(groupId: string, topicIds: ReadonlySet<Uuid> | 'all'): Outcome<TopicPartitions> {
    const group = this.#options.find(groupId)
    if (group === undefined) throw new KafkaError('GROUP_ID_NOT_FOUND', `Group ${groupId} not found.`)
    checkEmpty(group)
    const { initializing, initialized, deleting } = group.statePartitions
    const topics = this.#options.topics()
    const doomed = new Map<Uuid, ReadonlySet<number>>()
    for (const topicId of [...initialized.keys(), ...initializing.keys(), ...deleting]) {
      if (topicIds !== 'all' && !topicIds.has(topicId)) continue
      doomed.set(topicId, allPartitions(topics.byName(topics.nameOf(topicId) ?? '')?.partitionCount ?? 0))
    }
    const isKept = (topicId: Uuid) => !doomed.has(topicId)
    const record = this.#record(group, {
      initializing: filtered(initializing, isKept),
      initialized: filtered(initialized, isKept),
      deleting: new Set([...deleting, ...doomed.keys()]),
    })
    return { records: [record], response: doomed, committed: () => this.#countChange(groupId, 1) }
  }

  endChange(groupId: string, changes: StateChanges): Outcome<void> {
    this.#countChange(groupId, -1)
    const group = this.#options.find(groupId)
    return { records: group === undefined ? [] : [this.#doneRecord(group, changes)], response: undefined }
  }

  /** A change may have begun in an earlier life of the shard. */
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

  /** A partition that was deleted while it was initialized does not come back. */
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
