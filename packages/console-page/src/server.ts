import type { ChangeName, FirstView, InputOf, LiveEvent, ReadName, ResultOf, SessionInfo } from '@ottla/console/api'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { href, type Params } from './address.ts'
import { state, update } from './state.ts'

const RECONNECT_MS = 2_000
/** The time that the browser needs to display a frame. */
const FIRST_FRAME_MS = 50

let firstAnswer: FirstView['answer']
let liveSocket: WebSocket | undefined
let reconnectTimer: ReturnType<typeof setTimeout> | undefined

async function request<T>(path: string, init?: RequestInit): Promise<T> {
  const response = await fetch(path, init).catch((cause: unknown) => {
    throw new Error('The console does not answer', { cause })
  })
  if (response.status === 401) void connect()
  const body = await response.json()
  if (!response.ok) throw new Error(body.message)
  return body
}

export function read<Name extends ReadName>(name: Name, params: Params): Promise<ResultOf<Name>> {
  return request(href(`/api/${name}`, params))
}

export function post<T>(name: string, input: unknown): Promise<T> {
  const headers = { 'content-type': 'application/json', 'x-csrf-token': state.session?.token ?? '' }
  return request(href(`/api/${name}`), { method: 'POST', headers, body: JSON.stringify(input) })
}

export async function change<Name extends ChangeName>(name: Name, input: InputOf<Name>): Promise<ResultOf<Name>> {
  const result = await post<ResultOf<Name>>(name, input)
  update({ tick: state.tick + 1, changes: state.changes + 1 })
  return result
}

/**
 * Opens a WebSocket to the console's server and sends `opening` as the first message. Passes each event or error that
 * arrives to `onEvent`.
 */
export function openSocket<Event>(opening: object, onEvent: (event: Event & { error?: string }) => void): WebSocket {
  const socket = new WebSocket(`${location.origin.replace('http', 'ws')}${href('/api/socket')}`)
  socket.onopen = () => socket.send(JSON.stringify({ token: state.session?.token, ...opening }))
  socket.onmessage = ({ data }) => onEvent(JSON.parse(data))
  return socket
}

export function closeSocket(socket: WebSocket | undefined): void {
  if (socket === undefined) return
  socket.onclose = null
  socket.onmessage = null
  socket.close()
}

/** Renders the first view from the data that the server embedded in the HTML, and only then connects to the server. */
export function start(draw: () => void): void {
  const carried = document.getElementById('first-view')?.textContent
  const first: FirstView | undefined = carried ? JSON.parse(carried) : undefined
  state.session = first?.session
  firstAnswer = first?.answer
  // Table rows below the visible area are rendered late only on a fresh navigation. After a reload, the browser
  // restores the previous scroll position, so those rows must exist from the start.
  state.isFirstFrame = firstAnswer !== undefined && navigationType() === 'navigate'
  draw()
  firstAnswer = undefined
  if (first === undefined) return void connect()
  const finish = () => {
    update({ isFirstFrame: false })
    listen()
  }
  requestAnimationFrame(() => setTimeout(finish, FIRST_FRAME_MS))
}

function navigationType(): string | undefined {
  return (performance.getEntriesByType('navigation')[0] as PerformanceNavigationTiming | undefined)?.type
}

function retry(): void {
  update({ isOffline: true })
  connectLater()
}

function connectLater(): void {
  clearTimeout(reconnectTimer)
  reconnectTimer = setTimeout(connect, RECONNECT_MS)
}

/**
 * Fetches the signed-in user, and listens for the server's notifications of new cluster samples. Reconnects for as long
 * as the page is open.
 */
export async function connect(): Promise<void> {
  const session = await request<SessionInfo>(href('/api/session')).catch(retry)
  if (session === undefined) return
  update({ session, isOffline: false })
  listen()
}

function listen(): void {
  closeSocket(liveSocket)
  if (state.session?.outage !== undefined) connectLater()
  if (state.session?.token === undefined) return
  liveSocket = openSocket<LiveEvent>({}, (live) => {
    if (live.error !== undefined) return
    const isDue = state.live !== undefined && !state.isPaused && !document.hidden
    const liveReceivedMs = performance.now()
    const isShown = live.ageMs !== undefined && !state.isPaused
    const sampledMs = isShown ? liveReceivedMs - live.ageMs! : state.sampledMs
    update({ live, liveReceivedMs, sampledMs, tick: state.tick + Number(isDue) })
  })
  liveSocket.onclose = retry
}

export interface Reading<T> {
  readonly data?: T | undefined
  readonly error?: string | undefined
}

/**
 * Fetches data from the console's API. Refetches after each change made from this page and, if `isLive`, after each new
 * sample of the cluster. Keeps the previous response while loading.
 */
export function useRead<Name extends ReadName>(
  name: Name,
  params: Params = {},
  isLive = true,
): Reading<ResultOf<Name>> {
  const carried = firstAnswer?.name === name ? (firstAnswer.data as ResultOf<Name>) : undefined
  const [reading, setReading] = useState<Reading<ResultOf<Name>>>({ data: carried })
  const address = href(name, params)
  const asking = useRef<{ address: string } | undefined>(undefined)
  useLayoutEffect(() => {
    // Does not refetch while the same request is in flight. Otherwise each new cluster sample could supersede a slow
    // request, and no response would ever be shown.
    if (carried !== undefined || asking.current?.address === address) return
    const asked = { address }
    asking.current = asked
    const settle = (next: (before: typeof reading) => typeof reading) => {
      if (asking.current !== asked) return
      asking.current = undefined
      setReading(next)
    }
    read(name, params).then(
      (data) => settle(() => ({ data })),
      (error: Error) => settle(({ data }) => ({ data, error: error.message })),
    )
  }, [address, isLive ? state.tick : state.changes])
  return reading
}
