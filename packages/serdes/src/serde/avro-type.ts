import { AvroOutput } from '../avro/codec/output.ts'
import { AvroParser } from '../avro/parser.ts'
import type { AvroType } from '../avro/type.ts'
import { referencesOf } from './references.ts'
import type { RegistryClient, SchemaText } from './registry-client.ts'

/** Parses a schema together with the schemas that it refers to. */
export async function loadAvroType(schema: SchemaText, registry: RegistryClient): Promise<AvroType> {
  if ((schema.schemaType ?? 'AVRO') !== 'AVRO')
    throw new TypeError(`the schema is of type ${schema.schemaType}, not AVRO`)
  const parser = new AvroParser()
  // Two references may name two types of one schema.
  for (const text of new Set((await referencesOf(schema, registry)).map(({ text }) => text))) parser.parse(text)
  return parser.parse(schema.schema)
}

/** In a Kafka record, Confluent's serializers leave out the length if the whole schema is `bytes`. This restores it. */
export function addLength(bytes: Uint8Array): Buffer {
  const output = new AvroOutput()
  output.bytes(bytes)
  return output.finish()
}

/** The inverse of `addLength`. */
export function removeLength(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(bytes.findIndex((byte) => byte < 0x80) + 1)
}
