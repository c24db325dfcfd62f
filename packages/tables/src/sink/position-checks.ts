/** Decides from the verdicts where a table continues. */

import type { Position } from '@ottla/client'
import { checkPositions, gapOf, onVerdict } from '@ottla/client/parts'
import type { TopicPartition, TrackingSinkContext } from '@ottla/connect'
import { withTruncation } from '@ottla/connect/parts'
import { formatGap, type Gap, gapKinds } from '@ottla/platform/gaps'
import type { SinkSettings } from './settings.ts'

export type OnGap = SinkSettings['tables.on.gap']

export interface Checked {
  /** The position from which the table misses no more records. */
  readonly next: Position
  readonly gaps: readonly Gap[]
  /** The records that the table has, but that a move has lost. They do not stop the table. */
  readonly losses: readonly Gap[]
  /** Whether the topic is not the one that the table has read. */
  readonly isReplaced: boolean
}

const REMEDY = 'To accept all gaps instead, set tables.on.gap=continue'
const COPY_REMEDY =
  'If a link still copies the topic, promote it and restart the task. For another copy with the same offsets, set tables.on.gap=keep-offsets. If it has only new records, set tables.on.gap=continue. Otherwise write to a new table'

/** Follows each position through its verdicts. Those outside `own` are only moved to the current log. */
export async function followPositions(
  context: TrackingSinkContext,
  positions: readonly Position[],
  { own, onGap }: { readonly own: readonly TopicPartition[]; readonly onGap: OnGap },
): Promise<Checked[]> {
  const { client, lostPositions } = context.reader
  const matches = (one: TopicPartition) => (other: TopicPartition) =>
    one.topic === other.topic && one.partition === other.partition
  const results = positions.map((next) => ({ next, gaps: [] as Gap[], losses: [] as Gap[], isReplaced: false }))
  for (let open = results; open.length > 0;) {
    const verdicts = await checkPositions(
      client.cluster,
      open.map(({ next }) => next),
      { signal: context.signal },
    )
    open = open.filter((result, at) => {
      const verdict = withTruncation(verdicts[at]!, lostPositions().find(matches(result.next))?.truncatedTo)
      const { before, next } = verdict
      const isOwn = own.some(matches(before))
      const pass = () => {
        result.next = { ...next, offset: before.offset }
        return false
      }
      const accept = (list: Gap[], offset = next.offset, remedy?: string) => {
        const gap = gapOf(verdict)
        if (gap !== undefined) list.push({ ...gap, remedy })
        result.next = { ...next, offset }
        return isOwn
      }
      const replace = (remedy?: string) => {
        result.isReplaced = true
        return accept(result.gaps, onGap === 'keep-offsets' ? before.offset : next.offset, remedy)
      }
      return onVerdict(verdict, {
        continues: pass,
        partitionsAdded: pass,
        // The writer checks for tombstones when it commits.
        tombstonesLost: pass,
        moved: () => accept(result.losses),
        recreated: () => replace(),
        truncated: () => (isOwn ? accept(result.gaps) : pass()),
        overtaken: () => (isOwn ? accept(result.gaps) : pass()),
        unknown: ({ reason }) => (reason === 'other-cluster' ? replace(COPY_REMEDY) : pass()),
      })
    })
  }
  return results
}

/** Reports the gaps that `tables.on.gap` governs, and throws if the task must stop. Returns their messages. */
export function reportGaps(context: TrackingSinkContext, gaps: readonly Gap[], onGap: OnGap): string[] {
  const advised = gaps.map((gap) =>
    onGap === 'stop'
      ? { ...gap, remedy: gap.remedy ?? `${gapKinds[gap.code].remedy}. ${REMEDY}` }
      : { ...gap, remedy: undefined },
  )
  context.reportGap!(advised, { onGap: onGap === 'stop' ? 'stop' : 'continue' })
  return [...new Set(gaps.map((gap) => formatGap({ ...gap, remedy: '' })))]
}
