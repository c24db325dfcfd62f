import { canShowStatus, printNotice } from '../output/status-line.ts'

/** The status of a reader that has caught up, so that an idle topic does not look like a command that hangs. */
export const WAITING = 'waiting for new records'

/** The status of a reader that started at the end of the log and has not seen a record yet. */
export const WAITING_AT_END = `${WAITING}; --from earliest reads the old ones too`

export const READING = `reading, and then ${WAITING}; -e exits at the end instead`

/** Prints a notice once on a terminal that has no status line, for example because the output goes into a pipe. */
export function announceWaiting(text: string): void {
  if (process.stderr.isTTY && !canShowStatus()) printNotice(text)
}
