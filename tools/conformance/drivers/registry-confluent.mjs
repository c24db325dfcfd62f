/**
 * Driver for Confluent's @confluentinc/schemaregistry, installed in the folder that OTTLA_CLIENTS names. Avro and JSON
 * schemas are registered first and then used as the subject's latest version. The Protobuf serializer registers its own
 * descriptor.
 */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { decode, encode, Refused, serve } from './driver.mjs'

const folder = process.env.OTTLA_CLIENTS
const require = createRequire(join(folder, 'package.json'))
const { default: registry } = await import(pathToFileURL(require.resolve('@confluentinc/schemaregistry')))
const { default: protobuf } = await import(pathToFileURL(require.resolve('@bufbuild/protobuf')))
const { default: wkt } = await import(pathToFileURL(require.resolve('@bufbuild/protobuf/wkt')))
const manifest = join(folder, 'node_modules/@confluentinc/schemaregistry/package.json')
const { version } = JSON.parse(readFileSync(manifest, 'utf8'))
const { create, createFileRegistry } = protobuf
const { FileDescriptorSetSchema } = wkt

const { SerdeType } = registry
const newest = { useLatestVersion: true, autoRegisterSchemas: false }
const types = { int32: 5, int64: 3, string: 9 }
let client

/** Builds Protobuf file descriptors, one file per message, to match `message` in ../src/registry/order-schemas.ts. */
function filesOf({ name, fields, imports }) {
  const field = fields.map(([name, type], index) => {
    const known = types[type]
    return {
      name,
      number: index + 1,
      label: 1,
      type: known ?? 11,
      ...(known === undefined && { typeName: `.${type}` }),
    }
  })
  const dependency = imports.map((one) => `${one.name}.proto`)
  const file = { name: `${name}.proto`, syntax: 'proto3', dependency, messageType: [{ name, field }] }
  return [...imports.flatMap(filesOf), file]
}

const plain = (value) => JSON.parse(JSON.stringify(value, (key, one) => (key === '$typeName' ? undefined : one)))

const serializers = {
  AVRO: () => new registry.AvroSerializer(client, SerdeType.VALUE, newest),
  JSON: () => new registry.JsonSerializer(client, SerdeType.VALUE, newest),
  PROTOBUF: (messages) =>
    new registry.ProtobufSerializer(client, SerdeType.VALUE, { registry: messages, autoRegisterSchemas: true }),
}
const deserializers = {
  AVRO: () => new registry.AvroDeserializer(client, SerdeType.VALUE, {}),
  JSON: () => new registry.JsonDeserializer(client, SerdeType.VALUE, {}),
  PROTOBUF: () => new registry.ProtobufDeserializer(client, SerdeType.VALUE, {}),
}

/** Rule executors for encryption must be set up before the first serde is created. */
const ruled = { ruleConfig: { secret: 'hush' } }
registry.FieldEncryptionExecutor.register()
registry.EncryptionExecutor.register()
registry.LocalKmsDriver.register()

const newestSerdes = {
  AVRO: [registry.AvroSerializer, registry.AvroDeserializer],
  JSON: [registry.JsonSerializer, registry.JsonDeserializer],
  PROTOBUF: [registry.ProtobufSerializer, registry.ProtobufDeserializer],
}

const verbs = {
  async write_newest({ topic, type, message, value, isHeaded }) {
    const messages = createFileRegistry(create(FileDescriptorSetSchema, { file: filesOf(message) }))
    const [Serializer] = newestSerdes[type]
    const headers = {}
    const schemaIdSerializer = isHeaded ? registry.HeaderSchemaIdSerializer : registry.PrefixSchemaIdSerializer
    const serializer = new Serializer(client, SerdeType.VALUE, {
      ...newest,
      ...ruled,
      registry: messages,
      schemaIdSerializer,
    })
    const given = type === 'PROTOBUF' ? create(messages.getMessage(message.name), value) : { ...value }
    const payload = encode(await serializer.serialize(topic, given, headers))
    return { payload, header: encode(headers[registry.VALUE_SCHEMA_ID_HEADER]) }
  },
  async read_newest({ topic, type, payload, header }) {
    const [, Deserializer] = newestSerdes[type]
    const headers = header === null ? {} : { [registry.VALUE_SCHEMA_ID_HEADER]: decode(header) }
    const value = await new Deserializer(client, SerdeType.VALUE, ruled).deserialize(topic, decode(payload), headers)
    return plain(value)
  },
  open({ url }) {
    client = new registry.SchemaRegistryClient({ baseURLs: [url], cacheCapacity: 1000, cacheLatestTtlSecs: 0 })
  },
  async write({ topic, type, schema, references, message, value }) {
    if (type !== 'PROTOBUF') {
      await client.register(`${topic}-value`, { schemaType: type, schema, references })
      client.clearLatestCaches()
      return encode(await serializers[type]().serialize(topic, value))
    }
    const messages = createFileRegistry(create(FileDescriptorSetSchema, { file: filesOf(message) }))
    return encode(await serializers[type](messages).serialize(topic, create(messages.getMessage(message.name), value)))
  },
  async read({ topic, type, payload }) {
    const value = await deserializers[type]().deserialize(topic, decode(payload))
    return plain(value)
  },
}

await serve({ version, cannot: {} }, verbs, (error) => {
  const code = error?.errorCode ?? error?.cause?.errorCode
  return code === undefined ? error : new Refused(code, error.message)
})
