import type { ResultOf } from '@ottla/console/api'
import { href } from '../address.ts'
import { dateTime } from '../parts/figures.ts'
import { Problem } from '../parts/layout.tsx'
import { useRead } from '../server.ts'

type Row = ResultOf<'work-problems'>[number]

const UNFOLDED_MAX = 5
const VERBS = {
  stopped: 'has stopped',
  waiting: 'is waiting',
  paused: 'is paused',
  overtaken: 'has missed records',
  gap: 'has a gap',
  unknown: 'could not be checked',
}

/** Everything that does not work. It is fetched separately, so that a slow service does not delay the overview. */
export function WorkProblems() {
  const { data = [], error } = useRead('work-problems')
  return (
    <>
      <Problem text={error} isMild />
      {data.slice(0, UNFOLDED_MAX).map(showProblem)}
      {data.length > UNFOLDED_MAX && (
        <details>
          <summary>Show {data.length - UNFOLDED_MAX} more</summary>
          {data.slice(UNFOLDED_MAX).map(showProblem)}
        </details>
      )}
    </>
  )
}

function showProblem({ problem, kind, name, detail, sinceMs, remedy }: Row) {
  const since = sinceMs === null ? '' : ` (since ${dateTime(sinceMs)})`
  const text = `The ${kind} ${name} ${VERBS[problem]}${since}: ${detail.replace(/\.$/, '')}. ${remedy ?? ''}`
  const connector = kind === 'task' ? name.slice(0, name.lastIndexOf('/')) : kind === 'connector' && name
  return (
    <Problem key={text} text={text} isMild={problem !== 'stopped'}>
      {connector && <a href={href('/connector', { name: connector })}>Show the connector</a>}
    </Problem>
  )
}
