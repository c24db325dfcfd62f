import { type FailingCell, failingCells } from './failing-cells.ts'
import { EVENTS, type EventName, type JobName } from './job.ts'

export interface Verdict {
  readonly job: JobName
  readonly event: EventName | 'size'
  /** The two in capitals fail the run. */
  readonly outcome: 'ok' | 'known' | 'n/a' | 'FAILED' | 'FIXED'
  /** The cause of a failure, or the reason why the event does not apply. */
  readonly note?: string
}

/** Compares a cell's result with the list of failing cells. */
export function judge(
  job: JobName,
  event: Verdict['event'],
  failure: string | undefined,
  list: readonly FailingCell[] = failingCells,
): Verdict {
  const listed = list.find((cell) => cell.job === job && cell.events.includes(event))
  if (failure === undefined) {
    if (listed === undefined) return { job, event, outcome: 'ok' }
    return { job, event, outcome: 'FIXED', note: 'It passes. Remove it from failing-cells.ts.' }
  }
  if (!failure.startsWith('could not run') && listed?.symptom.test(failure))
    return { job, event, outcome: 'known', note: listed.cause }
  return { job, event, outcome: 'FAILED', note: failure.slice(0, 200) }
}

export function isUnexpected({ outcome }: Verdict): boolean {
  return outcome === 'FAILED' || outcome === 'FIXED'
}

/** Returns a table with a column for each job, and its numbered notes. */
export function formatTable(verdicts: readonly Verdict[], sizes: ReadonlyMap<JobName, string>): string[] {
  const jobs = [...sizes.keys()]
  const notes: string[] = []
  const formatCell = (job: JobName, event: Verdict['event']) => {
    const { outcome = '', note } = verdicts.find((one) => one.job === job && one.event === event) ?? {}
    if (note === undefined) return outcome
    if (!notes.includes(note)) notes.push(note)
    return `${outcome} [${notes.indexOf(note) + 1}]`
  }
  const events = [...EVENTS, 'size' as const].filter((event) => verdicts.some((one) => one.event === event))
  const rows = [
    ['', ...jobs],
    ...events.map((event) => [event, ...jobs.map((job) => formatCell(job, event))]),
    ['', ...sizes.values()],
  ]
  const lines = rows.map((row) =>
    row
      .map((text) => text.padEnd(20))
      .join('')
      .trimEnd(),
  )
  return [...lines, '', ...notes.map((note, index) => `[${index + 1}] ${note}`)]
}
