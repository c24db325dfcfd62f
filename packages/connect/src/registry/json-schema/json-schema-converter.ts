import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { referencesOf } from '@ottla/serdes/formats'
import type { ConfigDef, ConfigOf } from '../../config/config-def.ts'
import { originalSetting } from '../../config/original-settings.ts'
import { jsonSettings } from '../../converters/json/json-settings.ts'
import { exactnessFor, JsonValueReader } from '../../converters/json/json-value-reader.ts'
import { JsonWriter } from '../../converters/json/json-writer.ts'
import type { JsonNode } from '../../json/json-node.ts'
import { parseJson, utf8Text } from '../../json/json-reader.ts'
import type { ConverterPlugin } from '../../plugin.ts'
import type { ConnectSchema } from '../../values/schema.ts'
import type { ConnectValue } from '../../values/value.ts'
import type { SchemaMapping } from '../connect-format.ts'
import { registryConverterPlugin } from '../registry-converter.ts'
import { registrySettings, unsupported } from '../registry-settings.ts'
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
  'object.additional.properties': {
    type: 'BOOLEAN',
    default: true,
    importance: 'MEDIUM',
    doc: 'Whether the schemas of structs allow other properties. With false, adding an optional field is backward compatible.',
  },
  'json.fail.invalid.schema': unsupported(false),
  'generalized.sum.type.support': unsupported(false),
} as const satisfies ConfigDef

const { fixed, noEffect } = originalSetting

/** Converts data to and from JSON, with the JSON Schemas stored in a Schema Registry. */
export const jsonSchemaConverter: ConverterPlugin = registryConverterPlugin({
  className: 'io.confluent.connect.json.JsonSchemaConverter',
  settings,
  originalName: "Confluent's JSON Schema converter",
  others: {
    'flatten.singleton.unions': fixed('true'),
    'json.indent.output': fixed('false'),
    'json.schema.spec.version': fixed('draft_7'),
    'json.oneof.for.nullables': fixed('true'),
    'json.fail.unknown.properties': noEffect('Properties that the schema does not list are left out of a struct.'),
    'json.write.dates.iso8601': noEffect("Connect's dates are written as numbers."),
  },
  mappingOf: (config) => new JsonSchemaMapping(config),
})

const options = { replacesNull: true, hasNamedEntries: true, oneOf: ONE_OF }

interface MappingConfig extends Pick<ConfigOf<typeof settings>, 'decimal.format' | 'use.optional.for.nonrequired'> {
  readonly 'ignore.default.for.nullables'?: boolean
  readonly 'object.additional.properties'?: boolean
}

/** Maps Connect's schemas and values to JSON Schemas and JSON. */
export class JsonSchemaMapping implements SchemaMapping {
  readonly schemaType = 'JSON'
  readonly #writer: JsonWriter
  readonly #reader: JsonValueReader
  readonly #hasOptionalProperties: boolean
  readonly #closesObjects: boolean

  constructor(config: MappingConfig) {
    const replacesNull = config['ignore.default.for.nullables'] ? 'required' : true
    this.#reader = new JsonValueReader({ ...options, replacesNull })
    this.#writer = new JsonWriter({
      ...options,
      replacesNull,
      writesNumericDecimals: /numeric/i.test(config['decimal.format']),
    })
    this.#hasOptionalProperties = config['use.optional.for.nonrequired']
    this.#closesObjects = config['object.additional.properties'] === false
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
