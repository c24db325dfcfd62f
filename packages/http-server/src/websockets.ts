import { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyInstance } from 'fastify'

const wantsUpgrade = Symbol('wants upgrade')

/**
 * An HTTP request whose `upgrade` property is true only for WebSocket upgrades. Node passes every request with that
 * property set to its `upgrade` listeners, without the body. By default that is any request with an `Upgrade` header,
 * which Java's HTTP client adds to ordinary requests to offer HTTP/2.
 */
export class WebSocketAwareMessage extends IncomingMessage {
  declare [wantsUpgrade]: boolean | null

  get upgrade(): boolean {
    return this[wantsUpgrade] === true && this.method === 'GET' && this.headers.upgrade?.toLowerCase() === 'websocket'
  }

  set upgrade(isWanted: boolean | null) {
    this[wantsUpgrade] = isWanted
  }
}

/** Whether a route may take over the socket of this request, after `response.detachSocket`. */
export function wantsWebSocket(request: IncomingMessage): boolean {
  return request instanceof WebSocketAwareMessage && request.upgrade
}

/** Sends WebSocket upgrade requests through the router, so that they get the same checks as other requests. */
export function routeWebSockets(server: FastifyInstance): void {
  server.server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    socket.on('error', () => socket.destroy()).unshift(head)
    const response = new ServerResponse(request).on('finish', () => socket.destroySoon())
    response.shouldKeepAlive = false
    try {
      response.assignSocket(socket)
    } catch {
      // The socket is still in use: the client pipelined this upgrade request after another request that has no
      // response yet.
      socket.destroy()
      return
    }
    server.routing(request, response)
  })
}
