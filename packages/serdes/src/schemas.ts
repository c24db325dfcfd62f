export { InvalidJsonError } from '@ottla/java-compat/json'
export type { JsonStyle } from './avro/codec/to-json.ts'
export { type Finding, type FindingKind, findIncompatibilities } from './avro/compatibility.ts'
export { parseAvro } from './avro/parser.ts'
export type { AvroType } from './avro/type.ts'
export { type Metadata, type Rule, type RuleSet, ruleLists, type SchemaExtras } from './data-contract.ts'
export { guidFromBase64, guidFromHex, guidOf, guidToBase64, type SchemaReference } from './guid.ts'
export { parseJson } from './json.ts'
export { JsonValueError } from './json-records/avro-json.ts'
export { JsonRecords } from './json-records/json-records.ts'
export { MessageTypeError } from './json-records/protobuf-codec.ts'
export { JsonSchema } from './json-schema/json-schema.ts'
export { type Algorithm, algorithms, type DataEncryptionKey, type KeyEncryptionKey } from './keys/key.ts'
export { newKeyMaterial } from './keys/key-material.ts'
export { type KeyService, LocalKeyService } from './keys/key-service.ts'
export { avroNamesIn, outsideNames, recordNames } from './outside-names.ts'
export { ProtobufSchema } from './protobuf/protobuf-schema.ts'
export { createSamples, type Sample } from './samples/samples.ts'
export {
  type Comparison,
  type CompatibilityPolicy,
  InvalidSchemaError,
  type ReferencedSchema,
  type Schema,
  type SchemaDifference,
  type SchemaFinding,
  TooManyTypesError,
  UnknownSchemaError,
} from './schema.ts'
export type { Retag, SchemaEntity } from './schema-tags.ts'
export { isSchemaType, type SchemaTypeName, schemaTypes } from './schema-types.ts'
export { HIDDEN_SCHEMA } from './serde/registry-client.ts'
export { TypeScriptTypes, type TypeSource } from './typescript/typescript-types.ts'
