export { compactOf, elementsOf, endOfString, endOfValue, type JsonMember, membersOf } from '@ottla/java-compat/raw-json'
export { bufferOf } from '@ottla/platform'
export { type BuiltInDecoder, createBuiltInDecoder } from './built-in-decoder.ts'
export { ByteOrderMark } from './byte-order-mark.ts'
export { CSV_COLUMNS, cellOf as csvCellOf, csvLine } from './csv-cells.ts'
export { InputLines, isBlank } from './input-lines.ts'
export { jsonLineReader } from './json-entries.ts'
export { type Encode, type Encoders, headersOfText, recordOfJson } from './json-record.ts'
export { encodePrimitive, matchPrimitive } from './primitive-types.ts'
export { controlTypeOf, exportLine, exportRow, headersJson, jsonLine, shownBytes } from './record-lines.ts'
export { atLine, type Entry, isExport, type RowOptions, rowRecords } from './row-records.ts'
export {
  type JsonTexts,
  type PrimitiveType,
  primitiveTypes,
  type ReadableAvro,
  type ShownRecord,
  someJson,
} from './shown-record.ts'
export { InputError, UsageError } from './user-errors.ts'
export { isoTime, utcTimeMs } from './utc-time.ts'
