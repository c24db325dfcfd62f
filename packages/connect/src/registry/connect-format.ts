import {
  type ConnectSchema,
  DataError,
  type SchemaAndValue,
  type SchemaMapping,
  type ValueWriter,
} from '@ottla/connect-data'
import type { RegistryClient, SchemaText } from '@ottla/serdes'
import type { Decoder, Encoder, Format, GivenSchema, MessagePath } from '@ottla/serdes/formats'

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
