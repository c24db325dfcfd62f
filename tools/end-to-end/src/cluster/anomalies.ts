import { type EndAnswer, type History, idOf, type Placed, type Reading, type Stored, type Write } from './history.ts'

export const ANOMALY_KINDS = [
  'lost writes',
  'stale reads',
  'aborted reads',
  'duplicates',
  'order',
  'torn transactions',
  'wrong reads',
  'two leaders',
] as const

/** Descriptions of the anomalies found, by kind. */
export type Anomalies = Record<(typeof ANOMALY_KINDS)[number], string[]>

/** The final log, indexed for the checks. */
interface Log {
  /** The records, in offset order within each partition. */
  readonly records: readonly Stored[]
  readonly byId: ReadonlyMap<string, Stored>
  readonly byPlace: ReadonlyMap<string, Stored>
}

/** Compares the clients' history with the final log. */
export function anomaliesOf(history: History, records: readonly Stored[]): Anomalies {
  const { writes, readings, ends } = history
  const byId = new Map(records.map((record) => [record.id, record]))
  const log = { records, byId, byPlace: new Map(records.map((record) => [placeOf(record), record])) }
  return {
    'lost writes': writes.flatMap((write) => lostWrite(write, log)),
    'stale reads': staleReads(ends, writes, log),
    'aborted reads': abortedReads(history, log),
    duplicates: duplicates(log),
    order: outOfOrder(writes, log),
    'torn transactions': tornTransactions(writes, log),
    'wrong reads': readings.flatMap((reading) => [...misread(reading, log), ...skipped(reading, log)]),
    'two leaders': twoLeaders(ends),
  }
}

function lostWrite(write: Write, { byId, byPlace }: Log): string[] {
  if (write.fate !== 'acknowledged') return []
  const { partition, offset } = write
  const id = idOf(write)
  const found = offset === undefined ? byId.get(id) : byPlace.get(placeOf({ partition, offset }))
  if (found?.id === id) return found.isVisible ? [] : [`${id} was committed, and is aborted at ${placeOf(found)}`]
  return [`${id} was acknowledged at ${partition}/${offset ?? '?'}, which holds ${found?.id ?? 'nothing'}`]
}

/**
 * Finds end offsets that omit a record acknowledged before the request. Records of later epochs are exempt: as in
 * Kafka, an isolated leader keeps responding until it learns that it was replaced.
 */
function staleReads(ends: readonly EndAnswer[], writes: readonly Write[], { byId }: Log): string[] {
  const acknowledged = writes
    .filter((write) => write.acknowledgedMs !== undefined && byId.has(idOf(write)))
    .sort((one, other) => one.acknowledgedMs! - other.acknowledgedMs!)
  /** The latest record acknowledged so far, by partition and leader epoch. */
  const newest = new Map<string, Stored>()
  const lines: string[] = []
  let next = 0
  for (const { partition, nodeId, leaderEpoch, end, askedMs } of ends.toSorted((a, b) => a.askedMs - b.askedMs)) {
    for (; next < acknowledged.length && acknowledged[next]!.acknowledgedMs! < askedMs; next += 1) {
      const record = byId.get(idOf(acknowledged[next]!))!
      const key = `${record.partition} ${record.leaderEpoch}`
      if (record.offset > (newest.get(key)?.offset ?? -1)) newest.set(key, record)
    }
    const missed = [...newest.values()].find(
      (record) => record.partition === partition && record.leaderEpoch <= leaderEpoch && record.offset >= end,
    )
    if (missed === undefined) continue
    lines.push(`node ${nodeId} gave the end ${end} in epoch ${leaderEpoch}, after ${placeOf(missed)} was acknowledged`)
  }
  return lines
}

function abortedReads({ writes, readings }: History, { records, byId }: Log): string[] {
  const aborted = new Set(writes.filter(({ fate }) => fate === 'aborted').map(idOf))
  const lines = records
    .filter(({ id, isVisible }) => isVisible && aborted.has(id))
    .map((record) => `${record.id} was aborted, and is committed at ${placeOf(record)}`)
  for (const { reader, isolation, records: read } of readings) {
    if (isolation !== 'read_committed') continue
    for (const record of read) {
      if (byId.get(record.id)?.isVisible === false) lines.push(`${reader} read ${record.id} at ${placeOf(record)}`)
    }
  }
  return lines
}

function duplicates({ records, byId }: Log): string[] {
  return records
    .filter((record) => byId.get(record.id) !== record)
    .map((record) => `${record.id} is at ${placeOf(record)} and at ${placeOf(byId.get(record.id)!)}`)
}

/**
 * Finds reordered records. Only acknowledged records are checked, because a timed-out request may arrive after later
 * requests.
 */
function outOfOrder(writes: readonly Write[], { byId }: Log): string[] {
  const last = new Map<string, Stored>()
  const lines: string[] = []
  for (const write of writes) {
    const record = write.fate === 'acknowledged' ? byId.get(idOf(write)) : undefined
    if (record === undefined) continue
    const writerPartition = `${write.writer} ${write.partition}`
    const before = last.get(writerPartition)
    if (before !== undefined && before.offset > record.offset) {
      lines.push(`${record.id} at ${placeOf(record)} was sent after ${before.id} at ${placeOf(before)}`)
    }
    last.set(writerPartition, record)
  }
  return lines
}

function tornTransactions(writes: readonly Write[], { byId }: Log): string[] {
  const visibilities = new Map<number, Set<boolean>>()
  for (const write of writes) {
    if (write.transaction === undefined) continue
    const seen = visibilities.get(write.transaction) ?? new Set()
    visibilities.set(write.transaction, seen.add(byId.get(idOf(write))?.isVisible ?? false))
  }
  const torn = [...visibilities].filter(([, seen]) => seen.size > 1)
  return torn.map(([transaction]) => `only a part of transaction ${transaction} is committed`)
}

function misread({ reader, records }: Reading, { byPlace }: Log): string[] {
  return records
    .filter((record) => byPlace.get(placeOf(record))?.id !== record.id)
    .map((record) => {
      const place = placeOf(record)
      return `${reader} read ${record.id} at ${place}, which holds ${byPlace.get(place)?.id ?? 'nothing'}`
    })
}

/** Finds records that a consumer skipped. Rereading after a rebalance is allowed, but gaps are not. */
function skipped({ reader, isolation, records }: Reading, log: Log): string[] {
  const read = new Set(records.map(placeOf))
  const lines = log.records
    .filter((record) => (record.isVisible || isolation === 'read_uncommitted') && !read.has(placeOf(record)))
    .map((record) => `${reader} never read ${record.id} at ${placeOf(record)}`)
  const reached = new Map<number, number>()
  for (const record of records) {
    if (!read.delete(placeOf(record))) continue
    const before = reached.get(record.partition) ?? -1
    if (record.offset < before) lines.push(`${reader} first read ${placeOf(record)} after offset ${before}`)
    else reached.set(record.partition, record.offset)
  }
  return lines
}

function twoLeaders(ends: readonly EndAnswer[]): string[] {
  const leaders = new Map<string, Set<number>>()
  for (const { partition, leaderEpoch, nodeId } of ends) {
    const term = `partition ${partition} in epoch ${leaderEpoch}`
    leaders.set(term, (leaders.get(term) ?? new Set<number>()).add(nodeId))
  }
  const shared = [...leaders].filter(([, ids]) => ids.size > 1)
  return shared.map(([term, ids]) => `nodes ${[...ids].join(' and ')} led ${term}`)
}

function placeOf({ partition, offset }: Pick<Placed, 'partition' | 'offset'>): string {
  return `${partition}/${offset}`
}
