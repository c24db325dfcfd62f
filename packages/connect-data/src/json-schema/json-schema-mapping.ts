import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { referencesOf } from '@ottla/serdes/formats'
import type { JsonNode } from '../json/json-node.ts'
import { parseJson, utf8Text } from '../json/json-reader.ts'
import { exactnessFor, JsonValueReader } from '../json/json-value-reader.ts'
import { JsonWriter } from '../json/json-writer.ts'
import type { SchemaMapping } from '../schema-mapping.ts'
import type { ConnectSchema } from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { ONE_OF } from './json-schema-names.ts'
import { connectSchemaOfJson } from './json-schema-reader.ts'
import { jsonSchemaText } from './json-schema-text.ts'

const options = { replacesNull: true, hasNamedEntries: true, oneOf: ONE_OF, ignoresZeroFraction: true }

interface MappingConfig {
  readonly 'decimal.format': string
  readonly 'use.optional.for.nonrequired': boolean
  readonly 'ignore.default.for.nullables'?: boolean
  readonly 'object.additional.properties'?: boolean
}

/** Maps Connect's schemas and values to JSON Schemas and JSON. */
export class JsonSchemaMapping implements SchemaMapping {
  readonly schemaType = 'JSON'
  readonly #writer: JsonWriter
  readonly #replacesNull: true | 'required'
  #reader: JsonValueReader
  readonly #hasOptionalProperties: boolean
  readonly #closesObjects: boolean

  constructor(config: MappingConfig) {
    const replacesNull = config['ignore.default.for.nullables'] ? 'required' : true
    this.#replacesNull = replacesNull
    this.#reader = new JsonValueReader({ ...options, replacesNull })
    this.#writer = new JsonWriter({
      ...options,
      replacesNull,
      writesNumericDecimals: /numeric/i.test(config['decimal.format']),
    })
    this.#hasOptionalProperties = config['use.optional.for.nonrequired']
    this.#closesObjects = config['object.additional.properties'] === false
  }

  watchLosses(onLoss: (problem: string) => void, keepsDigits = false, onUndeclared?: () => void): void {
    this.#reader = new JsonValueReader({
      ...options,
      replacesNull: this.#replacesNull,
      keepsDigits,
      keepsLargeIntegers: keepsDigits,
      onLoss,
      onUndeclared,
    })
  }

  textOf(schema: ConnectSchema | null): string {
    return jsonSchemaText(schema, (part) => this.#writer.writerOf(part)(part.default), this.#closesObjects)
  }

  recordNameOf(schema: ConnectSchema | null): string | undefined {
    return schema?.name
  }

  async writer(_text: SchemaText, schema: ConnectSchema | null) {
    const write = this.#writer.writerOf(schema)
    return { path: new Uint8Array(0), write: (value: ConnectValue) => Buffer.from(write(value)) }
  }

  async reader(text: SchemaText & { readonly version?: number }, _path: unknown, registry: RegistryClient) {
    const references = await referencesOf(text, registry)
    const parse = (json: string): JsonNode => parseJson(json, 'type') ?? null
    const schema = connectSchemaOfJson(parse(text.schema), text.version, {
      references: new Map(references.map((reference) => [reference.name, parse(reference.text)])),
      hasOptionalProperties: this.#hasOptionalProperties,
      // Read default values with a separate `JsonValueReader`, because the schema of a recursive struct has no fields
      // yet while its defaults are being read.
      readDefault: (part, node) => new JsonValueReader(options).readerOf(part)(node),
    })
    const read = this.#reader.readerOf(schema)
    const exactness = exactnessFor(schema)
    return {
      schema,
      recordName: schema?.name,
      read: (bytes: Buffer) => ({ schema, value: read(parseJson(utf8Text(bytes), exactness)) }),
    }
  }
}
