import type { SourcePosition, TaskContext } from '@ottla/connect'
import { exactJson } from '@ottla/connect/formats'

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
    remedy: 'A new snapshot cannot show deleted rows, so remove the rows from the copies that the source no longer has',
  })
}
