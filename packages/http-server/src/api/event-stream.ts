import type { OutgoingHttpHeaders, ServerResponse } from 'node:http'

export interface ServerSentEvent {
  /** Without a name, the event goes to `onmessage`. */
  readonly name?: string | undefined
  /** A client that reconnects sends the last id in `Last-Event-ID`. */
  readonly id?: string | undefined
  readonly data: string
}

export interface EventStream {
  /**
   * Resolves when the connection can accept more data, or has closed. Await the result before sending the next event.
   */
  send(events: readonly ServerSentEvent[]): Promise<void>
  /** Closes the connection after the events that were sent. */
  end(): void
  /** Closes the connection immediately. */
  destroy(): void
}

/** Formats one event. Each line of the data gets its own field, so data cannot forge an event. */
export function formatEvent({ name, id, data }: ServerSentEvent): string {
  const head = `${name === undefined ? '' : `event: ${name}\n`}${id === undefined ? '' : `id: ${id}\n`}`
  return `${head}data: ${data.replace(/\r\n?|\n/g, '\ndata: ')}\n\n`
}

/** Starts a response of server-sent events. Call it in a route with `isStreaming`, after everything that can fail with a status. */
export function openEventStream(response: ServerResponse, headers: OutgoingHttpHeaders = {}): EventStream {
  // Disables keep-alive, because a connection that stayed open after its stream had ended would delay the server's
  // shutdown.
  response.shouldKeepAlive = false
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store', ...headers })
  let onWritable = () => {}
  response.on('drain', () => onWritable()).on('close', () => onWritable())
  return {
    async send(events) {
      if (response.destroyed || response.write(events.map(formatEvent).join(''))) return
      await new Promise<void>((resolve) => {
        onWritable = resolve
      })
    },
    end: () => void response.end(),
    destroy: () => void response.destroy(),
  }
}
