import { uuidToBytes } from '@ottla/protocol'
import type { TopicView } from '../topic-view.ts'
import { xxh3 } from './xxh3.ts'

/** The version byte at the start of a topic's hash input. */
const FORM = 0

/**
 * Computes and caches the topic hashes with which a group detects metadata changes since its last assignment
 * (KIP-1101). A hash covers the topic id, the name and each partition's replica racks. As in Kafka, numbers are
 * little-endian, and strings are UTF-16 followed by their length.
 */
export class TopicHashes {
  readonly #topics: () => TopicView
  readonly #hashes = new Map<string, bigint>()

  constructor(topics: () => TopicView) {
    this.#topics = topics
  }

  /** Invalidates the cached hashes of topics that have changed. */
  forget(names: Iterable<string>): void {
    for (const name of names) this.#hashes.delete(name)
  }

  /** Returns the combined hash of the given topics, or 0 if none exists. */
  ofAll(names: Iterable<string>): bigint {
    const known = [...names].filter((name) => this.#topics().byName(name) !== undefined).sort()
    if (known.length === 0) return 0n
    const bytes = new Uint8Array(known.length * 8)
    const view = new DataView(bytes.buffer)
    for (const [index, name] of known.entries()) view.setBigUint64(index * 8, this.#of(name), true)
    return xxh3(bytes)
  }

  #of(name: string): bigint {
    let hash = this.#hashes.get(name)
    if (hash === undefined) {
      hash = hashOf(name, this.#topics())
      this.#hashes.set(name, hash)
    }
    return hash
  }
}

function hashOf(name: string, topics: TopicView): bigint {
  const topic = topics.byName(name)
  if (topic === undefined) return 0n
  const racks = topics.racksOf(name)
  let sizeBytes = 1 + 16 + stringBytes(name) + 4
  for (const ofPartition of racks) {
    sizeBytes += 4
    for (const rack of ofPartition) sizeBytes += 4 + stringBytes(rack)
  }
  const view = new DataView(new ArrayBuffer(sizeBytes))
  view.setUint8(0, FORM)
  const id = uuidToBytes(topic.id)
  for (let index = 0; index < 8; index += 1) {
    // Each half of the topic id is hashed as a little-endian int64.
    view.setUint8(1 + index, id[7 - index]!)
    view.setUint8(9 + index, id[15 - index]!)
  }
  let at = putString(view, 17, name)
  at = putInt(view, at, topic.partitionCount)
  for (const [partition, ofPartition] of racks.entries()) {
    at = putInt(view, at, partition)
    for (const rack of [...ofPartition].sort()) at = putString(view, putInt(view, at, rack.length), rack)
  }
  return xxh3(new Uint8Array(view.buffer))
}

function stringBytes(text: string): number {
  return text.length * 2 + 4
}

function putString(view: DataView, at: number, text: string): number {
  for (let index = 0; index < text.length; index += 1) view.setUint16(at + index * 2, text.charCodeAt(index), true)
  return putInt(view, at + text.length * 2, text.length)
}

function putInt(view: DataView, at: number, value: number): number {
  view.setInt32(at, value, true)
  return at + 4
}
