import { isUtf8 } from 'node:buffer'
import { isTransientFailure } from '@ottla/client'
import { formatDouble } from '@ottla/java-compat/numbers'
import { bufferOf, messageOf } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import type { RegistryClient } from '@ottla/serdes'
import type { JsonRecords } from '@ottla/serdes/schemas'

/** A format that the bytes might have, and their text in that format. */
type Reading = readonly [format: string, text: string]

const REGISTRY_FORMATS: Readonly<Record<string, string>> = { AVRO: 'AVRO', PROTOBUF: 'PROTOBUF', JSON: 'JSON_SR' }
/** The bounds of a window are recognized only between the years 2001 and 2100. */
const WINDOW_MS_MIN = 1_000_000_000_000n
const WINDOW_MS_MAX = 4_102_444_800_000n

/**
 * Formats the keys or the values of a topic for PRINT, whose formats are not declared. Each record narrows down the
 * formats that the topic might have.
 */
export class FormatGuesser {
  readonly #topic: string
  readonly #part: 'key' | 'value'
  readonly #registry: RegistryClient | undefined
  readonly #mayRead: (schemaId: number) => Promise<boolean>
  readonly #readable = new Set<number>()
  #records: JsonRecords | undefined
  #formats: readonly string[] | undefined

  constructor(
    topic: string,
    part: 'key' | 'value',
    registry: RegistryClient | undefined,
    mayRead = async (_schemaId: number) => true,
  ) {
    this.#mayRead = mayRead
    this.#topic = topic
    this.#part = part
    this.#registry = registry
  }

  /** The formats that fit all records so far, such as `JSON or KAFKA_STRING`. PRINT shows it whenever it changes. */
  get description(): string {
    if (this.#formats === undefined) return 'unknown, because no record has had one yet'
    return this.#formats.join(' or ') || 'unknown, because no single format fits all records'
  }

  /** Returns the text of a key or value. Bytes in no known format are shown with `\x` escapes. */
  async format(bytes: Uint8Array | null, headers: readonly RecordHeader[] = []): Promise<string> {
    if (bytes === null) return '<null>'
    const buffer = bufferOf(bytes)
    const readings = [...(await this.#readWindowed(buffer)), ...(await this.#read(buffer, headers))]
    const fitting = readings.filter(([format]) => this.#formats?.includes(format) ?? true)
    this.#formats = fitting.map(([format]) => format)
    return (fitting[0] ?? readings[0])?.[1] ?? escapeBytes(buffer)
  }

  /** A windowed key ends with the window's start. A session's key has the window's end before that. */
  async #readWindowed(bytes: Buffer): Promise<Reading[]> {
    if (this.#part !== 'key') return []
    const readTime = (offset: number) => {
      const timeMs = offset > 0 ? bytes.readBigInt64BE(offset) : 0n
      return timeMs >= WINDOW_MS_MIN && timeMs <= WINDOW_MS_MAX ? timeMs : undefined
    }
    const start = readTime(bytes.length - 8)
    if (start === undefined) return []
    const end = readTime(bytes.length - 16)
    const inner = await this.#read(bytes.subarray(0, end === undefined ? -8 : -16), [])
    return inner.flatMap(([format, text]) =>
      (end === undefined ? ['HOPPING', 'TUMBLING'] : ['SESSION']).map(
        (window): Reading => [`${window}(${format})`, `[${text}@${start}/${end ?? '-'}]`],
      ),
    )
  }

  async #read(bytes: Buffer, headers: readonly RecordHeader[]): Promise<Reading[]> {
    const readings = await this.#readWithSchema(bytes, headers)
    const text = isUtf8(bytes) ? bytes.toString() : undefined
    if (text !== undefined && /^\s*[[{]/.test(text) && isJson(text)) readings.push(['JSON', text])
    if (text !== undefined && !/[^\P{Cc}\t\r\n]/u.test(text)) readings.push(['KAFKA_STRING', text])
    if (bytes.length === 4) readings.push(['KAFKA_INT', String(bytes.readInt32BE(0))])
    if (bytes.length === 8) {
      readings.push(['KAFKA_BIGINT', String(bytes.readBigInt64BE(0))])
      readings.push(['KAFKA_DOUBLE', formatDouble(bytes.readDoubleBE(0))])
    }
    return readings
  }

  async #readWithSchema(bytes: Buffer, headers: readonly RecordHeader[]): Promise<Reading[]> {
    const registry = this.#registry
    const id = bytes.length >= 5 && bytes[0] === 0 ? bytes.readInt32BE(1) : 0
    if (registry === undefined || id <= 0) return []
    const schemas = await import('@ottla/serdes/schemas')
    this.#records ??= new schemas.JsonRecords(registry, { hasDeclaredNames: true })
    try {
      const text = await this.#records.read(bytes, { topic: this.#topic, part: this.#part }, headers, 'readable')
      if (text === undefined || !(this.#readable.has(id) || (await this.#mayRead(id)))) return []
      this.#readable.add(id)
      const { schemaType = 'AVRO' } = await registry.schemaOf(id, `${this.#topic}-${this.#part}`)
      return [[REGISTRY_FORMATS[schemaType] ?? schemaType, text]]
    } catch (error) {
      if (isTransientFailure(error) && !messageOf(error).includes(schemas.HIDDEN_SCHEMA)) throw error
      // The bytes only look like a schema id, as those of a BIGINT can. That schema may even have a forbidden reference.
      return []
    }
  }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

function escapeBytes(bytes: Buffer): string {
  const escapeByte = (byte: string) => `\\x${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
  return bytes.toString('latin1').replace(/[^ -[\]-~]/g, escapeByte)
}
