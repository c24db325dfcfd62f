/** Compares readers' positions with the cluster. `docs/internals/positions.md` explains the verdicts. */
import { KafkaError } from '@ottla/protocol'
import type { Cluster } from '../cluster.ts'
import { EARLIEST, LATEST, listOffsets } from '../consumer/offsets/list-offsets.ts'
import { byTopic, partitionKey } from '../consumer/offsets/topic-partition.ts'
import { type LogSettings, readLogSettings } from './log-settings.ts'
import { PartitionLog } from './partition-log.ts'
import { identityOf, isSameId, isSameLog, type LogIdentity, type Position } from './position.ts'
import type { Verdict } from './verdict.ts'

export interface CheckPositionsOptions {
  /** How long to retry. Defaults to a minute. */
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

interface TopicNow {
  readonly identity: LogIdentity
  readonly partitionCount: number
  readonly settings: LogSettings | undefined
  readonly nowMs: number
}

interface Checked {
  readonly position: Position
  readonly log: PartitionLog
}

/** Kafka's default, for a topic whose settings cannot be read. Only compaction leaves the gaps that are also required. */
const DELETE_RETENTION_MS = 86_400_000

/**
 * Returns a verdict for each position, in the same order. Call it when a reader starts, when `isReplaced` is true, and
 * when a position is out of range. It needs only the permission to read. Pass all partitions of a topic together.
 */
export function checkPositions(
  cluster: Cluster,
  positions: readonly Position[],
  { timeoutMs = 60_000, signal }: CheckPositionsOptions = {},
): Promise<Verdict[]> {
  if (positions.length === 0) return Promise.resolve([])
  return cluster.retrying(() => attempt(cluster, positions, signal), { timeoutMs, signal })
}

async function attempt(cluster: Cluster, positions: readonly Position[], signal?: AbortSignal): Promise<Verdict[]> {
  const topics = [...new Set(positions.map(({ topic }) => topic))]
  const metadata = await describeTopics(cluster, topics, signal)
  for (const topic of topics) {
    const error = metadata.errors.get(topic)
    if (error !== undefined && error.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
  }
  const existing = positions.filter(({ topic, partition }) => metadata.partition(topic, partition))
  const list = (timestamp: number) =>
    listOffsets(cluster, [...new Map(existing.map((one) => [partitionKey(one), { ...one, timestamp }])).values()], {
      isCommittedOnly: false,
      timeoutMs: 0,
      signal,
    })
  const [starts, ends, settings] = await Promise.all([list(EARLIEST), list(LATEST), readLogSettings(cluster, topics)])
  const verdicts = new Map<Position, Verdict>()
  for (const { name, partitions } of byTopic(positions, (one) => one)) {
    const topic = metadata.topic(name)
    if (topic === undefined) continue
    const checked = partitions.map((position) => {
      const [start, end] = [starts, ends].map((found) => found.get(partitionKey(position))?.offset ?? 0)
      const bounds = { topic: name, partition: position.partition, topicId: topic.id }
      return { position, log: new PartitionLog(cluster, { ...bounds, startOffset: start!, endOffset: end! }) }
    })
    const now = {
      identity: { ...identityOf({ metadata }, name), restoreEpoch: settings.get(name)?.restoreEpoch },
      partitionCount: topic.partitions.length,
      settings: settings.get(name),
      nowMs: cluster.clock.now(),
    }
    const copyEnds = await findCopyEnds(checked, now)
    for (const one of checked) verdicts.set(one.position, await judge(one, now, copyEnds.get(one.position)))
  }
  // ListOffsets names topics without their IDs, so its results count only if the IDs are the same before and after.
  const after = await describeTopics(cluster, topics, signal)
  const changed = topics.find((topic) => after.topic(topic)?.id !== metadata.topic(topic)?.id)
  if (changed !== undefined) throw new KafkaError('UNKNOWN_TOPIC_ID', `the topic ${changed} keeps being replaced`)
  return positions.map((before) => verdicts.get(before) ?? { kind: 'unknown', reason: 'missing', before, next: before })
}

/** Unlike `cluster.refresh`, it does not wait for the backoff between metadata requests. */
async function describeTopics(cluster: Cluster, topics: readonly string[], signal: AbortSignal | undefined) {
  await cluster.metadataHolder.ask(await cluster.connection('any', 'control', { signal }), topics)
  return cluster.metadata
}

/** Returns where the copied records end, for the positions of another log. A topic is a copy as a whole, or not at all. */
async function findCopyEnds(checked: readonly Checked[], now: TopicNow): Promise<ReadonlyMap<Position, number>> {
  const { topicId, restoreEpoch = -1 } = now.identity
  const others = checked.filter(
    ({ position }) => !isSameLog(position, now.identity) && position.partition < now.partitionCount,
  )
  const ends = new Map<Position, number>()
  const areNewer: boolean[] = []
  for (const { position, log } of others) {
    const { offset, storedMs } = position
    const hasNewId = !isSameId(position.topicId, topicId)
    const isRestored = !hasNewId && restoreEpoch > (position.restoreEpoch ?? -1)
    const end = isRestored
      ? Math.max(0, await log.findEpochEnd(restoreEpoch - 1))
      : hasNewId
        ? await log.findPromotion(offset)
        : undefined
    if (end === undefined && offset > 0) return new Map()
    if (end === undefined) continue
    ends.set(position, end)
    const firstMs = hasNewId && storedMs !== undefined ? await log.findFirstTime(Math.min(offset, end)) : undefined
    if (firstMs !== undefined) areNewer.push(firstMs > storedMs!)
  }
  if (ends.size === 0 || (areNewer.length > 0 && areNewer.every(Boolean))) return new Map()
  // A partition that was never read may have been added after the move.
  for (const { position } of others) if (!ends.has(position)) ends.set(position, 0)
  return ends
}

async function judge({ position: before, log }: Checked, now: TopicNow, copyEnd: number | undefined): Promise<Verdict> {
  const { startOffset, endOffset } = log.bounds
  const { partition, leaderEpoch = -1, caughtUpMs } = before
  const { identity, partitionCount, nowMs } = now
  const isSame = isSameLog(before, identity)
  const current: Position = {
    ...before,
    ...identity,
    restoreEpoch: identity.restoreEpoch ?? (isSame ? before.restoreEpoch : undefined),
  }
  const at = (offset: number): Position => ({ ...current, offset, leaderEpoch: undefined })
  if (!isSame && copyEnd === undefined) {
    const next = { ...at(startOffset), ...(caughtUpMs !== undefined && { caughtUpMs: nowMs }) }
    return isSameId(before.clusterId, identity.clusterId)
      ? { kind: 'recreated', before, next }
      : { kind: 'unknown', reason: 'other-cluster', before, next }
  }
  if (partition >= partitionCount) return { kind: 'unknown', reason: 'missing', before, next: before }
  const { offset } = before
  if (copyEnd !== undefined && copyEnd < offset) return { kind: 'moved', copyEnd, before, next: at(copyEnd) }
  if (offset < startOffset) return { kind: 'overtaken', before, next: at(startOffset) }
  const epochEnd = isSame && leaderEpoch >= 0 ? await log.findEpochEnd(leaderEpoch) : -1
  const validEnd = epochEnd < 0 ? endOffset : Math.min(endOffset, epochEnd)
  if (offset > validEnd) return { kind: 'truncated', before, next: at(validEnd) }
  const next = isSame ? current : at(offset)
  // An unread tombstone was written after the reader last caught up, and stays for the retention. A reader at offset 0
  // has no row that it could delete.
  const isLate = nowMs - (caughtUpMs ?? nowMs) > (now.settings?.tombstoneRetentionMs ?? DELETE_RETENTION_MS)
  if (isLate && offset > 0 && (await log.lacksRecordsFrom(offset)))
    return { kind: 'tombstonesLost', before, next: { ...next, caughtUpMs: nowMs } }
  if (copyEnd !== undefined) return { kind: 'moved', copyEnd, before, next }
  if (partitionCount > (before.partitionCount ?? partitionCount))
    return { kind: 'partitionsAdded', before, next: { ...next, partitionCount } }
  if (!before.topicId && identity.topicId) return { kind: 'unknown', reason: 'no-id', before, next }
  return { kind: 'continues', before, next }
}
