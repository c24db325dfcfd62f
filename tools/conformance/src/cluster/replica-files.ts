import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { batches, controlRecordType } from '@ottla/protocol/record'

/** One broker's replica of a partition, read from disk. */
export interface ReplicaFiles {
  readonly broker: string
  /** Batches by base offset. */
  readonly batches: ReadonlyMap<number, Uint8Array>
  readonly end: number
}

export function readReplica(broker: string, folder: string, topic: string, partition: number): ReplicaFiles {
  const path = join(folder, 'data', `${topic}-${partition}`)
  const found = new Map<number, Uint8Array>()
  let end = 0
  for (const bytes of readSegments(path)) {
    for (const batch of batches(bytes)) {
      found.set(batch.baseOffset, bytes.subarray(batch.position, batch.position + batch.sizeBytes))
      end = batch.lastOffset + 1
    }
  }
  return { broker, batches: found, end }
}

/** Starts again if a listed segment is gone, because the running broker has compacted it into an earlier one. */
function readSegments(path: string, attemptsLeft = 5): Buffer[] {
  const names = existsSync(path) ? readdirSync(path).filter((name) => name.endsWith('.log')) : []
  try {
    return names.sort().map((name) => readFileSync(join(path, name)))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || attemptsLeft === 1) throw error
    return readSegments(path, attemptsLeft - 1)
  }
}

/** Lists the byte differences between two replicas. */
export function byteDifferences(left: ReplicaFiles, right: ReplicaFiles): string[] {
  const names = `${left.broker} and ${right.broker}`
  if (left.end !== right.end) return [`${names}: end at ${left.end} and ${right.end}`]
  const offsets = [...new Set([...left.batches.keys(), ...right.batches.keys()])].sort((a, b) => a - b)
  const first = offsets.find((offset) => {
    const [one, other] = [left.batches.get(offset), right.batches.get(offset)]
    return one === undefined || other === undefined || Buffer.compare(one, other) !== 0
  })
  if (first === undefined) return []
  const hex = ({ batches: all }: ReplicaFiles) =>
    Buffer.from(all.get(first) ?? [])
      .subarray(0, 80)
      .toString('hex') || 'nothing'
  return [`${names}: other batches at offset ${first}: ${hex(left)} and ${hex(right)}`]
}

/**
 * Returns the latest value of each key, which compaction always keeps. Omits deleted keys and records of aborted or
 * open transactions.
 */
export async function newestValues({ batches: all }: ReplicaFiles): Promise<Map<string, string>> {
  const newest = new Map<string, Value>()
  const open = new Map<number, Value[]>()
  const take = (found: readonly Value[]) => {
    for (const one of found) if (one.offset > (newest.get(one.key)?.offset ?? -1)) newest.set(one.key, one)
  }
  for (const bytes of all.values()) {
    for (const batch of batches(bytes)) {
      const records = [...(await batch.decodedRecords(BATCH_BYTES_MAX))]
      const ofProducer = open.get(batch.producerId) ?? []
      if (batch.isControl) {
        if (records.some(({ key }) => controlRecordType(key) === 'COMMIT')) take(ofProducer)
        open.delete(batch.producerId)
        continue
      }
      const values = records.map(({ key, value, offset }) => ({ key: textOf(key), value, offset }))
      if (batch.isTransactional) open.set(batch.producerId, [...ofProducer, ...values])
      else take(values)
    }
  }
  const present = [...newest.values()].filter(({ value }) => value !== null)
  return new Map(present.map(({ key, value, offset }) => [key, `${offset} ${textOf(value)}`]))
}

interface Value {
  readonly key: string
  readonly value: Uint8Array | null
  readonly offset: number
}

function textOf(bytes: Uint8Array | null): string {
  return Buffer.from(bytes ?? []).toString('base64')
}

const BATCH_BYTES_MAX = 64 * 1024 * 1024
