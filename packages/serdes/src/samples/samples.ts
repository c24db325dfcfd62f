import { messagesOf } from '../protobuf-values/message-index.ts'
import { loadAvroType } from '../serde/avro-type.ts'
import { compileProtobuf } from '../serde/protobuf-types.ts'
import { referencesOf } from '../serde/references.ts'
import type { RegistryClient, SchemaText } from '../serde/registry-client.ts'
import { avroSample } from './avro-sample.ts'
import { jsonSchemaSample } from './json-schema-sample.ts'
import { protobufSample } from './protobuf-sample.ts'
import { SampleLimits } from './sample-limits.ts'

/** A sample value of a schema. */
export interface Sample {
  /** The full name of a Protobuf message. */
  readonly messageType?: string
  /** The sample as JSON text, which `JsonRecords.writer` accepts. */
  readonly text: string
}

/**
 * Creates sample values of a schema for a person to edit: one per message of a .proto file, the default message first,
 * or a single one for other formats.
 */
export async function createSamples(schema: SchemaText, registry: RegistryClient): Promise<Sample[]> {
  const nowMs = Math.floor(registry.clock.now() / 1000) * 1000
  const print = (value: unknown) => JSON.stringify(value, null, 2)
  const limits = new SampleLimits()
  if (schema.schemaType === 'PROTOBUF') {
    const messages = messagesOf(await compileProtobuf(schema, registry))
    return messages.map((message) => ({
      messageType: message.typeName,
      text: print(protobufSample(message, nowMs, limits)),
    }))
  }
  if (schema.schemaType === 'JSON') {
    const references = await referencesOf(schema, registry)
    return [{ text: print(jsonSchemaSample(schema.schema, { references, nowMs, limits })) }]
  }
  return [{ text: print(avroSample(await loadAvroType(schema, registry), nowMs, limits)) }]
}
