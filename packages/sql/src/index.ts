export { type Column, formatColumns, type Source } from './catalog/source.ts'
export { type Position, SqlError, type SqlErrorCode } from './errors.ts'
export { type BoundExpression, bindExpression } from './expressions/bind.ts'
export { compileExpression, type ExpressionEnvironment } from './expressions/compile.ts'
export type { Scope } from './expressions/scope.ts'
export { FormatGuesser } from './formats/guess-format.ts'
export type { Format, FormatName, RecordPart } from './formats/record-part.ts'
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
export { formatExpression } from './syntax/format-expression.ts'
export { Decimal } from './types/decimal.ts'
export { type Field, formatType, type SqlType } from './types/sql-type.ts'
export type { Row, Value } from './types/value.ts'
