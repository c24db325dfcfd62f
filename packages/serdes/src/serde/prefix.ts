import { Buffer } from 'node:buffer'
import type { SerdeContext } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'

/**
 * The size of the schema id prefix. A record identifies its schema either before the payload or in a header:
 *
 * ```
 * prefix := magic: int8 = 0    id:   int32        path?
 * header := magic: int8 = 1    guid: 16 bytes     path?
 * ```
 *
 * Only Protobuf has the path, because its files define several messages (message-path.ts).
 */
export const PREFIX_BYTES = 5
export const HEADER_BYTES = 17
const SLAB_BYTES = 64 * 1024

export function schemaIdOf(bytes: Uint8Array): number {
  if (bytes.length < PREFIX_BYTES || bytes[0] !== 0) {
    const start = Buffer.from(bytes.subarray(0, PREFIX_BYTES)).toString('hex')
    throw new TypeError(
      `the data do not begin with the id of a schema (a zero byte and four id bytes), but with "${start}"`,
    )
  }
  return ((bytes[1]! << 24) | (bytes[2]! << 16) | (bytes[3]! << 8) | bytes[4]!) >>> 0
}

export function prefixOf(id: number, path: Uint8Array): Uint8Array {
  const prefix = Buffer.alloc(PREFIX_BYTES + path.length)
  prefix.writeUInt32BE(id, 1)
  prefix.set(path, PREFIX_BYTES)
  return prefix
}

const headerNames = { key: '__key_schema_id', value: '__value_schema_id' } as const

/** Returns the schema GUID header, if the producer wrote one. The payload then has no prefix. */
export function schemaHeaderIn(headers: readonly RecordHeader[], part: SerdeContext['part']): Uint8Array | undefined {
  if (headers.length === 0) return undefined
  const name = headerNames[part]
  // If there are several, the last one applies, as in Kafka.
  for (let index = headers.length - 1; index >= 0; index--) {
    const { key, value } = headers[index]!
    if (key !== name) continue
    if (value !== null && value.length >= HEADER_BYTES && value[0] === 1) return value
    const hex = value === null ? '' : Buffer.from(value).toString('hex')
    throw new TypeError(`the header ${name} is "${hex}", not 01 and the 16 bytes of a GUID`)
  }
  return undefined
}

export function removeSchemaHeader(headers: RecordHeader[], part: SerdeContext['part']): void {
  for (let index = headers.length - 1; index >= 0; index--) {
    if (headers[index]!.key === headerNames[part]) headers.splice(index, 1)
  }
}

export function guidOf(header: Uint8Array): string {
  const hex = Buffer.from(header.subarray(1, HEADER_BYTES)).toString('hex')
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

export function headerOf(guid: string, path: Uint8Array, part: SerdeContext['part']): RecordHeader {
  const value = Buffer.concat([Buffer.from([1]), Buffer.from(guid.replaceAll('-', ''), 'hex'), path])
  return { key: headerNames[part], value }
}

/** Writes prefixed payloads into shared slabs, to avoid an allocation per record. */
export class PrefixedWriter {
  #slab = Buffer.alloc(0)
  /** The slab's memory. It is kept because the getter `buffer` is a native call. */
  #memory = this.#slab.buffer
  #position = 0

  /**
   * Returns the prefix followed by an encoded value, or `undefined` if `encode` returns a negative number. Otherwise
   * `encode` returns the position after the value. If that is beyond the buffer, it is called again with a larger one.
   */
  write<T>(
    prefix: Uint8Array,
    value: T,
    encode: (buffer: Buffer, position: number, value: T) => number,
  ): Uint8Array | undefined {
    for (;;) {
      const end = encode(this.#slab, this.#position + prefix.length, value)
      if (end < 0) return undefined
      if (end <= this.#slab.length) return this.#finish(prefix, end)
      this.#grow(end - this.#position)
    }
  }

  /** Returns the prefix followed by a copy of the bytes. */
  copy(prefix: Uint8Array, bytes: Uint8Array): Uint8Array {
    const size = prefix.length + bytes.length
    if (this.#position + size > this.#slab.length) this.#grow(size)
    this.#slab.set(bytes, this.#position + prefix.length)
    return this.#finish(prefix, this.#position + size)
  }

  /** Returns the prefix followed by a string in UTF-8. */
  text(prefix: Uint8Array, text: string): Uint8Array {
    // A UTF-16 unit takes at most three bytes, so the exact size is needed only near the end of the slab.
    if (this.#position + prefix.length + 3 * text.length > this.#slab.length) {
      const size = prefix.length + Buffer.byteLength(text)
      if (this.#position + size > this.#slab.length) this.#grow(size)
    }
    const start = this.#position + prefix.length
    return this.#finish(prefix, start + this.#slab.write(text, start))
  }

  #grow(sizeBytes: number): void {
    this.#slab = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, sizeBytes))
    this.#memory = this.#slab.buffer
    this.#position = 0
  }

  #finish(prefix: Uint8Array, end: number): Uint8Array {
    const start = this.#position
    // A loop is faster than `set` for these few bytes.
    for (let index = 0; index < prefix.length; index++) this.#slab[start + index] = prefix[index]!
    this.#position = end
    return Buffer.from(this.#memory, start, end - start)
  }
}
