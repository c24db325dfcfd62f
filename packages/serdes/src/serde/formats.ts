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
export { type Json, JsonNumber } from '../json.ts'
export type { Decoder, Encoder, Format, GivenSchema } from './format.ts'
export type { MessagePath } from './message-path.ts'
export type { PrefixedWriter } from './prefix.ts'
export { referencesOf } from './references.ts'
export type { StoredSchema } from './registry-client.ts'
export { SchemaSerde } from './schema-serde.ts'

/** Protobuf-ES and the parser of .proto files take a while to load. */
export const protobufTypes = () => import('./protobuf-types.ts')
