import type { TaskContext } from '@ottla/connect'

/** Reports that a new snapshot takes the place of changes that were never read. */
export function reportLostDeletes(context: TaskContext, cause: string): void {
  context.reportGap?.(
    `${cause}. A new snapshot cannot show deleted rows, so remove the rows from the copies that the source no longer has`,
    { isCertain: false },
  )
}
