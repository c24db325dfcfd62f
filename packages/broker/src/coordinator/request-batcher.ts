import type { Clock } from '@ottla/platform'

interface Batch<Entry, Response> {
  readonly entries: Map<string | number, Entry>
  readonly response: Promise<Response>
}

/** The limit keeps the requests of a coordinator that has just loaded many unfinished transactions small. */
const ENTRIES_MAX = 100

/**
 * Combines the entries that one event loop turn has for the same broker into one request, such as the markers of
 * several transactions.
 */
export class RequestBatcher<Entry, Response> {
  readonly #clock: Clock
  readonly #send: (brokerId: number, entries: Entry[]) => Promise<Response>
  /** The batch of each broker that has not been sent and still accepts entries. */
  readonly #open = new Map<number, Batch<Entry, Response>>()

  constructor(clock: Clock, send: (brokerId: number, entries: Entry[]) => Promise<Response>) {
    this.#clock = clock
    this.#send = send
  }

  /**
   * Resolves with the response to the request that carries the entry. `key` identifies the entry's result in that
   * response, so two entries with the same key never share a request.
   */
  add(brokerId: number, key: string | number, entry: Entry): Promise<Response> {
    let batch = this.#open.get(brokerId)
    if (batch === undefined || batch.entries.has(key) || batch.entries.size === ENTRIES_MAX) {
      batch = this.#begin(brokerId)
    }
    batch.entries.set(key, entry)
    return batch.response
  }

  #begin(brokerId: number): Batch<Entry, Response> {
    const entries = new Map<string | number, Entry>()
    const response = new Promise<Response>((resolve) => {
      this.#clock.afterTurn(() => {
        this.#open.delete(brokerId)
        resolve(this.#send(brokerId, [...entries.values()]))
      })
    })
    const batch = { entries, response }
    this.#open.set(brokerId, batch)
    return batch
  }
}
