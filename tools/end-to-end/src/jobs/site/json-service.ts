import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { freePort } from '@ottla/rig'
import type { Part, Site } from './site.ts'

/** Returns the status and the body of a response. */
type Respond = (path: string, body: string) => readonly [status: number, body: unknown]

/** An HTTP service that the integration calls. */
export class JsonService implements Part {
  readonly port: number
  /** The status of all responses, or `hang` for none. */
  fault: number | 'hang' | undefined
  /** Returns how long a request takes. */
  delayMsOf: (body: string) => number = () => 0
  readonly #respond: Respond
  readonly #server = createServer(async (request, response) => {
    const body = await text(request).catch(() => undefined)
    if (body === undefined || this.fault === 'hang') return
    await delay(this.delayMsOf(body))
    // Like a database, it rolls the work of a client back that has gone.
    if (request.socket.destroyed) return
    const [status, result] = this.fault === undefined ? this.#respond(request.url!, body) : [this.fault, 'not now']
    response.writeHead(status, status === 429 ? { 'retry-after': '5' } : {}).end(JSON.stringify(result))
  })

  /** Starts a service, and puts its address into the variable `NAME_URL`. */
  static async open(site: Site, name: string, respond: Respond): Promise<JsonService> {
    const service = new JsonService(await freePort(), respond)
    site.add(name, service)
    site.defer(() => service.stop())
    site.env[`${name.toUpperCase()}_URL`] = `http://127.0.0.1:${service.port}`
    await service.start()
    return service
  }

  private constructor(port: number, respond: Respond) {
    this.port = port
    this.#respond = respond
  }

  async start(): Promise<void> {
    await once(this.#server.listen(this.port, '127.0.0.1'), 'listening')
  }

  async stop(): Promise<void> {
    this.#server.close()
    this.#server.closeAllConnections()
  }
}
