import { noteSituation } from '@ottla/platform'
import type { SimulatedNode } from '@ottla/platform/simulated'
import { type BatchView, batches, type RecordView } from '@ottla/protocol/record'
import { logDirectoriesOn } from './log/log-directories.ts'
import { tableOf } from './table.ts'
import { demand } from './violation.ts'

/** The offsets that every replica of a partition must have. */
export interface KeptRange {
  /**
   * The leader's log start offset. Replicas may differ below it, where no client reads: the leader has forgotten those
   * epochs, so it cannot tell a returning follower to truncate there.
   */
  readonly start: number
  /**
   * The highest offset requested in DeleteRecords. It may be above the log start offset, because a request can
   * fail.
   */
  readonly deletedBelow: number
  /** The high watermark before the brokers were stopped. */
  readonly end: number
}

/**
 * Checks that a partition's replicas are byte-identical after a clean shutdown. A replica created after DeleteRecords
 * may have fewer of the deleted records, or none. A coordinator that takes over during the shutdown may write a marker
 * that not all replicas receive.
 */
export function checkReplicaCopies(folder: string, machines: readonly SimulatedNode[], kept: KeptRange): void {
  const copies = machines.map((machine) => copyOn(machine, folder))
  for (const copy of copies) {
    const { name, start } = copy
    demand(
      start <= kept.deletedBelow,
      () => `${folder} of ${name} begins at ${start}, and should have ${kept.deletedBelow}`,
    )
    demandEnd(folder, copy, kept.end)
    const late = copy.batches.find(({ baseOffset, isControl }) => baseOffset >= kept.end && !isControl)
    demand(late === undefined, () => `${folder} of ${name} has a record at ${late!.baseOffset}, which is not committed`)
  }
  const start = Math.max(kept.start, ...copies.map((copy) => copy.start))
  const isCompared = ({ baseOffset }: BatchView) => baseOffset >= start && baseOffset < kept.end
  const logs = copies.map((copy) => Buffer.concat(copy.batches.filter(isCompared).map(({ batchBytes }) => batchBytes)))
  demand(
    logs.every((log) => log.equals(logs[0]!)),
    () => {
      const sizes = logs.map(({ length }, at) => `${machines[at]!.name} has ${length} bytes`)
      return `the copies of ${folder} differ: ${sizes.join(', ')}`
    },
  )
}

interface KeyedRecord {
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
}

/**
 * Checks replicas that are compacted independently. Records at the same offset must be equal, and all replicas must
 * yield the same table up to the end of the shortest one. A simultaneous shutdown may leave a final record on only some
 * replicas.
 */
export function checkCompactedCopies(folder: string, machines: readonly SimulatedNode[], kept: KeptRange): void {
  const copies = machines.map((machine) => copyOn(machine, folder))
  for (const copy of copies) demandEnd(folder, copy, kept.end)
  const end = Math.min(...copies.map((copy) => copy.end))
  const known = new Map<number, string>()
  let expected: string | undefined
  for (const copy of copies) {
    const { name } = copy
    const records = copy.batches.flatMap(keyedRecords).filter(({ offset }) => offset >= kept.start && offset < end)
    for (const record of records) {
      const told = JSON.stringify(record)
      const before = known.get(record.offset) ?? told
      known.set(record.offset, before)
      demand(before === told, () => `the copies of ${folder} differ: ${name} has ${told}, and another ${before}`)
    }
    // One replica may already have removed a tombstone.
    const latest = tableOf(records)
    const living = [...latest.values()].filter((record) => record.value !== null && !isPrunable(folder, record, latest))
    const table = JSON.stringify(living.sort((left, right) => left.offset - right.offset))
    expected ??= table
    demand(table === expected, () => `the tables of ${folder} differ: ${name} has ${table}, and another ${expected}`)
  }
}

/**
 * Whether a record is a share update that a later snapshot has replaced. A leader that deletes it can be deposed before
 * its followers do the same. The two keys differ only in their first field, the record's type.
 */
function isPrunable(folder: string, { key, offset }: KeyedRecord, latest: ReadonlyMap<unknown, KeyedRecord>): boolean {
  if (!folder.startsWith('__share_group_state-') || !key?.startsWith('\0\x01')) return false
  const isReplaced = (latest.get(`\0\0${key.slice(2)}`)?.offset ?? -1) > offset
  noteSituation('replica-keeps-replaced-share-update', isReplaced)
  return isReplaced
}

function keyedRecords(batch: BatchView): KeyedRecord[] {
  if (batch.isControl) return []
  const told = (bytes: RecordView['key']) => (bytes === null ? null : Buffer.from(bytes).toString('latin1'))
  return [...batch.records()].map(({ offset, key, value }) => ({ offset, key: told(key), value: told(value) }))
}

interface Copy {
  /** The name of the replica's machine. */
  readonly name: string
  readonly batches: readonly BatchView[]
  readonly start: number
  readonly end: number
}

function demandEnd(folder: string, { name, end }: Copy, committedEnd: number): void {
  demand(end >= committedEnd, () => `${folder} of ${name} ends at ${end}, below the high watermark ${committedEnd}`)
}

/**
 * Reads a replica from any of the machine's log directories. For an empty segment, the offset comes from the file name.
 */
export function copyOn(machine: SimulatedNode, folder: string): Copy {
  const paths = segmentPathsOn(machine, folder)
  const found = [...batches(Buffer.concat(paths.map((path) => machine.disk.volume.content(path))))]
  const lastBase = paths.length === 0 ? 0 : baseOffsetOf(paths.at(-1)!)
  const end = Math.max(lastBase, (found.at(-1)?.lastOffset ?? -1) + 1)
  return { name: machine.name, batches: found, start: found[0]?.baseOffset ?? end, end }
}

/** Lists the log files of a replica, oldest first. */
export function segmentPathsOn({ disk: { volume } }: SimulatedNode, folder: string): string[] {
  const path = logDirectoriesOn(volume)
    .map((directory) => `${directory}/${folder}`)
    .find((one) => volume.find(one) !== undefined)
  const entries = path === undefined ? [] : volume.directory(path, 'list').entries()
  return entries.flatMap(([name]) => (name.endsWith('.log') ? `${path}/${name}` : [])).sort()
}

export function baseOffsetOf(segmentPath: string): number {
  return Number.parseInt(segmentPath.slice(segmentPath.lastIndexOf('/') + 1), 10)
}

/** Checks that a broker has no stray partitions, including those of a deleted topic whose name was reused. */
export function checkStrays(
  { name, disk: { volume } }: SimulatedNode,
  directory: string,
  own: readonly { readonly folder: string; readonly topicId: string }[],
): void {
  for (const [folder] of volume.directory(directory, 'list').entries()) {
    // Directories of deleted topics are renamed while they wait for removal.
    if (!/^.+-\d+$/.test(folder) || folder.startsWith('__cluster_metadata')) continue
    const known = own.find((one) => one.folder === folder)
    demand(known !== undefined, () => `${name} has ${directory}/${folder}, which is not its own`)
    const metadata = new TextDecoder().decode(volume.content(`${directory}/${folder}/partition.metadata`))
    demand(metadata.includes(known.topicId), () => {
      return `${name} has ${directory}/${folder} of another topic than ${known.topicId}: ${metadata}`
    })
  }
}
