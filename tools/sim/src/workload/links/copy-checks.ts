import type { Client, ConsumedRecord } from '@ottla/client'
import { controlRecordType } from '@ottla/protocol/record'
import { demand } from '../../checkers/violation.ts'
import type { ClusterStage } from '../cluster/cluster-stage.ts'
import { PEACE_MS } from '../cluster/cluster-steps.ts'
import type { TableUpdate } from './link-clients.ts'

/** A partition as consumers see it. */
export interface ReadLog {
  readonly name: string
  /** All records, including aborted ones and control records. */
  readonly all: readonly ConsumedRecord[]
  readonly committed: readonly ConsumedRecord[]
}

/** Reads a partition once it has no open transaction. */
export async function readLog(stage: ClusterStage, client: Client, topic: string, partition: number): Promise<ReadLog> {
  const name = `${topic}-${partition}`
  let until = 0
  await stage.until(PEACE_MS, async () => {
    until = await client.admin.partitions.offsetAt({ topic, partition }, 'latest', 'read-uncommitted')
    const stable = await client.admin.partitions.offsetAt({ topic, partition }, 'latest', 'read-committed')
    return stable >= until ? undefined : `${name} has an open transaction at offset ${stable}`
  })
  const range = { topic, partition, from: 'earliest', until, includeOrigin: true } as const
  const all: ConsumedRecord[] = []
  const committed: ConsumedRecord[] = []
  for await (const record of client.read({ ...range, includeControl: true })) all.push(record)
  for await (const record of client.read({ ...range, isolation: 'read-committed' })) committed.push(record)
  return { name, all, committed }
}

/** Returns the offset of the only promotion marker, which is the only control record without a producer. */
export function findPromotion({ name, all }: ReadLog): number {
  const markers = all.filter(({ isControl, origin }) => isControl && origin?.producerId === -1)
  demand(markers.length === 1, () => `${name} has ${markers.length} promotion markers`)
  return markers[0]!.offset
}

/** Checks that an uncompacted copy is a prefix of its source, followed by abort markers and the promotion marker. */
export function checkPrefix(source: ReadLog, copy: ReadLog): void {
  const promotedAt = findPromotion(copy)
  const before = copy.all.filter(({ offset }) => offset < promotedAt)
  demand(before.length === promotedAt, () => `${copy.name} has ${before.length} records below offset ${promotedAt}`)
  while (before.at(-1)?.isControl && controlRecordType(before.at(-1)!.key) === 'ABORT') before.pop()
  for (const [index, record] of before.entries()) demandSame(copy.name, source.all[index], record)
  const committed = new Set(source.committed.map(({ offset }) => offset))
  const visible = new Set(copy.committed.map(({ offset }) => offset))
  const lastMarkers = new Map(before.filter((one) => one.isControl).map((one) => [one.origin!.producerId, one.offset]))
  for (const { offset, origin } of before) {
    const isDecided = !origin!.isTransactional || offset < (lastMarkers.get(origin!.producerId) ?? -1)
    const isExpected = isDecided && committed.has(offset)
    demand(visible.has(offset) === isExpected, () => `${copy.name} wrongly ${isExpected ? 'hides' : 'shows'} ${offset}`)
  }
}

/** Checks a compacted copy against the acknowledged updates. If it `isComplete`, no key may have an outdated value. */
export function checkTable(
  source: ReadLog,
  copy: ReadLog,
  {
    updates,
    partition,
    isComplete,
  }: { updates: ReadonlyMap<string, TableUpdate>; partition: number; isComplete: boolean },
): void {
  const { name } = copy
  const promotedAt = findPromotion(copy)
  demand(copy.all.at(-1)?.offset === promotedAt, () => `${name} has records after its promotion at ${promotedAt}`)
  const originals = new Map(source.all.map((record) => [record.offset, record]))
  const latest = new Map<string, number>()
  for (const record of copy.committed) {
    const { offset, key, headers } = record
    const update = updates.get(textOf(headers[0]!.value)!)
    demand(update?.outcome !== 'aborted', () => `${name} shows the aborted record at ${offset}`)
    const isInPlace = update === undefined || update.offset < 0 || update.offset === offset
    demand(isInPlace, () => `${name} has the record of offset ${update?.offset} at ${offset}`)
    demandSame(name, originals.get(offset) ?? record, record)
    latest.set(textOf(key)!, offset)
  }
  for (const { key, offset, ...update } of isComplete ? updates.values() : []) {
    if (update.partition !== partition || update.outcome !== 'committed') continue
    demand((latest.get(key) ?? -1) >= offset, () => `${name} lacks the update of ${key} at ${offset}`)
  }
}

export function textOf(bytes: Uint8Array | null): string | null {
  return bytes && Buffer.from(bytes).toString('latin1')
}

function demandSame(name: string, original: ConsumedRecord | undefined, copied: ConsumedRecord): void {
  const [wanted, found] = [original && describe(original), describe(copied)]
  demand(wanted === found, () => `${name} has ${found}, and the source has ${wanted}`)
}

function describe({ offset, timestampMs, timestampType, key, value, headers, origin }: ConsumedRecord): string {
  const texts = [key, value, ...headers.map((header) => header.value)].map(textOf)
  return JSON.stringify([offset, timestampMs, timestampType, ...texts, origin?.producerId, origin?.compression])
}
