import { AvroSchema } from './avro/avro-schema.ts'
import { JsonSchema } from './json-schema/json-schema.ts'
import { ProtobufSchema } from './protobuf/protobuf-schema.ts'
import type { ReferencedSchema, Schema } from './schema.ts'

/**
 * Every type of schema that the registry takes, in the order in which clients are told of them. Each parses a text with the
 * schemas that it refers to, those that others of them refer to first, and throws an InvalidSchemaError that says what is wrong.
 */
export const schemaTypes = {
  JSON: JsonSchema.parse,
  PROTOBUF: ProtobufSchema.parse,
  AVRO: AvroSchema.parse,
} as const satisfies Readonly<Record<string, (text: string, references: readonly ReferencedSchema[]) => Schema>>

export type SchemaTypeName = keyof typeof schemaTypes

export function isSchemaType(name: unknown): name is SchemaTypeName {
  return typeof name === 'string' && Object.hasOwn(schemaTypes, name)
}
