import type { RegistryClient, SchemaText } from '@ottla/serdes'
import type { Decoder, Encoder, Format, GivenSchema, MessagePath, StoredSchema } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import type { ConnectSchema, SchemaAndValue } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'

/** Maps Connect schemas and values to one registry schema type: Avro, JSON Schema or Protobuf. */
export interface SchemaMapping {
  readonly schemaType: 'AVRO' | 'JSON' | 'PROTOBUF'
  /** Converts a Connect schema to the schema string to register. */
  textOf(schema: ConnectSchema | null): string
  recordNameOf(schema: ConnectSchema | null): string | undefined
  /** Creates a writer that encodes values of a Connect schema with a registered schema. */
  writer(text: SchemaText, schema: ConnectSchema | null, registry: RegistryClient): Promise<ValueWriter>
  reader(text: StoredSchema, path: MessagePath, registry: RegistryClient): Promise<ValueReader>
}

export interface ValueWriter {
  /** The bytes between the schema ID and the payload: Protobuf's message indexes, or empty. */
  readonly path: Uint8Array
  write(value: ConnectValue): Uint8Array
}

export interface ValueReader {
  readonly recordName: string | undefined
  read(bytes: Buffer): SchemaAndValue
}

const SCHEMAS_MAX = 1000
const NO_SCHEMA = 'none'

/**
 * Adapts Connect data to the registry serdes. Each value carries its Connect schema, and each Connect schema maps to
 * its own registry schema.
 */
export class ConnectFormat implements Format {
  readonly hasPath: boolean
  readonly #mapping: SchemaMapping
  readonly #registry: RegistryClient
  readonly #names = new WeakMap<ConnectSchema, string>()
  /** Connect schemas, keyed by the type names that `typeNameOf` generated. */
  readonly #schemas = new Map<string, ConnectSchema | null>([[NO_SCHEMA, null]])
  #count = 0

  constructor(mapping: SchemaMapping, registry: RegistryClient) {
    this.#mapping = mapping
    this.#registry = registry
    this.hasPath = mapping.schemaType === 'PROTOBUF'
  }

  typeNameOf(value: unknown): string {
    const { schema } = value as SchemaAndValue
    if (schema === null) return NO_SCHEMA
    let name = this.#names.get(schema)
    if (name === undefined || !this.#schemas.has(name)) {
      name ??= String(this.#count++)
      this.#names.set(schema, name)
      this.#schemas.set(name, schema)
      // A connector may create a new schema for each record, so evict the oldest. It is added again if it is used
      // later.
      if (this.#schemas.size > SCHEMAS_MAX) this.#schemas.delete(this.#oldest())
    }
    return name
  }

  given(typeName: string): GivenSchema {
    const schema = this.#schemas.get(typeName) ?? null
    const { schemaType } = this.#mapping
    const text = (): SchemaText => ({ schema: this.#mapping.textOf(schema), schemaType })
    return {
      recordName: async () => this.#mapping.recordNameOf(schema),
      encoder: async () => encoderOf(await this.#mapping.writer(text(), schema, this.#registry)),
      text: async () => text(),
    }
  }

  async encoder(text: SchemaText, typeName: string): Promise<Encoder> {
    return encoderOf(await this.#mapping.writer(text, this.#schemas.get(typeName) ?? null, this.#registry))
  }

  async decoder(text: SchemaText, path: MessagePath): Promise<Decoder> {
    const { schemaType } = this.#mapping
    if ((text.schemaType ?? 'AVRO') !== schemaType) {
      throw new DataError(`the schema of the data is of type ${text.schemaType ?? 'AVRO'}, not ${schemaType}`)
    }
    const reader = await this.#mapping.reader(text, path, this.#registry)
    return {
      recordName: reader.recordName,
      decode: (bytes, start) => reader.read(Buffer.from(bytes.buffer, bytes.byteOffset + start, bytes.length - start)),
    }
  }

  #oldest(): string {
    for (const name of this.#schemas.keys()) if (name !== NO_SCHEMA) return name
    return NO_SCHEMA
  }
}

function encoderOf(writer: ValueWriter): Encoder {
  return {
    path: writer.path,
    encode: (value, output, prefix) => output.copy(prefix, writer.write((value as SchemaAndValue).value)),
  }
}
