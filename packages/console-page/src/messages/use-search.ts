import type { Message, SearchEvent } from '@ottla/console/api'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { closeSocket, openSocket } from '../server.ts'
import { state } from '../state.ts'

interface Progress extends Omit<SearchEvent, 'isDone'> {
  readonly isRunning: boolean
  readonly isStopped?: boolean
  readonly error?: string
}

/** The maximum number of rows. The oldest are dropped first. */
const ROWS_MAX = 1_000
const TAIL_ROWS_MAX = 200
const START: Progress = { messages: [], scanned: 0, total: 0, skipped: 0, notes: [], isRunning: true }

/**
 * Runs a message search or a live tail, and restarts it when the query changes. Change the counter `round` to repeat
 * the same query.
 */
export function useSearch(
  query: Readonly<Record<string, string>>,
  round: number,
): Progress & { stop(): void; more(): void } {
  const [progress, setProgress] = useState(START)
  const socket = useRef<WebSocket | undefined>(undefined)
  const merged = (before: readonly Message[], added: readonly Message[]) => {
    if (query.from !== 'live') return [...before, ...added].slice(-ROWS_MAX)
    return state.isPaused ? before : [...added.toReversed(), ...before].slice(0, TAIL_ROWS_MAX)
  }
  const run = (from: Progress) => {
    const end = (error: string) => setProgress((now) => (now.isRunning ? { ...now, isRunning: false, error } : now))
    setProgress({ ...from, isRunning: true })
    closeSocket(socket.current)
    socket.current = openSocket<SearchEvent>({ query, rest: from.rest }, (event) => {
      if (event.error !== undefined) return end(event.error)
      const counts = { scanned: from.scanned + event.scanned, total: from.total || event.total }
      setProgress((now) => ({
        ...event,
        ...counts,
        messages: merged(now.messages, event.messages),
        isRunning: !event.isDone,
      }))
    })
    socket.current.onclose = () => end('The connection to the console was lost.')
  }
  useLayoutEffect(() => {
    run(START)
    return () => closeSocket(socket.current)
  }, [JSON.stringify(query), round])
  const stop = () => {
    closeSocket(socket.current)
    setProgress((now) => ({ ...now, isRunning: false, isStopped: true }))
  }
  return { ...progress, stop, more: () => run(progress) }
}
