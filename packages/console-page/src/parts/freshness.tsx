import { useEffect, useState } from 'preact/hooks'
import { href } from '../address.ts'
import { state, update } from '../state.ts'
import { duration, timeOfDay } from './figures.ts'
import { Problem } from './layout.tsx'

/** Draws the component again every second, and returns the time since the last event from the server. */
function useElapsedMs(): number {
  const [, setSecond] = useState(0)
  useEffect(() => {
    const timer = setInterval(() => setSecond((second) => second + 1), 1_000)
    return () => clearInterval(timer)
  }, [])
  return performance.now() - state.liveReceivedMs
}

const formatAge = (ms: number) => duration(Math.max(0, Math.round(ms / 1000)))
const isStale = (elapsedMs: number) => state.live !== undefined && elapsedMs > state.live.staleInMs

/** Reports, above every view, why the data on the page may be out of date. */
export function Warnings() {
  const elapsedMs = useElapsedMs()
  const { live, isOffline } = state
  const since = live?.atMs === undefined ? '' : ` This page shows the state of ${timeOfDay(live.atMs)}.`
  if (isOffline) return <Problem text={`The console does not answer.${since}`} />
  if (live?.failure !== undefined) return <Problem text={`The cluster does not answer (${live.failure}).${since}`} />
  const silent = live?.silent ?? []
  const [subject, verb] = silent.length === 1 ? ['Broker', 'has'] : ['Brokers', 'have']
  const ids = silent.map(({ id }) => id).join(', ')
  const silentMs = silent.map((broker) => broker.silentMs).reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
  return (
    <>
      {silent.length > 0 && (
        // The text has the time instead of a running count, which a screen reader would announce every second.
        <Problem
          text={`${subject} ${ids} ${verb} not responded since ${timeOfDay(Date.now() - elapsedMs - silentMs)}.`}
        >
          <a href={href('/brokers')}>Show brokers</a>
        </Problem>
      )}
      <Problem text={isStale(elapsedMs) ? `The next sample of the cluster is overdue.${since}` : undefined} isMild />
      <Problem text={live?.gaps.join(' ') || undefined} isMild />
    </>
  )
}

/** The button that pauses updates. It shows whether the page is current, and the age of its sample. */
export function Freshness() {
  const elapsedMs = useElapsedMs()
  const { isPaused, isOffline, live, sampledMs } = state
  const [tone, word] =
    isOffline || live?.failure
      ? ['bad', 'Offline']
      : isPaused
        ? ['', 'Paused']
        : isStale(elapsedMs) || live?.silent.length
          ? ['warn', 'Stale']
          : ['good', 'Live']
  return (
    <button
      type="button"
      class="freshness"
      onClick={() => update({ isPaused: !isPaused })}
      title="The age of the sample that this page shows. Pause or resume updates (p)"
    >
      <i class={`dot ${tone}`} /> {word}
      {sampledMs !== undefined && ` · ${formatAge(performance.now() - sampledMs)} old`}
    </button>
  )
}
