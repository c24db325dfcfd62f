import type { EventName, JobName } from './job.ts'

export interface FailingCell {
  readonly job: JobName
  readonly events: readonly (EventName | 'size')[]
  /** Matches the observer's message, so that the entry hides no other failure of these cells. */
  readonly symptom: RegExp
  readonly cause: string
}

/** The cells that the product fails today. A listed cell that passes fails the run, so remove an entry with its cause. */
export const failingCells: readonly FailingCell[] = [
  {
    job: 'live-view',
    events: ['required-column'],
    symptom: /shop-changes.*The schema is incompatible/,
    cause: 'The registry rejects the schema of a column that has become required, which stops the capture.',
  },
  {
    job: 'live-view',
    events: ['wider-column'],
    symptom: /The query CTAS_REVENUE_\d+ has failed|more digits before the point/,
    cause: "A table of SQL keeps its column's first type, so a wider value stops the query.",
  },
  {
    job: 'live-view',
    events: ['new-join'],
    symptom: /missed \d+ rows that it had seen|has a wrong result/,
    cause: 'A table that is new to the capture is not read first, so the join loses its rows.',
  },
  {
    job: 'archive',
    events: ['wider-column'],
    symptom: /missing \(.*,7\.5\); the status is clean/,
    cause: 'The stream keeps the type int, so events with a double become dead letters.',
  },
]
