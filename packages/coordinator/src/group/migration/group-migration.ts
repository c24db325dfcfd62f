import { type Clock, type Logger, pushAll } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { ClassicGroup } from '../classic/classic-group.ts'
import { storedGroup } from '../classic/classic-records.ts'
import type { Rebalancing } from '../classic/rebalancing.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import type { ConsumerProtocol } from '../consumer/consumer-protocol.ts'
import type { Departure, Downgrade } from '../consumer/departure.ts'
import type { Decision } from '../decision.ts'
import type { GroupConfig } from '../group-config.ts'
import { groupMetadataRecord, groupTombstone } from '../group-records.ts'
import type { TopicView } from '../topic-view.ts'
import { downgradedGroup, mayDowngrade } from './downgrade.ts'
import { checkUpgrade, type UpgradedGroup, upgradedGroup } from './upgrade.ts'

export interface GroupMigrationOptions {
  readonly rebalancing: Rebalancing
  readonly consumer: ConsumerProtocol
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => GroupConfig
  readonly topics: () => TopicView
  readonly find: (groupId: string) => ConsumerGroup | undefined
}

/**
 * Migrates non-empty groups between the classic and the consumer protocol (KIP-848). A migration is one batch that
 * deletes the old group and creates the new one, and takes effect when it is replayed.
 */
export class GroupMigration {
  readonly #options: GroupMigrationOptions
  /**
   * The classic groups that downgrades in this process have created, keyed by the key buffer of the group's record.
   * They are kept because the record does not hold the group's full state.
   */
  readonly #decided = new WeakMap<Uint8Array, ClassicGroup>()

  constructor(options: GroupMigrationOptions) {
    this.#options = options
  }

  /**
   * Adds the records that upgrade a classic group to `decision`, and returns the consumer group that their replay will
   * produce. Throws GROUP_ID_NOT_FOUND if the group cannot be upgraded.
   */
  upgrade(classic: ClassicGroup, decision: Decision): ConsumerGroup {
    const { groupId, generation } = classic
    const { rebalancing, consumer, logger, find } = this.#options
    const { group, records } = this.#upgraded(classic)
    pushAll(decision.records, [groupTombstone(groupId), ...records])
    decision.afterCommit(() => {
      logger.info({ groupId, generation }, 'classic group has become a consumer group')
      rebalancing.rejectWaiters(classic)
      const changed = find(groupId)
      if (changed !== undefined) consumer.sessions.resume(changed)
    })
    return group
  }

  /**
   * Converts a classic group to a consumer group. A failure is logged, because consumers give up when they receive the
   * error, and the operator needs the reason.
   */
  #upgraded(classic: ClassicGroup): UpgradedGroup {
    const { consumer, logger, config, topics } = this.#options
    try {
      checkUpgrade(classic, config())
      return upgradedGroup(classic, topics(), (names) => consumer.hashOf(names))
    } catch (error) {
      if (error instanceof KafkaError) {
        logger.info({ groupId: classic.groupId, reason: error.message }, 'classic group cannot become a consumer group')
      }
      throw error
    }
  }

  /**
   * Downgrades a consumer group, or returns `undefined` if that is not possible. If `reason` is given, the classic
   * group starts a rebalance.
   */
  downgrade(group: ConsumerGroup, departure: Departure, reason: string | undefined): Downgrade | undefined {
    const { groupId, epoch } = group
    const { rebalancing, consumer, clock, logger, config, topics } = this.#options
    if (!mayDowngrade(group, departure, config())) return undefined
    const classic = downgradedGroup(group, departure, { topics: topics(), nowMs: clock.now() })
    if (classic === undefined) return undefined
    const memberIds = [...group.members.keys()]
    const record = groupMetadataRecord(groupId, storedGroup(classic))
    this.#decided.set(record.key, classic)
    const settled = () => {
      logger.info({ groupId, epoch }, 'consumer group has become a classic group')
      for (const memberId of memberIds) consumer.sessions.forget(groupId, memberId)
      rebalancing.takeOver(classic, reason)
    }
    return { records: [...group.tombstones(), record], settled }
  }

  /** Returns the classic group for a record key if this process wrote that record in a downgrade. */
  decidedBy(key: Uint8Array): ClassicGroup | undefined {
    return this.#decided.get(key)
  }
}
