export type { AppendOutcome, CoordinatorLog } from './coordinator-log.ts'
export type {
  AssignorInput,
  AssignorMember,
  GroupAssignment,
  PartitionAssignor,
} from './group/consumer/assignors/assignor.ts'
export type { ConsumerConfig, ConsumerGroupConfig, MigrationPolicy } from './group/consumer/consumer-config.ts'
export type { GroupConfig } from './group/group-config.ts'
export type { GroupProgress } from './group/group-progress.ts'
export type { GroupRequestContext } from './group/group-request-context.ts'
export { GroupShard, type GroupShardOptions, type GroupTally } from './group/group-shard.ts'
export { COPIED_OFFSET_EPOCH } from './group/offsets/committed-offset.ts'
export type { OffsetsWanted } from './group/offsets/offset-operations.ts'
export type { Initialization, StateChanges } from './group/share/share-group-states.ts'
export type { StreamsConfig, StreamsGroupConfig } from './group/streams/streams-config.ts'
export type { StreamsHeartbeatResult } from './group/streams/streams-protocol.ts'
export type { TopicView } from './group/topic-view.ts'
export type { GroupMeter, RuntimeMeter } from './meters.ts'
export { PartitionRuntime, type PartitionRuntimeOptions, type RuntimeStatus } from './partition-runtime.ts'
export { compileLinearRegex, type LinearRegex, MAX_PROGRAM_SIZE, STEPS_PER_TURN } from './regex/linear-regex.ts'
export type {
  CoordinatorRecord,
  Operation,
  Outcome,
  ReplayedRecord,
  Shard,
  TransactionalProducer,
  TransactionGuard,
} from './shard.ts'
export { ShardTimers } from './shard-timers.ts'
export { LAST_OFFSET, type OffsetRange, type OffsetRun, OffsetRuns } from './share/offset-runs.ts'
export { type SharePartitionId, sharePartitionKey } from './share/share-state-records.ts'
export { ShareStateShard, type StateChange, type StateSummary, type StoredState } from './share/share-state-shard.ts'
export { DeliveryState, type StateBatch } from './share/stored-deliveries.ts'
export type { EndRequest, ProducerIdAndEpoch } from './transaction/decisions.ts'
export type { DecidedEnd, TransactionEffects } from './transaction/markers.ts'
export type { TopicPartitions } from './transaction/partition-set.ts'
export type { Transaction } from './transaction/transaction.ts'
export type { TransactionConfig } from './transaction/transaction-config.ts'
export {
  type AddRequest,
  type BeginRequest,
  isState,
  NO_PRODUCER,
  type ProducerAnswer,
  type TransactionFilter,
  TransactionShard,
  type TransactionShardOptions,
} from './transaction/transaction-shard.ts'
export type { LoggedProducer, TransactionEnd } from './transactional-producers.ts'
