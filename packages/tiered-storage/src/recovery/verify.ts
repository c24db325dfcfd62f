import { batches } from '@ottla/protocol/record'
import { type AbortedTransaction, inParallel, TransactionIndex } from '@ottla/storage'
import { producerSnapshotContent, SeenAborts } from '@ottla/storage/inspect'
import { corruptObject, hasKind, missingObject } from '../errors.ts'
import { formatFileName, INDEX_KINDS } from '../layouts/layout.ts'
import { parseEpochs } from '../metadata/lineage.ts'
import type { RemoteMetadata } from '../metadata/remote-metadata.ts'
import { type RemoteSegment, type TopicIdPartition, topicIdPartitionKey } from '../metadata/remote-segment.ts'
import type { RemoteStorage } from '../remote-storage.ts'
import { listPartitionObjects, type PartitionObject } from './stored-topics.ts'

export interface Finding {
  /**
   * - `missing`: an object of a finished segment does not exist.
   * - `corrupt`: such an object has the wrong size or content.
   * - `gap`: offsets that are no longer local are in no finished segment.
   * - `orphan`: an object belongs to no segment or topic that the cluster knows.
   */
  readonly problem: 'missing' | 'corrupt' | 'gap' | 'orphan'
  readonly topic: string
  readonly partition: number
  readonly detail: string
}

/** A partition of a tiered topic. The offsets from `startOffset` to before `localStartOffset` are only in the store. */
export interface RemoteRange extends TopicIdPartition {
  readonly startOffset: number
  readonly localStartOffset: number
}

/** The cluster's view. It changes during a check, so it is read again before anything is reported. */
export interface ClusterView {
  /** Reads the metadata topic to its current end. */
  readMetadata(): Promise<RemoteMetadata>
  readRanges(): Promise<readonly RemoteRange[]>
}

export interface VerifyOptions {
  readonly topic?: string | undefined
  /** Downloads every segment, and checks its batches and indexes. Otherwise only manifests and sizes are checked. */
  readonly isDeep?: boolean | undefined
}

export interface Verification {
  readonly segmentCount: number
  readonly objectCount: number
  readonly findings: readonly Finding[]
}

const CONCURRENT_CHECKS = 8
const READ_BYTES = 2 * 1024 * 1024

/** Compares the store with the metadata of a running cluster. This only reads. */
export async function verifyRemoteStorage(
  storage: RemoteStorage,
  cluster: ClusterView,
  options: VerifyOptions = {},
): Promise<Verification> {
  const rangesBefore = await cluster.readRanges()
  const before = await cluster.readMetadata()
  const partitions = [...before.partitions()].filter(
    ({ partition }) => (options.topic ?? partition.topic) === partition.topic,
  )
  const starts = new Map(rangesBefore.map((range) => [topicIdPartitionKey(range), range.startOffset]))
  const segments = partitions.flatMap((each) => {
    // Borrowed segments stay in the metadata after they have expired here, or after their topic was deleted.
    const fromOffset = each.isBorrowed ? starts.get(topicIdPartitionKey(each.partition)) : 0
    return fromOffset === undefined ? [] : [...each.segments({ state: 'copy-finished', fromOffset })]
  })

  const sizes = new Map<string, number>()
  const unknown: PartitionObject[] = []
  const isKnown = (metadata: RemoteMetadata, ranges: readonly RemoteRange[], { partition, segment }: PartitionObject) =>
    metadata.partition(partition)?.isBorrowed === true ||
    (segment === undefined
      ? ranges.some(({ topicId }) => topicId === partition.topicId)
      : metadata.partition(partition)?.get(segment.id) !== undefined)
  for await (const object of listPartitionObjects(storage, options.topic)) {
    sizes.set(object.key, object.sizeBytes)
    if (!isKnown(before, rangesBefore, object)) unknown.push(object)
  }

  const damaged: { segment: RemoteSegment; problem: Finding['problem']; detail: string }[] = []
  await inParallel(segments, CONCURRENT_CHECKS, async (segment) => {
    try {
      await checkSizes(storage, segment, sizes)
      if (options.isDeep) await checkContent(storage, segment)
    } catch (error) {
      if (!hasKind(error, 'not-found') && !hasKind(error, 'corrupt')) throw error
      const detail = `offsets ${segment.startOffset} to ${segment.endOffset}: ${error.message}`
      damaged.push({ segment, problem: error.kind === 'corrupt' ? 'corrupt' : 'missing', detail })
    }
  })

  const after = await cluster.readMetadata()
  const rangesAfter = await cluster.readRanges()
  const findings: Finding[] = []
  const report = (problem: Finding['problem'], { topic, partition }: TopicIdPartition, detail: string) =>
    findings.push({ problem, topic, partition, detail })
  for (const { segment, problem, detail } of damaged.sort((a, b) => a.segment.startOffset - b.segment.startOffset)) {
    if (after.partition(segment.partition)?.get(segment.id)?.state === 'copy-finished')
      report(problem, segment.partition, detail)
  }
  // Use the local log start offset from before the metadata was read and the log start offset from after it, so that
  // offsets that were copied or deleted in between are not reported.
  const localStarts = new Map(rangesBefore.map((range) => [topicIdPartitionKey(range), range.localStartOffset]))
  for (const range of rangesAfter) {
    const end = localStarts.get(topicIdPartitionKey(range)) ?? 0
    for (const gap of findGaps(after, range, end)) report('gap', range, gap)
  }
  for (const object of unknown) {
    if (isKnown(after, rangesAfter, object) || (await sizeOf(storage, object.key)) === undefined) continue
    report('orphan', object.partition, `${object.key} (${object.sizeBytes} bytes)`)
  }
  return { segmentCount: segments.length, objectCount: sizes.size, findings }
}

async function checkSizes(
  storage: RemoteStorage,
  segment: RemoteSegment,
  sizes: ReadonlyMap<string, number>,
): Promise<void> {
  for (const { key, sizeBytes } of await storage.layout.expectedObjects(segment)) {
    // Custom metadata can place a segment under an earlier prefix, which the listing did not cover.
    const found = sizes.get(key) ?? (await sizeOf(storage, key))
    if (found === undefined) throw missingObject(key)
    if (found !== (sizeBytes ?? found)) throw corruptObject(key, `it has ${found} bytes instead of ${sizeBytes}`)
  }
}

async function checkContent(storage: RemoteStorage, segment: RemoteSegment): Promise<void> {
  for (const kind of INDEX_KINDS) {
    const index = await storage.fetchIndex(segment, kind)
    if (kind === 'leaderEpoch') parseEpochs(index, formatFileName(segment))
    const damage = kind === 'producerSnapshot' && index.length > 0 ? producerSnapshotContent(index).damage : undefined
    if (damage !== undefined)
      throw corruptObject(formatFileName(segment), `its producer snapshot is invalid: ${damage}`)
  }
  const seen = new SeenAborts()
  for (let offset = segment.startOffset, isAtEnd = false; !isAtEnd;) {
    const read = await storage.readBatches(segment, { offset, maxBytes: READ_BYTES, minOneBatch: true })
    for (const batch of batches(read.bytes)) seen.add(batch)
    read.memory?.release()
    offset = read.nextOffset
    isAtEnd = read.isAtEnd
  }
  const listed: AbortedTransaction[] = []
  const index = TransactionIndex.decode(await storage.fetchIndex(segment, 'transaction'), segment.startOffset)
  index?.collect(0, Number.POSITIVE_INFINITY, listed)
  const unlisted = seen.findUnlisted(listed)
  if (unlisted !== undefined)
    throw corruptObject(formatFileName(segment), `its transaction index lacks the abort at offset ${unlisted}`)
}

function* findGaps(metadata: RemoteMetadata, range: RemoteRange, end: number): Generator<string> {
  let next = range.startOffset
  for (const segment of metadata.partition(range)?.segments({ state: 'copy-finished', fromOffset: next }) ?? []) {
    if (next >= end) return
    if (segment.startOffset > next)
      yield `no segment has the offsets ${next} to ${Math.min(segment.startOffset, end) - 1}`
    next = Math.max(next, segment.endOffset + 1)
  }
  if (next < end) yield `no segment has the offsets ${next} to ${end - 1}`
}

async function sizeOf({ objects }: RemoteStorage, key: string): Promise<number | undefined> {
  for await (const entry of objects.list(key)) if (entry.key === key) return entry.sizeBytes
  return undefined
}
