import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'

export interface ReadEvent {
  readonly name: string
  readonly id: string | undefined
  readonly text: string
  // biome-ignore lint/suspicious/noExplicitAny: each test knows the event that it expects
  readonly data: any
}

/** Reads server-sent events in tests. Nothing is read from the connection until the first event is requested. */
export class EventReader {
  readonly #response: IncomingMessage
  #lines: AsyncIterator<string> | undefined

  static async open(url: string, headers: Record<string, string> = {}): Promise<EventReader> {
    const [response] = (await once(get(url, { headers, agent: false }), 'response')) as [IncomingMessage]
    if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${(await response.toArray()).join('')}`)
    return new EventReader(response)
  }

  private constructor(response: IncomingMessage) {
    this.#response = response
  }

  /** Returns the events up to and including the next one with this name, without heartbeats. */
  async until(name: string): Promise<ReadEvent[]> {
    const events: ReadEvent[] = []
    while (events.at(-1)?.name !== name) {
      const event = await this.#next(events)
      if (event.name !== 'position' || name === 'position') events.push(event)
    }
    return events
  }

  /** Reads until the next event called `name`, and returns the records before it. */
  async recordsUntil(name: string): Promise<ReadEvent[]> {
    return (await this.until(name)).filter((event) => event.name === 'message')
  }

  close(): void {
    this.#response.destroy()
  }

  async #next(before: readonly ReadEvent[]): Promise<ReadEvent> {
    this.#lines ??= createInterface(this.#response)
      .on('error', () => {})
      [Symbol.asyncIterator]()
    const fields = new Map<string, string>()
    for (;;) {
      const { value: line, done } = await this.#lines.next()
      if (done) throw new Error(`the stream ended after ${before.at(-1)?.text}`)
      if (line === '') break
      fields.set(line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 2))
    }
    const text = fields.get('data')!
    return { name: fields.get('event') ?? 'message', id: fields.get('id'), text, data: JSON.parse(text) }
  }
}
