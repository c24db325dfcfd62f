import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { freePort } from './free-port.ts'

/** Forwards a loopback port to another. A test can so take a server away from some clients, while others still use it. */
export class Relay {
  readonly port: number
  readonly #targetPort: number
  readonly #server = createServer({ noDelay: true }, (socket) => this.#forward(socket))
  readonly #sockets = new Set<Socket>()
  #isSilent = false

  static async open(targetPort: number): Promise<Relay> {
    const relay = new Relay(await freePort(), targetPort)
    await relay.start()
    return relay
  }

  private constructor(port: number, targetPort: number) {
    this.port = port
    this.#targetPort = targetPort
  }

  async start(): Promise<void> {
    this.#isSilent = false
    await once(this.#server.listen(this.port, '127.0.0.1'), 'listening')
  }

  /** Closes all connections and rejects new ones, like a server that has stopped. */
  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy()
    if (this.#server.listening) await once(this.#server.close(), 'close')
  }

  /** Forwards nothing until the next start, but keeps connections open, like a network that drops packets. */
  silence(): void {
    this.#isSilent = true
    for (const socket of this.#sockets) socket.unpipe()
  }

  #forward(client: Socket): void {
    const server = connect({ port: this.#targetPort, host: '127.0.0.1', noDelay: true })
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(from)
      from.on('error', () => to.destroy()).on('close', () => this.#sockets.delete(from))
      if (!this.#isSilent) from.pipe(to)
    }
  }
}
