import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import type { Part } from './site.ts'

/** The HTTP service that the processor calls. `/CURRENCY` responds with its rate. */
export class Rates implements Part {
  readonly port: number
  readonly known = new Map([
    ['EUR', 1],
    ['GBP', 2],
    ['CHF', 3],
  ])
  /** The status of all responses, or `hang` for none. */
  fault: number | 'hang' | undefined
  delayMs = 0
  readonly #server = createServer(async (request, response) => {
    const rate = this.known.get(request.url!.slice(1))
    if (this.fault === 'hang') return
    response.statusCode = this.fault ?? (rate === undefined ? 404 : 200)
    await delay(this.delayMs)
    response.end(String(rate))
  })

  constructor(port: number) {
    this.port = port
  }

  async start(): Promise<void> {
    await once(this.#server.listen(this.port, '127.0.0.1'), 'listening')
  }

  async stop(): Promise<void> {
    this.#server.close()
    this.#server.closeAllConnections()
  }
}
