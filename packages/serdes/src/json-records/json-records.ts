import type { DescFile, DescMessage } from '@bufbuild/protobuf'
import type { SerdeContext } from '@ottla/client'
import { stringifyJson } from '@ottla/java-compat/json'
import type { RecordHeader } from '@ottla/protocol/record'
import type { JsonStyle } from '../avro/codec/to-json.ts'
import { parseJson } from '../json.ts'
import { protobufToJson } from '../protobuf-values/json-printer.ts'
import { loadAvroType } from '../serde/avro-type.ts'
import { compileJsonSchema } from '../serde/json-check.ts'
import { Lookups } from '../serde/lookups.ts'
import { FIRST_MESSAGE, type MessagePath, readMessagePath } from '../serde/message-path.ts'
import { guidOf, HEADER_BYTES, PREFIX_BYTES, prefixOf, schemaHeaderIn, schemaIdOf } from '../serde/prefix.ts'
import { compileProtobuf } from '../serde/protobuf-types.ts'
import {
  type RegisteredSchema,
  type RegistryClient,
  RegistryClientError,
  type SchemaText,
} from '../serde/registry-client.ts'
import { avroJson, JsonValueError } from './avro-json.ts'
import { findMessage, MessageTypeError, protobufCodec } from './protobuf-codec.ts'

/** Converts the data of one schema to JSON and back. */
interface JsonCodec {
  readonly hasPath: boolean
  messageType?(path: MessagePath): string
  text(data: Uint8Array, path: MessagePath, style: JsonStyle): string
  /** Encodes JSON text. For Protobuf, the result starts with the message path. */
  data(text: string): Uint8Array
  /** The union branches that readable Avro prints without a wrapper. Absent for other formats. */
  unwrappedBranches?(): readonly string[]
}

interface RecordBytes extends DecodedParts {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

interface DecodedParts {
  readonly keyJson?: string | undefined
  readonly valueJson?: string | undefined
}

/** The information needed to search a record whose Avro key or value is displayed in the `readable` JSON style. */
export interface ReadableAvro {
  /**
   * The names of the union branches whose values are printed without the wrapper object of Avro's standard JSON
   * encoding.
   */
  readonly branches: readonly string[]
  /** Returns the record's key or value in Avro's standard JSON encoding, or `undefined` if it is not Avro. */
  standardJson(part: SerdeContext['part']): string | undefined
}

const SCHEMAS_MAX = 1000
const SCHEMA_NOT_FOUND = 40403
/** A schema can appear later, when a permission is granted or a link copies it. */
const MISSING_TTL_MS = 60_000

/** Converts keys and values with registry schemas to and from JSON text, in the format of Confluent's console tools. */
export class JsonRecords {
  readonly #client: RegistryClient | undefined
  /** The codecs by schema id or GUID. `none` means that the registry does not have the schema. */
  readonly #codecs: Lookups<number | string, JsonCodec | 'none'> | undefined

  readonly #hasDeclaredNames: boolean
  readonly #bare: Partial<Record<SerdeContext['part'], DescMessage>> = {}

  /**
   * With `hasDeclaredNames`, Protobuf's fields keep the names of the schema instead of their JSON names. Without a
   * registry, it reads only the Protobuf of `assumeProtobuf`.
   */
  constructor(registry: RegistryClient | undefined, { hasDeclaredNames = false } = {}) {
    this.#hasDeclaredNames = hasDeclaredNames
    this.#client = registry
    if (registry === undefined) return
    const { clock, failureTtlMs } = registry
    const ttlMs = (codec: JsonCodec | 'none') => (codec === 'none' ? MISSING_TTL_MS : Number.POSITIVE_INFINITY)
    this.#codecs = new Lookups({ clock, failureTtlMs, ttlMs, countMax: SCHEMAS_MAX })
  }

  get #registry(): RegistryClient {
    if (this.#client === undefined) throw new TypeError('a registered schema cannot be used without a registry')
    return this.#client
  }

  /**
   * Lets `read` decode the keys or values that have no schema id as a message of this file: `message`, or else its first.
   * Throws a `MessageTypeError` if there is no such message.
   */
  async assumeProtobuf(part: SerdeContext['part'], schema: SchemaText | DescFile, message?: string): Promise<void> {
    if ('schema' in schema && schema.schemaType !== 'PROTOBUF')
      throw new MessageTypeError(
        `the schema is ${schema.schemaType ?? 'AVRO'}, and only Protobuf can be read without a schema id`,
      )
    this.#bare[part] = findMessage('schema' in schema ? await compileProtobuf(schema, this.#registry) : schema, message)
  }

  /**
   * Decodes bytes to JSON text. Returns `undefined` if they do not refer to a schema in the registry, and a promise
   * only while a schema is looked up. `avroStyle` selects how Avro is printed; a writer accepts both styles.
   */
  read(
    bytes: Uint8Array,
    context: SerdeContext,
    headers: readonly RecordHeader[],
    avroStyle: JsonStyle = 'standard',
  ): string | undefined | Promise<string | undefined> {
    const header = schemaHeaderIn(headers, context.part)
    if (header === undefined && !hasPrefix(bytes)) {
      const type = this.#bare[context.part]
      return type && protobufToJson(type, bytes, { hasDefaults: true, hasDeclaredNames: this.#hasDeclaredNames })
    }
    if (this.#codecs === undefined) return undefined
    const id = header === undefined ? schemaIdOf(bytes) : guidOf(header)
    const codec = this.#codecs.known(id)
    if (codec !== undefined) return decodeToJson(bytes, header, codec, avroStyle)
    return this.#codecs
      .find(id, () => this.#findCodec(id, context))
      .then((found) => decodeToJson(bytes, header, found, avroStyle))
  }

  /** Returns the schema id or GUID of a value that `read` has not decoded, because the registry lacks that schema. */
  findMissingSchema(
    bytes: Uint8Array,
    part: SerdeContext['part'],
    headers: readonly RecordHeader[],
  ): number | string | undefined {
    const header = schemaHeaderIn(headers, part)
    if (header === undefined && !hasPrefix(bytes)) return undefined
    const id = header === undefined ? schemaIdOf(bytes) : guidOf(header)
    return this.#codecs?.known(id) === 'none' ? id : undefined
  }

  /** Returns the Protobuf message type of a value that `read` has already decoded, or `undefined` for other formats. */
  messageTypeOf(bytes: Uint8Array, { part }: SerdeContext, headers: readonly RecordHeader[]): string | undefined {
    const header = schemaHeaderIn(headers, part)
    if (header === undefined && !hasPrefix(bytes)) return this.#bare[part]?.typeName
    const codec = this.#codecs?.known(header === undefined ? schemaIdOf(bytes) : guidOf(header))
    if (codec === undefined || codec === 'none' || !codec.hasPath) return undefined
    return codec.messageType?.(
      readMessagePath(header ?? bytes, header === undefined ? PREFIX_BYTES : HEADER_BYTES).path,
    )
  }

  /**
   * Describes a record's Avro key and value for searches, or returns `undefined` if neither is Avro. `decoded` is what
   * `read` returned for the record. A key or value that already has JSON in the record is skipped, because that JSON
   * comes from another decoder, such as the one for binary keys.
   */
  readableAvroOf(record: RecordBytes, decoded: DecodedParts): ReadableAvro | undefined {
    const avroOf = (part: SerdeContext['part']) => {
      const bytes = record[part]
      if (bytes === null || decoded[`${part}Json`] === undefined || record[`${part}Json`] !== undefined)
        return undefined
      const header = schemaHeaderIn(record.headers, part)
      if (header === undefined && !hasPrefix(bytes)) return undefined
      const codec = this.#codecs?.known(header === undefined ? schemaIdOf(bytes) : guidOf(header))
      if (codec === 'none' || codec?.unwrappedBranches === undefined) return undefined
      return { branches: codec.unwrappedBranches(), standardJson: () => decodeToJson(bytes, header, codec, 'standard') }
    }
    const parts = { key: avroOf('key'), value: avroOf('value') }
    if (parts.key === undefined && parts.value === undefined) return undefined
    return {
      branches: [...(parts.key?.branches ?? []), ...(parts.value?.branches ?? [])],
      standardJson: (part) => parts[part]?.standardJson(),
    }
  }

  /**
   * Returns a function that encodes JSON text, and throws a `JsonValueError` if the text is not valid. `message` selects a message
   * of a .proto file; a `MessageTypeError` is thrown if the schema does not have it.
   */
  async writer(schema: RegisteredSchema, message?: string): Promise<(text: string) => Uint8Array> {
    const codec = await this.#codecOf(schema, message)
    const prefix = prefixOf(schema.id, new Uint8Array(0))
    return (text) => Buffer.concat([prefix, codec.data(text)])
  }

  async #findCodec(id: number | string, { topic, part }: SerdeContext): Promise<JsonCodec | 'none'> {
    try {
      const registry = this.#registry
      const schema = await (typeof id === 'string'
        ? registry.schemaOfGuid(id)
        : registry.schemaOf(id, `${topic}-${part}`))
      return await this.#codecOf(schema)
    } catch (error) {
      if (error instanceof RegistryClientError && error.code === SCHEMA_NOT_FOUND) return 'none'
      throw error
    }
  }

  async #codecOf(schema: SchemaText, message?: string): Promise<JsonCodec> {
    if (schema.schemaType === 'PROTOBUF')
      return protobufCodec(await compileProtobuf(schema, this.#registry), message, this.#hasDeclaredNames)
    if (message !== undefined) {
      throw new MessageTypeError(`only Protobuf has message types, and the schema is ${schema.schemaType ?? 'AVRO'}`)
    }
    return (schema.schemaType === 'JSON' ? jsonCodec : avroCodec)(schema, this.#registry)
  }
}

/** A Protobuf message never starts with a zero byte. */
function hasPrefix(bytes: Uint8Array): boolean {
  return bytes.length >= PREFIX_BYTES && bytes[0] === 0
}

function decodeToJson(
  bytes: Uint8Array,
  header: Uint8Array | undefined,
  codec: JsonCodec | 'none',
  style: JsonStyle,
): string | undefined {
  if (codec === 'none') return undefined
  let start = header === undefined ? PREFIX_BYTES : 0
  let path = FIRST_MESSAGE
  if (codec.hasPath) {
    const found = readMessagePath(header ?? bytes, header === undefined ? PREFIX_BYTES : HEADER_BYTES)
    path = found.path
    if (header === undefined) start = found.end
  }
  return codec.text(bytes.subarray(start), path, style)
}

async function avroCodec(schema: SchemaText, registry: RegistryClient): Promise<JsonCodec> {
  const { text, data, unwrappedBranches } = avroJson(await loadAvroType(schema, registry))
  return {
    hasPath: false,
    text: (bytes, _path, style) => text(bytes, style),
    data: (json) => data(parseValue(json)),
    unwrappedBranches,
  }
}

async function jsonCodec(schema: SchemaText, registry: RegistryClient): Promise<JsonCodec> {
  const { problemOf } = await compileJsonSchema(schema, registry)
  return {
    hasPath: false,
    // Print on one line, keeping all numbers exactly as written.
    text: (data) => stringifyJson(parseJson(Buffer.from(data).toString()), ({ text }) => text),
    data: (text) => {
      parseValue(text)
      let problem: string | undefined
      try {
        problem = problemOf(JSON.parse(text))
      } catch (error) {
        // A SyntaxError means that the JSON has a comment, and a RangeError that it has reached a limit of the
        // validator. Both are reported as an invalid value.
        if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error
        problem = error.message
      }
      if (problem !== undefined) throw new JsonValueError(problem)
      return Buffer.from(text)
    },
  }
}

function parseValue(text: string) {
  try {
    return parseJson(text)
  } catch (error) {
    throw new JsonValueError((error as Error).message, { cause: error })
  }
}
