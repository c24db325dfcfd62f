export type { CallContext } from '@ottla/client'
export type { ConnectSchema, ConnectValue, Field, NumberType, SchemaOptions, SchemaType } from '@ottla/connect-data'
export {
  ConfigError,
  ConnectError,
  DataError,
  Decimal,
  dateOf,
  type FailureOptions,
  FarDate,
  float64,
  int32,
  int64,
  millisecondsOf,
  plain,
  RetriableError,
  type SchemaAndValue,
  SchemaError,
  Struct,
  schemas,
  TypedNumber,
} from '@ottla/connect-data'
export { TransientError } from '@ottla/platform'
export type { DefaultsTables } from '@ottla/platform/internal/defaults'
export { BadRecordError } from '@ottla/platform/internal/failure-details'
export type { ConfigKeyAnswer, ConfigValueAnswer } from './config/config-answer.ts'
export { answerConfig, describeConfig } from './config/config-answer.ts'
export type { ConfigDef, ConfigKey, ConfigOf, ConfigType, ConfigValue } from './config/config-def.ts'
export { type Properties, parseConfig, validateConfig } from './config/config-def.ts'
export { type Original, type OriginalSetting, originalSetting } from './config/original-settings.ts'
export { detectingConverter } from './converters/detecting-converter.ts'
export { converters, headerConverters } from './converters/index.ts'
export type {
  AlteredOffset,
  ConnectorContext,
  DataNeeds,
  PartitionOffset,
  PipelineSettings,
  PlaceOffset,
  RecordMetadata,
  SettingProblems,
  SettingWarning,
  SinkContext,
  SinkPlugin,
  SinkReader,
  SinkTask,
  SinkTaskDefinition,
  SourceContext,
  SourcePlugin,
  SourceTask,
  StepSettings,
  TaskContext,
  TopicPartition,
  TransactionContext,
  ValidationContext,
  WorkerProvided,
} from './define/connector.ts'
export { connectorContext, sinkContext, sourceContext } from './define/context.ts'
export type {
  SinkDefinition,
  SourceDefinition,
  TransformDefinition,
  TypedTransformDefinition,
} from './define/define.ts'
export { defineSink, defineSource, defineTransform } from './define/define.ts'
export type { RecordChanges, TransformResult, TransformTask } from './define/record-mapper.ts'
export type { SettingsOf, SettingsShape } from './define/settings.ts'
export type { TrackingSinkContext, TrackingSinkDefinition } from './define/tracking-sink.ts'
export { defineTrackingSink } from './define/tracking-sink.ts'
export { formatValueAsJson } from './define/value-json.ts'
export type {
  Converter,
  ConverterPlugin,
  HeaderConverter,
  MapperPlugin,
  Plugin,
  Predicate,
  RecordMapper,
  Transformation,
  TransformationPlugin,
  TransformContext,
} from './plugin.ts'
export { findPlugin } from './plugin-name.ts'
export type {
  ConnectHeader,
  ConnectRecord,
  SinkRecord,
  SourcePosition,
  SourceRecord,
  SourceRecordInput,
  TimestampType,
} from './record.ts'
export { sourceRecord, uniqueTopicOf } from './record.ts'
export { transformations } from './transforms/index.ts'
export { predicates } from './transforms/predicates.ts'
