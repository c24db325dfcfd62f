export type {
  AvroType,
  Comparison,
  CompatibilityPolicy,
  Finding,
  FindingKind,
  ReferencedSchema,
  Schema,
  SchemaDifference,
  SchemaFinding,
  SchemaTypeName,
  TypeSource,
} from '@ottla/serdes/schemas'
export {
  avroNamesIn,
  findIncompatibilities,
  InvalidJsonError,
  InvalidSchemaError,
  isSchemaType,
  JsonRecords,
  JsonSchema,
  JsonValueError,
  outsideNames,
  ProtobufSchema,
  parseAvro,
  recordNames,
  schemaTypes,
  TooManyTypesError,
  TypeScriptTypes,
} from '@ottla/serdes/schemas'
export { BrokerAclsError } from './access/access.ts'
export { UsersFileError } from './access/users-file.ts'
export { RegistryError } from './registry/registry-error.ts'
export type { SchemaRegistryServerOptions } from './server.ts'
export { SchemaRegistryServer } from './server.ts'
