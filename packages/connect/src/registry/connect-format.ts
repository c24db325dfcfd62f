import type { RegistryClient, SchemaText } from '@ottla/serdes'
import type { Decoder, Encoder, Format, GivenSchema, MessagePath, StoredSchema } from '@ottla/serdes/formats'
import { DataError } from '../errors.ts'
import type { ConnectSchema, SchemaAndValue } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'

/** How Connect's schemas and values stand in one type of schemas. */
export interface SchemaMapping {
  readonly schemaType: 'AVRO' | 'JSON' | 'PROTOBUF'
  /** The schema of the registry for one of Connect's. */
  textOf(schema: ConnectSchema | null): string
  recordNameOf(schema: ConnectSchema | null): string | undefined
  /** What writes values of Connect's schema with one that the registry has. */
  writer(text: SchemaText, schema: ConnectSchema | null, registry: RegistryClient): Promise<ValueWriter>
  reader(text: StoredSchema, path: MessagePath, registry: RegistryClient): Promise<ValueReader>
}

export interface ValueWriter {
  /** What stands between the id of the schema and the data. */
  readonly path: Uint8Array
  write(value: ConnectValue): Uint8Array
}

export interface ValueReader {
  readonly recordName: string | undefined
  read(bytes: Buffer): SchemaAndValue
}

const SCHEMAS_MAX = 1000
const NO_SCHEMA = 'none'

/** Lets a serde of the registry write and read Connect's data. A value comes with its schema, and each schema is written with its own. */
export class ConnectFormat implements Format {
  readonly hasPath: boolean
  readonly #mapping: SchemaMapping
  readonly #registry: RegistryClient
  readonly #names = new WeakMap<ConnectSchema, string>()
  /** By the names that they have here. */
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
      // A connector may make a new schema for each record. The oldest has been written with by then, or is named again.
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
