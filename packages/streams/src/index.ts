export type { ApplicationResetOptions, ResetOptions, ResetResult } from './app/application-reset.ts'
export { resetApplication } from './app/application-reset.ts'
export type { CloseOptions, KafkaStreamsOptions } from './app/kafka-streams.ts'
export { KafkaStreams } from './app/kafka-streams.ts'
export type { RestoreEvent, StreamsListeners, StreamsState, ThreadFailureResponse } from './app/listeners.ts'
export type { StreamsMetric } from './app/monitoring/metrics.ts'
export type { ApplicationReport, InputReport, NodeReport, TaskReport, ThreadReport } from './app/monitoring/report.ts'
export type { StoreLag } from './app/monitoring/store-lags.ts'
export type { HttpOptions, RunOptions, StreamsFailurePolicy } from './app/run-options.ts'
export type { KeyPlacement, Pipeline, StreamsOptions } from './app/settings.ts'
export { TopicScan, type TopicScanOptions } from './app/topic-scan.ts'
export type { Called, CalledInBatches } from './dsl/calls.ts'
export { type Branched, BranchedKStream, type Branches } from './dsl/classes/branched-stream.ts'
export {
  CogroupedKStream,
  SessionWindowedCogroupedKStream,
  TimeWindowedCogroupedKStream,
} from './dsl/classes/cogrouped-stream.ts'
export { KGroupedStream, SessionWindowedKStream, TimeWindowedKStream } from './dsl/classes/grouped-stream.ts'
export { KGroupedTable } from './dsl/classes/grouped-table.ts'
export { KStream, type PrintOptions } from './dsl/classes/stream.ts'
export { GlobalKTable, KTable } from './dsl/classes/table.ts'
export type { TableJoined } from './dsl/foreign-key-joins.ts'
export * from './dsl/options.ts'
export type { StreamJoined } from './dsl/stream-joins.ts'
export type { BuilderOptions, TopicsToRead } from './dsl/streams-builder.ts'
export { StreamsBuilder } from './dsl/streams-builder.ts'
export type { Suppressed } from './dsl/suppress.ts'
export type { InnerJoined, Joined } from './dsl/table-joins.ts'
export type { Deduplicated, Expired, TimedStepOptions, Unmatched } from './dsl/timed-steps.ts'
export type { Duration } from './duration.ts'
export type { StreamsErrorKind } from './errors.ts'
export { StreamsError } from './errors.ts'
export type { Optimization } from './graph/graph.ts'
export type { MaybePromise } from './maybe-promise.ts'
export type { Aggregator, Initializer, Reducer } from './operators/aggregates/aggregate.ts'
export type { Merger } from './operators/aggregates/session-aggregate.ts'
export type { CallInput } from './operators/call.ts'
export type { ValueJoiner } from './operators/joins/stream-join.ts'
export type { GlobalTableJoiner } from './operators/joins/table-lookup.ts'
export { type OperatorContext, operator } from './operators/operator.ts'
export type { KeyValueMapper, Pair, ValueMapper } from './operators/stateless.ts'
export { timedValueMapper } from './operators/stateless.ts'
export type { ValueTransformer } from './operators/table-transform.ts'
export type * from './processor.ts'
export * from './query/header-queries.ts'
export type { StoreQueryOptions } from './query/local-store.ts'
export * from './query/queries.ts'
export * from './query/query-error.ts'
export type { DistributedQuery, QueryRoute, RouteRequest } from './query/query-routes.ts'
export type { Queryable } from './query/queryable.ts'
export * from './query/queryable-store-types.ts'
export type {
  FailureReason,
  Position,
  QueryFailure,
  QueryResult,
  QuerySuccess,
  StateQueryRequest,
  StateQueryResult,
} from './query/state-query.ts'
export type { KeyPartitioning, KeyQueryMetadata, StreamsMetadata } from './query/streams-metadata.ts'
export type { RecordMetadata } from './record.ts'
export { StreamRecord } from './record.ts'
export type { InPlaceSerde } from './runtime/input-record.ts'
export type { HostInfo } from './runtime/instance-view.ts'
export type {
  DeadLetter,
  DroppedRecord,
  FailedRecord,
  FailureDecision,
  FailureHandler,
  FailureResponse,
  TaskSettings,
  UntimelyRecord,
} from './runtime/settings.ts'
export { fail, logAndContinue } from './runtime/settings.ts'
export {
  failOnInvalidTimestamp,
  logAndSkipOnInvalidTimestamp,
  usePartitionTimeOnInvalidTimestamp,
  wallclockTimestamp,
} from './runtime/timestamps.ts'
export type { WindowedSerde } from './serde/windowed-serde.ts'
export { sessionWindowedSerde, timeWindowedSerde } from './serde/windowed-serde.ts'
export { settingTable as streamsSettings } from './setting-table.ts'
export type { KeyValueStore, ReadOnlyKeyValueStore } from './state/key-value-store.ts'
export type { KeyValueStoreOptions, StoreOptions } from './state/key-value-stores.ts'
export {
  keyValueStore,
  timestampedKeyValueStore,
  timestampedKeyValueStoreWithHeaders,
} from './state/key-value-stores.ts'
export { type RetainingSerde, retainingSerde } from './state/retaining-serde.ts'
export type { ChangelogRecord, StateStore, StoreContext } from './state/state-store.ts'
export type { StoreBuilder } from './state/store-builder.ts'
export { type Timer, type TimerStore, type TimerStoreOptions, timerStore } from './state/timer-store.ts'
export type { AggregationWithHeaders, ValueAndTimestamp, ValueTimestampHeaders } from './state/value-form.ts'
export type {
  VersionedKeyValueStore,
  VersionedRecord,
  VersionedStoreOptions,
  VersionPlace,
} from './state/versioned-store.ts'
export { versionedKeyValueStore } from './state/versioned-store.ts'
export type { ReadOnlySessionStore, SessionStore } from './state/windows/session-store.ts'
export type { ReadOnlyWindowStore, SerdeWindowStore, WindowStore } from './state/windows/window-store.ts'
export type { SessionStoreOptions, WindowStoreOptions } from './state/windows/window-stores.ts'
export {
  sessionStore,
  sessionStoreWithHeaders,
  timestampedWindowStore,
  timestampedWindowStoreWithHeaders,
  windowStore,
} from './state/windows/window-stores.ts'
export type {
  DefaultSerdes,
  GlobalStoreOptions,
  SinkOptions,
  SourceOptions,
  StoreDefaults,
} from './topology/topology.ts'
export { Topology } from './topology/topology.ts'
export type {
  OffsetReset,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
} from './topology/topology-node.ts'
export type { Window } from './windowed.ts'
export { Windowed } from './windowed.ts'
export type { FixedWindows } from './windows.ts'
export { JoinWindows, SessionWindows, SlidingWindows, TimeWindows, UnlimitedWindows } from './windows.ts'
