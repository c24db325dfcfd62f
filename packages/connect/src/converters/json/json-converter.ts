import type { ConnectSchema, ConnectValue, SchemaAndValue } from '@ottla/connect-data'
import {
  DataError,
  type Exactness,
  exactnessFor,
  isObject,
  type JsonNode,
  JsonParser,
  JsonValueReader,
  JsonWriter,
  jsonText,
  Numeral,
  type OnLoss,
  parseJson,
  parsePlain,
  parseWholeJson,
  utf8Text,
  watchNulls,
} from '@ottla/connect-data'
import { LayoutReader } from '@ottla/serdes/json-values'
import { type ConfigOf, type Properties, parseConfig } from '../../config/config-def.ts'
import { DataAndHeaderConverter } from '../data-and-header-converter.ts'
import { jsonSettings } from './json-settings.ts'
import { schemaFromJson, schemaToJson } from './schema-json.ts'

interface KnownSchema {
  readonly schema: ConnectSchema | null
  readonly exactness: Exactness
  /** JSON.parse cannot read a change event, because its times in nanoseconds have 19 digits. */
  readonly payloads: LayoutReader
}

/**
 * Converts values to and from JSON. With `schemas.enable`, each value is wrapped in an envelope: `{"schema": ...,
 * "payload": ...}`.
 */
export class JsonConverter extends DataAndHeaderConverter {
  readonly #settings: ConfigOf<typeof jsonSettings>
  readonly #writer: JsonWriter
  readonly #options: { replacesNull: boolean | 'required'; keepsLargeIntegers: boolean; keepsNumbers: boolean }
  #checkNulls: ReturnType<typeof watchNulls> | undefined
  /** Stays lenient, because a bad default must not reject records that never use it. */
  readonly #defaultsReader: JsonValueReader
  #reader: JsonValueReader
  readonly #layouts = new LayoutReader()
  readonly #given: KnownSchema | undefined
  /** Caches the serialized envelope prefix (everything before the payload) for each schema. */
  readonly #envelopes = new WeakMap<ConnectSchema, Buffer>()
  /** Caches parsed schemas by envelope prefix. Most records have exactly the same prefix as the previous record. */
  readonly #known = new Map<string, KnownSchema>()
  #last: { readonly start: Buffer; readonly known: KnownSchema } | undefined

  constructor(properties: Properties, { keepsLargeIntegers = false } = {}) {
    super()
    this.#settings = parseConfig(jsonSettings, properties)
    const isExact = this.#settings['exact.values']
    const replacesNull = this.#settings['replace.null.with.default'] && (isExact ? 'required' : true)
    this.#writer = new JsonWriter({
      writesNumericDecimals: /numeric/i.test(this.#settings['decimal.format']),
      replacesNull,
      hasEnvelope: this.#settings['schemas.enable'],
      rejectsUntypedObjects: !isExact,
    })
    this.#options = { replacesNull, keepsLargeIntegers, keepsNumbers: isExact }
    this.#defaultsReader = new JsonValueReader(this.#options)
    this.#reader = this.#defaultsReader
    const content = this.#settings['schema.content']
    const schema = content === null || content === '' ? null : this.#readSchema(parseJson(content, 'every digit'))
    this.#given = schema === null ? undefined : known(schema)
  }

  fromConnectData(_topic: string, schema: ConnectSchema | null, value: ConnectValue): Uint8Array | null {
    const isNull = value === null || value === undefined
    if (schema === null && isNull) return null
    const payload = this.#writer.writerOf(schema)(value)
    this.#checkNulls?.(schema, value)
    if (!this.#settings['schemas.enable']) return Buffer.from(payload)
    const start = this.#envelopeOf(schema)
    const bytes = Buffer.allocUnsafe(start.length + Buffer.byteLength(payload) + 1)
    start.copy(bytes)
    bytes.write(payload, start.length)
    bytes[bytes.length - 1] = CLOSING_BRACE
    return bytes
  }

  watchLosses(onLoss: OnLoss, keepsDigits: boolean): void {
    const keepsLargeIntegers = keepsDigits || this.#options.keepsLargeIntegers
    this.#reader = new JsonValueReader({ ...this.#options, keepsLargeIntegers, keepsDigits, onLoss })
    if (this.#options.replacesNull === true) this.#checkNulls = watchNulls(onLoss)
  }

  isPlainJson(): boolean {
    return !this.#settings['schemas.enable']
  }

  toConnectData(_topic: string, bytes: Uint8Array | null): SchemaAndValue {
    if (bytes === null) return { schema: null, value: null }
    if (this.#settings['schemas.enable']) return this.#readWithLastPrefix(bytes) ?? this.#readTyped(jsonText(bytes))
    // For schemaless data, the result of JSON.parse is already a valid Connect value.
    const value = this.#layouts.read(bytes) as ConnectValue
    if (value !== undefined) return { schema: null, value }
    const text = jsonText(bytes)
    const plain = parsePlain(text, 'type') as ConnectValue
    return { schema: null, value: plain ?? this.#reader.readerOf(null)(new JsonParser(text).parse()) }
  }

  #envelopeOf(schema: ConnectSchema | null): Buffer {
    if (schema === null) return untypedStart
    let envelope = this.#envelopes.get(schema)
    if (envelope === undefined) {
      const json = schemaToJson(schema, (part) => this.#writer.writerOf(part)(part.default))
      envelope = Buffer.from(`{"schema":${json},"payload":`)
      this.#envelopes.set(schema, envelope)
    }
    return envelope
  }

  /**
   * Fast path: if the record starts with the same envelope prefix as the previous record, only the payload is parsed.
   */
  #readWithLastPrefix(bytes: Uint8Array): SchemaAndValue | undefined {
    const last = this.#last
    if (last === undefined || bytes.length <= last.start.length) return undefined
    if (last.start.compare(bytes, 0, last.start.length) !== 0) return undefined
    if (bytes[bytes.length - 1] !== CLOSING_BRACE) return undefined
    const payload = Buffer.from(
      bytes.buffer,
      bytes.byteOffset + last.start.length,
      bytes.length - last.start.length - 1,
    )
    const node = last.known.payloads.read(payload) as JsonNode | undefined
    return node === undefined ? this.#readPayload(last.known, utf8Text(payload)) : this.#read(last.known, node)
  }

  #readTyped(text: string): SchemaAndValue {
    if (this.#given !== undefined) return this.#read(this.#given, parseJson(text, this.#given.exactness))
    return this.#readWithCachedPrefix(text) ?? this.#readEnvelope(text)
  }

  /**
   * Parses only the payload if the envelope prefix is cached. The prefix must be followed by one JSON value and a
   * closing brace.
   */
  #readWithCachedPrefix(text: string): SchemaAndValue | undefined {
    const start = envelopePrefixOf(text)
    const found = start === undefined ? undefined : this.#known.get(start)
    if (found === undefined || !text.endsWith('}')) return undefined
    this.#last = { start: Buffer.from(start!), known: found }
    return this.#readPayload(found, text.slice(start!.length, -1))
  }

  #readPayload(found: KnownSchema, text: string): SchemaAndValue | undefined {
    const payload = parseWholeJson(text, found.exactness)
    return payload === undefined ? undefined : this.#read(found, payload)
  }

  #readEnvelope(text: string): SchemaAndValue {
    const envelope = parseJson(text, 'every digit')
    if (
      !isObject(envelope) ||
      Object.keys(envelope).length !== 2 ||
      !('schema' in envelope) ||
      !('payload' in envelope)
    ) {
      throw new DataError(
        'the data are not an object with only "schema" and "payload"; for plain JSON, set schemas.enable=false',
      )
    }
    const found = known(this.#readSchema(envelope.schema))
    this.#remember(text, found)
    return this.#read(found, envelope.payload)
  }

  #remember(text: string, found: KnownSchema): void {
    const start = envelopePrefixOf(text)
    const size = this.#settings['schemas.cache.size']
    if (start === undefined || size <= 0) return
    // A default value inside the schema may also contain `,"payload":`, so check that the prefix holds a complete
    // schema.
    if (parseWholeJson(start.slice(SCHEMA_MARK.length, -PAYLOAD_MARK.length), 'every digit') === undefined) return
    // Evict the oldest cached schema, because every record might have a different one.
    if (this.#known.size >= size) this.#known.delete(this.#known.keys().next().value!)
    // Copy the prefix, because a substring would keep the whole record in memory.
    this.#known.set(Buffer.from(start).toString(), found)
  }

  #read({ schema }: KnownSchema, payload: JsonNode | undefined): SchemaAndValue {
    return { schema, value: this.#reader.readerOf(schema)(payload) }
  }

  #readSchema(node: JsonNode | undefined): ConnectSchema | null {
    return schemaFromJson(node, (schema, value) => this.#defaultsReader.readerOf(schema)(value))
  }
}

const CLOSING_BRACE = 0x7d
const untypedStart = Buffer.from('{"schema":null,"payload":')
const SCHEMA_MARK = '{"schema":'
const PAYLOAD_MARK = ',"payload":'

/** Returns the envelope prefix, up to the first `,"payload":`. The caller must verify it. */
function envelopePrefixOf(text: string): string | undefined {
  if (!text.startsWith(SCHEMA_MARK)) return undefined
  const end = text.indexOf(PAYLOAD_MARK)
  return end < 0 ? undefined : text.slice(0, end + PAYLOAD_MARK.length)
}

function known(schema: ConnectSchema | null): KnownSchema {
  return { schema, exactness: exactnessFor(schema), payloads: new LayoutReader((text) => new Numeral(text)) }
}
