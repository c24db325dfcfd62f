import { Reader, Writer } from '@ottla/protocol'
import { fromRowKey, type RowKey, toRowKey } from '../state/rows/rows.ts'
import { BloomFilter } from './bloom-filter.ts'

/** The index at the end of a sorted file. It stays in memory while the file is open. */
export interface FileIndex {
  /** The last key of each block. */
  readonly lastKeys: RowKey[]
  /** The start position of each block, followed by the end of the last block. */
  readonly positions: number[]
  readonly filter: BloomFilter
}

export function encodeIndex({ lastKeys, positions, filter }: FileIndex): Uint8Array {
  const writer = new Writer()
  writer.int32(lastKeys.length)
  lastKeys.forEach((key, block) => {
    writer.bytes(fromRowKey(key))
    writer.int64(positions[block + 1]!)
  })
  writer.bytes(filter.bits)
  return writer.finish()
}

export function decodeIndex(bytes: Uint8Array): FileIndex {
  const reader = new Reader(bytes)
  const lastKeys: RowKey[] = []
  const positions = [0]
  for (let left = reader.int32(); left > 0; left--) {
    lastKeys.push(toRowKey(reader.bytes()))
    positions.push(reader.int64())
  }
  return { lastKeys, positions, filter: new BloomFilter(new Uint8Array(reader.bytes())) }
}
