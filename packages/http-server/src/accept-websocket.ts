import type { ServerResponse } from 'node:http'
import type { Clock } from '@ottla/platform'
import { type WebSocket, WebSocketServer } from 'ws'
import { HttpError } from './http-error.ts'
import { wantsWebSocket } from './websockets.ts'

export type { WebSocket }

/**
 * Completes the WebSocket handshake of a request, and resolves to the result of `onOpen`, which runs before the first
 * message arrives. Resolves to `undefined` if the client has left or its handshake was not valid. The route must set
 * `isStreaming`, and the server must set `routesWebSockets`.
 */
export function acceptWebSocket<T>(
  response: ServerResponse,
  { messageBytesMax }: { readonly messageBytesMax: number },
  onOpen: (webSocket: WebSocket) => T,
): Promise<T | undefined> {
  const { req: request } = response
  if (!wantsWebSocket(request)) throw new HttpError(400, 'This address takes only WebSockets')
  const { socket } = request
  response.detachSocket(socket)
  const server = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: messageBytesMax,
    autoPong: false,
  })
  return new Promise((resolve) => {
    socket.once('close', () => resolve(undefined))
    if (socket.destroyed) return resolve(undefined)
    server.handleUpgrade(request, socket, Buffer.alloc(0), (webSocket) => {
      // `ws` reports a protocol violation to the client and closes. Without a listener, the event would end the process.
      webSocket.on('error', () => undefined)
      respondToPings(webSocket)
      resolve(onOpen(webSocket))
    })
  })
}

/** Keeps one pong in flight at most. A pong for each ping would pile up for a client that does not read. */
function respondToPings(webSocket: WebSocket): void {
  let isInFlight = false
  webSocket.on('ping', (data) => {
    if (isInFlight) return
    isInFlight = true
    webSocket.pong(data, false, () => {
      isInFlight = false
    })
  })
}

/** Pings the client, and terminates the connection if it has not responded by the next ping. */
export function closeWhenSilent(webSocket: WebSocket, clock: Clock, pingEveryMs: number): void {
  let hasResponded = true
  const check = () => {
    if (!hasResponded) return webSocket.terminate()
    hasResponded = false
    webSocket.ping()
    timer = clock.setTimer(pingEveryMs, check)
  }
  let timer = clock.setTimer(pingEveryMs, check)
  webSocket.once('close', () => timer.cancel())
  webSocket.on('pong', () => {
    hasResponded = true
  })
}
