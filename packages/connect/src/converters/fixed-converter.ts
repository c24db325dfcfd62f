import type { ConnectValue } from '@ottla/connect-data'
import {
  bytesOf,
  type ConnectSchema,
  DataError,
  described,
  int64,
  kindOfValue,
  logicalTypeOf,
  numberCheck,
  type SchemaAndValue,
  type SchemaType,
} from '@ottla/connect-data'
import { DataAndHeaderConverter } from './data-and-header-converter.ts'

/** The binary encoding of one schema type. */
interface Form {
  readonly type: SchemaType
  /** Returns undefined if the value has a different type. */
  write(value: ConnectValue, schema: ConnectSchema | null): Buffer | undefined
  read(bytes: Buffer): ConnectValue
}

/** A converter for a single type. It writes the same bytes as Kafka's serializer for that type. */
export class FixedConverter extends DataAndHeaderConverter {
  readonly #form: Form
  readonly #schema: ConnectSchema

  constructor(form: Form) {
    super()
    this.#form = form
    this.#schema = { type: form.type, optional: true }
  }

  fromConnectData(_topic: string, schema: ConnectSchema | null, value: ConnectValue): Uint8Array | null {
    const { type, write } = this.#form
    // Java's number converters check only the value, not the schema.
    if (schema !== null && schema.type !== type && numberCheck(type) === undefined) {
      throw new DataError(`the converter accepts only data of the type ${type}, not ${schema.type}`)
    }
    if (value === null || value === undefined) return null
    const bytes = write(value, schema)
    if (bytes !== undefined) return bytes
    const found = schema === null || schema.type === type ? described(value) : schema.type
    throw new DataError(`the converter accepts only data of the type ${type}, not ${found}`)
  }

  toConnectData(_topic: string, bytes: Uint8Array | null): SchemaAndValue {
    if (bytes === null) return { schema: this.#schema, value: null }
    return { schema: this.#schema, value: this.#form.read(bytesOf(bytes)!) }
  }
}

interface NumberForm {
  readonly size: number
  write(buffer: Buffer, value: number | bigint): void
  read(buffer: Buffer): number | bigint
}

function numbers(type: SchemaType, { size, write, read }: NumberForm): Form {
  const check = numberCheck(type)!
  return {
    type,
    write: (value, schema) => {
      const isTyped = schema === null ? kindOfValue(value) === type : schema.type === type && !logicalTypeOf(schema)
      const number = isTyped ? check(value) : undefined
      if (number === undefined) return undefined
      const buffer = Buffer.allocUnsafe(size)
      write(buffer, number)
      return buffer
    },
    read: (bytes) => {
      if (bytes.length === size) return read(bytes)
      throw new DataError(`${bytes.length} bytes are not a valid ${type}, which has ${size}`)
    },
  }
}

export const forms = {
  int16: numbers('int16', {
    size: 2,
    write: (buffer, value) => buffer.writeInt16BE(Number(value)),
    read: (buffer) => buffer.readInt16BE(),
  }),
  int32: numbers('int32', {
    size: 4,
    write: (buffer, value) => buffer.writeInt32BE(Number(value)),
    read: (buffer) => buffer.readInt32BE(),
  }),
  int64: numbers('int64', {
    size: 8,
    write: (buffer, value) => buffer.writeBigInt64BE(BigInt(value)),
    read: (buffer) => int64(buffer.readBigInt64BE()),
  }),
  float32: numbers('float32', {
    size: 4,
    write: (buffer, value) => buffer.writeFloatBE(Number(value)),
    read: (buffer) => buffer.readFloatBE(),
  }),
  float64: numbers('float64', {
    size: 8,
    write: (buffer, value) => buffer.writeDoubleBE(Number(value)),
    read: (buffer) => buffer.readDoubleBE(),
  }),
  boolean: {
    type: 'boolean',
    write: (value) => (typeof value === 'boolean' ? Buffer.of(value ? 1 : 0) : undefined),
    read: (bytes) => {
      if (bytes.length === 1 && bytes[0]! <= 1) return bytes[0] === 1
      throw new DataError(`${bytes.toString('hex', 0, 8)} is not a valid boolean, which is one byte, 0 or 1`)
    },
  },
  bytes: { type: 'bytes', write: bytesOf, read: (bytes) => bytes },
} as const satisfies Readonly<Record<string, Form>>
