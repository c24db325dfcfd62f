import type { LiveEvent, SessionInfo } from '@ottla/console/api'

interface State {
  session: SessionInfo | undefined
  live: LiveEvent | undefined
  /** When `live` arrived, on the clock of `performance.now()`. */
  liveReceivedMs: number
  /** When the sample that the page shows was taken, on the same clock. */
  sampledMs: number | undefined
  /** Whether the console's server is unreachable. */
  isOffline: boolean
  isPaused: boolean
  /**
   * True until the browser has painted the first frame. Until then, tables leave out the rows below the visible area.
   */
  isFirstFrame: boolean
  /** Incremented when views should refetch their data. */
  tick: number
  /** Incremented for each change made from this page. */
  changes: number
  notice: string | undefined
}

/** State shared by the whole page. Anything that a link should preserve goes in the URL instead. */
export const state: State = {
  session: undefined,
  live: undefined,
  liveReceivedMs: 0,
  sampledMs: undefined,
  isOffline: false,
  isPaused: false,
  isFirstFrame: false,
  tick: 0,
  changes: 0,
  notice: undefined,
}

let redraw = () => {}
let noticeTimer: ReturnType<typeof setTimeout> | undefined

export function onUpdate(listener: () => void): void {
  redraw = listener
}

export function update(change: Partial<State> = {}): void {
  Object.assign(state, change)
  redraw()
}

/** Shows a confirmation for a few seconds. */
export function notify(notice: string): void {
  update({ notice })
  clearTimeout(noticeTimer)
  noticeTimer = setTimeout(() => update({ notice: undefined }), 5_000)
}
