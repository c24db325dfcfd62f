import { createHash } from 'node:crypto'
import type { ConsumedRecord } from '@ottla/client'
import { bufferOf } from '@ottla/record-io'
import type { Quota } from '../quota.ts'

const PLAIN_KEY_BYTES_MAX = 40
/** The estimated memory overhead of a record, in addition to its bytes. */
const RECORD_BYTES = 200

/**
 * Returns a map key for a record's key. As in compaction, keys are unique per partition. Long keys are hashed to bound
 * memory.
 */
function identityOf({ partition, key, offset }: ConsumedRecord): string {
  if (key === null) return `${partition}@${offset}`
  const bytes = key.length > PLAIN_KEY_BYTES_MAX ? createHash('sha256').update(key).digest() : bufferOf(key)
  // `join` creates a flat string; concatenation would keep its parts alive.
  return [partition, key.length, bytes.toString('latin1')].join(':')
}

/**
 * The offset of the latest record of each key. A snapshot reads the records twice, so that it need not keep their
 * values in memory.
 */
export class LatestOffsets {
  readonly #offsets = new Map<string, number>()
  readonly #quota: Quota

  constructor(quota: Quota) {
    this.#quota = quota
  }

  add(record: ConsumedRecord): void {
    if (record.key === null) return
    const identity = identityOf(record)
    if (!this.#offsets.has(identity)) this.#quota.take()
    this.#offsets.set(identity, record.offset)
  }

  /** Whether a record is the latest for its key. Records without a key always are. */
  isLatest(record: ConsumedRecord): boolean {
    return record.key === null || this.#offsets.get(identityOf(record)) === record.offset
  }

  release(): void {
    this.#quota.release(this.#offsets.size)
    this.#offsets.clear()
  }
}

/** The latest record of each key, in the order of their offsets. */
export class LatestRecords {
  readonly #records = new Map<string, ConsumedRecord>()
  #bytes = 0

  get bytes(): number {
    return this.#bytes
  }

  add(record: ConsumedRecord): void {
    const identity = identityOf(record)
    const replaced = this.#records.get(identity)
    if (replaced !== undefined) this.#bytes -= sizeOf(replaced)
    this.#records.delete(identity)
    this.#records.set(identity, detached(record))
    this.#bytes += sizeOf(record)
  }

  takeAll(): ConsumedRecord[] {
    const records = [...this.#records.values()]
    this.#records.clear()
    this.#bytes = 0
    return records
  }
}

function sizeOf({ key, value, headers }: ConsumedRecord): number {
  const ofHeaders = headers.reduce((sum, one) => sum + one.key.length + (one.value?.length ?? 0), 0)
  return RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0) + ofHeaders
}

/** Copies a record's bytes, which are views that would keep an entire fetch response in memory. */
function detached(record: ConsumedRecord): ConsumedRecord {
  const copy = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes)
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}
