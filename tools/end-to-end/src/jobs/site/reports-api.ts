import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import type { Part } from './site.ts'

export interface Report {
  readonly id: string
  readonly month: string
  readonly channel?: string
}

/** The HTTP service that the queue's workers call. It keeps the first request for each report. */
export class ReportsApi implements Part {
  readonly port: number
  readonly written = new Map<string, Report & { readonly atMs: number }>()
  /** How often each report was started. */
  readonly starts = new Map<string, number>()
  /** How long a report takes, by its id. */
  readonly durations = new Map<string, number>()
  readonly closedMonths = new Set<string>()
  token = 'secret'
  /** The status of all responses, or `hang` for none. */
  fault: number | 'hang' | undefined
  readonly #server = createServer((request, response) => {
    // A worker that is killed can cut its request off.
    this.#respond(request, response).catch((error: Error) => response.destroy(error))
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

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const report: Report = JSON.parse(await text(request))
    const { id, month } = report
    if (this.fault === 'hang') return
    if (this.fault !== undefined) response.statusCode = this.fault
    else if (request.headers.authorization !== `Bearer ${this.token}`) response.statusCode = 401
    else if (this.closedMonths.has(month)) response.statusCode = 400
    else {
      const atMs = Date.now()
      this.starts.set(id, (this.starts.get(id) ?? 0) + 1)
      await delay(this.durations.get(id) ?? 20)
      if (!this.written.has(id) && !response.destroyed) this.written.set(id, { ...report, atMs })
    }
    response.end()
  }
}
