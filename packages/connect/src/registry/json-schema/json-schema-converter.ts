import { JsonSchemaMapping } from '@ottla/connect-data/json-schema'
import type { ConfigDef } from '../../config/config-def.ts'
import { originalSetting } from '../../config/original-settings.ts'
import { jsonSettings } from '../../converters/json/json-settings.ts'
import type { ConverterPlugin } from '../../plugin.ts'
import { registryConverterPlugin } from '../registry-converter.ts'
import { registrySettings, unsupported } from '../registry-settings.ts'

const settings = {
  ...registrySettings,
  'decimal.format': jsonSettings['decimal.format'],
  'use.optional.for.nonrequired': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    doc: 'Whether properties that the schema does not require are optional in all records, instead of only in the records that lack one.',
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
    'json.fail.unknown.properties': noEffect(
      'A property that the schema does not list causes a gap, unless exact.values is true.',
    ),
    'json.write.dates.iso8601': noEffect("Connect's dates are written as numbers."),
  },
  mappingOf: (config) => new JsonSchemaMapping(config, { widens: true }),
})
