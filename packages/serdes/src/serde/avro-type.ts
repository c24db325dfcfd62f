import { AvroOutput } from '../avro/codec/output.ts'
import { AvroParser } from '../avro/parser.ts'
import type { AvroType } from '../avro/type.ts'
import { referencesOf } from './references.ts'
import type { RegistryClient, SchemaText } from './registry-client.ts'

/** Parses an Avro schema together with its references, which are fetched from the registry. */
export async function loadAvroType(schema: SchemaText, registry: RegistryClient): Promise<AvroType> {
  if ((schema.schemaType ?? 'AVRO') !== 'AVRO')
    throw new TypeError(`the schema is of type ${schema.schemaType}, not AVRO`)
  return new AvroParser(await referencesOf(schema, registry)).parse(schema.schema)
}

/** Restores the length prefix that Confluent's serializers omit if the whole schema is `bytes`. */
export function addLength(bytes: Uint8Array): Buffer {
  const output = new AvroOutput()
  output.bytes(bytes)
  return output.finish()
}

/** The inverse of `addLength`. */
export function removeLength(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(bytes.findIndex((byte) => byte < 0x80) + 1)
}
