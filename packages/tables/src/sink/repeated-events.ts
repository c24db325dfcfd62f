import type { SinkRecord } from '@ottla/connect'
import { type Change, REPEATED_HEADER } from '@ottla/connect/internal/changes'
import type { Progress } from '../format/progress.ts'

/**
 * Recognizes the updates that PostgreSQL's connector repeats after a restart, or that its snapshot already includes.
 * Such an update can find its row deleted, or its large value cleared. The event that did so is then repeated too.
 *
 * Neither LSNs nor commit times alone are in commit order, and the previous commit is unknown after a restart. An update
 * therefore counts as repeated only if it is ahead in none of the three, or if the source has marked it.
 */
export class RepeatedEvents {
  readonly #highest = new Map<string, Record<number, readonly number[]>>()

  /** Calls `buffer`, and only then counts the event, because one that was not buffered will be read again. */
  observe(
    record: SinkRecord,
    { cause, source }: Change,
    stored: Progress,
    buffer: (isRepeated: boolean) => void,
  ): void {
    const { originalTopic: topic, originalPartition: partition } = record
    const { lsn, sequence, ts_ms } = source!
    const previousCommit = cause === 'snapshot' ? lsn : (/^\["(\d+)"/.exec(String(sequence))?.[1] ?? 0)
    const position = [Number(previousCommit), Number(lsn), Number(ts_ms)]
    const isKnown = Boolean(lsn) && position.every(Number.isSafeInteger)
    const partitions = this.#highest.get(topic) ?? {}
    const highest = partitions[partition] ??
      stored.topics.find((entry) => entry.topic === topic)?.walPositions?.[partition] ?? [0, 0, 0]
    const isBehind = isKnown && position.every((part, at) => part <= highest[at]!)
    buffer(cause === 'update' && (isBehind || record.headers.some(({ key }) => key === REPEATED_HEADER)))
    if (!isKnown) return
    partitions[partition] = position.map((part, at) => Math.max(part, highest[at]!))
    this.#highest.set(topic, partitions)
  }

  addPositions(progress: Progress): Progress {
    const topics = progress.topics.map((entry) =>
      this.#highest.has(entry.topic)
        ? { ...entry, walPositions: { ...entry.walPositions, ...this.#highest.get(entry.topic) } }
        : entry,
    )
    return { ...progress, topics }
  }
}
