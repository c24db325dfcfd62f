import type { TaskContext } from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'

/** Reports the placeholder for an unchanged large value, in a document that replaces an earlier one. */
export function checkPlaceholder(context: TaskContext, document: string | Buffer): void {
  if (document.includes(DEFAULT_PLACEHOLDER))
    context.reportGap?.({ code: 'LARGE_VALUE_LOST', subject: context.connectorName })
}
