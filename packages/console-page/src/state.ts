import type { LiveEvent, SessionInfo } from '@ottla/console/api'

interface State {
  session: SessionInfo | undefined
  live: LiveEvent | undefined
  /** The console's server does not answer. */
  isOffline: boolean
  isPaused: boolean
  /** Until the first frame is on the screen, tables leave out the rows below the window. */
  isFirstFrame: boolean
  /** Grows when views should ask again for what they show. */
  tick: number
  /** Grows with each change that this page has made. */
  changes: number
  notice: string | undefined
}

/** What the whole page shares. Everything that a link should keep is in the address instead. */
export const state: State = {
  session: undefined,
  live: undefined,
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

/** Says for a few seconds that something was done. */
export function notify(notice: string): void {
  update({ notice })
  clearTimeout(noticeTimer)
  noticeTimer = setTimeout(() => update({ notice: undefined }), 5_000)
}
