import { Reader } from '@ottla/protocol'
import { type RecordHeader, sizeOfVarint, writeVarint } from '@ottla/protocol/record'

const NONE = Uint8Array.of(0)

/**
 * Encodes headers for the start of a stored value: total size, count, then names and values. All sizes are zigzag
 * varints.
 */
export function writeStoredHeaders(headers: readonly RecordHeader[]): Uint8Array {
  if (headers.length === 0) return NONE
  const names = headers.map(({ key }) => Buffer.from(key))
  let size = sizeOfVarint(headers.length)
  headers.forEach(({ value }, index) => {
    const nameSize = names[index]!.length
    size += sizeOfVarint(nameSize) + nameSize + sizeOfVarint(value?.length ?? -1) + (value?.length ?? 0)
  })
  const bytes = new Uint8Array(sizeOfVarint(size) + size)
  let position = writeVarint(bytes, 0, size)
  position = writeVarint(bytes, position, headers.length)
  headers.forEach(({ value }, index) => {
    const name = names[index]!
    position = writeVarint(bytes, position, name.length)
    bytes.set(name, position)
    position = writeVarint(bytes, position + name.length, value?.length ?? -1)
    if (value === null) return
    bytes.set(value, position)
    position += value.length
  })
  return bytes
}

/** Decodes the headers at the start of a stored value, and returns their size in bytes. */
export function readStoredHeaders(row: Uint8Array): { headers: RecordHeader[]; size: number } {
  if (row[0] === 0) return { headers: [], size: 1 }
  const reader = new Reader(row)
  reader.varint()
  const headers: RecordHeader[] = []
  for (let left = reader.varint(); left > 0; left--) {
    const key = Buffer.from(reader.view(reader.varint())).toString()
    const size = reader.varint()
    headers.push({ key, value: size < 0 ? null : reader.view(size) })
  }
  return { headers, size: reader.position }
}
