export { Catalog } from './catalog/catalog.ts'
export type { CatalogChange, Command, PersistentQuery } from './catalog/command.ts'
export { type Column, formatColumns, recordPartOf, type Source } from './catalog/source.ts'
export { type Cluster, ClusterSandbox, type NewTopic, type TopicState } from './engine/cluster.ts'
export { applyEffects, type Effect } from './engine/effects.ts'
export { createInsertEncoder, type InsertRecord } from './engine/insert.ts'
export {
  type CommandStatement,
  isCommandStatement,
  type PreparedCommand,
  prepareCommand,
  preparePushQuery,
} from './engine/prepare.ts'
export { type Position, SqlError, type SqlErrorCode } from './errors.ts'
export { type BoundExpression, bindExpression } from './expressions/bind.ts'
export { compileExpression, type ExpressionEnvironment } from './expressions/compile.ts'
export type { Scope } from './expressions/scope.ts'
export { FormatGuesser } from './formats/guess-format.ts'
export type { Format, FormatName, RecordPart } from './formats/record-part.ts'
export { registerRecordPart } from './formats/registry-schemas.ts'
export { createRestRowWriter, readRestValue } from './formats/rest-json.ts'
export { createRestProtobufWriter, type RestProtobufWriter } from './formats/rest-protobuf.ts'
export { createRowSerde } from './formats/row-serde.ts'
export { FunctionCatalog, type FunctionDescription, type OverloadDescription } from './functions/catalog.ts'
export {
  type AggregateFunctionOptions,
  defineAggregateFunction,
  defineScalarFunction,
  defineTableFunction,
  type ScalarFunctionOptions,
  type TableFunctionOptions,
  type UserFunction,
  type UserFunctionOptions,
} from './functions/user/define.ts'
export { loadUserFunctions } from './node/load-user-functions.ts'
export type { PlanContext } from './plan/context.ts'
export { explainPlan } from './plan/explain.ts'
export { planInsertValues } from './plan/insert-values.ts'
export { type PullPlan, planPullQuery } from './plan/pull-query.ts'
export type { PushPlan } from './plan/push-query.ts'
export type { RunEnvironment } from './run/environment.ts'
export { PullEvaluator, type ReadBounds, resolveReadBounds } from './run/pull-evaluator.ts'
export { buildPersistentTopology, buildPushTopology } from './run/streams/topologies.ts'
export { type ParseOptions, parseStatement } from './syntax/parse-statement.ts'
export { isComplete, type StatementText, splitStatements } from './syntax/split.ts'
export type { Statement } from './syntax/statement.ts'
export { SqlDecimal, SqlDecimal as Decimal } from './types/decimal.ts'
export { type Field, formatType, type SqlType } from './types/sql-type.ts'
export type { Row, Value } from './types/value.ts'
