import type { EventName, JobName } from './job.ts'

export interface FailingCell {
  readonly job: JobName
  readonly events: readonly (EventName | 'size')[]
  /** Matches the observer's message, so that the entry hides no other failure of these cells. */
  readonly symptom: RegExp
  readonly cause: string
}

/** The cells that the product fails today. A listed cell that passes fails the run, so remove an entry with its cause. */
export const failingCells: readonly FailingCell[] = []
