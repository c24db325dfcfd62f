import { DECOMPRESSED_BYTES_MAX, type MaybePromise } from '@ottla/protocol/compression'
import { BatchView, CorruptBatchError, type RecordCursor, type RecordIterator } from '@ottla/protocol/record'
import { withinLimit } from '@ottla/storage'
import type { SchemaIds, SchemaPlace } from '../schemas/schema-ids.ts'
import type { SchemaRequirements } from '../schemas/validated-topics.ts'
import { failedProduce } from './failed-produce.ts'
import type { ProduceResult } from './replicas.ts'

/**
 * Checks that a batch's records use schemas of their topic. Returns the failure, or `undefined` if all records are
 * valid.
 */
export function checkBatchSchemas(
  records: Uint8Array,
  schemas: SchemaRequirements,
  ids: SchemaIds | undefined,
): MaybePromise<ProduceResult | undefined> {
  if (ids === undefined)
    return rejected(0, 'cannot validate schemas, because confluent.schema.registry.url is not set on this broker')
  const batch = new BatchView(records)
  if (batch.magic < 2) return rejected(0, 'a topic with schema validation does not accept old message formats')
  const failed = (error: unknown): ProduceResult | undefined => {
    // Leave a batch with a bad CRC to the log, which reports the right error.
    if (!batch.isCrcValid()) return undefined
    if (error instanceof CorruptBatchError || (error as Error).name === 'DecompressionError') {
      return rejected(0, `the records cannot be read: ${(error as Error).message}`)
    }
    throw error
  }
  try {
    const result = withinLimit(DECOMPRESSED_BYTES_MAX, (limitBytes) => {
      const decoded = batch.decodedRecords(limitBytes)
      const check = (all: RecordIterator) => new RecordCheck(schemas, ids).run(all as RecordCursor)
      return decoded instanceof Promise ? decoded.then(check) : check(decoded)
    })
    return result instanceof Promise ? result.catch(failed) : result
  } catch (error) {
    return failed(error)
  }
}

/**
 * The most unknown schemas that one batch may look up. No real topic has this many, and more would let one batch
 * overload the registry.
 */
const UNKNOWN_IDS_MAX = 1000

/**
 * Validates the schema ids of a batch. It reads only the id prefix or header of each key and value, never the payload.
 */
class RecordCheck {
  readonly #schemas: SchemaRequirements
  readonly #ids: SchemaIds
  /** The first error of each record, by its index in the batch. */
  readonly #errors = new Map<number, string>()
  /** Pending registry lookups, each with the indexes of the records that depend on it. */
  readonly #unknown = new Map<
    string,
    { readonly answer: Promise<boolean>; readonly message: string; records: number[] }
  >()
  readonly #lastKnown: { key: number | string; value: number | string } = { key: -1, value: -1 }

  constructor(schemas: SchemaRequirements, ids: SchemaIds) {
    this.#schemas = schemas
    this.#ids = ids
  }

  run(records: RecordCursor): MaybePromise<ProduceResult | undefined> {
    const { key, value } = this.#schemas
    for (let index = 0; records.moveNext(); index++) {
      if (key !== undefined) this.#checkPart(records, key, index)
      if (value !== undefined) this.#checkPart(records, value, index)
    }
    return this.#unknown.size === 0 ? this.#result() : this.#settle()
  }

  #checkPart(records: RecordCursor, place: SchemaPlace, index: number): void {
    const { part } = place
    // A null key or value, such as a tombstone, needs no schema.
    if ((part === 'key' ? records.keySize : records.valueSize) < 0) return
    const id = schemaIdIn(records, part)
    if (id === this.#lastKnown[part]) return
    if (id === undefined) {
      this.#reject(index, `the ${part} does not begin with the id of a schema`)
      return
    }
    const known = `${part} ${id}`
    const asked = this.#unknown.get(known)
    if (asked !== undefined) {
      asked.records.push(index)
      return
    }
    if (this.#unknown.size >= UNKNOWN_IDS_MAX) {
      this.#reject(index, `the records have more than ${UNKNOWN_IDS_MAX} schemas that are not known yet`)
      return
    }
    const message = `schema ${id} of the ${part} does not belong to a subject of ${place.topic}`
    const answer = this.#ids.belongs(id, place)
    if (answer === true) this.#lastKnown[part] = id
    else if (answer === false) this.#reject(index, message)
    else this.#unknown.set(known, { answer, message, records: [index] })
  }

  async #settle(): Promise<ProduceResult | undefined> {
    const asked = [...this.#unknown.values()]
    const answers = await Promise.allSettled(asked.map(({ answer }) => answer))
    for (const [position, answer] of answers.entries()) {
      const { message, records } = asked[position]!
      if (answer.status === 'rejected') {
        // Return a retriable error, because the records themselves may be valid.
        return failedProduce('REQUEST_TIMED_OUT', `the schema registry does not respond: ${answer.reason?.message}`)
      }
      if (!answer.value) for (const index of records) this.#reject(index, message)
    }
    return this.#result()
  }

  #reject(batchIndex: number, message: string): void {
    if (!this.#errors.has(batchIndex)) this.#errors.set(batchIndex, message)
  }

  #result(): ProduceResult | undefined {
    if (this.#errors.size === 0) return undefined
    const recordErrors = [...this.#errors].map(([batchIndex, message]) => ({ batchIndex, message }))
    recordErrors.sort((one, other) => one.batchIndex - other.batchIndex)
    const { length: count } = recordErrors
    const errorMessage = `${count} ${count === 1 ? 'record has' : 'records have'} no schema of the topic`
    return { ...failedProduce('INVALID_RECORD', errorMessage), recordErrors }
  }
}

function rejected(batchIndex: number, message: string): ProduceResult {
  return { ...failedProduce('INVALID_RECORD', 'the records were rejected'), recordErrors: [{ batchIndex, message }] }
}

const headerNames = { key: '__key_schema_id', value: '__value_schema_id' } as const

/**
 * Returns the schema id or GUID of a key or value, in the wire format of Confluent's serializers:
 *
 * ```
 * prefix := magic: int8 = 0   id: int32        before the data
 * header := magic: int8 = 1   guid: 16 bytes   in a header instead
 * ```
 */
function schemaIdIn(records: RecordCursor, part: 'key' | 'value'): number | string | undefined {
  if (records.headerCount > 0) {
    const header = records.headers.findLast(({ key }) => key === headerNames[part])?.value
    if (header != null && header.length >= 17 && header[0] === 1) {
      const hex = Buffer.from(header.subarray(1, 17)).toString('hex')
      return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
    }
  }
  const [at, size] =
    part === 'key' ? [records.keyPosition, records.keySize] : [records.valuePosition, records.valueSize]
  const { bytes } = records
  if (size < 5 || bytes[at] !== 0) return undefined
  return ((bytes[at + 1]! << 24) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 8) | bytes[at + 4]!) >>> 0
}
