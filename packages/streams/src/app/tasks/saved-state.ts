import type { Client, Position } from '@ottla/client'
import { checkPositions, onVerdict } from '@ottla/client/parts'

/**
 * Returns whether local state can be brought up to date from these positions in the topics that it mirrors. If not, it
 * is wiped and restored, which is exact and therefore no gap.
 */
export async function canResume(client: Client, saved: readonly Position[], signal?: AbortSignal): Promise<boolean> {
  const read = saved.filter(({ offset }) => offset > 0)
  return (await checkPositions(client.cluster, read, { signal })).every((verdict) =>
    onVerdict(verdict, {
      continues: () => true,
      partitionsAdded: () => true,
      unknown: ({ reason }) => reason === 'no-id',
      // A link copies the input's offsets later than the changelog, so the copies decide what the state is.
      moved: () => false,
      recreated: () => false,
      truncated: () => false,
      overtaken: () => false,
      tombstonesLost: () => false,
    }),
  )
}
