import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { type BrokerTarget, FrameSplitter } from '@ottla/rig'

const produceKey = 0

/**
 * A proxy that drops responses. For each Produce request that `loses` selects, the broker handles the request but the
 * client's connection is cut. Later requests in flight also reach the broker and get no response.
 */
export class CuttingProxy {
  cutCount = 0
  readonly #server: Server
  readonly #loses: (produceNumber: number) => boolean
  readonly #sockets = new Set<Socket>()
  #produceCount = 0
  #target: BrokerTarget | undefined

  static async listen(loses: (produceNumber: number) => boolean): Promise<CuttingProxy> {
    const proxy = new CuttingProxy(loses)
    proxy.#server.listen(0, '127.0.0.1')
    await once(proxy.#server, 'listening')
    return proxy
  }

  private constructor(loses: (produceNumber: number) => boolean) {
    this.#loses = loses
    this.#server = createServer({ noDelay: true }, (client) => this.#serve(client))
  }

  get port(): number {
    return (this.#server.address() as { port: number }).port
  }

  get bootstrap(): string {
    return `127.0.0.1:${this.port}`
  }

  /** Sets the target broker, which starts after the proxy because it must advertise the proxy's port. */
  forwardTo(target: BrokerTarget): void {
    this.#target = target
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  #serve(client: Socket): void {
    const { host, port } = this.#target!
    const broker = connect({ host, port, noDelay: true })
    const end = () => {
      client.destroy()
      broker.destroy()
    }
    for (const socket of [client, broker]) {
      this.#sockets.add(socket)
      socket.on('error', end)
      socket.once('close', () => {
        this.#sockets.delete(socket)
        end()
      })
    }
    // Responses arrive in request order, so a queue matches them.
    const isLost: boolean[] = []
    const [requests, answers] = [new FrameSplitter(), new FrameSplitter()]
    client.on('data', (chunk: Buffer) => {
      for (const request of requests.push(chunk)) {
        const isProduce = request.readInt16BE(4) === produceKey
        isLost.push(isProduce && this.#loses(++this.#produceCount))
        broker.write(request)
      }
    })
    broker.on('data', (chunk: Buffer) => {
      for (const answer of answers.push(chunk)) {
        if (isLost.shift()) {
          this.cutCount++
          return end()
        }
        client.write(answer)
      }
    })
  }
}
