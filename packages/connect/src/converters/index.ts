import type { ConfigDef, Properties } from '../config/config-def.ts'
import type { ConverterPlugin, HeaderConverter, Plugin } from '../plugin.ts'
import { apicurioConverters } from '../registry/apicurio/apicurio-converter.ts'
import { avroConverter } from '../registry/avro/avro-converter.ts'
import { jsonSchemaConverter } from '../registry/json-schema/json-schema-converter.ts'
import { protobufConverter } from '../registry/protobuf/protobuf-converter.ts'
import type { DataAndHeaderConverter } from './data-and-header-converter.ts'
import { FixedConverter, forms } from './fixed-converter.ts'
import { SimpleHeaderConverter } from './header/simple-header-converter.ts'
import { JsonConverter } from './json/json-converter.ts'
import { jsonSettings } from './json/json-settings.ts'
import { StringConverter, stringSettings } from './string-converter.ts'

const fixed = (name: string, form: keyof typeof forms) =>
  plugin(`org.apache.kafka.connect.converters.${name}`, {}, () => new FixedConverter(forms[form]))

/** The converters that can be used for headers as well as for keys and values. */
const plugins: readonly Plugin<DataAndHeaderConverter>[] = [
  plugin('org.apache.kafka.connect.json.JsonConverter', jsonSettings, (properties) => new JsonConverter(properties)),
  plugin(
    'org.apache.kafka.connect.storage.StringConverter',
    stringSettings,
    (properties) => new StringConverter(properties),
  ),
  fixed('ByteArrayConverter', 'bytes'),
  fixed('BooleanConverter', 'boolean'),
  fixed('ShortConverter', 'int16'),
  fixed('IntegerConverter', 'int32'),
  fixed('LongConverter', 'int64'),
  fixed('FloatConverter', 'float32'),
  fixed('DoubleConverter', 'float64'),
]

function plugin(
  className: string,
  config: ConfigDef,
  create: (properties: Properties) => DataAndHeaderConverter,
): Plugin<DataAndHeaderConverter> {
  return { className, config, create }
}

/** All built-in converters, keyed by Java class name. */
export const converters: ReadonlyMap<string, ConverterPlugin> = new Map(
  [...plugins, avroConverter, jsonSchemaConverter, protobufConverter, ...apicurioConverters].map((each) => [
    each.className,
    each,
  ]),
)

const simpleHeaders: Plugin<HeaderConverter> = {
  className: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  config: {},
  create: () => new SimpleHeaderConverter(),
}

/** All built-in header converters, keyed by Java class name. */
export const headerConverters: ReadonlyMap<string, Plugin<HeaderConverter>> = new Map(
  [simpleHeaders, ...plugins].map((each) => [each.className, each]),
)
