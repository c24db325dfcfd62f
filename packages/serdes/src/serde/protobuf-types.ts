import { type DescFile, type DescMessage, toBinary } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import { type Json, JsonNumber } from '@ottla/java-compat/json'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { wellKnownFile } from '../protobuf/well-known.ts'
import { reportDropped, toCheckedMessage } from '../protobuf-values/checked-message.ts'
import { protobufFromJson } from '../protobuf-values/json-encoder.ts'
import { protobufToJson } from '../protobuf-values/json-printer.ts'
import { pathOf } from '../protobuf-values/message-index.ts'
import { idiomaticReader } from '../protobuf-values/message-reader.ts'
import { directWriter } from '../protobuf-values/message-writer.ts'
import type { ReferencedSchema } from '../schema.ts'
import type { PropertyWatch } from '../unknown-properties.ts'
import type { Decoder, Encoder } from './format.ts'
import { writeMessagePath } from './message-path.ts'
import { protobufFields } from './protobuf-fields.ts'
import { referencesOf } from './references.ts'
import type { RegistryClient, SchemaReference, SchemaText } from './registry-client.ts'
import type { MetadataTags } from './rules/field.ts'

export { messageAt, messageNamed, pathOf } from '../protobuf-values/message-index.ts'

export interface ImportOptions {
  readonly registry: RegistryClient
  readonly autoRegister: boolean
  /** Returns the subject under which an imported file is registered. */
  subjectOf(importName: string): string
}

/** Compiles a .proto file with all its imports. */
export async function compileProtobuf(schema: SchemaText, registry: RegistryClient): Promise<DescFile> {
  if (schema.schemaType !== 'PROTOBUF')
    throw new TypeError(`the schema is of type ${schema.schemaType ?? 'AVRO'}, not PROTOBUF`)
  // Confluent's libraries understand their own options, such as a decimal's scale, even if the file lacks the import.
  const lacksImport =
    schema.schema.includes('(confluent.field_meta)') && !schema.schema.includes('confluent/meta.proto')
  const text = lacksImport ? `${schema.schema}\nimport "confluent/meta.proto";` : schema.schema
  return ProtobufSchema.parse(text, await referencesOf(schema, registry)).descriptor()
}

/** Reconstructs the .proto text of a generated type. Each imported file is registered as its own schema. */
export async function textOfFile(file: DescFile, options: ImportOptions): Promise<SchemaText> {
  const imported = new Map<string, ReferencedSchema>()
  const describeFile = async (one: DescFile): Promise<SchemaText> => {
    const references: SchemaReference[] = []
    for (const dependency of one.dependencies) {
      const { name } = dependency.proto
      if (wellKnownFile(name) !== undefined) continue
      let known = imported.get(name)
      if (known === undefined) {
        const text = await describeFile(dependency)
        const subject = options.subjectOf(name)
        known = { name, subject, version: await versionOf(subject, text, options), text: text.schema }
        imported.set(name, known)
      }
      references.push({ name, subject: known.subject, version: known.version })
    }
    const descriptor = Buffer.from(toBinary(FileDescriptorProtoSchema, one.proto)).toString('base64')
    const { text } = ProtobufSchema.parse(descriptor, [...imported.values()])
    return { schema: text, schemaType: 'PROTOBUF', references }
  }
  return describeFile(file)
}

async function versionOf(
  subject: string,
  text: SchemaText,
  { registry, autoRegister }: ImportOptions,
): Promise<number> {
  if (autoRegister) {
    const { version } = await registry.register(subject, text)
    if (version !== undefined) return version
  }
  return (await registry.lookUp(subject, text)).version!
}

/**
 * Creates a Protobuf encoder. Values are encoded with the descriptor `message`. `registered` describes the same message
 * type in the registry's copy of the schema, and determines the message indexes that are written before the payload.
 */
export function encoderOf(message: DescMessage, registered: DescMessage, watch?: PropertyWatch): Encoder {
  const write = directWriter(message, watch)
  const check = (value: unknown) => {
    const checked = toCheckedMessage(message, value)
    if (watch?.isActive) reportDropped(message, value, watch)
    return checked
  }
  return {
    path: writeMessagePath(pathOf(registered)),
    message,
    fields: (tags) => {
      const map = protobufFields(message, tags)
      return (value, visit) => map(check(value), visit)
    },
    encode: (value, output, prefix) =>
      output.write(prefix, value, write) ?? output.copy(prefix, toBinary(message, check(value))),
  }
}

/** Encodes the values that `directWriter` does not support, and reports all errors. */
export function encodeWithLibrary(message: DescMessage, value: unknown): Uint8Array {
  return toBinary(message, toCheckedMessage(message, value))
}

/** Creates a decoder that reads `written` data as the `wanted` message. Migration rules work on the JSON form. */
export function decoderOf(written: DescMessage, wanted: DescMessage, isMigrated = false): Decoder {
  const common = {
    recordName: written.typeName,
    message: wanted,
    fields: (tags: MetadataTags) => protobufFields(wanted, tags),
  }
  if (!isMigrated) {
    return {
      ...common,
      ...(wanted === written && { encoder: () => encoderOf(written, written) }),
      decode: (bytes, start) => idiomaticReader.read(wanted, bytes.subarray(start)),
    }
  }
  return {
    ...common,
    decode: (bytes, start) => JSON.parse(protobufToJson(written, bytes.subarray(start), { hasDefaults: false })),
    settle: (value) => idiomaticReader.read(wanted, protobufFromJson(wanted, asJson(value), { ignoresUnknown: true })),
  }
}

function asJson(value: unknown): Json {
  if (typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'number' || typeof value === 'bigint') {
    return new JsonNumber(Object.is(value, -0) ? '-0.0' : String(value))
  }
  if (typeof value !== 'object' || value === null) return null
  if (Array.isArray(value)) return value.map(asJson)
  return new Map(Object.entries(value).map(([key, one]) => [key, asJson(one)]))
}
