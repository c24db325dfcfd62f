/**
 * Repeatedly serializes or deserializes one value in one format. Prints each library's operations per CPU second. Run it
 * in the directory in which Confluent's client is installed.
 *
 * ```
 * node serdes.mjs FORMAT WORK SECONDS REGISTRY_URL LIBRARY...
 * ```
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [format, work, seconds, url, ...names] = process.argv.slice(2)
const own = createRequire(join(import.meta.dirname, '../../../packages/serdes/package.json'))
const foreign = createRequire(join(process.cwd(), 'package.json'))
const load = (require, name) => import(pathToFileURL(require.resolve(name)))

const value = {
  id: 123456,
  customer: 'Ann Example',
  total: 99.5,
  isPaid: true,
  lines: Array.from({ length: 5 }, (_, index) => ({ product: `product ${index}`, count: index + 1 })),
}

const record = (name, fields) => ({ type: 'record', name, fields })
const text = { type: 'string' }
const schemas = {
  Avro: record('Order', [
    { name: 'id', type: 'long' },
    { name: 'customer', type: 'string' },
    { name: 'total', type: 'double' },
    { name: 'isPaid', type: 'boolean' },
    {
      name: 'lines',
      type: {
        type: 'array',
        items: record('Line', [
          { name: 'product', type: 'string' },
          { name: 'count', type: 'int' },
        ]),
      },
    },
  ]),
  JSON: {
    type: 'object',
    required: ['id', 'customer', 'total'],
    additionalProperties: false,
    properties: {
      id: { type: 'integer' },
      customer: text,
      total: { type: 'number' },
      isPaid: { type: 'boolean' },
      lines: { type: 'array', items: { type: 'object', properties: { product: text, count: { type: 'integer' } } } },
    },
  },
}
const types = { int32: 5, string: 9, double: 1, bool: 8 }
const field = (name, number, type) => ({ name, number, label: 1, type: types[type], jsonName: name })
const lines = { name: 'lines', number: 5, label: 3, type: 11, typeName: '.Line', jsonName: 'lines' }
const orderFields = [
  field('id', 1, 'int32'),
  field('customer', 2, 'string'),
  field('total', 3, 'double'),
  field('isPaid', 4, 'bool'),
  lines,
]
const protoFile = {
  name: 'order.proto',
  syntax: 'proto3',
  messageType: [
    { name: 'Order', field: orderFields },
    { name: 'Line', field: [field('product', 1, 'string'), field('count', 2, 'int32')] },
  ],
}

/** Each library returns a serializer and a deserializer for the test value. */
const libraries = {
  async ottla() {
    const { avro, jsonSchema, protobuf, RegistryClient } = await load(own, '@ottla/serdes')
    const registry = new RegistryClient({ urls: url })
    const context = { topic: `ottla-${format}`, part: 'value' }
    const message = format === 'Protobuf' ? await protobufMessage(own) : undefined
    const schema = message?.type ?? schemas[format]
    const serde = { Avro: avro, JSON: jsonSchema, Protobuf: protobuf }[format]({ registry, schema })
    const given = message?.value ?? value
    return [() => serde.serialize(given, context, []), (bytes) => serde.deserialize(bytes, context, [])]
  },
  async bare() {
    if (format === 'Avro') {
      const type = (await import('avsc')).default.Type.forSchema(schemas.Avro)
      return [() => type.toBuffer(value), (bytes) => type.fromBuffer(bytes)]
    }
    if (format === 'Protobuf') {
      const { type, value: message } = await protobufMessage(own)
      const { toBinary, fromBinary } = await load(own, '@bufbuild/protobuf')
      return [() => toBinary(type, message), (bytes) => fromBinary(type, bytes)]
    }
    const validate = new (await load(own, 'ajv')).default.Ajv().compile(schemas.JSON)
    const checked = (given) => {
      if (!validate(given)) throw new Error('not valid')
      return given
    }
    return [() => Buffer.from(JSON.stringify(checked(value))), (bytes) => checked(JSON.parse(bytes.toString()))]
  },
  async confluent() {
    const { default: registry } = await load(foreign, '@confluentinc/schemaregistry')
    const { AvroSerializer, AvroDeserializer, JsonSerializer, JsonDeserializer, SerdeType } = registry
    const { ProtobufSerializer, ProtobufDeserializer } = registry
    const client = new registry.SchemaRegistryClient({ baseURLs: [url], cacheCapacity: 1000 })
    const topic = `confluent-${format}`
    const [Serializer, Deserializer] = {
      Avro: [AvroSerializer, AvroDeserializer],
      JSON: [JsonSerializer, JsonDeserializer],
      Protobuf: [ProtobufSerializer, ProtobufDeserializer],
    }[format]
    const message = format === 'Protobuf' ? await protobufMessage(foreign) : undefined
    if (message === undefined) {
      const schema = JSON.stringify(schemas[format])
      await client.register(`${topic}-value`, { schemaType: format.toUpperCase(), schema })
    }
    const newest = message === undefined ? { useLatestVersion: true, autoRegisterSchemas: false } : {}
    const options = {
      ...newest,
      registry: message?.registry,
      autoRegisterSchemas: message !== undefined,
      validate: true,
    }
    const serializer = new Serializer(client, SerdeType.VALUE, options)
    const deserializer = new Deserializer(client, SerdeType.VALUE, { validate: true })
    const given = message?.value ?? value
    return [() => serializer.serialize(topic, given), (bytes) => deserializer.deserialize(topic, bytes)]
  },
}

async function protobufMessage(require) {
  const { create, createFileRegistry } = await load(require, '@bufbuild/protobuf')
  const { FileDescriptorSetSchema } = await load(require, '@bufbuild/protobuf/wkt')
  const registry = createFileRegistry(create(FileDescriptorSetSchema, { file: [protoFile] }))
  const type = registry.getMessage('Order')
  return { registry, type, value: create(type, value) }
}

const TURN_MS = 50
const WARM_UP_TURNS = 10

/** Runs one library for a turn whenever the parent asks. Measures by CPU time, because the machine may be shared. */
async function compete(name) {
  const [write, read] = await libraries[name]()
  const bytes = Buffer.from(await write())
  await read(bytes)
  const run = work === 'written' ? write : () => read(bytes)
  process.on('disconnect', () => process.exit(0))
  process.on('message', async () => {
    const before = process.cpuUsage()
    for (let count = 0; ;) {
      for (let index = 0; index < 1000; index++, count++) {
        const result = run()
        if (result instanceof Promise) await result
      }
      const { user, system } = process.cpuUsage(before)
      if (user + system >= TURN_MS * 1000) return process.send((count / (user + system)) * 1e6)
    }
  })
  process.send('ready')
}

/** Lets the libraries' processes take short turns, so that changes in the machine's speed affect them alike. */
async function compare() {
  const children = names.map((name) => fork(import.meta.filename, [format, work, seconds, url, name]))
  for (const child of children) child.on('exit', () => process.exit(1))
  await Promise.all(children.map((child) => once(child, 'message')))
  const turnCount = Math.ceil((Number(seconds) * 1000) / TURN_MS)
  const rates = names.map(() => 0)
  for (let turn = -WARM_UP_TURNS; turn < turnCount; turn++) {
    for (const [index, child] of children.entries()) {
      child.send('run')
      const [rate] = await once(child, 'message')
      if (turn >= 0) rates[index] += rate / turnCount
    }
  }
  console.log(JSON.stringify(rates))
  process.exit(0)
}

await (process.send === undefined ? compare() : compete(names[0]))
