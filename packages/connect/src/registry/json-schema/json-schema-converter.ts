import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { referencesOf } from '@ottla/serdes/formats'
import { type ConfigDef, type ConfigOf, parseConfig } from '../../config/config-def.ts'
import { jsonSettings } from '../../converters/json/json-settings.ts'
import { exactnessFor, JsonValueReader } from '../../converters/json/json-value-reader.ts'
import { JsonWriter } from '../../converters/json/json-writer.ts'
import type { JsonNode } from '../../json/json-node.ts'
import { parseJson, utf8Text } from '../../json/json-reader.ts'
import type { ConverterPlugin } from '../../plugin.ts'
import type { ConnectSchema } from '../../values/schema.ts'
import type { ConnectValue } from '../../values/value.ts'
import type { SchemaMapping } from '../connect-format.ts'
import { RegistryConverter } from '../registry-converter.ts'
import { registrySettings, serdeOptions, unsupported } from '../registry-settings.ts'
import { ONE_OF } from './json-schema-names.ts'
import { connectSchemaOfJson } from './json-schema-reader.ts'
import { jsonSchemaText } from './json-schema-text.ts'

const settings = {
  ...registrySettings,
  'decimal.format': jsonSettings['decimal.format'],
  'use.optional.for.nonrequired': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    doc: 'Whether properties that the schema does not require may be missing from the data.',
  },
  'json.fail.invalid.schema': unsupported(false),
  'generalized.sum.type.support': unsupported(false),
} as const satisfies ConfigDef

/** Converts data to and from JSON, with the JSON Schemas stored in a Schema Registry. */
export const jsonSchemaConverter: ConverterPlugin = {
  className: 'io.confluent.connect.json.JsonSchemaConverter',
  config: settings,
  create: (properties, isKey = false) => {
    const config = parseConfig(settings, properties)
    return new RegistryConverter(new JsonSchemaMapping(config), serdeOptions(config, isKey), isKey)
  },
}

const options = { replacesNull: true, hasNamedEntries: true, oneOf: ONE_OF }

/** Maps Connect's schemas and values to JSON Schemas and JSON. */
export class JsonSchemaMapping implements SchemaMapping {
  readonly schemaType = 'JSON'
  readonly #writer: JsonWriter
  readonly #reader = new JsonValueReader(options)
  readonly #hasOptionalProperties: boolean

  constructor(config: Pick<ConfigOf<typeof settings>, 'decimal.format' | 'use.optional.for.nonrequired'>) {
    this.#writer = new JsonWriter({ ...options, writesNumericDecimals: /numeric/i.test(config['decimal.format']) })
    this.#hasOptionalProperties = config['use.optional.for.nonrequired']
  }

  textOf(schema: ConnectSchema | null): string {
    return jsonSchemaText(schema, (part) => this.#writer.writerOf(part)(part.default))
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
