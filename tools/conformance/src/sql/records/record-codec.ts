import type { DescMessage } from '@bufbuild/protobuf'
import { type Json, JsonNumber, parseJson } from '@ottla/java-compat/json'
import { formatDouble } from '@ottla/java-compat/numbers'
import type { RecordHeader } from '@ottla/protocol/record'
import { createMemoryRegistry } from '@ottla/schema-registry/memory'
import type { RegistryClient, SchemaText } from '@ottla/serdes'
import { referencesOf } from '@ottla/serdes/formats'
import { ProtobufSchema } from '@ottla/serdes/schemas'
import { type RecordPart, recordPartOf, registerRecordPart, type Source } from '@ottla/sql'
import { type CaseRecord, formatJson } from '../case.ts'
import { decodeAvro, encodeAvro, parseAvroSchema } from './avro.ts'
import { type Decoded, decodeJson, toInteger, toText } from './decoded.ts'
import { convertToSchema, decodeWithSchema } from './json-schema.ts'
import { decodeProtobuf, encodeProtobuf } from './protobuf.ts'

export interface EncodedRecord {
  readonly topic: string
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly timestamp: number
  readonly headers: RecordHeader[]
}

export interface DecodedRecord extends Omit<CaseRecord, 'key' | 'value'> {
  readonly key: Decoded
  readonly value: Decoded
}

/** Converts between the records of a case and bytes, without the serdes of the SQL engine. */
export class RecordCodec {
  readonly #registry: RegistryClient
  readonly #isExact: boolean
  readonly #messages = new Map<string, readonly DescMessage[]>()

  /** If `isExact` is false, JSON numbers with a fraction are compared as doubles. */
  constructor(registry: RegistryClient, isExact: boolean) {
    this.#registry = registry
    this.#isExact = isExact
  }

  async encode(record: CaseRecord, source: Source): Promise<EncodedRecord> {
    const { topic, timestamp = 0, window, headers = [] } = record
    let key = await this.#encodePart(record.key ?? null, recordPartOf(source, 'key'), topic)
    if (key !== null && window !== undefined) {
      const times = window.type.toLowerCase() === 'session' ? [window.end, window.start] : [window.start]
      key = Buffer.concat([key, ...times.map((time) => encodeInt64(BigInt(time)))])
    }
    return {
      topic,
      key,
      value: await this.#encodePart(record.value ?? null, recordPartOf(source, 'value'), topic),
      timestamp,
      headers: headers.map(([name, value]) => ({
        key: name,
        value: value === null ? null : Buffer.from(value, 'base64'),
      })),
    }
  }

  async decode(record: EncodedRecord, source: Source): Promise<DecodedRecord> {
    let key = record.key && Buffer.from(record.key)
    let window: CaseRecord['window']
    if (key !== null && source.window !== undefined) {
      const { sizeMs } = source.window
      const start = Number(key.readBigInt64BE(key.length - 8))
      const end = sizeMs === undefined ? Number(key.readBigInt64BE(key.length - 16)) : start + sizeMs
      window = { start, end, type: sizeMs === undefined ? 'session' : 'time' }
      key = key.subarray(0, sizeMs === undefined ? -16 : -8)
    }
    return {
      topic: record.topic,
      key: key && (await this.#decodePart(key, recordPartOf(source, 'key'))),
      value: record.value && (await this.#decodePart(Buffer.from(record.value), recordPartOf(source, 'value'))),
      timestamp: record.timestamp,
      ...(window && { window }),
      headers: record.headers.map(({ key: name, value }) => [
        name,
        value === null ? null : Buffer.from(value).toString('base64'),
      ]),
    }
  }

  async #encodePart(json: Json, part: RecordPart, topic: string): Promise<Uint8Array | null> {
    const { name, schemaFullName } = part.format
    if (json === null) return null
    if (name === 'JSON') return Buffer.from(formatJson(json))
    if (name === 'DELIMITED' || part.columns.length === 0) return Buffer.from(toText(json))
    if (name === 'KAFKA') return encodeKafka(json, part.columns[0]!.type.kind)
    if (name === 'PROTOBUF_NOSR') return encodeProtobuf(json, await this.#generateMessage(part))
    const schema = await this.#registry.latest(`${topic}-${part.part}`)
    const prefix = Buffer.alloc(5)
    prefix.writeInt32BE(schema.id, 1)
    if (name === 'AVRO') return Buffer.concat([prefix, encodeAvro(json, parseAvroSchema(schema.schema))])
    if (name === 'JSON_SR') {
      return Buffer.concat([prefix, Buffer.from(formatJson(convertToSchema(json, JSON.parse(schema.schema))))])
    }
    const messages = await this.#parseMessages(schema)
    const index = Math.max(
      0,
      messages.findIndex(({ typeName }) => typeName === schemaFullName),
    )
    // The path of message indexes is in zigzag varints: its length, then each index. The path [0] is a single 0.
    return Buffer.concat([
      prefix,
      Buffer.from(index === 0 ? [0] : [2, 2 * index]),
      encodeProtobuf(json, messages[index]!),
    ])
  }

  async #decodePart(bytes: Buffer, part: RecordPart): Promise<Decoded> {
    const { name } = part.format
    if (name === 'DELIMITED' || part.columns.length === 0) return bytes.toString()
    if (name === 'JSON') return decodeJson(parseJson(bytes.toString()), this.#isExact)
    if (name === 'KAFKA') return decodeKafka(bytes, part.columns[0]!.type.kind)
    if (name === 'PROTOBUF_NOSR') return decodeProtobuf(bytes, await this.#generateMessage(part))
    if (bytes[0] !== 0) throw new Error(`a ${part.part} in the format ${name} does not start with a schema id`)
    const schema = await this.#registry.schemaOf(bytes.readInt32BE(1))
    const payload = bytes.subarray(5)
    if (name === 'AVRO') return decodeAvro(payload, parseAvroSchema(schema.schema))
    if (name === 'JSON_SR') return decodeWithSchema(parseJson(payload.toString()), JSON.parse(schema.schema))
    const messages = await this.#parseMessages(schema)
    const isFirst = payload[0] === 0
    return decodeProtobuf(payload.subarray(isFirst ? 1 : 2), messages[isFirst ? 0 : payload[1]! / 2]!)
  }

  /** Returns the message that the format PROTOBUF would register for the columns. */
  async #generateMessage(part: RecordPart): Promise<DescMessage> {
    const registry = createMemoryRegistry()
    await registerRecordPart(
      registry,
      'topic',
      { ...part, format: { ...part.format, name: 'PROTOBUF' } },
      { replaces: false },
    )
    return (await this.#parseMessages(await registry.latest(`topic-${part.part}`)))[0]!
  }

  async #parseMessages(text: SchemaText): Promise<readonly DescMessage[]> {
    let messages = this.#messages.get(text.schema)
    if (messages === undefined) {
      messages = ProtobufSchema.parse(text.schema, await referencesOf(text, this.#registry)).descriptor().messages
      this.#messages.set(text.schema, messages)
    }
    return messages
  }
}

function encodeInt64(integer: bigint): Buffer {
  return Buffer.from(BigInt64Array.of(integer).buffer).swap64()
}

function encodeKafka(json: Json, kind: string): Buffer {
  if (kind === 'STRING' || kind === 'BYTES') return Buffer.from(toText(json))
  if (kind === 'DOUBLE') return Buffer.from(Float64Array.of(Number(toText(json))).buffer).swap64()
  return encodeInt64(toInteger(json)).subarray(kind === 'INTEGER' ? 4 : 0)
}

function decodeKafka(bytes: Buffer, kind: string): Decoded {
  if (kind === 'STRING' || kind === 'BYTES') return bytes.toString()
  if (bytes.length !== (kind === 'INTEGER' ? 4 : 8))
    throw new Error(`${kind} in the format KAFKA has ${bytes.length} bytes`)
  if (kind === 'DOUBLE') return new JsonNumber(formatDouble(bytes.readDoubleBE()))
  return kind === 'INTEGER' ? BigInt(bytes.readInt32BE()) : bytes.readBigInt64BE()
}
