export { ConfigError, ConnectError, DataError, type FailureOptions, RetriableError, SchemaError } from './errors.ts'
export { isObject, type JsonNode, Numeral } from './json/json-node.ts'
export { JsonParser } from './json/json-parser.ts'
export { type Exactness, jsonText, parseJson, parsePlain, parseWholeJson, utf8Text } from './json/json-reader.ts'
export { findDoubleMisfit } from './json/json-scalars.ts'
export { exactnessFor, JsonValueReader } from './json/json-value-reader.ts'
export { JsonWriter } from './json/json-writer.ts'
export { type LossCode, lossIn, nullReplacedIn, type OnLoss } from './loss.ts'
export { listScalarTypes } from './scalars/catalog.ts'
export { type Conversion, type Misfit, type Numeric, planConversion } from './scalars/conversion.ts'
export { fitsFloat } from './scalars/exact-float.ts'
export {
  decimalType,
  durationType,
  isTimeType,
  nanosPerUnit,
  type ScalarType,
  scalarTypeOf,
  scalarTypes,
  type TimeUnit,
  timestampType,
} from './scalars/scalar-type.ts'
export type { SchemaMapping, ValueWriter } from './schema-mapping.ts'
export { keepName, type Rename, renamedFullName, scrubbedForAvro, scrubbedForProtobuf } from './scrubbed-name.ts'
export { Decimal } from './values/decimal.ts'
export { detailsOf } from './values/details.ts'
export { dateOf, FarDate, millisecondsOf } from './values/far-date.ts'
export { isoForms, isoText } from './values/iso-date.ts'
export { withAsciiDigits } from './values/java-digits.ts'
export { javaText } from './values/java-text.ts'
export { javaTrim } from './values/java-trim.ts'
export { isJsonText, JSON_TEXT } from './values/json-text.ts'
export { bytesOfDecimal, decimalOf, decimalOfBytes, numberOfDate, scaleOf } from './values/logical-value.ts'
export { numberCheck } from './values/number-check.ts'
export { plain } from './values/plain.ts'
export { recursiveStructs, sharedFields } from './values/recursion.ts'
export { losesNull, watchNulls } from './values/replaced-nulls.ts'
export { isSameSchema } from './values/same-schema.ts'
export {
  type ConnectSchema,
  type Field,
  fieldOf,
  logicalTypeOf,
  type SchemaAndValue,
  type SchemaOptions,
  type SchemaType,
  schemas,
  schemaTypes,
  structOf,
} from './values/schema.ts'
export { isPlainObject, Struct, schemaOfStruct } from './values/struct.ts'
export { float64, int32, int64, isInt64, type NumberType, TypedNumber } from './values/typed-number.ts'
export { type ConnectValue, getOwn, setOwn } from './values/value.ts'
export { bytesOf } from './values/value-bytes.ts'
export { described, kindOfValue } from './values/value-kind.ts'
