import { setTimeout as delay } from 'node:timers/promises'

export interface Registered {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schema: string
}

const REQUEST_WITHIN_MS = 15_000

/** Registers schemas one at a time, switching nodes after a failure, and records the results. */
export class RegisteringClient {
  readonly registered: Registered[] = []
  readonly #number: number
  readonly #urls: readonly string[]
  readonly #stopping = new AbortController()

  constructor(number: number, urls: readonly string[]) {
    this.#number = number
    this.#urls = urls
  }

  /** Registers schemas until `stop`, retrying failures on the next node. Waits `intervalMs` before each request. */
  async run(intervalMs = 0): Promise<void> {
    let attempt = this.#number
    for (let count = 0; !this.#stopping.signal.aborted; count += 1) {
      const subject = `client-${this.#number}-${count % 5}`
      const fields = [{ name: `f${this.#number}_${count}`, type: 'int', default: 0 }]
      const schema = JSON.stringify({ type: 'record', name: 'R', fields })
      for (;;) {
        if (intervalMs > 0) await delay(intervalMs)
        const answer = await this.#register(this.#urls[attempt % this.#urls.length]!, subject, schema)
        if (answer !== undefined) {
          this.registered.push({ subject, schema, ...answer })
          break
        }
        if (this.#stopping.signal.aborted) return
        attempt += 1
      }
    }
  }

  stop(): void {
    this.#stopping.abort()
  }

  /**
   * Registers one schema. Returns undefined if the node did not respond or returned a 5xx status. Throws on a 4xx
   * status.
   */
  async #register(url: string, subject: string, schema: string): Promise<{ id: number; version: number } | undefined> {
    // Use a timer, because Node 20 garbage-collects an `AbortSignal.timeout` that only `AbortSignal.any` references.
    // The request would then wait forever for a paused node.
    const late = new AbortController()
    const timer = setTimeout(() => late.abort(), REQUEST_WITHIN_MS)
    try {
      const response = await fetch(`${url}/subjects/${subject}/versions`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ schema }),
        signal: AbortSignal.any([late.signal, this.#stopping.signal]),
      })
      const answer = (await response.json()) as { id: number; version: number }
      if (response.status === 200) return { id: answer.id, version: answer.version }
      if (response.status < 500) throw new RejectedError(`${url} rejected ${schema}: ${JSON.stringify(answer)}`)
      return undefined
    } catch (error) {
      if (error instanceof RejectedError) throw error
      return undefined
    } finally {
      clearTimeout(timer)
    }
  }
}

class RejectedError extends Error {}
