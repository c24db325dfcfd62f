import type { Client, Position, Verdict } from '@ottla/client'
import { checkPositions, identityOf, isSameLog } from '@ottla/client/parts'

/** The callers retry, and so notice a partition that has gone offline meanwhile. */
const TIMEOUT_MS = 5_000

/**
 * Adds what a consumer has found out to a verdict. Only a consumer knows the leader epochs of the records that were
 * read, and so notices a truncation after which the log has grown again.
 */
export function withTruncation(verdict: Verdict, truncatedTo = Infinity): Verdict {
  const { before, next } = verdict
  if (truncatedTo >= before.offset || verdict.kind === 'overtaken' || !isSameLog(before, next)) return verdict
  return { kind: 'truncated', before, next: { ...next, offset: truncatedTo, leaderEpoch: undefined } }
}

interface CheckOptions {
  readonly signal: AbortSignal
  /** Whether a log that is too short is read again from its start, because it may differ from any offset on. */
  readonly resetsToStart: boolean
}

/**
 * Like `checkPositions`, for a task whose other partitions must not wait for an offline one. Such a partition counts as
 * missing, and its consumer notices later if the position is lost.
 */
export async function checkOnline(
  client: Client,
  positions: readonly Position[],
  options: CheckOptions,
): Promise<Verdict[]> {
  const { signal, resetsToStart } = options
  const topics = [...new Set(positions.map(({ topic }) => topic))]
  const metadata = await client.cluster.refresh({ topics, signal })
  const online = positions.filter(({ topic, partition }) => metadata.partition(topic, partition)?.leader !== -1)
  const found = await checkPositions(client.cluster, online, { signal, timeoutMs: TIMEOUT_MS })
  const verdicts = new Map(found.map((verdict) => [verdict.before, verdict]))
  const completions = positions.map(async (before): Promise<Verdict> => {
    const { topic, partition, topicId } = before
    const next = topicId === undefined ? { ...before, ...identityOf(client, topic) } : before
    const verdict = verdicts.get(before) ?? { kind: 'unknown', reason: 'missing', before, next }
    if (verdict.kind !== 'truncated' || !resetsToStart) return verdict
    return withTruncation(verdict, await client.admin.partitions.offsetAt({ topic, partition }, 'earliest'))
  })
  return Promise.all(completions)
}
