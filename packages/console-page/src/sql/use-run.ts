import type { SqlEvent, SqlRow } from '@ottla/console/api'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { change, closeSocket, openSocket } from '../server.ts'

/** The progress and the results of the text that was run last. */
export interface Run extends SqlEvent {
  readonly text: string
  readonly rows: readonly SqlRow[]
  readonly isRunning: boolean
  /** Whether a change has been sent, which cannot be stopped. */
  readonly isChanging?: boolean
  readonly error?: string
}

/** Runs SQL. A query ends when its socket closes: on `stop`, on the next `start`, or when the user leaves the page. */
export function useRun() {
  const [run, setRun] = useState<Run | undefined>(undefined)
  const socket = useRef<WebSocket | undefined>(undefined)
  useLayoutEffect(() => () => closeSocket(socket.current), [])
  const finish = (end: Partial<Run>) =>
    setRun((now) => (now?.isRunning ? { ...now, ...end, isRunning: false, isChanging: false } : now))
  const start = (text: string, isFromStart: boolean) => {
    closeSocket(socket.current)
    setRun({ text, rows: [], isRunning: true })
    socket.current = openSocket<SqlEvent>({ sql: { text, isFromStart } }, (event) => {
      if (event.error !== undefined || event.ending !== undefined) return finish(event)
      if (!event.isChange) return setRun((now) => now && addRows(now, event))
      closeSocket(socket.current)
      setRun((now) => now && { ...now, isChanging: true })
      change('run-sql', { text, isFromStart }).then(
        (entities) => finish({ entities, ending: 'Done' }),
        (error: Error) => finish({ error: error.message }),
      )
    })
    socket.current.onclose = () => finish({ error: 'The connection to the console was lost.' })
  }
  const stop = () => {
    closeSocket(socket.current)
    finish({ ending: 'Stopped' })
  }
  return { run, start, stop }
}

function addRows(run: Run, event: SqlEvent): Run {
  return { ...run, ...event, rows: run.rows.concat(event.rows ?? []) }
}
