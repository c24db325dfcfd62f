import type { TaskContext } from '@ottla/connect'

/** Reports that a new snapshot takes the place of changes that were never read. */
export function reportLostDeletes(context: TaskContext, cause: string): void {
  context.reportGap?.({
    code: 'CHANGES_MAYBE_MISSED',
    subject: 'deleted rows',
    at: context.platform.clock.now(),
    detail: `${cause}`,
    remedy: 'A new snapshot cannot show deleted rows, so remove the rows from the copies that the source no longer has',
  })
}
