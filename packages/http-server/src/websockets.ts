import { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyInstance } from 'fastify'

const wantsUpgrade = Symbol('wants upgrade')

/**
 * Node hands every request with an `Upgrade` header to the listeners of `upgrade`, without its body. Java's HTTP client offers HTTP/2
 * that way with ordinary requests. Node decides by the property `upgrade`, which here is true only for WebSocket.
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
      // The client pipelined this request behind one that has no response yet.
      socket.destroy()
      return
    }
    server.routing(request, response)
  })
}
