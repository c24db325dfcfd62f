import { copyFor } from './copy-data.ts'
import type { Serde, SerdeContext } from './serde.ts'

const encoder = new TextEncoder()
const NULL_SIZE = -1

/** The values of the first byte: all entries have the same size, or each has a size prefix. */
const SAME_SIZE = 0
const OWN_SIZE = 1

/**
 * A serde for lists, compatible with Kafka's ListSerializer. `inner` must be synchronous. Pass `sizeBytes` if every
 * entry has the same size, as numbers do; Kafka omits the size prefixes for such lists.
 */
export function list<T>(inner: Serde<T>, sizeBytes?: number): Serde<(T | null)[]> {
  return {
    isImmediate: true,
    prepare: (context) => inner.prepare?.(context),
    copyValue: (values) => (Array.isArray(values) ? values.map((value) => copyFor(inner, value)) : values),
    serialize: (values, context, headers) => {
      const entries = values.map((value) =>
        value === null ? null : bytesOf(inner.serialize(value, context, headers), context),
      )
      return sizeBytes === undefined ? withSizes(entries) : withoutSizes(entries)
    },
    deserialize: (bytes, context, headers) => {
      if (bytes[0] !== SAME_SIZE && bytes[0] !== OWN_SIZE) throw new RangeError('the data does not begin like a list')
      const entries = bytes[0] === SAME_SIZE ? readWithoutSizes(bytes, sizeBytes) : readWithSizes(bytes)
      return entries.map((entry) => {
        if (entry === null) return null
        const value = inner.deserialize(entry, context, headers)
        if (value instanceof Promise) throw new TypeError('the inner serde of a list must be synchronous')
        return value
      })
    },
  }
}

function bytesOf(data: unknown, { topic }: SerdeContext): Uint8Array {
  if (typeof data === 'string') return encoder.encode(data)
  if (data instanceof Uint8Array) return data
  throw new TypeError(`${topic}: the inner serde of a list must synchronously return bytes for each entry`)
}

function withSizes(entries: readonly (Uint8Array | null)[]): Uint8Array {
  const size = entries.reduce((sum, entry) => sum + 4 + (entry?.length ?? 0), 5)
  const [bytes, view] = allocate(size)
  bytes[0] = OWN_SIZE
  view.setInt32(1, entries.length)
  let position = 5
  for (const entry of entries) {
    view.setInt32(position, entry?.length ?? NULL_SIZE)
    position += 4
    if (entry === null) continue
    bytes.set(entry, position)
    position += entry.length
  }
  return bytes
}

function withoutSizes(entries: readonly (Uint8Array | null)[]): Uint8Array {
  const nulls = entries.flatMap((entry, index) => (entry === null ? [index] : []))
  const size = entries.reduce((sum, entry) => sum + (entry?.length ?? 0), 9 + 4 * nulls.length)
  const [bytes, view] = allocate(size)
  bytes[0] = SAME_SIZE
  view.setInt32(1, nulls.length)
  nulls.forEach((index, place) => {
    view.setInt32(5 + 4 * place, index)
  })
  let position = 5 + 4 * nulls.length
  view.setInt32(position, entries.length)
  position += 4
  for (const entry of entries) {
    if (entry === null) continue
    bytes.set(entry, position)
    position += entry.length
  }
  return bytes
}

function readWithSizes(bytes: Uint8Array): (Uint8Array | null)[] {
  const view = viewOf(bytes)
  const count = countAt(view, 1)
  const entries: (Uint8Array | null)[] = []
  let position = 5
  for (let index = 0; index < count; index++) {
    const size = view.getInt32(position)
    position += 4
    if (size < NULL_SIZE) throw new RangeError(`an entry cannot have ${size} bytes`)
    if (size > view.byteLength - position) throw new RangeError(`an entry of ${size} bytes is longer than its list`)
    entries.push(size < 0 ? null : bytes.subarray(position, position + size))
    position += Math.max(0, size)
  }
  return entries
}

function readWithoutSizes(bytes: Uint8Array, sizeBytes: number | undefined): (Uint8Array | null)[] {
  if (sizeBytes === undefined) throw new TypeError('the list has no size prefixes: pass sizeBytes to list()')
  const view = viewOf(bytes)
  const nullCount = countAt(view, 1)
  const nulls = new Set(Array.from({ length: nullCount }, (_, place) => view.getInt32(5 + 4 * place)))
  let position = 5 + 4 * nullCount
  const count = view.getInt32(position)
  position += 4
  if (count !== nulls.size + (bytes.length - position) / sizeBytes) {
    throw new RangeError(`a list of ${count} entries of ${sizeBytes} bytes does not take ${bytes.length} bytes`)
  }
  if ([...nulls].some((index) => index < 0 || index >= count))
    throw new RangeError(`a null entry is outside its list of ${count} entries`)
  return Array.from({ length: count }, (_, index) => {
    if (nulls.has(index)) return null
    position += sizeBytes
    return bytes.subarray(position - sizeBytes, position)
  })
}

/** Reads a count and checks it before anything is allocated. Each entry takes at least four bytes. */
function countAt(view: DataView, position: number): number {
  const count = view.getInt32(position)
  if (count < 0 || count * 4 > view.byteLength)
    throw new RangeError(`${view.byteLength} bytes cannot hold ${count} entries`)
  return count
}

function allocate(size: number): [Uint8Array, DataView] {
  const bytes = new Uint8Array(size)
  return [bytes, viewOf(bytes)]
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
