export { type Json, JsonNumber } from '@ottla/java-compat/json'
export { defaultBytes, writeJson as writeAvroJson } from '../avro/codec/from-json.ts'
export { compileAvroDecoder, compileAvroEncoder, type DecoderOptions } from '../avro/codec/index.ts'
export { AvroInput } from '../avro/codec/input.ts'
export { formatUuid } from '../avro/codec/logical-type.ts'
export { AvroOutput } from '../avro/codec/output.ts'
export { compileJsonPrinter } from '../avro/codec/to-json.ts'
export type { ValueForm } from '../avro/codec/value-form.ts'
export { AvroParser } from '../avro/parser.ts'
export type {
  ArrayType,
  AvroType,
  EnumType,
  FixedType,
  MapType,
  PrimitiveType,
  Properties,
  RecordType,
  UnionType,
} from '../avro/type.ts'
export { fullName } from '../avro/type.ts'
export { loadAvroType } from './avro-type.ts'
export type { Decoder, Encoder, Format, GivenSchema } from './format.ts'
export { Lookups } from './lookups.ts'
export type { MessagePath } from './message-path.ts'
export { guidOf, type PrefixedWriter, schemaHeaderIn, schemaIdOf } from './prefix.ts'
export { referencesOf } from './references.ts'
export type { StoredSchema } from './registry-client.ts'
export { SchemaSerde } from './schema-serde.ts'

/** Loads the Protobuf support lazily, because Protobuf-ES and the .proto parser are slow to import. */
export const protobufTypes = () => import('./protobuf-types.ts')
