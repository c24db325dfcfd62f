import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { RegistryClient, SchemaReference } from '@ottla/serdes'
import { readLines } from '../connect/recording.ts'

export const FORMATS = ['avro', 'protobuf', 'json-schema'] as const

/** A value that a format's reference implementation wrote or judged. Schemas and JSON values are strings. */
export interface FormatCase {
  readonly format: (typeof FORMATS)[number]
  readonly id: string
  /** The Avro schema or JSON Schema. */
  readonly schema?: string
  readonly proto?: string
  /** A Protobuf descriptor in Base64, which is registered instead of `proto`. */
  readonly registered?: string
  /** The imported .proto files by name. */
  readonly imports?: Readonly<Record<string, string>>
  /** The Protobuf message indexes in hexadecimal. */
  readonly index?: string
  readonly hex?: string
  readonly json?: string
  /** An Avro reader schema. With it, `error` is about schema resolution, and `hex` is valid. */
  readonly reader?: string
  readonly error?: string
  /** Whether `json` conforms to the JSON Schema. */
  readonly valid?: boolean
}

const schemaTypes = { avro: 'AVRO', protobuf: 'PROTOBUF', 'json-schema': 'JSON' } as const

export function readCases(folder: string): FormatCase[] {
  return FORMATS.flatMap((format) => {
    const file = join(folder, `${format}.jsonl`)
    return existsSync(file) ? readLines<FormatCase>(file).map((line) => ({ ...line, format })) : []
  })
}

/** Registers the schema of a case for a topic. Returns the schema's ID and the value of the case as a record's bytes. */
export async function registerCase(one: FormatCase, topic: string, registry: RegistryClient) {
  const schemaType = schemaTypes[one.format]
  const register = async (subject: string, schema: string) => {
    const references: SchemaReference[] = []
    for (const [name, imported] of Object.entries(one.imports ?? {})) {
      if (!schema.includes(`"${name}"`)) continue
      await register(`${topic}-${name}`, imported)
      references.push({ name, subject: `${topic}-${name}`, version: 1 })
    }
    return registry.register(subject, { schemaType, schema, references })
  }
  const { id } = await register(`${topic}-value`, one.registered ?? one.proto ?? one.schema!)
  const prefix = Buffer.alloc(5)
  prefix.writeInt32BE(id, 1)
  return { id, bytes: Buffer.concat([prefix, payloadOf(one)]) }
}

function payloadOf({ format, schema, index = '', hex, json }: FormatCase): Buffer {
  if (format === 'json-schema') return Buffer.from(json!)
  const bytes = Buffer.from(index + hex, 'hex')
  const root = format === 'avro' ? JSON.parse(schema!) : {}
  // In a record, a value whose schema is only `bytes` has no length prefix.
  return (root.type ?? root) === 'bytes' ? bytes.subarray(bytes.findIndex((byte) => byte < 0x80) + 1) : bytes
}
