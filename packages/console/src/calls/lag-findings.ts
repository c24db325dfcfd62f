import type { TopicPartition } from '@ottla/client'
import type { GroupSample, Sample } from '../watch/sample.ts'

/**
 * A group counts as behind only if it lags by at least this many seconds. A smaller lag is normal, because consumers
 * commit every five seconds by default.
 */
const BEHIND_SECONDS = 30

/** Returns likely explanations of a group's lag, based on its offsets and members. */
export function findingsOf(
  { state, positions, uncommitted, lag, lagSeconds }: GroupSample,
  { members, sample }: { readonly members: number; readonly sample: Sample },
): string[] {
  const findings: string[] = []
  const lost = positions.filter(
    (one) => one.offset < (sample.topics.get(one.topic)?.partitions[one.partition]?.start ?? 0),
  )
  const named = (some: readonly TopicPartition[]) =>
    some
      .slice(0, 3)
      .map(({ topic, partition }) => `${topic}-${partition}`)
      .join(', ') + (some.length > 3 ? ` and ${some.length - 3} more` : '')
  if (lost.length > 0) findings.push(`Messages of ${named(lost)} were deleted before the group read them.`)
  const offline = positions.filter(({ end }) => end === undefined)
  if (offline.length > 0) findings.push(`No leader answers for ${named(offline)}, so the lag there is not known.`)
  const unknown = uncommitted.filter((one) => one.lag === undefined)
  if (unknown.length > 0) {
    const causes = members === 0 ? '' : ' A member may be stuck before its first commit, or have started at the end.'
    findings.push(`The group has no offset for ${named(unknown)}, so the lag there is not known.${causes}`)
  }
  if (lag === 0) return findings
  if (members === 0) return [...findings, 'The group has no members. Its lag grows until a consumer starts.']
  if (/Rebalance|Assigning|Reconciling|NotReady/.test(state)) {
    findings.push('The group is rebalancing. Partitions that change their owner wait until it is done.')
  }
  if (lagSeconds < BEHIND_SECONDS) return findings
  const behind = positions.filter((one) => one.lagSeconds >= BEHIND_SECONDS)
  findings.push(
    behind.length * 2 <= positions.length
      ? `The lag is in ${named(behind)}, while other partitions keep up. Look for a stuck consumer, a message that fails, or a hot key.`
      : `Most partitions are behind. The group has ${members} ${members === 1 ? 'member' : 'members'} for ${positions.length} partitions.`,
  )
  return findings
}
