import { lossIn } from '@ottla/connect-data'
import { InvalidJsonError, type Json, JsonReader } from '@ottla/java-compat/json'
import { bufferOf } from '@ottla/platform'
import type { Gap } from '@ottla/platform/gaps'
import { type Field, structType } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'
import { ColumnError } from '../column-error.ts'
import type { RowCodec } from '../row-codec.ts'
import { convertJson, type Listeners } from './convert-json.ts'
import * as Kind from './json-kind.ts'
import { JsonScanner } from './json-scanner.ts'
import { JsonShape } from './json-shape.ts'
import { JsonWriter } from './json-writer.ts'

// All codecs share these two, so that an idle query holds no buffer. Both finish each record without yielding.
const scanner = new JsonScanner()
const writer = new JsonWriter()

const ENVELOPE_START = [...Buffer.from('{"schema":')]

/** The codec of the format JSON. A row is an object, or the bare value of its only column if it is unwrapped. */
export class JsonCodec implements RowCodec {
  readonly #shape: JsonShape
  readonly #bareColumn: Field | undefined
  readonly #options: Listeners
  #mayMeetEnvelope: boolean

  constructor(
    columns: readonly Field[],
    isUnwrapped: boolean,
    unused: readonly number[] = [],
    listeners: Listeners = {},
  ) {
    const isUsed = ({ subject }: Gap) => !unused.some((index) => subject.split('.')[0] === columns[index]!.name)
    const { onLoss: given, reportsOthers = false } = listeners
    this.#options = {
      reportsOthers,
      coerce: listeners.coerce,
      onLoss: given && ((loss) => void (isUsed(loss) && given(loss))),
    }
    this.#mayMeetEnvelope = !columns.some(({ name }) => /^(schema|payload)$/i.test(name))
    this.#bareColumn = isUnwrapped ? columns[0] : undefined
    this.#shape = new JsonShape(this.#bareColumn?.type ?? structType(columns), this.#options, this.#bareColumn?.name)
    if (!isUnwrapped) for (const index of unused) this.#shape.children[index]!.isUnused = true
  }

  serialize(row: Row): Uint8Array | null {
    const value = this.#bareColumn === undefined ? row : (row[0] as Value)
    return value === null ? null : writer.write(value, this.#shape)
  }

  deserialize(bytes: Uint8Array): Value[] | null {
    return this.read(bytes, 0)
  }

  deserializeAt(bytes: Uint8Array, start: number, end: number): Value[] | undefined {
    return this.#bareColumn === undefined ? scanner.scanAt(bytes, start, end, this.#shape) : undefined
  }

  /** Prepares `readSpansAt`. Returns those of the columns whose usual JSON is written exactly as it is read. */
  copyAsSpans(columns: readonly number[]): readonly number[] {
    const kinds = this.#shape.children.map(({ kind }) => kind)
    this.#shape.copied = columns.filter((index) => kinds[index]! <= Kind.TIME || kinds[index] === Kind.STRING)
    return this.#shape.copied
  }

  /** Like `deserializeAt`, but a copied column is a span of `spanMemory` until the next read, or an array with its value. */
  readSpansAt(bytes: Uint8Array, start: number, end: number): Value[] | undefined {
    return scanner.scanAt(bytes, start, end, this.#shape, true)
  }

  get spanMemory(): DataView {
    return scanner.spanMemory
  }

  /** Reads the JSON that begins at `start`. */
  read(bytes: Uint8Array, start: number): Value[] | null {
    let value = scanner.scan(bytes, start, this.#shape)
    if (value === undefined) value = this.#parse(bufferOf(bytes).subarray(start))
    if (this.#bareColumn === undefined && (value as Row | null)?.[0] === null) this.#checkEnvelope(bytes, start)
    return this.#bareColumn === undefined || value === null ? (value as Value[] | null) : [value]
  }

  /** Connect's default JSON is valid, but has none of the columns, so a filter or a join would have no results. */
  #checkEnvelope(bytes: Uint8Array, start: number): void {
    const { onLoss } = this.#options
    if (
      onLoss === undefined ||
      !this.#mayMeetEnvelope ||
      !ENVELOPE_START.every((byte, index) => bytes[start + index] === byte)
    )
      return
    const json = parseRecord(bufferOf(bytes).subarray(start))
    if (!(json instanceof Map && json.size === 2 && json.has('payload'))) return
    onLoss(
      lossIn(
        'payload',
        'FIELD_DROPPED',
        "all columns are null, because the records have Connect's envelope of schema and payload",
        'Declare the columns as the fields of one column payload, or give the connector value.converter.schemas.enable=false and key.converter.schemas.enable=false',
      ),
    )
    this.#mayMeetEnvelope = false
  }

  #parse(bytes: Buffer): Value {
    const json = parseRecord(bytes)
    if (this.#bareColumn === undefined && json !== null && !(json instanceof Map)) {
      throw new ColumnError('The record is not a JSON object. To read a bare value, set WRAP_SINGLE_VALUE=false.')
    }
    try {
      return convertJson(json, this.#shape.type, this.#options, this.#shape.name)
    } catch (error) {
      throw this.#bareColumn === undefined ? error : ColumnError.within(error, { field: this.#bareColumn.name })
    }
  }
}

/** Like ksqlDB, this ignores a byte order mark, and anything that follows the first value. */
export function parseRecord(bytes: Buffer): Json {
  try {
    return new JsonReader(bytes.toString().replace(/^\ufeff/, '')).readTree()
  } catch (cause) {
    if (!(cause instanceof InvalidJsonError)) throw cause
    const hint = bytes[0] === 0 ? ' It starts like a record in the format JSON_SR, AVRO or PROTOBUF.' : ''
    throw new Error(`The record is not valid JSON: ${cause.message}.${hint}`, { cause })
  }
}
