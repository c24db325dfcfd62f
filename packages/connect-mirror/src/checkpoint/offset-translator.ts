import type { TopicPartition } from '@ottla/client'
import type { OffsetSync } from '../records.ts'

interface History {
  /** The offset syncs, in ascending order of both source offset and target offset. */
  syncs: OffsetSync[]
  thinAt: number
}

const THIN_AT_MIN = 128
/** The largest gap between two retained syncs, as a fraction of their distance from the newest sync. */
const GAP_SHARE = 1 / 8

/**
 * Translates source offsets to target offsets using offset syncs.
 *
 * A translated offset is never past a record that the group has not read, so a consumer that fails over may repeat
 * records but skips none. Old syncs are thinned out, so memory grows logarithmically with the length of a partition.
 */
export class OffsetTranslator {
  readonly #histories = new Map<string, History>()

  add(sync: OffsetSync): void {
    const history = this.#histories.get(idOf(sync)) ?? { syncs: [], thinAt: THIN_AT_MIN }
    this.#histories.set(idOf(sync), history)
    const { syncs } = history
    // The remote topic was truncated or recreated, so the older syncs now point at different records.
    if (sync.downstreamOffset < (syncs.at(-1)?.downstreamOffset ?? -1)) syncs.length = 0
    while (syncs.length > 0 && syncs.at(-1)!.upstreamOffset >= sync.upstreamOffset) syncs.pop()
    syncs.push(sync)
    if (syncs.length < history.thinAt) return
    history.syncs = thinned(syncs)
    history.thinAt = Math.max(THIN_AT_MIN, history.syncs.length * 2)
  }

  /** Returns the target offset, or undefined if the source offset is before all known syncs. */
  translate(partition: TopicPartition, upstreamOffset: number): number | undefined {
    const sync = this.#histories.get(idOf(partition))?.syncs.findLast((one) => one.upstreamOffset <= upstreamOffset)
    if (sync === undefined) return undefined
    // Compaction and transaction markers leave gaps in both logs, so N offsets past the sync in the source are not
    // always N offsets past it in the target. Advance by at most one.
    return sync.downstreamOffset + (upstreamOffset === sync.upstreamOffset ? 0 : 1)
  }

  /** Whether a group at this checkpoint would skip a record, because the remote topic was truncated or recreated since. */
  contradicts({ upstreamOffset, downstreamOffset, ...partition }: OffsetSync): boolean {
    const unread = this.#histories.get(idOf(partition))?.syncs.find((one) => one.upstreamOffset >= upstreamOffset)
    return unread !== undefined && unread.downstreamOffset < downstreamOffset
  }

  has(partition: TopicPartition): boolean {
    return this.#histories.has(idOf(partition))
  }

  get size(): number {
    return [...this.#histories.values()].reduce((sum, { syncs }) => sum + syncs.length, 0)
  }
}

function thinned(syncs: readonly OffsetSync[]): OffsetSync[] {
  const newest = syncs.at(-1)!.upstreamOffset
  const kept: OffsetSync[] = []
  for (const [index, sync] of syncs.entries()) {
    const before = kept.at(-1)?.upstreamOffset
    const after = syncs[index + 1]?.upstreamOffset
    if (before === undefined || after === undefined || after - before > (newest - after) * GAP_SHARE) kept.push(sync)
  }
  return kept
}

export function idOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
