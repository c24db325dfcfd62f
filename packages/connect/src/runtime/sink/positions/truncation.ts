import type { Client, Verdict } from '@ottla/client'
import { isSameLog } from '@ottla/client/parts'

/**
 * Adds what a consumer has found out to a verdict. Only a consumer knows the leader epochs of the records that were
 * read, and so notices a truncation after which the log has grown again.
 */
export function withTruncation(verdict: Verdict, truncatedTo = Infinity): Verdict {
  const { before, next } = verdict
  if (truncatedTo >= before.offset || verdict.kind === 'overtaken' || !isSameLog(before, next)) return verdict
  return { kind: 'truncated', before, next: { ...next, offset: truncatedTo } }
}

/**
 * Makes the truncations that `checkPositions` has found continue at the log's start, as `auto.offset.reset=earliest`
 * does. A log that is too short may differ from any offset on.
 */
export function rereadTruncated({ admin }: Client, verdicts: readonly Verdict[]): Promise<Verdict[]> {
  return Promise.all(
    verdicts.map(async (verdict) => {
      if (verdict.kind !== 'truncated') return verdict
      const { topic, partition } = verdict.before
      return withTruncation(verdict, await admin.partitions.offsetAt({ topic, partition }, 'earliest'))
    }),
  )
}
