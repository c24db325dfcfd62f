import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { type MessagePath, protobufTypes } from '@ottla/serdes/formats'
import { type ConfigDef, type ConfigOf, parseConfig } from '../../config/config-def.ts'
import { DataError } from '../../errors.ts'
import type { ConverterPlugin } from '../../plugin.ts'
import type { ConnectSchema } from '../../values/schema.ts'
import type { SchemaMapping } from '../connect-format.ts'
import { RegistryConverter } from '../registry-converter.ts'
import { registrySettings, scrubSetting, serdeOptions, unsupported } from '../registry-settings.ts'
import { keepName, type Rename, renamedFullName, scrubbedForProtobuf } from '../scrubbed-name.ts'
import { messageNameOf, protobufText } from './protobuf-text.ts'

const settings = {
  ...registrySettings,
  'enhanced.protobuf.schema.support': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    doc: 'Whether the names of deserialized structs include the Protobuf package.',
  },
  'optional.for.nullables': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    doc: 'Whether nullable fields are declared "optional", which distinguishes null from 0 and from an empty string.',
  },
  'wrapper.for.nullables': unsupported(false),
  'scrub.invalid.names': scrubSetting,
  'generalized.sum.type.support': unsupported(false),
} as const satisfies ConfigDef

/** Converts structs to and from Protobuf, with the schemas stored in a Schema Registry. */
export const protobufConverter: ConverterPlugin = {
  className: 'io.confluent.connect.protobuf.ProtobufConverter',
  config: settings,
  create: (properties, isKey = false) => {
    const config = parseConfig(settings, properties)
    return new RegistryConverter(new ProtobufMapping(config), serdeOptions(config, isKey), isKey)
  },
}

class ProtobufMapping implements SchemaMapping {
  readonly schemaType = 'PROTOBUF'
  readonly #hasFullNames: boolean
  readonly #keepsNull: boolean
  readonly #rename: Rename

  constructor(config: ConfigOf<typeof settings>) {
    this.#hasFullNames = config['enhanced.protobuf.schema.support']
    this.#keepsNull = config['optional.for.nullables']
    this.#rename = config['scrub.invalid.names'] ? scrubbedForProtobuf : keepName
  }

  textOf(schema: ConnectSchema | null): string {
    return protobufText(schema, this.#keepsNull, this.#rename)
  }

  recordNameOf(schema: ConnectSchema | null): string {
    return renamedFullName(messageNameOf(schema), this.#rename)
  }

  async writer(text: SchemaText, schema: ConnectSchema | null, registry: RegistryClient) {
    if (schema === null) throw new DataError('only structs can be written in Protobuf, and not values without a schema')
    // Protobuf-ES is loaded lazily, for the first record.
    const [types, { writeMessage }] = await Promise.all([protobufTypes(), import('./protobuf-value.ts')])
    const file = await types.compileProtobuf(text, registry)
    const message =
      file.messages.find(({ typeName }) => typeName === schema.name) ?? types.messageNamed(file, undefined)
    return { path: types.encoderOf(message, message).path, write: writeMessage(message, schema) }
  }

  async reader(text: SchemaText & { readonly version?: number }, path: MessagePath, registry: RegistryClient) {
    const [types, { readMessage }, { connectSchemaOfMessage }] = await Promise.all([
      protobufTypes(),
      import('./protobuf-value.ts'),
      import('./protobuf-schema.ts'),
    ])
    const message = types.messageAt(await types.compileProtobuf(text, registry), path)
    const options = { hasFullNames: this.#hasFullNames, keepsNull: this.#keepsNull }
    const schema = connectSchemaOfMessage(message, text.version, options)
    const read = readMessage(message, schema)
    return { recordName: message.typeName, read: (bytes: Buffer) => ({ schema, value: read(bytes) }) }
  }
}
