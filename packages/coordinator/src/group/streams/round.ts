import type { Decision } from '../decision.ts'
import type { StreamsGroupConfig } from './streams-config.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { TopicPlan } from './topic-plan.ts'
import type { Topology } from './topology.ts'

export interface HashedPlan extends TopicPlan {
  readonly metadataHash: bigint
}

/** The context shared by the steps of one streams group operation. */
export interface Round {
  readonly group: StreamsGroup
  readonly topology: Topology
  readonly plan: HashedPlan
  readonly settings: StreamsGroupConfig
  readonly decision: Decision
}
