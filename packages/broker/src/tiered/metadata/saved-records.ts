import { findStateByRecord, findStateNamed } from '@ottla/client/service-topics'
import type { TopicImage } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import { batches, controlRecordType } from '@ottla/protocol/record'
import { RemoteStorageError } from '@ottla/tiered-storage'
import type { SavedRecord } from '@ottla/tiered-storage/recovery'
import { ListOffsetsTimestamp } from '../../replica/local-replicas.ts'
import { type LeaderAccess, listAtLeader, readAtLeader } from './leader-requests.ts'
import { toBase64 } from './saved-metadata.ts'

/** The limit for the saved records of one partition, which are held in memory. */
const RECORD_BYTES_MAX = 32 * 1024 * 1024
const RECORD_OVERHEAD_BYTES = 64

interface Entry {
  /** A later entry with the same id replaces this one. */
  readonly id: string | number
  readonly offset: number
  readonly record: SavedRecord
}

/**
 * Reads the latest committed record of each key in the order of the log, or all records of a service's history. Returns
 * null if they are secrets that must not be saved, which the topic's name need not show.
 */
export async function readSavedRecords(
  access: LeaderAccess,
  topic: TopicImage,
  number: number,
  includesSecrets: boolean,
): Promise<SavedRecord[] | null> {
  const unsuitable = (reason: string) =>
    new RemoteStorageError(
      'settings',
      `${topic.name} has ${reason}, so a snapshot cannot hold it; remove it if it is in remote.log.snapshot.topics`,
    )
  const committed = new CommittedRecords()
  let service = findStateNamed(topic.name)
  for await (const { batch, from } of readBatches(access, topic, number)) {
    for (const { offset, key, value, timestamp, headers } of await batch.decodedRecords(RECORD_BYTES_MAX)) {
      // A control record ends a transaction, or marks the promotion of a linked topic.
      if (batch.isControl) committed.endTransaction(batch.producerId, controlRecordType(key) === 'COMMIT')
      if (batch.isControl || offset < from) continue
      service ??= findStateByRecord([{ key, value }])
      if (service?.hasSecrets && !includesSecrets) return null
      if (key === null && !service?.isHistory) throw unsuitable('records without a key')
      const record = {
        key: key && toBase64(key),
        value: value && toBase64(value),
        timestampMs: timestamp,
        headers: headers.map((header) => ({ key: header.key, value: header.value && toBase64(header.value) })),
      }
      const id = record.key === null || service?.isHistory ? offset : record.key
      committed.add({ id, offset, record }, batch.isTransactional ? batch.producerId : undefined)
      if (committed.sizeBytes > RECORD_BYTES_MAX) throw unsuitable(`more than ${RECORD_BYTES_MAX} bytes in a partition`)
    }
    // Partitions are saved at different times, which would tear the transactions of an application.
    if (batch.isTransactional && !batch.isControl && batch.recordCount > 0 && (service?.part ?? 'query') === 'query')
      throw unsuitable('transactions')
  }
  return committed.list()
}

/** Reads a topic if its first record shows that it is a schema history. */
export async function readIfHistory(
  access: LeaderAccess,
  topic: TopicImage,
): Promise<SavedRecord[] | null | undefined> {
  for await (const { batch } of readBatches(access, topic, 0)) {
    if (batch.isControl) continue
    const [first] = await batch.decodedRecords(RECORD_BYTES_MAX)
    if (first === undefined || findStateByRecord([first])?.part !== 'schema-history') break
    // A history that has grown too large replaces its outdated copy with none, and a restore then names it as lost.
    return readSavedRecords(access, topic, 0, true).catch((error: unknown) => {
      if (error instanceof RemoteStorageError) return []
      throw error
    })
  }
  return undefined
}

async function* readBatches(access: LeaderAccess, topic: TopicImage, number: number) {
  const findOffset = async (timestamp: number) => {
    const [found] = await listAtLeader(access, topic, [number], timestamp)
    if (typeof found !== 'number') throw new KafkaError(found!)
    return found
  }
  const endOffset = await findOffset(ListOffsetsTimestamp.LATEST)
  for (let next = await findOffset(ListOffsetsTimestamp.EARLIEST); next < endOffset;) {
    const from = next
    for (const batch of batches(await readAtLeader(access, topic, number, from))) {
      if (!batch.isCrcValid()) throw new KafkaError('CORRUPT_MESSAGE', `${topic.name}-${number} at offset ${next}`)
      next = batch.lastOffset + 1
      yield { batch, from }
    }
    if (next === from) throw new KafkaError('OFFSET_NOT_AVAILABLE', `${topic.name}-${number} at offset ${next}`)
  }
}

class CommittedRecords {
  sizeBytes = 0
  readonly #latest = new Map<Entry['id'], Entry>()
  /** The entries of open transactions, by producer id. */
  readonly #open = new Map<number, Entry[]>()

  add(entry: Entry, producerId?: number): void {
    if (producerId === undefined) {
      const before = this.#latest.get(entry.id)
      if (before !== undefined && before.offset > entry.offset) return
      this.sizeBytes -= sizeOf(before?.record)
      this.#latest.set(entry.id, entry)
    } else if (this.#open.has(producerId)) this.#open.get(producerId)!.push(entry)
    else this.#open.set(producerId, [entry])
    this.sizeBytes += sizeOf(entry.record)
  }

  endTransaction(producerId: number, isCommitted: boolean): void {
    for (const entry of this.#open.get(producerId) ?? []) {
      this.sizeBytes -= sizeOf(entry.record)
      if (isCommitted) this.add(entry)
    }
    this.#open.delete(producerId)
  }

  list(): SavedRecord[] {
    return [...this.#latest.values()].sort((one, other) => one.offset - other.offset).map(({ record }) => record)
  }
}

function sizeOf(record: SavedRecord | undefined): number {
  const pairs = record === undefined ? [] : [record, ...record.headers]
  return pairs.reduce(
    (sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES,
    0,
  )
}
