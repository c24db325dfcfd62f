import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { freePort } from '@ottla/rig'

/** TCP relays that can all be closed, and opened again on the same ports. */
export class Gates {
  readonly #servers = new Map<Server, number>()
  readonly #sockets = new Set<Socket>()

  /** Returns the port of a new gate to a port on loopback. */
  async add(target: number | string): Promise<number> {
    const server = createServer((outer) => {
      const inner = connect(Number(target), '127.0.0.1')
      this.#sockets.add(outer)
      outer.on('error', () => inner.destroy()).on('close', () => this.#sockets.delete(outer) && inner.destroy())
      inner.on('error', () => outer.destroy())
      outer.pipe(inner).pipe(outer)
    })
    const port = await freePort()
    await once(server.listen(port, '127.0.0.1'), 'listening')
    this.#servers.set(server, port)
    return port
  }

  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  close(): void {
    for (const server of this.#servers.keys()) server.close()
    this.disconnect()
  }

  async open(): Promise<void> {
    for (const [server, port] of this.#servers) await once(server.listen(port, '127.0.0.1'), 'listening')
  }
}
