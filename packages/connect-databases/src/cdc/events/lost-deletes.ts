import type { SourcePosition, TaskContext } from '@ottla/connect'
import { exactJson } from '@ottla/connect/formats'

/** Follows every advice to reset the offsets, because the task cannot tell a reset from its first start. */
export const LOST_DELETES_REMEDY =
  'A new snapshot cannot show deleted rows, so remove the rows from the copies that the source no longer has'

/** Reports that a new snapshot takes the place of the changes after an offset. */
export function reportLostDeletes(
  context: TaskContext,
  offset: SourcePosition | null | undefined,
  cause: string,
): void {
  context.reportGap?.({
    code: 'CHANGES_MAYBE_MISSED',
    subject: 'deleted rows',
    at: exactJson(offset ?? null),
    detail: cause,
    remedy: LOST_DELETES_REMEDY,
  })
}
