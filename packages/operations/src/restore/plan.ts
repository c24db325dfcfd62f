import type { ServiceState } from '@ottla/client/service-topics'
import type { RestorePlan, SavedLink, SavedMetadata, SavedRecord, SavedTopic } from '@ottla/tiered-storage/recovery'

export interface PlannedTopic extends SavedTopic {
  /** The partitions that have remote segments. */
  readonly plans: readonly RestorePlan[]
  /** The records in the snapshot, by partition. */
  readonly records: readonly (readonly SavedRecord[])[]
  /** The state of a service that the topic holds. */
  readonly part: ServiceState['part']
}

export interface PlannedGroup {
  readonly groupId: string
  readonly isShare: boolean
  /** The topic that the group's SQL query fills again. */
  readonly output?: string | undefined
  readonly offsets: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
}

export interface ClusterPlan extends Omit<SavedMetadata, 'topics' | 'links'> {
  /** The time of the snapshot's oldest part. */
  readonly savedMs: number
  readonly topics: readonly PlannedTopic[]
  readonly groups: readonly PlannedGroup[]
  /** The offsets in topics that exist only once the links are restored. */
  readonly linkedGroups: readonly PlannedGroup[]
  readonly links: readonly SavedLink['settings'][]
  /** Describes how the restored transactions and services continue. */
  readonly notes: readonly string[]
  /** The segments and parts that should be in the store, and are missing or corrupt. */
  readonly losses: readonly string[]
}
