import { AvroSchema } from './avro/avro-schema.ts'
import { JsonSchema } from './json-schema/json-schema.ts'
import { ProtobufSchema } from './protobuf/protobuf-schema.ts'
import type { ReferencedSchema, Schema } from './schema.ts'

/**
 * The parser of each schema type, in the order in which the registry lists the types. Each takes the text and its
 * references, dependencies first, and throws an `InvalidSchemaError` that explains any problem.
 */
export const schemaTypes = {
  JSON: JsonSchema.parse,
  PROTOBUF: ProtobufSchema.parse,
  AVRO: AvroSchema.parse,
} as const satisfies Readonly<Record<string, (text: string, references: readonly ReferencedSchema[]) => Schema>>

/** The name of a schema type in the registry's API. */
export type SchemaTypeName = keyof typeof schemaTypes

/** Returns whether a value is the name of a supported schema type. */
export function isSchemaType(name: unknown): name is SchemaTypeName {
  return typeof name === 'string' && Object.hasOwn(schemaTypes, name)
}
