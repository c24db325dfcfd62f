import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { acceptWebSocket, type WebSocket } from '@ottla/http-server/websocket'
import type { Outlet, StreamEvent } from './outlet.ts'

/** The size limit for a client's WebSocket message. It is small, because clients send only flow control credit. */
const MESSAGE_BYTES_MAX = 1024
const [NORMAL_CLOSURE, POLICY_VIOLATION] = [1000, 1008]

/**
 * Accepts a WebSocket that carries one text message per event. Resolves with `undefined` for an invalid handshake, to
 * which `ws` has already responded.
 */
export function openWebSocketOutlet(response: ServerResponse, credit: number | undefined): Promise<Outlet | undefined> {
  const { socket } = response.req
  return acceptWebSocket(
    response,
    { messageBytesMax: MESSAGE_BYTES_MAX },
    (opened) => new WebSocketOutlet(opened, socket, credit),
  )
}

class WebSocketOutlet implements Outlet {
  readonly #webSocket: WebSocket
  readonly #socket: Socket
  #credit: number
  #onChange = () => {}

  constructor(webSocket: WebSocket, socket: Socket, credit = Number.POSITIVE_INFINITY) {
    this.#webSocket = webSocket
    this.#socket = socket
    this.#credit = credit
    // `ws` closes the connection itself after a violation of the protocol.
    webSocket.on('error', () => this.#onChange())
    webSocket.on('message', (data) => this.#takeCredit(String(data)))
    socket.on('drain', () => this.#onChange()).on('close', () => this.#onChange())
  }

  async send(events: readonly StreamEvent[]): Promise<void> {
    for (let next = 0; this.#webSocket.readyState === this.#webSocket.OPEN;) {
      this.#socket.cork()
      while (next < events.length && this.#trySend(events[next]!)) next += 1
      this.#socket.uncork()
      if (next === events.length && !this.#socket.writableNeedDrain) return
      await new Promise<void>((resolve) => {
        this.#onChange = resolve
      })
    }
    // Destroy the connection, so that the stream stops reading from Kafka even if the client never finishes closing the
    // WebSocket.
    this.destroy()
  }

  end(): void {
    this.#webSocket.close(NORMAL_CLOSURE)
  }

  destroy(): void {
    this.#webSocket.terminate()
  }

  #trySend({ name, id, data }: StreamEvent): boolean {
    if (name === 'record') {
      if (this.#credit === 0) return false
      this.#credit -= 1
    }
    this.#webSocket.send(`{"event":"${name}",${id === undefined ? '' : `"id":"${id}",`}"data":${data}}`)
    return true
  }

  #takeCredit(message: string): void {
    const [, digits] = /^\s*\{\s*"credit"\s*:\s*(\d{1,9})\s*\}\s*$/.exec(message) ?? []
    if (digits === undefined) this.#webSocket.close(POLICY_VIOLATION, 'a client may send only {"credit": N}')
    else this.#credit += Number(digits)
    this.#onChange()
  }
}
