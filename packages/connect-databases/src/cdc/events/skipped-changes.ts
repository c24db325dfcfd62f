import type { ConnectorContext } from '@ottla/connect'

/**
 * Reports changes that a handling mode has skipped. The user has chosen to continue after them, so `task.on.gap` does
 * not stop the task.
 */
export function reportSkipped(context: ConnectorContext, subject: string, problem: string, at?: string): void {
  const remedy = 'Remove the cause. Then empty the copies, and take a snapshot'
  const gap = { code: 'CONNECTOR_GAP', subject, at, detail: `changes were skipped: ${problem}`, remedy } as const
  context.reportGap?.(gap, { onGap: 'continue' })
}
