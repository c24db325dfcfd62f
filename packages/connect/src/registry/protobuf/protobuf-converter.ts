import type { DescMessage } from '@bufbuild/protobuf'
import type { ConnectSchema } from '@ottla/connect-data'
import {
  DataError,
  keepName,
  type OnLoss,
  type Rename,
  renamedFullName,
  type SchemaMapping,
  scrubbedForProtobuf,
} from '@ottla/connect-data'
import { messageNameOf, protobufText } from '@ottla/connect-data/protobuf-text'
import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { type MessagePath, protobufTypes } from '@ottla/serdes/formats'
import type { ConfigDef, ConfigOf } from '../../config/config-def.ts'
import { originalSetting } from '../../config/original-settings.ts'
import type { ConverterPlugin } from '../../plugin.ts'
import { registryConverterPlugin } from '../registry-converter.ts'
import { registrySettings, scrubSetting, unsupported } from '../registry-settings.ts'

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
  'logical.names.enabled': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: "Whether registered schemas record the names of logical types, such as Debezium's, in field options. Confluent's converter does not have this setting.",
  },
  'optional.for.proto2': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'Whether an optional proto2 field that is not set is read as null, instead of as its default.',
  },
  'wrapper.for.nullables': unsupported(false),
  'scrub.invalid.names': scrubSetting,
  'generalized.sum.type.support': unsupported(false),
} as const satisfies ConfigDef

const { fixed, noEffect } = originalSetting

/** Converts structs to and from Protobuf, with the schemas stored in a Schema Registry. */
export const protobufConverter: ConverterPlugin = registryConverterPlugin({
  className: 'io.confluent.connect.protobuf.ProtobufConverter',
  settings,
  originalName: "Confluent's Protobuf converter",
  others: {
    'connect.meta.data': fixed('true'),
    'int.for.enums': fixed('false', 'Enums are read as strings.'),
    'flatten.unions': fixed('false', 'Use the Flatten transform.'),
    'generate.index.for.unions': fixed('true'),
    'generate.struct.for.nulls': fixed('false'),
    'wrapper.for.raw.primitives': fixed('false', 'Wrapper types such as StringValue are read as structs.'),
    'skip.known.types': fixed('true'),
    'reference.subject.name.strategy': noEffect('The generated schemas import only well-known types.'),
    'reference.lookup.only': noEffect('The generated schemas import only well-known types.'),
  },
  mappingOf: (config) => new ProtobufMapping(config),
})

class ProtobufMapping implements SchemaMapping {
  readonly schemaType = 'PROTOBUF'
  readonly #hasFullNames: boolean
  readonly #keepsNull: boolean
  readonly #keepsNames: boolean
  readonly #ignoresDefaults: boolean
  readonly #hasProto2Nulls: boolean
  readonly #rename: Rename
  readonly #isExact: boolean
  #losses: { readonly onLoss?: OnLoss; readonly readsDetails?: boolean } = {}

  constructor(config: ConfigOf<typeof settings>) {
    this.#isExact = config['exact.values']
    this.#hasFullNames = this.#isExact || config['enhanced.protobuf.schema.support']
    this.#keepsNull = this.#isExact || config['optional.for.nullables']
    this.#keepsNames = this.#isExact || config['logical.names.enabled']
    this.#ignoresDefaults = this.#isExact || config['ignore.default.for.nullables']
    this.#hasProto2Nulls = this.#isExact || config['optional.for.proto2']
    this.#rename = config['scrub.invalid.names'] ? scrubbedForProtobuf : keepName
  }

  watchLosses(onLoss: OnLoss, _keepsDigits?: boolean, readsDetails = false): void {
    this.#losses = { onLoss, readsDetails }
  }

  textOf(schema: ConnectSchema | null): string {
    return protobufText(schema, this.#keepsNull, this.#rename, this.#keepsNames)
  }

  recordNameOf(schema: ConnectSchema | null): string {
    return renamedFullName(messageNameOf(schema), this.#rename)
  }

  async writer(text: SchemaText, schema: ConnectSchema | null, registry: RegistryClient) {
    if (schema === null) throw new DataError('only structs can be written in Protobuf, and not values without a schema')
    // Protobuf-ES is loaded lazily, for the first record.
    const [types, { writeMessage }] = await Promise.all([protobufTypes(), import('@ottla/connect-data/protobuf')])
    const file = await types.compileProtobuf(text, registry)
    const messages = withNested(file.messages)
    const message =
      messages.find(({ typeName }) => typeName === schema.name) ??
      messages.find(({ name }) => name === schema.name) ??
      types.messageNamed(file, undefined)
    return {
      path: types.encoderOf(message, message).path,
      write: writeMessage(message, schema, this.#ignoresDefaults, this.#losses.onLoss),
    }
  }

  async reader(text: SchemaText & { readonly version?: number }, path: MessagePath, registry: RegistryClient) {
    const [types, { readMessage, connectSchemaOfMessage }] = await Promise.all([
      protobufTypes(),
      import('@ottla/connect-data/protobuf'),
    ])
    const message = types.messageAt(await types.compileProtobuf(text, registry), path)
    const options = {
      hasFullNames: this.#hasFullNames,
      keepsNull: this.#keepsNull,
      hasProto2Nulls: this.#hasProto2Nulls,
      isExact: this.#isExact,
    }
    const schema = connectSchemaOfMessage(message, text.version, options)
    const read = readMessage(message, schema, this.#hasProto2Nulls, this.#losses)
    return { recordName: message.typeName, read: (bytes: Buffer) => ({ schema, value: read(bytes) }) }
  }
}

/** Lists messages level by level, so that an outer message is found before a nested one with the same name. */
function withNested(messages: readonly DescMessage[]): readonly DescMessage[] {
  if (messages.length === 0) return messages
  return [...messages, ...withNested(messages.flatMap(({ nestedMessages }) => nestedMessages))]
}
