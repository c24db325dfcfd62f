/**
 * Encodes and decodes the metadata that Kafka Streams stores with a committed offset. The layout is in
 * docs/formats/stream-assignor.md.
 */
import { maxOf } from '@ottla/platform'
import { DecodeError, Reader, Writer } from '@ottla/protocol'
import { readList, writeList } from '../../assignment/wire-lists.ts'
import { CLOCK_PREFIX, DROPPED_PREFIX } from '../../operators/operator.ts'

const VERSION = 2
/** The prefix of the entries with the schema id of a topic's first key. */
export const KEY_SCHEMA_PREFIX = 'key-schema:'

export interface OffsetMetadata {
  /** The largest timestamp that was processed, or -1. */
  readonly partitionTime: number
  readonly processorMetadata: ReadonlyMap<string, number>
}

const empty: OffsetMetadata = { partitionTime: -1, processorMetadata: new Map() }

/** The default of the broker's `offset.metadata.max.bytes`. */
const LENGTH_MAX = 4096

export function encodeOffsetMetadata({ partitionTime, processorMetadata }: OffsetMetadata): string {
  let text = encode({ partitionTime, processorMetadata })
  // The broker would reject a longer commit. The first kind of entry only serves a check, the second saves time, and
  // operators can estimate their stream times from their stores.
  let kept: readonly [string, number][] | undefined
  for (const prefix of [KEY_SCHEMA_PREFIX, DROPPED_PREFIX, CLOCK_PREFIX]) {
    if (text.length <= LENGTH_MAX) break
    kept = [...(kept ?? processorMetadata)].filter(([name]) => !name.startsWith(prefix))
    text = encode({ partitionTime, processorMetadata: new Map(kept) })
  }
  return text
}

function encode({ partitionTime, processorMetadata }: OffsetMetadata): string {
  const writer = new Writer(16)
  writer.int8(VERSION)
  writer.int64(Math.floor(partitionTime))
  if (processorMetadata.size > 0) {
    writeList(writer, processorMetadata, ([name, value]) => {
      writer.bytes(Buffer.from(name))
      writer.int64(value)
    })
  }
  return Buffer.from(writer.finish()).toString('base64')
}

/** Combines the metadata of a task's inputs. Its `partitionTime` is the stream time of the task. */
export function mergeOffsetMetadata(saved: readonly OffsetMetadata[]): OffsetMetadata {
  const merged = new Map<string, number>()
  for (const [name, value] of saved.flatMap(({ processorMetadata }) => [...processorMetadata]))
    merged.set(name, Math.max(value, merged.get(name) ?? value))
  return {
    partitionTime: Math.max(-1, maxOf(saved.map(({ partitionTime }) => partitionTime))),
    processorMetadata: merged,
  }
}

/** Decodes offset metadata. Metadata that other tools have committed is treated as empty. */
export function decodeOffsetMetadata(text: string): OffsetMetadata {
  const bytes = Buffer.from(text, 'base64')
  if (bytes[0] !== 1 && bytes[0] !== VERSION) return empty
  try {
    const reader = new Reader(bytes, 1)
    const partitionTime = reader.int64()
    const readEntry = () => [Buffer.from(reader.bytes()).toString(), reader.int64()] as const
    return { partitionTime, processorMetadata: new Map(reader.remaining > 0 ? readList(reader, readEntry) : []) }
  } catch (error) {
    if (error instanceof DecodeError) return empty
    throw error
  }
}
