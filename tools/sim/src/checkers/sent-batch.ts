import { ATTRIBUTES_AT, type BatchView } from '@ottla/protocol/record'

/** The delivery guarantee: `once` for an idempotent producer, `at least once` for a plain one. */
export type Guarantee = 'once' | 'at least once'

export interface SentRecord {
  readonly timestampMs: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

/** A batch that a producer has sent, tracked across all its retries. */
export class SentBatch {
  /** A name that is unique within the run. */
  readonly name: string
  /** The checker of the destination partition. */
  readonly partition: { readonly name: string }
  readonly guarantee: Guarantee
  /** The batch's producer and its position in that producer's send order. `undefined` if the order is not checked. */
  readonly writer: { readonly name: string; readonly number: number } | undefined
  readonly records: readonly SentRecord[]
  /** The number of send attempts. Any of them may have reached the broker. */
  sendCount = 0
  /** The base offsets at which the batch is known to be stored. */
  readonly offsets = new Set<number>()

  constructor(fields: Pick<SentBatch, 'name' | 'partition' | 'guarantee' | 'writer' | 'records'>) {
    this.name = fields.name
    this.partition = fields.partition
    this.guarantee = fields.guarantee
    this.writer = fields.writer
    this.records = fields.records
  }
}

/**
 * Indexes all batches sent in a run, so that stored batches can be matched to them. A batch has several encodings if it
 * was resent with a new producer ID.
 */
export class SentBatches {
  /** Each CRC maps to a list, because 32-bit checksums occasionally collide among thousands of batches. */
  readonly #byCrc = new Map<number, { batch: SentBatch; bytes: Uint8Array }[]>()
  readonly #byFirstKey = new Map<string, SentBatch>()

  /** Stores a copy of the batch's bytes, because the broker writes offsets into the original buffer. */
  add(batch: SentBatch, view: BatchView): void {
    const sent = { batch, bytes: view.batchBytes.slice() }
    const alike = this.#byCrc.get(view.crc)
    if (alike === undefined) this.#byCrc.set(view.crc, [sent])
    else alike.push(sent)
    this.#byFirstKey.set(batch.name, batch)
  }

  /** Finds the sent batch with the same bytes, ignoring the fields that the broker sets. */
  find(stored: BatchView): SentBatch | undefined {
    const alike = this.#byCrc.get(stored.crc) ?? []
    const { position, bytes } = stored
    // The broker sets the base offset and leader epoch, which precede the CRC.
    const body = bytes.subarray(position + ATTRIBUTES_AT, position + stored.sizeBytes)
    return alike.findLast((sent) => areEqual(body, sent.bytes.subarray(ATTRIBUTES_AT)))?.batch
  }

  /** Finds the sent batch with the same records, for topics that recompress batches or set timestamps. */
  findByRecords(stored: BatchView): SentBatch | undefined {
    const records = [...stored.decodedRecordsSync(RECORD_BYTES_MAX)]
    const name = records[0]?.key
    const batch = name === null || name === undefined ? undefined : this.#byFirstKey.get(decoder.decode(name))
    if (batch === undefined || batch.records.length !== records.length) return undefined
    const isSame = batch.records.every(({ timestampMs, key, value }, index) => {
      const record = records[index]!
      const keepsTime = stored.timestampType === 'append' || record.timestamp === timestampMs
      return keepsTime && areSame(record.key, key) && areSame(record.value, value)
    })
    return isSame ? batch : undefined
  }
}

function areSame(left: Uint8Array | null, right: Uint8Array | null): boolean {
  return left === null || right === null ? left === right : areEqual(left, right)
}

function areEqual(left: Uint8Array, right: Uint8Array): boolean {
  return Buffer.compare(left, right) === 0
}

const decoder = new TextDecoder()
const RECORD_BYTES_MAX = 16 * 1024 * 1024
